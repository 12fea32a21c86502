"""DAO: proposals, their votes against the quorum, and the largest holders."""

from collections.abc import Iterator
from functools import partial
from statistics import mode
from typing import Any, Final, NamedTuple

from app.base.formatting import plural
from app.base.models import Line, NamedValue, Tone
from app.base.text import fit
from app.views.contracts.reader import NOBODY, Chart, ContractReader, EmittedEvent, Milestone, Story, build_stairs
from chain.units import SECOND

OPENING: Final = "Twelve members are founding a DAO."
CAVEAT: Final = "The chain counts shares, but can't know how many people hold the keys."
MAX_SHOWN: Final = 5
MAX_OWNERS: Final = 3
BAR: Final = 40
CELLS: Final[dict[str, Tone]] = {"█": "good", "▓": "bad", "░": "muted", "│": "strong"}
QUORUM: Final = 6
"""Index of the quorum in the contract's proposal struct."""
TONES: Final[dict[str, Tone]] = {
    "voting": "accent",
    "waiting": "pending",
    "ready": "warning",
    "done": "good",
    "rejected": "bad",
    "cancelled": "muted",
}
SENTENCES: Final = {
    "Transfer": "{receiver} got {amount} votes from {sender}. They count only for new proposals.",
    "Proposed": "{proposer} proposes: “{text}”.",
    "Voted": "{voter} voted {way} “{text}”: now {yes} for, {no} against.",
    "Executed": "“{text}” was executed: {yes} votes to {no}.",
    "Cancelled": "“{text}” was withdrawn.",
}


class DaoProposal(NamedTuple):
    """A proposal with its votes and state."""

    values: dict[str, Any]
    """Values of its Proposed event."""
    yes: int
    no: int
    voters: int
    quorum: int
    """Votes that must be cast; 0 for old executed proposals, where it isn't read."""
    state: str
    until_s: int
    """End of voting or, after that, of the delay."""


def build_story(reader: ContractReader) -> Story:
    proposals = _list_proposals(reader)
    total = reader.read("dao", "get_total")
    held = reader.get_coins("dao")
    states = [proposal.state for proposal in proposals]
    paid = {
        proposal.values["proposal"]: proposal.values["amount"] for proposal in proposals if proposal.state == "done"
    }
    owners = [(who, amount) for who, amount in reader.list_owners("dao") if amount]
    usual = mode(amount for _, amount in owners)
    others = [owner for owner in owners if owner[1] != usual][:MAX_OWNERS]
    fields = (
        NamedValue("held", "treasury", reader.coins(held), "strong"),
        NamedValue("shares", "total votes", f"{total}", note=f"quorum {reader.read('dao', 'quorum_percent')} %"),
        NamedValue("voting", "being voted on", plural(states.count("voting"), "proposal"), "accent"),
        NamedValue(
            "done", "executed", plural(len(paid), "proposal"), "good", note=f"{reader.coins(sum(paid.values()))} paid"
        ),
        NamedValue("rejected", "rejected", plural(states.count("rejected"), "proposal"), "bad"),
        NamedValue(
            "failed",
            "calls refused",
            plural(len(reader.list_failures("dao")), "call"),
            "muted",
            note="too late, or no votes",
        ),
        NamedValue("members", "members", plural(len(owners), "person", "people"), note=f"most have {usual}"),
        *(
            NamedValue(f"owner-{rank}", reader.name(who), f"{amount} votes", note=f"{100 * amount / total:.1f} %")
            for rank, (who, amount) in enumerate(others)
        ),
    )
    changes = [
        (event.time_us, -paid[event.values["proposal"]] if event.name == "Executed" else event.values["amount"])
        for event in reader.list_events("dao", "Received", "Executed")
    ]
    chart = Chart("Treasury", (build_stairs("treasury", reader.add_up(changes, held), reader.at_us),), "CR")
    drawing = tuple(line for proposal in proposals[: -MAX_SHOWN - 1 : -1] for line in _draw(reader, proposal, total))
    return Story(_build_headline(reader, proposals), fields, (chart,), drawing)


