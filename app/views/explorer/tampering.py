"""Content of the tampering page: an editable block, the validity of the blocks above it, and the cost of re-mining."""

from typing import Any, Final

from app.base.formatting import format_coins, format_count, format_hashes, format_span, name_node, plural, shorten_hash
from app.base.models import Cell, Column, Explanation, NamedValue, Table, Tone
from app.base.text import clean
from app.run.address_holders import Holders, write_address
from app.run.heads import get_canonical, get_node_head
from app.run.index import get_index
from app.run.protocols.mining import compute_network_hash_rate
from app.run.protocols.presentation import get_hash_rate, get_presentation
from app.views.explorer.wagons import VERDICTS
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.simulation.tampering import EDITABLE, StoredCopy, get_parts
from chain.simulation.world import World
from chain.units import SECOND, Address, Hash, TimeUs

MAX_TRANSACTIONS: Final = 60
"""Maximum number of transactions whose fields are shown."""
_LABELS: Final = {
    "max_fee_per_gas": "fee cap",
    "authority": "key",
    "max_tip_per_gas": "tip",
    "gas_limit": "gas",
    "chain_id": "chain",
}

_REASONS: Final = {
    "ledger/transactions-root": "the first has a hash of its payments, now wrong",
    "ledger/state-root": "the first has a hash of the balances, now wrong",
    "ledger/signature": "the signature no longer matches the payment",
    "consensus/parent": "the next block refers to another parent",
    "proof-of-work/target": "the hash no longer meets the difficulty",
}


def open_copy(world: World, node: int, block: BlockRecord, at_us: TimeUs) -> StoredCopy | str:
    """Return a node's stored chain from a block on, or the reason that there is none."""
    head = get_node_head(world, node, at_us)
    index = get_index(world)
    if not index.is_on_branch(block, head):
        name = name_node(world, node)
        title = f"#{block.height} {shorten_hash(block.hash)}"
        return f"{name} does not follow {title}: choose another node with ]"
    try:
        return StoredCopy(world, block, index.get_branch(head)[block.height + 1 : head.height + 1])
    except InvalidInput as error:
        return f"{error.thing}: {error.allowed}"


def build_fields(copy: StoredCopy, holders: Holders, payment: Hash | None = None) -> tuple[NamedValue, ...]:
    """Return the editable fields of the first block, starting with the payment's or the first amount.

    Edited ones are highlighted.
    """
    block = copy.blocks[0]
    original = copy.records[0].block
    fields = []
    for name in EDITABLE:
        value, before = (_show(copy, getattr(version.header, name)) for version in (block, original))
        fields.append(_build_field(name, name.replace("_", " "), value, is_changed=value != before))
    for index, signed in enumerate(block.transactions[:MAX_TRANSACTIONS]):
        was = get_parts(original.transactions[index]) if index < len(original.transactions) else {}
        for key, value in get_parts(signed).items():
            shown = holders.describe_long(value) if key == "recipient" else clean(_show_part(copy, key, value), 80)
            label = f"tx {index} {_LABELS.get(key, key)}"[:14]
            fields.append(_build_field(f"{key}-{index}", label, shown or "–", is_changed=was.get(key) != value))
    amounts = [field for field in fields if field.key.startswith("amount-")]
    own = next(
        (f"amount-{index}" for index, transaction in enumerate(original.transactions) if transaction.id == payment), ""
    )
    amount = next((amount for amount in amounts if amount.key == own), next(iter(amounts), None))
    return tuple(sorted(fields, key=lambda field: field is not amount))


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


_COLUMNS: Final = (
    Column("", 1),
    Column("height", 6, "right"),
    Column("hash", 9),
    Column("other nodes say", 22, is_flexible=True),
    Column("parent", 8),
)


