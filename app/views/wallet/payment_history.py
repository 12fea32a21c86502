"""Rows of the wallet, explanations of payment states, and the history for searching and export.

"Final" always comes with what it means under the run's protocol (app/run/protocols/finality.py).
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from rich.cells import cell_len

from app.base.commands import name_key
from app.base.formatting import format_amount, format_clock, format_clock_seconds, plural, round_up
from app.base.glyphs import get_bar
from app.base.models import Cell, Column, Explanation
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from app.figures.model import State as PartState
from app.figures.wallet import Entry
from app.run import csv_export
from app.run.address_holders import NO_LABELS, Holders
from app.run.advice import get_advice
from app.run.blocks.heads import name_block
from app.run.csv_export import format_number, make_harmless
from app.run.lookalikes import find_distinct_parts
from app.run.payments.action_words import describe_action
from app.run.payments.income import Income
from app.run.payments.income_words import INCOME_MARKS, describe_income, name_income
from app.run.payments.payment import Payment, format_change, format_signed
from app.run.payments.transaction_view import State, TransactionView
from app.run.payments.transaction_words import (
    describe_difference,
    describe_reason,
    describe_risk,
    describe_why,
    get_exported_state,
    get_mark,
    name_approval,
    name_difference,
    name_reason,
    name_state,
    waits_for_clock,
)
from app.run.protocols.finality import Promise
from app.views.wallet.balances import AccountView, sort_history
from app.views.wallet.distinct_names import cut_apart
from chain.ledger.actions import Call, Create
from chain.ledger.parameters import LedgerParameters
from chain.units import COIN_SYMBOL, Address
from chain.wallet.address import encode_address, encode_ethereum_address

ACCOUNT_COLUMNS: Final = (
    Column("account", 8, is_flexible=True),
    Column("coins", 12, "right", kind="quantity"),
    Column("pending", 9, "right", kind="quantity"),
)
CONTACT_COLUMNS: Final = (Column("name", 8, is_flexible=True), Column("address", 15))


def build_account_row(
    account: WalletAccount, view: AccountView, ledger: LedgerParameters, *, is_chosen: bool
) -> tuple[Cell, ...]:
    """Return label, balance and pending amount."""
    balance = view.balance
    under_way = balance.incoming + balance.returning - round_up(balance.held, ledger)
    mark = "▸ " if is_chosen else "  "
    label = clean(account.label, 24) + _describe_kind(account)
    pending = format_signed(under_way, ledger, 4) if under_way else ""
    return (
        Cell(mark + label, "strong" if is_chosen else "text"),
        Cell(format_amount(balance.confirmed, ledger, 4), "text"),
        Cell(pending, "pending"),
    )


def format_fee(fee: int, ledger: LedgerParameters) -> str:
    """Return a fee rounded up, unless it is so small that all fees would then read the same."""
    return format_amount(fee if fee < round_up(1, ledger) else round_up(fee, ledger), ledger, 4)


def _describe_kind(account: WalletAccount) -> str:
    if account.policy is None:
        if account.is_watch_only:
            return " (watch)"
        return " (0x)" if account.is_ethereum else ""
    count = len(account.policy.public_keys)
    return f" ({account.policy.threshold} of {count})" if count > 1 else " (time lock)"


def describe_keys(account: WalletAccount) -> str:
    """Return how an account signs if that is unusual: its multisig threshold, its time lock, or no key."""
    policy = account.policy
    if policy is None:
        return "no key" if account.is_watch_only else ""
    count = len(policy.public_keys)
    lock = f"can pay from {format_clock_seconds(policy.not_before_us)}" if policy.not_before_us else ""
    return ", ".join(filter(None, (f"{policy.threshold} of {count} keys" if count > 1 else "", lock))) or "1 key"


def abbreviate_strangers(rows: Sequence[Payment | Income], holders: Holders) -> dict[Address, str]:
    """Return a few characters that distinguish the unnamed addresses, for a column that would cut off the rest."""
    others = {row.other for row in rows if isinstance(row, Payment) and row.other is not None}
    texts = {other: holders.write(other) for other in others if holders.get(other) is None}
    parts = find_distinct_parts(texts.values())
    return {other: parts[text] for other, text in texts.items()}


def abbreviate_names(rows: Sequence[Payment | Income], holders: Holders, cells: int) -> dict[Address, str]:
    """Return the names that are too long for a column, shortened so that they differ from the other names."""
    others = {row.other for row in rows if isinstance(row, Payment) and row.other is not None}
    names = {other: holder.name for other in others if (holder := holders.get(other)) is not None}
    known = {*names.values(), *map(holders.describe, (*holders.labels, *holders.elsewhere))}
    return {
        other: cut_apart(name, known, cells, keeps_end=other in holders.elsewhere)
        for other, name in names.items()
        if cell_len(name) > cells
    }


def build_entry(
    payment: Payment,
    holders: Holders,
    label: str = "",
    *,
    is_narrow: bool,
    promise: Promise,
    is_cramped: bool = False,
    parts: Mapping[Address, str] = NO_LABELS,
    name_cells: int | None = None,
) -> Entry:
    """Return a payment as a row of the figure. A cramped one has only the progress."""
    view = payment.view
    glyph, tone = get_mark(payment)
    other = describe_other(payment, holders)
    label = label or ("" if payment.memo and other.endswith(payment.memo) else payment.memo)  # "← faucet"
    if _is_deed(payment):  # the verb would leave no room for the contract's name
        phrase = describe_action(payment.action, holders)
        other = f"⇢ {_name_contract(payment, holders, name_cells) or phrase.object}"
        label = label or name_approval(payment.view, holders) or phrase.verb
    elif contract := _name_contract(payment, holders, name_cells):
        other = f"{other[0]} {contract}"
    elif payment.other is not None and payment.other in parts and not payment.is_own:
        other = f"{other[0]} {parts[payment.other]}"
    change = format_change(payment, holders.ledger, 2 if is_narrow else 4)
    if payment.is_declined:
        progress = "the token refused"
    elif is_cramped:
        progress = name_difference(view, is_brief=True) or _summarize_progress(view, promise)
    else:
        progress = describe_progress(view, promise, label, is_narrow=is_narrow)
    state: PartState = "pending" if view.is_waiting or view.obstacle else "plain"
    if view.ending is not None or payment.is_declined:
        state = "broken" if tone == "bad" else "faded"
    is_bound = view.block is None and isinstance(payment.action, Call | Create)  # code may use less than its limit
    fee = f"fee {'up to ' if is_bound else ''}{format_fee(payment.own_fee, holders.ledger)}   "
    when = format_clock_seconds(payment.time_us)
    aside = fee + when if payment.own_fee else when
    return Entry(
        id=f"entry {payment.id.hex()[:16]} {payment.part}",
        label="",
        state=state,
        status=Cell(f"{glyph} {name_state(payment)}", tone),
        party=other,
        is_named=payment.other is None or holders.get(payment.other) is not None,
        what=change if payment.tokens or is_cramped else f"{change} {COIN_SYMBOL}",
        note=progress,
        aside="" if is_narrow else aside,
    )


def build_income_entry(income: Income, ledger: LedgerParameters, *, is_narrow: bool, is_cramped: bool) -> Entry:
    """Return a reward, or other income, as a row of the figure."""
    glyph, tone = INCOME_MARKS[income.state]
    change = format_signed(income.amount, ledger, 2 if is_narrow else 4)
    note = describe_income(income, 4)
    one_sided = income.one_sided_count
    if one_sided and is_cramped:
        note = "on your side only" if one_sided == len(income.credits) else f"{one_sided} on your side only"
    elif one_sided > 1:
        note = f"{one_sided} blocks are on your side only"
    elif one_sided:
        note = f"block {name_block(income.known.world, income.block, income.known.at_us)[1:]} is on your side only"
    elif income.is_paid and not is_narrow:
        first = income.credits[0].block
        last = income.block
        note += f" · block {last.height}" if first is last else f" · blocks {first.height} to {last.height}"
    return Entry(
        id=f"entry {income.source} {income.block.index}",
        label="",
        state="plain" if income.is_paid else "faded",
        status=Cell(f"{glyph} {income.state}", tone),
        party=name_income(income),
        is_named=True,
        what=change if is_cramped else f"{change} {COIN_SYMBOL}",
        note=note,
        aside="" if is_narrow else format_clock_seconds(income.time_us),
    )


def _is_deed(payment: Payment) -> bool:
    """Return whether the account does something other than paying, such as calling a contract."""
    return payment.is_outgoing and not payment.tokens and not payment.action.get_payments()


def _name_contract(payment: Payment, holders: Holders, cells: int | None = None) -> str:
    """Return the name of the contract that a row pays, calls or creates; empty if there is none."""
    address = payment.action.recipient if _is_deed(payment) else payment.other
    if _is_deed(payment) and isinstance(payment.action, Create):
        receipt = payment.view.receipt
        address = None if receipt is None else receipt.created
    return "" if address is None else holders.name_contract(address, cells)


def describe_other(payment: Payment, holders: Holders) -> str:
    """Return direction and counterparty: ``→ Omar``, ``← faucet``."""
    if payment.is_own:
        return "↺ yourself"
    if _is_deed(payment):
        phrase = describe_action(payment.action, holders)
        return f"⇢ {phrase.verb} {_name_contract(payment, holders) or phrase.object}"
    arrow = "→" if payment.is_outgoing else "←"
    return f"{arrow} {holders.describe(payment.other)}"


def name_payment(payment: Payment, holders: Holders) -> str:
    """Return amount and counterparty: ``−5 → Omar``."""
    return f"{format_change(payment, holders.ledger)} {describe_other(payment, holders)}"


def describe_payment(payment: Payment, holders: Holders) -> str:
    """Return amount, counterparty and state: ``−5 → Omar: final``."""
    return f"{name_payment(payment, holders)}: {name_state(payment)}"


def compute_row_key(payment: Payment | Income) -> object:
    """Return all that can change in a row, so that an unchanged history need not be drawn again."""
    if isinstance(payment, Income):
        side = payment.is_paid and payment.views.find_side(payment.block)
        return payment.key, payment.state, payment.credits, payment.known.head, payment.one_sided_count, side
    view = payment.view
    reached = view.nodes_reached if view.is_waiting else 0
    difference = name_difference(view)
    progress = view.block, view.standing, view.is_at_risk, view.confirmations, reached, view.trouble, difference
    return view.id, payment.fee, payment.tokens, progress


def describe_progress(view: TransactionView, promise: Promise, label: str = "", *, is_narrow: bool = False) -> str:
    """Return a payment's progress, after a label. A reason that a narrow line would cut off is left to ``?``."""
    if difference := name_difference(view, is_brief=is_narrow):
        return difference if is_narrow else f"{difference} · {_summarize_progress(view, promise)}"
    note = clean(label, 16 if is_narrow else 80)
    parts = [] if view.trouble else [note]
    if view.block is not None:
        parts.append(f"block {view.height}")
    if view.is_void:
        parts.append("not paid")
    world = view.observer.world
    if view.trouble is not None and not is_narrow:
        parts.append(describe_reason(view.trouble, world))
    elif view.state == "pending" and view.trouble is None:
        bar = "" if is_narrow else " " + get_bar(view.nodes_reached / world.node_count, 6)
        parts.append(f"seen by {_summarize_progress(view, promise)}{bar}")
        if (lost := view.lost_block) is not None:
            is_proposal = view.was_only_proposed
            parts.append(f"proposal {lost.height} failed" if is_proposal else f"block {lost.height} became stale")
    elif view.state == "confirmed" and not is_narrow:
        parts.append(promise.describe_progress(view.confirmations))
    else:
        parts.append(_summarize_progress(view, promise))
    return " · ".join(filter(None, parts))


