"""A run in sentences, for listeners and logs. Actions can be added at any time, in the words that lessons use."""

from collections.abc import Hashable, Iterator
from itertools import takewhile
from typing import Final

from app.base.formatting import to_sentence
from app.run.actions.language import Plan, parse_actions
from app.run.address_holders import find_people
from app.run.advice import explain_mistake
from app.run.commands.command_words import explain_recorded, find_transaction
from app.run.commands.skipped_events import list_skipped
from app.run.faults.liveness import is_halted
from app.run.payments.transaction_view import Submission, TransactionView, TransactionViews
from app.run.session import Session
from app.timeline.captions import RunCaption, choose_caption, iter_commands_back
from app.timeline.headlines import find_shown_story, read_milestones
from app.timeline.routine import describe_growth
from app.timeline.timeline import MARKED
from app.views.network.map import get_newest
from chain.consensus.block_tree import BlockRecord
from chain.errors import ChainroomError, CommandRefused
from chain.units import MINUTE, SECOND, NodeId, TimeUs

SILENCE_US: Final = MINUTE
"""Virtual time without a sentence, after which the new blocks are summed up."""
STORY_SILENCE_US: Final = 5 * MINUTE
"""The same in a run with a story, which is not about its blocks."""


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
        self._followed: dict[int, tuple[Submission, object]] = {}
        """Each transaction and its last news, by the position of its command. Even a final one may be undone."""
        self._heads: dict[NodeId, BlockRecord] = {}
        """Those of the transactions' nodes, a second ago. A transaction leaves its block only when that changes."""
        self._caption = RunCaption("")
        self._height = 0
        """The caption and the height of the newest block, a second ago."""
        self._summed_up_us = session.cursor_us
        self._said = RunCaption("")
        self._heard: dict[tuple[object, str], str] = {}
        """The latest news of each statement that has been made, by its subject and topic."""
        self._headline = ""
        self._story: object = None
        """The story that was last read. It is built anew only when something may have happened."""
        self._milestones: set[Hashable] = set()

    def plan(self, text: str) -> None:
        """Plan an action for now, or for later, as in ``30s stop n03``. Raises CommandRefused, InvalidInput."""
        if text and self.session.replay is not None:
            raise CommandRefused("session/replay", "This is a recording, so you can't change it")
        if text and not text[0].isdigit():
            text = f"0s {text}"
        after, _, action = text.partition(" ")
        actions = parse_actions([f"{after} {find_people(self.session.simulation.world, action)}"] if text else [])
        timed = ((TimeUs(self.session.cursor_us + after_us), plan) for after_us, plan in actions)
        self._plans = sorted([*self._plans, *timed], key=lambda timed_plan: timed_plan[0])

    def iter_sentences(self, until_us: TimeUs) -> Iterator[tuple[TimeUs, str]]:
        """Continue to a point in time. Yield when something happens, and the sentences that are new."""
        session = self.session
        silent_since_us = session.cursor_us
        while session.cursor_us < until_us and not session.is_over:
            was_us = session.cursor_us
            at_us = TimeUs(min(until_us, was_us + SECOND))
            refusals = [*self._advance(at_us)] if session.replay is None else []
            session.seek(at_us)
            sentences = [
                *((was_us, text) for text in self._iter_caption(was_us)),
                *self._iter_commands(at_us),
                *self._iter_skipped(was_us, at_us),
                *((at_us, text) for text in (*refusals, *self._iter_headline())),
            ]
            silence_us = STORY_SILENCE_US if self._headline else SILENCE_US
            is_due = at_us == until_us or (not sentences and at_us - silent_since_us >= silence_us)
            if is_due:
                sentences += [(at_us, text) for text in self._sum_up(at_us)]
            if sentences:
                silent_since_us = at_us
            yield from sentences

    def _sum_up(self, at_us: TimeUs) -> Iterator[str]:
        """Yield the new blocks, if any. That precedes a fault or a halt, or else they would seem to come during it."""
        if growth := describe_growth(self.session.simulation.world, self._summed_up_us, at_us):
            self._summed_up_us = at_us
            yield growth

    def _iter_caption(self, was_us: TimeUs) -> Iterator[str]:
        """Yield the caption of a second ago, if it is new and has settled. Of the routine, only the first block."""
        session = self.session
        before = self._caption
        self._caption = choose_caption(session, has_commands=False)
        height = get_newest(session.simulation.world, session.cursor_us).height
        is_passed = height != self._height and before != self._caption  # by a new block
        if self._said != before and (self._caption == before or is_passed):  # not while it counts nodes
            if not before.is_routine or (self._height == 1 and not self._headline):
                if is_halted(session.simulation.world, was_us):
                    yield from self._sum_up(was_us)
                if news := " ".join(self._iter_unheard(before)):
                    yield news
            self._said = before
        self._height = height

    def _iter_unheard(self, caption: RunCaption) -> Iterator[str]:
        """Yield the sentences of a caption that tell the listener something new."""
        if not caption.statements:
            yield caption.text
        for statement in caption.statements:
            key = (caption.subject, statement.topic)
            if key not in self._heard:
                yield statement.text
            elif self._heard[key] != statement.news:
                yield statement.news
            self._heard[key] = statement.news

    def _iter_headline(self) -> Iterator[str]:
        """Yield the story's first headline and its caveat, and then each new milestone or headline."""
        story = find_shown_story(self.session)
        if story is None or story is self._story or not self._said.text:  # the start is told first
            return
        self._story = story
        milestones = read_milestones(self.session)
        if not self._headline:
            yield from filter(None, (story.headline, story.caveat))
        elif milestones is not None:
            new = (milestone for milestone in milestones if milestone.key not in self._milestones)
            yield from (to_sentence(milestone.describe()) for milestone in new)
        elif story.headline != self._headline:
            yield story.headline
        self._headline = story.headline
        self._milestones.update(milestone.key for milestone in milestones or ())

    def _iter_commands(self, at_us: TimeUs) -> Iterator[tuple[TimeUs, str]]:
        """Yield each new command, and each transaction again when its node has news of it."""
        world = self.session.simulation.world
        new = [*takewhile(lambda index: index > self._latest, iter_commands_back(world, at_us))]
        self._latest = max(new, default=self._latest)
        if any(world.history.records[index].detail in MARKED for index in new):
            yield from ((at_us, text) for text in self._sum_up(at_us))
        events = [(world.history.records[index].time_us, index) for index in reversed(new)]
        events += self._iter_news(at_us)
        for index in reversed(new):
            if view := find_transaction(world, index, at_us):
                self._followed[index] = view.submission, _read_news(view)
        for _, index in sorted(events, key=lambda event: event[0]):
            yield at_us, explain_recorded(self.session, index, at_us)

    def _iter_skipped(self, was_us: TimeUs, at_us: TimeUs) -> Iterator[tuple[TimeUs, str]]:
        """Yield the scenario's events that were refused. Those at the very start belong to the first second."""
        world = self.session.simulation.world
        for event in list_skipped(world, was_us + 1 if was_us else 0, at_us):
            yield at_us, event.describe(world)

    def _iter_news(self, at_us: TimeUs) -> Iterator[tuple[TimeUs, int]]:
        """Yield the time of its latest move and the position of its command, for each transaction that has news."""
        world = self.session.simulation.world
        origins = {submission.origin for submission, _ in self._followed.values()}
        views = {node: TransactionViews(world, at_us, node) for node in origins}
        moved = {node for node in origins if views[node].head is not self._heads.get(node)}
        self._heads = {node: views[node].head for node in origins}
        for index, (submission, before) in self._followed.items():
            if isinstance(before, BlockRecord) and submission.origin not in moved:
                continue
            followed = views[submission.origin].get(submission)
            if (news := _read_news(followed)) != before:
                self._followed[index] = submission, news
                moves_us = (move.time_us for move in followed.moves if move.time_us > at_us - SECOND)
                yield max(moves_us, default=at_us), index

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
                yield f"That didn't work: {explain_mistake(error)}"
        run.run_until(until_us)


def _read_news(view: TransactionView) -> object:
    """Return what is worth a sentence when it changes. A block that is merely on its way to the node is not."""
    if view.block is not None:
        return view.block
    return view.state, len(view.moves), view.block_out_of_reach is None
