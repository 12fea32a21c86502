"""What a run's books say about a few accounts: their balances, and what was paid, tried and allowed between them."""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import permutations
from typing import Final, NamedTuple

from app.course.probe import Probe
from app.run.actions.language import find_address
from app.run.blocks.index import get_index
from app.run.blocks.movements import AssetMovement
from app.run.payments.refusals import list_refused
from app.run.payments.tokens import Token, TokenReader, encode_call, get_token
from app.run.payments.transaction_view import Submission, TransactionView, TransactionViews
from chain.contracts.abi import SELECTOR_BYTES
from chain.contracts.library import iter_names
from chain.errors import InvalidInput
from chain.ledger.actions import Call
from chain.simulation.world import World
from chain.units import Address, TimeUs, format_amount

SHOWN_DECIMALS: Final = 2
MAX_TRANSACTIONS: Final = 400
"""Only this many of the latest are read. What earlier ones moved counts as paid to or by others."""
_WORD_BYTES: Final = 32
_TRANSFER: Final = encode_call("transfer(address,uint256)")
_TRANSFER_FROM: Final = encode_call("transferFrom(address,address,uint256)")

Pair = tuple[Address, Address]
"""A source and a target."""


class Asset(NamedTuple):
    """The coin of a run, or a token."""

    unit: str
    decimals: int
    token: Token | None = None

    def format(self, amount: int) -> str:
        """Return an amount exactly, without its unit."""
        return format_amount(amount, None, self.decimals)

    def round(self, amount: int) -> int:
        """Return an amount without the digits that only the fees of a payment change."""
        return round(amount, SHOWN_DECIMALS - self.decimals)

    def get_unit(self, amount: int) -> str:
        """Return the word after an amount."""
        return "coin" if self.token is None and amount == 10**self.decimals else self.unit

    def describe(self, amount: int) -> str:
        """Return an amount with its unit: ``1 coin``, ``40 GOLD``."""
        return f"{self.format(amount)} {self.get_unit(amount)}"


class Attempt(NamedTuple):
    """A transaction that has moved nothing, or nothing yet."""

    pair: Pair
    amount: int | None
    """None for a call that names no amount."""
    state: str
    """As its ``TransactionView`` has it."""


class Books(NamedTuple):
    """Some accounts between two moments."""

    asset: Asset
    before: dict[Address, int]
    now: dict[Address, int]
    fees: Counter[Address]
    payments: dict[Pair, list[int]]
    """In the order of each pair's first payment."""
    attempts: dict[Pair, Attempt]
    """The latest of each pair."""
    allowances: dict[Pair, int]
    """By owner and spender. One that was given earlier and has ended is 0."""

    def add_received(self, address: Address) -> int:
        return sum(sum(amounts) for (_, target), amounts in self.payments.items() if target == address)

    def add_paid(self, address: Address) -> int:
        return sum(sum(amounts) for (source, _), amounts in self.payments.items() if source == address)

    def compute_rest(self, address: Address) -> int:
        """Return what an account has gained or lost apart from its fees and the payments between these accounts."""
        explained = self.add_received(address) - self.add_paid(address) - self.fees[address]
        return self.now[address] - self.before[address] - explained


def get_coin(world: World) -> Asset:
    """Return the coin of a run."""
    return Asset("coins", world.setup.ledger.decimals)


def find_asset(probe: Probe, name: str) -> Asset:
    """Return a token by its name, or the coin for none. Raises InvalidInput."""
    if not name:
        return get_coin(probe.world)
    token = get_token(probe.world, find_address(probe.world, name), probe.at_us)
    if token is None or not token.decimals.isdecimal():
        raise InvalidInput("token", name, "the symbol of a token in this run")
    return Asset(token.unit, min(int(token.decimals), 255), token)


def find_holder(world: World, name: str) -> Address | None:
    """Return an account's address; None for no name, or a contract that is yet to be deployed. Raises InvalidInput."""
    try:
        return find_address(world, name) if name else None
    except InvalidInput:
        if name in iter_names():
            return None
        raise


