"""The contracts of a run: their calls, events and storage.

A contract is discovered through the transaction that created it, an event it emitted or a call to it. Its ABI is looked
up by code among the shipped contracts and those the user compiled or opened (``ContractLibrary``).
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Mapping
from functools import cache, partial
from itertools import islice
from types import MappingProxyType
from typing import Any, Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import format_clock, format_coins, format_count
from app.base.models import Cell, Column, NamedValue, Table
from app.base.text import clean
from app.run.address_fields import build_address_field
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.cache import per_world
from app.run.contracts.arranged import find_arranged
from app.run.contracts.counted_calls import write_amounts
from app.run.contracts.deployment_size import Misfit, find_misfit
from app.run.contracts.factories import FactoryWatch
from app.run.contracts.notation import AmountWriter, adapt_holders, find_amount_writer, is_amount
from app.run.contracts.own_contracts import read_own
from app.run.contracts.values import format_value, write_value
from app.run.payments.tokens import Token, get_token
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import SELECTOR_BYTES, Abi, Parameter
from chain.contracts.artifact import Artifact, find_artifact, read_artifact
from chain.contracts.evm.message import Log
from chain.contracts.library import get_codes, iter_matching, iter_names, load_artifact, read_source
from chain.errors import InvalidEncoding
from chain.ledger.actions import Create
from chain.ledger.block import Receipt
from chain.ledger.block_run import runs_code
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction
from chain.simulation.commands import PublishContract
from chain.simulation.world import World
from chain.units import Address, TimeUs
from chain.wallet.address import encode_ethereum_address

MAX_SHOWN: Final = 5_000
NO_ABI: Final = Abi()


class Interaction(NamedTuple):
    """A transaction that created a contract, called it, or made it emit an event."""

    block: BlockRecord
    position: int
    """Index in its block."""
    signed: SignedTransaction
    receipt: Receipt


class ContractIndex:
    """The transactions that involve each contract."""

    def __init__(self) -> None:
        self.interactions: dict[Address, list[Interaction]] = {}
        """By contract, in the order in which blocks were published, on all branches."""
        self.known: dict[Address, tuple[BlockRecord, tuple[Interaction, ...]]] = {}
        """Cache of ``get_interactions``: the latest result per contract, with its head."""
        self._count = 0
        self._factories = FactoryWatch()

    def update(self, world: World) -> None:
        """Index the blocks published since the last call, and learn the contracts published with them."""
        if self._count < len(world.tree):
            get_library().learn(
                command for command in world.history.commands.values() if isinstance(command, PublishContract)
            )
        for record in world.tree.records[self._count :]:
            execution = world.ledger.execution(record.hash)
            if not execution.balances:  # no code has run, so its transactions and receipts can stay packed
                continue
            receipts = execution.receipts
            made = self._factories.find_created(world.ledger, record.block)
            for position, (signed, receipt) in enumerate(zip(record.block.transactions, receipts, strict=True)):
                called = signed.transaction.action.recipient if runs_code(signed.transaction) else None
                emitters = (log.address for log in receipt.logs)
                for address in dict.fromkeys((receipt.created, called, *emitters, *made.get(position, ()))):
                    if address is not None:
                        self.interactions.setdefault(address, []).append(Interaction(record, position, signed, receipt))
        self._count = len(world.tree)


get_contract_index = per_world(ContractIndex, ContractIndex.update)


# Interfaces ------------------------------------------------------------------------------------------------------


def read_notice(source: str) -> str:
    """Return a source's documentation for users."""
    text = re.search(r'"""\s*(?:@title.*?@notice\s+)?(.+?)(?:@dev|""")', source, re.DOTALL)
    return " ".join(text[1].split()) if text is not None else ""


def describe_source(source: str) -> str:
    """Return the first sentence of a source's documentation."""
    return read_notice(source).partition(". ")[0].rstrip(".")


SOUGHT: Final = {
    "token": "ERC-20",
    "deed": "NFT",
    "auction": "",
    "crowdfunding": "",
    "token_sale": "ICO",
    "escrow": "",
    "vault": "multisig",
    "dao": "votes",
    "pool": "DEX",
    "lending": "DeFi",
    "stable_coin": "DeFi",
    "oracle": "",
    "supply_chain": "",
    "identity": "",
    "credentials": "",
    "channel": "layer 2",
}
"""The most popular contracts, with a common term for each."""


