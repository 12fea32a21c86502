"""Turns a run into a scenario: its setup and events, and the faults and payments that were made by hand.

The result is a similar run, not a replay. Signed bytes and the addresses of simulated accounts depend on the seed, so
commands that have them are left out and counted. Nothing here reads the wallet's labels or the address book.
"""

from collections import Counter
from collections.abc import Collection, Sequence
from decimal import Decimal
from math import ceil
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_count, plural
from app.run.commands.command_counts import join_parts
from app.run.differences import read_setup
from app.run.faults.fault_words import is_link
from app.run.payments.planned import PlannedPayments
from app.run.saves.starting import forget_chain, list_scenarios
from app.run.scenario_writing import explain_you, write_scenario, write_span
from chain.consortium import merge_public_table
from chain.network.parameters import NetworkParameters
from chain.network.placement import SLUGS, build_places
from chain.scenario import EventParameters, Scenario
from chain.simulation import commands as c
from chain.simulation.planned_payment import LAST_PERSON, Pay
from chain.simulation.simulation import Simulation
from chain.units import COIN_DECIMALS, COIN_SYMBOL, MINUTE, Address, Span, format_amount, parse_span

MAX_SAVINGS_COINS: Final = 1_000_000
MAX_PINNED_NODES: Final = 200
"""The links and regions of larger networks aren't written out: the file would no longer be short."""
_ON_LINKS: Final = (c.CutLink, c.OpenLink, c.SetLinkLag)
_CARRIED: Final = (
    *(c.Fault, c.Heal, c.StopNode, c.StartNode, c.CutNode, c.ReconnectNode, c.SetLag, *_ON_LINKS, c.HoldMessages),
    *(c.MineBlock, c.SetHashRate, c.ProposeSigner, c.WithdrawProposal, c.DepositStake, c.ExitValidator),
    *(c.TurnByzantine, c.StartTwin, c.DoubleSpend, c.Reorg, c.Redraw, c.SetTraffic, c.GrantAccess, c.RevokeAccess),
)
"""A new command is left out until it is listed here, since it may hold something private."""
_NOUNS: Final[dict[type[c.Command], str]] = {
    c.RequestCoins: "faucet request",
    c.SetPayee: "change of who gets mining rewards",
    c.PublishContract: "contract source",
    c.SharePayload: "confidential message",
    c.GrantSending: "change of an account's rights",
    c.RevokeSending: "change of an account's rights",
    c.PlayWarGame: "war game command",
}


class Capture(NamedTuple):
    """A run as a scenario."""

    scenario: Scenario
    left_out: str
    """A sentence."""
    notes: list[str]
    """Sentences on what had to be changed in the setup."""

    def write(self) -> str:
        """Return the text of the file."""
        return write_scenario(self.scenario, "\n".join([self.left_out, *self.notes]))


def capture_scenario(run: Simulation, own: Collection[Address] = (), captions: int = 0) -> Capture:
    """Return a run so far as a scenario. ``own`` are the user's accounts."""
    payments = PlannedPayments(run, own)
    left_out = payments.left_out + Counter(caption=captions)
    left_out["participant"] = len({entry.command.address for entry in run.log if isinstance(entry.command, c.TakeNode)})
    by_hand: list[EventParameters] = []
    for position, entry in enumerate(run.log):
        if isinstance(entry.command, c.SubmitTransaction):
            by_hand += [EventParameters(Span(entry.time_us), pay) for pay in payments.by_position.get(position, ())]
        elif noun := _name_left_out(entry.command):
            left_out[noun] += 1
        elif not isinstance(entry.command, c.TakeNode | c.LeaveNode):
            by_hand.append(_build_event(run, entry))
    notes: list[str] = []
    scenario = _pin_network(run, _read_own_setup(run), by_hand, notes)
    scenario = _add_events(run, scenario, by_hand)
    paid = [event.command for event in by_hand if isinstance(event.command, Pay)]
    if any(LAST_PERSON in (payment.payer, payment.to) for payment in paid):
        scenario = _keep_you_apart(scenario, notes)
        notes.append(explain_you(scenario))
    scenario = _raise_savings(scenario, paid, notes)
    return Capture(scenario, _describe_left_out(+left_out), notes)


def _describe_left_out(counts: Counter[str]) -> str:
    parts = [plural(count, noun, _get_plural(noun)) for noun, count in counts.items()]
    return f"Left out: {join_parts(parts)}." if parts else "No fault or payment was left out."


def _get_plural(noun: str) -> str:
    head, of, rest = noun.partition(" of ")
    return f"{head}s{of}{rest}"


# Events ----------------------------------------------------------------------------------------------------------


def _name_left_out(command: c.Command) -> str:
    """Return what a command is counted as, if a scenario can't have it."""
    match command:
        case c.TakeNode() | c.LeaveNode():
            return ""  # each participant is counted once
        case c.MineBlock(template=template) if template is not None:
            return "block of a participant"
        case c.TurnByzantine(accounts=accounts) if accounts:
            return "sanctions list"
        case c.Reorg(transactions=transactions) if transactions:
            return "other command"
    return "" if isinstance(command, _CARRIED) else _NOUNS.get(type(command), "other command")


def _build_event(run: Simulation, entry: c.CommandEntry) -> EventParameters:
    command = entry.command
    amount = ""
    if isinstance(command, c.LocalFault):
        command = replace(command, team=0)
    if isinstance(command, c.DoubleSpend):
        command = replace(command, account=b"")
    if isinstance(command, c.DoubleSpend | c.DepositStake) and run.world.setup.ledger.decimals == COIN_DECIMALS:
        amount = f"{format_amount(command.amount)} {COIN_SYMBOL}" if command.amount > 0 else ""
    return EventParameters(Span(entry.time_us), command, amount)


