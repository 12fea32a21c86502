"""The live network of the front page, and what it says about itself."""

import pytest

from app.run.saves.starting import read_shipped_scenario
from app.run.sharing import write_line
from app.web.sandbox import Sandbox
from app.web.scene import list_links
from chain.errors import InvalidReplay
from chain.scenario import apply_settings, build
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND, TimeUs

SETTINGS = ["consensus.grind_hashes=16", "traffic.rate_per_s=0"]


@pytest.fixture
def run() -> Simulation:
    simulation = build(apply_settings(read_shipped_scenario("classroom"), SETTINGS), 3)
    simulation.run_until(TimeUs(20 * SECOND))
    return simulation


def open_sandbox(line: str) -> Sandbox:
    sandbox = Sandbox(line, is_playing=False)
    while sandbox.session.catch_up_us is not None:
        sandbox.tick(0)
    return sandbox


def go_on(sandbox: Sandbox, span_us: int) -> str:
    sandbox.session.simulation.run_until(TimeUs(sandbox.session.now_us + span_us))
    sandbox.session.go_live()
    return sandbox.describe()["sentence"]


def test_a_cut_makes_rival_chains_and_mending_drops_one(run: Simulation) -> None:
    sandbox = open_sandbox(write_line(run, run.now_us))
    crossing = [link for link, (one, other) in enumerate(list_links(run.world)) if (one < 6) != (other < 6)]
    sandbox.act("link", {"link": str(crossing[0])})
    assert go_on(sandbox, 0).startswith("With 1 cable cut, news still reaches every running computer")
    sandbox.act("cut", {"links": " ".join(map(str, crossing))})
    assert go_on(sandbox, MINUTE).endswith("There are rival chains now.")
    assert sandbox.describe()["scene"].closed == crossing
    sandbox.act("mend", {})
    assert go_on(sandbox, 3 * SECOND).startswith("All 12 computers are connected. The longest chain counts")


def test_the_line_has_what_was_just_done(run: Simulation) -> None:
    sandbox = open_sandbox(write_line(run, run.now_us))
    for node in range(12):
        sandbox.act("node", {"node": str(node)})
    assert go_on(open_sandbox(sandbox.describe()["line"]), 0).startswith("All computers are off.")


def test_refuses_a_moment_with_another_digest(run: Simulation) -> None:
    run.history.short_digests[-1] ^= 1
    with pytest.raises(InvalidReplay):
        open_sandbox(write_line(run, run.now_us))
