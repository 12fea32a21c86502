"""A double spend as a race between the honest chain and the thief's, and as the figure ``blocks``."""

from dataclasses import replace
from itertools import takewhile
from typing import Final, Literal, NamedTuple

from app.base.formatting import plural
from app.base.glyphs import PAYMENT
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from app.run.attacks.double_spend import name_parties
from app.run.attacks.purchase import OPEN, ROBBED, Purchase, PurchasePhase
from chain.adversary.double_spending import GIVEN_UP
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import is_ancestor
from chain.units import TimeUs

RacePhase = Literal["waiting", "delivered", "robbed", "failed"]
DELIVERY: Final = "▼"
MIN_COLUMNS: Final = 8
COLUMNS_AT_ONCE: Final = 4
"""The lanes gain room in steps, so that blocks don't shrink all the time."""
MAX_COLUMNS: Final = 120
"""Of a longer race, only the end is drawn."""
_VERDICTS: Final[dict[RacePhase, tuple[str, State]]] = {
    "waiting": (DELIVERY + " {shop} is waiting", "yours"),
    "delivered": (DELIVERY + " {shop} has delivered", "holds"),
    "robbed": ("{shop} was robbed", "broken"),
    "failed": ("The theft has failed", "holds"),
}


class Race(NamedTuple):
    """Both chains, counted from the block at which they part."""

    honest: int
    secret: int
    paid_in: int | None
    """The number of the honest block with the payment, from 1."""
    needed: int
    """The confirmations for which the shop waits."""
    share: int
    """The thief's share of the hash rate, in per cent."""
    phase: RacePhase

    @property
    def confirmations(self) -> int:
        """Those that the payment has on the honest chain."""
        return 0 if self.paid_in is None else self.honest - self.paid_in + 1


class Setting(NamedTuple):
    """Who takes part in a race, as a sentence would begin with them, and where."""

    thief: str = "The thief"
    shop: str = "The shop"
    fork_height: int = 0
    """That of the block at which the chains part. With 0, their blocks are counted from there."""


ANYWHERE: Final = Setting()


def measure_race(purchase: Purchase) -> Race:
    """Return how the race stands, or how it stood when it was decided."""
    world = purchase.world
    start = purchase.fork.height
    phase: RacePhase = "robbed" if purchase.phase in ROBBED else "failed"
    if purchase.phase in OPEN:
        phase = "waiting" if purchase.phase is PurchasePhase.WAITING else "delivered"
        head = purchase.head
        secret = purchase.count_secret_blocks()
    elif purchase.phase is PurchasePhase.GIVEN_UP:
        secret = purchase.count_secret_blocks()
        head = purchase.head.get_ancestor(start + secret + GIVEN_UP + 1)
    else:
        head, secret = _find_finish(purchase)
    blocks = (world.tree.records[index] for index in purchase.payment.blocks)
    paid = next((block for block in blocks if is_ancestor(world, block, head)), None)
    return Race(
        honest=max(0, head.height - start),
        secret=secret,
        paid_in=None if paid is None else paid.height - start,
        needed=purchase.command.confirmations,
        share=round(100 * purchase.share),
        phase=phase,
    )


def _find_finish(purchase: Purchase) -> tuple[BlockRecord, int]:
    """Return the honest head and the number of the thief's blocks, when the shop lost sight of the payment for good."""
    tree = purchase.world.tree
    start = purchase.fork.height
    branch = [*takewhile(lambda record: record.height > start, tree.iter_branch(purchase.head))][::-1]
    loser = _find_last_paid_head(purchase, branch)
    if loser is None:  # up to rules version 6, a purchase of the thief may be mined in the payment's place
        head = next(filter(purchase.is_replaced, branch), purchase.head)
        return head, replace(purchase, at_us=head.published_us).count_secret_blocks()
    winner = next((record for record in branch if record.weight > loser.weight), purchase.head)
    revealed = [record for record in purchase.list_revealed() if record.published_us == winner.published_us]
    return loser, max(record.height for record in (winner, *revealed)) - start


