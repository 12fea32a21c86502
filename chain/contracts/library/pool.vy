# pragma version ^0.4.0
"""
@title An exchange pool
@notice The pool holds two tokens, and anyone can trade one for the other. Nobody sets the price. There is only one
        rule: multiply the two amounts in the pool, and this product must not fall. So the more you take of a token, the
        more each further unit costs. A fee of 0.3 % of what you pay in doesn't count, and makes the pool grow. Whoever
        deposits both tokens gets shares, and can later exchange them for that part of the pool.
@dev The pool never fetches a payment. It compares what it holds with its reserves, the amounts that it last recorded,
     and takes the surplus as paid in by the caller. So pay and call in one transaction, as router.vy does, or somebody
     else can use your payment. All rounding favours the pool. The mathematics is from H. Adams, N. Zinsmeister,
     D. Robinson, "Uniswap v2 Core", 2020.
"""

from ethereum.ercs import IERC20

implements: IERC20

interface Borrower:
    def uniswapV2Call(sender: address, amount0: uint256, amount1: uint256, data: Bytes[1024]): nonpayable

event Swap:
    sender: indexed(address)
    amount0In: uint256
    amount1In: uint256
    amount0Out: uint256
    amount1Out: uint256
    to: indexed(address)

event Mint:
    sender: indexed(address)
    amount0: uint256
    amount1: uint256

event Burn:
    sender: indexed(address)
    amount0: uint256
    amount1: uint256
    to: indexed(address)

event Sync:
    reserve0: uint112
    reserve1: uint112

event Transfer:
    sender: indexed(address)
    receiver: indexed(address)
    amount: uint256

event Approval:
    owner: indexed(address)
    spender: indexed(address)
    amount: uint256

WHOLE: constant(uint256) = 1000  # the fee is counted in thousandths
FEE: constant(uint256) = 3
PROTOCOL_FEE_DIVISOR: constant(uint256) = 6  # the protocol can get one sixth of the fees
MINIMUM_LIQUIDITY: public(constant(uint256)) = 1000  # the first shares, which are locked for good
PRICE_OF_ONE: constant(uint256) = 2**112  # prices are multiplied by this, since there are only whole numbers
MAX_RESERVE: constant(uint256) = 2**112 - 1  # small enough that products and prices fit into 256 bits
UNLIMITED: constant(uint256) = max_value(uint256)
NOBODY: constant(address) = empty(address)

token0: public(immutable(address))
token1: public(immutable(address))
reserve0: public(uint256)
reserve1: public(uint256)

name: public(constant(String[32])) = "Pool share"
symbol: public(constant(String[8])) = "POOL"
decimals: public(constant(uint8)) = 18
totalSupply: public(uint256)
balanceOf: public(HashMap[address, uint256])
allowance: public(HashMap[address, HashMap[address, uint256]])  # owner -> spender -> remaining allowance

price0CumulativeLast: public(uint256)  # the price of token 0 in token 1, added up for every second
price1CumulativeLast: public(uint256)  # the same for the price of token 1 in token 0
blockTimestampLast: public(uint256)  # the time up to which the prices are added up

feeToSetter: public(immutable(address))  # the pool's creator
feeTo: public(address)  # who gets the protocol fee; it is off while this is nobody
kLast: public(uint256)  # the product after the last deposit or withdrawal; 0 if the protocol fee was off then


@deploy
def __init__(token0_: address, token1_: address):
    assert token0_ != token1_, "the same token"
    token0 = token0_
    token1 = token1_
    feeToSetter = msg.sender


# ---- trading


@external
@nonreentrant
def swap(amount0Out: uint256, amount1Out: uint256, to: address, data: Bytes[1024]):
    """
    @notice Take tokens out of the pool. Either pay beforehand, or pass some data: then the pool calls the receiver,
            which can use the tokens before it pays. If the payment is too small, everything is undone.
    """
    assert amount0Out > 0 or amount1Out > 0, "nothing asked"
    assert amount0Out < self.reserve0 and amount1Out < self.reserve1, "more than the pool has"
    assert to != token0 and to != token1, "no receiver"
    left0: uint256 = self.reserve0 - amount0Out
    left1: uint256 = self.reserve1 - amount1Out

    self._give(token0, to, amount0Out)
    self._give(token1, to, amount1Out)
    if len(data) > 0:
        extcall Borrower(to).uniswapV2Call(msg.sender, amount0Out, amount1Out, data)

    held0: uint256 = self._get_held(token0)
    held1: uint256 = self._get_held(token1)
    paid0: uint256 = self._compute_surplus(held0, left0)
    paid1: uint256 = self._compute_surplus(held1, left1)
    assert paid0 > 0 or paid1 > 0, "nothing came in"
    self._check_product(held0, held1, paid0, paid1)

    self._record_reserves(held0, held1)
    log Swap(sender=msg.sender, amount0In=paid0, amount1In=paid1, amount0Out=amount0Out, amount1Out=amount1Out, to=to)


