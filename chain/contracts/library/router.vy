# pragma version ^0.4.0
"""
@title A router for exchange pools
@notice A pool accepts any trade that is good for the pool, however bad it is for you. The router looks after your side.
        It works out the amounts, pays the pool from your account and collects the result, all in one transaction. Prices
        can move while that transaction waits, so you name a limit and a deadline. If either is missed, nothing is traded.
        A trade can also follow a route through several pools, such as from gold to silver and from silver to copper.
@dev Approve the router for the tokens that you pay. It has no owner, stores nothing and never holds tokens. Its
     formulas are the rule of pool.vy, solved for the output or the input. Tokens must transfer exactly the given amount.
"""

from ethereum.ercs import IERC20

interface Pool:
    def token0() -> address: view
    def token1() -> address: view
    def reserve0() -> uint256: view
    def reserve1() -> uint256: view
    def swap(amount0Out: uint256, amount1Out: uint256, to: address, data: Bytes[1024]): nonpayable
    def mint(to: address) -> uint256: nonpayable
    def burn(to: address) -> (uint256, uint256): nonpayable

# One pool of a route, as the trader sees it.
struct Hop:
    pool: address
    pays_token0: bool
    token_out: address
    reserve_in: uint256
    reserve_out: uint256

WHOLE: constant(uint256) = 1000  # the pool's fee is counted in thousandths
FEE: constant(uint256) = 3
AFTER_FEE: constant(uint256) = WHOLE - FEE
MAX_POOLS: constant(uint256) = 8
MAX_AMOUNTS: constant(uint256) = MAX_POOLS + 1  # what goes into each pool, and what comes out of the last one


# ---- trading


@external
def swap_exact_in(
    amount_in: uint256,
    least_out: uint256,
    token_in: address,
    pools: DynArray[address, MAX_POOLS],
    to: address,
    deadline_s: uint256,
) -> uint256:
    """
    @notice Pay an exact amount, and get as much as the pools give for it, but at least `least_out`.
    @return The amount received.
    """
    self._check_deadline(deadline_s)
    route: DynArray[Hop, MAX_POOLS] = self._read_route(token_in, pools)
    amounts: DynArray[uint256, MAX_AMOUNTS] = self._plan_forwards(amount_in, route)
    amount_out: uint256 = amounts[len(route)]
    assert amount_out >= least_out, "less than the least"
    self._pay(token_in, pools[0], amount_in)
    self._follow_route(route, amounts, to)
    return amount_out


@external
def swap_exact_out(
    amount_out: uint256,
    most_in: uint256,
    token_in: address,
    pools: DynArray[address, MAX_POOLS],
    to: address,
    deadline_s: uint256,
) -> uint256:
    """
    @notice Get an exact amount, and pay what the pools ask for it, but at most `most_in`.
    @return The amount paid.
    """
    self._check_deadline(deadline_s)
    route: DynArray[Hop, MAX_POOLS] = self._read_route(token_in, pools)
    amounts: DynArray[uint256, MAX_AMOUNTS] = self._plan_backwards(amount_out, route)
    amount_in: uint256 = amounts[0]
    assert amount_in <= most_in, "more than the most"
    self._pay(token_in, pools[0], amount_in)
    self._follow_route(route, amounts, to)
    return amount_in


@internal
def _follow_route(route: DynArray[Hop, MAX_POOLS], amounts: DynArray[uint256, MAX_AMOUNTS], to: address):
    """
    @dev The first pool has been paid. Each pool then pays the next one, and the last one pays the receiver.
    """
    for index: uint256 in range(len(route), bound=MAX_POOLS):
        hop: Hop = route[index]
        amount_out: uint256 = amounts[index + 1]
        receiver: address = to
        if index + 1 < len(route):
            receiver = route[index + 1].pool
        if hop.pays_token0:
            extcall Pool(hop.pool).swap(0, amount_out, receiver, b"")
        else:
            extcall Pool(hop.pool).swap(amount_out, 0, receiver, b"")


# ---- deposits and withdrawals