def _find_last_paid_head(purchase: Purchase, branch: list[BlockRecord]) -> BlockRecord | None:
    """Return the last head of the shop's node that had the payment. ``branch`` is the chain that has replaced it."""
    tree = purchase.world.tree
    kept = {record.index for record in branch}
    published = tree.records[purchase.fork.index + 1 : tree.count_published(purchase.at_us)]
    for record in sorted((record for record in published if record.index not in kept), key=lambda lost: -lost.weight):
        known_us = TimeUs(min(purchase.at_us, int(record.known_us[purchase.home])))
        if tree.get_head(purchase.home, known_us) is record and purchase.count_confirmations(record):
            return record
    return None


def build_purchase_figure(purchase: Purchase) -> BlocksFigure:
    """Return the race of a purchase, with the names and the heights that it has in its run."""
    names = name_parties(purchase.world, purchase.command)
    return build_race_figure(measure_race(purchase), Setting(names["Thief"], names["Victim"], purchase.fork.height))


def build_race_figure(
    race: Race, setting: Setting = ANYWHERE, *, is_yours: bool = False, expected: int = 0
) -> BlocksFigure:
    """Return the lanes of a race. ``expected`` secret blocks are dashed; ``is_yours``: the reader is the thief."""
    paid_in = race.honest + 1 if race.paid_in is None else race.paid_in
    delivered_in = paid_in + race.needed - 1
    honest_end = max(race.honest, delivered_in if race.phase == "waiting" else 0)
    secret_end = max(race.secret, expected)
    last = max(honest_end, secret_end)
    first = max(0, last + 1 - MAX_COLUMNS)
    marks = {delivered_in: DELIVERY, paid_in: PAYMENT}
    is_robbed = race.phase == "robbed"
    honest_state: State = "faded" if is_robbed else "holds"
    secret_state: State = "faded" if race.phase == "failed" and race.secret < race.honest else "broken"

    honest = []
    for number in range(first, honest_end + 1):
        state: State = "yours" if number in marks and not is_robbed else honest_state
        state = "pending" if number > race.honest else state
        label = str(setting.fork_height + number or "")
        honest.append(
            Block(f"honest-{number}", label, state if number else "plain", number - first, marks.get(number, ""))
        )
    secret = []
    for number in range(max(1, first), secret_end + 1):
        state = "pending" if number > race.secret else secret_state
        secret.append(Block(f"secret-{number}", str(setting.fork_height + number), state, number - first))
    whose = "Your" if is_yours else f"{setting.thief}'s"
    title = f"{whose} {'published' if is_robbed else 'secret'} chain, {race.share} %"
    lanes = (
        Lane("honest", f"The honest chain, {100 - race.share} %", honest_state, tuple(honest), _count(race.honest)),
        Lane("secret", title, secret_state, tuple(secret), _count(race.secret), is_secret=not is_robbed),
    )
    return BlocksFigure(
        sentence=_describe(race, whose, setting.shop),
        lanes=lanes,
        columns=max(MIN_COLUMNS, -(-(last + 1 - first) // COLUMNS_AT_ONCE) * COLUMNS_AT_ONCE),
        banner=_build_banner(race, setting.shop),
    )


def _count(blocks: int) -> str:
    return plural(blocks, "block") if blocks else ""


def _build_banner(race: Race, shop: str) -> Banner:
    label, state = _VERDICTS[race.phase]
    note = f"{PAYMENT} payment: {plural(race.confirmations, 'confirmation')}"
    if race.phase == "waiting":
        note = f"{PAYMENT} payment: {race.confirmations} of {plural(race.needed, 'confirmation')}"
    elif race.phase == "robbed":
        note = f"{PAYMENT} payment: no longer in the chain"
    return Banner("shop", label.format(shop=shop), state, note)


def _describe(race: Race, whose: str, shop: str) -> str:
    lead = race.secret - race.honest
    if race.phase == "robbed":
        return f"{whose} chain won by {race.secret} blocks to {race.honest}, and the payment is not in it."
    if race.phase == "failed":
        return f"{shop} has lost nothing, and the race is over."
    if not lead:
        return f"Both chains have {plural(race.honest, 'new block')}."
    if lead > 0 and race.phase == "waiting":
        return f"{whose} chain is {plural(lead, 'block')} ahead and will stay secret until the shop delivers."
    return f"{whose} chain is {plural(abs(lead), 'block')} {'ahead' if lead > 0 else 'behind'}."
