"""A run in sentences, for listeners and logs. Actions can be added at any time, in the words that lessons use."""

from collections.abc import Iterator
from itertools import takewhile

from app.actions.language import Plan, parse_actions
from app.network.map import get_newest
from app.run.advice import explain_mistake
from app.run.command_words import describe_recorded, find_transaction
from app.run.session import Session
from app.run.transaction_view import State
from app.timeline.captions import RunCaption, choose_caption, iter_commands_back
from chain.errors import ChainroomError, CommandRefused
from chain.units import SECOND, TimeUs


class Narrator:
    """Narrates a run from its cursor on."""

    def __init__(self, session: Session) -> None:
        """Compute the run up to the cursor, or a recording up to its end."""
        session.is_playing = False
        session.speed = 1
        while not session.is_at_rest:
            session.tick(0)
        if session.replay is not None:
            session.seek(0)
        self.session = session
        self._plans: list[tuple[TimeUs, Plan]] = []
        self._latest = next(iter_commands_back(session.simulation.world, TimeUs(session.cursor_us - 1)), -1)
        """Position in the history of the latest command that was told."""
        self._waiting: dict[int, State] = {}
        """The state last told of each transaction that is still waiting, by the position of its command."""

    def plan(self, text: str) -> None:
        """Plan an action for now, or for later, as in ``30s stop n03``. Raises CommandRefused, InvalidInput."""
        if text and self.session.replay is not None:
            raise CommandRefused("session/replay", "This is a recording, so it takes no actions")
        if text and not text[0].isdigit():
            text = f"0s {text}"
        actions = parse_actions([text] if text else [])
        timed = ((TimeUs(self.session.cursor_us + after_us), plan) for after_us, plan in actions)
        self._plans = sorted([*self._plans, *timed], key=lambda timed_plan: timed_plan[0])

    def iter_sentences(self, until_us: TimeUs) -> Iterator[tuple[TimeUs, str]]:
        """Continue to a point in time. Yield when something happens, and the sentences that are new."""
        session = self.session
        said = RunCaption("")
        before = RunCaption("")
        height = 0
        while session.cursor_us < until_us and not session.is_over:
            was_us = session.cursor_us
            at_us = TimeUs(min(until_us, session.cursor_us + SECOND))
            refusals = [*self._advance(at_us)] if session.replay is None else []
            session.seek(at_us)
            caption = choose_caption(session, has_commands=False)
            newest = get_newest(session.simulation.world, at_us).height
            is_passed = newest != height and before != caption  # by a new block
            if said != before and (caption == before or is_passed):  # not while it counts nodes
                yield was_us, before.news if before.news and before.subject == said.subject else before.text
                said = before
            before = caption
            height = newest
            yield from self._iter_commands(at_us)
            yield from ((at_us, refusal) for refusal in refusals)

    def _iter_commands(self, at_us: TimeUs) -> Iterator[tuple[TimeUs, str]]:
        """Yield each new command, and each transaction again when its state changes."""
        world = self.session.simulation.world
        new = [*takewhile(lambda index: index > self._latest, iter_commands_back(world, at_us))]
        self._latest = max(new, default=self._latest)
        for index in (*self._waiting, *reversed(new)):
            view = find_transaction(world, index, at_us)
            state = self._waiting.pop(index, None)
            if view is None or view.state != state:
                yield at_us, describe_recorded(self.session, index, at_us)
            if view is not None and view.is_waiting:
                self._waiting[index] = view.state

    def _advance(self, until_us: TimeUs) -> Iterator[str]:
        """Run until a time, perform the actions that are due, and yield the reasons for refusals."""
        run = self.session.simulation
        while self._plans and self._plans[0][0] <= until_us:
            at_us, plan = self._plans.pop(0)
            run.run_until(at_us)
            try:
                for command in plan(run):
                    run.submit(command)
            except ChainroomError as error:
                yield f"This did not work: {explain_mistake(error)}"
        run.run_until(until_us)
