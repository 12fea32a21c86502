"""Vault: a table of proposals and the owners who approved them, with the time left to object."""

from typing import Any, Final, NamedTuple

from app.base.formatting import plural
from app.base.models import Line, NamedValue, Tone
from app.base.text import cut, fit
from app.views.contracts.picture import WIDTH, draw_bar
from app.views.contracts.reader import Chart, ContractReader, Story, build_series
from chain.contracts.library import load_artifact
from chain.units import SECOND

OPENING: Final = "Five owners are deploying a vault."
CAVEAT: Final = "The chain checks keys. It can't know whether the owners still hold them."
MAX_ROWS: Final = 9
PERSON: Final = 9
"""Width of an owner's column."""
BAR: Final = 8
ENDS: Final[dict[str, tuple[str, Tone]]] = {"paid": ("✓ paid", "good"), "cancelled": ("cancelled", "muted")}
SENTENCES: Final = {
    "Proposed": "{owner} proposes {what}; {missing} more owners must approve.",
    "Approved": "{owner} approved {what}: {then}.",
    "ApprovalTakenBack": "{owner} revoked their approval of {what}: {count} of {threshold} approvals remain.",
    "Executed": "The delay ended, and the vault paid {what}.",
    "Cancelled": "{proposer} withdrew the proposal: {what}.",
}


class VaultProposal(NamedTuple):
    """A proposal with its approvals and state."""

    values: dict[str, Any]
    """Values of its Proposed event."""
    what: str
    """Its effect."""
    approvals: list[bytes]
    ready_s: int
    """End of the delay; 0 until there are enough approvals."""
    state: str
    """``unapproved``, ``waiting``, ``paid`` or ``cancelled``."""


def build_story(reader: ContractReader) -> Story:
    threshold, delay_s, owners = (reader.read("vault", getter) for getter in ("threshold", "delay_s", "get_owners"))
    proposals = _list_proposals(reader, threshold, delay_s)
    held = reader.get_coins("vault")
    paid, waiting, unapproved = (
        [proposal.values["amount"] for proposal in proposals if proposal.state == state]
        for state in ("paid", "waiting", "unapproved")
    )
    fields = (
        NamedValue("held", "in the vault", reader.coins(held), "strong"),
        NamedValue("rule", "rule", f"{threshold} of {len(owners)} owners", note=f"then {delay_s} s"),
        NamedValue("waiting", "in the delay", plural(len(waiting), "proposal"), "pending", note="can be stopped"),
        NamedValue(
            "missing",
            "to approve",
            plural(len(unapproved), "proposal"),
            "warning",
            note=f"{reader.coins(sum(unapproved))} asked",
        ),
        NamedValue("paid", "executed", plural(len(paid), "proposal"), "good", note=reader.coins(sum(paid))),
        NamedValue("failed", "calls refused", plural(len(reader.list_failures("vault")), "call"), "muted"),
    )
    changes = [
        (
            event.time_us,
            -proposals[event.values["proposal"]].values["amount"]
            if event.name == "Executed"
            else event.values["amount"],
        )
        for event in reader.list_events("vault", "Received", "Executed")
    ]
    chart = Chart("In the vault", (build_series("vault", reader.add_up(changes, held)),), "CR")
    drawing = _draw_table(reader, proposals, owners, threshold, delay_s) if proposals else ()
    return Story(_build_headline(reader, proposals, threshold), fields, (chart,), drawing)


def _list_proposals(reader: ContractReader, threshold: int, delay_s: int) -> list[VaultProposal]:
    found = []
    for proposed, *later in reader.group_events("vault", "proposal").values():
        approvals = list[bytes]()
        ready_s = 0
        for event in later:
            if event.name == "Approved":
                approvals.append(event.values["owner"])
                if len(approvals) == threshold:
                    ready_s = event.time_us // SECOND + delay_s
            elif event.name == "ApprovalTakenBack":
                approvals.remove(event.values["owner"])
                ready_s = ready_s if len(approvals) >= threshold else 0
        state = "waiting" if ready_s else "unapproved"
        state = {"Executed": "paid", "Cancelled": "cancelled"}.get(later[-1].name, state)
        found.append(VaultProposal(proposed.values, _describe(reader, proposed.values), approvals, ready_s, state))
    return found


def _describe(reader: ContractReader, values: dict[str, Any]) -> str:
    if not values["data"]:
        return f"{reader.coins(values['amount'])} to {reader.name(values['target'])}"
    function = load_artifact("vault").abi.find_function(values["data"])
    return function.name.replace("_", " ") if function else f"a call to {reader.name(values['target'])}"


def _build_headline(reader: ContractReader, proposals: list[VaultProposal], threshold: int) -> str:
    last = reader.find_last("vault", names=(*SENTENCES, "OwnerReplaced"))
    if last is None:
        return f"The vault is open: customers pay in, and nothing leaves it until {threshold} owners approve."
    proposal = proposals[last.values.get("proposal", -1)]
    if last.name not in SENTENCES or (last.name == "Executed" and proposal.values["data"]):
        return "The owners replaced a key, so approvals from the old one no longer count."
    count = len(proposal.approvals)
    name = "Proposed" if last.name == "Approved" and count == 1 else last.name
    then = "the delay begins" if count == threshold else f"{count} of {threshold}"
    more = {"what": proposal.what, "missing": threshold - 1, "then": then, "proposer": proposal.values["proposer"]}
    return reader.fill_template(SENTENCES[name], last, count=count, threshold=threshold, **more)


def _draw_table(
    reader: ContractReader, proposals: list[VaultProposal], owners: list[bytes], threshold: int, delay_s: int
) -> tuple[Line, ...]:
    """Draw a row per proposal, preferring open and recent ones, and a column per owner."""
    room = WIDTH - PERSON * len(owners)
    names = "".join(fit(reader.name(owner), PERSON - 1) + " " for owner in owners)
    lines: list[Line] = [((fit("", room), "muted"), (names, "muted"))]
    latest = sorted(proposals, key=lambda proposal: (proposal.state in ENDS, -proposal.values["proposal"]))[:MAX_ROWS]
    for proposal in sorted(latest, key=lambda shown: -shown.values["proposal"]):
        count = sum(owner in proposal.approvals for owner in owners)
        marks = ["✓" if owner in proposal.approvals else "·" for owner in owners]
        ticks = "".join(mark.ljust(PERSON) for mark in marks)
        text, tone = ENDS.get(proposal.state, (f"{count} of {threshold} approvals", "warning"))
        if proposal.state == "waiting":
            part = 1 - (proposal.ready_s - reader.time_us / SECOND) / delay_s
            text = f"{draw_bar(part, BAR)} {reader.format_left(proposal.ready_s, 'ready')}"
            tone = "pending"
        what = fit(cut(f"#{proposal.values['proposal']} {proposal.what}", room - 1), room)
        lines.append(((what, "muted" if proposal.state in ENDS else "text"), (ticks, "good" if count else "muted")))
        lines.append(((f"   {text}", tone),))
    return tuple(lines)
