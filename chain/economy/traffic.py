"""Background traffic: simulated users who pay each other, and members of private networks who share payloads.

Payments arrive as a Poisson process with exponential amounts. Payer and payee are drawn with weights
``1 / rank ** skew`` (0: uniform, 1: Zipf's law). Each user has a key derived from the run's seed and submits signed
transfers to their own node. Users skip a payment if they lack the money or already have four pending.

Simplification: Users choose among three tips (slow, normal, fast) and do not react to fees.

Members of private networks share confidential payloads, also as a Poisson process: a member sends a line of text to one
to three others and commits to it on the chain. Other members see only the commitment (chain/node/payloads.py).
"""

from array import array
from bisect import bisect_left
from functools import lru_cache
from itertools import accumulate
from typing import Annotated, Final, Self

import msgspec
from msgspec import Meta

from chain.access import Right
from chain.ledger.actions import Commit, Transfer
from chain.node.payloads import SALT_BYTES, Payload, compute_commitment
from chain.randomness import draw_below, draw_bytes, draw_exponential, draw_weighted
from chain.simulation.access_commands import share_payload
from chain.simulation.admission import is_active, may_join
from chain.simulation.event_queue import LANE_TRAFFIC
from chain.simulation.signer import Signer
from chain.simulation.world import Actor, World
from chain.units import COIN, SECOND, NodeId

MAX_UNDER_WAY: Final = 4
NOT_WAITING: Final = -1
TIPS_PER_GAS: Final = (20, 60, 60, 60, 200)
"""Possible tips per gas (see `World.sign_action`). One is drawn for each payment."""
MEMOS: Final = ("", "", "", "coffee", "lunch", "rent", "tickets", "thank you", "books", "taxi", "flowers", "bread")


TIP_PER_GAS: Final = 60
MAX_OTHERS: Final = 3
LINES: Final = (
    "offer: {} t of copper at 8 412 a ton",
    "price list of week {}: 4 percent off",
    "lot {} failed inspection, see report",
    "credit line of {} 000 confirmed",
    "shipment {} delayed by two days",
    "bid {} in the tender for storage",
)
"""Templates of payloads, with a random number."""


class TrafficParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True, repr_omit_defaults=True):
    """The ``[traffic]`` table of a scenario."""

    rate_per_s: Annotated[float, Meta(ge=0, le=10_000)] = 0.0
    """Payments that people try to make per virtual second."""
    people: Annotated[int, Meta(ge=2, le=100_000)] = 24
    """Number of people who pay each other."""
    skew: Annotated[int, Meta(ge=0, le=3)] = 1
    """How unequally payments are distributed: 0 equally, 1 by Zipf's law, 2 and 3 even less equally."""
    amount_mean_coins: Annotated[int, Meta(ge=1, le=1_000_000)] = 5
    """Mean amount of a payment, in coins."""
    savings_coins: Annotated[int, Meta(ge=0, le=1_000_000)] = 2_000
    """Coins that each person has at the start."""
    names: tuple[str, ...] = ()
    """Names of the first people, of up to 12 letters. The first uses node 0, and so on. Empty ones stay as they are."""

    def compute_rate_per_1000_s(self) -> int:
        """Return the rate as an integer, as the run uses it."""
        return round(self.rate_per_s * 1000)


def build_signers(seed: int, parameters: TrafficParameters) -> tuple[Signer, ...]:
    """Return the users' accounts, by rank."""
    return tuple(signer.copy() for signer in _derive_signers(seed, parameters.people))


@lru_cache(maxsize=2)  # comparisons and sweeps build many runs with the same people
def _derive_signers(seed: int, people: int) -> tuple[Signer, ...]:
    return tuple(Signer(draw_bytes(seed, 32, "person-key", rank)) for rank in range(people))