def _list_proposals(reader: ContractReader) -> list[DaoProposal]:
    found = list[DaoProposal]()
    groups = reader.group_events("dao", "proposal")
    delay_s = reader.read("dao", "delay_s")
    for number, (proposed, *later) in groups.items():
        votes = [(event.values["is_yes"], event.values["votes"]) for event in later if event.name == "Voted"]
        yes, no = (sum(count for is_yes, count in votes if is_yes is side) for side in (True, False))
        state = {"Executed": "done", "Cancelled": "cancelled"}.get(later[-1].name if later else "", "")
        end_s = proposed.values["end_s"]
        is_read = not state or number >= len(groups) - MAX_SHOWN
        quorum = reader.read("dao", "proposals", number)[QUORUM] if is_read else 0
        if not state:  # the contract's rules
            is_rejected = yes <= no or yes + no < quorum
            if is_rejected:
                state = "rejected"
            elif reader.time_s < end_s + delay_s:
                state = "waiting"
            else:
                state = "ready"
            state = "voting" if reader.time_s < end_s else state
        until_s = end_s if state == "voting" else end_s + delay_s
        found.append(
            DaoProposal(proposed.values, yes=yes, no=no, voters=len(votes), quorum=quorum, state=state, until_s=until_s)
        )
    return found


def _build_headline(reader: ContractReader, proposals: list[DaoProposal]) -> str:
    return _describe(reader, proposals, reader.list_events("dao", *SENTENCES)[-1])


def iter_milestones(reader: ContractReader) -> Iterator[Milestone]:
    """Yield all but the founders' shares and the votes, which are folded into the result of each proposal."""
    proposals = _list_proposals(reader)
    for event in reader.list_events("dao", *SENTENCES):
        if event.name != "Voted" and event.values.get("sender") != NOBODY:
            key = event.interaction.signed.id, event.name
            yield Milestone(event.time_us, key, partial(_describe, reader, proposals, event))
    for proposal in proposals:
        if proposal.state not in ("voting", "cancelled"):
            key = proposal.values["proposal"], "result"
            yield Milestone(proposal.values["end_s"] * SECOND, key, partial(_describe_result, proposal))


def _describe_result(proposal: DaoProposal) -> str:
    text = f"“{proposal.values['text']}”"
    if not proposal.voters:
        return f"{text} failed because nobody voted."
    votes = f"{plural(proposal.yes, 'vote')} for and {proposal.no} against"
    tally = f"{plural(proposal.voters, 'member')} voted, with {votes}"
    if proposal.yes > proposal.no and proposal.state == "rejected":
        return f"{text} missed the quorum of {proposal.quorum}: {tally}."
    return f"{text} was {'rejected' if proposal.state == 'rejected' else 'accepted'}: {tally}."


def _describe(reader: ContractReader, proposals: list[DaoProposal], event: EmittedEvent) -> str:
    if event.values.get("sender") == NOBODY:
        return reader.fill_template("{receiver} now has {amount} votes; there are no proposals yet.", event)
    if event.name == "Transfer":
        return reader.fill_template(SENTENCES["Transfer"], event)
    proposal = proposals[event.values["proposal"]]
    way = "for" if event.values.get("is_yes") else "against"
    return reader.fill_template(
        SENTENCES[event.name], event, text=proposal.values["text"], yes=proposal.yes, no=proposal.no, way=way
    )


def _draw(reader: ContractReader, proposal: DaoProposal, total: int) -> tuple[Line, ...]:
    """Draw a proposal's title and state, and a bar of its votes with a mark at the quorum."""
    values = proposal.values
    left = f", {reader.format_left(proposal.until_s)}" if proposal.state in ("voting", "waiting") else ""
    amount = values["amount"]
    target = values["target"]
    what = f"{reader.coins(amount)} to {reader.name(target)}" if amount else "its own rules"
    yes, no, mark = (round(BAR * votes / total) for votes in (proposal.yes, proposal.no, proposal.quorum))
    bar = f"{'█' * yes}{'▓' * no}{'░' * (BAR - yes - no)}"
    cells = ((char, CELLS[char]) for char in f"{bar[:mark]}│{bar[mark + 1 :]}")
    return (
        (
            (fit(f"#{values['proposal']} {values['text']}", 30) + " ", "strong"),
            (fit(what, 19), "muted"),
            (f"{proposal.state}{left}", TONES[proposal.state]),
        ),
        (("   ", "text"), *cells, (fit(f" {proposal.yes} yes", 10), "good"), (fit(f"{proposal.no} no", 8), "bad")),
    )
