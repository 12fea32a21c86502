"""Work in another process: its result, its progress, and its end."""

import os
import time
from multiprocessing import active_children

import pytest

from app.run.processes import work_apart
from chain.errors import ChainroomError
from chain.snapshot import ignore_progress
from tests.helpers.process_work import count, crash, fail, wait_for_ever

pytestmark = pytest.mark.e2e


def test_returns_the_result_and_reports_the_progress():
    shares = []
    assert work_apart(count, shares.append) != os.getpid()
    assert list(dict.fromkeys(shares)) == [0, 0.5, 1]


def test_an_exception_of_the_report_ends_work_that_says_nothing():
    deadline_s = time.monotonic() + 0.5

    def report(_):
        if time.monotonic() > deadline_s:
            raise TimeoutError

    with pytest.raises(TimeoutError):
        work_apart(wait_for_ever, report)
    assert active_children() == []


@pytest.mark.parametrize(("work", "words"), [(crash, "ended from outside"), (fail, r"a bug \(KeyError\)\.$")])
def test_a_failure_is_an_error_without_its_text_and_prints_nothing(capfd, work, words):
    with pytest.raises(ChainroomError, match=words):
        work_apart(work, ignore_progress)
    assert capfd.readouterr() == ("", "")
