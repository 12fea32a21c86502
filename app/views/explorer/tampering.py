"""Content of the tampering page: a copy of the chain as a figure, a block's fields, and the cost of re-mining."""

from typing import Any, Final

from app.base.commands import name_key
from app.base.formatting import (
    format_clock,
    format_coins,
    format_count,
    format_hashes,
    format_span,
    name_node,
    plural,
    shorten_hash,
)
from app.base.models import Explanation, NamedValue, Tone
from app.base.text import clean
from app.figures.blocks import BlocksFigure
from app.figures.model import Pick
from app.run.address_holders import Holders, write_address
from app.run.blocks.heads import get_canonical, get_node_head
from app.run.blocks.index import get_index
from app.run.protocols.mining import compute_network_hash_rate
from app.run.protocols.presentation import get_hash_rate, get_presentation
from app.views.explorer.wagons import build_copied_wagon, build_wagon, describe_break, identify_wagon, list_refused
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.ledger.actions import Transfer
from chain.ledger.block import Block
from chain.simulation.tampering import EDITABLE, StoredCopy, get_parts
from chain.simulation.world import World
from chain.units import SECOND, Address, Hash, TimeUs

MAX_TRANSACTIONS: Final = 60
"""Maximum number of transactions whose fields are shown."""
WAGONS: Final = 9
"""Blocks in the figure: as many as a wide window shows."""
WAGONS_BEFORE: Final = 2
DEPTHS: Final = range(3, 30)
"""How many blocks may follow the one that is suggested."""
_NAMES: Final = {
    "time_us": "time",
    "parent": "parent's hash",
    "proposer": "made by",
    "state_root": "balances hash",
    "transactions_root": "payments hash",
    "receipts_root": "receipts hash",
    "gas_limit": "gas limit",
    "gas_used": "gas used",
    "base_fee_per_gas": "base fee",
    "consensus": "seal",
    "recipient": "paid to",
    "max_fee_per_gas": "fee cap",
    "max_tip_per_gas": "tip",
    "chain_id": "network",
    "authority": "public key",
}
"""What people call the fields, where that isn't their key."""


def suggest_block(head: BlockRecord) -> BlockRecord:
    """Return a recent block with blocks after it, whose links can break, and if possible with a payment."""
    older = [head.get_ancestor(head.height - depth) for depth in DEPTHS if depth < head.height]
    paying = (record for record in older if _list_payments(record.block))
    return next(paying, older[0] if older else head.get_ancestor(min(1, head.height)))


def _list_payments(block: Block) -> list[int]:
    transactions = enumerate(block.transactions[:MAX_TRANSACTIONS])
    return [index for index, signed in transactions if isinstance(signed.transaction.action, Transfer)]


def open_copy(world: World, node: int, block: BlockRecord, at_us: TimeUs) -> StoredCopy | str:
    """Return a node's stored chain from a block on, or the reason that there is none."""
    head = get_node_head(world, node, at_us)
    index = get_index(world)
    if not index.is_on_branch(block, head):
        name = name_node(world, node)
        title = f"#{block.height} {shorten_hash(block.hash)}"
        return f"{name} is not following {title}. Press {name_key('tamper.next')} to choose another node."
    try:
        return StoredCopy(world, block, index.get_branch(head)[block.height + 1 : head.height + 1])
    except InvalidInput as error:
        return f"{error.thing}: {error.allowed}"


def find_payment(copy: StoredCopy, preferred: Hash | None = None) -> int | None:
    """Return the index of the first block's payment to work on: an edited one, the preferred one, or the first."""
    block = copy.blocks[0]
    originals = {signed.id for signed in copy.records[0].block.transactions}

    def rank(index: int) -> tuple[bool, bool]:
        signed = block.transactions[index]
        return signed.id in originals, signed.id != preferred

    return min(_list_payments(block), key=rank, default=None)


