"""Hand-ins whose runs idle for so long that judging them takes time."""

from app.course.catalogue import adopt_text
from app.course.homework.assignment import Assignment
from app.course.runs import perform
from chain.replay import record
from chain.units import SECOND
from tests.app.course.homework.homework_files import write_save

LESSON = """
title = "Start"
idea = "Nodes start."
scenario = "quiet"
before = ["0s stop n00 n01 n02 n03 n04 n05"]
begin = "1s"

[[step]]
text = ""
task = "Start a node."
goal = { is = "condition", holds = "online == 1", says = "Done." }
"""


def play(student: str, idle_s: int, *, is_solved: bool = True) -> bytes:
    run = Assignment(adopt_text("start", LESSON), student).build_start()
    perform(run, [f"{idle_s}s start-node node=0"] if is_solved else [], run.now_us + (idle_s + 2) * SECOND)
    return write_save(record(run))
