"""The pool and the router at their boundaries, and with unusual tokens and receivers; see docs/contracts/pool.md."""

from typing import Any

import pytest
from defi_stage import LATE, UNIT, UNLIMITED, Exchange, bring, build_exchange, give_tokens
from stage import ALICE, BOB, CAROL, NOBODY, Contract, Reverted, Stage, make_address

from chain.contracts.evm import Account
from chain.theory.amm import Reserves, compute_amount_out, compute_liquidity_value
from chain.units import Address

MAX_RESERVE = 2**112 - 1


def place_code(stage: Stage, number: int, code: bytes) -> Address:
    address = make_address(number)
    stage.host.accounts[address] = Account(1, 0)
    stage.host.codes[address] = code
    return address


def change_answer(token: Contract, answer_bytes: int) -> None:
    """Make a token answer its transfers with so many zero bytes: 0 for nothing, 32 for False."""
    stage = token.stage
    original = place_code(stage, 98, stage.host.codes[token.address])
    delegate = f"365f5f37 60205f365f73{original.hex()}5af450"
    jump_if_balance_of = "36602414602d57"
    return_zeros = f"60{answer_bytes:02x}6080f3"
    return_balance = "5b60205ff3"
    stage.host.codes[token.address] = bytes.fromhex(delegate + jump_if_balance_of + return_zeros + return_balance)


def build_echo(stage: Stage) -> Address:
    """Return a receiver that sends a callback's data to the pool as a call, and fails as that call does."""
    copy_data = "608435 60a45f37"
    call_pool = "5f5f608435 5f5f335af1"
    jump_if_success = "601b57"
    pass_on_failure = "3d5f5f3e 3d5ffd"
    return place_code(stage, 99, bytes.fromhex(copy_data + call_pool + jump_if_success + pass_on_failure + "5b00"))


def get_reserves(exchange: Exchange) -> Reserves:
    return Reserves(*exchange.pool.get("getReserves")[:2])


def sell_gold(exchange: Exchange, amount: int, deadline_s: int = LATE) -> int:
    arguments = (amount, 0, exchange.gold, [exchange.pool], BOB, deadline_s)
    silver: int = exchange.router.send(BOB, "swap_exact_in", *arguments).value
    return silver


def test_a_pool_needs_two_different_tokens() -> None:
    stage = Stage()
    gold = give_tokens(stage, "Gold")
    with pytest.raises(Reverted, match="the same token"):
        stage.deploy("pool", ALICE, gold, gold)


def test_the_first_deposit_must_exceed_the_locked_shares() -> None:
    with pytest.raises(Reverted, match="no shares for that"):
        bring(build_exchange(), 1000, 1002)  # one less than 1001²
    assert bring(build_exchange(), 1001, 1001) == 1


@pytest.mark.parametrize(("gold", "silver"), [(100, 4000), (1000, 400)])
def test_a_lopsided_deposit_counts_with_its_smaller_part(gold: int, silver: int) -> None:
    assert bring(build_exchange(10_000, 40_000), gold, silver) == 200


