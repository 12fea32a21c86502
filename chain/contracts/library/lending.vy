# pragma version ^0.4.0
"""
@title A lending market
@notice Suppliers deposit a token and earn interest. Borrowers pay the interest and provide another token as collateral,
        which must be worth more than their debt. If the collateral loses too much value, anyone can repay part of the
        debt in exchange for collateral and a bonus. This protects the suppliers. In addition, anyone can borrow
        everything without collateral for the duration of one transaction.
@dev The market records shares instead of amounts: interest changes the value of all shares, but not their owners. All
     divisions are rounded against the caller, and a few virtual shares prevent anyone from making a share extremely
     expensive. Interest is exact, because fractions of a unit are carried over. Bad debt is covered by the reserves
     first, then by all suppliers. Sources: Morpho Blue (shares, rounding, bad debt); Compound (interest, reserves,
     close factor); Aave (threshold, health factor); ERC-3156 (flash loans). Amounts are in the tokens' smallest
     units, factors and rates are fractions of 10**18, and the oracle returns the value of 10**18 units of collateral
     in units of the borrowed token. Tokens must transfer exactly the given amount.
"""

from ethereum.ercs import IERC20

interface Oracle:
    def price() -> uint256: view

interface RateModel:
    def borrow_rate_per_year(cash: uint256, borrows: uint256, reserves: uint256) -> uint256: view

interface FlashBorrower:
    def onFlashLoan(
        initiator: address, token: address, amount: uint256, fee: uint256, data: Bytes[1024]
    ) -> bytes32: nonpayable

event Supplied:
    supplier: indexed(address)
    amount: uint256

event Withdrawn:
    supplier: indexed(address)
    amount: uint256

event CollateralAdded:
    borrower: indexed(address)
    amount: uint256

event CollateralTaken:
    borrower: indexed(address)
    amount: uint256

event Borrowed:
    borrower: indexed(address)
    amount: uint256

event Repaid:
    borrower: indexed(address)
    payer: indexed(address)
    amount: uint256

event Liquidated:
    borrower: indexed(address)
    liquidator: indexed(address)
    repaid: uint256
    seized: uint256

event DebtLost:
    borrower: indexed(address)
    amount: uint256

event InterestAccrued:
    interest: uint256
    rate_per_year: uint256

event FlashLoan:
    receiver: indexed(address)
    amount: uint256
    fee: uint256

ONE: constant(uint256) = 10**18
YEAR_S: constant(uint256) = 31_536_000
VIRTUAL_SHARES: constant(uint256) = 10**6
RESERVE_FACTOR: public(constant(uint256)) = ONE // 10  # fraction of the interest that goes to the reserves
CLOSE_FACTOR: public(constant(uint256)) = ONE // 2  # maximum fraction of a debt that one liquidation can repay
FLASH_FEE: public(constant(uint256)) = 9 * ONE // 10_000
CALLBACK: constant(bytes32) = keccak256("ERC3156FlashBorrower.onFlashLoan")

token: public(immutable(address))  # the token that is supplied and borrowed
collateral_token: public(immutable(address))
oracle: public(immutable(address))
rate_model: public(immutable(address))
collateral_factor: public(immutable(uint256))  # maximum loan as a fraction of the collateral's value
threshold: public(immutable(uint256))  # debt above this fraction of the collateral's value can be liquidated
bonus: public(immutable(uint256))  # collateral per unit repaid, for liquidators

cash: public(uint256)  # tokens held for the market, without direct transfers to the contract
borrows: public(uint256)  # total debt, with interest up to accrued_at_s
reserves: public(uint256)  # the part of cash + borrows that does not belong to suppliers
supply_shares: public(uint256)
borrow_shares: public(uint256)
supply_shares_of: public(HashMap[address, uint256])
borrow_shares_of: public(HashMap[address, uint256])
collateral_of: public(HashMap[address, uint256])
collateral_total: public(uint256)
accrued_at_s: public(uint256)
_interest_left: uint256  # remaining fraction of a unit, times ONE * YEAR_S


