"""The figure of scripts shows btclib's run, and the script with which a thief has won."""

import subprocess
import sys
from functools import cache

import pytest

from app.course.gestures import build_moment, commit, list_figures, touch
from app.course.solving import Stages
from app.course.subjects import read_subject
from app.figures.code import RUN, TEXT
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas
from chain.errors import InvalidInput
from tests.helpers.lesson_files import read_released

LESSON = read_released("script")


@cache
def get_stages():
    return Stages(LESSON, LESSON.seed)


def begin(**entries):
    run = get_stages().open(2)
    run.enter(entries)
    return run


def read(run):
    figure = list_figures(run)[0]
    scripts = [" ".join(word.label for word in script.words) for script in figure.scripts]
    return *scripts, [item.label for item in figure.stack]


def test_picks_words_into_the_place_that_the_run_has_reached():
    run = begin()
    touch(run, "unlock")
    touch(run, RUN, "0")
    touch(run, "key sig(Ben)")
    touch(run, "lock")
    for key in ("Delete", "EQUALVERIFY", "key(Ben)"):
        touch(run, f"key {key}")
    assert read(run) == ("sig(Ben) 'tulip'", "SHA256 sha256(tulip) EQUALVERIFY key(Ben)", ["sig(Ben)", "key(Ben)"])


def test_the_thiefs_script_can_be_stepped_through_until_the_lock_is_changed():
    run = begin(lock="SHA256 sha256(tulip) EQUALVERIFY CHECKSIG", unlock="sig(Ben) key(Ben) 'tulip'")
    assert list_figures(run)[0].tabs[-1].state == "pending"
    commit(run)
    touch(run, RUN, "2")
    assert read(run)[::2] == ("sig(Eve) key(Eve) 'tulip'", ["sig(Eve)", "key(Eve)"])
    assert [tab.state for tab in list_figures(run)[0].tabs] == ["yours", "holds", "holds", "broken"]
    touch(run, "lock")
    touch(run, "key Delete")
    assert list_figures(run)[0].tabs[-1].state == "pending"


@pytest.mark.parametrize("text", ["", "FOO", "sig(Ben)", "0x", "ELSE", "'", "0 " * 100, "RETURN 1", "sha256()", "１"])
def test_any_text_has_a_figure_and_a_verdict(text):
    run = begin()
    touch(run, "key Type")
    touch(run, TEXT, text)
    commit(run)
    assert run.progress.objection
    for size in ((1, 1), (9, 3), (40, 6), (78, 16), (200, 60)):
        paint_figure(Canvas(*size), list_figures(run)[0])


def test_refuses_a_step_without_the_input():
    with pytest.raises(InvalidInput):
        read_subject({"is": "code", "of": "script", "words": {"lock": "1"}}).build(build_moment(get_stages().open(0)))


def test_listing_the_lessons_does_not_load_btclib():
    """A browser would download it on every first visit."""
    listing = "import sys, app.course.catalogue as c; list(c.iter_lessons()); sys.exit('btclib' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", listing], check=False).returncode == 0