def _summarize_progress(view: TransactionView, promise: Promise) -> str:
    if view.trouble is not None:
        return "? says why" if view.is_void else name_reason(view.trouble)
    if view.block is None:
        return f"{view.nodes_reached}/{view.observer.world.node_count} nodes"
    if view.state == "final":
        return f"{plural(view.confirmations, 'block')} deep" if promise.depth else promise.word
    if promise.is_within_depth(view.confirmations):
        return f"{view.confirmations} of {promise.depth} deep"
    return "not final yet"


def explain_payment(payment: Payment, holders: Holders, promise: Promise) -> Explanation:
    """Explain a payment's state, for the ``?`` key. The recipient first reads whether to hand the goods over."""
    view = payment.view
    holder = None if payment.other is None else holders.get(payment.other)
    is_sale = not (payment.is_outgoing or payment.tokens) and (holder is None or holder.kind != "faucet")
    missing = plural(promise.depth - view.confirmations, "more block")
    wait = f"wait for {missing}" if view.confirmations < promise.depth else "wait until it is final"
    if not promise.word:
        wait = "the more they are worth, the longer you should wait"
    world = view.observer.world
    facts = {
        "view": view,
        "nodes": world.node_count,
        "promise": promise,
        "progress": promise.describe_progress(view.confirmations),
        "wait": wait,
        "why": describe_why(view),
        "outlook": promise.waits if view.obstacle is None else describe_reason(view.obstacle, world),
    }
    to_others = {} if view.obstacle or waits_for_clock(view) else _TO_OTHERS
    before, after = (_TO_SELLERS, {}) if is_sale else ({}, to_others)
    text = f"{before.get(payment.state, '')} {_EXPLAIN[payment.state]} {after.get(payment.state, '')}"
    if payment.is_at_risk:
        text = describe_risk(view, is_yours=True)
    elif view.block is not None:
        text = f"{text.rstrip()} {describe_difference(view, is_yours=True)}"
    rule = "" if view.trouble is None else view.trouble.rule
    advice = get_advice(rule) if payment.state == "refused" else ""
    return Explanation(describe_payment(payment, holders), rule, (), f"{text.format(**facts)} {advice}".strip())


