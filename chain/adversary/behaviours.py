"""Byzantine behaviours by name, for commands, scenarios, saves and the interface.

To add one, write a module and register it here.
"""

from collections.abc import Callable
from types import UnionType
from typing import Any, Final

from chain.adversary.boycotting import Boycotting
from chain.adversary.byzantine import Byzantine, Censoring, Forging, Silent, Withholding
from chain.adversary.equivocating import Equivocating
from chain.adversary.sanctioning import BoycottingAccounts, CensoringAccounts
from chain.adversary.selfish_mining import Selfish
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
_ONLY_UNDER: Final[dict[str, tuple[type | UnionType, str]]] = {
    "old-keys": (DelegatedRules | TendermintRules, _NO_OLD_KEYS),
    "second-history": (DelegatedRules, _NO_OLD_KEYS),
    "long-range": (TendermintRules, "the long-range attack on a newcomer is simulated for Tendermint"),
    "collude": (
        TendermintRules | RaftRules | GasperRules | DelegatedRules,
        "collusion is simulated for Tendermint, Raft, proof of stake and delegated proof of stake",
    ),
    "double-spend": (ProofOfWorkRules, _NO_SECRET_BRANCH),
    Selfish.name: (ProofOfWorkRules, _NO_SECRET_BRANCH),
    Boycotting.name: (
        ProofOfWorkRules | DelegatedRules,
        "ignoring the blocks of others is simulated for proof of work and delegated proof of stake",
    ),
}
"""The attacks that are written for certain rules, each with its refusal under all others."""


def get_refusal(rules: Rules[Any], behaviour: str) -> str:
    """Return why a behaviour or attack is impossible under a protocol, or an empty string if it is possible."""
    if behaviour == Equivocating.name and isinstance(rules, HashingRules):
        return "a miner signs nothing: two blocks at once are twice the work"
    kinds, refusal = _ONLY_UNDER.get(behaviour, (Rules, ""))
    if not isinstance(rules, kinds):
        return refusal
    if isinstance(rules, RaftRules) and behaviour not in ("honest", "collude", Silent.name):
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