class ContractLibrary:
    """The shipped contracts and the user's own."""

    def __init__(self, own: Mapping[str, Artifact] = MappingProxyType({})) -> None:
        self.own = dict(own)
        """Contracts that the user compiled or opened, by name."""
        self._published: dict[bytes, Artifact] = {}
        """Contracts published in runs, by their JSON. Nobody has checked their sources, so all others go first."""
        self._found: dict[bytes, Artifact | None] = {}

    def add(self, artifact: Artifact) -> None:
        self.own[artifact.name] = artifact
        self._found.clear()

    def learn(self, published: Iterable[PublishContract]) -> None:
        """Remember the contracts that were published in a run."""
        for command in published:
            if command.artifact not in self._published:
                self._published[command.artifact] = read_artifact(command.artifact)
                self._found.clear()

    def get_names(self) -> tuple[str, ...]:
        """Return all names: the user's own first, then the most popular."""
        shipped = sorted(iter_names(), key=lambda name: [*SOUGHT, name].index(name))
        return (*self.own, *(name for name in shipped if name not in self.own))

    def get(self, name: str) -> Artifact:
        return self.own.get(name) or load_artifact(name)

    def get_source(self, name: str) -> str:
        """Return a contract's source, without loading a shipped one's artifact."""
        return self.own[name].source if name in self.own else read_source(name)

    def find_misfit(self, name: str, gas_limit: int) -> Misfit | None:
        """Return why a contract doesn't fit into blocks of this size, without loading a shipped one's artifact."""
        own = self.own.get(name)
        creation, runtime = get_codes()[name] if own is None else (own.bytecode, own.runtime)
        return find_misfit(creation, runtime, gas_limit)

    def find(self, code: bytes) -> Artifact | None:
        """Return the artifact with this runtime code, ignoring the values of immutables."""
        if code not in self._found:
            shipped = iter_matching(code)
            trusted = find_artifact((*self.own.values(), *shipped), code) or find_arranged(code)
            self._found[code] = trusted or find_artifact(self._published.values(), code)
        return self._found[code]

    def find_creating(self, code: bytes) -> Artifact | None:
        """Return the artifact with this initcode. Constructor arguments may follow it."""
        shipped = iter_matching(code, creates=True)
        trusted = find_artifact((*self.own.values(), *shipped), code, creates=True)
        return trusted or find_artifact(self._published.values(), code, creates=True)

    def find_running(self, code: bytes, creates: bool) -> Artifact | None:
        """Return the artifact of the code that a call runs."""
        return self.find_creating(code) if creates else self.find(code)

    def explain_revert(self, data: bytes, abi: Abi, holders: Holders | None = None) -> str:
        """Describe why a call reverted. An error missing from its ABI may come from a contract it called."""
        abis = (abi, *(artifact.abi for artifact in (*self.own.values(), *self._published.values())))
        known = (abi for abi in abis if any(error.selector == data[:SELECTOR_BYTES] for error in abi.errors))
        if holders is None:  # only Solidity has errors with values
            return next(known, abi).explain_revert(data, partial(format_value, describe=encode_ethereum_address))
        write = partial(write_value, holders=holders)
        return next(known, abi).explain_revert(data, write, is_whole=holders.is_in_full)


@cache
def get_library() -> ContractLibrary:
    """Return the program's contract library, which all screens and runs share."""
    return ContractLibrary(read_own()[0])


# Deployed contracts ----------------------------------------------------------------------------------------------


class Deployed(NamedTuple):
    """A deployed contract at a point in time."""

    address: Address
    name: str
    artifact: Artifact | None
    code: bytes
    interactions: tuple[Interaction, ...]
    """On the canonical branch until then, oldest first."""
    token: Token | None = None

    @property
    def abi(self) -> Abi:
        return self.artifact.abi if self.artifact else NO_ABI


def list_deployed(world: World, at_us: TimeUs, library: ContractLibrary, holders: Holders) -> tuple[Deployed, ...]:
    """Return the contracts deployed by a point in time, oldest first."""
    index = get_contract_index(world)
    if not index.interactions:
        return ()
    found = (get_deployed(world, address, at_us, library, holders) for address in index.interactions)
    return tuple(contract for contract in found if contract is not None)


def get_deployed(
    world: World, address: Address, at_us: TimeUs, library: ContractLibrary, holders: Holders
) -> Deployed | None:
    """Return a contract at a point in time, or None if the address had no code then."""
    code = world.ledger.state(get_canonical(world, at_us).hash).get_code(address)
    if not code:
        return None
    interactions = get_interactions(world, address, at_us)
    made = next(
        (
            interaction.signed.transaction.action
            for interaction in interactions
            if interaction.receipt.created == address
        ),
        None,
    )
    artifact = library.find(code) or (library.find_creating(made.code) if isinstance(made, Create) else None)
    known = holders.get(address)
    name = artifact.name if artifact else "unknown code"
    token = get_token(world, address, at_us)
    if known:
        name = known.name
    elif token:
        name = f"{token.name or token.symbol} ({name})"
    return Deployed(address, name, artifact, code, interactions, token)