_TO_SELLERS: Final[dict[State, str]] = {
    "final": "Yes, you can hand over the goods.",
    "confirmed": "Don't hand over the goods yet: {wait}. At worst, a rival chain replaces the block, the sender spends "
    "the coins elsewhere, and you get nothing.",
    "failed": "Don't hand over the goods: you have received nothing.",
    "pending": "Don't hand over the goods yet: until the payment is in a block, its sender can simply cancel it.",
    "queued": "Don't hand over the goods yet: this payment may never arrive.",
    "replaced": "Don't hand over the goods: unless your history shows a replacement, the sender cancelled this "
    "payment and kept the coins.",
    "expired": "Don't hand over the goods: you have received nothing.",
}
_TO_OTHERS: Final[dict[State, str]] = {
    "confirmed": "If a rival chain replaces its block, the payment becomes pending again.",
    "pending": (
        f"Press {name_key('wallet.speed-up')} to offer a higher tip, or {name_key('wallet.cancel')} to cancel."
    ),
}
_EXPLAIN: Final[dict[State, str]] = {
    "final": "Block {view.height} includes it and is {promise.final}: {view.confirmations} confirmations, including "
    "the block itself. {promise.keeps}",
    "confirmed": "Block {view.height} includes it: {progress}. {outlook}",
    "failed": "Block {view.height} includes it. {why} The fee is charged because the nodes still had to run it.",
    "pending": (
        "{view.nodes_reached} of {nodes} nodes have received it and checked its signature, nonce, balance and fee. "
        "{why}"
    ),
    "queued": "The node has received the payment, but can't include it in the next block. {why}",
    "replaced": "{why} A nonce can be used only once, so neither the amount nor the fee was paid.",
    "expired": "{why} No coins were transferred. Try again with a higher fee.",
    "refused": "The node refused it, so it never reached the network and nothing was paid. {why}",
}
FEE: Final = Explanation(
    "The fee",
    "ledger/base-fee",
    text=(
        "The sender pays the fee. The fee is the same for 5 coins as for 5000, "
        "because it buys room in a block. Fees rise "
        "when blocks are full and fall when there is room to spare. Payments with higher fees are included first."
    ),
)