@external
def add_liquidity(
    pool: address,
    wanted0: uint256,
    wanted1: uint256,
    least0: uint256,
    least1: uint256,
    to: address,
    deadline_s: uint256,
) -> (uint256, uint256, uint256):
    """
    @notice Deposit as much of the wanted amounts as fits the pool's ratio, and get shares. You keep the rest.
    @return The amounts of token 0 and token 1 that were deposited, and the number of shares.
    """
    self._check_deadline(deadline_s)
    deposit0: uint256 = 0
    deposit1: uint256 = 0
    deposit0, deposit1 = self._fit_to_ratio(pool, wanted0, wanted1)
    self._check_minimums(deposit0, deposit1, least0, least1)
    self._pay(staticcall Pool(pool).token0(), pool, deposit0)
    self._pay(staticcall Pool(pool).token1(), pool, deposit1)
    shares: uint256 = extcall Pool(pool).mint(to)
    return deposit0, deposit1, shares


@external
def remove_liquidity(
    pool: address,
    liquidity: uint256,
    least0: uint256,
    least1: uint256,
    to: address,
    deadline_s: uint256,
) -> (uint256, uint256):
    """
    @notice Hand back a number of shares, `liquidity`, and get their part of both tokens.
    @return The amounts of token 0 and token 1.
    """
    self._check_deadline(deadline_s)
    share_token: address = pool  # a pool keeps the accounts of its own shares
    self._pay(share_token, pool, liquidity)
    payout0: uint256 = 0
    payout1: uint256 = 0
    payout0, payout1 = extcall Pool(pool).burn(to)
    self._check_minimums(payout0, payout1, least0, least1)
    return payout0, payout1


@internal
@view
def _fit_to_ratio(pool: address, wanted0: uint256, wanted1: uint256) -> (uint256, uint256):
    """
    @dev Return all of one wanted amount, and as much of the other as goes with it.
    """
    reserve0: uint256 = staticcall Pool(pool).reserve0()
    reserve1: uint256 = staticcall Pool(pool).reserve1()
    if reserve0 == 0 and reserve1 == 0:
        return wanted0, wanted1  # the first deposit sets the ratio
    matching1: uint256 = self._compute_match(wanted0, reserve0, reserve1)
    if matching1 <= wanted1:
        return wanted0, matching1
    matching0: uint256 = self._compute_match(wanted1, reserve1, reserve0)
    return matching0, wanted1


# ---- routes


@external
@view
def get_amounts_out(
    amount_in: uint256, token_in: address, pools: DynArray[address, MAX_POOLS]
) -> DynArray[uint256, MAX_AMOUNTS]:
    """
    @notice What `swap_exact_in` would do now: your payment, followed by what comes out of each pool.
    """
    route: DynArray[Hop, MAX_POOLS] = self._read_route(token_in, pools)
    return self._plan_forwards(amount_in, route)


@external
@view
def get_amounts_in(
    amount_out: uint256, token_in: address, pools: DynArray[address, MAX_POOLS]
) -> DynArray[uint256, MAX_AMOUNTS]:
    """
    @notice What `swap_exact_out` would do now: your payment, followed by what comes out of each pool.
    """
    route: DynArray[Hop, MAX_POOLS] = self._read_route(token_in, pools)
    return self._plan_backwards(amount_out, route)


@internal
@view
def _read_route(token_in: address, pools: DynArray[address, MAX_POOLS]) -> DynArray[Hop, MAX_POOLS]:
    assert len(pools) > 0, "no pool"
    route: DynArray[Hop, MAX_POOLS] = []
    token: address = token_in
    for pool: address in pools:
        hop: Hop = self._read_hop(pool, token)
        route.append(hop)
        token = hop.token_out
    return route


@internal
@view
def _read_hop(pool: address, token_in: address) -> Hop:
    token0: address = staticcall Pool(pool).token0()
    token1: address = staticcall Pool(pool).token1()
    assert token_in == token0 or token_in == token1, "not a token of this pool"
    reserve0: uint256 = staticcall Pool(pool).reserve0()
    reserve1: uint256 = staticcall Pool(pool).reserve1()
    if token_in == token0:
        return Hop(pool=pool, pays_token0=True, token_out=token1, reserve_in=reserve0, reserve_out=reserve1)
    return Hop(pool=pool, pays_token0=False, token_out=token0, reserve_in=reserve1, reserve_out=reserve0)


