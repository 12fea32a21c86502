"""The sentences about commands, each whole, with placeholders. ``command_words`` fills them in.

``{who}`` gave the command. ``{node}`` and ``{other}`` are nodes, ``{where}`` is a fault's location, and ``{is}`` and
``{was}`` agree with it. Fields of the command can be inserted too.
"""

from typing import Final, NamedTuple

from app.run.faults.fault_words import is_link
from chain.network.placement import BRIDGE
from chain.simulation import commands as c
from chain.simulation.planned_payment import Pay


class Sentences(NamedTuple):
    """Three ways to say a command."""

    done: str
    """By somebody who is known."""
    happened: str
    """By a scenario, a lesson's author, or somebody unknown."""
    order: str
    """On a button."""


ENDINGS: Final[dict[type[c.FaultCommand], str]] = {
    c.Partition: "{where} {is} connected again",
    c.Stop: "{where} {is} running again",
    c.Crash: "{where} {is} running again",
    c.OldKeys: "The old keys of {where} sign a second history, in which they never left",
    c.Collude: "{where} stopped colluding, and the two groups can communicate again",
    c.LongRange: "The newcomer can now reach the other nodes",
    c.Lag: "{where} {is} no longer delayed",
    c.Loss: "{where} stopped losing messages",
    c.ClockSkew: "The clocks of {where} are correct again",
    c.Eclipse: "{where} {is} no longer surrounded by attackers",
    c.Churn: "{where} stopped disconnecting and reconnecting",
    c.Traffic: "Payment traffic is back to its previous level",
}
"""When a fault ends. Others are told with their ``ENDING``."""

