"""Proofs of reserves: what an exchange held, and what its list admits. Customers are named A, B, C and so on."""

from string import ascii_uppercase

from app.course.playgrounds.exercises import read_numbers
from app.course.probe import Probe
from app.run.actions.language import find_address
from chain.errors import InvalidInput


def measure_coins_in_block(probe: Probe, name: str, height: int) -> float:
    """Return an account's balance after the canonical block at a height."""
    if not 0 <= height <= probe.head.height:
        raise InvalidInput("height", height, between=(0, probe.head.height))
    state = probe.world.ledger.state(probe.head.get_ancestor(int(height)).hash)
    return state.get_account(find_address(probe.world, name)).balance / probe.world.setup.ledger.coin


def measure_listed_debts(_: Probe, debts: str, left_out: str) -> int:
    """Return the sum of some debts, without those to the customers who are left out."""
    owed = zip(ascii_uppercase, read_numbers(str(debts)), strict=False)
    return sum(amount for name, amount in owed if name not in str(left_out).split())


def measure_complaints(_: Probe, checking: str, left_out: str) -> int:
    """Return how many of the customers who check their entries are left out."""
    return len({*str(checking).split()} & {*str(left_out).split()})
