"""The transaction page: status, fields, effects and history."""

from functools import partial
from typing import Any, Final

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import (
    format_bytes,
    format_clock,
    format_coins,
    format_count,
    format_ethereum_fee,
    format_per_gas,
    format_price,
    format_span,
    name_node,
    plural,
    shorten_hash,
)
from app.base.models import Explanation, Milestone, NamedValue, Table
from app.base.text import clean
from app.run import reasons
from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.run.blocks.movements import has_run_code
from app.run.blocks.private_network import build_commitment_fields
from app.run.contracts.contracts import Interaction, get_library
from app.run.payments.action_words import describe_action
from app.run.payments.refusals import list_refused
from app.run.payments.transaction_words import number_block
from app.views.explorer.block import build_nodes_table, build_refused_fields, describe_reach
from app.views.explorer.contract_tables import build_call_fields, build_event_table
from app.views.explorer.model import NotThere, Page
from app.views.explorer.raw import build_raw_table
from app.views.explorer.state_changes import build_changes_table
from app.views.explorer.status import Status, get_status
from app.views.explorer.transaction_history import build_history
from app.views.explorer.transaction_safety import build_safety_curve
from chain.ledger.actions import Call, Create
from chain.ledger.block import Receipt
from chain.ledger.fees import compute_needed_gas
from chain.ledger.multisig import Policy
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction, compute_signing_hash
from chain.node.transaction_records import TransactionRecord
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs
from chain.wallet.address import encode_ethereum_address


def build_transaction_page(
    simulation: Simulation, holders: Holders, transaction: Hash, at_us: TimeUs
) -> Page | NotThere:
    world = simulation.world
    record = world.transactions.get(transaction)
    if record is None or record.submitted_us > at_us:
        return _build_refused_page(simulation, holders, transaction, at_us)
    sender = holders.get(record.signed.sender)
    is_own_node = world.network.links.is_online(record.origin, at_us)  # otherwise the wallet has changed its node
    status = get_status(
        world, record, at_us, is_yours=is_own_node and sender is not None and sender.kind == "own account"
    )
    view = status.view
    interaction = None
    tables: list[Table[Any]] = []
    if view.block is not None and view.receipt is not None:
        interaction = Interaction(view.block, view.position, record.signed, view.receipt)
        tables.append(build_changes_table(world, holders, view.block, view.position))
        if interaction.receipt.logs:
            tables.append(build_event_table(world, holders, interaction, get_library()))
    tables.append(
        build_nodes_table(
            world, key=transaction, arrival_us=record.spread.arrival, at_us=at_us, start_us=record.submitted_us
        )
    )
    tables.append(build_raw_table(record.signed))
    return Page(
        title=f"Transaction {shorten_hash(transaction)}",
        state=str(status),
        tone=status.tone,
        meaning=status.meaning,
        fields=tuple(_build_fields(world, holders, record, status=status, interaction=interaction, at_us=at_us)),
        tables=tuple(tables),
        copy=(transaction.hex(), "the hash of the transaction"),
        explain=lambda: _explain(world, record, status, at_us),
        timeline=build_history(world, record, status, at_us),
        build_safety=None if view.is_void and not record.blocks else partial(build_safety_curve, world, record, at_us),
    )


def _build_fields(
    world: World,
    holders: Holders,
    record: TransactionRecord,
    status: Status,
    interaction: Interaction | None,
    at_us: TimeUs,
) -> list[NamedValue]:
    entity = Entity("transaction", record.id)
    fields = [NamedValue("state", "status", str(status), status.tone, has_why=True, entity=entity)]
    if record.id in holders.notes:
        fields.append(NamedValue("label", "your label", holders.notes[record.id], "accent"))
    view = status.view
    if view.block is not None:
        value = f"#{number_block(view, view.block)} {shorten_hash(view.block.hash)}"
        note = plural(view.confirmations, "confirmation")
        fields.append(NamedValue("block", "block", value, "accent", note=note, entity=Entity("block", view.block.hash)))
    if interaction is not None and has_run_code(world, interaction.block.hash, record.signed):
        fields += build_call_fields(world, holders, interaction, get_library())
    clock = format_clock(record.submitted_us)
    node = Entity("node", record.origin)
    return [
        *fields,
        *build_signed_fields(holders, record.signed, is_paid=view.ending is None),
        *build_commitment_fields(world, record.signed, at_us),
        *build_fee_fields(record.signed, interaction.receipt if interaction is not None else None, world.setup.ledger),
        NamedValue("node", "submitted to", name_node(world, record.origin), "accent", note=clock, entity=node),
        NamedValue("seen", "seen by", describe_reach(record.spread.arrival, at_us, record.submitted_us)),
    ]


