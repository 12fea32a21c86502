"""Identity: the latest credential presented, with undisclosed claims hidden, and what the verifier learned.

Presentations happen off-chain, so they are read from the application's memory.
"""

from functools import partial
from typing import Final

from app.base.formatting import format_clock, format_count, format_span, plural, shorten_hash
from app.base.models import Line, NamedValue, Tone
from app.base.text import cut, fit
from app.run.address_fields import build_phrase_field
from app.run.address_holders import Holders
from app.views.contracts.picture import Picture
from app.views.contracts.reader import ContractReader, Story
from chain.economy.applications.identity import KINDS, OFFICES, QUESTIONS, READERS, Identity, Shown
from chain.units import SECOND, Address

OPENING: Final = "The university is deploying the identity and credential registries."
CAVEAT: Final = "The chain shows who issued a claim. It can't know whether the claim is true."
CARD: Final = 38
WORDS: Final[dict[Tone, str]] = {"muted": "hidden", "good": "shown", "bad": "changed"}
"""State of a claim on the card."""
MAX_ROWS: Final = 8
MAX_HASHES: Final = 4
SENTENCES: Final = {
    "Issued": "{issuer} issued a credential to {subject}; the chain holds only its hash.",
    "Revoked": "{subject}'s {kind} was revoked ({reason}) and will never be valid again.",
    "KeyAdded": "{identity} registered a signing key for their identity.",
    "KeyRevoked": "{identity} revoked a key.",
    "GuardianChanged": "{identity} named {guardian} as guardian in case they lose their key.",
    "RecoveryAsked": "{controller} asked for control of {identity}'s identity; {identity} has three days to refuse.",
    "RecoveryRefused": "{identity} still has the key and refused the takeover.",
    "ControllerChanged": "{controller} now controls {identity}'s identity.",
}


def build_story(reader: ContractReader) -> Story:
    application = reader.application
    assert isinstance(application, Identity)
    shown = [showing for showing in application.memory["shown"] if showing.time_s * SECOND <= reader.at_us]
    accepted = sum(showing.is_signed and showing.is_verified for showing in shown)
    issued, revoked = (reader.list_events("credentials", name) for name in ("Issued", "Revoked"))
    valid = sum(reader.time_s < event.values["expires_s"] for event in issued) - len(revoked)
    keys = len(reader.list_events("identity", "KeyAdded")) - len(reader.list_events("identity", "KeyRevoked"))
    events = reader.list_events("identity", "RecoveryAsked", "RecoveryRefused", "ControllerChanged")
    latest_by_identity = {event.values["identity"]: event for event in events}
    asked = [event.values for event in latest_by_identity.values() if event.name == "RecoveryAsked"]
    recovery_fields = [
        build_phrase_field(
            f"control-{index}",
            "control asked",
            partial(_describe_recovery, request["controller"], request["identity"]),
            reader.holders,
            "warning",
            note=f"in {format_span(max(0, request['ready_s'] * SECOND - reader.time_us))}",
        )
        for index, request in enumerate(asked)
    ]
    fields = (
        NamedValue("valid", "valid", plural(max(0, valid), "credential"), "good", note=f"{len(issued)} issued"),
        NamedValue(
            "revoked",
            "revoked",
            plural(len(revoked), "credential"),
            "bad" if revoked else "muted",
            note=revoked[-1].values["reason"] if revoked else "",
        ),
        NamedValue("shown", "shown", plural(len(shown), "time"), note="without a transaction"),
        NamedValue("accepted", "accepted", format_count(accepted), "good", note=f"{len(shown) - accepted} refused"),
        NamedValue("keys", "keys listed", format_count(keys)),
        *recovery_fields,
    )
    return Story(_build_headline(reader, application, shown), fields, drawing=_draw(reader, application, shown))


def _judge(showing: Shown) -> tuple[str, Tone]:
    """Return the verifier's verdict."""
    if not showing.is_signed:
        return "✗ claim changed", "bad"
    return ("✓ verified", "good") if showing.is_verified else ("✗ revoked", "bad")


def _build_headline(reader: ContractReader, application: Identity, shown: list[Shown]) -> str:
    last = reader.find_last("credentials", "identity")
    if shown and (last is None or shown[-1].time_s * SECOND >= last.time_us):
        return _describe_presentation(application, shown[-1])
    if last is None:
        return "The registries are deployed; no credentials have been issued yet."
    if last.name != "Revoked":
        return reader.fill_template(SENTENCES[last.name], last)
    papers = dict(application.memory["papers"])
    _, subject, root, *_ = reader.read("credentials", "credentials", last.values["credential"])
    kind = KINDS[papers[root].office] if root in papers else "credential"
    return reader.fill_template(SENTENCES["Revoked"], last, subject=subject, kind=kind)