@internal
@pure
def _plan_forwards(amount_in: uint256, route: DynArray[Hop, MAX_POOLS]) -> DynArray[uint256, MAX_AMOUNTS]:
    """
    @dev Start with the payment: what comes out of one pool goes into the next.
    """
    amounts: DynArray[uint256, MAX_AMOUNTS] = [amount_in]
    amount: uint256 = amount_in
    for hop: Hop in route:
        amount = self._compute_output(amount, hop.reserve_in, hop.reserve_out)
        amounts.append(amount)
    return amounts


@internal
@pure
def _plan_backwards(amount_out: uint256, route: DynArray[Hop, MAX_POOLS]) -> DynArray[uint256, MAX_AMOUNTS]:
    """
    @dev Start with the result: what one pool asks for must come out of the pool before it.
    """
    amounts: DynArray[uint256, MAX_AMOUNTS] = []
    for hop: Hop in route:
        amounts.append(0)  # a place for this pool's input
    amounts.append(amount_out)
    for done: uint256 in range(len(route), bound=MAX_POOLS):
        index: uint256 = len(route) - 1 - done
        hop: Hop = route[index]
        amounts[index] = self._compute_input(amounts[index + 1], hop.reserve_in, hop.reserve_out)
    return amounts


# ---- the formulas for one pool


@external
@pure
def quote(amount: uint256, reserve: uint256, other_reserve: uint256) -> uint256:
    """
    @notice How much of the other token goes with an amount in a deposit. A trade would get less.
    """
    return self._compute_match(amount, reserve, other_reserve)


@external
@pure
def getAmountOut(amount_in: uint256, reserve_in: uint256, reserve_out: uint256) -> uint256:
    """
    @notice The most that a pool with these reserves gives for a payment.
    """
    return self._compute_output(amount_in, reserve_in, reserve_out)


@external
@pure
def getAmountIn(amount_out: uint256, reserve_in: uint256, reserve_out: uint256) -> uint256:
    """
    @notice The payment for which a pool with these reserves gives an amount.
    """
    return self._compute_input(amount_out, reserve_in, reserve_out)


@internal
@pure
def _compute_match(amount: uint256, reserve: uint256, other_reserve: uint256) -> uint256:
    self._check_amounts(amount, reserve, other_reserve)
    return amount * other_reserve // reserve


@internal
@pure
def _compute_output(amount_in: uint256, reserve_in: uint256, reserve_out: uint256) -> uint256:
    """
    @dev If your payment, without the fee, makes up a fifth of its side of the pool, you get a fifth of the other side.
         That keeps the product the same.
    """
    self._check_amounts(amount_in, reserve_in, reserve_out)
    counted_payment: uint256 = amount_in * AFTER_FEE  # in thousandths of a unit
    counted_side: uint256 = reserve_in * WHOLE + counted_payment
    return reserve_out * counted_payment // counted_side


@internal
@pure
def _compute_input(amount_out: uint256, reserve_in: uint256, reserve_out: uint256) -> uint256:
    """
    @dev If you take a quarter as much as you leave, the other side must grow by a quarter, and the fee comes on top.
         That keeps the product the same.
    """
    self._check_amounts(amount_out, reserve_in, reserve_out)
    assert amount_out < reserve_out, "more than the pool has"
    left: uint256 = reserve_out - amount_out
    rounded_down: uint256 = reserve_in * amount_out * WHOLE // (left * AFTER_FEE)
    return rounded_down + 1  # the pool would refuse a payment that is short by a fraction of a unit


# ---- checks and payments


@internal
@view
def _check_deadline(deadline_s: uint256):
    assert block.timestamp <= deadline_s, "too late"


@internal
@pure
def _check_minimums(amount0: uint256, amount1: uint256, least0: uint256, least1: uint256):
    assert amount0 >= least0, "less of token 0"
    assert amount1 >= least1, "less of token 1"


@internal
@pure
def _check_amounts(amount: uint256, reserve: uint256, other_reserve: uint256):
    assert amount > 0, "no amount"
    assert reserve > 0 and other_reserve > 0, "empty pool"


@internal
def _pay(token: address, pool: address, amount: uint256):
    """
    @dev Send the caller's tokens to a pool. Some tokens answer nothing when a transfer succeeds.
    """
    is_sent: bool = extcall IERC20(token).transferFrom(msg.sender, pool, amount, default_return_value=True)
    assert is_sent, "not transferred"