_TRAFFIC: Final = Sentences(
    "{who} had people try to make {rate}",
    "People now try to make {rate}",
    "Have people try to make {rate}",
)
_SENTENCES: Final[dict[type[c.Command], Sentences]] = {
    c.RequestCoins: Sentences(
        "{who} asked the faucet for {coins}",
        "The faucet was asked to pay {account} {coins}",
        "Ask the faucet for {coins}",
    ),
    Pay: Sentences(
        "{payer} paid {account} {coins}", "{payer} paid {account} {coins}", "{payer} pays {account} {coins}"
    ),
    c.TakeNode: Sentences("{name} now runs {number}", "{name} now runs {number}", "Give {number} to {name}"),
    c.LeaveNode: Sentences("Nobody runs {number} any more", "Nobody runs {number} any more", "Release {number}"),
    c.MineBlock: Sentences(
        "{who} had {node} {mine} a block",
        "{node} was asked to {mine} a block",
        "Have {node} {mine} a block",
    ),
    c.StopNode: Sentences("{who} switched off {node}", "{node} was switched off", "Switch off {node}"),
    c.StartNode: Sentences("{who} switched on {node}", "{node} was switched on", "Switch on {node}"),
    c.CutNode: Sentences("{who} cut all links to {node}", "All links to {node} were cut", "Cut all links to {node}"),
    c.ReconnectNode: Sentences("{who} reconnected {node}", "{node} was reconnected", "Reconnect {node}"),
    c.CutLink: Sentences(
        "{who} cut the link between {node} and {other}",
        "The link between {node} and {other} was cut",
        "Cut the link between {node} and {other}",
    ),
    c.OpenLink: Sentences(
        "{who} reopened the link between {node} and {other}",
        "The link between {node} and {other} was reopened",
        "Reopen the link between {node} and {other}",
    ),
    c.Heal: Sentences("{who} healed the network", "The network was healed", "Heal the network"),
    c.SetLag: Sentences(
        "{who} delayed {node}'s messages by {span}",
        "{node}'s messages now take {span} longer",
        "Delay {node}'s messages by {span}",
    ),
    c.SetLinkLag: Sentences(
        "{who} delayed the link between {node} and {other} by {span}",
        "Messages between {node} and {other} now take {span} longer",
        "Delay the link between {node} and {other} by {span}",
    ),
    c.SetHashRate: Sentences(
        "{who} set {node}'s hash rate to {hashes} per second",
        "{node} now mines at {hashes} per second",
        "Set {node}'s hash rate to {hashes} per second",
    ),
    c.SetPayee: Sentences(
        "{who} had {node} pay its block rewards to {account}",
        "{node} now pays its block rewards to {account}",
        "Have {node} pay its block rewards to {account}",
    ),
    c.ProposeSigner: Sentences(
        "{who} had {node} vote to add {other} as a signer",
        "{node} now votes to add {other} as a signer",
        "Have {node} vote to add {other} as a signer",
    ),
    c.WithdrawProposal: Sentences(
        "{who} had {node} stop voting on {other}",
        "{node} no longer votes on {other}",
        "Have {node} stop voting on {other}",
    ),
    c.HoldMessages: Sentences(
        "{who} held back messages from {senders} to {receivers} {period}",
        "Messages from {senders} to {receivers} were held back {period}",
        "Hold back messages from {senders} to {receivers} {period}",
    ),
    c.StartTwin: Sentences(
        "{who} started a twin of {other} beside {node}",
        "A twin of {other} was started beside {node}",
        "Start a twin of {other} beside {node}",
    ),
    c.DepositStake: Sentences(
        "{who} had the faucet send a stake of {coins} for {node}",
        "The faucet sent a stake of {coins} for {node}",
        "Stake {coins} for {node}",
    ),
    c.ExitValidator: Sentences(
        "{who} had {node} ask to leave the validator set",
        "{node} asked to leave the validator set",
        "Have {node} stop validating",
    ),
    c.TurnByzantine: Sentences(
        "{who} made {node} dishonest: it {habit}",
        "{node} turned dishonest: it {habit}",
        "Make {node} dishonest: it {habit}",
    ),
    c.DoubleSpend: Sentences(
        "{who} had {node} try to spend {coins} twice",
        "{node} is trying to spend {coins} twice",
        "Have {node} try to spend {coins} twice",
    ),
    c.Redraw: Sentences(
        "{who} rerolled the dice, so the run continues differently",
        "The dice were rerolled, so the run continues differently",
        "Reroll the dice",
    ),
    c.SetTraffic: _TRAFFIC,
    c.GrantAccess: Sentences(
        "{who} granted {node} permission to {right}",
        "{node} was granted permission to {right}",
        "Grant {node} permission to {right}",
    ),
    c.RevokeAccess: Sentences(
        "{who} revoked {node}'s permission to {right}",
        "{node}'s permission to {right} was revoked",
        "Revoke {node}'s permission to {right}",
    ),
    c.GrantSending: Sentences(
        "{who} granted {account} permission to send",
        "Permission to send was granted to {account}",
        "Grant {account} permission to send",
    ),
    c.RevokeSending: Sentences(
        "{who} revoked permission for {account} to send",
        "Permission to send was revoked for {account}",
        "Revoke permission to send for {account}",
    ),
    c.SharePayload: Sentences(
        "{who} shared confidential data from {node}",
        "{node} shared confidential data",
        "Share confidential data from {node}",
    ),
    c.PlayWarGame: Sentences(
        "{who} started a war game with {teams}",
        "A war game with {teams} has started",
        "Start a war game with {teams}",
    ),
    c.Reorg: Sentences(
        "{who} had {node} replace its last {blocks}",
        "{node} replaced its last {blocks}",
        "Have {node} replace its last {blocks}",
    ),
    c.SetBalance: Sentences(
        "{who} set the balance of {account} to {coins}",
        "The balance of {account} was set to {coins}",
        "Set the balance of {account} to {coins}",
    ),
    c.SetAccount: Sentences(
        "{who} edited the account {account}",
        "The account {account} was edited",
        "Edit the account {account}",
    ),
    c.SetNextBlock: Sentences(
        "{who} set the parameters of the next block",
        "The parameters of the next block were set",
        "Set the parameters of the next block",
    ),
    c.PublishContract: Sentences(
        "{who} published the source of a contract",
        "The source of a contract was published",
        "Publish the source of a contract",
    ),
    c.DropTransactions: Sentences(
        "{who} dropped all pending transactions",
        "All pending transactions were dropped",
        "Drop all pending transactions",
    ),
    c.Partition: Sentences(
        "{who} cut {where} off from the others",
        "{where} {was} cut off from the others",
        "Cut {where} off from the others",
    ),
    c.Stop: Sentences("{who} switched off {where}", "{where} {was} switched off", "Switch off {where}"),
    c.Crash: Sentences(
        "{who} crashed {where}, and the payments in memory were lost",
        "{where} crashed, and the payments in memory were lost",
        "Crash {where}",
    ),
    c.OldKeys: Sentences(
        "{who} had {where} leave and sell the old keys",
        "{where} left and sold the old keys",
        "Have {where} leave and sell the old keys",
    ),
    c.Collude: Sentences(
        "{who} had {where} split the honest nodes into two groups and vote with both",
        "{where} split the honest nodes into two groups and began voting with both",
        "Have {where} collude",
    ),
    c.LongRange: Sentences(
        "{who} had {where} leave and sell the keys, which will be used to forge a history for a newcomer",
        "{where} left and sold the keys, which will be used to forge a history for a newcomer",
        "Have {where} leave and sell the keys",
    ),
    c.Lag: Sentences(
        "{who} delayed messages for {where} by {span}",
        "Messages for {where} now take {span} longer",
        "Delay messages for {where} by {span}",
    ),
    c.Loss: Sentences(
        "{who} made {where} lose {percent} % of messages, which then have to be resent",
        "{where} began losing {percent} % of messages, which then have to be resent",
        "Make {where} lose {percent} % of messages",
    ),
    c.ClockSkew: Sentences(
        "{who} shifted the clocks of {where} {way} by {span}",
        "The clocks of {where} were shifted {way} by {span}",
        "Shift the clocks of {where} {way} by {span}",
    ),
    c.Eclipse: Sentences(
        "{who} had attackers surround {where}",
        "Attackers surrounded {where}",
        "Have attackers surround {where}",
    ),
    c.Churn: Sentences(
        "{who} made {where} disconnect and reconnect repeatedly",
        "{where} began to disconnect and reconnect repeatedly",
        "Make {where} come and go",
    ),
    c.Traffic: _TRAFFIC,
    c.BlockSize: Sentences(
        "{who} set the block size limit of {where} to {percent} %",
        "The block size limit of {where} was set to {percent} %",
        "Set the block size limit of {where} to {percent} %",
    ),
}
_OTHER_FAULT: Final = Sentences("{who} caused a fault. {effect}", "{effect}", "{effect}")
"""For a fault that is not listed above, so that a new one needs only its class."""


