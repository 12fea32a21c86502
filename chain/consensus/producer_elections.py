"""Elections of producers in delegated proof of stake, and the transition to a new schedule.

Stakeholders approve up to thirty candidates with a ``Vote``, and each candidate gets the voter's whole stake. A
``Deposit`` stakes coins for an account, and an ``Exit`` withdraws them. Votes are counted every ``election_interval``,
and the candidates with the most stake become the next producers.

EOS: The block that counts the votes proposes the new schedule. The schedule is pending once that block is irreversible,
and active once the block that made it pending is irreversible too. So branches agree on them while finality holds. An
election that yields fewer producers than before is ignored. BitShares: The new schedule is active at once, and its
producers take turns from the next round on.

Sources: EOSIO eosio.contracts, eosio.system: voting.cpp (``update_votes``, ``update_elected_producers``),
producer_pay.cpp (``onblock``: more than 120 half seconds since the last count); EOSIO libraries/chain: controller.cpp
(``proposed_schedule_block_num``), block_header_state.cpp (``maybe_promote_pending``, ``set_new_producers``); BitShares,
graphene db_maint.cpp (``update_active_witnesses``), db_witness_schedule.cpp (``update_witness_schedule``).

Simplifications: Votes never lose weight, while in EOS they decay unless renewed. There are no proxies. The candidates
are the nodes that had a key at genesis, and they never resign.
"""

from typing import Final

import msgspec
from msgspec.structs import replace

from chain.consensus.stake_book import StakeBook, apply_deposit, apply_exit, drop_due
from chain.ledger.actions import Deposit, Exit, Vote
from chain.ledger.context import StakeChange
from chain.units import SECOND, Address

Ballots = tuple[tuple[Address, tuple[int, ...]], ...]
"""Each voter's approved candidates, in order of the voters' addresses."""
Producers = tuple[int, ...]
MULTIPLIER: Final = 2685821657736338717
"""The constant of the generator xorshift64*."""


class Electorate(msgspec.Struct, frozen=True):
    """Votes and stakes after a block."""

    ballots: Ballots
    book: StakeBook


class ProducerSchedule(msgspec.Struct, frozen=True):
    """Current and upcoming producers after a block."""

    producers: Producers
    """Indices of the active producers' validators."""
    counted_slot: int = 0
    """Slot of the block that last counted the votes."""
    proposed: Producers = ()
    """Elected producers, until the block at ``proposed_height`` is irreversible (EOS)."""
    proposed_height: int = 0
    pending: Producers = ()
    """The next producers, until the block at ``pending_height`` is irreversible (EOS)."""
    pending_height: int = 0


def elect(ballots: dict[Address, tuple[int, ...]], stakes: dict[Address, int], count: int) -> list[int]:
    """Return the ``count`` candidates with the most approving stake, in descending order; ties go to the lower index.

    ``ballots`` holds each voter's approved candidates. Each of them gets the voter's whole stake.
    """
    weights: dict[int, int] = {}
    for voter in sorted(ballots):
        for candidate in dict.fromkeys(ballots[voter]):
            weights[candidate] = weights.get(candidate, 0) + stakes.get(voter, 0)
    ranked = sorted(weights, key=lambda candidate: (-weights[candidate], candidate))
    return [candidate for candidate in ranked if weights[candidate]][:count]


def apply_changes(
    electorate: Electorate,
    changes: tuple[StakeChange, ...],
    candidates: dict[Address, int],
    parent_us: int,
    refund_us: int,
) -> Electorate:
    """Return votes and stakes after a block whose transactions request ``changes``.

    ``candidates`` maps accounts to candidate indices; votes for other accounts are ignored. Withdrawn stake is refunded
    after ``refund_us``.
    """
    book = drop_due(electorate.book, parent_us)
    ballots = electorate.ballots
    for sender, action in changes:
        match action:
            case Vote(approved):
                known = tuple(candidates[account] for account in approved if account in candidates)
                ballots = tuple(sorted((dict(ballots) | {sender: known}).items()))
            case Deposit(units, validator):
                book = apply_deposit(book, sender, validator, units)
            case Exit(validator):
                book = apply_exit(book, sender, validator, parent_us + refund_us)
    if book is electorate.book and ballots is electorate.ballots:
        return electorate
    return Electorate(ballots, book)


def count_votes(
    schedule: ProducerSchedule, elected: Producers, slot: int, height: int, is_eos: bool
) -> ProducerSchedule:
    """Return the schedule after a block at this slot and height has counted the votes."""
    schedule = replace(schedule, counted_slot=slot)
    if not elected or elected in (schedule.producers, schedule.proposed, schedule.pending):
        return schedule
    if not is_eos:
        return replace(schedule, producers=elected)
    if len(elected) < len(schedule.producers):
        return schedule
    return replace(schedule, proposed=elected, proposed_height=height)


def promote(schedule: ProducerSchedule, height: int, irreversible: int) -> ProducerSchedule:
    """Return the schedule with proposed or pending producers promoted, if the required block is irreversible (EOS)."""
    if schedule.pending and irreversible >= schedule.pending_height:
        return replace(schedule, producers=schedule.pending, pending=(), pending_height=0)
    if schedule.proposed and not schedule.pending and irreversible >= schedule.proposed_height:
        return replace(schedule, proposed=(), proposed_height=0, pending=schedule.proposed, pending_height=height)
    return schedule


def shuffle_producers(producers: Producers, time_us: int) -> Producers:
    """Return the order of a round that is drawn at a block's time, with the same result as in BitShares.

    It is a Fisher-Yates shuffle: each turn in order goes to one of the producers who have none yet.
    """
    order = list(producers)
    seed = (time_us // SECOND) << 32
    for turn in range(len(order)):
        drawn = turn + _scramble(seed + turn * MULTIPLIER) % (len(order) - turn)
        order[turn], order[drawn] = order[drawn], order[turn]
    return tuple(order)


def _scramble(state: int) -> int:
    """Return the output of xorshift64* (S. Vigna, 2016) for a state."""
    state %= 2**64
    state ^= state >> 12
    state ^= (state << 25) % 2**64
    state ^= state >> 27
    return state * MULTIPLIER % 2**64