@internal
@view
def _check_product(held0: uint256, held1: uint256, paid0: uint256, paid1: uint256):
    """
    @dev The pool's rule. All amounts are turned into thousandths of a unit, so the fee needs no rounding.
    """
    without_fee0: uint256 = held0 * WHOLE - paid0 * FEE
    without_fee1: uint256 = held1 * WHOLE - paid1 * FEE
    product_after: uint256 = without_fee0 * without_fee1
    product_before: uint256 = (self.reserve0 * WHOLE) * (self.reserve1 * WHOLE)
    assert product_after >= product_before, "product would fall"


# ---- deposits and withdrawals


@external
@nonreentrant
def mint(to: address) -> uint256:
    """
    @notice Get shares for the tokens that you have just sent to the pool.
    @return The number of shares.
    """
    self._charge_protocol_fee()
    held0: uint256 = self._get_held(token0)
    held1: uint256 = self._get_held(token1)
    deposit0: uint256 = self._compute_surplus(held0, self.reserve0)
    deposit1: uint256 = self._compute_surplus(held1, self.reserve1)

    shares: uint256 = self._compute_shares(deposit0, deposit1)
    assert shares > 0, "no shares for that"
    if self.totalSupply == 0:
        # Without these, the only owner could make one share so valuable that small deposits get none.
        self._create_shares(NOBODY, MINIMUM_LIQUIDITY)
    self._create_shares(to, shares)

    self._record_reserves(held0, held1)
    self._restart_protocol_fee()
    log Mint(sender=msg.sender, amount0=deposit0, amount1=deposit1)
    return shares


@external
@nonreentrant
def burn(to: address) -> (uint256, uint256):
    """
    @notice Get tokens for the shares that you have just sent to the pool. A tenth of all shares gets a tenth of each
            token.
    @return The amounts of token 0 and token 1.
    """
    shares: uint256 = self.balanceOf[self]
    assert shares > 0, "no tokens for that"
    self._charge_protocol_fee()
    payout0: uint256 = self._get_held(token0) * shares // self.totalSupply
    payout1: uint256 = self._get_held(token1) * shares // self.totalSupply
    assert payout0 > 0 and payout1 > 0, "no tokens for that"

    self._destroy_shares(shares)
    self._give(token0, to, payout0)
    self._give(token1, to, payout1)

    self._record_holdings()
    self._restart_protocol_fee()
    log Burn(sender=msg.sender, amount0=payout0, amount1=payout1, to=to)
    return payout0, payout1


@internal
@view
def _compute_shares(deposit0: uint256, deposit1: uint256) -> uint256:
    """
    @dev Return the shares that a depositor gets.
    """
    if self.totalSupply == 0:
        first_shares: uint256 = self._compute_size(deposit0 * deposit1)
        return self._compute_surplus(first_shares, MINIMUM_LIQUIDITY)
    shares_for0: uint256 = self.totalSupply * deposit0 // self.reserve0
    shares_for1: uint256 = self.totalSupply * deposit1 // self.reserve1
    return min(shares_for0, shares_for1)  # too much of one token is a gift to all owners


@internal
@pure
def _compute_size(product: uint256) -> uint256:
    """
    @dev A pool's size is the square root of its product, rounded down. Twice as much of both tokens doubles it.
    """
    return isqrt(product)


# ---- the reserves


@external
@view
def getReserves() -> (uint256, uint256, uint256):
    """
    @notice The reserves of token 0 and token 1, and the time at which they were recorded.
    """
    return self.reserve0, self.reserve1, self.blockTimestampLast


@external
@nonreentrant
def skim(to: address):
    """
    @notice Take whatever the pool holds above its reserves.
    """
    surplus0: uint256 = self._compute_surplus(self._get_held(token0), self.reserve0)
    surplus1: uint256 = self._compute_surplus(self._get_held(token1), self.reserve1)
    self._give(token0, to, surplus0)
    self._give(token1, to, surplus1)


@external
@nonreentrant
def sync():
    """
    @notice Make the reserves equal to what the pool holds. A surplus then belongs to the owners of the shares.
    """
    self._record_holdings()


@internal
def _record_holdings():
    held0: uint256 = self._get_held(token0)
    held1: uint256 = self._get_held(token1)
    self._record_reserves(held0, held1)


@internal
def _record_reserves(held0: uint256, held1: uint256):
    assert held0 <= MAX_RESERVE and held1 <= MAX_RESERVE, "too much for the pool"
    self._add_up_prices()  # first, because the old reserves have set the price until now
    self.reserve0 = held0
    self.reserve1 = held1
    log Sync(reserve0=convert(held0, uint112), reserve1=convert(held1, uint112))


