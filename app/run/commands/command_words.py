"""The one way to say what a command did, from the side of whoever gave it: ``You switched off n03.``

A run doesn't record who gave a command. It is the user if it is in the log, from ``Session.own_from`` on; in a class,
the teacher or a participant. A transaction is its signer's. Anything else is told without a person.
"""

from bisect import bisect_left
from typing import Final

import msgspec

from app.base.formatting import (
    format_coins,
    format_hashes,
    format_span,
    join_names,
    name_simulated,
    plural,
    to_sentence,
)
from app.run.address_holders import Holders
from app.run.blocks.movements import read_transfer
from app.run.commands.caveats import describe_simplification
from app.run.commands.command_sentences import ENDINGS, choose_sentences
from app.run.faults.fault_words import NameNode, describe_fault, is_link, list_locations, name_location, name_nodes
from app.run.payments.action_words import describe_action
from app.run.payments.transaction_view import TransactionView, TransactionViews, find_submission
from app.run.payments.transaction_words import (
    YOU,
    describe_deed,
    describe_difference,
    describe_reason,
    name_inclusion,
    name_own_node,
    number_block,
)
from app.run.reasons import Replaced
from app.run.session import Session
from chain.adversary.behaviours import BEHAVIOURS
from chain.consensus.mining import HashingAgent
from chain.ledger.transaction import decode_transaction, encode_transaction
from chain.network.placement import BRIDGE, HALVES
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.fault_base import read_span
from chain.simulation.planned_payment import Pay, read_planned
from chain.simulation.world import World
from chain.units import Address, Hash, NodeId, TimeUs
from chain.wallet.address import ADDRESS_BYTES

TEACHER: Final = "The teacher"
NOBODY: Final = ""


def describe_recorded(session: Session, index: int, at_us: TimeUs) -> str:
    """Return what the command at a position in the history did. For a transaction, that depends on the moment."""
    world = session.simulation.world
    view = find_transaction(world, index, at_us)
    if view is not None:
        return _describe_transaction(session, index, view)
    return describe_command(world, world.history.commands[index], _find_actor(session, index))


def explain_recorded(session: Session, index: int, at_us: TimeUs) -> str:
    """Return ``describe_recorded``, followed by any simplification that changes the command's effect."""
    world = session.simulation.world
    simplification = describe_simplification(world.history.commands[index], world)
    return f"{describe_recorded(session, index, at_us)} {simplification}".rstrip()


def describe_command(world: World, command: c.Command, who: str = NOBODY) -> str:
    """Return what a command did. ``who`` is ``YOU``, a name or ``NOBODY``."""
    name = name_nodes(world)
    if isinstance(command, c.SubmitTransaction):  # without a moment, nothing is known about its result
        sender = Holders(world).describe(decode_transaction(command.transaction).sender)
        return to_sentence(f"{who or sender} sent a transaction")
    if isinstance(command, c.Heal) and command.fault:
        return _describe_ending(world, command.fault)
    if isinstance(command, c.Partition) and [*map(len, command.groups)] == [world.node_count]:
        command = c.Partition(where="all")
    sentences = choose_sentences(command)
    values = _list_values(world, command, lambda node: "their own node" if name(node) == who else name(node))
    return to_sentence((sentences.done if who else sentences.happened).format_map(values | {"who": who}))


def name_command(world: World, command: c.Command, name: NameNode | None = None, holders: Holders | None = None) -> str:
    """Return a command as a button says it: ``Switch off n03``. ``name`` replaces the names of nodes."""
    if isinstance(command, c.SubmitTransaction):
        action = decode_transaction(command.transaction).transaction.action
        holders = holders or Holders(world)
        if transfer := read_transfer(action):
            return f"Pay {holders.describe(transfer.recipient)} tokens"
        phrase = describe_action(action, holders)
        coins = format_coins(action.amount, world.setup.ledger) if action.get_payments() else ""
        return f"{phrase.verb.capitalize()} {phrase.object} {coins}".rstrip()
    if isinstance(command, c.Heal) and command.fault:
        return f"End fault {command.fault}"
    return choose_sentences(command).order.format_map(_list_values(world, command, name or name_nodes(world)))


def find_transaction(world: World, index: int, at_us: TimeUs) -> TransactionView | None:
    """Return the transaction that the command at a position in the history has submitted, as its node sees it."""
    records = world.history.records
    if not isinstance(world.history.commands[index], c.SubmitTransaction) or index + 1 == len(records):
        return None
    submission = find_submission(world, Hash(records[index + 1].subject), at_us)
    return None if submission is None else TransactionViews(world, at_us, submission.origin).get(submission)


