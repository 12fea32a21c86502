"""What a wallet shows of an account: balances, history and approvals. Like a goal, it sees the canonical chain."""

from collections.abc import Iterator, Mapping
from functools import cached_property
from operator import itemgetter
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_amount, join_names, plural
from app.course.probe import Probe
from app.course.subjects.subject import Moment
from app.figures.model import State
from app.figures.wallet import Asset, Row
from app.run.actions.language import find_address
from app.run.address_holders import Holders, write_short_address
from app.run.blocks.index import get_index
from app.run.contracts.approvals import list_approvals
from app.run.payments.token_payments import iter_logged_payments, iter_token_transactions
from app.run.payments.tokens import Token, get_token, read_holdings
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.views.wallet.balances import list_payments
from app.views.wallet.card import build_asset
from chain import units
from chain.units import Address, TimeUs

COINS: Final = "coins"
DECIMALS: Final = 2
MAX_TOKENS: Final = 3
MAX_SEARCHED: Final = 200
"""The latest transactions of the account that its history is made of."""


class Listed(NamedTuple):
    """A row, and the address that it is about."""

    row: Row
    party: Address | None


class Holdings:
    """An account at the moment of a probe."""

    def __init__(self, probe: Probe, address: Address, holders: Holders) -> None:
        self.probe = probe
        self.address = address
        self.holders = holders
        self.views = TransactionViews(probe.world, probe.at_us)
        named = get_index(probe.world).get_payments(address, probe.at_us)  # released lessons refer to these rows
        self.payments = list_payments(self.views, address, named[-MAX_SEARCHED:])
        self.coins = self._read_coins(probe.at_us)

    def _read_coins(self, at_us: TimeUs) -> int:
        world = self.probe.world
        return world.ledger.state(world.get_canonical(at_us).hash).get_account(self.address).balance

    @cached_property
    def assets(self) -> tuple[Asset, ...]:
        """The coins, and the tokens that the account has, or had when the step began."""
        world = self.probe.world
        first_coins = self._read_coins(self.probe.since_us)
        assets = [_build_asset(COINS, COINS, first_coins, self.coins, self.holders.ledger.decimals)]
        before = read_holdings(world, self.address, self.probe.since_us)
        now = read_holdings(world, self.address, self.probe.at_us)
        for token in [*{**before, **now}][:MAX_TOKENS]:
            amounts = before.get(token, 0), now.get(token, 0)
            assets.append(_build_asset(token.address.hex(), token.unit, *amounts, token.decimal_count))
        return tuple(assets)

    @cached_property
    def history(self) -> list[Listed]:
        """The payments in coins and tokens, newest first."""
        timed = sorted((*self._iter_coins(), *self._iter_tokens()), key=itemgetter(0), reverse=True)
        return [listed for _, listed in timed]

    @cached_property
    def approvals(self) -> list[Listed]:
        """Who may take the account's tokens, newest first."""
        probe = self.probe
        listed = []
        for approval, permission in list_approvals(probe.world, probe.head, probe.at_us, self.address):
            part_id = f"approval {approval.contract.hex()[:8]} {approval.spender.hex()[:16]}"
            party, is_named = self._name(approval.spender)
            row = Row(part_id, f"May take {permission.what}", "plain", party, is_named=is_named)
            listed.append(Listed(row, approval.spender))
        return listed[::-1]

    def describe(self) -> str:
        """Return what has happened to the balances during the step, or else what they are."""
        if any(payment.view.is_waiting for payment in self.payments):
            return "A transaction is on its way. It counts only once it is in a block."
        if changes := [_describe_change(asset) for asset in self.assets if asset.change]:
            return f"The wallet holds {join_names(changes)} than before."
        amounts = [f"{asset.whole}{asset.fraction} {asset.label}" for asset in self.assets]
        return f"The wallet holds {join_names(amounts)}."

    def _iter_coins(self) -> Iterator[tuple[int, Listed]]:
        for payment in self.payments:
            if payment.amount and not payment.view.is_void and not payment.view.has_failed:
                amount = f"{format_amount(payment.amount, self.holders.ledger, DECIMALS)} {COINS}"
                is_sent = payment.signed_amount <= 0
                yield (
                    payment.time_us,
                    self._list(payment.view, COINS, payment.other, amount, is_sent=is_sent),
                )

    def _iter_tokens(self) -> Iterator[tuple[int, Listed]]:
        views = iter_token_transactions(self.views, self.address, MAX_SEARCHED)
        for payment in (row for view in views for row in iter_logged_payments(view, self.address, self._find_token)):
            tokens = str(payment.tokens)
            part = f"log {payment.part}"
            row, party = self._list(payment.view, part, payment.other, tokens, is_sent=payment.is_outgoing)
            yield payment.time_us, Listed(replace(row, tags=(*row.tags, f"tokens={tokens}")), party)

    def _find_token(self, address: Address) -> Token | None:
        """Return a token under its own symbol, as common wallets show it. Imitations rely on that."""
        return get_token(self.probe.world, address, self.probe.at_us)

    def _list(self, view: TransactionView, part: str, other: Address | None, amount: str, *, is_sent: bool) -> Listed:
        state: State = "pending" if view.is_waiting else "plain"
        label, sign = ("Sent", "−") if is_sent else ("Received", "+")
        note = "waits for a block" if view.is_waiting else plural(view.confirmations, "confirmation")
        sign = "" if amount.startswith("0 ") else sign
        party, is_named = self._name(other)
        part_id = f"entry {view.id.hex()[:16]} {part}"
        tags = ("sent" if is_sent else "received",)
        row = Row(part_id, label, state, party, is_named=is_named, what=sign + amount, note=note, tags=tags)
        return Listed(row, other)

    def _name(self, address: Address | None) -> tuple[str, bool]:
        """Return a name, or else only the ends of the address, as common wallets do. Look-alikes rely on that."""
        if address is None:
            return "several", True
        holder = self.holders.get(address)
        return (holder.name, True) if holder else (write_short_address(address, self.holders.ledger), False)


def _describe_change(asset: Asset) -> str:
    return f"{asset.change[1:]} {asset.label} {'more' if asset.change[0] == '+' else 'less'}"


def _build_asset(name: str, unit: str, before: int, now: int, decimals: int) -> Asset:
    step = 10 ** max(0, decimals - DECIMALS)
    change = (now // step - before // step) * step  # balances are shown rounded down, and the three must add up
    sign = "+" if change > 0 else "−"
    written = sign + units.format_amount(abs(change), DECIMALS, decimals) if change else ""
    return build_asset(name, unit, now, decimals, shown_decimals=DECIMALS, change=written)


def find_named(moment: Moment, name: str) -> Address:
    """Return the address of an account or contract that a lesson names. Raises InvalidInput."""
    return moment.remember(("address", name), lambda: find_address(moment.world, name))


def get_holdings(moment: Moment, name: str, contacts: Mapping[str, str]) -> Holdings:
    """Return an account with its address book. It is read again only when the run has gone on. Raises InvalidInput."""
    world = moment.world
    key = ("holdings", name, *contacts.items())
    progress = moment.probe.head.hash, world.transactions.records.count_submitted(moment.probe.at_us)
    if moment.memo.get(key, (None,))[0] != progress:
        labels = {find_named(moment, account): label for label, account in contacts.items()}
        moment.memo[key] = progress, Holdings(moment.probe, find_named(moment, name), Holders(world, labels))
    holdings: Holdings = moment.memo[key][1]
    return holdings
