"""The pool trades and counts shares as Uniswap v2's pair does; see docs/contracts/pool.md."""

from typing import Any

import pytest
from defi_stage import UNIT, UNLIMITED, bring, build_exchange
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule
from stage import ALICE, BOB, CAROL, ERIN, NOBODY, Contract, Reverted

from chain.theory.amm import Reserves, compute_amount_out, compute_liquidity_value
from tests.chain.theory.published_defi import Trade, with_published_trades

MINIMUM = 1000


def test_shares_begin_as_the_root_of_the_product_and_the_first_thousand_stay_for_ever() -> None:
    exchange = build_exchange()
    pool = exchange.pool
    exchange.gold.send(CAROL, "transfer", pool, 9_000)
    exchange.silver.send(CAROL, "transfer", pool, 25_000)
    minted = pool.send(CAROL, "mint", CAROL)
    assert [(event.name, list(event.values.values())) for event in minted.events] == [
        ("Transfer", [NOBODY, NOBODY, MINIMUM]),
        ("Transfer", [NOBODY, CAROL, 14_000]),
        ("Sync", [9_000, 25_000]),
        ("Mint", [CAROL, 9_000, 25_000]),
    ]

    pool.send(CAROL, "transfer", pool, minted.value)
    assert pool.send(CAROL, "burn", BOB).value == (8_400, 23_333)  # 14 of 15 parts, rounded down
    assert (pool.get("reserve0"), pool.get("reserve1")) == (600, 1_667)
    assert pool.get("totalSupply") == pool.get("balanceOf", NOBODY) == MINIMUM


@with_published_trades
@pytest.mark.parametrize("paid_side", [0, 1])
def test_pays_the_published_amount_and_no_more(trade: Trade, paid_side: int) -> None:
    """Each trade is tried from both sides of the pool, because neither token is special."""
    reserves = [trade.other_reserve, trade.other_reserve]
    reserves[paid_side] = trade.paid_reserve
    exchange = build_exchange(*reserves)
    pool = exchange.pool
    tokens = (exchange.gold, exchange.silver)
    taken_side = paid_side if trade.is_same_token else 1 - paid_side
    paid = [trade.paid * (side == paid_side) for side in (0, 1)]
    taken = [trade.taken * (side == taken_side) for side in (0, 1)]
    tokens[paid_side].send(CAROL, "transfer", pool, trade.paid)

    with pytest.raises(Reverted, match="product would fall"):
        pool.send(CAROL, "swap", *(amount and amount + 1 for amount in taken), ERIN, b"")
    swapped = pool.send(CAROL, "swap", *taken, ERIN, b"").events[-1]

    assert list(swapped.values.values()) == [CAROL, *paid, *taken, ERIN]
    for side, token in enumerate(tokens):
        assert token.get("balanceOf", ERIN) == taken[side]
        assert pool.get(f"reserve{side}") == reserves[side] + paid[side] - taken[side]


def test_each_price_is_added_up_for_as_long_as_it_held() -> None:
    exchange = build_exchange(2 * UNIT, 8 * UNIT)
    pool = exchange.pool
    one = 2**112
    exchange.stage.pass_time(7)
    exchange.gold.send(ALICE, "transfer", pool, 22 * UNIT)  # from now on, gold is worth a third of silver
    pool.send(ALICE, "sync")
    exchange.stage.pass_time(60)
    pool.send(ALICE, "sync")
    assert pool.get("price0CumulativeLast") == 7 * (4 * one) + 60 * (one // 3)
    assert pool.get("price1CumulativeLast") == 7 * (one // 4) + 60 * (3 * one)
    assert pool.get("getReserves")[2] == exchange.stage.time_s


@pytest.mark.parametrize(("receiver", "shares"), [(NOBODY, 0), (CAROL, 249750499251388)])
def test_the_protocol_fee_matches_the_published_value(receiver: bytes, shares: int) -> None:
    """The number is from Uniswap's test "feeTo:on": a pool with 1000 of each token has been paid 1."""
    exchange = build_exchange()
    pool = exchange.pool
    pool.send(ALICE, "setFeeTo", receiver)
    bring(exchange, 1000 * UNIT, 1000 * UNIT)
    exchange.gold.send(ALICE, "transfer", pool, UNIT)
    pool.send(ALICE, "swap", 0, compute_amount_out(UNIT, 1000 * UNIT, 1000 * UNIT), ALICE, b"")
    bring(exchange, UNIT, UNIT)
    assert pool.get("balanceOf", CAROL) == shares


def test_only_the_creator_sets_the_protocol_fee() -> None:
    with pytest.raises(Reverted, match="only the creator"):
        build_exchange().pool.send(BOB, "setFeeTo", BOB)


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        ((0, 0, ALICE), "nothing asked"),
        ((5 * UNIT, 0, ALICE), "more than the pool has"),
        ((0, UNLIMITED, ALICE), "more than the pool has"),
        ((1, 0, ALICE), "nothing came in"),
    ],
)
def test_rejects_invalid_calls(values: tuple[Any, ...], reason: str) -> None:
    exchange = build_exchange(5 * UNIT, 10 * UNIT)
    with pytest.raises(Reverted, match=reason):
        exchange.pool.send(ALICE, "swap", *values, b"")


def test_rejects_the_pool_tokens_as_recipients() -> None:
    exchange = build_exchange(5 * UNIT, 10 * UNIT)
    for token in (exchange.gold, exchange.silver):
        with pytest.raises(Reverted, match="no receiver"):
            exchange.pool.send(ALICE, "swap", 1, 0, token, b"")