def choose_sentences(command: c.Command) -> Sentences:
    """Return the sentences for a command, other than a transaction or the end of a single fault."""
    if variant := _find_variant(command):
        return variant
    return _SENTENCES.get(type(command), _OTHER_FAULT) if isinstance(command, c.Fault) else _SENTENCES[type(command)]


def _find_variant(command: c.Command) -> Sentences | None:
    """Return the sentences for values that give a command another meaning."""
    match command:
        case c.SetLag(extra_us=0):
            return Sentences("{who} stopped delaying {node}", "{node} is no longer delayed", "Stop delaying {node}")
        case c.SetLinkLag(extra_us=0):
            return Sentences(
                "{who} stopped delaying the link between {node} and {other}",
                "The link between {node} and {other} is no longer delayed",
                "Stop delaying the link between {node} and {other}",
            )
        case c.SetPayee(address=None):
            return Sentences(
                "{who} let {node} keep its rewards again",
                "{node} keeps its rewards again",
                "Let {node} keep its rewards",
            )
        case c.ProposeSigner(authorize=False):
            return Sentences(
                "{who} had {node} vote to drop {other} as a signer",
                "{node} now votes to drop {other} as a signer",
                "Have {node} vote to drop {other} as a signer",
            )
        case c.TurnByzantine(behaviour="honest"):
            return Sentences("{who} made {node} honest again", "{node} is honest again", "Make {node} honest again")
        case c.TurnByzantine(accounts=accounts) if accounts:
            return Sentences(
                "{who} made {node} enforce a sanctions list",
                "{node} now enforces a sanctions list",
                "Make {node} enforce a sanctions list",
            )
        case c.SetTraffic(per_1000_s=0) | c.Traffic(per_s=0):
            return Sentences(
                "{who} stopped people from paying each other",
                "People have stopped paying each other",
                "Stop people from paying each other",
            )
        case c.PlayWarGame(teams=0):
            return Sentences("{who} ended the war game", "The war game is over", "End the war game")
        case c.DropTransactions(transaction=transaction) if transaction:
            return Sentences(
                "{who} dropped a pending transaction", "A pending transaction was dropped", "Drop a pending transaction"
            )
        case c.Lag(where=where) if is_link(where):
            return Sentences(
                "{who} delayed {where} by {span}", "{where} now take {span} longer", "Delay {where} by {span}"
            )
        case c.Partition():
            return _find_partition_variant(command)
    return None


def _find_partition_variant(partition: c.Partition) -> Sentences | None:
    if not partition.where and len(partition.groups) > 1:
        return Sentences(
            "{who} split the network into parts that cannot reach each other",
            "The network was split into parts that cannot reach each other",
            "Split the network",
        )
    if partition.where == BRIDGE:
        return Sentences(
            "{who} split the network into two halves connected by a single node",
            "The network was split into two halves connected by a single node",
            "Split the network, except for one node",
        )
    if partition.where == "all":
        return Sentences(
            "{who} put all nodes on one side, so nothing is cut off",
            "All nodes are on one side, so nothing is cut off",
            "Put all nodes on one side",
        )
    if is_link(partition.where):
        return Sentences("{who} cut {where}", "{where} were cut", "Cut {where}")
    return None
