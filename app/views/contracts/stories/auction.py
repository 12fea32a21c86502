"""Auctions: the open auction's price over time, and the sealed bids as envelopes."""

from collections.abc import Iterator
from functools import partial
from itertools import pairwise
from typing import Final

from app.base.formatting import plural
from app.base.models import Line, NamedValue, Tone
from app.base.text import fit
from app.run.address_fields import build_phrase_field
from app.run.address_holders import Holders
from app.views.contracts.picture import draw_bar
from app.views.contracts.reader import Chart, ContractReader, EmittedEvent, Milestone, Story, build_stairs
from chain.units import COIN, SECOND

OPENING: Final = "The registrar is deploying deeds (NFTs) and two kinds of auction."
CAVEAT: Final = "The chain can't know whether a deed represents a real asset."
PHASES: Final = ("bids are sealed", "bids are opened", "to be settled", "settled")
BAR: Final = 16
SENTENCES: Final = {
    "Started": "{seller} puts “{text}” up for {how} bidding.",
    "Settled": "{winner} wins “{text}” for {price:coins}.",
    "Bid": "{bidder} bids {amount:coins} in the open auction; others have at least five minutes to bid higher.",
    "Committed": "{bidder} submits a sealed bid with a deposit of {deposit:coins}.",
    "Revealed": "{bidder} reveals a bid of {amount:coins}.",
    "Forfeited": "{bidder} did not reveal their bid and so forfeits their deposit to the seller.",
}


def build_story(reader: ContractReader) -> Story:
    offered, sealed = (
        next(reversed(reader.group_events(label, "auction").values()), []) for label in ("auction", "sealed_auction")
    )
    fields = (*_build_open_fields(reader, offered), *_build_sealed_fields(reader, sealed))
    charts = (_build_chart(reader, offered),) if offered else ()
    return Story(_build_headline(reader), fields, charts, _draw_envelopes(reader, sealed) if sealed else ())


def _get_text(reader: ContractReader, deed: int) -> str:
    return str(reader.read("deed", "tokenURI", deed))


def _build_headline(reader: ContractReader) -> str:
    last = reader.find_last("auction", "sealed_auction", names=SENTENCES)
    if last is None:
        return "The auctions are open; nothing is for sale yet."
    return _describe(reader, last)


def _describe(reader: ContractReader, event: EmittedEvent) -> str:
    started = reader.group_events(event.label, "auction")[event.values["auction"]][0].values
    text = _get_text(reader, started["deed"])
    if event.name == "Settled" and not event.values["price"] and event.values["winner"] == started["seller"]:
        return reader.fill_template("“{text}” did not sell and goes back to {winner}.", event, text=text)
    how = "open" if event.label == "auction" else "sealed"
    return reader.fill_template(SENTENCES[event.name], event, text=text, how=how)


def iter_milestones(reader: ContractReader) -> Iterator[Milestone]:
    """Yield the start and the end of each auction. Its bids are folded into the end."""
    for label in ("auction", "sealed_auction"):
        for events in reader.group_events(label, "auction").values():
            for event in events:
                key = event.interaction.signed.id, event.name
                if event.name == "Started":
                    yield Milestone(event.time_us, key, partial(_describe, reader, event))
                elif event.name == "Settled":
                    yield Milestone(event.time_us, key, partial(_describe_outcome, reader, event, events))


def _describe_outcome(reader: ContractReader, settled: EmittedEvent, events: list[EmittedEvent]) -> str:
    bids, sealed, revealed = (
        [event.values for event in events if event.name == name] for name in ("Bid", "Committed", "Revealed")
    )
    sentences = [_describe(reader, settled)]
    if bids:
        bidders = plural(len({bid["bidder"] for bid in bids}), "bidder")
        sentences.append(
            f"{bidders} made {plural(len(bids), 'open bid')}, starting at {reader.coins(bids[0]['amount'])}."
        )
    if revealed:
        highest = reader.coins(max(bid["amount"] for bid in revealed))
        sentences.append(f"The highest of {plural(len(revealed), 'revealed bid')} was {highest}.")
    if hidden := len(sealed) - len(revealed):
        sentences.append(f"{plural(hidden, 'bid')} stayed sealed. Deposits for unrevealed bids are forfeited.")
    return " ".join(sentences)


# Open auction -------------------------------------------------------------------------------------------------------


