"""The learner's entries in the playgrounds on Bitcoin, judged by real transactions, scripts and blocks."""

from contextlib import suppress
from itertools import product
from typing import TYPE_CHECKING

from app.course.probe import Probe
from chain.errors import InvalidInput

if TYPE_CHECKING:
    from app.views.explorer.inspector.workbench import CoinChoice


def _read_choice(probe: Probe) -> CoinChoice | None:
    from app.course.playgrounds.bitcoin import read_choice

    with suppress(InvalidInput):
        return read_choice(probe.fields)
    return None


def measure_bitcoin_fee(probe: Probe) -> int:
    """Return the fee of the learner's payment in satoshis; -1 if there is no such payment."""
    choice = _read_choice(probe)
    return -1 if choice is None else choice.fee


def measure_bitcoin_fee_rate(probe: Probe) -> float:
    """Return its fee per virtual byte; -1 if there is no such payment."""
    choice = _read_choice(probe)
    return -1 if choice is None else choice.rate


def measure_virtual_bytes(_: Probe, inputs: int, outputs: int) -> int:
    """Return the size of a payment between P2WPKH addresses."""
    from app.views.explorer.inspector.workbench import compute_virtual_size

    return compute_virtual_size(min(inputs, 1000), min(outputs, 1000))


def measure_wallet_worth(probe: Probe, rate: int) -> int:
    """Return what the coins are worth after the learner's payment, less the fee for spending each at a rate."""
    choice = _read_choice(probe)
    cost = rate * (measure_virtual_bytes(probe, 2, 1) - measure_virtual_bytes(probe, 1, 1))
    return 0 if choice is None else sum(max(0, coin - cost) for coin in choice.left)


def measure_unlocks(probe: Probe, old: str = "", new: str = "") -> bool:
    """Return whether the learner's unlocking script opens the lock, optionally with one word replaced in it."""
    from app.course.playgrounds.bitcoin import read_script

    unlock = probe.fields["unlock"].casefold()
    with suppress(InvalidInput):
        return not read_script({**probe.fields, "unlock": unlock.replace(old.casefold(), new)}).trace.error
    return False


def measure_can_spend(probe: Probe, names: str, height: int) -> bool:
    """Return whether some people's signatures open the learner's lock at a height, in any usual arrangement."""
    from app.course.playgrounds.bitcoin import read_script

    people = names.split()[:3]
    signatures = ["", "1", *(f"sig({name})" for name in people), *(f"sig({name}) key({name})" for name in people)]
    signatures += (f"sig({one}) sig({other})" for one in people for other in people)
    for words in product(("", "0"), signatures, ("", "0", "1")):
        with suppress(InvalidInput):
            if not read_script(
                {"lock": probe.fields["lock"], "unlock": " ".join(words), "height": str(height)}
            ).trace.error:
                return True
    return False


def measure_block_passes(probe: Probe, check: str) -> bool:
    """Return whether the learner's block passes a check: ``Merkle root``, ``proof of work`` or ``target``."""
    from app.course.playgrounds.bitcoin import read_block

    with suppress(InvalidInput):
        return any(found.name == check and found.finding == "ok" for found in read_block(probe.fields).checks)
    return False