@deploy
def __init__(
    token_: address,
    collateral_token_: address,
    oracle_: address,
    rate_model_: address,
    collateral_factor_: uint256,
    threshold_: uint256,
    bonus_: uint256,
):
    assert token_ != collateral_token_, "the same token"
    assert collateral_factor_ <= threshold_ and threshold_ < ONE, "factors out of order"
    assert bonus_ >= ONE and bonus_ * threshold_ <= ONE * ONE, "bonus above what the threshold leaves"
    token = token_
    collateral_token = collateral_token_
    oracle = oracle_
    rate_model = rate_model_
    collateral_factor = collateral_factor_
    threshold = threshold_
    bonus = bonus_
    self.accrued_at_s = block.timestamp


# ---- suppliers


@external
@nonreentrant
def supply(amount: uint256):
    """
    @notice Deposit tokens to earn interest.
    """
    self._accrue()
    shares: uint256 = self._to_supply_shares(amount, False)
    assert shares > 0, "too little"
    self.supply_shares += shares
    self.supply_shares_of[msg.sender] += shares
    self.cash += amount
    self._take(token, amount)
    log Supplied(supplier=msg.sender, amount=amount)


@external
@nonreentrant
def withdraw(amount: uint256) -> uint256:
    """
    @notice Withdraw tokens with their interest. The maximum uint256 withdraws everything.
    @return The amount withdrawn.
    """
    self._accrue()
    shares: uint256 = self.supply_shares_of[msg.sender]
    taken: uint256 = self._to_supply_amount(shares)
    if amount != max_value(uint256):
        taken = amount
        shares = self._to_supply_shares(amount, True)
    assert shares <= self.supply_shares_of[msg.sender], "more than you have"
    assert taken <= self.cash, "lent out"
    self.supply_shares -= shares
    self.supply_shares_of[msg.sender] -= shares
    self.cash -= taken
    self._give(token, msg.sender, taken)
    log Withdrawn(supplier=msg.sender, amount=taken)
    return taken


# ---- borrowers


@external
@nonreentrant
def add_collateral(amount: uint256):
    """
    @notice Deposit collateral for loans. It earns no interest, and you lose it only in a liquidation.
    """
    self.collateral_of[msg.sender] += amount
    self.collateral_total += amount
    self._take(collateral_token, amount)
    log CollateralAdded(borrower=msg.sender, amount=amount)


@external
@nonreentrant
def take_collateral(amount: uint256):
    """
    @notice Withdraw collateral. The rest must still cover your debt.
    """
    self._accrue()
    assert amount <= self.collateral_of[msg.sender], "more than you have"
    self.collateral_of[msg.sender] -= amount
    self.collateral_total -= amount
    self._check_covered(msg.sender)
    self._give(collateral_token, msg.sender, amount)
    log CollateralTaken(borrower=msg.sender, amount=amount)


@external
@nonreentrant
def borrow(amount: uint256):
    """
    @notice Borrow against your collateral.
    """
    self._accrue()
    assert amount <= self.cash, "lent out"
    shares: uint256 = self._to_borrow_shares(amount, True)
    self.borrow_shares += shares
    self.borrow_shares_of[msg.sender] += shares
    self.borrows += amount
    self.cash -= amount
    self._check_covered(msg.sender)
    self._give(token, msg.sender, amount)
    log Borrowed(borrower=msg.sender, amount=amount)


@external
@nonreentrant
def repay(borrower: address, amount: uint256) -> uint256:
    """
    @notice Repay your own or another borrower's debt. Anything above the debt is not charged.
    @return The amount repaid.
    """
    self._accrue()
    paid: uint256 = min(amount, self._get_debt(borrower))
    self._reduce_debt(borrower, paid)
    self._take(token, paid)
    log Repaid(borrower=borrower, payer=msg.sender, amount=paid)
    return paid


@external
@nonreentrant
def liquidate(borrower: address, amount: uint256) -> uint256:
    """
    @notice Repay up to half of an unhealthy debt in exchange for collateral of the same value plus the bonus.
    @return The amount of collateral.
    """
    self._accrue()
    price: uint256 = staticcall Oracle(oracle).price()
    debt: uint256 = self._get_debt(borrower)
    assert not self._is_healthy(borrower, debt, price), "healthy"
    paid: uint256 = min(amount, self._divide_up(debt * CLOSE_FACTOR, ONE))
    seized: uint256 = paid * bonus // price
    if seized > self.collateral_of[borrower]:  # not enough collateral for the bonus: pay for what is left
        seized = self.collateral_of[borrower]
        paid = min(paid, self._divide_up(seized * price, bonus))
    assert paid > 0, "nothing to pay"
    self._reduce_debt(borrower, paid)
    self.collateral_of[borrower] -= seized
    self.collateral_total -= seized
    if self.collateral_of[borrower] == 0:
        self._lose_debt(borrower)
    self._take(token, paid)
    self._give(collateral_token, msg.sender, seized)
    log Liquidated(borrower=borrower, liquidator=msg.sender, repaid=paid, seized=seized)
    return seized


