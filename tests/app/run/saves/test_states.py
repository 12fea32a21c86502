"""Which state of a run is the earlier one, and where the own run goes on."""

from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.run.saves.last_run import build_document, open_source
from app.run.saves.starting import OWN, Source, build_session
from app.run.saves.states import is_earlier
from app.run.tag import put_tag
from chain.units import MINUTE, SECOND


def test_a_state_that_has_run_further_is_not_earlier_whatever_its_revision():
    session = build_session("classroom", 1, None)
    short = build_document(session)
    session.simulation.run_until(MINUTE)
    long = build_document(session)
    assert is_earlier(short, long)
    assert not is_earlier(long, put_tag(short, session.stamp()))


def test_the_own_run_opens_at_the_moment_and_speed_at_which_it_was_left(tmp_path):
    saves = Saves(tmp_path)
    session = build_session("quiet", 1, None)
    session.simulation.run_until(MINUTE)
    session.seek(SECOND)
    session.speed = 7
    saves.write(LAST, build_document(session))
    again = open_source(Source(OWN, session.tag.id), saves, lambda _: None)
    assert (again.cursor_us, again.now_us, again.speed) == (SECOND, MINUTE, 7)
