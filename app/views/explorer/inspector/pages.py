"""The explorer's pages for real blocks and transactions."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Final, NamedTuple

from btclib.script.script_pub_key import address, type_and_payload
from msgspec.structs import replace

from app.base.entities import Entity
from app.base.formatting import count_zeros, format_count, plural
from app.base.models import Cell, Column, Explanation, NamedValue, Table, Tone
from app.base.text import wrap
from app.run.payments.signing_warnings import Preview
from app.views.explorer import raw
from app.views.explorer.inspector.blocks import RealBlock, compute_work
from app.views.explorer.inspector.checks import CheckOutcome, DataCheck, list_failed
from app.views.explorer.inspector.ethereum import RULES, TYPES, RealEthereumTransaction
from app.views.explorer.inspector.ethereum_review import build_review
from app.views.explorer.inspector.layout import describe_ethereum_item, list_parts
from app.views.explorer.inspector.merkle import climb
from app.views.explorer.inspector.narration import name_instruction
from app.views.explorer.inspector.networks import compute_target
from app.views.explorer.inspector.reading import Specimen
from app.views.explorer.inspector.stepper import disassemble
from app.views.explorer.inspector.time_locks import describe_lock_time
from app.views.explorer.inspector.transactions import BlockProof, RealTransaction, format_bitcoin
from app.views.explorer.model import Page

MERKLE_TREE: Final = "Merkle tree"
MERKLE_PROOF: Final = "Merkle proof"
MARKS: Final = {
    CheckOutcome.OK: Cell("✓", "good"),
    CheckOutcome.FAILED: Cell("✗", "bad"),
    CheckOutcome.UNKNOWN: Cell("?", "warning"),
}
NOUNS: Final = {
    RealBlock: "Bitcoin block",
    RealTransaction: "Bitcoin transaction",
    RealEthereumTransaction: "Ethereum transaction",
}
_LOCKS: Final = {"p2ms": "multisig", "nulldata": "data", "unknown": "script", "witness_unknown": "script"}
REVIEW: Final = "What a wallet would show before signing"
NARROW_CELLS: Final = 80
FRAME_CELLS: Final = 6
LABEL_CELLS: Final = 23
"""What a check's mark and name take."""
MAX_LEVEL_HASHES: Final = 8


@dataclass(frozen=True)
class RealItem:
    """The key of an entity that shows real data."""

    specimen: Specimen
    input: int | None = None
    """The input that is meant, in a transaction."""
    _pages: dict[int, Page] = field(default_factory=dict, compare=False, repr=False)

    @cached_property
    def page(self) -> Page:
        """Its page, which doesn't depend on the run."""
        return self.fit_page(NARROW_CELLS)

    def fit_page(self, width: int) -> Page:
        """Return its page with sentences wrapped for a window's width."""
        if width not in self._pages:
            self._pages.clear()
            self._pages[width] = _build_page(self.specimen, width)
        return self._pages[width]


def build_entity(specimen: Specimen, index: int | None = None) -> Entity:
    """Return the entity for some data, or for an input of a transaction."""
    return Entity("real", RealItem(specimen, index))


def summarize(checks: Sequence[DataCheck]) -> tuple[str, Tone]:
    """Return how many checks have passed and how many couldn't be made, or which have failed."""
    failed = list_failed(checks)
    if failed and all(check.valid_until for check in failed):
        rules = dict.fromkeys(check.valid_until for check in failed)
        return f"fails only since {' and '.join(rules)}", "warning"
    if failed:
        return f"✗ fails: {', '.join(check.name for check in failed[:4])}", "bad"
    unknown = sum(check.finding is CheckOutcome.UNKNOWN for check in checks)
    return f"✓ {len(checks) - unknown} passed, {unknown} not checked", "good"