@internal
def _add_up_prices():
    """
    @dev Whoever reads a sum twice can divide its growth by the seconds in between, and gets the average price.
    """
    elapsed_s: uint256 = block.timestamp - self.blockTimestampLast
    if elapsed_s == 0:
        return
    self.blockTimestampLast = block.timestamp
    if self.reserve0 == 0 or self.reserve1 == 0:
        return  # an empty pool has no price
    price0: uint256 = self.reserve1 * PRICE_OF_ONE // self.reserve0
    price1: uint256 = self.reserve0 * PRICE_OF_ONE // self.reserve1
    # A sum that gets too large starts again at 0, like an odometer. Reverting would lock the pool for good.
    self.price0CumulativeLast = unsafe_add(self.price0CumulativeLast, unsafe_mul(price0, elapsed_s))
    self.price1CumulativeLast = unsafe_add(self.price1CumulativeLast, unsafe_mul(price1, elapsed_s))


# ---- the protocol fee


@external
def setFeeTo(receiver: address):
    """
    @notice Choose who gets a sixth of the fees. With the zero address, all of them go to the owners of the shares.
    """
    assert msg.sender == feeToSetter, "only the creator"
    self.feeTo = receiver


@internal
def _charge_protocol_fee():
    """
    @dev Between deposits and withdrawals, the fees make the pool grow. Create shares that are worth a sixth of that
         growth. Their number solves: shares / (supply + shares) = (growth / 6) / size_now.
    """
    if self.feeTo == NOBODY or self.kLast == 0:
        return
    size_before: uint256 = self._compute_size(self.kLast)
    size_now: uint256 = self._compute_size(self.reserve0 * self.reserve1)
    if size_now <= size_before:
        return
    growth: uint256 = size_now - size_before
    shares: uint256 = self.totalSupply * growth // (PROTOCOL_FEE_DIVISOR * size_now - growth)
    if shares > 0:
        self._create_shares(self.feeTo, shares)


@internal
def _restart_protocol_fee():
    """
    @dev Measure the growth from here on, so that a deposit isn't mistaken for fees.
    """
    if self.feeTo == NOBODY:
        self.kLast = 0
    else:
        self.kLast = self.reserve0 * self.reserve1


# ---- the shares, which are a token themselves (ERC-20)


@external
def transfer(receiver: address, amount: uint256) -> bool:
    """
    @notice Send some of your shares.
    """
    self._move_shares(msg.sender, receiver, amount)
    return True


@external
def approve(spender: address, amount: uint256) -> bool:
    """
    @notice Allow an address, usually the router, to transfer up to this amount of your shares. Replaces any earlier
            allowance. The maximum uint256 is never used up.
    """
    self.allowance[msg.sender][spender] = amount
    log Approval(owner=msg.sender, spender=spender, amount=amount)
    return True


@external
def transferFrom(owner: address, receiver: address, amount: uint256) -> bool:
    """
    @notice Transfer shares from an owner who has approved it.
    """
    allowed: uint256 = self.allowance[owner][msg.sender]
    assert allowed >= amount, "more than allowed"
    if allowed != UNLIMITED:
        self.allowance[owner][msg.sender] = allowed - amount
    self._move_shares(owner, receiver, amount)
    return True


@internal
def _move_shares(sender: address, receiver: address, amount: uint256):
    assert receiver != NOBODY, "no receiver"
    assert self.balanceOf[sender] >= amount, "more than there is"
    self.balanceOf[sender] -= amount
    self.balanceOf[receiver] += amount
    log Transfer(sender=sender, receiver=receiver, amount=amount)


@internal
def _create_shares(receiver: address, amount: uint256):
    self.totalSupply += amount
    self.balanceOf[receiver] += amount
    log Transfer(sender=NOBODY, receiver=receiver, amount=amount)


@internal
def _destroy_shares(amount: uint256):
    self.balanceOf[self] -= amount
    self.totalSupply -= amount
    log Transfer(sender=self, receiver=NOBODY, amount=amount)


# ---- the two tokens


@internal
@view
def _get_held(token: address) -> uint256:
    return staticcall IERC20(token).balanceOf(self)


@internal
def _give(token: address, receiver: address, amount: uint256):
    if amount > 0:
        # Some tokens answer nothing when a transfer succeeds.
        is_sent: bool = extcall IERC20(token).transfer(receiver, amount, default_return_value=True)
        assert is_sent, "not transferred"


@internal
@pure
def _compute_surplus(amount: uint256, level: uint256) -> uint256:
    """
    @dev Return how far an amount is above a level, or 0 if it isn't.
    """
    if amount <= level:
        return 0
    return amount - level
