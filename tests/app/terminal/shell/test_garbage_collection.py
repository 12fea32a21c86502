"""Only the run's history is exempt from Python's cyclic collector, not the objects on the screen at that moment."""

import subprocess
import sys

SCRIPT = """
import gc
from app.terminal.shell.garbage_collection import ENOUGH, THRESHOLDS, set_aside_history

class Line:
    alive = 0
    def __init__(self):
        self.itself = self
        Line.alive += 1
    def __del__(self):
        Line.alive -= 1

gc.collect()
gc.freeze()
gc.set_threshold(*THRESHOLDS)
history, screen = [], []
for tick in range(2_000):
    history += [[tick] for _ in range({objects_a_tick})]
    screen = [Line() for _ in range(50)]
    gc.collect(1)  # as happens by itself between two ticks
    set_aside_history()
print(Line.alive, len(gc.get_objects(generation=2)) // ENOUGH)
"""


def run_ticks(objects_a_tick: int) -> tuple[int, int]:
    """Paint 50 lines 2000 times beside a growing history.

    Return the lines that were not freed, and the pending objects.
    """
    script = SCRIPT.format(objects_a_tick=objects_a_tick)
    answer = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True).stdout
    alive, waiting = answer.split()
    return int(alive), int(waiting)


def test_painted_lines_are_freed_while_the_run_is_idle() -> None:
    alive, waiting = run_ticks(0)
    assert alive < 25_000  # of 100 000: at most the number that accumulates before a collection
    assert waiting == 0


def test_freezing_a_growing_history_retains_few_painted_lines() -> None:
    alive, waiting = run_ticks(400)
    assert alive < 25_000
    assert waiting == 0  # most of the history is not scanned any more
