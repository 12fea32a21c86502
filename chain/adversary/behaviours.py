"""Byzantine behaviours by name, for commands, scenarios, saves and the interface.

To add one, write a module and register it here.
"""

from collections.abc import Callable
from typing import Any, Final

from chain.adversary.boycotting import Boycotting
from chain.adversary.byzantine import Byzantine, Censoring, Forging, Silent, Withholding
from chain.adversary.equivocating import Equivocating
from chain.adversary.sanctioning import BoycottingAccounts, CensoringAccounts
from chain.adversary.selfish_mining import SecretMiner, Selfish
from chain.consensus.base import Agent, Rules
from chain.consensus.delegated_proof_of_stake import DelegatedRules
from chain.consensus.gasper import GasperRules
from chain.consensus.mining import HashingRules
from chain.consensus.proof_of_work import ProofOfWorkRules
from chain.consensus.raft_rules import RaftRules
from chain.consensus.tendermint_rules import TendermintRules

_NO_OLD_KEYS: Final = "old keys are of use where producers are elected and take turns"
_NO_SECRET_BRANCH: Final = "a secret branch takes proof of work: elsewhere blocks have their turn, or uncles are paid"
_NO_TRAITORS: Final = (
    "Raft's members trust each other: it is made for crashes, and a traitor among them has it all its way"
)
_SHOWN_REFUSALS: Final = {
    _NO_SECRET_BRANCH: "mining a secret branch is simulated only for the protocol proof-of-work",
    _NO_TRAITORS: "Raft tolerates only crashes, so this kind of cheating is not simulated for it",
}
"""What people read in place of refusals that enter digests."""
BEHAVIOURS: dict[str, type[Byzantine]] = {
    behaviour.name: behaviour
    for behaviour in (Boycotting, Censoring, Equivocating, Forging, Selfish, Silent, Withholding)
}
WITH_LIST: Final[dict[str, Callable[[Agent, frozenset[bytes]], Byzantine]]] = {
    Boycotting.name: BoycottingAccounts,
    Censoring.name: CensoringAccounts,
}
"""The behaviours that can be limited to a list of accounts."""


def get_refusal(rules: Rules[Any], behaviour: str) -> str:
    """Return why a behaviour or attack is impossible under a protocol, or an empty string if it is possible."""
    kind = BEHAVIOURS.get(behaviour, SecretMiner if behaviour == "double-spend" else Byzantine)
    if issubclass(kind, Equivocating) and isinstance(rules, HashingRules):
        return "a miner signs nothing: two blocks at once are twice the work"
    if behaviour == "old-keys" and not isinstance(rules, DelegatedRules | TendermintRules):
        return _NO_OLD_KEYS
    if behaviour == "second-history" and not isinstance(rules, DelegatedRules):
        return _NO_OLD_KEYS
    if behaviour == "long-range" and not isinstance(rules, TendermintRules):
        return "the long-range attack on a newcomer is simulated for Tendermint"
    if behaviour == "collude" and not isinstance(rules, TendermintRules | RaftRules | GasperRules | DelegatedRules):
        return "collusion is simulated for Tendermint, Raft, proof of stake and delegated proof of stake"
    if issubclass(kind, SecretMiner) and not isinstance(rules, ProofOfWorkRules):
        return _NO_SECRET_BRANCH
    if kind is Boycotting and not isinstance(rules, ProofOfWorkRules | DelegatedRules):
        return "ignoring the blocks of others is simulated for proof of work and delegated proof of stake"
    if isinstance(rules, RaftRules) and behaviour not in ("honest", "collude") and not issubclass(kind, Silent):
        return _NO_TRAITORS
    return ""


def describe_refusal(refusal: str) -> str:
    """Return a result of ``get_refusal`` as people read it."""
    return _SHOWN_REFUSALS.get(refusal, refusal)


def turn(agent: Agent, behaviour: str, accounts: tuple[bytes, ...] = ()) -> Agent:
    """Return a node's agent with a Byzantine behaviour, or the original one for ``honest``."""
    honest = agent.honest if isinstance(agent, Byzantine) else agent
    if accounts:
        return WITH_LIST[behaviour](honest, frozenset(accounts))
    return honest if behaviour == "honest" else BEHAVIOURS[behaviour](honest)
