"""Keys: what a signature is valid for, and how long a passphrase withstands guessing."""

from string import ascii_lowercase
from typing import Final, NamedTuple

from app.course.playgrounds.exercises import DOMAIN, tidy
from app.course.probe import Probe
from app.run.actions.accounts import LessonAccount, find_key, find_lesson_account
from chain.crypto.signatures import get_public_key
from chain.simulation.world import World
from chain.wallet.message_signing import is_valid_bytes, sign_bytes
from chain.wallet.secret import Secret

SECONDS_PER_YEAR: Final = 365.25 * 24 * 3600
MAX_LETTERS: Final = 100


class Signing(NamedTuple):
    """A signature, and where it comes from."""

    signature: bytes
    public_key: bytes
    """That of the private key which made it."""
    copied_from: str
    """The message that it was made for; empty if it is new."""


def find_private_key(world: World, name: str, sender: str) -> bytes:
    """Return the key that ``by NAME`` signs with in a payment from a sender. Raises InvalidInput."""
    return find_key(world, find_lesson_account(world, sender) or LessonAccount(b"", {}), name)


def make_signature(world: World, message: str, signature: str, sender: str) -> Signing:
    """Return the signature that ``KEY`` or ``KEY: OTHER MESSAGE`` stands for. Raises InvalidInput."""
    name, _, other = signature.partition(": ")
    key = find_private_key(world, name, sender)
    return Signing(sign_bytes(Secret(key), DOMAIN, _encode(other or message)), get_public_key(key), other)


def measure_signature_holds(probe: Probe, message: str, signature: str, sender: str) -> bool:
    """Return whether a message is valid for a sender, signed by a key, `Omar`, or with a copy, `Maya: pay Omar 5`."""
    made = make_signature(probe.world, str(message), str(signature), str(sender))
    public_key = get_public_key(find_private_key(probe.world, str(sender), str(sender)))
    return is_valid_bytes(public_key, DOMAIN, _encode(str(message)), made.signature)


def write_payment(payer: str, payee: str, amount: int | str) -> str:
    """Return the message that is signed on a cheque."""
    return f"{payer} pays {payee} {amount}"


def measure_cheque_holds(probe: Probe, payer: str, payee: str, amount: int, signature: str) -> bool:
    """Return whether a cheque is valid, signed by a key, `Omar`, or with a copy, `Maya: Maya pays Omar 5`."""
    return measure_signature_holds(probe, write_payment(payer, payee, amount), signature, payer)


def measure_guessing_years(_: Probe, letters: int, guesses_per_s: int) -> float:
    """Return the years that it takes on average to guess so many random letters from a to z."""
    candidates: int = len(ascii_lowercase) ** min(int(letters), MAX_LETTERS)
    return candidates / 2 / guesses_per_s / SECONDS_PER_YEAR


def measure_count_words(_: Probe, text: str) -> int:
    """Return how many words a text has, such as the picked choices of an input."""
    return len(str(text).split())


def _encode(message: str) -> bytes:
    return tidy(message).encode("utf-8", "replace")