def build_figure(copy: StoredCopy, holders: Holders, height: int, preferred: Hash | None = None) -> BlocksFigure:
    """Return the blocks around a height close up, as the lesson on tampering shows them."""
    first = copy.records[0]
    top = copy.records[-1].height
    lowest = max(1, min(height - WAGONS_BEFORE, top - 2 * WAGONS_BEFORE - 1))
    wagons = []
    for shown in range(lowest, min(top + 1, lowest + WAGONS)):
        if shown < first.height:
            wagons.append(build_wagon(first.get_ancestor(shown), holders))
        else:
            payment = find_payment(copy, preferred) if shown == first.height else None
            wagons.append(build_copied_wagon(copy, shown - first.height, holders, payment=payment or 0))
    return BlocksFigure(
        sentence=describe_verdict(copy),
        controls=tuple(Pick(id=wagon.id, label=f"Edit block {wagon.label}") for wagon in wagons),
        focus=identify_wagon(height),
        wagons=tuple(wagons),
    )


def build_fields(copy: StoredCopy, holders: Holders, payment: Hash | None = None) -> tuple[NamedValue, ...]:
    """Return the editable fields of the first block, starting with the amount of ``find_payment``.

    Edited ones are highlighted.
    """
    block = copy.blocks[0]
    original = copy.records[0].block
    fields = []
    for name in EDITABLE:
        value = getattr(block.header, name)
        shown = format_clock(value) if name == "time_us" else _show(copy, value)
        is_changed = value != getattr(original.header, name)
        fields.append(_build_field(name, _NAMES.get(name, name), shown, is_changed=is_changed))
    for index, signed in enumerate(block.transactions[:MAX_TRANSACTIONS]):
        was = get_parts(signed if signed in original.transactions else original.transactions[index])
        for key, value in get_parts(signed).items():
            shown = holders.describe_long(value) if key == "recipient" else _show_part(copy, key, value)
            label = f"{index + 1}. {_NAMES.get(key, key)}"
            field = _build_field(f"{key}-{index}", label, shown or "–", is_changed=was.get(key) != value)
            fields.append(field._replace(whole=_show_part(copy, key, value)))
    amount = f"amount-{find_payment(copy, payment)}"
    return tuple(sorted(fields, key=lambda field: field.key != amount))


def name_field(copy: StoredCopy, key: str) -> str:
    """Return a field's name for a title: ``“amount” of payment 2 in block 7``."""
    name, _, number = key.partition("-")
    within = f"payment {int(number) + 1} in " if number else ""
    unit = ", in microseconds" if name == "time_us" else ""
    return f"“{_NAMES.get(name, name)}” of {within}block {copy.records[0].height}{unit}"


def _build_field(key: str, label: str, value: str, *, is_changed: bool) -> NamedValue:
    return NamedValue(key, label, value, "bad" if is_changed else "text", note="edited" if is_changed else "")


def _show(copy: StoredCopy, value: object) -> str:
    if isinstance(value, bytes):
        return write_address(Address(value), copy.world.setup.ledger) if len(value) == 20 else value.hex()
    return str(value)


def get_value(copy: StoredCopy, key: str) -> str:
    """Return a field's value as editable text."""
    name, _, number = key.partition("-")
    if not number:
        return _show(copy, getattr(copy.blocks[0].header, name))
    value = get_parts(copy.blocks[0].transactions[int(number)])[name]
    return clean(value, 256) if name == "memo" else _show_part(copy, name, value)


def _show_part(copy: StoredCopy, key: str, value: Any) -> str:
    """Return a transaction field as editable text."""
    if key == "amount":
        return copy.world.setup.ledger.format(value)
    return value.hex() if key == "authority" else _show(copy, value)


def explain_block(copy: StoredCopy, index: int) -> Explanation:
    """Return why other nodes would accept or refuse a stored block."""
    block = copy.blocks[index]
    record = copy.records[index]
    opinion = copy.get_opinion(index)
    numbers = (
        ("stored hash", block.hash.hex()[:32] + "…"),
        ("the network's", record.hash.hex()[:32] + "…"),
        ("stated parent", block.header.parent.hex()[:32] + "…"),
    )
    verdict = f"refused: {opinion.message}" if opinion.rule else "accepted by every node that checks it"
    return Explanation(
        f"Block #{record.height} as stored by this node", opinion.rule, numbers, f"It would be {verdict}."
    )


def describe_verdict(copy: StoredCopy) -> str:
    """Return the other nodes' verdict on the edited blocks; empty before any edit."""
    refused = list_refused(copy)
    if not refused:
        return "The other nodes would accept these blocks, but prefer their own chain." if copy.is_changed else ""
    total = len(copy.blocks)
    if len(refused) < total:
        count = f"{len(refused)} of {total} blocks"
    else:
        count = {1: "This block", 2: "Both blocks"}.get(total, f"All {total} blocks")
    return f"{count} would be rejected. {describe_break(copy, refused[0])}"


