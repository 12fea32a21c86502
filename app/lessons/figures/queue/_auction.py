"""The learner's bid and its rivals, as the node that gets the bid ranks them.

Before the commit, the rivals are submitted once to a copy of the run. The bid itself is only signed and ranked.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.actions.language import parse_actions, parse_timed
from app.figures.model import Drag
from app.figures.queue import Track
from app.lessons.figures.subject import Moment
from app.lessons.lesson import perform
from app.run.given_commands import iter_commands
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput, InvalidTransaction
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.node.mempool import NodeMempool, compute_mempool
from chain.simulation.commands import SubmitTransaction
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs

MINE: Final = "mine-block"
MAX_STOPS: Final = 1000
REFUSALS: Final = {
    "ledger/nonce": "its nonce has been used",
    "ledger/fee-cap": "its cap is below the base fee",
    "mempool/replacement": "to replace another one, it must offer more",
}


class Auction(NamedTuple):
    """A mempool at the moment of the bid."""

    bid: SignedTransaction
    refusal: str
    """A sentence, if the node doesn't take the bid."""
    head: BlockRecord
    base_fee: int
    before: NodeMempool
    after: NodeMempool


def find_auction(moment: Moment) -> Auction:
    """Return the auction that the entries would cause, or have caused. Raises InvalidInput."""
    *rivals, bid = _list_payments(moment)
    if not moment.is_open:
        for at_us, command in iter_commands(moment.world, moment.probe.since_us, moment.probe.at_us + 1):
            if isinstance(command, SubmitTransaction) and _is_from_author(moment, command):
                return _rank(moment.world, at_us, command)
    return moment.remember(("auction", *rivals, bid), lambda: _foresee(moment, rivals, bid))


def _foresee(moment: Moment, rivals: Sequence[str], bid: str) -> Auction:
    rehearsal = moment.remember(("rivals", *rivals), lambda: _rehearse(moment.simulation, rivals))
    [(_, plan)] = parse_actions([bid])
    [command] = plan(rehearsal)
    assert isinstance(command, SubmitTransaction)
    return _rank(rehearsal.world, rehearsal.now_us, command)


def _is_from_author(moment: Moment, command: SubmitTransaction) -> bool:
    """In a class, students may pay each other meanwhile."""
    return not moment.probe._replace(has_onlookers=True).is_by_onlooker(command)


def count_mined(moment: Moment) -> int:
    """Return how many blocks the step's actions mine."""
    return sum(action.split()[1] == MINE for action in moment.step.build_actions(moment.entries))


def _list_payments(moment: Moment) -> list[str]:
    actions = [action for action in moment.step.build_actions(moment.entries) if action.split()[1] != MINE]
    if not actions or actions[-1].split()[1] != "pay" or any(parse_timed(action)[0] for action in actions):
        allowed = f"actions at 0s that end with the learner's 'pay', and after them only '{MINE}'"
        raise InvalidInput("do", "; ".join(moment.step.do), allowed)
    return actions


def _rehearse(simulation: Simulation, actions: Sequence[str]) -> Simulation:
    rehearsal = simulation.copy()
    perform(rehearsal, actions, rehearsal.now_us)
    return rehearsal


def _rank(world: World, at_us: TimeUs, command: SubmitTransaction) -> Auction:
    bid = decode_transaction(command.transaction)
    view = world.view(command.node, at_us)
    head = view.get_head()
    held = [(time_us, record.signed) for time_us, record in view.get_held(head)]
    rivals = [(time_us, signed) for time_us, signed in held if signed != bid]
    refusal = ""
    if len(rivals) == len(held):
        try:
            view.check_admissible(bid)
            held.append((at_us, bid))
        except InvalidTransaction as error:
            refusal = f"Nodes refuse this payment: {REFUSALS.get(error.rule, f'it breaks the rule {error.rule}')}."
    return Auction(
        bid=bid,
        refusal=refusal,
        head=head,
        base_fee=world.ledger.next_base_fee(head.hash),
        before=compute_mempool(rivals, world.ledger, head.hash, at_us),
        after=compute_mempool(held, world.ledger, head.hash, at_us),
    )


def list_mined(moment: Moment, auction: Auction) -> list[BlockRecord]:
    """Return the blocks that have been mined since the bid, oldest first."""
    blocks = () if moment.is_open else moment.probe.iter_new_blocks()
    return [record for record in blocks if record.height > auction.head.height][::-1]


def build_drag(moment: Moment, key: str, step: int) -> Drag:
    """Return the control for a price. Raises InvalidInput."""
    field = moment.get_input(key)
    stops = range(field.min, field.max + 1, step)
    if field.choices or field.min < 0 or not 1 < len(stops) <= MAX_STOPS:
        raise InvalidInput("input", key, f"a number from 0 up, with 2 to {MAX_STOPS} values in steps of {step}")
    number = moment.read_number(key, field.min)
    return Drag(
        id=key,
        label=field.label,
        key=key,
        value=max(0, min(len(stops) - 1, (number - field.min) // step)),
        least=0,
        most=len(stops) - 1,
        text=str(number),
        stops=tuple(map(str, stops)),
    )


def format_steps(per_gas: int, ledger: LedgerParameters) -> str:
    """Return a price in the steps in which lessons write it. An effective tip below 0 can't be paid."""
    return str(per_gas // ledger.price_step) if per_gas >= 0 else "too low"


def build_track(drag: Drag, longest: float) -> Track:
    """Return the ends of a price's scale, if a bar of full length stands for ``longest``."""
    return Track(drag.key, drag.id, int(drag.stops[0]) / longest, int(drag.stops[-1]) / longest)