def list_facts(specimen: Specimen) -> dict[str, str]:
    """Return what there is to know about some data, by label."""
    if isinstance(specimen, RealBlock):
        return _list_block_facts(specimen)
    if isinstance(specimen, RealTransaction):
        return _list_transaction_facts(specimen)
    return {
        "hash": f"0x{specimen.id.hex()}",
        "network": specimen.chain.name,
        "rules": RULES,
        "signer": f"0x{specimen.signer.hex()}" if specimen.signer else "nobody",
        "type": f"{specimen.type} ({TYPES[specimen.type]})",
        "chain id": str(specimen.chain_id or "any"),
        **{name.replace("_", " "): describe_ethereum_item(specimen, name) for name in specimen.items},
        **specimen.list_entries(),
    }


def _list_block_facts(block: RealBlock) -> dict[str, str]:
    header = block.block.header
    facts = {
        "hash": block.id.hex(),
        "target": f"{compute_target(header):064x}",
        "network": block.rules.network.describe(),
        "rules": block.rules.describe(),
        "work": f"{compute_work(header):.3g} hashes on average",
        "time": f"{header.time:%Y-%m-%d %H:%M:%S} UTC",
        "previous block": header.previous_block_hash.hex(),
        "Merkle root": header.merkle_root.hex(),
        "nonce": str(header.nonce),
    }
    if block.block.transactions:
        facts["height"] = "not stated" if block.height is None else f"{block.height}, as stated in the block"
        facts["transactions"] = format_count(len(block.block.transactions))
        facts["size"] = f"{format_count(len(block.raw))} bytes, weight {format_count(block.block.weight)}"
        facts["reward"] = format_bitcoin(block.reward)
    return facts


def _list_transaction_facts(payment: RealTransaction) -> dict[str, str]:
    transaction = payment.transaction
    facts = {
        "hash": payment.id.hex(),
        "network": payment.rules.network.describe(),
        "rules": payment.rules.describe(),
        "inputs": str(len(transaction.vin)),
        "outputs": f"{len(transaction.vout)}, of {format_bitcoin(sum(output.value for output in transaction.vout))}",
        "fee": "unknown",
        "size": f"{len(payment.raw)} bytes, {transaction.vsize} virtual",
        "lock time": describe_lock_time(transaction.lock_time) if transaction.lock_time else "none",
    }
    if transaction.is_coinbase:
        facts["fee"] = "none: it is a coinbase"
        facts["message"] = "".join(chr(byte) if 32 <= byte < 127 else "·" for byte in transaction.vin[0].script_sig)
    elif payment.fee is not None:
        facts["fee"] = f"{format_bitcoin(payment.fee)}, {payment.fee / transaction.vsize:.1f} sat/vB"
    return facts


def _build_page(specimen: Specimen, width: int) -> Page:
    noun = NOUNS[type(specimen)]
    state, tone = summarize(specimen.checks)
    tables: list[Table[Any]] = [_build_checks(specimen.checks, width - FRAME_CELLS)]
    if isinstance(specimen, RealBlock) and specimen.block.transactions:
        tables += [_build_transactions(specimen), _build_tree(specimen)]
    elif isinstance(specimen, RealTransaction):
        tables.insert(len(list_failed(specimen.checks)[:1]), _build_flow(specimen))
        tables += [_build_proof(specimen, specimen.inclusion)] if specimen.inclusion else []
    elif isinstance(specimen, RealEthereumTransaction):
        review = build_review(specimen)
        tables.insert(len(list_failed(specimen.checks)[:1]), _build_review(review, width - FRAME_CELLS))
        if review.warnings and tone == "good":
            state = f"{plural(len(review.warnings), 'warning')}; {state}"
            tone = "warning"
    meaning = f"{_describe_basis(specimen)} {specimen.origin}".strip()
    return Page(
        title=noun,
        state=state,
        tone=tone,
        meaning=meaning,
        fields=tuple(_build_field(specimen, label, value) for label, value in list_facts(specimen).items()),
        tables=(*tables, _build_bytes(specimen)),
        copy=(list_facts(specimen)["hash"], f"the hash of the {noun}"),
        explain=lambda: Explanation(noun, text=f"{meaning} {' '.join(check.text for check in specimen.checks[:8])}"),
    )


