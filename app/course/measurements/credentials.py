"""Identity cards from the action `certify`, as a verifier checks them against the contract `credentials`."""

from collections.abc import Collection, Mapping
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.course.measurements.views import measure_read, read_view
from app.course.probe import Probe
from app.run.actions.accounts import find_key, read_lesson_account
from app.run.actions.credentials import ADULT, CONTRACT, build_card
from app.run.actions.language import find_address
from chain.contracts.selective_disclosure import Credential, build_presentation, is_presentation_valid
from chain.errors import InvalidInput
from chain.units import Address, Hash
from chain.wallet.secret import Secret

CHALLENGE: Final = "the door, tonight"
VALID: Final = "valid"
PRETENCE: Final = {ADULT: "yes"}
"""What every guest's card says at the door."""


class Registration(NamedTuple):
    """All that the contract holds of a card."""

    number: int
    issuer: Address
    holder: Address
    root: Hash
    is_revoked: bool


def measure_card_verdict(probe: Probe, holder: str, age: int, issuer: str) -> str:
    """Return the verdict on “over 18: yes” for a trusted issuer: `valid`, `altered`, `unknown issuer` or `revoked`."""
    card = alter(build_card(probe.world.setup.seed, str(holder), int(age)), PRETENCE)
    return judge(probe, str(holder), card, [ADULT], str(issuer))


def find_registration(probe: Probe, holder: str) -> Registration:
    """Return the record of somebody's newest card. Raises InvalidInput."""
    address = find_address(probe.world, holder)
    for number in reversed(range(int(measure_read(probe, CONTRACT, "credential_count")))):
        answer = read_view(probe, CONTRACT, "credentials", number)
        assert answer is not None, "a public mapping has an answer for every key"
        issuer, subject, root, _, is_revoked = answer[1]
        if subject == address:
            return Registration(number, issuer, subject, root, is_revoked)
    raise InvalidInput("holder", holder, "someone whose card a block has certified")


def alter(card: Credential, values: Mapping[str, str]) -> Credential:
    """Return a card with other values for some claims, and the same salts."""
    return Credential(tuple(replace(claim, value=values.get(claim.name, claim.value)) for claim in card.claims))


def judge(probe: Probe, holder: str, card: Credential, names: Collection[str], issuer: str) -> str:
    """Return the verdict on some claims that a holder presents and signs. Raises InvalidInput."""
    registration = find_registration(probe, holder)
    key = find_key(probe.world, read_lesson_account(probe.world, holder), holder)
    presentation = build_presentation(card, registration.number, names, CHALLENGE, Secret(key))
    if not is_presentation_valid(presentation, registration.root, registration.holder, CHALLENGE):
        return "altered"
    if registration.issuer != find_address(probe.world, issuer):
        return "unknown issuer"
    return VALID if measure_read(probe, CONTRACT, "is_valid", registration.number) else "revoked"