def _build_open_fields(reader: ContractReader, events: list[EmittedEvent]) -> tuple[NamedValue, ...]:
    if not events:
        return (NamedValue("open", "open auction", "no auction yet", "muted"),)
    started = events[0].values
    bids = [event.values for event in events if event.name == "Bid"]

    def describe_leader(holders: Holders) -> str:
        return f"{holders.describe(bids[-1]['bidder'])}, {reader.coins(bids[-1]['amount'])}" if bids else "no bids yet"

    is_sold = events[-1].name == "Settled"
    left = "sold" if is_sold else reader.format_left((bids or [started])[-1]["end_s"], "to be settled")
    owed = sum(reader.read("auction", "owed", signer.address) for signer in reader.application.signers)
    return (
        NamedValue("open", "open auction", _get_text(reader, started["deed"]), "strong"),
        build_phrase_field("leader", "leads", describe_leader, reader.holders, "accent", note=f"{len(bids)} bids"),
        NamedValue(
            "least",
            "next bid",
            reader.coins(reader.read("auction", "get_least_bid", started["auction"])),
            note="5 % more",
        ),
        NamedValue(
            "left",
            "time",
            left,
            "good" if is_sold else "pending",
            note="each bid extends it" if bids else "",
        ),
        NamedValue("owed", "owed", reader.coins(owed), note="to losing bidders"),
    )


def _build_chart(reader: ContractReader, events: list[EmittedEvent]) -> Chart:
    prices = [(events[0].time_us, events[0].values["minimum"] / COIN)]
    prices += [(event.time_us, event.values["amount"] / COIN) for event in events if event.name == "Bid"]
    return Chart("Open auction price", (build_stairs("highest bid", prices, reader.time_us),), "CR")


# Sealed -------------------------------------------------------------------------------------------------------------


def _find_phase(reader: ContractReader, events: list[EmittedEvent]) -> tuple[int, list[int]]:
    """Return the phase, and the start of bidding, the start of revealing and the end of revealing, in seconds."""
    bounds_s = [events[0].time_us // SECOND, events[0].values["commit_end_s"], events[0].values["reveal_end_s"]]
    return 3 if events[-1].name == "Settled" else sum(reader.time_s >= bound_s for bound_s in bounds_s[1:]), bounds_s


def _build_sealed_fields(reader: ContractReader, events: list[EmittedEvent]) -> tuple[NamedValue, ...]:
    if not events:
        return (NamedValue("sealed", "sealed", "no auction yet", "muted"),)
    phase, bounds_s = _find_phase(reader, events)
    left = reader.format_left(bounds_s[phase + 1]) if phase < 2 else ""
    return (
        NamedValue("sealed", "sealed", _get_text(reader, events[0].values["deed"]), "strong"),
        NamedValue("phase", "phase", PHASES[phase], "good" if phase == 3 else "pending", note=left),
    )


def _draw_envelopes(reader: ContractReader, events: list[EmittedEvent]) -> tuple[Line, ...]:
    """Draw the phases as bars, and an envelope per bidder: sealed, revealed or forfeited."""
    phase, bounds_s = _find_phase(reader, events)
    parts = [(reader.time_us / SECOND - start) / (end - start) for start, end in pairwise(bounds_s)]
    lines: list[Line] = [
        tuple(
            (f"{PHASES[index]} {draw_bar(part, BAR)}  ", "accent" if phase == index else "muted")
            for index, part in enumerate(parts)
        )
    ]
    revealed = {event.values["bidder"]: event.values["amount"] for event in events if event.name == "Revealed"}
    forfeited = [event.values["bidder"] for event in events if event.name == "Forfeited"]
    ranking = sorted(revealed.values(), reverse=True)
    for commitment in (event.values for event in events if event.name == "Committed"):
        bidder = commitment["bidder"]
        amount = revealed.get(commitment["bidder"])
        start = f"{fit(reader.name(bidder), 11)} deposit {reader.coins(commitment['deposit']):>9}  "
        envelope: tuple[str, Tone] = ("[▒▒ sealed ▒▒]", "pending")
        if amount is not None:
            if amount == ranking[0]:
                rank = "highest"
            elif amount == ranking[1]:
                rank = "second"
            else:
                rank = ""
            envelope = f"└╴{reader.coins(amount):>9} ╶┘  {rank}", "good" if rank == "highest" else "text"
        elif bidder in forfeited:
            envelope = "[ forfeited  ]  not revealed", "bad"
        lines.append(((start, "text"), envelope))
    if phase == 3:
        end = events[-1]
        highest = revealed.get(events[-1].values["winner"])
        basis = "the runner-up bid" if end.values["price"] in ranking[1:2] else "the reserve"
        won = f"{{winner}} bid {reader.coins(highest or 0)} and pays {basis}, {{price:coins}}"
        lines.append(
            ((reader.fill_template(won if highest is not None else "No bid reached the reserve", end), "good"),)
        )
    return tuple(lines)
