"""The latest double spend of a step, as the merchant sees it."""

from app.course.probe import Probe
from app.run.attacks.purchase import ROBBED, Purchase, PurchasePhase, find_purchase
from chain.simulation.commands import DoubleSpend
from chain.theory.double_spend import compute_double_spend


def measure_purchase(probe: Probe) -> str:
    """Return how the step's double spend stands: ``none``, ``waiting``, ``delivered``, ``robbed`` or ``safe``."""
    purchase = find_latest_purchase(probe)
    if purchase is None:
        return "none"
    if purchase.phase in ROBBED:
        return "robbed"
    if purchase.phase is PurchasePhase.WAITING:
        return "waiting"
    # Only the thief knows that it has given up, and its node forgets that when it attacks again.
    return "delivered" if purchase.phase in (PurchasePhase.DELIVERED, PurchasePhase.GIVEN_UP) else "safe"


def measure_confirmations_seen(probe: Probe) -> int:
    """Return the confirmations that the thief's payment has on the merchant's chain."""
    purchase = find_latest_purchase(probe)
    return purchase.confirmations if purchase else 0


def measure_confirmations_needed(probe: Probe) -> int:
    """Return the confirmations that the merchant waits for."""
    purchase = find_latest_purchase(probe)
    return purchase.command.confirmations if purchase else 0


def measure_double_spend_risk(_: Probe, percent: int, confirmations: int) -> float:
    """Return the chance, in per cent, that a secret branch with a share of the hash rate undoes a payment."""
    if not (0 <= percent <= 100 and 0 <= confirmations <= 1000):
        raise ValueError("it takes 0 to 100 per cent, and up to 1000 confirmations")
    return 100 * compute_double_spend(percent / 100, confirmations, 1)


def find_latest_purchase(probe: Probe) -> Purchase | None:
    """Return the double spend that the step has begun last."""
    for time_us, command in probe.iter_commands():
        if isinstance(command, DoubleSpend):
            return find_purchase(probe.world, command, time_us, probe.at_us)
    return None
