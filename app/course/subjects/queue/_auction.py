"""The learner's bids and their rivals, as the node that gets the bids ranks them.

Before the commit, the rivals are submitted once to a copy of the run. The bids themselves are only signed and ranked.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.course.runs import perform
from app.course.subjects.subject import Moment
from app.run.actions.language import parse_actions, parse_timed
from app.run.address_holders import MARK, Holders
from app.run.commands.given_commands import iter_commands
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput, InvalidTransaction
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.node.mempool import NodeMempool, compute_mempool
from chain.simulation.commands import SubmitTransaction
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

MINE: Final = "mine-block"
REFUSALS: Final = {
    "ledger/nonce": "its nonce has been used",
    "ledger/fee-cap": "its cap is below the base fee",
    "ledger/balance": "the balance doesn't cover the amount and the fee",
    "ledger/signature": "the signature doesn't fit its contents",
    "mempool/replacement": "to replace another one, it must offer clearly more",
}


class Auction(NamedTuple):
    """A mempool at the moment of the bid."""

    bids: tuple[SignedTransaction, ...]
    refusals: dict[Hash, str]
    """Why the node doesn't take a bid, by its id."""
    head: BlockRecord
    base_fee: int
    before: NodeMempool
    after: NodeMempool

    @property
    def bid(self) -> SignedTransaction:
        """The last bid, which is the one to drag."""
        return self.bids[-1]

    @property
    def refusal(self) -> str:
        """A sentence about the first bid that the node doesn't take; empty if it takes all."""
        which = "this payment" if len(self.bids) == 1 else "a payment"
        return next((f"Nodes refuse {which}: {reason}." for reason in self.refusals.values()), "")


def find_auction(moment: Moment, count: int = 1) -> Auction:
    """Return the auction that the entries would cause, or have caused, with so many bids. Raises InvalidInput."""
    payments = _list_payments(moment, count)
    if not moment.is_open:
        commands = iter_commands(moment.world, moment.probe.since_us, moment.probe.at_us + 1)
        sent = [
            (at_us, command)
            for at_us, command in commands
            if isinstance(command, SubmitTransaction) and _is_from_author(moment, command)
        ]
        if sent:
            return _rank(moment.world, sent[0][0], [command for _, command in reversed(sent[:count])])
    return moment.remember(("auction", *payments), lambda: _foresee(moment, payments[:-count], payments[-count:]))


def _foresee(moment: Moment, rivals: Sequence[str], bids: Sequence[str]) -> Auction:
    rehearsal = moment.remember(("rivals", *rivals), lambda: _rehearse(moment.simulation, rivals))
    planned = (command for _, plan in parse_actions(bids) for command in plan(rehearsal))
    commands = [command for command in planned if isinstance(command, SubmitTransaction)]
    return _rank(rehearsal.world, rehearsal.now_us, commands)


def _is_from_author(moment: Moment, command: SubmitTransaction) -> bool:
    """In a class, students may pay each other meanwhile."""
    return not moment.probe._replace(has_onlookers=True).is_by_onlooker(command)


def count_mined(moment: Moment) -> int:
    """Return how many blocks the step's actions mine."""
    return sum(action.split()[1] == MINE for action in moment.step.build_actions(moment.entries))


def _list_payments(moment: Moment, count: int) -> list[str]:
    actions = [action for action in moment.step.build_actions(moment.entries) if action.split()[1] != MINE]
    last_words = [action.split()[1] for action in actions[-count:]]
    if last_words != ["pay"] * count or any(parse_timed(action)[0] for action in actions):
        allowed = f"actions at 0s that end with the learner's 'pay' for each tip, and after them only '{MINE}'"
        raise InvalidInput("do", "; ".join(moment.step.do), allowed, is_key=True)
    return actions


def _rehearse(simulation: Simulation, actions: Sequence[str]) -> Simulation:
    rehearsal = simulation.copy()
    perform(rehearsal, actions, rehearsal.now_us)
    return rehearsal


def _rank(world: World, at_us: TimeUs, commands: Sequence[SubmitTransaction]) -> Auction:
    bids = tuple(decode_transaction(command.transaction) for command in commands)
    view = world.view(commands[-1].node, at_us)
    head = view.get_head()
    held = [(time_us, record.signed) for time_us, record in view.get_held(head)]
    rivals = [(time_us, signed) for time_us, signed in held if signed not in bids]
    refusals = {}
    for bid in bids:
        if all(signed != bid for _, signed in held):
            try:
                view.check_admissible(bid)
                held.append((at_us, bid))
            except InvalidTransaction as error:
                refusals[bid.id] = explain_refusal(error.rule)
    return Auction(
        bids=bids,
        refusals=refusals,
        head=head,
        base_fee=world.ledger.next_base_fee(head.hash),
        before=compute_mempool(rivals, world.ledger, head.hash, at_us),
        after=compute_mempool(held, world.ledger, head.hash, at_us),
    )


def explain_refusal(rule: str) -> str:
    """Return the end of a sentence about a payment that breaks a rule."""
    return REFUSALS.get(rule, f"it breaks the rule {rule}")


def name_person(moment: Moment, address: Address | None) -> str:
    """Return the name of an account's holder as lessons write it, also in a class."""
    return moment.remember(("name", address), lambda: Holders(moment.world).describe(address).removesuffix(MARK))


def name_recipient(moment: Moment, signed: SignedTransaction) -> str:
    """Return the name of the person whom a payment is for."""
    return name_person(moment, signed.transaction.action.recipient)


def list_mined(moment: Moment, auction: Auction) -> list[BlockRecord]:
    """Return the blocks that have been mined since the bid, oldest first."""
    blocks = () if moment.is_open else moment.probe.iter_new_blocks()
    return [record for record in blocks if record.height > auction.head.height][::-1]


def format_steps(per_gas: int, ledger: LedgerParameters) -> str:
    """Return a price in the steps in which lessons write it. An effective tip below 0 can't be paid."""
    return str(per_gas // ledger.price_step) if per_gas >= 0 else "too low"
