"""Swaps through router.vy in a single pool: what they will return, and the bot that sandwiches them."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from app.run.actions.accounts import read_lesson_account
from app.run.actions.payments import build_transaction_from
from app.run.contracts.calls import build_call
from app.run.payments.tokens import Token, TokenReader
from app.run.payments.transaction_view import TransactionViews
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import Function
from chain.contracts.library import load_artifact
from chain.economy.router_arguments import SwapArguments
from chain.errors import InvalidEncoding, InvalidInput
from chain.ledger.actions import Call
from chain.ledger.transaction import SignedTransaction
from chain.simulation.commands import Command
from chain.simulation.world import World
from chain.theory.amm import Reserves, compute_amount_out, find_best_sandwich
from chain.units import Address, NodeId, TimeUs

SANDWICH: Final = r"sandwich (\S+) by (\S+) for ([0-9]{1,9})"
NODE: Final = NodeId(0)
NO_DEADLINE_S: Final = 2**256 - 1


class Swap(NamedTuple):
    """A call of ``swap_exact_in``."""

    sender: Address
    tip: int
    """In the steps in which lessons write tips."""
    router: Address
    pool: Address
    token_in: Address
    amount_in: int
    least_out: int


def _get_function() -> Function:
    return load_artifact("router").abi.get_function("swap_exact_in")


def read_swap(world: World, signed: SignedTransaction) -> Swap | None:
    """Return the swap that a transaction makes; None if it does anything else."""
    action = signed.transaction.action
    if not (isinstance(action, Call) and action.data.startswith(_get_function().selector)):
        return None
    try:
        amount_in, least_out, token_in, pools, *_ = _get_function().decode_call(action.data)
    except InvalidEncoding:
        return None
    if len(pools) != 1 or not amount_in:
        return None
    return Swap(
        sender=signed.sender,
        tip=signed.transaction.max_tip_per_gas // world.setup.ledger.price_step,
        router=action.contract,
        pool=pools[0],
        token_in=token_in,
        amount_in=amount_in,
        least_out=least_out,
    )


def list_waiting_swaps(world: World, at_us: TimeUs) -> list[Swap]:
    """Return the swaps in the first node's mempool, in the order in which a block would take them."""
    pending = world.view(NODE, at_us).compute_mempool().pending
    return [swap for signed in pending if (swap := read_swap(world, signed))]


class Pool:
    """A pool after some block, as seen by someone who pays in one of its tokens."""

    def __init__(self, world: World, head: BlockRecord, address: Address, token_in: Address) -> None:
        """Raises InvalidInput."""
        self.address = address
        self._reader = TokenReader(*world.ledger.open_next(head.hash, head.block.header.time_us + 1))
        reserves = {
            Address(self._read(f"token{side}()").to_bytes(len(address))): self._read(f"reserve{side}()")
            for side in (0, 1)
        }
        if token_in not in reserves or not all(reserves.values()):
            raise InvalidInput("pool", address.hex(), "one that has liquidity in the token that is paid in")
        (token_out,) = reserves.keys() - {token_in}
        self.paid: Token = self._reader.read_token(token_in)
        self.bought: Token = self._reader.read_token(token_out)
        self.reserves = Reserves(reserves[token_in], reserves[token_out])

    def _read(self, signature: str) -> int:
        return self._reader.read_number(self.address, signature) or 0

    def read_purse(self, owner: Address) -> int:
        """Return how much of the token that is paid in an account has."""
        return self._reader.read_number(self.paid.address, "balanceOf(address)", owner) or 0

    def iter_trades(self, swaps: Iterable[Swap]) -> Iterator[tuple[int, Reserves]]:
        """Yield what each swap is offered in its turn, and the reserves after it. Below its minimum, it reverts."""
        x, y = self.reserves
        for swap in swaps:
            is_purchase = swap.token_in == self.paid.address
            offer = compute_amount_out(swap.amount_in, *((x, y) if is_purchase else (y, x)))
            if offer >= swap.least_out:
                x, y = (x + swap.amount_in, y - offer) if is_purchase else (x - offer, y + swap.amount_in)
            yield offer, Reserves(x, y)


class Attack(NamedTuple):
    """What a bot makes of a waiting swap."""

    profit: int
    """The most that it could gain, before gas."""
    swaps: tuple[Swap, ...]
    """Its purchase and its sale; none if the profit is too small."""


class Bot(NamedTuple):
    """It takes as much from a victim's swap as the victim's minimum and its own purse allow."""

    victim: Address
    address: Address
    least_profit: int
    """In whole tokens."""

    def plan(self, pool: Pool, waiting: Sequence[Swap]) -> Attack:
        """Return its attack on the victim's first swap among those of a pool, which are in the block's order."""
        target = next(swap for swap in waiting if swap.sender == self.victim)
        ahead = (swap for swap in waiting if swap.tip > target.tip + 1)
        reserves = [pool.reserves, *(after for _, after in pool.iter_trades(ahead))][-1]
        best = find_best_sandwich(target.amount_in, target.least_out, reserves, pool.read_purse(self.address))
        if best.profit < max(1, self.least_profit * 10**pool.paid.decimal_count):
            return Attack(best.profit, ())
        bought = compute_amount_out(best.amount_in, *reserves)
        own = target._replace(sender=self.address, least_out=0)
        purchase = own._replace(tip=target.tip + 1, amount_in=best.amount_in)
        sale = own._replace(tip=max(0, target.tip - 1), token_in=pool.bought.address, amount_in=bought)
        return Attack(best.profit, (purchase, sale))


def find_bot(world: World, actions: Iterable[str]) -> Bot | None:
    """Return the bot of the first ``sandwich`` among some actions. Raises InvalidInput."""
    found = next(filter(None, (re.search(SANDWICH, action) for action in actions)), None)
    return _read_bot(world, *found.groups()) if found else None


def _read_bot(world: World, victim: str, name: str, least_profit: str) -> Bot:
    return Bot(read_lesson_account(world, victim).address, read_lesson_account(world, name).address, int(least_profit))


def build_sandwich(world: World, victim: str, name: str, least_profit: str) -> list[Command]:
    """Return the commands for ``sandwich you by Omar for 15``; none if no such swap waits, or it isn't worth it."""
    bot = _read_bot(world, victim, name, least_profit)
    waiting = list_waiting_swaps(world, world.now_us)
    target = next((swap for swap in waiting if swap.sender == bot.victim), None)
    if target is None:
        return []
    pool = Pool(world, world.view(NODE).get_head(), target.pool, target.token_in)
    attack = bot.plan(pool, [swap for swap in waiting if swap.pool == pool.address])
    first_nonce = TransactionViews(world, world.now_us, NODE).get_next_nonce(bot.address)
    return [
        build_transaction_from(world, name, _build_call(swap), str(swap.tip), nonce)
        for nonce, swap in enumerate(attack.swaps, first_nonce)
    ]


def _build_call(swap: Swap) -> Call:
    arguments = SwapArguments(
        amount_in=swap.amount_in,
        min_amount_out=swap.least_out,
        token_in=swap.token_in,
        path=[swap.pool],
        recipient=swap.sender,
        deadline_s=NO_DEADLINE_S,
    )
    return build_call(swap.router, _get_function(), arguments)
