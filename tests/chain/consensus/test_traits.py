"""A protocol is judged by what it says about itself, not by its class or by where it comes from."""

import pytest
from msgspec import defstruct

from app.cli.run import print_report
from app.run.saves.starting import read_shipped_scenario
from chain.analytics.analysis import Analysis
from chain.consensus.file_loading import register
from chain.consensus.protocol_file import ProtocolFile
from chain.consensus.registry import PROTOCOLS, ProtocolEntry
from chain.consensus.traits import Traits
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.report import compute_report, compute_verdict
from tests.protocol_files import TUTORIAL, VOTING, edit


def play(protocol, until="1m"):
    """Return a run in which nobody pays, and all nodes are off for twelve intervals."""
    settings = [f"consensus.protocol={protocol}", "consensus.interval=2s", "network.nodes=4", "traffic.rate_per_s=0"]
    run = build(apply_settings(read_shipped_scenario("classroom"), settings), 1)
    run.run_until("9s")
    run.submit(c.Stop(where="all", duration="24s"))
    run.submit(c.ClockSkew(where="n01", by="5s", duration="40s"))
    run.run_until(until)
    return run


def judge(run, capsys):
    report = compute_report(run) | {"consensus": "", "wall_seconds": 0}
    print_report(report, run.world)
    return report, capsys.readouterr().out, Analysis(run).compute()


@pytest.fixture
def ship(monkeypatch):
    def ship(source):
        names = {"__name__": __name__}
        exec(source, names)  # noqa: S102  # the manual's own example
        parameters = defstruct("Parameters", [("protocol", str, "round-robin")], bases=(names["Parameters"],))
        monkeypatch.setitem(PROTOCOLS, "round-robin", ProtocolEntry(parameters, names["build"]))
        return "round-robin"

    return ship


def test_a_ninth_protocol_is_judged_like_its_file(ship, capsys):
    shipped = judge(play(ship(TUTORIAL)), capsys)
    assert shipped == judge(play(register(ProtocolFile("mine.py", TUTORIAL))), capsys)
    assert "not counted by this protocol" in shipped[1]


def test_a_ninth_protocol_is_judged_by_its_answers(ship):
    answers = "    finality = Finality.NONE\n    production = Production.IN_TURNS\n"
    source = TUTORIAL.replace("(Rules):", "(Rules, Traits):").replace("    finality = Finality.NONE\n", answers)
    source = f"from chain.consensus.traits import Production, Traits\n{source}"
    assert not compute_verdict(play(ship(TUTORIAL)).world)["halts"]  # its blocks might come at random
    assert compute_verdict(play(ship(source)).world)["halts"]


def test_a_file_may_use_the_names_of_the_answers_for_its_own_ends(capsys):
    names = [name for name in vars(Traits) if not name.startswith("_")]
    heading = next(line for line in VOTING.splitlines() if line.endswith("(p.Rules):"))
    source = edit(heading, f"{heading}\n    {' = '.join(names)} = 'mine'")
    plain, named = (judge(play(register(ProtocolFile("mine.py", text))), capsys) for text in (VOTING, source))
    assert named == plain
