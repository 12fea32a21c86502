"""The race of two setups: the user's payments in both runs, the blocks and faults around them, and the conclusion.

Payments that are far apart in time would be specks on one axis, so they are shown in separate *heats*.
"""

from bisect import bisect_left
from collections.abc import Sequence
from itertools import takewhile
from typing import Final, NamedTuple

from app.base.formatting import format_coins, format_span, insert_names, name_node, plural, to_sentence
from app.base.models import BlockState, ChainBlock
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_finalized, get_node_head
from app.run.blocks.known_chain import KnownChain
from app.run.blocks.movements import read_transfer
from app.run.differences import Side, name_sides, read_setup
from app.run.faults.side_words import name_present
from app.run.faults.sides import list_sides
from app.run.futures.payment_comparison import MAX_PAYMENTS, PaymentCourse, PaymentKey, RunCourse
from app.run.names import name_time
from app.run.payments.action_words import describe_action
from app.timeline.race_conclusion import Conclusion, conclude
from chain.consensus.block_tree import BlockRecord
from chain.simulation.commands import Partition
from chain.simulation.facts import is_ancestor
from chain.simulation.fault_record import ActiveFault
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, Hash, NodeId, TimeUs

PAYEE_LETTERS: Final = 40
MAX_BLOCKS: Final = 40
"""More blocks of a chain than any window has room for."""
JOINING_STEP_US: Final = SECOND // 10
SHORTEST_US: Final = 10 * SECOND
IDLE_US: Final = MINUTE
"""The time that is shown if there is no payment, or if one only waits."""


class TimedBlock(NamedTuple):
    """A block, and when it joined its chain. A proposal does that once it has its votes."""

    at_us: int
    block: ChainBlock
    fork_height: int = 0
    """For a stale block, the height of its latest ancestor on the chain."""


class Cut(NamedTuple):
    """A fault and its duration."""

    name: str
    since_us: int
    until_us: int


class Lane(NamedTuple):
    """One run in a heat."""

    name: str
    brief: str
    chain: list[TimedBlock]
    stale: list[TimedBlock]
    """Blocks that the user's node has followed, and that are lost or undecided. A proposal is not among them."""
    cuts: list[Cut]
    payments: list[tuple[str, PaymentCourse | None]]
    shortfalls: dict[Hash, str]
    """By payment, if it was sent on a side that lacks the votes for a block: ``2 of 12 validators``."""


class Heat(NamedTuple):
    """Both runs during some payments."""

    start_us: int
    end_us: int
    now_us: int
    """Anything later is a forecast."""
    lanes: list[Lane]
    conclusion: Conclusion
    subject: int = 0
    """The position in each lane of the payment that the conclusion is about."""


