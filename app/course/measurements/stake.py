"""Proof of stake: votes that convict a validator, and the stake that slashing and the inactivity leak take."""

import re
from math import prod
from typing import Final, NamedTuple

from app.course.measurements.validators import get_beacon_state
from app.course.probe import Probe
from chain.consensus.casper_ffg import Checkpoint, CheckpointVote, is_slashable
from chain.consensus.gasper import GasperRules
from chain.errors import InvalidInput
from chain.units import COIN, Hash

MAX_VOTES: Final = 5
"""On each branch."""
MAX_EPOCHS: Final = 10_000
_VOTE: Final = re.compile(r"(n[0-9]{2}):([0-9]{1,3})")
_HASH_BYTES: Final = 32


class ListedVote(NamedTuple):
    """A vote that a lesson describes."""

    branch: int
    signer: str
    epoch: int

    def build(self) -> CheckpointVote:
        """Return it as the engine has it. Nothing has been justified since the fork, so all have the same source."""
        block = Hash(bytes([1 + self.branch]) * _HASH_BYTES)
        return CheckpointVote(0, block, Checkpoint(0, Hash(bytes(_HASH_BYTES))), Checkpoint(self.epoch, block))


def read_votes(text: str) -> list[ListedVote]:
    """Return the votes on two branches, in a text such as ``n01:7 n02:8 / n02:7``. Raises InvalidInput."""
    branches = [[_VOTE.fullmatch(word) for word in part.split()] for part in str(text).split("/")]
    if len(branches) != 2 or not all(1 <= len(found) <= MAX_VOTES and all(found) for found in branches):
        raise InvalidInput("votes", text, f"up to {MAX_VOTES} on each of two branches, as in n01:7 n02:8 / n02:7")
    return [ListedVote(index, vote[1], int(vote[2])) for index, found in enumerate(branches) for vote in found if vote]


def judge_votes(one: ListedVote, other: ListedVote) -> str:
    """Return ``slashable``, ``allowed``, or ``two signers``."""
    if one.signer != other.signer:
        return "two signers"
    return "slashable" if is_slashable(one.build(), other.build()) else "allowed"


def measure_evidence(probe: Probe, votes: str, pair: str) -> str:  # noqa: ARG001  # all measurements take it
    """Return what two of some votes, numbered from 1, amount to: `slashable`, `allowed` or `two signers`.

    The votes are written as for the figure ``blocks of votes``.
    """
    numbered = {str(number): vote for number, vote in enumerate(read_votes(votes), 1)}
    one, other = (numbered[number] for number in str(pair).split())
    return judge_votes(one, other)


def measure_stake_left(probe: Probe, node: str) -> float:
    """Return the coins that penalties have left a validator, even if none, and even once they have been paid out."""
    return _find_balance(probe, probe.read_node(node)) / COIN


def measure_slashed_stake(probe: Probe) -> float:
    """Return the coins that the validators who were slashed during the step had when it began."""
    balances = get_beacon_state(probe, probe.since_us).registry.balances
    return sum(balances[index] for index in _list_slashed(probe)) / COIN


def measure_slashed_loss(probe: Probe) -> float:
    """Return the share of those coins that has been destroyed, from 0 to 1."""
    left = sum(_find_balance(probe, index) for index in _list_slashed(probe)) / COIN
    staked = measure_slashed_stake(probe)
    return max(0, 1 - left / staked) if staked else 0


def measure_slashed_seats(probe: Probe) -> int:
    """Return the number of slashed validators that have not been removed yet."""
    state = get_beacon_state(probe, probe.at_us)
    return sum(validator.is_slashed and validator.is_active(state.epoch) for validator in state.registry.validators)


def measure_stake_leaked(probe: Probe) -> float:
    """Return the coins that offline validators have lost during the step, with penalties that no block has yet."""
    rules = get_stake_rules(probe)
    before = get_beacon_state(probe, probe.since_us).registry.balances
    epoch = rules.get_epoch(rules.get_slot(probe.at_us))
    now = rules.get_state(get_beacon_state(probe, probe.at_us), epoch).registry.balances
    links = probe.world.network.links
    absent = (member.index for member in rules.keyring.validators if not links.is_online(member.node, probe.at_us))
    return sum(max(0, before[index] - now[index]) for index in absent) / COIN


def measure_offline_share(probe: Probe) -> float:
    """Return the share of the active stake whose nodes are offline, from 0 to 1."""
    holdings = get_stake_rules(probe).get_holdings(get_beacon_state(probe, probe.at_us), probe.world.consensus.agents)
    links = probe.world.network.links
    stakes = zip(holdings.nodes, holdings.amounts, strict=True)
    return sum(stake for node, stake in stakes if not links.is_online(node, probe.at_us)) / sum(holdings.amounts)


def measure_leak_leaves(probe: Probe, epochs: int) -> float:
    """Return the share of an absent validator's stake that is left after so many epochs of the inactivity leak."""
    quotient = get_stake_rules(probe).constants.inactivity_penalty_quotient
    return prod(max(0, 1 - epoch / quotient) for epoch in range(1, min(int(epochs), MAX_EPOCHS) + 1))


def get_stake_rules(probe: Probe) -> GasperRules:
    """Return the run's rules, which must be those of proof of stake."""
    rules = probe.world.consensus.rules
    if not isinstance(rules, GasperRules):
        raise TypeError("it needs proof of stake")
    return rules


def _list_slashed(probe: Probe) -> list[int]:
    before = get_beacon_state(probe, probe.since_us).registry.validators
    now = get_beacon_state(probe, probe.at_us).registry.validators
    return [index for index, validator in enumerate(now) if validator.is_slashed and not before[index].is_slashed]


def _find_balance(probe: Probe, index: int) -> int:
    """Return a validator's latest balance before it could be paid out."""
    withdrawable_epoch = get_beacon_state(probe, probe.at_us).registry.validators[index].withdrawable_epoch
    states = (record.state for record in probe.world.tree.iter_branch(probe.world.tree.get_best(probe.at_us)))
    return next((int(state.registry.balances[index]) for state in states if state.epoch < withdrawable_epoch), 0)