# The history: search and export ------------------------------------------------------------------------------------


CSV_COLUMNS: Final = (
    "time",
    "time_us",
    "state",
    "direction",
    "name",
    "address",
    "amount",
    "fee",
    "memo",
    "label",
    "block",
    "confirmations",
    "nonce",
    "transaction",
    "change",
    "token",
    "token_address",
    "token_amount",
    "token_change",
    "is_at_risk",
)

SHORTEST_CODE: Final = 6
"""Shorter words, such as the number of an invoice, are not searched for in hashes and addresses."""
GetLabel = Callable[[bytes], str]
"""Transaction id → the user's label."""


def filter_payments(
    rows: Sequence[Payment | Income], text: str, holders: Holders, get_label: GetLabel
) -> tuple[Payment | Income, ...]:
    """Return the rows that contain every word in their state, direction, names, memo, label or hash.

    A row of many rewards keeps those that do.
    """
    words = text.casefold().split()
    if not words:
        return tuple(rows)
    found: list[Payment | Income] = []
    for row in rows:
        if isinstance(row, Payment):
            if all(_has_word(row, word, holders, get_label) for word in words):
                found.append(row)
        elif kept := [single.credits[0] for single in row.unfold() if _has_words(single, words, holders.ledger)]:
            found.append(row._replace(credits=kept[::-1]))
    return tuple(sort_history(found))