class Race:
    """Two runs with the same commands. ``heats`` has the payments that are shown together, the latest first."""

    def __init__(
        self,
        runs: Sequence[RunCourse],
        holders: Holders,
        *,
        may_pair: bool,
        selected: Hash | None = None,
        own_since_us: int = 0,
    ) -> None:
        """``selected`` is a transaction to begin with. Payments before ``own_since_us`` are somebody else's."""
        self._own_since_us = own_since_us
        self.runs = runs
        self.protocols = [run.ahead.world.consensus.name for run in runs]
        self.sides = name_sides(*(read_setup(run.ahead) for run in runs))
        self.names = [side.name for side in self.sides]
        self._holders = holders
        known = {key: course for run in reversed(runs) for key, course in run.payments.items()}
        planned = {key: course for key, course in known.items() if course.planned_payer}
        own = {key: course for key, course in known.items() if not course.is_from_faucet and key not in planned}
        shared = {key: course for key, course in known.items() if all(key in run.payments for run in runs)}
        self._payments = own or planned or shared
        chosen = {key: course for key, course in (own | planned | shared).items() if course.id == selected}
        self._selected = next(iter(chosen), None)
        self._payments |= chosen
        by_time = sorted(self._payments, key=lambda key: self._payments[key].sent_us)
        latest = [key for key in by_time if key in chosen or key in by_time[-MAX_PAYMENTS:]]
        self.heats: list[list[PaymentKey]] = []
        while latest:
            count = 2 if may_pair and len(latest) > 1 and self._are_close(latest[-2:]) else 1
            self.heats.append(latest[-count:])
            del latest[-count:]

    def find_first_heat(self) -> int:
        """Return the heat to begin with: that of the selected payment, the latest with an undone one, or the latest."""
        selected = (number for number, keys in enumerate(self.heats) if self._selected in keys)
        undone = (number for number, keys in enumerate(self.heats) if self._has_undone(keys))
        return next(selected, next(undone, 0))

    def build_heat(self, number: int) -> Heat:
        """Return a heat by its position. Without payments, the only one has the latest blocks."""
        now_us = min(run.now_us for run in self.runs)
        keys = self.heats[number] if self.heats else []
        subject = 0
        if keys:
            start_us, end_us = self._measure(keys)
            key = max(reversed(keys), key=lambda key: (key == self._selected, self._has_undone([key])))
            subject = keys.index(key)
            conclusion = conclude(self.runs, [side.spoken for side in self.sides], key, self._name_subject(key, keys))
        else:
            start_us = max(0, now_us - IDLE_US)
            end_us = start_us + IDLE_US
            conclusion = Conclusion(self._count_blocks(now_us))
        pairs = zip(self.runs, self.sides, strict=True)
        lanes = [self._build_lane(run, side, keys, start_us, end_us) for run, side in pairs]
        return Heat(start_us, end_us, now_us, lanes, conclusion, subject)

    def describe_cost(self) -> str:
        """Return what each run has cost the network, in the order of the lanes."""
        one, other = (run.cost for run in self.runs)
        counts = {
            "stale blocks": (one.stale_blocks, other.stale_blocks),
            "reorgs": (one.reorgs, other.reorgs),
            "payments waiting": (one.waiting_payments, other.waiting_payments),
        }
        parts = [f"{label} {first} → {second}" for label, (first, second) in counts.items()]
        if one.failure != other.failure:
            parts.append(f"failure so far: {one.failure or 'none'} → {other.failure or 'none'}")
        return f"At {name_time(one.at_us)}: {' · '.join(parts)}"

    def _list_courses(self, keys: Sequence[PaymentKey]) -> list[PaymentCourse]:
        return [run.payments[key] for run in self.runs for key in keys if key in run.payments]

    def _has_undone(self, keys: Sequence[PaymentKey]) -> bool:
        return any(course.is_undone for course in self._list_courses(keys))

    def _measure(self, keys: Sequence[PaymentKey]) -> tuple[int, int]:
        """Return when the first of some payments is sent, and when the last thing happens to one."""
        courses = self._list_courses(keys)
        start_us = min(course.sent_us for course in courses)
        last_turns = [course.turns[-1] for course in courses]
        ends_us = [turn.at_us + (IDLE_US if turn.stage == "waiting" else 0) for turn in last_turns]
        return start_us, max(start_us + SHORTEST_US, *ends_us)

    def _are_close(self, keys: Sequence[PaymentKey]) -> bool:
        """Return whether one of the payments takes at least half of the time of all."""
        start_us, end_us = self._measure(keys)
        spans = [self._measure([key]) for key in keys]
        return end_us - start_us <= 2 * max(last_us - first_us for first_us, last_us in spans)

    # The pictures -----------------------------------------------------------------------------------------------------

    def _build_lane(self, run: RunCourse, side: Side, keys: Sequence[PaymentKey], start_us: int, end_us: int) -> Lane:
        world = run.ahead.world
        known_us = TimeUs(min(end_us, world.now_us))
        since_us = max(0, start_us - (end_us - start_us) // 2)  # the blocks before the payment stand above its name
        courses = [run.payments[key] for key in keys if key in run.payments]
        reader = _BlockReader(world, known_us, courses)
        faults = [fault for fault in world.faults if fault.since_us < end_us and since_us < fault.until_us]
        return Lane(
            name=side.name,
            brief=side.brief,
            chain=reader.list_chain(since_us),
            stale=reader.list_stale(start_us),
            cuts=[Cut(_name_fault(world, fault), fault.since_us, fault.until_us) for fault in faults],
            payments=[(self._label(key), run.payments.get(key)) for key in keys],
            shortfalls={course.id: text for course in courses if (text := _find_shortfall(world, course))},
        )

    def _label(self, key: PaymentKey) -> str:
        payment = self._payments[key]
        amount = format_coins(payment.action.amount, self._holders.ledger)
        if payment.is_from_faucet:
            return f"{amount} from the faucet"
        if transfer := read_transfer(payment.action):
            amount = "tokens"
        phrase = describe_action(transfer or payment.action, self._holders)
        name = clean(phrase.object, PAYEE_LETTERS)
        return f"{amount} to {name}" if phrase.verb == "pay" else f"{phrase.verb} {name}"

    # The conclusion ---------------------------------------------------------------------------------------------------

    def _name_subject(self, key: PaymentKey, shown: Sequence[PaymentKey]) -> str:
        """Return words for a payment that tell it from the other one that is shown, and from later ones like it."""
        subject = self._name_payment(key)
        if [*map(self._name_payment, shown)].count(subject) == 1:
            sent_us = self._payments[key].sent_us
            later = (other for other, payment in self._payments.items() if payment.sent_us > sent_us)
            return self._name_payment(key, "earlier ") if subject in map(self._name_payment, later) else subject
        return "the first of these two payments" if key == shown[0] else "the second of these two payments"

    def _name_payment(self, key: PaymentKey, which: str = "") -> str:
        payment = self._payments[key]
        if payment.is_from_faucet:
            return "the faucet's payment"
        phrase = describe_action(read_transfer(payment.action) or payment.action, self._holders)
        what = f"payment to {clean(phrase.object, PAYEE_LETTERS)}" if phrase.verb == "pay" else "transaction"
        return f"{self._name_owner(payment)} {which}{what}"

    def _name_owner(self, payment: PaymentCourse) -> str:
        if payment.planned_payer:
            return f"{clean(self._holders.describe(payment.planned_payer), PAYEE_LETTERS)}'s"
        return "your" if payment.sent_us >= self._own_since_us else "the"

    def _count_blocks(self, at_us: TimeUs) -> str:
        counts = []
        for side, run in zip(self.sides, self.runs, strict=True):
            blocks = plural(get_canonical(run.ahead.world, at_us).height, "block")
            counts.append(f"{side.spoken} has {blocks} ({get_finalized(run.ahead.world, at_us).height} final)")
        return f"You have no payments to compare yet: after {format_span(at_us)}, {' and '.join(counts)}."


def _find_shortfall(world: World, course: PaymentCourse) -> str:
    sides = list_sides(world, TimeUs(course.sent_us))
    waiting = (side for side in sides if course.node in side.nodes and side.course == "waiting")
    return next((name_present(side.turnout) for side in waiting), "")


def _name_fault(world: World, fault: ActiveFault) -> str:
    if isinstance(fault.command, Partition):
        return "The network is split"
    return to_sentence(insert_names(world, fault.command.describe())).removesuffix(".")


class _BlockReader:
    """Lists a run's blocks up to a time, with some payments marked. The chain is that at the end of the forecast."""

    def __init__(self, world: World, at_us: TimeUs, courses: Sequence[PaymentCourse]) -> None:
        self._world = world
        self._at_us = at_us
        self._chain = KnownChain(world, world.now_us)
        self._final_height = get_finalized(world, at_us).height
        self._node = courses[-1].node if courses else NodeId(0)
        self._marked = {course.id for course in courses}
        records = filter(None, map(world.transactions.get, self._marked))
        self._with_payment = {index for record in records for index in record.blocks}

    def list_chain(self, since_us: int) -> list[TimedBlock]:
        """Return the canonical blocks from a time on."""
        ancestors = self._world.tree.iter_branch(self._chain.head)
        branch = takewhile(lambda record: record.published_us >= since_us, ancestors)
        blocks = []
        for record in self._thin_out([record for record in branch if record.published_us <= self._at_us][::-1]):
            state: BlockState = "final" if max(1, record.height) <= self._final_height else "canonical"
            blocks.append(TimedBlock(self._find_joining(record), self._build_block(record, state)))
        return [timed for timed in blocks if timed.at_us <= self._at_us + JOINING_STEP_US]

    def list_stale(self, since_us: int) -> list[TimedBlock]:
        """Return the blocks off the chain that the payer's node, or the canonical chain, has had since a time."""
        world = self._world
        first, end = (world.tree.count_published(TimeUs(time_us)) for time_us in (since_us - 1, self._at_us))
        others = [record for record in world.tree.records[first:end] if not self._chain.is_on_chain(record)]
        blocks = []
        for record in self._thin_out([*filter(self._was_followed, others)]):
            fork = next(filter(self._chain.is_on_chain, world.tree.iter_branch(record)))
            state: BlockState = "stale" if self._chain.get_status(record) == "lost" else "pending"
            blocks.append(TimedBlock(record.published_us, self._build_block(record, state), fork.height))
        return blocks

    def _was_followed(self, record: BlockRecord) -> bool:
        world = self._world
        heads = [get_node_head(world, self._node, TimeUs(min(self._at_us, record.get_known_us(self._node))))]
        if record.index in self._with_payment:
            heads.append(get_canonical(world, record.published_us))
        return any(is_ancestor(world, record, head) for head in heads)

    def _thin_out(self, records: list[BlockRecord]) -> list[BlockRecord]:
        step = len(records) // MAX_BLOCKS + 1
        return [
            record for index, record in enumerate(records) if not index % step or record.index in self._with_payment
        ]

    def _find_joining(self, record: BlockRecord) -> int:
        """Return when the chain reached a block's height, to a tenth of a second, but not before it was published."""

        def get_height(time_us: int) -> int:
            return get_canonical(self._world, TimeUs(time_us)).height

        if get_height(record.published_us) >= record.height:
            return record.published_us
        times_us = range(record.published_us, self._world.now_us + 1, JOINING_STEP_US)
        return times_us[min(len(times_us) - 1, bisect_left(times_us, record.height, key=get_height))]

    def _build_block(self, record: BlockRecord, state: BlockState) -> ChainBlock:
        transactions = record.block.transactions
        return ChainBlock(
            block=record.hash.hex(),
            parent=None if record.parent is None else record.parent.hash.hex(),
            height=record.height,
            proposer=name_node(self._world, record.origin),
            transactions=len(transactions),
            state=state,
            mine=tuple(index for index, signed in enumerate(transactions) if signed.id in self._marked),
        )