_LINKS: Final = Explanation(
    "Broken links",
    text="Each block stores the previous block's hash. A changed payment no longer matches its block's header, "
    "so the other nodes refuse this block and all later ones, but the links still hold. Mining the block again gives "
    "it a new hash. The next block still points to the old hash, so that link is broken.",
)


def build_cost(copy: StoredCopy, node: int, at_us: TimeUs) -> tuple[NamedValue, ...]:
    """Return the cost of re-mining so far and in total: hashes, time and energy.

    Old lessons' goals read each label and the first word of each value, so grading depends on their wording.
    """
    world = copy.world
    refused = len(list_refused(copy))
    broken = sum(not copy.get_opinion(index).is_linked for index in range(len(copy.blocks)))
    count = len(copy.blocks)
    can_mine_on = copy.can_mine() and copy.find_broken() is not None
    later = "until you mine again" if can_mine_on and not broken else ""
    fields = [
        NamedValue("refused", "refused", f"{refused} of {plural(count, 'block')}", "bad" if refused else "good"),
        NamedValue(
            key="linked",
            label="links broken",
            value=str(broken),
            tone="bad" if broken else "good",
            zeros=0,
            note=later,
            has_why=True,
            why=_LINKS,
        ),
    ]
    if not copy.can_mine():
        text = "not possible: each block needs the key of its proposer"
        return (*fields, NamedValue("mine", "mining again", text, "warning", has_why=True))
    work = [get_presentation(world).get_work(record.state) for record in copy.records]
    done = sum(work[index] for index in copy.mined)
    left = sum(work) - done
    rate = get_hash_rate(world, node, at_us)
    joules = world.consensus.rules.parameters.joules_per_terahash  # type: ignore[attr-defined]
    fields += [
        NamedValue("done", "mined again", plural(len(copy.mined), "block"), "warning" if copy.mined else "text"),
        _build_work(key="spent", label="work done", hashes=done, rate=rate, tone="strong"),
        NamedValue("energy", "  energy", f"{format_count(done * joules // 10**12)} J", note=f"{joules} J per terahash"),
        _build_work(key="left", label="work to go", hashes=left if copy.is_changed else 0, rate=rate, tone="text"),
        _build_race(copy, at_us, rate),
    ]
    return tuple(fields)


def _build_work(key: str, label: str, hashes: int, rate: int, tone: Tone) -> NamedValue:
    # Old lessons' goals take what precedes " at its" as an answer, so don't reword it.
    span = f"{format_span(hashes * SECOND // rate)} at its rate" if rate else "it has no hash rate"
    return NamedValue(key, label, format_hashes(hashes), tone, note=span[:24])


def _build_race(copy: StoredCopy, at_us: TimeUs, rate: int) -> NamedValue:
    """Return the outcome of the copy against the other nodes' branch."""
    world = copy.world
    total = max(1, compute_network_hash_rate(copy.world, at_us))
    share = f"{rate * 100 // total} % of total hash rate"
    if list_refused(copy):
        return NamedValue("race", "outcome", "refused by all others", "bad", note=share, has_why=True)
    if not copy.is_changed:
        return NamedValue("race", "outcome", "not edited", "good", note=share)
    head = get_canonical(world, at_us)
    words = f"valid, no heavier than their #{head.height}"
    return NamedValue("race", "outcome", words, "warning", note=share, has_why=True)


def explain_cost(copy: StoredCopy) -> Explanation:
    """Return why re-mining is not enough."""
    subsidy = copy.world.ledger.execution(copy.records[0].hash).subsidy
    numbers = (
        ("blocks to redo", str(len(copy.blocks))),
        (
            "their work",
            format_hashes(sum(get_presentation(copy.world).get_work(record.state) for record in copy.records)),
        ),
        ("reward lost each", format_coins(subsidy, copy.world.setup.ledger)),
    )
    text = (
        "A hash commits to all earlier blocks, so after a single change every later block must be mined again, while "
        "the other miners continue. They switch only to a heavier branch, so the node must overtake all of them. A "
        "changed payment fails even then, because only its sender can sign it."
    )
    return Explanation("What it would take", "consensus/fork-choice", numbers, text)