def _add_events(run: Simulation, scenario: Scenario, by_hand: Sequence[EventParameters]) -> Scenario:
    events = [*scenario.event]
    for event in by_hand:
        if not _end_by_duration(run, events, event):
            events.append(event)
    times_us = {event.at for event in events[len(scenario.event) :]}
    events = sorted((_end_before(event, times_us) for event in events), key=lambda event: event.at)
    last_us = max((event.at for event in by_hand), default=-1)
    until = scenario.until if last_us < scenario.until else Span((last_us // MINUTE + 2) * MINUTE)
    return replace(scenario, event=tuple(events), until=until)


def _end_by_duration(run: Simulation, events: list[EventParameters], healing: EventParameters) -> bool:
    """If an event ends one fault, give that fault a duration instead. Return whether that was possible.

    A fault's number changes if another protocol refuses an earlier one.
    """
    if not isinstance(healing.command, c.Heal) or not healing.command.fault:
        return False
    fault = run.world.faults[healing.command.fault - 1]
    begun = replace(fault.command, team=0) if isinstance(fault.command, c.LocalFault) else fault.command
    for position, event in enumerate(events):
        if int(event.at) == fault.since_us and event.command in (fault.command, begun):
            events[position] = _set_duration(event, healing.at - event.at)
            return True
    return False  # a double spend began it


def _end_before(event: EventParameters, times_us: Collection[int]) -> EventParameters:
    """Within a microsecond, a scenario's events precede the end of a fault, whereas those by hand followed it."""
    if not isinstance(event.command, c.PassingFault) or not event.command.duration:
        return event
    duration_us = parse_span(event.command.duration)
    return _set_duration(event, duration_us - 1) if event.at + duration_us in times_us else event


def _set_duration(event: EventParameters, duration_us: int) -> EventParameters:
    return replace(event, command=replace(event.command, duration=write_span(max(1, duration_us))))


# The setup -------------------------------------------------------------------------------------------------------


def _read_own_setup(run: Simulation) -> Scenario:
    scenario = read_setup(run)
    for seed in (scenario.seed, run.seed):
        scenario = forget_chain(scenario, seed)
    if scenario.name in list_scenarios():  # their texts are about another story
        scenario = replace(scenario, title="", description="")
    public = merge_public_table(scenario.public, run.rules_version)
    if scenario.access.kind == "hybrid" and public != merge_public_table(scenario.public):
        scenario = replace(scenario, public=public)
    return replace(scenario, seed=run.seed)


def _pin_network(run: Simulation, scenario: Scenario, by_hand: Sequence[EventParameters], notes: list[str]) -> Scenario:
    """Write out the links and regions if faults name some, since another seed may not draw those."""
    network = scenario.network
    locations = [getattr(event.command, "where", "") for event in by_hand]
    names_links = any(map(is_link, locations)) or any(isinstance(event.command, _ON_LINKS) for event in by_hand)
    needs_links = names_links and network.topology in ("random", "regular", "small-world")
    needs_regions = any(map(_names_region, locations)) and not network.regions
    if network.nodes > MAX_PINNED_NODES:
        if needs_links:
            notes.append("With another seed, the links that the events name may not exist.")
        return scenario
    usual = NetworkParameters()
    if needs_regions:
        regions = tuple(location.region for location in build_places(network, run.seed))
        network = replace(network, regions=regions, shares=usual.shares)
    if needs_links:
        network = replace(network, topology="explicit", edges=run.world.network.topology.links)
        network = replace(network, degree=usual.degree, degrees="", rewire_per_mille=usual.rewire_per_mille)
        notes.append("The links are listed, so that any seed has those that the events name.")
    return replace(scenario, network=network)


def _names_region(where: str) -> bool:
    words = set(where.lower().replace("-", " ").replace(",", " ").split())
    return any(region.lower() in words or slug.split("-")[-1] in words for slug, region in SLUGS.items())


def _keep_you_apart(scenario: Scenario, notes: list[str]) -> Scenario:
    """Add a person for the wallet if the last one, who would be ``you``, has a part of their own."""
    traffic = scenario.traffic
    last = traffic.people - 1
    is_named = any(traffic.names[last:])
    if not is_named and all(last not in _list_people(event.command) for event in scenario.event):
        return scenario
    notes.append("One person was added to stand for your wallet.")
    return replace(scenario, traffic=replace(traffic, people=traffic.people + 1))


def _list_people(command: c.Command) -> tuple[int | str, ...]:
    if isinstance(command, c.DoubleSpend):
        return command.node, command.victim
    return (command.payer, command.to) if isinstance(command, Pay) else ()


def _raise_savings(scenario: Scenario, paid: Sequence[Pay], notes: list[str]) -> Scenario:
    """Give everyone what ``you`` spend, since the faucet's coins and mining rewards are missing."""
    if all(payment.payer != LAST_PERSON for payment in paid):
        return scenario
    commands = (event.command for event in scenario.event)
    amounts = [Decimal(pay.coins) for pay in commands if isinstance(pay, Pay) and pay.payer == LAST_PERSON]
    spent = ceil(sum(amounts)) + len(amounts)  # a coin for each fee
    traffic = scenario.traffic
    reserve = 20 * traffic.amount_mean_coins if traffic.rate_per_s else 0  # the last person also pays at random
    savings = min(spent + reserve, MAX_SAVINGS_COINS)
    if spent > MAX_SAVINGS_COINS:
        notes.append(f"Nobody can start with more than {format_count(savings)} coins, so some payments may be refused.")
    if savings <= traffic.savings_coins:
        return scenario
    notes.append(f"Everyone starts with {format_count(savings)} coins, to cover your payments.")
    return replace(scenario, traffic=replace(traffic, savings_coins=savings))
