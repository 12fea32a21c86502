"""Paces the replay of a user's run: it hurries from one thing that they did to the next, and follows their payments.

The moments that matter are *beats*: the user's commands and, for a payment, the end of its spread, each block with it,
and its finality. The way from one beat to the next takes the same real time, however long it was in the run.
"""

from bisect import bisect_right
from functools import lru_cache
from typing import Final

from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import read_author_from
from app.run.session import SPEEDS, Session
from app.timeline.follow.journey import measure_wave
from app.timeline.slides import is_caption
from chain.ledger.actions import Transfer
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import CommandEntry, SubmitTransaction
from chain.units import SECOND, Hash

BEAT_S: Final = 2.7
"""Real time from one beat to the next: enough to read a caption."""
MAX_COMMANDS: Final = 20
"""Beats are closer in a run with more commands, so that its replay takes no longer."""
SLOWEST: Final = 0.1


def list_own_commands(session: Session) -> tuple[CommandEntry, ...]:
    """Return what the author of a replay did. Empty if it has its own pace: a lesson, or captions."""
    if session.replay is None or session.is_lesson or any(map(is_caption, session.bookmarks)):
        return ()
    document = session.replay.document
    return tuple(document.commands[min(session.own_from, read_author_from(document)) :])


@lru_cache(MAX_COMMANDS)
def _read_payment(transaction: bytes) -> Hash | None:
    signed = decode_transaction(transaction)
    return signed.id if isinstance(signed.transaction.action, Transfer) else None


class Director:
    """Sets ``Session.hurried_speed``, until the user chooses a speed or the replay ends."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self._own_speed = session.speed
        self._commands = list_own_commands(session)
        self._times_us = [entry.time_us for entry in self._commands]
        self._beat_s = BEAT_S * min(1, MAX_COMMANDS / max(1, len(self._commands)))
        self._is_ended = not self._commands

    @property
    def is_directing(self) -> bool:
        return not self._is_ended

    def pace(self, elapsed_s: float) -> float:
        """Set the speed, and return the part of some real time that doesn't lead past the next beat."""
        session = self.session
        is_class = bool(session.simulation.world.tables.owners)
        self._is_ended |= session.speed != self._own_speed or session.replay is None or is_class
        if self._is_ended:
            session.hurried_speed = None
            return elapsed_s
        payment = self.find_payment()
        beats_us = sorted({0, *self._times_us, *self._list_beats(payment), session.end_us})
        index = bisect_right(beats_us, session.cursor_us)
        if index == len(beats_us):
            session.hurried_speed = None
            return elapsed_s
        speed = (beats_us[index] - beats_us[index - 1]) / SECOND / self._beat_s
        slowest = self._own_speed if payment is None else SLOWEST
        session.hurried_speed = float(f"{min(SPEEDS[-1], max(slowest, speed)):.2g}")
        return min(elapsed_s, (beats_us[index] - session.cursor_us) / SECOND / session.hurried_speed)

    def find_payment(self) -> Hash | None:
        """Return the payment to follow at the cursor: the latest one, until the first command after its end."""
        session = self.session
        if self._is_ended:
            return None
        views = TransactionViews(session.simulation.world, session.cursor_us)
        done = self._commands[: bisect_right(self._times_us, session.cursor_us)]
        for entry in reversed(done[-MAX_COMMANDS:]):
            command = entry.command
            payment = _read_payment(command.transaction) if isinstance(command, SubmitTransaction) else None
            view = None if payment is None else views.find(payment)
            if view is not None:
                ended_us = entry.time_us if view.is_void else view.final_us
                return payment if ended_us is None or done[-1].time_us <= ended_us else None
        return None

    def _list_beats(self, payment: Hash | None) -> list[int]:
        """Return the moments of a payment, as far as the replay has been computed."""
        world = self.session.simulation.world
        view = None if payment is None else TransactionViews(world, self.session.now_us).find(payment)
        if view is None or view.record is None:
            return []
        beats_us = [measure_wave(view.record.spread).last_us]
        beats_us += [world.tree.records[index].published_us for index in view.record.blocks]
        return beats_us if view.final_us is None else [*beats_us, view.final_us]