def get_interactions(world: World, address: Address, at_us: TimeUs) -> tuple[Interaction, ...]:
    """Return a contract's interactions on the canonical branch until a point in time, oldest first.

    If the branch has only grown since the last call, only the new blocks are read.
    """
    head = get_canonical(world, at_us)
    index = get_index(world)
    contracts = get_contract_index(world)
    interactions = contracts.interactions.get(address, [])
    known = contracts.known.get(address)
    if known is not None and head.height < known[0].height and index.is_on_branch(head, known[0]):
        return known[1][: bisect_right(known[1], head.height, key=lambda interaction: interaction.block.height)]
    if known is None or not index.is_on_branch(known[0], head):
        found = tuple(
            interaction
            for interaction in interactions
            if interaction.block.height <= head.height and index.is_on_branch(interaction.block, head)
        )
    elif known[0] is head:
        return known[1]
    else:
        older, answer = known
        start = bisect_left(interactions, older.published_us, key=lambda interaction: interaction.block.published_us)
        stop = bisect_right(interactions, head.published_us, key=lambda interaction: interaction.block.published_us)
        later = (
            interaction
            for interaction in interactions[start:stop]
            if older.height < interaction.block.height <= head.height
        )
        found = answer + tuple(interaction for interaction in later if index.is_on_branch(interaction.block, head))
    contracts.known[address] = head, found
    return found


DEPLOYED_COLUMNS: Final = (
    Column("contract", 16, is_flexible=True),
    Column("calls", 5, "right", kind="quantity"),
    Column("balance", 10, "right", kind="quantity"),
)


def build_deployed_row(contract: Deployed, state: State, holders: Holders, name_cells: int = 30) -> tuple[Cell, ...]:
    balance = state.get_account(contract.address).balance
    return (
        Cell(
            holders.name_contract(contract.address, name_cells) or clean(contract.name, 30),
            "text" if contract.artifact else "muted",
        ),
        Cell(format_count(len(contract.interactions))),
        Cell(format_coins(balance, holders.ledger, 2) if balance else "–", "text" if balance else "muted"),
    )


def build_call_table(world: World, contract: Deployed, holders: Holders) -> Table[Interaction]:
    """Return a contract's calls, newest first."""

    def build_row(interaction: Interaction) -> tuple[Cell, ...]:
        return (
            Cell("✔", "good") if interaction.receipt.is_success else Cell("✖", "bad"),
            Cell(format_clock(interaction.block.block.header.time_us), "muted"),
            Cell(clean(holders.describe(interaction.signed.sender), 20)),
            Cell(clean(describe_call(world, interaction, contract, holders), 120)),
            Cell(format_count(interaction.receipt.gas_used), "muted"),
        )

    columns = (
        Column("", 1),
        Column("time", 12, kind="quantity"),
        Column("who", 14),
        Column("call", 22, is_flexible=True, kind="sentence"),
        Column("gas", 9, "right", kind="quantity"),
    )
    title = f"Calls {format_count(len(contract.interactions))}"
    empty = "No calls yet"
    return Table(
        title=title,
        columns=columns,
        items=contract.interactions[::-1],
        build_row=build_row,
        name_entity=lambda interaction: Entity("transaction", interaction.signed.id),
        empty=empty,
        identify=lambda interaction: interaction.signed.id,
        is_newest_first=True,
    )


def describe_call(world: World, interaction: Interaction, contract: Deployed, holders: Holders) -> str:
    """Return a call with its arguments and, if it failed, the reason."""
    action = interaction.signed.transaction.action
    holders = adapt_holders(holders, contract.artifact)
    if isinstance(action, Create):
        text = "created"
    elif action.recipient == contract.address:
        write_amount = find_amount_writer(contract.token, contract.artifact, holders)
        amounts = write_amounts(world, interaction.block, action, contract.code, contract.abi)
        text = describe_data(interaction.signed.transaction.data, contract.abi, holders, write_amount, amounts)
        if action.amount and action.data:
            text += f" with {format_coins(action.amount, holders.ledger)}"
    elif action.recipient:
        text = f"within a call to {holders.describe(action.recipient)}"
    else:
        text = "while deploying another contract"
    if not interaction.receipt.is_success:
        output = interaction.receipt.output
        write = partial(write_value, holders=holders)
        reason = contract.abi.explain_revert(output, write) if output else interaction.receipt.error
        text += f" – {reason}"
    return text