# ---- flash loans (ERC-3156)


@external
@view
def maxFlashLoan(asset: address) -> uint256:
    """
    @notice The maximum flash loan.
    """
    return self.cash if asset == token else 0


@external
@view
def flashFee(asset: address, amount: uint256) -> uint256:
    """
    @notice A flash loan's fee.
    """
    assert asset == token, "another token"
    return self._divide_up(amount * FLASH_FEE, ONE)


@external
@nonreentrant
def flashLoan(receiver: address, asset: address, amount: uint256, data: Bytes[1024]) -> bool:
    """
    @notice Lend without collateral to a contract that repays the loan and the fee before this call ends.
    """
    assert asset == token, "another token"
    assert amount <= self.cash, "lent out"
    self._accrue()
    fee: uint256 = self._divide_up(amount * FLASH_FEE, ONE)
    self._give(token, receiver, amount)
    answer: bytes32 = extcall FlashBorrower(receiver).onFlashLoan(msg.sender, asset, amount, fee, data)
    assert answer == CALLBACK, "not taken"
    assert extcall IERC20(token).transferFrom(receiver, self, amount + fee, default_return_value=True), "not paid back"
    self.cash += fee
    log FlashLoan(receiver=receiver, amount=amount, fee=fee)
    return True


# ---- views, which include interest that has not been recorded yet


@external
@view
def debt_of(borrower: address) -> uint256:
    """
    @notice A borrower's current debt.
    """
    borrows: uint256 = self.borrows + self._compute_interest()[0]
    return self._divide_up(
        self.borrow_shares_of[borrower] * (borrows + 1), self.borrow_shares + VIRTUAL_SHARES
    )


@external
@view
def supplied_of(supplier: address) -> uint256:
    """
    @notice A supplier's current balance. Tokens that are lent out cannot be withdrawn.
    """
    interest: uint256 = self._compute_interest()[0]
    assets: uint256 = self._get_assets() + interest - interest * RESERVE_FACTOR // ONE
    return self.supply_shares_of[supplier] * (assets + 1) // (self.supply_shares + VIRTUAL_SHARES)


@external
@view
def health_factor(borrower: address) -> uint256:
    """
    @notice Value of the collateral, weighted by the threshold, divided by the debt. Below 10**18, anyone can liquidate.
            The maximum uint256 without debt.
    """
    borrows: uint256 = self.borrows + self._compute_interest()[0]
    debt: uint256 = self._divide_up(
        self.borrow_shares_of[borrower] * (borrows + 1), self.borrow_shares + VIRTUAL_SHARES
    )
    if debt == 0:
        return max_value(uint256)
    return self._get_value(borrower, staticcall Oracle(oracle).price()) * threshold // debt


@external
@view
def borrow_rate_per_year() -> uint256:
    """
    @notice Current yearly interest rate for borrowers.
    """
    return self._get_rate()