def _describe_basis(specimen: Specimen) -> str:
    if isinstance(specimen, RealEthereumTransaction):
        return f"For {specimen.chain.name}, under {RULES}."
    return f"Checked for {specimen.rules.network.name}, under {specimen.rules.describe()}."


def _build_review(review: Preview, width: int) -> Table[Cell]:
    cells = [*map(Cell, review.effects)]
    cells += [Cell(text, "warning") for warning in review.warnings for text in (warning.text, *warning.details)]
    lines = [Cell(line, cell.tone) for cell in cells for line in wrap(cell.text, width)]
    return Table("Review", (Column(REVIEW, 20, is_flexible=True, kind="sentence"),), lines, lambda line: (line,))


def _build_bytes(specimen: Specimen) -> Table[Any]:
    table = raw.build_parts_table(list_parts(specimen))
    return replace(table, title="Raw header") if isinstance(specimen, RealBlock) else table


def _build_field(specimen: Specimen, label: str, value: str) -> NamedValue:
    zeros = count_zeros(value) if isinstance(specimen, RealBlock) and label in ("hash", "target") else 0
    return NamedValue(label, label, value[:200], zeros=zeros, why=Explanation(label, text=value[:600]), whole=value)


class _CheckRow(NamedTuple):
    """One line of a check's sentence."""

    check: DataCheck
    cells: tuple[Cell, ...]


def _build_checks(checks: Sequence[DataCheck], width: int) -> Table[_CheckRow]:
    rows = []
    for check in checks:
        sentence = _describe_check(check)
        label = MARKS[check.finding], Cell(check.name, "strong")
        for line in wrap(sentence.text, width - LABEL_CELLS):
            rows.append(_CheckRow(check, (*label, Cell(line, sentence.tone))))
            label = Cell(""), Cell("")
    return Table(
        "Checks",
        (Column("", 1), Column("check", 18), Column("", 20, is_flexible=True, kind="sentence")),
        rows,
        lambda row: row.cells,
        explain=lambda row: Explanation(f"{row.check.name}: {row.check.finding}", text=row.check.text),
    )


def _describe_check(check: DataCheck) -> Cell:
    if check.finding is CheckOutcome.UNKNOWN:
        return Cell(f"Not checked. {check.text}", "muted")
    return Cell(check.text, "bad" if check.finding is CheckOutcome.FAILED else "text")


def _build_transactions(block: RealBlock) -> Table[RealTransaction]:
    def build_row(payment: RealTransaction) -> tuple[Cell | str, ...]:
        transaction = payment.transaction
        fee = Cell("unknown", "muted") if payment.fee is None else Cell(format_bitcoin(payment.fee))
        return (
            Cell(payment.id.hex(), "accent"),
            f"{len(transaction.vin)} → {len(transaction.vout)}",
            format_bitcoin(sum(output.value for output in transaction.vout)),
            Cell("coinbase", "muted") if transaction.is_coinbase else fee,
        )

    columns = (
        Column("ID", 10, is_flexible=True),
        Column("in → out", 9, kind="sentence"),
        Column("pays", 17, "right", kind="quantity"),
        Column("fee", 14, "right", kind="cost"),
    )
    return Table("Transactions", columns, block.transactions, build_row, build_entity)


def _build_tree(block: RealBlock) -> Table[list[bytes]]:
    def build_row(level: list[bytes]) -> tuple[Cell, ...]:
        digits = 64 if len(level) == 1 else 6
        hashes = " ".join(node.hex()[:digits] for node in level[:MAX_LEVEL_HASHES])
        return Cell(format_count(len(level)), "muted"), Cell(hashes + (" …" if len(level) > MAX_LEVEL_HASHES else ""))

    text = "Each hash is the double SHA-256 of the two below it. The root is at the top, and the IDs are at the bottom."
    columns = (
        Column("hashes", 6, "right", kind="quantity"),
        Column("from the root down to the transactions", 20, is_flexible=True),
    )
    return Table(
        MERKLE_TREE, columns, block.tree[::-1], build_row, explain=lambda _: Explanation(MERKLE_TREE, text=text)
    )


