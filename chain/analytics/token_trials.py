"""Experiments with a token on copies of the state: can its holders sell it, and what can its owner do to them?

Names prove nothing, so the owner's functions are read from the bytecode, called, and judged by their effect.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache
from statistics import mean
from typing import Final, NamedTuple

from chain.analytics.view import BlockWindow
from chain.contracts.disassembler import disassemble
from chain.contracts.evm.message import Message
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidTransaction
from chain.ledger.parameters import TRANSFER_GAS
from chain.theory.amm import compute_amount_out
from chain.units import Address

PROBE_GAS: Final = 500_000
SEARCH_GAS: Final = 4_000_000
"""Limits the search for one owner's powers, since the code may be hostile."""
BUYER: Final = Address(compute_keccak(b"a new buyer")[:20])
ROUTER: Final = Address(compute_keccak(b"a router")[:20])
Argument = int | bytes


class Power(NamedTuple):
    """Something that the owner of a token may be allowed to do."""

    description: str
    danger: int
    signatures: tuple[str, ...] = ()
    """The usual names of its function."""


POWERS: Final = {
    "mint": Power("create new tokens", danger=3, signatures=("mint(address,uint256)", "mint(uint256)")),
    "freeze": Power("freeze accounts", danger=2, signatures=("freeze(address)", "blacklist(address)")),
    "pause": Power("pause all transfers", danger=2, signatures=("pause()",)),
    "seize": Power("take tokens from holders", danger=4),
    "trap": Power("block or tax sales", danger=3),
    "unknown": Power("call functions whose effect is unknown", danger=1),
}
HARMLESS: Final = ("renounceOwnership()", "transferOwnership(address)", "unpause()", "unfreeze(address)")
"""Functions of owners that cost no points, unless they are seen to do harm."""


@cache
def compute_selector(signature: str) -> bytes:
    return compute_keccak(signature.encode())[:4]


class StateCopy:
    """The state after a view's last block, on which anybody's calls can be made. The run is not affected."""

    def __init__(self, view: BlockWindow) -> None:
        self.host, self._context = view.world.ledger.open_next(view.head.hash, view.head.block.header.time_us + 1)
        self.gas_used = 0

    def send(self, sender: Address, target: Address, selector: bytes, *arguments: Argument) -> bytes | None:
        """Return the output of a call, or None if it fails."""
        from chain.contracts.evm.transaction import execute_message  # slow import

        words = (word.to_bytes(32) if isinstance(word, int) else word.rjust(32, b"\0") for word in arguments)
        message = Message(sender=sender, target=target, gas=PROBE_GAS, value=0, data=selector + b"".join(words))
        try:
            result = execute_message(self.host, self._context, message)
        except InvalidTransaction:
            return None
        self.gas_used += result.gas_before_refund - TRANSFER_GAS
        return result.output if result.success else None

    def call(self, sender: Address, target: Address, signature: str, *arguments: Argument) -> bytes:
        """Return the output of a function; empty if it fails."""
        return self.send(sender, target, compute_selector(signature), *arguments) or b""

    def read_balance(self, token: Address, holder: Address) -> int:
        return int.from_bytes(self.call(holder, token, "balanceOf(address)", holder)[:32])

    def wait_a_minute(self) -> None:
        self._context = replace(self._context, number=self._context.number + 1, time_s=self._context.time_s + 60)


class Pool(NamedTuple):
    """Where a token is traded for another."""

    address: Address
    other_token: Address
    is_token_first: bool


class _Sale(NamedTuple):
    """The result of a trial sale."""

    loss: float
    """In percent of the pool's quote."""
    is_refused: bool
    """Whether the pool received the tokens, and then paid nothing."""