@external
@view
def supply_rate_per_year() -> uint256:
    """
    @notice Current yearly interest rate for suppliers.
    """
    return self._get_utilization() * (self._get_rate() * (ONE - RESERVE_FACTOR) // ONE) // ONE


@external
@view
def utilization() -> uint256:
    """
    @notice The fraction of the suppliers' tokens that is lent out.
    """
    return self._get_utilization()


@external
@view
def supplied_total() -> uint256:
    """
    @notice Total balance of all suppliers, with interest up to accrued_at_s.
    """
    return self._get_assets()


# ---- interest


@external
@nonreentrant
def accrue():
    """
    @notice Record the interest up to now. All other calls do this too.
    """
    self._accrue()


@internal
def _accrue():
    interest: uint256 = 0
    left: uint256 = 0
    interest, left = self._compute_interest()
    if block.timestamp > self.accrued_at_s:
        if interest > 0:
            log InterestAccrued(interest=interest, rate_per_year=self._get_rate())
        self._interest_left = left
        self.accrued_at_s = block.timestamp
        self.borrows += interest
        self.reserves += interest * RESERVE_FACTOR // ONE


@internal
@view
def _compute_interest() -> (uint256, uint256):
    """
    @dev Return the whole units of interest since the last call, and the remainder.
    """
    elapsed_s: uint256 = block.timestamp - self.accrued_at_s
    if elapsed_s == 0 or self.borrows == 0:
        return 0, self._interest_left
    exact: uint256 = self.borrows * self._get_rate() * elapsed_s + self._interest_left
    return exact // (ONE * YEAR_S), exact % (ONE * YEAR_S)


@internal
@view
def _get_rate() -> uint256:
    return staticcall RateModel(rate_model).borrow_rate_per_year(self.cash, self.borrows, self.reserves)


@internal
@view
def _get_utilization() -> uint256:
    if self.borrows == 0:
        return 0
    if self.cash <= self.reserves:  # all of the suppliers' tokens are lent out
        return ONE
    return self.borrows * ONE // self._get_assets()


# ---- shares and amounts


@internal
@view
def _get_assets() -> uint256:
    return self.cash + self.borrows - self.reserves


@internal
@view
def _to_supply_shares(amount: uint256, up: bool) -> uint256:
    product: uint256 = amount * (self.supply_shares + VIRTUAL_SHARES)
    assets: uint256 = self._get_assets() + 1
    return self._divide_up(product, assets) if up else product // assets


@internal
@view
def _to_supply_amount(shares: uint256) -> uint256:
    return shares * (self._get_assets() + 1) // (self.supply_shares + VIRTUAL_SHARES)


@internal
@view
def _to_borrow_shares(amount: uint256, up: bool) -> uint256:
    product: uint256 = amount * (self.borrow_shares + VIRTUAL_SHARES)
    return self._divide_up(product, self.borrows + 1) if up else product // (self.borrows + 1)


@internal
@view
def _get_debt(borrower: address) -> uint256:
    return self._divide_up(
        self.borrow_shares_of[borrower] * (self.borrows + 1), self.borrow_shares + VIRTUAL_SHARES
    )


@internal
def _reduce_debt(borrower: address, paid: uint256):
    shares: uint256 = self.borrow_shares_of[borrower]
    if paid < self._get_debt(borrower):
        shares = min(shares, self._to_borrow_shares(paid, False))
    self.borrow_shares_of[borrower] -= shares
    self.borrow_shares -= shares
    self.borrows -= min(self.borrows, paid)  # debts are rounded up, so the last one can exceed the total by one unit
    self.cash += paid


@internal
def _lose_debt(borrower: address):
    """
    @dev Write off the debt of a borrower who has no collateral left, since nobody has a reason to repay it.
    """
    owed: uint256 = self._get_debt(borrower)
    self.borrow_shares -= self.borrow_shares_of[borrower]
    self.borrow_shares_of[borrower] = 0
    lost: uint256 = min(owed, self.borrows)  # a debt is rounded up, so it can exceed the total
    if lost == 0:
        return
    self.borrows -= lost
    # The suppliers own cash + borrows - reserves, so they lose whatever the reserves don't cover.
    covered: uint256 = min(lost, self.reserves)
    self.reserves -= covered
    log DebtLost(borrower=borrower, amount=lost)


# ---- collateral


@internal
@view
def _get_value(borrower: address, price: uint256) -> uint256:
    return self.collateral_of[borrower] * price // ONE


@internal
@view
def _is_healthy(borrower: address, debt: uint256, price: uint256) -> bool:
    return debt * ONE <= self._get_value(borrower, price) * threshold


@internal
@view
def _check_covered(borrower: address):
    debt: uint256 = self._get_debt(borrower)
    if debt > 0:  # no price is needed without debt
        value: uint256 = self._get_value(borrower, staticcall Oracle(oracle).price())
        assert debt * ONE <= value * collateral_factor, "too little collateral"


# ---- tokens


@internal
def _take(asset: address, amount: uint256):
    assert extcall IERC20(asset).transferFrom(msg.sender, self, amount, default_return_value=True), "not transferred"


@internal
def _give(asset: address, receiver: address, amount: uint256):
    assert extcall IERC20(asset).transfer(receiver, amount, default_return_value=True), "not transferred"


@internal
@pure
def _divide_up(number: uint256, divisor: uint256) -> uint256:
    return (number + divisor - 1) // divisor
