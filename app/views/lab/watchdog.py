"""Interrupts a function of a protocol's file that doesn't return, and says where it was."""

import signal
import sys
import threading
from _thread import interrupt_main
from collections.abc import Iterator
from contextlib import contextmanager
from traceback import walk_stack
from types import FrameType
from typing import Final

from chain.consensus.protocol_file import describe_location, find_file_name
from chain.errors import InvalidProtocol

PATIENCE_S: Final = 10


@contextmanager
def stop_endless_calls() -> Iterator[None]:
    """Raise InvalidProtocol if the main thread stays in one call for too long. Other threads can't be interrupted."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    done = threading.Event()
    locations: list[str] = []
    handler = signal.signal(signal.SIGINT, signal.default_int_handler)  # a job in the background ignores it
    threading.Thread(target=_watch, args=(threading.get_ident(), done, locations), daemon=True).start()
    try:
        yield
    except KeyboardInterrupt:
        if locations:
            raise InvalidProtocol(
                f"{locations[0]}: still running after {PATIENCE_S} s. Is there an infinite loop?"
            ) from None
        raise
    finally:
        done.set()
        signal.signal(signal.SIGINT, handler)


def _watch(thread: int, done: threading.Event, locations: list[str]) -> None:
    earlier: list[FrameType] = []
    while not done.wait(PATIENCE_S):
        frames = [frame for frame, _ in walk_stack(sys._current_frames()[thread])]
        for frame in frames:
            if frame in earlier and (name := find_file_name(frame.f_code.co_filename)):
                locations.append(describe_location(name, frame.f_lineno, frame.f_code.co_name))
                interrupt_main()
                return
        earlier = frames