def describe_data(
    data: bytes,
    abi: Abi,
    holders: Holders,
    write_amount: AmountWriter | None = None,
    amounts: Mapping[int, str] = MappingProxyType({}),
) -> str:
    """Decode call data to a function name and arguments. ``amounts`` are those that are written already."""
    function = abi.find_function(data)
    if function is None and data and holders.is_in_full:
        return f"0x{data.hex()}"
    if function is None:
        return f"0x{data[:4].hex()}…" if data else "coins only"
    try:
        values = function.decode_call(data)
    except InvalidEncoding:
        return f"{function.name}(?)"
    pairs = enumerate(zip(function.inputs, values, strict=True))
    shown = (amounts.get(position) or _show(*pair, holders, write_amount) for position, pair in pairs)
    return f"{function.name}({', '.join(shown)})"


def build_event_table(contract: Deployed, holders: Holders) -> Table[tuple[Interaction, Log]]:
    """Return a contract's events, newest first."""
    logs = ((interaction, log) for interaction in reversed(contract.interactions) for log in interaction.receipt.logs)
    events = list(islice((log for log in logs if log[1].address == contract.address), MAX_SHOWN))
    write_amount = find_amount_writer(contract.token, contract.artifact, holders)

    def build_row(event_log: tuple[Interaction, Log]) -> tuple[Cell, ...]:
        name, values = describe_log(event_log[1], contract.abi, holders, write_amount)
        when = format_clock(event_log[0].block.block.header.time_us)
        return Cell(when, "muted"), Cell(clean(name, 30), "accent"), Cell(clean(values, 160))

    columns = (
        Column("time", 12, kind="quantity"),
        Column("event", 14),
        Column("values", 24, is_flexible=True, kind="sentence"),
    )
    title = f"Events {format_count(len(events))}"
    empty = "No events yet"
    return Table(
        title=title,
        columns=columns,
        items=events,
        build_row=build_row,
        name_entity=lambda event_log: Entity("transaction", event_log[0].signed.id),
        empty=empty,
        identify=lambda event_log: (event_log[0].signed.id, event_log[1]),
        is_newest_first=True,
    )


def describe_log(log: Log, abi: Abi, holders: Holders, write_amount: AmountWriter | None = None) -> tuple[str, str]:
    found = abi.decode_log(log)
    if found is None:
        return "unknown", f"0x{log.data[:32].hex()}"
    event, values = found
    parameters = {parameter.name or str(index): parameter for index, parameter in enumerate(event.inputs)}
    shown = (f"{name} {_show(parameters.get(name), value, holders, write_amount)}" for name, value in values.items())
    return event.name, ", ".join(shown)


def _show(parameter: Parameter | None, value: Any, holders: Holders, write_amount: AmountWriter | None) -> str:
    if parameter is None:
        return str(value)
    if write_amount is not None and is_amount(parameter):
        return write_amount(value)
    try:
        return write_value(parameter.type, value, holders)
    except TypeError, AttributeError, ValueError:  # logs hold only the hash of a long indexed value
        return f"0x{value.hex()}" if isinstance(value, bytes) else str(value)


def build_contract_fields(contract: Deployed, state: State, holders: Holders) -> tuple[NamedValue, ...]:
    """Return a contract's general properties."""
    artifact = contract.artifact
    made = contract.interactions[0] if contract.interactions else None
    words = sum(1 for _ in state.iterate_storage(contract.address))
    fields = [build_address_field("address", "address", contract.address, holders, "accent")]
    if made is not None and made.receipt.created == contract.address:
        when = format_clock(made.block.published_us)
        fields.append(build_address_field("creator", "deployed by", made.signed.sender, holders))
        fields.append(NamedValue("block", "in block", f"#{made.block.height}", note=when))
    return (
        *fields,
        NamedValue("source", "source", artifact.name if artifact else "unknown"),
        NamedValue("compiler", "compiler", artifact.compiler if artifact else "–", "muted"),
        NamedValue("balance", "balance", format_coins(state.get_account(contract.address).balance, holders.ledger)),
        NamedValue("code", "code", f"{format_count(len(contract.code))} bytes", note="can never be changed"),
        NamedValue("words", "storage", f"{format_count(words)} words"),
        NamedValue("calls", "calls", format_count(len(contract.interactions))),
    )
