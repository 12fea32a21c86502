"""The percentage that is shown while a lesson's start is computed."""

import pytest
from msgspec.structs import replace

from app.course.catalogue import find_lesson
from app.course.runs import build_start
from app.run.saves.starting import build_session
from app.run.sharing import write_line
from chain.units import MINUTE


@pytest.mark.parametrize("begin", ["0s", "4m", "a shared moment"])
def test_it_only_rises_over_the_authors_actions_and_the_wait_after_them(begin):
    before = ("1m pay 10 to Omar", "2m pay 20 to Omar")
    lesson = replace(find_lesson("forks"), scenario="classroom", settings=(), before=before, begin=begin)
    if begin == "a shared moment":
        run = build_session("classroom", 7, None).simulation
        run.run_until(3 * MINUTE)
        lesson = replace(lesson, scenario=write_line(run, run.now_us), begin="0s")
    shares = []
    build_start(lesson, report=shares.append)
    assert shares == sorted(shares)
    assert 0 <= shares[0] < 0.3
    assert 0.7 < shares[-1] <= 1