@pytest.mark.parametrize(("gold", "silver"), [(1000, 4000), (4000, 1000)])
def test_a_withdrawal_must_yield_both_tokens(gold: int, silver: int) -> None:
    pool = build_exchange(gold, silver).pool
    pool.send(ALICE, "transfer", pool, 1)
    with pytest.raises(Reverted, match="no tokens for that"):
        pool.send(ALICE, "burn", ALICE)
    pool.send(ALICE, "transfer", pool, 1)
    assert pool.send(ALICE, "burn", ALICE).value == (gold // 1000, silver // 1000)


def test_an_empty_pool_pays_nothing_out() -> None:
    with pytest.raises(Reverted, match="no tokens for that"):
        build_exchange().pool.send(ALICE, "burn", ALICE)


def test_a_withdrawal_includes_its_part_of_a_surplus() -> None:
    exchange = build_exchange(2000, 2000)
    exchange.gold.send(BOB, "transfer", exchange.pool, 500)
    exchange.pool.send(ALICE, "transfer", exchange.pool, 1000)
    done = exchange.pool.send(ALICE, "burn", BOB)
    assert [(event.name, list(event.values.values())) for event in done.events if event.contract is exchange.pool] == [
        ("Transfer", [exchange.pool.address, NOBODY, 1000]),
        ("Sync", [1250, 1000]),
        ("Burn", [ALICE, 1250, 1000, BOB]),
    ]


def test_a_trade_may_leave_the_product_exactly_as_it_was() -> None:
    """The 997 that count double the gold, so half of the silver can go."""
    exchange = build_exchange(997, 4000)
    assert sell_gold(exchange, 1000) == 2000


def test_a_trade_can_take_both_tokens() -> None:
    exchange = build_exchange(10_000, 10_000)
    exchange.gold.send(BOB, "transfer", exchange.pool, 1000)
    with pytest.raises(Reverted, match="product would fall"):
        exchange.pool.send(BOB, "swap", 500, 474, BOB, b"")
    exchange.pool.send(BOB, "swap", 500, 473, BOB, b"")
    assert get_reserves(exchange) == (10_500, 9_527)


def test_a_trade_must_leave_one_unit() -> None:
    exchange = build_exchange(2000, 2000)
    exchange.gold.send(BOB, "transfer", exchange.pool, UNIT)
    with pytest.raises(Reverted, match="more than the pool has"):
        exchange.pool.send(BOB, "swap", 0, 2000, BOB, b"")
    exchange.pool.send(BOB, "swap", 0, 1999, BOB, b"")


@pytest.mark.parametrize(
    ("name", "values"),
    [("sync", ()), ("skim", (BOB,)), ("mint", (BOB,)), ("burn", (BOB,)), ("swap", (0, 0, BOB, b""))],
)
def test_a_receiver_can_read_the_pool_but_not_enter_it_again(name: str, values: tuple[Any, ...]) -> None:
    exchange = build_exchange(UNIT, UNIT)
    pool = exchange.pool
    echo = build_echo(exchange.stage)
    exchange.gold.send(BOB, "transfer", pool, 1000)
    with pytest.raises(Reverted, match=r"^revert"):  # the lock, unlike the functions, gives no reason
        pool.send(BOB, "swap", 0, 1, echo, pool.artifact.abi.get_function(name).encode_call(values))
    pool.send(BOB, "swap", 0, 1, echo, pool.artifact.abi.get_function("getReserves").selector)


def test_tokens_that_answer_nothing_can_be_traded() -> None:
    exchange = build_exchange(UNIT, UNIT)
    change_answer(exchange.gold, 0)
    silver = sell_gold(exchange, 1000)
    done = exchange.router.send(BOB, "swap_exact_in", silver, 0, exchange.silver, [exchange.pool], BOB, LATE)
    assert get_reserves(exchange) == (UNIT + 1000 - done.value, UNIT)


def test_the_pool_reverts_if_a_token_answers_false() -> None:
    exchange = build_exchange(UNIT, UNIT)
    change_answer(exchange.silver, 32)
    with pytest.raises(Reverted, match="not transferred"):
        sell_gold(exchange, 1000)


def test_the_sum_of_prices_wraps_around_instead_of_locking_the_pool() -> None:
    exchange = build_exchange()
    vast = exchange.stage.deploy("token", ALICE, "Vast", "VAST", 18, MAX_RESERVE + 1)
    pool = exchange.stage.deploy("pool", ALICE, exchange.gold, vast)
    exchange.gold.send(ALICE, "transfer", pool, 1)
    vast.send(ALICE, "transfer", pool, MAX_RESERVE)
    pool.send(ALICE, "sync")
    for seconds in (2**32, 2**33):  # the second time, both the product and the sum overflow
        exchange.stage.pass_time(seconds)
        pool.send(ALICE, "sync")
    assert pool.get("price0CumulativeLast") == MAX_RESERVE * 2**112 * 3 * 2**32 % 2**256
    vast.send(ALICE, "transfer", pool, 1)
    with pytest.raises(Reverted, match="too much for the pool"):
        pool.send(ALICE, "sync")


def test_the_protocol_fee_is_charged_only_on_growth_while_it_is_on() -> None:
    exchange = build_exchange(UNIT, UNIT)
    pool = exchange.pool
    sell_gold(exchange, UNIT)
    pool.send(ALICE, "setFeeTo", CAROL)
    for _ in range(2):
        bring(exchange, UNIT, UNIT)
    reserves = get_reserves(exchange)
    assert (pool.get("balanceOf", CAROL), pool.get("kLast")) == (0, reserves.x * reserves.y)
    sell_gold(exchange, UNIT)
    pool.send(ALICE, "setFeeTo", NOBODY)
    bring(exchange, UNIT, UNIT)
    assert (pool.get("balanceOf", CAROL), pool.get("balanceOf", NOBODY), pool.get("kLast")) == (0, 1000, 0)


def test_a_deposit_pays_the_protocol_fee_of_the_trades_before_it() -> None:
    exchange = build_exchange()
    pool = exchange.pool
    pool.send(ALICE, "setFeeTo", CAROL)
    bring(exchange, 10_000, 10_000)
    exchange.gold.send(BOB, "transfer", pool, 30_000)
    pool.send(BOB, "sync")  # the size has doubled, so the protocol is owed a twelfth of the pool
    assert bring(exchange, 40_000, 10_000) == 10_909
    assert pool.get("balanceOf", CAROL) == 909


def test_a_pool_that_has_shrunk_owes_no_protocol_fee() -> None:
    exchange = build_exchange()
    pool = exchange.pool
    pool.send(ALICE, "setFeeTo", CAROL)
    bring(exchange, 10_000, 10_000)
    exchange.stage.host.accounts[pool.address] = Account(1, 0)
    exchange.gold.send(pool, "burn", 5000)  # as if the token's owner had seized them
    pool.send(BOB, "sync")
    pool.send(ALICE, "transfer", pool, 1000)
    expected = compute_liquidity_value(1000, get_reserves(exchange), 10_000, pool.get("kLast"))
    assert pool.send(ALICE, "burn", ALICE).value == expected == (500, 1000)


def test_an_unlimited_allowance_of_shares_is_never_used_up() -> None:
    pool = build_exchange(UNIT, UNIT).pool
    for allowed, left in ((UNLIMITED, UNLIMITED), (UNLIMITED - 1, UNLIMITED - 6)):
        pool.send(ALICE, "approve", BOB, allowed)
        pool.send(BOB, "transferFrom", ALICE, BOB, 5)
        assert pool.get("allowance", ALICE, BOB) == left


def test_a_trade_is_in_time_in_the_second_of_its_deadline() -> None:
    exchange = build_exchange(UNIT, UNIT)
    assert sell_gold(exchange, 1000, deadline_s=exchange.stage.time_s) == compute_amount_out(1000, UNIT, UNIT)


def test_an_exact_quotient_still_costs_one_unit_more() -> None:
    assert build_exchange().router.get("getAmountIn", 2000, 997, 4000) == 1001


def test_a_deposit_takes_all_of_token_0_if_its_rounded_match_fits() -> None:
    exchange = build_exchange(10 * UNIT, UNIT)
    done = exchange.router.send(BOB, "add_liquidity", exchange.pool, 109, 10, 109, 10, BOB, LATE)
    assert done.value[:2] == (109, 10)


def test_a_withdrawal_meets_both_minimums() -> None:
    exchange = build_exchange(UNIT, 4 * UNIT)
    for least0, least1, reason in ((51, 200, "less of token 0"), (50, 201, "less of token 1")):
        with pytest.raises(Reverted, match=reason):
            exchange.router.send(ALICE, "remove_liquidity", exchange.pool, 100, least0, least1, BOB, LATE)
    assert exchange.router.send(ALICE, "remove_liquidity", exchange.pool, 100, 50, 200, BOB, LATE).value == (50, 200)


def test_a_route_has_at_most_eight_pools() -> None:
    stage, gold, silver, _, router = build_exchange()
    pools = [stage.deploy("pool", ALICE, gold, silver) for _ in range(9)]
    for pool in pools:
        router.send(ALICE, "add_liquidity", pool, UNIT, UNIT, 0, 0, ALICE, LATE)
    before = gold.get("balanceOf", CAROL)
    router.send(BOB, "swap_exact_out", 1000, UNIT, gold, pools[:8], CAROL, LATE)
    assert gold.get("balanceOf", CAROL) == before + 1000
    with pytest.raises(Reverted):
        router.send(BOB, "swap_exact_out", 1000, UNIT, gold, pools, CAROL, LATE)