def test_a_tiny_deposit_mints_no_shares() -> None:
    exchange = build_exchange(10**9 * UNIT, 10**9 * UNIT)
    exchange.gold.send(BOB, "transfer", exchange.pool, UNIT)
    with pytest.raises(Reverted, match="no shares for that"):
        exchange.pool.send(BOB, "mint", BOB)
    with pytest.raises(Reverted, match="no tokens for that"):
        exchange.pool.send(BOB, "burn", BOB)
    with pytest.raises(Reverted):
        bring(build_exchange(), 10, 10)  # less than the first thousand


def test_donations_can_be_skimmed_or_synced() -> None:
    exchange = build_exchange(UNIT, UNIT)
    pool = exchange.pool
    exchange.gold.send(ALICE, "transfer", pool, 7)
    before = exchange.gold.get("balanceOf", BOB)
    pool.send(BOB, "skim", BOB)
    assert exchange.gold.get("balanceOf", BOB) == before + 7
    exchange.gold.send(ALICE, "transfer", pool, 7)
    pool.send(BOB, "sync")
    assert pool.get("reserve0") == UNIT + 7


def test_reserves_cannot_overflow() -> None:
    exchange = build_exchange(UNIT, UNIT)
    exchange.stage.host.set_storage(exchange.gold.address, *get_balance_slot(exchange.gold, exchange.pool, 2**112 - 1))
    exchange.pool.send(ALICE, "sync")
    assert exchange.pool.get("reserve0") == 2**112 - 1
    exchange.stage.host.set_storage(exchange.gold.address, *get_balance_slot(exchange.gold, exchange.pool, 2**112))
    with pytest.raises(Reverted, match="too much for the pool"):
        exchange.pool.send(ALICE, "sync")


def get_balance_slot(token: Contract, holder: Contract, balance: int) -> tuple[int, int]:
    """Return the slot in which Vyper stores a balance: the hash of the variable's slot and the key."""
    from chain.crypto.keccak import compute_keccak

    [slot] = [variable.slot for variable in token.artifact.variables if variable.name == "balanceOf"]
    key = compute_keccak(slot.to_bytes(32) + bytes(12) + holder.address)
    return int.from_bytes(key), balance


class Trading(RuleBasedStateMachine):
    """In every case, the product per share never falls, and no withdrawal exceeds the value of its shares."""

    def __init__(self) -> None:
        super().__init__()
        self.exchange = build_exchange(UNIT, 3 * UNIT)
        self.pool = self.exchange.pool
        self.worth = self.get_worth()

    def get_worth(self) -> tuple[int, int]:
        """Return the product and the square of the shares. Their ratio is the square of a share's value."""
        x, y, _ = self.pool.get("getReserves")
        return x * y, self.pool.get("totalSupply") ** 2

    @rule(gold=st.booleans(), amount=st.integers(1, UNIT), greed=st.integers(-1, 1))
    def trade(self, gold: bool, amount: int, greed: int) -> None:
        """Send an amount and request the formula's result, or one unit more or less."""
        x, y, _ = self.pool.get("getReserves")
        source, target = (x, y) if gold else (y, x)
        out = max(0, compute_amount_out(amount, source, target) + greed)
        (self.exchange.gold if gold else self.exchange.silver).send(BOB, "transfer", self.pool, amount)
        asked = (0, out) if gold else (out, 0)
        try:
            self.pool.send(BOB, "swap", *asked, BOB, b"")
            assert greed <= 0
        except Reverted:
            assert greed > 0 or out <= 0
            self.pool.send(BOB, "skim", BOB)

    @rule(gold=st.integers(1, UNIT), silver=st.integers(1, UNIT))
    def bring(self, gold: int, silver: int) -> None:
        self.exchange.gold.send(CAROL, "transfer", self.pool, gold)
        self.exchange.silver.send(CAROL, "transfer", self.pool, silver)
        try:
            self.pool.send(CAROL, "mint", CAROL)
        except Reverted:
            self.pool.send(CAROL, "skim", CAROL)

    @rule(part=st.integers(1, 100))
    def leave(self, part: int) -> None:
        shares = self.pool.get("balanceOf", CAROL) * part // 100
        x, y, _ = self.pool.get("getReserves")
        worth = compute_liquidity_value(shares, Reserves(x, y), self.pool.get("totalSupply"))
        if min(worth):
            self.pool.send(CAROL, "transfer", self.pool, shares)
            assert tuple(self.pool.send(CAROL, "burn", CAROL).value) == worth

    @rule(seconds=st.integers(0, 100))
    def wait(self, seconds: int) -> None:
        self.exchange.stage.pass_time(seconds)

    @invariant()
    def the_product_for_each_share_never_falls(self) -> None:
        product, shares = self.get_worth()
        assert product * self.worth[1] >= self.worth[0] * shares
        self.worth = product, shares

    @invariant()
    def the_reserves_are_there(self) -> None:
        x, y, _ = self.pool.get("getReserves")
        assert (self.exchange.gold.get("balanceOf", self.pool.address), self.pool.get("reserve0")) == (x, x)
        assert (self.exchange.silver.get("balanceOf", self.pool.address), self.pool.get("reserve1")) == (y, y)


TestTrading = Trading.TestCase
TestTrading.settings = settings(settings.get_profile("stories"), stateful_step_count=15)
