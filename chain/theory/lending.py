"""Closed forms for lending markets and stablecoins: interest rates, health factor and liquidation price.

Ratios are fixed-point integers: 1 is a ``WAD`` of 10¹⁸ or a ``RAY`` of 10²⁷. Sources: Compound, JumpRateModel; Aave v2,
DefaultReserveInterestRateStrategy and WadRayMath; Aave's documentation, "Health Factor".
"""

from typing import Final

WAD: Final = 10**18
RAY: Final = 10**27
SECONDS_PER_YEAR: Final = 31_536_000


def compute_utilization(cash: int, borrows: int, reserves: int = 0) -> int:
    """Return the borrowed share of a market as a WAD, rounded down (Compound's utilizationRate)."""
    return borrows * WAD // (cash + borrows - reserves) if borrows else 0


def compute_jump_rate(utilization: int, base: int, slope: int, jump: int, kink: int) -> int:
    """Return Compound's borrow rate: ``base + u · slope`` up to the kink, and slope ``jump`` above it.

    All values are WADs, and the rate is for the same period as the arguments. Compound first converts annual rates to
    rates per block.
    """
    below = min(utilization, kink)
    above = max(utilization - kink, 0)
    return above * jump // WAD + below * slope // WAD + base


def multiply_rays(left: int, right: int) -> int:
    """Return the product, rounded half up (rayMul)."""
    return (left * right + RAY // 2) // RAY


def divide_rays(left: int, right: int) -> int:
    """Return the quotient, rounded half up (rayDiv)."""
    return (left * RAY + right // 2) // right


def compute_aave_rate(cash: int, borrows: int, optimal: int, base: int, slope1: int, slope2: int) -> int:
    """Return Aave's variable borrow rate per year. Parameters and result are RAYs.

    The rate is ``base + slope1`` at the optimal utilisation, and ``base + slope1 + slope2`` at full utilisation.
    """
    utilization = divide_rays(borrows, cash + borrows) if borrows else 0
    if utilization > optimal:
        excess = divide_rays(utilization - optimal, RAY - optimal)
        return base + slope1 + multiply_rays(slope2, excess)
    return base + divide_rays(multiply_rays(utilization, slope1), optimal)


def compute_supply_rate(borrow_rate: int, utilization: int, reserve_factor: int) -> int:
    """Return the suppliers' interest rate, rounded down as in Compound's getSupplyRate. All values are WADs."""
    return utilization * (borrow_rate * (WAD - reserve_factor) // WAD) // WAD


def compute_health_factor(collateral: int, price: int, threshold: int, debt: int) -> int | None:
    """Return collateral value × liquidation threshold / debt as a WAD, rounded down, or None without debt.

    ``price`` is that of 10¹⁸ units of collateral in units of the debt. Below one WAD, the position can be liquidated.
    """
    return collateral * price // WAD * threshold // debt if debt else None


def compute_liquidation_price(collateral: int, threshold: int, debt: int) -> int:
    """Return the lowest price at which a position is still healthy."""
    value = -(-debt * WAD // threshold)
    return -(-value * WAD // collateral)


def compute_largest_leverage(collateral_factor: int) -> float:
    """Return the maximum ratio of collateral to own funds, when borrowing and depositing repeatedly."""
    return WAD / (WAD - collateral_factor)


def compute_ray_power(base: int, exponent: int) -> int:
    """Return a RAY to a whole power of at least 0, with the same roundings as stable_coin.vy.

    Repeated squaring gives the powers 1, 2, 4, … of the base. The result is the product of those for which the exponent
    has a binary 1, from the lowest. Each product is rounded half up.
    """
    result = RAY
    factor = base
    for position in range(exponent.bit_length()):
        if position > 0:
            factor = multiply_rays(factor, factor)
        digit = exponent // 2**position % 2
        if digit == 1:
            result = multiply_rays(result, factor)
    return result