@dataclass(frozen=True)
class TokenTrials:
    """The experiments with one token."""

    view: BlockWindow
    token: Address
    pool: Pool | None
    holders: Sequence[Address]
    """Some holders other than the owner, largest first."""

    def measure_sale_loss(self) -> float | None:
        """Return the percentage of the pool's quote that a new buyer loses in a sale or, if more, the mean holder.

        Return None if the pool quotes nothing or refuses every swap, which may be no fault of the token.
        """
        losses = dict[Address, float]()
        is_tried = False
        for seller in (BUYER, *self.holders):
            for is_routed in (False, True):
                if sale := self._sell(StateCopy(self.view), seller, is_routed=is_routed):
                    losses[seller] = max(sale.loss, losses.get(seller, 0))
                    is_tried |= not sale.is_refused
        if not is_tried:
            return None
        buyer_loss = losses.pop(BUYER, 0)
        return max(buyer_loss, mean(losses.values()) if losses else 0)

    def _supply_buyer(self, state: StateCopy, pool: Address) -> None:
        """Let the pool send the new buyer a hundredth of its tokens, as in a purchase."""
        state.call(pool, self.token, "transfer(address,uint256)", BUYER, state.read_balance(self.token, pool) // 100)
        state.wait_a_minute()  # some honest tokens forbid selling in the block of the purchase

    def _sell(self, state: StateCopy, seller: Address, *, is_routed: bool = True) -> _Sale | None:
        """Sell all of a holder's tokens. Return None if they are worth nothing."""
        if self.pool is None:
            return None
        pool, other_token, is_token_first = self.pool
        if seller == BUYER:
            self._supply_buyer(state, pool)
        amount = state.read_balance(self.token, seller)
        tokens = state.read_balance(self.token, pool)
        reserve = state.read_balance(other_token, pool)
        if not (amount and tokens and reserve and (quote := compute_amount_out(amount, tokens, reserve))):
            return None
        promised = self._measure_arrival(self.pool, seller, quote)
        if promised <= 0:
            return None
        before = state.read_balance(other_token, seller)
        state.call(seller, pool, "sync()")
        if is_routed:
            state.call(seller, self.token, "approve(address,uint256)", ROUTER, amount)
            payment = (seller, pool, amount)
            state.call(ROUTER, self.token, "transferFrom(address,address,uint256)", *payment)
        else:
            state.call(seller, self.token, "transfer(address,uint256)", pool, amount)
        arrived = state.read_balance(self.token, pool) - tokens
        if arrived <= 0:
            return _Sale(loss=100, is_refused=False)
        proceeds = compute_amount_out(arrived, tokens, reserve)
        outputs = (0, proceeds) if is_token_first else (proceeds, 0)
        swap = (*outputs, seller, 4 * 32, 0)  # ends with the offset and length of empty data
        state.call(seller, pool, "swap(uint256,uint256,address,bytes)", *swap)
        received = state.read_balance(other_token, seller) - before
        return _Sale(loss=max(0, 100 * (1 - received / promised)), is_refused=proceeds > 0 and received <= 0)

    def _measure_arrival(self, pool: Pool, seller: Address, amount: int) -> int:
        """Return how much of a payment by the pool reaches a seller. The other token's tax is not this one's fault."""
        state = StateCopy(self.view)
        before = state.read_balance(pool.other_token, seller)
        state.call(pool.address, pool.other_token, "transfer(address,uint256)", seller, amount)
        return state.read_balance(pool.other_token, seller) - before

    def find_powers(self, owner: Address) -> list[Power]:
        """Return what an owner can do."""
        found = set(self._iter_powers(owner))
        return [power for name, power in POWERS.items() if name in found]

    def _iter_powers(self, owner: Address) -> Iterator[str]:
        holder = self.holders[0] if self.holders else BUYER
        market = self.pool.address if self.pool else owner
        guesses: list[tuple[Argument, ...]] = [(holder, 1, 1), (market, 1, 1), (holder, owner, 1)]
        guesses += [(number,) * 3 for number in (0, 1, 50, 5000)]  # switches, and rates in percent or basis points
        named = {compute_selector(text): name for name, power in POWERS.items() for text in power.signatures}
        start = StateCopy(self.view)
        before = self._observe(start, holder, owner)
        gas_used = 0
        for selector in self._list_selectors(start, owner, usual=list(named)):
            effect = ""
            for arguments in guesses:
                if gas_used > SEARCH_GAS:
                    yield "unknown"
                    return
                state = StateCopy(self.view)
                control = StateCopy(self.view)
                if state.send(owner, self.token, selector, *arguments) is not None:
                    if selector in named:
                        effect = named[selector]
                    elif control.send(holder, self.token, selector, *arguments) is None:
                        effect = _name_effect(before, self._observe(state, holder, owner)) or effect
                gas_used += state.gas_used + control.gas_used
                if effect not in ("", "unknown"):
                    break
            if effect != "unknown" or selector not in map(compute_selector, HARMLESS):
                yield effect

    def _list_selectors(self, state: StateCopy, owner: Address, usual: list[bytes]) -> list[bytes]:
        """Return the constants of the code that may be selectors, after the usual ones, which a proxy's code lacks."""
        operands = (instruction.operand for instruction in disassemble(state.host.get_code(self.token)))
        selectors = [operand.rjust(4, b"\0") for operand in operands if len(operand) in (3, 4)]
        accepts_all = state.send(owner, self.token, compute_selector("no_such_function()")) is not None
        return list(dict.fromkeys(selectors if accepts_all else usual + selectors))

    def _observe(self, state: StateCopy, holder: Address, owner: Address) -> _Position:
        held = state.read_balance(self.token, holder)
        pooled = state.read_balance(self.token, self.pool.address) if self.pool else 0
        owned = state.read_balance(self.token, owner)
        sale = self._sell(state, holder)
        return _Position(held + pooled, owned, loss=sale.loss if sale else 0)


class _Position(NamedTuple):
    """The tokens of a holder and the pool, those of the owner, and what the holder would lose in a sale."""

    others: int
    owned: int
    loss: float


def _name_effect(before: _Position, after: _Position) -> str:
    """Return the power that a call has shown; empty if the owner has only spent tokens."""
    if after.others < before.others:
        return "seize"
    if after.others + after.owned > before.others + before.owned:
        return "mint"
    if after.loss > before.loss + 1:
        return "trap"
    return "" if after.owned < before.owned else "unknown"
