"""Sizes and fees of Bitcoin payments between P2WPKH addresses. Outputs are lists of satoshis, such as `'900 4200'`."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.course.playgrounds.exercises import read_numbers
from app.course.probe import Probe

# Written out, because btclib is large and a browser fetches it only on demand. A test compares them with its sizes.
BASE_BYTES: Final = 11
INPUT_BYTES: Final = 68
OUTPUT_BYTES: Final = 31
DUST: Final = 294


class Payment(NamedTuple):
    """The amounts of a transaction with up to two outputs. One of 0 is left out."""

    inputs: Sequence[int]
    price: int
    change: int

    @property
    def outputs(self) -> list[int]:
        return [amount for amount in (self.price, self.change) if amount]

    @property
    def fee(self) -> int:
        return sum(self.inputs) - self.price - self.change

    @property
    def size(self) -> int:
        """In virtual bytes."""
        return BASE_BYTES + INPUT_BYTES * len(self.inputs) + OUTPUT_BYTES * len(self.outputs)

    @property
    def is_relayed(self) -> bool:
        """Whether the inputs cover the outputs, and none of those is dust."""
        return self.fee >= 0 and min(self.outputs, default=0) >= DUST

    @property
    def rate(self) -> float:
        """The fee per virtual byte, rounded down to a tenth, so that it never seems to reach a rate that it misses."""
        return 10 * self.fee // self.size / 10


def pay_at_rate(inputs: Sequence[int], price: int, rate: int) -> Payment:
    """Return what a wallet builds: it pays for the size, and the rest comes back unless it would be dust."""
    change = sum(inputs) - price - rate * Payment(inputs, price, DUST).size
    return Payment(inputs, price, change if change >= DUST else 0)


def compute_worth(unspent: Sequence[int], payment: Payment, rate: int) -> int:
    """Return what can be spent at a rate after a payment. Outputs that cost more than they hold are left alone."""
    kept = [*unspent, payment.change]
    for amount in payment.inputs:
        kept.remove(amount)
    return sum(max(0, amount - rate * INPUT_BYTES) for amount in kept)


def measure_offered_rate(_: Probe, inputs: str, price: int, change: int) -> float:
    """Return the fee per virtual byte of a payment; -1 if its inputs are too small, or an output is dust."""
    payment = Payment(read_numbers(str(inputs)), int(price), int(change))
    return payment.rate if payment.is_relayed else -1


def measure_fee_at_rate(_: Probe, inputs: str, price: int, rate: int) -> int:
    """Return the fee when a wallet pays at a rate, and takes what change it can; -1 if the inputs are too small."""
    payment = pay_at_rate(read_numbers(str(inputs)), int(price), int(rate))
    return payment.fee if payment.is_relayed and payment.rate >= rate else -1


def measure_merged_worth(_: Probe, unspent: str, inputs: str, rate: int, later_rate: int) -> int:
    """Return what a wallet can spend at a later rate, once it has merged some outputs at today's rate."""
    payment = pay_at_rate(read_numbers(str(inputs)), 0, int(rate))
    return compute_worth(read_numbers(str(unspent)), payment, int(later_rate))
