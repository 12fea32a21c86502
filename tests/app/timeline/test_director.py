"""A replay hurries between what its author did. Time is simulated: each tick stands for a tenth of a second."""

import pytest
from click.testing import CliRunner

from app.base.storage.paths import get_saves, get_shipped_saves
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.cli.sources import read_save
from app.run.saves.starting import Source, build_session, record_session
from app.run.session import Session
from app.terminal.timeline.follow import FollowPage
from app.timeline.captions import build_caption
from app.timeline.director import Director
from chain.replay import Bookmark
from chain.units import MINUTE
from tests.helpers.payer import Payer
from tests.helpers.wallet_player import play

TICK_S = 0.1


@pytest.fixture(scope="module")
def story():
    """Ten minutes with two payments, and their hashes."""
    payer = Payer("proof-of-work", "consensus.interval=10s")
    payments = []
    for moment in ("2m", "7m"):
        payer.simulation.run_until(moment)
        payments.append(payer.send())
    payer.simulation.run_until("10m")
    return record_session(Session(payer.simulation, own_from=0)), payments


def open_replay(document):
    session = build_session(None, None, document)
    while not session.replay.is_finished:
        session.tick(0)
    return session


def test_ten_minutes_with_two_payments_take_half_a_minute(story):
    document, payments = story
    session = open_replay(document)
    director = Director(session)
    captions = []
    followed = []
    while not session.is_over:
        session.tick(director.pace(TICK_S))
        captions.append(build_caption(session))
        followed.append(director.find_payment())
    assert 20 < len(captions) * TICK_S < 40
    assert [*dict.fromkeys(followed)] == [None, *payments]
    paid = {caption for caption in captions if caption.startswith("You paid")}
    assert len(paid) == 2
    assert all(captions.count(caption) * TICK_S > 2 for caption in paid)


@pytest.mark.parametrize(("options", "is_yours"), [([], False), (["--with-notes"], True)])
def test_a_shared_file_keeps_the_pace_but_not_the_second_person(story, tmp_path, monkeypatch, options, is_yours):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    document, payments = story
    target = str(tmp_path / "shared.json")
    Saves(get_saves(None), get_shipped_saves(), print).write("mine", document)
    assert CliRunner().invoke(cli, ["saves", "export", "mine", target, *options]).exit_code == 0
    session = open_replay(read_save(target))
    director = Director(session)
    captions = set()
    followed = set()
    while not session.is_over:
        session.tick(director.pace(TICK_S))
        captions.add(build_caption(session))
        followed.add(director.find_payment())
    assert followed == {None, *payments}
    assert any(" paid " in caption for caption in captions)
    assert any(caption.startswith("You") for caption in captions) == is_yours


def test_a_speed_chosen_by_hand_ends_the_hurry(story):
    session = open_replay(story[0])
    director = Director(session)
    session.seek(4 * MINUTE)
    director.pace(TICK_S)
    assert session.current_speed > session.speed
    for steps in (1, -1):
        session.change_speed(steps)
        assert director.pace(TICK_S) == TICK_S
        assert session.current_speed == session.speed


def test_a_recording_with_captions_keeps_its_pace(story):
    session = open_replay(story[0])
    session.bookmarks.replace_all([Bookmark(MINUTE, "Watch n03.")])
    session.seek(4 * MINUTE)
    Director(session).pace(TICK_S)
    assert session.current_speed == session.speed


async def test_a_replay_opens_the_page_of_each_payment_once(story, tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    document, payments = story
    async with play(tmp_path, (80, 24), scenario="quiet") as player:
        player.app.saves.write("mine", document)
        player.app.open_run(Source("save", "mine"))
        await player.until(lambda: player.session.replay is not None)
        player.session.seek(2 * MINUTE)
        page = await player.expect(FollowPage)
        assert page.traveller.id == payments[0]
        await player.press("escape")
        await player.home_again()
        assert player.session.cursor_us > 2 * MINUTE
        player.session.seek(7 * MINUTE)
        page = await player.expect(FollowPage)
        assert page.traveller.id == payments[1]
