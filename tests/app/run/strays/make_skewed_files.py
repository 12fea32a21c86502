"""Made the files skewed*, with the program of commit 2f5a946c, in which a wrong clock left strays.

python tests/app/run/strays/make_skewed_files.py TARGET
"""

import sys
from contextlib import suppress
from pathlib import Path

from app.run.journal import Journal
from app.run.starting import read_shipped_scenario
from app.storage.saves import Saves

from app.run.session import Session
from chain.errors import CommandRefused
from chain.replay import record
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.units import SECOND, Address, TimeUs

TARGET = Path(sys.argv[1])
SETTINGS = ("consensus.protocol=proof-of-authority", "network.nodes=5", "traffic.rate_per_s=0")

room = Session(build(apply_settings(read_shipped_scenario("classroom"), SETTINGS), seed=7))
journal = Journal(TARGET)
journal.write(journal.build_line(room))
for at_s, command in (
    (1, c.TakeNode(4, "Ana", Address(bytes(20)))),
    (2, c.ClockSkew(where="all", by="5s")),
    (33.12, c.SetLag(0, 1)),  # other commands just before and after keep the search short
    (33.123456, c.MineBlock(4)),
    (33.13, c.SetLag(0, 0)),
    (41.65, c.SetLag(0, 1)),
    (41.654321, c.Reorg(1, depth=2)),
    (41.66, c.SetLag(0, 0)),
    (60, c.TakeNode(3, "Kim", Address(bytes([1]) * 20))),
):
    room.simulation.run_until(TimeUs(round(at_s * SECOND)))
    with suppress(CommandRefused):
        room.simulation.submit(command)
    room.simulation.run_until(TimeUs(room.now_us + 1000))
    room.go_live()
    journal.write(journal.build_line(room, notes="{}"))
Saves(TARGET).write("skewed", record(room.simulation))
journal._path.rename(TARGET / "skewed.journal")
