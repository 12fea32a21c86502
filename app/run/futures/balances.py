"""The balances of accounts in two futures of a run."""

from collections import Counter
from collections.abc import Collection
from typing import Final, NamedTuple

from app.base.formatting import format_coins
from app.run.address_holders import Holders
from app.run.session import Session
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.simulation.joining import Joining
from chain.units import Address

MAX_SEARCHED: Final = 1_000
"""Maximum number of named accounts that are searched for differences."""
MAX_OTHERS: Final = 12
"""Maximum number of accounts shown besides the user's own."""
DECIMALS: Final = 4


class BalanceRows(NamedTuple):
    """Rows with an account's name and its balance in each future."""

    leading: list[tuple[str, ...]]
    """The user's accounts, and then those that the user has paid in only one future."""
    rest: list[tuple[str, ...]]
    """The largest differences first."""


def compare_balances(futures: tuple[Session, Session], holders: Holders, own: Collection[Address]) -> BalanceRows:
    """Return the balances of the user's accounts that have coins in either future, and other balances that differ."""
    worlds = [future.simulation.world for future in futures]
    states = [world.ledger.state(Joining(world).get_head().hash) for world in worlds]
    recipients = _find_recipients(futures, own)
    named = [address for address, _ in holders.search("", MAX_SEARCHED)]
    addresses = (*own, *sorted(recipients), *named)
    balances = {address: [state.get_account(address).balance for state in states] for address in addresses}
    gaps = {address: abs(one - other) for address, (one, other) in balances.items()}
    funded = sorted((address for address in own if any(balances[address])), key=holders.describe)
    others = [address for address, gap in gaps.items() if gap and address not in own]
    others.sort(key=lambda address: (address not in recipients, -gaps[address]))
    names = {address: f"{holders.describe(address)} (you)" for address in funded}
    names |= {address: holders.describe(address) for address in others[:MAX_OTHERS]}
    namesakes = Counter(names.values())
    rows = BalanceRows([], [])
    for address, name in names.items():
        label = f"{name} {holders.shorten(address)}" if namesakes[name] > 1 else name
        group = rows.leading if address in own or address in recipients else rows.rest
        group.append((label, *_format_balances(balances[address], holders.ledger)))
    return rows


def _find_recipients(futures: tuple[Session, Session], senders: Collection[Address]) -> set[Address]:
    """Return the recipients of the payments that some accounts have signed in only one of the futures."""
    one, other = map(_find_submitted, futures)
    unshared = map(decode_transaction, one ^ other)
    actions = (signed.transaction.action for signed in unshared if signed.sender in senders)
    return {payment.recipient for action in actions for payment in action.get_payments()}


def _find_submitted(future: Session) -> set[bytes]:
    commands = (entry.command for entry in future.simulation.log)
    return {command.transaction for command in commands if isinstance(command, SubmitTransaction)}


def _format_balances(amounts: list[int], ledger: LedgerParameters) -> list[str]:
    """Return amounts with few decimals, or with as many as it takes to show that they differ."""
    for decimals in range(DECIMALS, ledger.decimals):
        texts = [format_coins(amount, ledger, decimals) for amount in amounts]
        if len(set(texts)) == len(set(amounts)):
            return texts
    return [format_coins(amount, ledger) for amount in amounts]
