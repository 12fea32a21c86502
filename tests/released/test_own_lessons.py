"""Teachers write lessons by copying those of the course. Each release's copies keep passing ``lesson check``."""

import os
import shutil

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from tests.released.releases import FILES

EARLY = ("cartel", "double-spend", "eclipse", "selfish-mining", "keys", "your-first-payment", "design-a-network")
"""The first four use attacks whose defences changed in 0.4.0."""
SAMPLE = {"0.3.0": EARLY, "0.4.0": EARLY, "0.5.0": ("fees", "swap", "sandwich", "loan")}
"""The last three deploy contracts that have since been rewritten."""
LATER = ("fees", "fingerprints")
LESSONS = {
    path.read_bytes(): path  # a lesson that several releases share is checked once
    for path in sorted(FILES.glob("*/lessons/*.toml"))
    if os.environ.get("CHAINROOM_FULL") or path.stem in SAMPLE.get(path.parents[1].name, LATER)
}


@pytest.mark.slow
@pytest.mark.parametrize("path", list(LESSONS.values()), ids=lambda path: f"{path.parents[1].name}-{path.stem}")
def test_a_copy_of_a_released_lesson_is_valid(path, tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "home"))
    mine = shutil.copy(path, tmp_path / "mine.toml")
    result = CliRunner().invoke(cli, ["lesson", "check", str(mine), "--seeds", "1"])
    assert result.exit_code == 0, result.output