def _explain(world: World, record: TransactionRecord, status: Status, at_us: TimeUs) -> Explanation:
    """Return an explanation of the transaction's status."""
    numbers = [
        ("known by", f"{status.view.nodes_reached} of {plural(world.node_count, 'node')}"),
        ("time since submission", format_span(at_us - record.submitted_us)),
    ]
    turn = status.view.reason
    if isinstance(turn, reasons.NextBlock | reasons.Outbid):
        numbers.append(("rank by tip", f"{turn.rank} of {turn.waiting}"))
    return Explanation(
        f"Transaction {shorten_hash(record.id)}: {status.words}", status.rule, tuple(numbers), status.meaning
    )


# Refused transactions --------------------------------------------------------------------------------------------


def _build_refused_page(simulation: Simulation, holders: Holders, transaction: Hash, at_us: TimeUs) -> Page | NotThere:
    refusals = get_index(simulation.world).refusals.get(transaction, ())
    refusal = next((refusal for refusal in refusals if refusal.time_us <= at_us), None)
    title = f"Transaction {shorten_hash(transaction)}"
    clock = format_clock(at_us)
    if refusal is None:
        message = (
            f"No node had received this transaction by {clock}. "
            f"Go forward in time, or press {name_key('go.find')} to search."
        )
        return NotThere(title, message)
    rule = refusal.rule
    submitted = next((refused for refused in list_refused(simulation.world, at_us) if refused.id == transaction), None)
    signed = submitted.signed if submitted else None  # of those that simulated people sent, only the hash is known
    message = submitted.refusal.message if submitted else refusal.reason
    node = name_node(simulation.world, refusal.node)
    fields = build_refused_fields(simulation.world, refusal, rule, message)
    clock = format_clock(refusal.time_us)
    return Page(
        title=title,
        state=f"✗ refused by {node}",
        tone="bad",
        meaning=f"{message}. It was not relayed and had no effect.",
        fields=(*fields, *build_signed_fields(holders, signed, is_paid=False)) if signed is not None else fields,
        tables=(build_raw_table(signed),) if signed is not None else (),
        copy=(transaction.hex(), "the hash of the refused transaction"),
        explain=lambda: Explanation(f"{title} was refused by {node}", rule, (), message),
        timeline=(
            Milestone("●", clock, f"submitted to {node}", entity=Entity("node", refusal.node)),
            Milestone(mark="✗", time=clock, text=f"refused: {rule}", tone="bad", note=message),
        ),
    )


MAX_SHOWN: Final = 20
"""Maximum number of batch recipients shown."""
_TYPES: Final = {
    0: "single gas price",
    1: "single gas price, access list (EIP-2930)",
    2: "base fee and tip (EIP-1559)",
    4: "code delegation (EIP-7702)",
}


def build_signed_fields(holders: Holders, signed: SignedTransaction, *, is_paid: bool) -> list[NamedValue]:
    """Return the fields covered by the signature."""
    transaction = signed.transaction
    action = signed.transaction.action
    phrase = describe_action(action, holders)
    payments = action.get_payments()
    kind = None if signed.envelope is None else signed.envelope.type
    in_full = describe_action(action, holders.in_full())
    memo = payments[0].memo if len(payments) == 1 else in_full.note
    shown_memo = clean(memo, 256) if len(payments) == 1 else phrase.note
    earlier = f"after {plural(transaction.nonce, 'earlier one')}" if transaction.nonce else "the account's first"

    def name_holder(key: str, label: str, address: Address, note: str = "") -> NamedValue:
        name = holders.describe_long(address)
        return NamedValue(key, label, name, "accent", note=note, entity=Entity("address", address))

    others = [
        (role, role, getattr(action, role), "") for role in ("contract", "validator") if getattr(action, role, None)
    ]
    for index, payment in enumerate(payments[:MAX_SHOWN]):
        note = " · ".join(filter(None, (format_coins(payment.amount, holders.ledger), clean(payment.memo, 24))))
        others.append((f"to-{index}" if index else "to", "to", payment.recipient, note if len(payments) > 1 else ""))
    amount = NamedValue("amount", "amount", format_coins(action.amount, holders.ledger), "strong")
    if not is_paid:
        amount = amount._replace(tone="muted", note="not paid")
    prefix = "" if signed.envelope is None else "0x"
    type_fields = [] if kind is None else [NamedValue("type", "type", f"{kind}: {_TYPES[kind]}", note="Ethereum")]
    return [
        NamedValue("id", "hash", prefix + signed.id.hex(), "strong"),
        *type_fields,
        NamedValue(
            key="action",
            label="does",
            value=f"{phrase.verb} {phrase.object}",
            tone="strong",
            note=type(action).__name__.lower(),
            whole=f"{in_full.verb} {in_full.object}",
        ),
        name_holder("from", "from", signed.sender),
        *(name_holder(*other) for other in others),
        amount,
        NamedValue("memo", "memo", shown_memo or "–", "text" if memo else "muted", whole=memo),
        NamedValue("nonce", "nonce", str(transaction.nonce), note=earlier, why=_explain_nonce(signed)),
        _build_signature_field(signed),
        NamedValue("size", "size", format_bytes(signed.size_bytes)),
    ]