# Who -------------------------------------------------------------------------------------------------------------


def _is_class(session: Session) -> bool:
    return bool(session.simulation.world.tables.owners or session.tag.class_id)


def _is_given_here(session: Session, index: int) -> bool:
    """Return whether a command comes from this session, rather than from the scenario or from what was opened."""
    history = session.simulation.history
    log = session.simulation.log
    time_us = history.records[index].time_us
    start, stop = (bisect_left(log, bound_us, key=lambda entry: entry.time_us) for bound_us in (time_us, time_us + 1))
    return any(entry.command == history.commands[index] for entry in log[max(start, session.own_from) : stop])


def _find_actor(session: Session, index: int) -> str:
    if not _is_given_here(session, index):
        return NOBODY
    if not _is_class(session):
        return YOU
    world = session.simulation.world
    is_released = world.setup.rules_version < 6  # a student's block had no template yet
    match world.history.commands[index]:
        case c.MineBlock(node, template) if node in world.tables.owners and (template is not None or is_released):
            return name_nodes(world)(node)
        case c.TurnByzantine(node) if node in world.tables.owners:  # by its participant or by the teacher
            return NOBODY
        case c.RequestCoins():  # also by the server, for those who join
            return NOBODY
        case c.LocalFault(team=team) if team:
            return NOBODY
    return TEACHER


def _find_learner(session: Session) -> Address | None:
    """Return the account with which lessons and ``tell`` sign for the user."""
    people = get_people(session.simulation.world)
    return people[-1].address if people and not _is_class(session) else None


def _name_signer(session: Session, index: int, sender: Address) -> str:
    """Return what to call a transaction's sender if it is the user; otherwise nothing."""
    if _is_class(session):
        return ""
    is_learner = sender == _find_learner(session)
    if not _is_given_here(session, index):
        return "Your account" if is_learner and session.is_lesson else ""
    world = session.simulation.world
    if session.is_lesson:  # it also signs with keys of its own, which never ask the faucet
        requests = (command for command in world.history.commands.values() if isinstance(command, c.RequestCoins))
        is_wallet = any(request.address == sender for request in requests)
    else:
        is_wallet = True
    return YOU if is_learner or (is_wallet and Holders(world).get(sender) is None) else ""


# What ------------------------------------------------------------------------------------------------------------


def _describe_transaction(session: Session, index: int, view: TransactionView) -> str:
    world = session.simulation.world
    learner = _find_learner(session) if session.is_lesson else None
    holders = Holders(world, {learner: "you"} if learner else {})
    who = _name_signer(session, index, view.sender)
    is_yours = bool(who)
    sentences = [to_sentence(describe_deed(view, holders, who))]
    if left := view.left_block:
        node = name_own_node(view, is_yours=is_yours)
        sentences.append(f"It was in block {number_block(view, left)}, but {node} has abandoned that block.")
    if view.block is None:
        sentences.append(describe_difference(view, is_yours=is_yours))
    elif not view.has_failed or view.side or left:
        sentences.append(f"It is in block {name_inclusion(view, is_yours=is_yours)}.")
    sentences.append(_describe_trouble(world, view))
    if is_yours:
        sentences.append(_name_other_sender(world, view))
    return " ".join(filter(None, sentences))


def _name_other_sender(world: World, view: TransactionView) -> str:
    """Return who has replaced a payment, unless a command did. ``you`` is a person who goes on paying by themselves."""
    if not isinstance(view.ending, Replaced) or view.ending.rival is None:
        return ""
    rival = world.transactions.get(view.ending.rival)
    if rival is None or view.sender not in (person.address for person in get_people(world)):
        return ""
    if c.SubmitTransaction(rival.origin, encode_transaction(rival.signed)) in world.history.commands.values():
        return ""
    person = Holders(world).describe(view.sender)
    node = name_nodes(world)(rival.origin)
    return f"You share this account with {person}, a simulated person, who sent that transaction through {node}."


def _describe_trouble(world: World, view: TransactionView) -> str:
    if view.receipt is None:
        return describe_reason(view.trouble, world)
    gas = view.receipt.gas_used
    if view.has_failed and gas == view.signed.transaction.gas_limit:
        limit = world.setup.ledger.gas_limit
        return f"It used all of its {gas} gas, and only the fee was paid. The block gas limit is {limit}."
    return describe_reason(view.ending, world)


