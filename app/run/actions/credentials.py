"""The identity cards of the action ``certify``, for the contract ``credentials``."""

from typing import Final

from chain.contracts.selective_disclosure import SEED_BYTES, Credential, build_credential
from chain.randomness import draw_below, draw_bytes
from chain.wallet.secret import Secret

CERTIFY: Final = r"certify (\w{1,20}) aged ([0-9]{1,3}) by (\S+)"
CONTRACT: Final = "credentials"
ADULT: Final = "over 18"
ADULT_AGE: Final = 18
EXPIRES_S: Final = 2**40
STREETS: Final = ("Elm Road", "Oak Lane", "Mill Way", "Bay View", "Ash Walk")


def build_card(seed: int, holder: str, age: int) -> Credential:
    """Return the card that says how old somebody is. Its street and salts are drawn from the seed."""
    claims = {
        "name": holder,
        "age": str(age),
        "street": STREETS[draw_below(seed, len(STREETS), "lesson", "street", holder)],
        ADULT: "yes" if age >= ADULT_AGE else "no",
    }
    salts = draw_bytes(seed, SEED_BYTES, "lesson", "salts", f"{holder} {age}")
    return build_credential(claims, Secret(salts))


def write_issue(seed: int, holder: str, age: int) -> str:
    """Return the call that stores the root of such a card."""
    return f"call {CONTRACT} issue {holder} 0x{build_card(seed, holder, age).root.hex()} {EXPIRES_S}"