def _build_proof(payment: RealTransaction, inclusion: BlockProof) -> Table[tuple[str, bytes, Tone]]:
    path = climb(payment.id, inclusion.position, inclusion.siblings)
    rows: list[tuple[str, bytes, Tone]] = [("its ID", payment.id, "accent")]
    for depth, sibling in enumerate(inclusion.siblings):
        side = "left" if inclusion.position >> depth & 1 else "right"
        rows += [(f"+ {side} sibling", sibling, "muted"), ("= parent", path[depth + 1], "text")]
    root = inclusion.header.merkle_root
    rows.append(("✓ block's root", root, "good") if path[-1] == root else ("✗ block's root", root, "bad"))
    columns = (Column("", 15), Column("hash", 20, is_flexible=True))
    return Table(MERKLE_PROOF, columns, rows, lambda row: (Cell(row[0], row[2]), Cell(row[1].hex(), row[2])))


class _FlowRow(NamedTuple):
    """An input, an output or the fee."""

    joint: str
    amount: Cell
    lock: str
    party: Cell
    script: bytes = b""
    input: int | None = None


def _describe_lock(script: bytes, network: str) -> tuple[str, Cell]:
    """Return the kind of a locking script, and its address or else its instructions."""
    kind = type_and_payload(script)[0]
    if kind in ("p2pkh", "p2sh", "p2wpkh", "p2wsh", "p2tr"):
        return kind.upper(), Cell(address(script, network))
    return _LOCKS.get(kind, kind.upper()), Cell(_write_script(script))


def _write_script(script: bytes) -> str:
    return " ".join(name_instruction(instruction, {}) for instruction in disassemble(script[:1000]))


def _build_input_row(payment: RealTransaction, index: int) -> _FlowRow:
    joint = "in ─┤" if index else "in ─╮"
    output = payment.spent[index]
    source = payment.transaction.vin[index].prev_out
    if payment.transaction.is_coinbase:
        return _FlowRow(
            joint, Cell("new coins", "accent"), "coinbase", Cell("the subsidy and the block's fees", "muted")
        )
    if output is None:
        party = Cell(f"? not checked: output {source.vout} of {source.tx_id.hex()}", "warning")
        return _FlowRow(joint, Cell("unknown", "muted"), "", party, input=index)
    script = output.script_pub_key.script
    kind, party = _describe_lock(script, payment.rules.network.name)
    mark = MARKS[payment.input_checks[index].finding]
    marked = Cell(f"{mark.text} {party.text}", mark.tone)
    return _FlowRow(joint, Cell(format_bitcoin(output.value)), kind, marked, script, input=index)


def _build_flow(payment: RealTransaction) -> Table[_FlowRow]:
    rows = [_build_input_row(payment, index) for index in range(len(payment.spent))]
    for output in payment.transaction.vout:
        script = output.script_pub_key.script
        kind, party = _describe_lock(script, payment.rules.network.name)
        rows.append(_FlowRow("    ├▸ out", Cell(format_bitcoin(output.value), "accent"), kind, party, script))
    if not payment.transaction.is_coinbase:
        fee = "unknown" if payment.fee is None else format_bitcoin(payment.fee)
        rows.append(_FlowRow("    ├▸ fee", Cell(fee, "muted"), "", Cell("the rest, for the miner", "muted")))
    rows[-1] = rows[-1]._replace(joint=rows[-1].joint.replace("├", "╰"))
    return Table(
        f"{plural(len(payment.spent), 'input')} → {plural(len(payment.transaction.vout), 'output')}",
        (
            Column("", 10),
            Column("amount", 15, "right", kind="quantity"),
            Column("lock", 8),
            Column("", 12, is_flexible=True, kind="sentence"),
        ),
        rows,
        lambda row: (Cell(row.joint, "muted"), row.amount, Cell(row.lock, "muted"), row.party),
        lambda row: None if row.input is None else build_entity(payment, row.input),
        explain=lambda row: Explanation("Locking script", text=_write_script(row.script)) if row.script else None,
    )
