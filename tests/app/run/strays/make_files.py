"""Made the files in this folder, with the program of commit 3c2de5d. Later versions leave no strays.

python tests/app/run/strays/make_files.py TARGET
"""

import sys
from contextlib import suppress
from pathlib import Path

from app.lessons.catalogue import find_lesson
from app.lessons.homework import choose_seed
from app.lessons.lesson import build_start
from app.run.journal import Journal
from app.storage.saves import Saves

from app.run.session import Session
from chain.errors import CommandRefused
from chain.replay import record
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, Address, TimeUs

TARGET = Path(sys.argv[1])
VISITOR = Address(bytes.fromhex("c0ffee") + bytes(17))


def play(run: Simulation, *inputs: tuple[float, c.Command]) -> None:
    for at_s, command in inputs:
        run.run_until(TimeUs(int(at_s * SECOND)))
        with suppress(CommandRefused):
            run.submit(command)


def start(name: str, *settings: str) -> Simulation:
    import chain

    text = (Path(chain.__file__).parent / f"scenarios/{name}.toml").read_text(encoding="utf-8")
    return build(apply_settings(load_scenario(text, name), settings), seed=7)


lesson = find_lesson("slashing")
homework = build_start(lesson, choose_seed(lesson, "Kim Lee"), "Kim Lee")
play(homework, (3.141592, c.MineBlock(0)), (9.5, c.TurnByzantine(2, "equivocating")))
homework.run_until(TimeUs(120 * SECOND))
Saves(TARGET).write("homework", record(homework))

wallet = start("classroom-pos")
play(wallet, (4, c.RequestCoins(0, VISITOR, 100 * COIN)), (4, c.MineBlock(0)), (4, c.MineBlock(0)))
play(wallet, (20.000001, c.RequestCoins(1, VISITOR, 7 * COIN)), (40, c.MineBlock(5)))
Saves(TARGET).write("wallet", record(wallet))

room = Session(start("classroom-pos"))
journal = Journal(TARGET)
journal.write(journal.build_line(room))
for at_s, command in (
    (1, c.TakeNode(4, "Ana", VISITOR)),
    (3, c.RequestCoins(4, VISITOR, 25 * COIN)),
    (3.2, c.MineBlock(4)),
    (3.3, c.MineBlock(4)),
    (9, c.TakeNode(5, "Kim", Address(bytes(20)))),
    (9.123456, c.MineBlock(5)),
):
    play(room.simulation, (at_s, command))
    room.simulation.run_until(TimeUs(room.now_us + SECOND // 20))
    room.go_live()
    journal.write(journal.build_line(room))
journal._path.rename(TARGET / "class.journal")
