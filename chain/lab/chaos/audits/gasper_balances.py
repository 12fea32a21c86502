"""What blocks and epochs add to the validators' balances and take from them, given who has voted in time.

The numbers are those of ethereum/consensus-specs, ``beacon-chain.md``. The correlation penalty is left out: it is due
long after a run has ended.
"""

from math import isqrt
from typing import Final

from chain.consensus.beacon_chain import BeaconState
from chain.consensus.proof_of_stake import ProofOfStakeParameters
from chain.units import COIN

SOURCE: Final = 1
TARGET: Final = 2
HEAD: Final = 4
WEIGHTS: Final = {SOURCE: 14, TARGET: 26, HEAD: 14}
"""In 64ths of the base reward."""
SLASHING_QUOTIENTS: Final = {"phase0": 128, "altair": 64, "bellatrix": 32, "electra": 4096}
INACTIVITY_QUOTIENTS: Final = {"phase0": 2**26, "altair": 3 * 2**24, "bellatrix": 2**24, "electra": 2**24}


def find_withdrawals(state: BeaconState) -> list[int]:
    """Return the validators whose balance the next block pays out."""
    validators = state.registry.validators
    return [index for index, validator in enumerate(validators) if validator.withdrawable_epoch <= state.epoch]


def compute_block_balances(
    before: BeaconState, after: BeaconState, slashed: list[int], parameters: ProofOfStakeParameters
) -> list[int]:
    """Return the balances after a block's withdrawals, slashings and votes."""
    balances = list(before.registry.balances)
    for index in find_withdrawals(before):
        balances[index] = 0
    for index in slashed:
        stake = before.registry.validators[index].effective_balance
        balances[index] -= stake // SLASHING_QUOTIENTS[parameters.fork]
        balances[after.proposer] += stake // (4096 if parameters.fork == "electra" else 512)
    earned = 0
    for index, base in enumerate(_list_base_rewards(before, parameters)):
        for old, new in ((before.flags, after.flags), (before.previous_flags, after.previous_flags)):
            earned += base * sum(weight for flag, weight in WEIGHTS.items() if flag & new[index] & ~old[index])
    balances[after.proposer] += earned // (64 * 7)  # a seventh of what the voters will get
    return balances


def compute_epoch_balances(before: BeaconState, after: BeaconState, parameters: ProofOfStakeParameters) -> list[int]:
    """Return the balances after the rewards and penalties for the votes of the previous epoch."""
    validators = before.registry.validators
    balances = list(before.registry.balances)
    epoch = before.epoch - 1
    is_leaking = epoch - after.justification.finalized.epoch > parameters.min_epochs_to_inactivity_penalty
    quotient = parameters.inactivity_quotient or INACTIVITY_QUOTIENTS[parameters.fork]
    bases = _list_base_rewards(before, parameters)
    for flag, weight in WEIGHTS.items() if epoch >= 0 else ():
        flagged = [index for index, flags in enumerate(before.previous_flags) if flags & flag]
        voters = [index for index in flagged if not validators[index].is_slashed]
        turnout = sum(validators[index].effective_balance for index in voters)
        for index, validator in enumerate(validators):
            if not validator.is_active(epoch) and not validator.is_slashed:
                continue
            if index in voters and not is_leaking:
                balances[index] += bases[index] * weight * turnout // (64 * _sum_active(before))
            if index not in voters and flag != HEAD:
                balances[index] -= bases[index] * weight // 64
            if index not in voters and flag == TARGET:
                score = max(0, before.registry.scores[index] + 4 - (0 if is_leaking else 16))
                balances[index] -= validator.effective_balance * score // (4 * quotient)
    return [max(0, balance) for balance in balances]


def _sum_active(state: BeaconState) -> int:
    validators = state.registry.validators
    return max(COIN, sum(validator.effective_balance for validator in validators if validator.is_active(state.epoch)))


def _list_base_rewards(state: BeaconState, parameters: ProofOfStakeParameters) -> list[int]:
    per_coin = COIN * parameters.base_reward_factor // isqrt(_sum_active(state))
    return [validator.effective_balance // COIN * per_coin for validator in state.registry.validators]
