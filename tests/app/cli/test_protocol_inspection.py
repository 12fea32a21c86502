"""The tester names the line at which a protocol file shares memory or can't be repeated, and spares correct files."""

import json
import re
from pathlib import Path

import pytest

from tests.chain.lab.chaos.workshop import solve
from tests.protocol_files import TUTORIAL

HERE = "# here"


def write_file(statements: str, top: str = "") -> str:
    """Return round robin with statements in its timer. They may set ``delay``, which changes the next block."""
    body = "".join(f"            {line}\n" for line in ("delay = 0", *statements.splitlines()))
    old = '            block = view.build_block(view.heaviest().hash, b"")\n'
    source = TUTORIAL.replace(old, body + old.replace('b""', 'b"", later_us=delay'))
    return source.replace("class Parameters", f"{top}\nclass Parameters")


def find_line(source: str) -> int:
    return source[: source.index(HERE)].count("\n") + 1


@pytest.fixture
def check(chainroom, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(source: str, runs: int = 1):
        Path("mine.py").write_text(source, encoding="utf-8")
        result = chainroom("check", "--chaos", runs, "--seed", 1, "--protocol", "./mine.py", "--json")
        report = json.loads(result.stdout)
        assert result.exit_code == len(report["failures"])
        return report

    return run


SHARED_LIST = write_file("self.log.append(turn)  # here").replace("self.rules = rules", "self.rules, self.log = rules")
FAULTS = {
    "counter": (write_file("global COUNT\nCOUNT += 1  # here", "COUNT = 0"), "changes COUNT,"),
    "dictionary": (write_file("delay = len(SEEN)\nSEEN[turn] = 1  # here", "SEEN = {}"), "changes SEEN,"),
    "list": (write_file("LOG.append(turn)  # here", "LOG = []"), "changes LOG,"),
    "class": (write_file("Box.turns[0] = turn  # here", "class Box:\n    turns = {}"), "changes Box.turns,"),
    "rules": (write_file("self.rules.latest = turn  # here"), "changes rules.latest,"),
    "default": (
        write_file(
            "delay = note(turn)", "def note(turn, seen=set()):\n    seen.add(turn)  # here\n    return len(seen)"
        ),
        "changes the default value of seen,",
    ),
    "given to all": (
        SHARED_LIST.replace("Agent(rules)", "Agent((rules, log))").replace("    nodes =", "    log = []\n    nodes ="),
        "changes self.log,",
    ),
    "state": (
        write_file("view.latest_final().state.marks += 1  # here", "class Turn(int):\n    marks = 0")
        .replace(
            "return block.header.time_us // self.interval_us", "return Turn(block.header.time_us // self.interval_us)"
        )
        .replace("return 0", "return Turn(0)"),
        "changes a block's state.marks,",
    ),
    "shared dice": (write_file("DICE.random()  # here", "import random\nDICE = random.Random(1)"), "changes DICE,"),
    "random": (write_file("delay = pick(9)  # here", "from random import randrange as pick"), "view.draw_below"),
    "seeded once": (write_file("random.random()  # here", "import random\nrandom.seed(1)"), "view.draw_below"),
    "unseeded": (write_file("", "import random\nSALT = random.Random().random()  # here"), "view.draw_below"),
    "clock": (write_file("time.time()  # here", "import time"), "view.now_us"),
    "date": (write_file("datetime.now()  # here", "from datetime import datetime"), "view.now_us"),
    "hash": (write_file("delay = hash((turn, b'x')) % 999  # here"), "hash()"),
    "id": (write_file("delay = id(self) % 999  # here"), "id()"),
    "loop": (write_file("len([x for x in {'a', 'b'}])\nfor x in {'a', 'bc'}:  # here\n    delay = len(x)"), "a set"),
    "tie": (write_file("delay = max({b'a', b'b'}, key=len)[0]  # here"), "a set"),
}


@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_is_named_with_its_line(check, name) -> None:
    source, words = FAULTS[name]
    (failure,) = check(source)["failures"]
    assert re.match(rf"mine.py, line {find_line(source)}\b", failure["message"])
    assert words in failure["message"]


CORRECT = """
import functools, random
from dataclasses import dataclass
TABLE = {"delays": [1, 2, 3]}
SQUARES = {}

def square(number):
    if number not in SQUARES:
        SQUARES[number] = number * number
    return SQUARES[number]

@functools.cache
def cube(number):
    return number**3

def draw(turn):
    random.seed(turn)
    return random.randrange(9) + random.Random(turn).randrange(9)
"""
HARMLESS = """
delay = square(turn % 5) + cube(turn % 3) + TABLE["delays"][turn % 3] + draw(turn) + hash((turn, 1)) % 9
delay += sum(len(word) for word in {"a", "bc"}) + len(sorted({"a", "bc"})[0]) + next(iter({4, 5}))
delay += len({id(self), id(view)}) + (hash("a") == hash("a"))
self.own = getattr(self, "own", []) + [turn]
"""


def test_constants_caches_and_harmless_loops_are_no_fault(check) -> None:
    report = check(write_file(HARMLESS, CORRECT), 2)
    assert report["failures"] == report["hints"] == []


def test_what_a_handler_only_stores_gets_a_hint(check) -> None:
    source = write_file("SEEN.add(turn % 1)  # here", "SEEN = set()")
    report = check(source)
    assert not report["failures"]
    assert report["hints"][0].startswith(f"mine.py, line {find_line(source)}, in on_timer: it changes SEEN,")


def test_a_global_cannot_replace_the_rule_of_one_vote_per_epoch(check) -> None:
    answer = "VOTED.setdefault(get_epoch(block), block.hash) == block.hash and block.height > tip.height  # here"
    source = solve(may_vote=answer) + "VOTED = {}\n"
    (failure,) = check(source, 12)["failures"]
    assert failure["check"] == "isolation"
    assert failure["message"].startswith(f"mine.py, line {find_line(source)}, in may_vote: it changes VOTED,")


def test_a_set_in_a_message_is_sent_alike_in_every_process(check) -> None:
    rule = "    def check_message(self, view, message):\n        return Envelope(('note',), b'', view.node)\n\n"
    source = write_file("yield Broadcast(set('abcdefgh'))", "from chainroom.protocol import Broadcast, Envelope")
    assert not check(source.replace("    def genesis", rule + "    def genesis"), 5)["failures"]


def test_a_faulty_file_still_runs(chainroom, tmp_path) -> None:
    path = tmp_path / "mine.py"
    path.write_text(write_file("LOG.append(random.random())", "import random\nLOG = []"), encoding="utf-8")
    assert chainroom("run", "classroom", "--protocol", path, "--until", "30s").exit_code == 0


def add_methods(methods: str) -> str:
    top = "from chainroom import protocol as p\nclass Ping(Struct): pass\nclass Pong(Struct): pass\n"
    lines = "".join(f"    {line}\n" for line in methods.splitlines())
    return write_file("", top).replace("    def start(", lines + "    def start(")


LISTEN = "def on_message(self, view, message):  # here\n    return [] if isinstance(message, Pong) else []\n"
SEND = "def send(self):\n    yield p.Broadcast({})\n"


@pytest.mark.parametrize(
    ("methods", "words"),
    [
        (LISTEN + SEND.format("Pong()"), "no Broadcast has wakes=True"),
        (LISTEN + SEND.format("Ping(), True") + "    yield p.Broadcast(Pong())", "no Pong ever arrives"),
        (LISTEN + SEND.format("Pong(), target=0"), None),
        (LISTEN + SEND.format("self.ping, wakes=True") + "    yield p.Broadcast(Pong())", None),
        ("def on_quorum(self, view, quorum): return []  # here", "no Await"),
        ("def on_mesage(self, view, message): return []  # here", "Did you mean on_message?"),
        ("def on_start(self, view): return []  # here", "Did you mean start?"),
        ("def on_vote(self, view): return []  # here", "The handlers are start, on_block"),
        ("def on_vote(self, view): return self.on_vote(view)", None),
    ],
)
def test_a_handler_that_is_never_called_gets_a_hint(chainroom, tmp_path, methods, words) -> None:
    path = tmp_path / "mine.py"
    source = add_methods(methods)
    path.write_text(source, encoding="utf-8")
    result = chainroom("run", "quiet", "--protocol", path, "--set", "network.nodes=4", "--until", "1s")
    assert result.exit_code == 0
    hints = [line for line in result.stderr.splitlines() if "mine.py, line" in line]
    assert [(f"line {find_line(source)}," in hint, words in hint) for hint in hints] == (
        [(True, True)] if words else []
    )