class People(Actor):
    """The actor that makes the payments."""

    name = "people"

    def __init__(self, seed: int, parameters: TrafficParameters, signers: tuple[Signer, ...], index: int) -> None:
        self.parameters = parameters
        self.signers = signers
        self.index = index
        self.per_1000_s = parameters.compute_rate_per_1000_s()
        self.skipped = 0
        """Number of payments skipped for lack of money, too many pending ones, or an offline node."""
        self.unsent_us = array("q")
        """When payments were skipped, unless the payer simply lacked the amount. Only reports read this."""
        self.waiting_since_us = array("q")
        """For each of them, when the payer's oldest pending payment was sent, or NOT_WAITING."""
        self._unaffordable_us = array("q")
        """When the other payments were skipped."""
        self._seed = seed
        self._count = 0
        self._generation = 0
        self._cumulative = list(accumulate(10**6 // (rank + 1) ** parameters.skew for rank in range(parameters.people)))

    def start(self, world: World) -> None:
        self._schedule(world)

    def copy(self) -> Self:
        other = super().copy()
        other.unsent_us = self.unsent_us[:]
        other.waiting_since_us = self.waiting_since_us[:]
        other._unaffordable_us = self._unaffordable_us[:]
        return other

    def count_skipped(self, since_us: int, until_us: int) -> int:
        """Return how many payments were skipped from one time up to, but not including, another."""
        lists = self.unsent_us, self._unaffordable_us
        return sum(bisect_left(times_us, until_us) - bisect_left(times_us, since_us) for times_us in lists)

    def set_rate(self, world: World, per_1000_s: int) -> None:
        """Change the rate from now on. Redrawing the waiting time is exact because it is memoryless."""
        self.per_1000_s = per_1000_s
        self._generation += 1
        self._schedule(world)

    def on_due(self, world: World, data: int) -> None:
        if data != self._generation:
            return  # the rate has changed since
        self._pay(world, self._count)
        self._count += 1
        self._schedule(world)

    def _schedule(self, world: World) -> None:
        if self.per_1000_s:
            mean_us = 1000 * SECOND // self.per_1000_s
            wait_us = draw_exponential(self._seed, mean_us, "payment-wait", self._count, self._generation)
            event = ("actor", self.index, "", self._generation)
            world.kernel.schedule(world.now_us + wait_us, LANE_TRAFFIC, *event)

    def _pay(self, world: World, count: int) -> None:
        payer = draw_weighted(self._seed, self._cumulative, "payer", count)
        payee = draw_weighted(self._seed, self._cumulative, "payee", count)
        if payee == payer:
            payee = (payer + 1) % len(self.signers)
        node = NodeId(payer % world.node_count)
        amount = 1 + draw_exponential(self._seed, self.parameters.amount_mean_coins * COIN, "amount", count)
        amount -= amount % (COIN // 100) if amount > COIN // 100 else 0
        amount *= world.setup.ledger.gwei
        tip = TIPS_PER_GAS[draw_below(self._seed, len(TIPS_PER_GAS), "tip", count)]
        memo = MEMOS[draw_below(self._seed, len(MEMOS), "memo", count)]
        if not world.network.links.is_online_now(node):
            self.skipped += 1
            self._note_unsent(world, None)
            return
        payment = Transfer(self.signers[payee].address, amount, memo)
        signed = world.sign_action(self.signers[payer], node, payment, tip, MAX_UNDER_WAY)
        if signed is None:
            self.skipped += 1
            signer = self.signers[payer]
            if world.view(node).get_account_state().get_account(signer.address).balance >= amount:
                self._note_unsent(world, signer.find_oldest_pending_us())
            else:
                self._unaffordable_us.append(world.now_us)
        elif world.submit_transaction(node, signed) is None and not world.access.is_allowed(
            Right.SEND, signed.sender, world.now_us
        ):
            self.signers[payer].forget_last()  # refused permanently, so reuse the nonce

    def _note_unsent(self, world: World, waiting_since_us: int | None) -> None:
        self.unsent_us.append(world.now_us)
        self.waiting_since_us.append(NOT_WAITING if waiting_since_us is None else waiting_since_us)


class Sharing(Actor):
    """The actor that shares payloads between members of a private network."""

    name = "sharing"

    def __init__(self, seed: int, per_1000_s: int, signers: tuple[Signer, ...], index: int) -> None:
        """``signers`` are the nodes' own accounts."""
        self.per_1000_s = per_1000_s
        self.signers = signers
        self.index = index
        self._seed = seed
        self._count = 0

    def start(self, world: World) -> None:
        self._schedule(world)

    def on_due(self, world: World, data: int) -> None:
        self._share(world, self._count)
        self._count += 1
        self._schedule(world)

    def _schedule(self, world: World) -> None:
        if self.per_1000_s:
            wait_us = draw_exponential(self._seed, 1000 * SECOND // self.per_1000_s, "sharing-wait", self._count)
            world.kernel.schedule(world.now_us + wait_us, LANE_TRAFFIC, "actor", self.index)

    def _share(self, world: World, count: int) -> None:
        readers = [NodeId(node) for node in range(world.node_count) if self._is_able(world, node)]
        if len(readers) < 2:
            return
        node = readers.pop(draw_below(self._seed, len(readers), "sharing-node", count))
        others = 1 + draw_below(self._seed, min(MAX_OTHERS, len(readers)), "sharing-others", count)
        chosen = [
            readers.pop(draw_below(self._seed, len(readers), "sharing-member", count, index)) for index in range(others)
        ]
        line = LINES[draw_below(self._seed, len(LINES), "sharing-line", count)]
        text = line.format(1 + draw_below(self._seed, 90, "sharing-number", count))
        payload = Payload(draw_bytes(self._seed, SALT_BYTES, "sharing-salt", count), text.encode())
        action = Commit(compute_commitment(payload))
        signed = world.sign_action(self.signers[node], node, action, TIP_PER_GAS, MAX_UNDER_WAY)
        if signed is None:
            return
        if world.submit_transaction(node, signed) is None:
            self.signers[node].forget_last()  # refused permanently, so reuse the nonce
        else:
            share_payload(world, node, payload, tuple(sorted((node, *chosen))))

    def _is_able(self, world: World, node: int) -> bool:
        return is_active(world, node) and may_join(world, node)
