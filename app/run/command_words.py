"""Short descriptions of commands and faults."""

import re
from collections.abc import Callable
from typing import Any, Final

from app.formatting import FULL_CELLS, format_coins, format_hashes, format_span, name_node
from chain.adversary.behaviours import BEHAVIOURS
from chain.simulation import commands as c
from chain.simulation.world import World

WAYS: Final = {name: behaviour.summary for name, behaviour in BEHAVIOURS.items()}
"""Descriptions of Byzantine behaviours."""
_WORDS: Final[dict[type[Any], Callable[[Any], str]]] = {
    c.SubmitTransaction: lambda _: "received a transaction",
    c.TakeNode: lambda command: f"now run by {command.name}",
    c.LeaveNode: lambda _: "no longer run by a person",
    c.MineBlock: lambda _: "told to propose a block now",
    c.StopNode: lambda _: "switched off",
    c.StartNode: lambda _: "switched on",
    c.CutNode: lambda _: "all links cut",
    c.ReconnectNode: lambda _: "all links reopened",
    c.Heal: lambda _: "every link is open again",
    c.SetLag: lambda command: (
        f"delayed by {format_span(command.extra_us)}" if command.extra_us else "no longer delayed"
    ),
    c.SetHashRate: lambda command: f"now tries {format_hashes(command.hash_rate_per_s)} per second",
    c.ExitValidator: lambda _: "asks to leave",
    c.TurnByzantine: lambda command: (
        "obeys a sanctions list" if command.accounts else describe_behaviour(command.behaviour)
    ),
    c.DoubleSpend: lambda _: "pays for goods and tries to reverse the payment",
    c.Redraw: lambda _: "from here on, random events differ",
    c.SetTraffic: lambda command: f"people now pay each other {command.per_1000_s / 1000:g} times a second",
    c.GrantAccess: lambda command: f"was granted the right to {command.right}",
    c.RevokeAccess: lambda command: f"lost the right to {command.right}",
    c.GrantSending: lambda _: "an account may now send",
    c.RevokeSending: lambda _: "an account may no longer send",
    c.SharePayload: lambda _: "shared with members",
    c.Reorg: lambda command: f"replaces the last {command.depth} blocks",
    c.SetBalance: lambda _: "an account's balance was changed",
    c.SetAccount: lambda _: "an account's balance, nonce, code or storage was changed",
    c.SetNextBlock: lambda _: "the next block's parameters were set",
    c.DropTransactions: lambda _: "pending transactions were dropped",
    c.PublishContract: lambda _: "published the source of a contract",
    c.PlayWarGame: lambda command: (
        f"{command.teams} teams play a war game" if command.teams else "the war game is over"
    ),
}
_BETWEEN_NODES: Final[dict[type[Any], Callable[[Any, str], str]]] = {
    c.CutLink: lambda _, other: f"its link to {other} cut",
    c.OpenLink: lambda _, other: f"its link to {other} opened",
    c.SetLinkLag: lambda command, other: f"its link to {other} delayed by {format_span(command.extra_us)}",
    c.ProposeSigner: lambda command, other: f"votes to {'add' if command.authorize else 'drop'} {other} as a signer",
    c.WithdrawProposal: lambda _, other: f"no longer votes on {other}",
}
_AMOUNTS: Final = {c.RequestCoins: "asked the faucet for {}", c.DepositStake: "{} staked for it"}


def describe_fault(fault: c.FaultCommand, is_over: bool = False) -> str:
    """Return a fault's effect, or that it has ended: ``Europe: cut off from the others …``."""
    return fault.describe(is_over)


def insert_names(world: World, text: str) -> str:
    """Replace the names of nodes in a fault's description by those of the participants who run them."""
    return re.sub(r"\bn(\d\d+)\b", lambda found: name_node(world, int(found[1]), FULL_CELLS), text)


def describe_behaviour(behaviour: str) -> str:
    """Return the description of a behaviour of ``turn-byzantine``."""
    return f"made dishonest: {WAYS[behaviour]}" if behaviour in WAYS else "honest again: keeps to the protocol"


def describe_command(world: World, index: int) -> str:
    """Return the effect of a command in the run's history, without the node's name: ``switched off``."""
    return describe_effect(world, world.history.commands[index])


def describe_effect(world: World, command: c.Command) -> str:
    """Return the effect of a command, without the node's name."""
    if isinstance(command, c.Fault):
        return insert_names(world, command.describe())
    if isinstance(command, c.Heal) and command.fault:
        return insert_names(world, world.faults[command.fault - 1].command.describe(is_over=True))
    if isinstance(command, c.RequestCoins | c.DepositStake):
        return _AMOUNTS[type(command)].format(format_coins(command.amount, world.setup.ledger))
    if type(command) in _BETWEEN_NODES:
        return _BETWEEN_NODES[type(command)](command, name_node(world, getattr(command, "other", 0)))
    return _WORDS[type(command)](command)