def read_books(probe: Probe, asset: Asset, addresses: Sequence[Address]) -> Books:
    """Return what has happened to some accounts since the beginning of a probe."""
    start = probe._replace(at_us=probe.since_us)
    allowances = dict.fromkeys(_read_allowances(start, asset, addresses), 0) | _read_allowances(probe, asset, addresses)
    before, now = (_read_balances(moment, asset, addresses) for moment in (start, probe))
    books = Books(asset, before, now, fees=Counter(), payments={}, attempts={}, allowances=allowances)
    for view in _iter_views(probe, asset, addresses):
        if view.block is not None and asset.token is None:
            books.fees[view.sender] += view.fee
        for source, target, amount, *_ in _list_movements(view, asset):
            if source in now and target in now and source != target:
                books.payments.setdefault((source, target), []).append(amount)
        if view.block is None or view.has_failed:
            attempts = (attempt for attempt in _list_attempts(view, asset) if len({*attempt.pair} & {*now}) == 2)
            books.attempts.update((attempt.pair, attempt) for attempt in attempts)
    return books


def _open_reader(probe: Probe) -> TokenReader:
    head = probe.head
    return TokenReader(*probe.world.ledger.open_next(head.hash, head.block.header.time_us + 1))


def _read_balances(probe: Probe, asset: Asset, addresses: Sequence[Address]) -> dict[Address, int]:
    if asset.token is None:
        state = probe.world.ledger.state(probe.head.hash)
        return {address: state.get_account(address).balance for address in addresses}
    reader = _open_reader(probe)
    token = asset.token.address
    return {address: reader.read_number(token, "balanceOf(address)", address) or 0 for address in addresses}


def _read_allowances(probe: Probe, asset: Asset, addresses: Sequence[Address]) -> dict[Pair, int]:
    if asset.token is None:
        return {}
    reader = _open_reader(probe)
    allowances = {}
    for owner, spender in permutations(addresses, 2):
        if amount := reader.read_number(asset.token.address, "allowance(address,address)", owner, spender):
            allowances[owner, spender] = amount
    return allowances


def _iter_views(probe: Probe, asset: Asset, addresses: Sequence[Address]) -> Iterator[TransactionView]:
    """Yield the transactions of the accounts and the token that were open or submitted since the probe's beginning."""
    world = probe.world
    parties = [*addresses, asset.token.address] if asset.token else addresses
    submissions: list[Submission] = [
        refused for refused in list_refused(world, probe.at_us) if refused.submitted_us >= probe.since_us
    ]
    for party in parties:
        submissions += get_index(world).get_payments(party, probe.at_us)[-MAX_TRANSACTIONS:]
    distinct = {submission.id: submission for submission in submissions}.values()
    views = TransactionViews(world, probe.at_us)
    first_height = world.get_canonical(TimeUs(probe.since_us)).height + 1
    for submission in sorted(distinct, key=lambda submission: submission.submitted_us)[-MAX_TRANSACTIONS:]:
        view = views.get(submission)
        is_new = view.is_waiting or submission.submitted_us >= probe.since_us
        if is_new if view.height is None else view.height >= first_height:
            yield view


def _list_movements(view: TransactionView, asset: Asset) -> Sequence[AssetMovement]:
    if asset.token is None:
        return view.coin_movements
    return [movement for movement in view.token_movements if movement.token == asset.token.address]


def _list_attempts(view: TransactionView, asset: Asset) -> list[Attempt]:
    """Return what a transaction asks for. A call that names no amount counts only if it has come to nothing."""
    action = view.action
    if isinstance(action, Call):
        if asset.token is not None and action.recipient == asset.token.address:
            return _decode_transfer(view, action.data)
        amount = (asset.token is None and action.amount) or None
        return (
            [] if amount is None and view.is_waiting else [Attempt((view.sender, action.recipient), amount, view.state)]
        )
    payments = () if asset.token else action.get_payments()
    return [Attempt((view.sender, payment.recipient), payment.amount, view.state) for payment in payments]


def _decode_transfer(view: TransactionView, data: bytes) -> list[Attempt]:
    words = [data[start : start + _WORD_BYTES] for start in range(SELECTOR_BYTES, len(data), _WORD_BYTES)]
    if data.startswith(_TRANSFER):
        words.insert(0, view.sender)
    if not data.startswith((_TRANSFER, _TRANSFER_FROM)) or len(words) != 3:
        return []
    source, target = (Address(word[-len(view.sender) :]) for word in words[:2])
    return [Attempt((source, target), int.from_bytes(words[2]), view.state)]