def build_stored_table(copy: StoredCopy, node: int) -> Table[int]:
    """Return the stored blocks with the other nodes' verdicts."""

    def build_row(index: int) -> tuple[Cell, ...]:
        block = copy.blocks[index]
        opinion = copy.get_opinion(index)
        is_original = block is copy.records[index].block
        tone: Tone
        if opinion.rule:
            mark = "✗"
            tone = "bad"
        elif is_original:
            mark = "✓"
            tone = "good"
        else:
            mark = "◆"
            tone = "warning"
        reason = VERDICTS.get(opinion.rule, opinion.message) if opinion.rule else ""
        return (
            Cell(mark, tone),
            Cell(f"#{block.header.height}", tone),
            Cell(shorten_hash(block.hash), tone),
            Cell(reason or ("valid" if is_original else "valid, but not their block"), tone),
            Cell("✓ linked" if opinion.is_linked else "✗ broken", "good" if opinion.is_linked else "bad"),
        )

    return Table(
        f"Stored by {name_node(copy.world, node)}: {plural(len(copy.blocks), 'block')}",
        _COLUMNS,
        range(len(copy.blocks)),
        build_row,
        explain=lambda index: explain_row(copy, index),
    )


def explain_row(copy: StoredCopy, index: int) -> Explanation:
    """Return why other nodes would accept or refuse a stored block."""
    block = copy.blocks[index]
    record = copy.records[index]
    opinion = copy.get_opinion(index)
    numbers = (
        ("stored hash", block.hash.hex()[:32] + "…"),
        ("the network's", record.hash.hex()[:32] + "…"),
        ("named parent", block.header.parent.hex()[:32] + "…"),
    )
    verdict = f"refused: {opinion.message}" if opinion.rule else "accepted by every node that checks it"
    return Explanation(
        f"Block #{record.height} as this node stores it", opinion.rule, numbers, f"It would be {verdict}."
    )


def describe_verdict(copy: StoredCopy) -> str:
    """Return the other nodes' verdict on the edited blocks; empty before any edit."""
    opinions = [copy.get_opinion(index) for index in range(len(copy.blocks))]
    refused = [opinion for opinion in opinions if opinion.rule]
    if not refused:
        return "The other nodes would accept these blocks, but prefer their own chain." if copy.is_changed else ""
    every = "All" if len(refused) == len(opinions) else f"{len(refused)} of"
    count = f"{every} {len(opinions)} blocks" if len(opinions) > 1 else "This block"
    count = "Both blocks" if count == "All 2 blocks" else count
    first = refused[0]
    chain = " Each block names the hash of the one before." if len(refused) > 1 else ""
    return f"{count} would be rejected: {_REASONS.get(first.rule, first.message)}.{chain}"


_LINKS: Final = Explanation(
    "Broken links",
    text="Each block names the hash of the block before it. A changed payment no longer fits the header of its block, "
    "so the other nodes refuse this block and all later ones, but the links still hold. Mining the block again gives "
    "it a new hash. The next block still names the old one: that link is broken.",
)


def build_cost(copy: StoredCopy, node: int, at_us: TimeUs) -> tuple[NamedValue, ...]:
    """Return the cost of re-mining so far and in total: hashes, time and energy."""
    world = copy.world
    refused = sum(bool(copy.get_opinion(index).rule) for index in range(len(copy.blocks)))
    broken = sum(not copy.get_opinion(index).is_linked for index in range(len(copy.blocks)))
    count = len(copy.blocks)
    later = "until you mine again" if refused and not broken and copy.can_mine() else ""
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
    span = f"{format_span(hashes * SECOND // rate)} at its rate" if rate else "it has no hash rate"
    return NamedValue(key, label, format_hashes(hashes), tone, note=span[:24])


def _build_race(copy: StoredCopy, at_us: TimeUs, rate: int) -> NamedValue:
    """Return the outcome of the copy against the other nodes' branch."""
    world = copy.world
    total = max(1, compute_network_hash_rate(copy.world, at_us))
    share = f"{rate * 100 // total} % of all hash rate"
    if any(copy.get_opinion(index).rule for index in range(len(copy.blocks))):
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
