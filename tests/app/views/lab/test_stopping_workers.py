"""Stopping an experiment ends its workers, even while a long run is being sent to them."""

import subprocess
import sys

import pytest

SCRIPT = """
from app.views.lab.workers import work_on
results = work_on([bytes(5_000_000)] * 200, len)
print(next(results))
results.close()
"""


@pytest.mark.e2e
def test_stopping_does_not_wait_for_a_task_that_nobody_will_read():
    assert subprocess.check_output([sys.executable, "-c", SCRIPT], text=True, timeout=120) == "5000000\n"