def _explain_nonce(signed: SignedTransaction) -> Explanation:
    nonce = signed.transaction.nonce
    text = (
        f"{plural(nonce, 'transaction')} from this account must be in the chain before this one. Another transaction "
        "with this nonce can replace it only while it is pending."
    )
    return Explanation(f"Nonce {nonce}", "ledger/nonce", (), text)


def _build_signature_field(signed: SignedTransaction) -> NamedValue:
    authority = signed.transaction.authority
    message = compute_signing_hash(signed.transaction).hex()
    if isinstance(authority, Policy):
        who = f"{authority.threshold} of {len(authority.public_keys)}"
        value = f"✓ valid {who} keys"
        key = ("keys", who)
    elif signed.transaction.is_ethereum:
        value = "✓ valid secp256k1"
        key = ("address", encode_ethereum_address(signed.sender))
    else:
        value = "✓ valid Ed25519"
        key = ("public key", f"{authority.hex()[:32]}…")
    verdict = "is valid" if signed.is_signature_valid else "is not valid"
    text = (
        f"The signature {verdict}. It covers the hash of the transaction's entire contents. Changing a single digit "
        "would make it invalid. The address is a hash of the public key."
    )
    if signed.transaction.is_ethereum:
        text = (
            f"The signature {verdict}. The sender is not stored: the key and address are recovered from the signature."
        )
        message = signed.id.hex()
    why = Explanation(f"The signature {verdict}", "ledger/signature", (key, ("hash", f"{message[:32]}…")), text)
    if signed.is_signature_valid:
        return NamedValue("signature", "signature", value, "good", has_why=True, why=why)
    return NamedValue("signature", "signature", "✗ not valid", "bad", has_why=True, why=why)


def build_fee_fields(signed: SignedTransaction, receipt: Receipt | None, ledger: LedgerParameters) -> list[NamedValue]:
    """Return the fee paid, or the maximum fee of a pending transaction."""
    transaction = signed.transaction
    why = _explain_fee(signed, receipt, ledger)
    limit = format_count(transaction.gas_limit)
    highest_tip = format_price(transaction.max_tip_per_gas, ledger)
    cap = f"cap {format_price(transaction.max_fee_per_gas, ledger)}, tip ≤ {highest_tip}"
    if receipt is None:
        highest = format_coins(transaction.gas_limit * transaction.max_fee_per_gas, ledger)
        return [
            NamedValue("fee", "fee", f"at most {highest}", "pending", why=why),
            NamedValue("gas", "gas limit", limit, note=cap, why=why),
        ]
    burned = f"base fee {format_price(receipt.base_fee_per_gas, ledger)}/gas"
    tip = f"{format_price(receipt.tip_per_gas, ledger)}/gas to the proposer"
    return [
        NamedValue("fee", "fee paid", format_coins(receipt.fee, ledger), "strong", why=why),
        NamedValue("burned", "  burned", format_coins(receipt.burned, ledger), "warning", note=burned, why=why),
        NamedValue("tip", "  tip", format_coins(receipt.tip, ledger), "good", note=tip, why=why),
        NamedValue("gas", "gas used", f"{format_count(receipt.gas_used)} of {limit}", note=cap, why=why),
    ]


def _explain_fee(signed: SignedTransaction, receipt: Receipt | None, ledger: LedgerParameters) -> Explanation:
    transaction = signed.transaction
    needed = compute_needed_gas(signed)
    limits = (
        ("needs at least", f"{format_count(needed)} gas"),
        ("gas limit", format_count(transaction.gas_limit)),
        ("fee cap", format_per_gas(transaction.max_fee_per_gas, ledger)),
        ("tip at most", format_per_gas(transaction.max_tip_per_gas, ledger)),
    )
    if receipt is None:
        highest = format_coins(transaction.gas_limit * transaction.max_fee_per_gas, ledger)
        text = f"The maximum is {highest}: the gas limit times the fee cap. The actual fee depends on the block."
        return Explanation("The maximum fee", "ledger/fee-cap", limits, text)
    price = format_price(receipt.base_fee_per_gas + receipt.tip_per_gas, ledger)
    is_code = isinstance(transaction.action, Create | Call)
    numbers = (
        *limits,
        ("gas used", format_count(receipt.gas_used)),
        ("base fee", f"{format_per_gas(receipt.base_fee_per_gas, ledger)}, burned"),
        ("tip", f"{format_per_gas(receipt.tip_per_gas, ledger)}, to the proposer"),
        ("fee", f"{format_count(receipt.gas_used)} × {price} / 1 000 000 000 = {format_coins(receipt.fee, ledger)}"),
        *([("on Ethereum", format_ethereum_fee(receipt.gas_used))] if is_code else []),
    )
    text = (
        "Gas measures the work that a transaction takes. The base fee is burned, as on Ethereum: these coins no "
        "longer exist, so proposers gain nothing by filling their own blocks. On Bitcoin, miners get the whole "
        "fee. The tip is limited to what remains of the fee cap after the base fee."
    )
    return Explanation("How the fee was calculated", "ledger/base-fee", numbers, text)