def _has_words(income: Income, words: list[str], ledger: LedgerParameters) -> bool:
    texts = (
        income.state,
        "out sent" if income.amount < 0 else "in received",
        f"{income.source}s",  # a folded row shows the plural
        describe_income(income),
        f"block {income.block.height}",
        format_number(income.amount, ledger),
    )
    return all(any(word in text for text in texts) for word in words)


def _has_word(payment: Payment, word: str, holders: Holders, get_label: GetLabel) -> bool:
    parties = [party for party in (payment.other, payment.view.sender) if party is not None]
    texts = [
        payment.state,
        name_state(payment),
        "out sent" if payment.is_outgoing else "in received",
        describe_other(payment, holders),
        *(holders.describe(party) for party in parties),
        *(holders.shorten(party) for party in parties if holders.name_contract(party)),
        payment.memo,
        str(payment.tokens or ""),
        name_approval(payment.view, holders),
        get_label(payment.id),
        f"block {payment.view.height}" if payment.view.block is not None else "",
        format_number(payment.amount, holders.ledger),
    ]
    if len(word) >= SHORTEST_CODE:
        texts += [payment.id.hex(), *(holders.write(party) for party in parties)]
    return word in " ".join(texts).casefold()


def unfold(rows: Sequence[Payment | Income]) -> list[Payment | Income]:
    """Return a history with a row for each reward, newest first."""
    return sort_history(single for row in rows for single in (row.unfold() if isinstance(row, Income) else (row,)))


def build_csv(rows: Sequence[Payment | Income], holders: Holders, get_label: GetLabel) -> str:
    """Return a history as CSV, unfolded and oldest first. Amounts are in coins; outgoing ones are negative.

    ``amount`` is also there if nothing was paid. ``change`` is what the balance has changed by, including the fee.
    Tokens have columns of their own, so that those of coins add up.
    """
    lines = (
        _build_income_row(row, holders.ledger)
        if isinstance(row, Income)
        else _build_csv_row(row, holders, get_label(row.id))
        for row in reversed(unfold(rows))
    )
    return csv_export.build_csv(CSV_COLUMNS, lines)


def _build_income_row(income: Income, ledger: LedgerParameters) -> list[str]:
    cells = {
        "time": format_clock(income.time_us),
        "time_us": str(income.time_us),
        "state": income.state,
        "direction": "out" if income.amount < 0 else "in",
        "name": income.source,
        "amount": format_number(income.amount, ledger),
        "fee": format_number(0, ledger),
        "memo": describe_income(income),
        "block": str(income.block.height) if income.is_paid else "",
        "confirmations": str(income.confirmations),
        "change": format_number(income.amount if income.is_paid else 0, ledger),
        "is_at_risk": "false",
    }
    return [cells.get(column, "") for column in CSV_COLUMNS]


def _build_csv_row(payment: Payment, holders: Holders, label: str) -> list[str]:
    phrase = describe_action(payment.action, holders)
    name = f"{phrase.verb} {phrase.object}" if _is_deed(payment) else holders.describe(payment.other)
    view = payment.view
    write_other = encode_ethereum_address if holders.ledger.is_for_tests else encode_address  # as programs expect it
    change = 0 if view.block is None else payment.shown_amount - payment.own_fee
    return [
        format_clock(payment.time_us),
        str(payment.time_us),
        get_exported_state(payment),
        "out" if payment.is_outgoing else "in",
        make_harmless(name),
        write_other(payment.other) if payment.other is not None else "",
        format_number(payment.signed_amount, holders.ledger),
        format_number(payment.own_fee, holders.ledger),
        make_harmless(payment.memo),
        make_harmless(label),
        "" if view.block is None else str(view.height),
        str(view.confirmations),
        str(view.signed.transaction.nonce),
        payment.id.hex(),
        format_number(change, holders.ledger),
        *_build_token_cells(payment, write_other),
        "true" if payment.is_at_risk else "false",
    ]


def _build_token_cells(payment: Payment, write_address: Callable[[Address], str]) -> list[str]:
    if payment.tokens is None:
        return ["", "", "", ""]
    token = payment.tokens.token
    amount = token.format_whole(payment.signed_tokens).replace(" ", "")
    is_paid = payment.state in ("confirmed", "final")
    return [make_harmless(token.unit), write_address(token.address), amount, amount if is_paid else "0"]