def _describe_ending(world: World, number: int) -> str:
    """Return what the end of a fault has restored, unless another fault of its kind may still prevent that."""
    name = name_nodes(world)
    ended = world.faults[number - 1]
    fault = ended.command
    for other in world.faults if type(fault) in ENDINGS else ():
        is_alike = ENDINGS.get(type(other.command)) == ENDINGS[type(fault)]
        overlaps = isinstance(fault, c.Partition) or not ended.nodes or {*ended.nodes} & {*other.nodes}
        if is_alike and overlaps and other.since_us < ended.until_us < other.until_us:
            return (
                f"One fault has ended, but another is still active. {to_sentence(describe_fault(other.command, name))}"
            )
    if isinstance(fault, c.Partition) and is_link(fault.where):
        return to_sentence(f"{name_location(fault.where, name)} are open again")
    is_anyone_on = any(world.network.links.is_online(node, ended.until_us) for node in ended.nodes)
    if isinstance(fault, c.Partition) and ended.nodes and not is_anyone_on:
        return "The split has ended, but {where} {is} switched off.".format_map(_list_values(world, fault, name))
    if type(fault) not in ENDINGS:
        return to_sentence(describe_fault(fault, name, is_over=True))
    values = _list_values(world, fault, name)
    if fault.get_where().lower() == "minority":  # "fewer than half are running again" would say that most are not
        values["where"] = "the nodes in the minority"
    return to_sentence(ENDINGS[type(fault)].format_map(values))


def _list_values(world: World, command: c.Command, name: NameNode) -> dict[str, object]:
    """Return the placeholders of a command's sentences."""
    fields = msgspec.structs.asdict(command)
    values = fields | _format_quantity(world, command)
    values |= {key: name(fields[key]) for key in ("node", "other") if key in fields}
    for key in fields.keys() & {"senders", "receivers"}:
        values[key] = "all nodes" if len(fields[key]) == world.node_count else join_names([*map(name, fields[key])])
    if "node" in fields:
        values["number"] = name_simulated(world, fields["node"])
    if "amount" in fields:
        values["coins"] = format_coins(fields["amount"], world.setup.ledger)
    address = fields.get("address", fields.get("account"))
    if isinstance(address, bytes):  # a button's command has not been checked yet
        values["account"] = Holders(world).describe(Address(address)) if len(address) == ADDRESS_BYTES else "nobody"
    if isinstance(command, c.Fault):
        where = command.get_where()
        is_plural = where.lower() in (*HALVES, BRIDGE) or len(list_locations(where, name)) > 1
        values["where"] = name_location(where, name)
        values["is"] = "are" if is_plural else "is"
        values["was"] = "were" if is_plural else "was"
        values["effect"] = to_sentence(describe_fault(command, name))
    return values


def _format_quantity(world: World, command: c.Command) -> dict[str, object]:
    """Return the placeholder that is particular to a kind of command, if it has one."""
    match command:
        case Pay(payer=payer):
            transfer = read_planned(world, command)
            holders = Holders(world)
            return {
                "payer": holders.describe(get_people(world)[payer].address),
                "account": holders.describe(transfer.recipient),
                "coins": format_coins(transfer.amount, world.setup.ledger),
            }
        case c.MineBlock(node):
            return {"mine": "mine" if world.consensus.find(HashingAgent, NodeId(node)) else "propose"}
        case c.SetLag(extra_us=span_us) | c.SetLinkLag(extra_us=span_us):
            return {"span": format_span(span_us)}
        case c.HoldMessages(span_us=span_us, release_us=release_us):
            limit = "" if span_us == release_us else f", but only those sent in the first {format_span(span_us)}"
            return {"period": f"for {format_span(release_us)}{limit}"}
        case c.Lag(by=span):
            return {"span": format_span(read_span(span))}
        case c.ClockSkew(by=span):
            return {"span": format_span(abs(read_span(span))), "way": "back" if read_span(span) < 0 else "forward"}
        case c.SetHashRate(hash_rate_per_s=rate):
            return {"hashes": format_hashes(rate)}
        case c.SetTraffic(per_1000_s):
            return {"rate": _format_rate(per_1000_s / 1000)}
        case c.Traffic(per_s=per_s):
            return {"rate": _format_rate(per_s)}
        case c.TurnByzantine(behaviour=behaviour) if behaviour in BEHAVIOURS:
            return {"habit": BEHAVIOURS[behaviour].summary}
        case c.PlayWarGame(teams):
            return {"teams": plural(teams, "team")}
        case c.Reorg(depth=depth):
            return {"blocks": "block" if depth == 1 else f"{depth} blocks"}
    return {}


def _format_rate(per_s: float) -> str:
    return "one payment a second" if per_s == 1 else f"{per_s:g} payments a second"
