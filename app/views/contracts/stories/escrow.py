"""Escrow: the state of each deal, and where the money is."""

from typing import Any, Final, NamedTuple

from app.base.formatting import format_count, plural
from app.base.models import Line, NamedValue, Tone
from app.base.text import fit
from app.views.contracts.picture import WIDTH
from app.views.contracts.reader import ContractReader, EmittedEvent, Story
from chain.contracts.library import load_artifact
from chain.ledger.actions import Call

OPENING: Final = "The arbiter is deploying the escrow contract."
CAVEAT: Final = "The chain can't know whether the goods arrived: someone has to confirm it."
MAX_ROWS: Final = 18
STATES: Final[dict[str, Tone]] = {"on offer": "pending", "under way": "accent", "disputed": "warning"}
"""States of open deals, with their tones."""
GLYPHS: Final = {"on offer": "◌", "under way": "▶", "disputed": "◆"}
ENDS: Final = {"cancel": "cancelled", "release": "released", "give_back": "given back", "decide": "divided"}
"""Outcome of a deal by the function that closed it; any other means that a deadline passed."""
SENTENCES: Final = {
    "on offer": "{buyer} deposited {amount:coins} for a deal with {seller}, who has yet to accept it.",
    "under way": "{seller} accepted deal #{deal}; the contract holds the {amount:coins}.",
    "disputed": "{who} disputes deal #{deal}: the arbiter will divide the {amount:coins}.",
    "released": "{buyer} confirmed deal #{deal}: {seller} gets the {amount:coins}.",
    "given back": "{seller} cancelled deal #{deal}: {buyer} gets the {amount:coins} back.",
    "cancelled": "{seller} had not accepted the deal, so {buyer} took the {amount:coins} back.",
    "divided": "The arbiter settled deal #{deal}: {to_seller:coins} for {seller}, {to_buyer:coins} back to {buyer}.",
    "expired": "{buyer} did not respond before the deadline, so {seller} gets the {amount:coins}.",
    "undecided": "The arbiter did not decide in time, so {buyer} gets the {amount:coins} back.",
}


class Deal(NamedTuple):
    """A deal with its state."""

    values: dict[str, Any]
    """Values of its first and latest events."""
    state: str


def build_story(reader: ContractReader) -> Story:
    deals = [
        Deal(events[0].values | events[-1].values, _get_state(events[-1]))
        for events in reader.group_events("escrow", "deal").values()
    ]
    sums = {state: sum(deal.values["amount"] for deal in deals if deal.state == state) for state in STATES}
    closed = [deal.values for deal in deals if deal.state not in STATES]
    fetched = reader.sum_up("escrow", "Withdrawn")
    owed = sum(deal["amount"] for deal in closed) - fetched
    state_fields = [
        NamedValue(
            state,
            state,
            reader.coins(sums[state]),
            tone,
            note=plural(sum(deal.state == state for deal in deals), "deal"),
        )
        for state, tone in STATES.items()
    ]
    fields = (
        NamedValue(
            "held", "total held", reader.coins(reader.get_coins("escrow")), "strong", note="offers + open + owed"
        ),
        *state_fields,
        NamedValue("owed", "owed", reader.coins(owed), "good", note="not yet withdrawn"),
        NamedValue("closed", "closed", plural(len(closed), "deal"), note=f"{reader.coins(fetched)} withdrawn"),
        NamedValue("sellers", "to sellers", reader.coins(sum(deal["to_seller"] for deal in closed))),
        NamedValue("buyers", "back to buyers", reader.coins(sum(deal["to_buyer"] for deal in closed))),
    )
    bar = _build_bar([*((sums[state], state, tone) for state, tone in STATES.items()), (owed, "owed", "good")])
    rows = [_build_row(reader, deal) for deal in deals[: -MAX_ROWS - 1 : -1]]
    return Story(_build_headline(reader, deals), fields, drawing=(bar, (("", "text"),), *rows) if deals else ())


def _get_state(last: EmittedEvent) -> str:
    if last.name != "Closed":
        return {"Offered": "on offer", "Accepted": "under way"}.get(last.name, "disputed")
    action = last.interaction.signed.transaction.action
    function = load_artifact("escrow").abi.find_function(action.data) if isinstance(action, Call) else None
    if function is not None and function.name in ENDS:
        return ENDS[function.name]
    return "expired" if last.values["to_seller"] else "undecided"


def _build_headline(reader: ContractReader, deals: list[Deal]) -> str:
    last = reader.find_last("escrow")
    if last is None:
        return "The escrow is open; there are no deals yet."
    if last.name == "Withdrawn":
        return reader.fill_template("{who} withdrew the {amount:coins} that the contract owed them.", last)
    deal = deals[last.values["deal"]]
    return reader.fill_template(SENTENCES[deal.state], last, **deal.values)


def _build_bar(parts: list[tuple[int, str, Tone]]) -> Line:
    """Draw a bar of the money held, divided by state."""
    total = sum(amount for amount, _, _ in parts)
    width = WIDTH - 12
    if not total:
        return (("in the contract  nothing", "muted"),)
    cells = ((max(1, width * amount // total), name, tone) for amount, name, tone in parts if amount)
    bar = ((f"█{name if count > len(name) + 1 else '':█<{count - 1}}", tone) for count, name, tone in cells)
    return (("contract  ", "muted"), *bar)


def _build_row(reader: ContractReader, deal: Deal) -> Line:
    values = deal.values
    state = deal.state
    people = f"{reader.name(values['buyer'])} → {reader.name(values['seller'])}"
    start = f"#{format_count(values['deal']):<5}{fit(people, 24)}{reader.coins(values['amount']):>10}  "
    if state in STATES:
        left = reader.format_left(values["deadline_s"], "past its deadline")
        return (start, "text"), (f"{GLYPHS[state]} {state:<11}", STATES[state]), (left, "muted")
    end = f"{reader.coins(values['to_seller'])} : {reader.coins(values['to_buyer'])}" if state == "divided" else ""
    return (start, "muted"), (f"✓ {state:<11}", "good" if state == "released" else "muted"), (end, "muted")
