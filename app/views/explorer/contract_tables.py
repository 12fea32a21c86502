"""Contract details for the explorer's pages.

Address pages show source, calls, callers, events and storage. Transaction pages show the call, its events and the
reason for a failure.
"""

from collections import Counter
from typing import Any

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import format_count
from app.base.models import Cell, Column, NamedValue, Table
from app.base.text import clean
from app.run.address_fields import build_phrase_field
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.cache import per_world
from app.run.contracts import contracts
from app.run.contracts.contracts import ContractLibrary, Deployed, Interaction
from app.run.contracts.notation import AmountWriter, adapt_holders, find_amount_writer
from app.run.contracts.storage import build_storage_table
from app.run.payments.tokens import get_token_after
from chain.contracts.abi import Abi
from chain.contracts.evm.message import Log
from chain.ledger.actions import Call, Transfer
from chain.simulation.world import World
from chain.units import Address, TimeUs


def build_contract_fields(contract: Deployed) -> tuple[NamedValue, ...]:
    artifact = contract.artifact
    if artifact is None:
        return (NamedValue("source", "source", "not known", "muted", note="open its artifact: 5, then L"),)
    return (NamedValue("source", "source", artifact.name, "accent", note=clean(artifact.compiler, 40)),)


def build_contract_tables(world: World, holders: Holders, contract: Deployed, at_us: TimeUs) -> tuple[Table[Any], ...]:
    """Return calls, events, storage and callers."""
    holders = adapt_holders(holders, contract.artifact)
    storage, _ = build_storage_table(world, contract, world.ledger.state(get_canonical(world, at_us).hash), holders)
    return (
        contracts.build_call_table(world, contract, holders),
        contracts.build_event_table(contract, holders),
        storage,
        _build_callers(world, contract, holders),
    )


Callers = tuple[object, list[Address], Counter[Address], Counter[Address]]
_known = per_world(dict[Address, Callers])
"""Cached callers by contract: the interactions they were computed from, callers, calls, and failed calls."""


def _build_callers(world: World, contract: Deployed, holders: Holders) -> Table[Address]:
    """Return a contract's callers, the most active first. The counts are cached until the head changes."""
    known = _known(world)
    interactions = contract.interactions
    if contract.address not in known or known[contract.address][0] is not interactions:
        calls = Counter(interaction.signed.sender for interaction in interactions)
        failed = Counter(
            interaction.signed.sender for interaction in interactions if not interaction.receipt.is_success
        )
        known[contract.address] = interactions, sorted(calls, key=lambda call: (-calls[call], call)), calls, failed
    _, callers, calls, failed = known[contract.address]

    def build_row(who: Address) -> tuple[Cell, ...]:
        bad = Cell(format_count(failed[who]), "bad") if failed[who] else Cell("–", "muted")
        return Cell(clean(holders.describe(who), 40), "accent"), Cell(format_count(calls[who])), bad

    title = f"Callers {format_count(len(callers))}"
    empty = "No calls yet"
    columns = (
        Column("caller", 14, is_flexible=True),
        Column("calls", 6, "right", kind="quantity"),
        Column("failed", 6, "right", kind="quantity"),
    )
    return Table(
        title=title,
        columns=columns,
        items=callers,
        build_row=build_row,
        name_entity=lambda who: Entity("address", who),
        empty=empty,
        is_ranked=True,
    )


# A transaction's page --------------------------------------------------------------------------------------------


def _find_notation(holders: Holders, library: ContractLibrary, code: bytes) -> tuple[Abi, Holders]:
    """Return what it takes to read and write the values of a contract."""
    artifact = library.find(code)
    return artifact.abi if artifact is not None else contracts.NO_ABI, adapt_holders(holders, artifact)


def _find_amount_writer(
    world: World, interaction: Interaction, address: Address, library: ContractLibrary, holders: Holders
) -> AmountWriter | None:
    artifact = library.find(world.ledger.state(interaction.block.hash).get_code(address))
    return find_amount_writer(get_token_after(world, address, interaction.block), artifact, holders)


def build_call_fields(
    world: World, holders: Holders, interaction: Interaction, library: ContractLibrary
) -> list[NamedValue]:
    """Return the fields for a call, a created contract and a failure."""
    action = interaction.signed.transaction.action
    receipt = interaction.receipt
    fields: list[NamedValue] = []
    abi = contracts.NO_ABI
    if isinstance(action, Call | Transfer):
        code = world.ledger.state(interaction.block.hash).get_code(action.recipient)
        abi, holders = _find_notation(holders, library, code)

        def write(holders: Holders) -> str:
            write_amount = _find_amount_writer(world, interaction, action.recipient, library, holders)
            return contracts.describe_data(interaction.signed.transaction.data, abi, holders, write_amount)

        note = f"press {name_key('page.debug')} to debug"
        fields.append(build_phrase_field("call", "call", write, holders, "strong", note=note))
    if receipt.created is not None:
        name = holders.describe_long(receipt.created)
        entity = Entity("address", receipt.created)
        fields.append(NamedValue("created", "created", name, "accent", entity=entity))

    def explain_failure(holders: Holders) -> str:
        return library.explain_revert(receipt.output, abi, holders) if receipt.output else receipt.error

    if not receipt.is_success:
        fields.append(build_phrase_field("failed", "failed", explain_failure, holders, "bad"))
    return fields


def build_event_table(world: World, holders: Holders, interaction: Interaction, library: ContractLibrary) -> Table[Log]:
    """Return the events of a transaction, including those of internal calls."""

    def build_row(log: Log) -> tuple[Cell, ...]:
        code = world.ledger.state(interaction.block.hash).get_code(log.address)
        write_amount = _find_amount_writer(world, interaction, log.address, library, holders)
        name, values = contracts.describe_log(log, *_find_notation(holders, library, code), write_amount)
        return Cell(holders.describe(log.address), "accent"), Cell(clean(name, 30)), Cell(clean(values, 160))

    columns = Column("contract", 12), Column("event", 14), Column("values", 24, is_flexible=True, kind="sentence")
    title = f"Events {len(interaction.receipt.logs)}"
    logs = interaction.receipt.logs
    return Table(
        title=title,
        columns=columns,
        items=logs,
        build_row=build_row,
        name_entity=lambda contract: Entity("address", contract.address),
        empty="No events",
    )