def _describe_presentation(application: Identity, showing: Shown) -> str:
    who = application.get_person_name(showing.paper.person)
    asked = QUESTIONS[showing.reader][1]
    value = next(shown.claim.value for shown in showing.presentation.claims if shown.claim.name == asked)
    start = f"The {READERS[showing.reader]} asked {who} for “{asked}”"
    if not showing.is_signed:
        return f"{start} and refused “{value}”, which is not what the {OFFICES[showing.paper.office]} issued."
    if not showing.is_verified:
        return f"{start}, but the {OFFICES[showing.paper.office]} had revoked that credential, so it was refused."
    return f"{start}: “{value}” comes from a valid credential, and the other claims stayed hidden."


# The card -----------------------------------------------------------------------------------------------------------


def _draw(reader: ContractReader, application: Identity, shown: list[Shown]) -> tuple[Line, ...]:
    """Draw the latest card beside what its verifier learned, and list earlier presentations."""
    if not shown:
        return ()
    card = Picture()
    _draw_card(card, application, shown[-1])
    _draw_learned(reader, card, application, shown[-1])
    rows = [_build_row(application, showing) for showing in shown[-2 : -MAX_ROWS - 2 : -1]]
    return (*card.get_lines(), *([((" before:", "muted"),)] if rows else ()), *rows)


def _draw_card(card: Picture, application: Identity, showing: Shown) -> None:
    claims = application.get_claims(showing.paper)
    revealed = {shown.claim.name: shown.claim.value for shown in showing.presentation.claims}
    title = f" {KINDS[showing.paper.office]} of {application.get_person_name(showing.paper.person)} "
    card.draw_box(0, 0, CARD, title.strip(), [""] * len(claims))
    for y, (name, value) in enumerate(sorted(claims.items()), 1):
        tone: Tone = "muted"
        if name in revealed:
            tone = "good" if revealed[name] == value else "bad"
        card.put(2, y, fit(name, 9), "muted")
        card.put(12, y, cut(revealed[name], 15) if name in revealed else "░" * min(len(value), 12), tone)
        card.put(CARD - 9, y, f"{WORDS[tone]:>7}", tone)
    card.put(
        2, len(claims) + 1, f" #{showing.presentation.credential} from the {OFFICES[showing.paper.office]} ", "muted"
    )


def _draw_learned(reader: ContractReader, card: Picture, application: Identity, showing: Shown) -> None:
    """List what the verifier received: claims, hashes of hidden ones, and the results of its checks."""
    x = CARD + 3
    card.put(x, 0, f"What the {READERS[showing.reader]} has", "strong")
    hashes = dict.fromkeys(partner for shown in showing.presentation.claims for partner in shown.path)
    root = shorten_hash(application.get_root(showing.paper))
    (word, tone) = _judge(showing)
    rows: list[tuple[str, Tone]] = [
        *((f"{shown.claim.name} = {shown.claim.value}", "text") for shown in showing.presentation.claims),
        *((f"{shorten_hash(partner)}  a hash", "muted") for partner in list(hashes)[:MAX_HASHES]),
        (f"✓ root {root}, signed", "good") if showing.is_signed else (f"✗ root {root}, signed", "bad"),
        (f"{word} at {format_clock(showing.time_s * SECOND).removesuffix('.000')}", tone),
    ]
    if (
        showing.is_signed
        and showing.is_verified
        and not reader.read("credentials", "is_valid", showing.presentation.credential)
    ):
        rows.append(("has since become invalid", "warning"))
    for y, (text, row_tone) in enumerate(rows, 1):
        card.put(x, y, text, row_tone)


def _build_row(application: Identity, showing: Shown) -> Line:
    claims = ", ".join(f"{shown.claim.name} = {shown.claim.value}" for shown in showing.presentation.claims)
    at = format_clock(showing.time_s * SECOND).removesuffix(".000")
    who = f"{application.get_person_name(showing.paper.person)} → {READERS[showing.reader]}"
    return (f" {at}  {fit(who, 17)}{fit(claims, 27)} ", "muted"), _judge(showing)


def _describe_recovery(controller: Address, identity: Address, holders: Holders) -> str:
    return f"{holders.describe(controller)} for {holders.describe(identity)}"
