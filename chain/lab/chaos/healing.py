"""The commands that undo whatever can be undone in a run."""

from collections.abc import Iterator

from chain.access import Right
from chain.lab.chaos.steps import HASH_RATE_PER_S
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.simulation.world import World


def list_remedies(simulation: Simulation) -> list[c.Command]:
    """Return the commands that heal a run. Those that turn out to be unnecessary are refused."""
    remedies = [remedy for entry in simulation.log for remedy in _iter_remedies(entry.command, simulation.world)]
    return list(dict.fromkeys([*remedies, c.Heal()]))


def _iter_remedies(command: c.Command, world: World) -> Iterator[c.Command]:
    match command:
        case c.StopNode():
            yield c.StartNode(command.node)
        case c.SetLag():
            yield c.SetLag(command.node, 0)
        case c.SetLinkLag():
            yield c.SetLinkLag(command.node, command.other, 0)
        case c.SetHashRate():
            yield c.SetHashRate(command.node, HASH_RATE_PER_S)
        case c.TurnByzantine() | c.DoubleSpend():
            yield c.TurnByzantine(command.node, "honest")
        case c.ProposeSigner():
            yield c.WithdrawProposal(command.node, command.other)
        case c.SetNextBlock(coinbase=bytes()):  # where blocks are signed, another recipient makes them invalid
            yield c.SetNextBlock(command.node, coinbase=world.setup.proposers[command.node])
        case c.TakeNode():  # in a private network, the owner's address may not propose
            yield c.LeaveNode(command.node)
        case c.RevokeAccess():
            yield c.GrantAccess(command.node, Right.PROPOSE.value)
