"""A moment as a line of text leads to the same digest. A changed line is refused, or opens the run it describes."""

import random
from bisect import bisect_right

import pytest

from app.cli.sources import read_save
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.session import Session
from app.run.sharing import PREFIX, read_line, write_line
from chain.errors import ChainroomError, InvalidInput, InvalidReplay
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND, TimeUs


@pytest.fixture(scope="module")
def run() -> Simulation:
    scenario = apply_settings(read_shipped_scenario("classroom"), ["network.nodes=7", "consensus.grind_hashes=16"])
    run = build(scenario, 9)
    for minute in range(1, 5):
        run.run_until(TimeUs(minute * MINUTE))
        run.submit(c.MineBlock(minute))
    return run


def catch_up(session: Session) -> None:
    while session.catch_up_us is not None:
        session.tick(1 / 60)


@pytest.mark.parametrize("at_us", [0, 90 * SECOND, 2 * MINUTE, 4 * MINUTE])
def test_a_share_link_opens_the_shared_moment(run: Simulation, at_us: int) -> None:
    line = write_line(run, TimeUs(at_us))
    assert len(line) < 400
    session = build_session(line + "\n", None, None)
    catch_up(session)
    assert session.cursor_us == session.now_us == at_us
    assert not session.is_playing
    events = bisect_right(run.history.records, at_us, key=lambda record: record.time_us)
    assert session.simulation.history.short_digests == run.history.short_digests[: 4 * events]


def test_commands_accept_a_share_link_in_place_of_a_save(run: Simulation) -> None:
    assert read_save(write_line(run, run.now_us))["digest"] == run.compute_digest()


def test_a_modified_share_link_is_rejected_or_opens_the_run_it_describes(run: Simulation) -> None:
    line = write_line(run, run.now_us)
    luck = random.Random(5)
    for _ in range(300):
        offset = luck.randrange(len(PREFIX), len(line))
        changed = line[:offset] + luck.choice("aZ0-_ \n=") + line[offset + luck.randrange(3) :]
        try:
            found = read_line(changed)
        except InvalidReplay:
            continue
        assert found[1:] == read_line(line)[1:]


def test_reports_a_share_link_whose_run_diverges(run: Simulation) -> None:
    found = read_line(write_line(run, run.now_us))
    session = Session(found.simulation, catch_up_us=found.at_us, check=found._replace(digest=b"1234").check)
    with pytest.raises(InvalidReplay, match="does not reproduce the moment"):
        catch_up(session)


def test_a_long_run_is_shared_as_a_file(run: Simulation) -> None:
    luck = random.Random(1)
    long = run.copy()
    for _ in range(900):
        long.submit(c.SetHashRate(luck.randrange(7), luck.randrange(10**14)))
    with pytest.raises(InvalidInput, match="saves it as a file"):
        write_line(long, long.now_us)


@pytest.mark.parametrize("line", ["moment:", "moment:abc", "moment:" + "A" * 50_000, "moment:é", "moment:eJwDAAAAAAE"])
def test_rejects_a_malformed_share_link(line: str) -> None:
    with pytest.raises(ChainroomError):
        read_line(line)
