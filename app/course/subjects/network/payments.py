"""How a payment spreads from mempool to mempool, or two rival ones."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import format_amount, plural
from app.course.subjects.picking import NodeInput
from app.course.subjects.planning import list_planned
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Part, State
from app.figures.network import Branch, Message, NetworkFigure
from app.run.actions.language import find_address
from app.views.network.branches import Branches, number_node
from app.views.network.map import iter_hops
from chain.errors import InvalidInput
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation.commands import SubmitTransaction
from chain.units import Address, NodeId

MAX_NODES: Final = 100


class _Camp(NamedTuple):
    """The nodes that have the payment to one recipient."""

    recipient: str
    signed: SignedTransaction
    nodes: list[int]
    record: TransactionRecord | None
    """None unless a node has accepted it."""


class Subject(BaseSubject, frozen=True):
    """Up to 100 nodes, each in the colour of the payment that it has in its mempool or its chain.

    Before the commit, a payment of the step's `do` colours only the node that it will be handed to.
    """

    to: Annotated[tuple[str, ...], Meta(min_length=1, max_length=2)]
    """The recipient of the payment, or those of two rival ones. Each is paid once in the lesson."""
    pick: str = ""
    """The input for picking a node. If it is where a payment is handed in, that is the last one of `to`."""
    payer: str = "You"
    """What to call the sender."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, [self.pick])

    def build(self, moment: Moment) -> NetworkFigure:
        world = moment.world
        probe = moment.probe
        if world.node_count > MAX_NODES:
            raise InvalidInput("number of nodes", world.node_count, f"up to {MAX_NODES} in this figure")
        asked = NodeInput(moment, self.pick) if self.pick else None
        offered = asked.keys if asked else {}
        picked = next(iter(asked.picked), None) if asked else None
        camps = [self._find_camp(moment, recipient, picked) for recipient in self.to]
        numbers = {node: number for number, camp in reversed([*enumerate(camps)]) for node in camp.nodes}
        figure = Branches(world, probe.since_us, probe.at_us).build_figure(offered, picked)
        confirmed = next((camp for camp in camps if _is_confirmed(moment, camp)), None)
        labels = {node: self._label(node, numbers.get(node)) for node in offered}
        controls = tuple(asked.build_picks(labels)) if asked else ()
        blocks = (replace(message, camp=camps.index(confirmed)) for message in figure.messages if confirmed)
        return replace(
            figure,
            sentence=_describe(moment, camps, confirmed),
            controls=controls,
            focus=controls[0].id if controls and picked is None else COMMIT,
            nodes=tuple(replace(node, camp=numbers.get(index)) for index, node in enumerate(figure.nodes)),
            messages=(*_iter_messages(moment, camps, set(numbers)), *blocks),
            trunk=(Part("payer", self.payer, "plain"),),
            branches=tuple(_build_branch(moment, number, camp, confirmed) for number, camp in enumerate(camps)),
        )

    def _label(self, node: int, camp: int | None) -> str:
        name = f"Pick {number_node(node)}"
        return name if camp is None else f"{name}, with the payment to {self.to[camp]}"

    def _find_camp(self, moment: Moment, recipient: str, picked: int | None) -> _Camp:
        world = moment.world
        address = moment.remember(recipient, lambda: find_address(world, recipient))
        for record in world.transactions.records:
            if record.submitted_us <= moment.probe.at_us and _pays(record.signed, address):
                nodes = [node for node in range(world.node_count) if _has(moment, NodeId(node), record)]
                return _Camp(recipient, record.signed, nodes, record)
        lacks_node = bool(self.pick) and picked is None and recipient == self.to[-1]
        for command in (command for _, command in list_planned(moment) if isinstance(command, SubmitTransaction)):
            signed = decode_transaction(command.transaction)
            if _pays(signed, address):
                return _Camp(recipient, signed, [command.node] if moment.is_open and not lacks_node else [], None)
        raise InvalidInput("to", recipient, "someone who is paid in this step, or has been", is_key=True)


def _pays(signed: SignedTransaction, address: Address) -> bool:
    return signed.transaction.action.recipient == address


def _has(moment: Moment, node: NodeId, record: TransactionRecord) -> bool:
    """Return whether a payment is in a node's mempool or chain."""
    view = moment.world.view(node, moment.probe.at_us)
    head = view.get_head()
    is_in_chain = any(block.index in record.blocks for block in moment.world.tree.iter_branch(head))
    return is_in_chain or record.signed in view.compute_mempool(head).pending


def _is_confirmed(moment: Moment, camp: _Camp) -> bool:
    return any(camp.signed in block.block.transactions for block in moment.world.tree.iter_branch(moment.probe.head))


def _iter_messages(moment: Moment, camps: list[_Camp], served: set[int]) -> Iterator[Message]:
    """Yield the payments on their way to nodes that have none. A node passes on only the one that it has kept."""
    for number, camp in enumerate(camps):
        for hop in iter_hops(camp.record.spread, "transaction", moment.probe.at_us) if camp.record else ():
            if hop.source in camp.nodes and hop.target not in served:
                yield Message(f"payment-{number}-{hop.target}", hop.source, hop.target, round(hop.fraction, 3), number)


def _build_branch(moment: Moment, number: int, camp: _Camp, confirmed: _Camp | None) -> Branch:
    state: State = "pending"
    if confirmed is not None:
        state = "plain" if camp is confirmed else "faded"
    amount = format_amount(camp.signed.transaction.action.amount, moment.world.setup.ledger, 2)
    label = f"to {camp.recipient} · {plural(len(camp.nodes), 'node')}" if camp.record else f"to {camp.recipient}"
    is_lost = state == "faded" and not camp.nodes
    blocks = (Part(f"payment-{number}", amount, state),)
    return Branch(f"branch-{number}", label, "faded" if is_lost else "plain", number, blocks=blocks, has_gap=False)


def _describe(moment: Moment, camps: list[_Camp], confirmed: _Camp | None) -> str:
    count = moment.world.node_count
    if confirmed is not None:
        return f"A block has paid {confirmed.recipient}. {len(confirmed.nodes)} of the {count} nodes have that payment."
    sent = [camp for camp in camps if camp.record]
    if not sent:
        handed = [f"the payment to {camp.recipient} at {number_node(camp.nodes[0])}" for camp in camps if camp.nodes]
        return f"You would hand in {', and '.join(handed)}." if handed else "No node has the payment yet."
    first, *others = sent
    if others:
        rival = f"the one to {others[0].recipient} in {len(others[0].nodes)}"
        return f"The payment to {first.recipient} is in {plural(len(first.nodes), 'mempool')}, and {rival}."
    return f"The payment to {first.recipient} is in {len(first.nodes)} of the {count} mempools."
