"""Registry of the explorer's pages and lists."""

from collections.abc import Callable
from typing import Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import FULL_CELLS, name_node
from app.base.models import Explanation, NamedValue
from app.run.address_holders import Holders
from app.run.protocols.fork_choice import explain_state
from app.views.explorer.address import build_address_page
from app.views.explorer.block import build_block_page
from app.views.explorer.events import build_event_list, build_event_page
from app.views.explorer.light_client import build_light_client
from app.views.explorer.lists import (
    build_contract_list,
    build_double_spends,
    build_rich_list,
)
from app.views.explorer.model import Listing, NotThere, Page
from app.views.explorer.public_chain import build_public_chain
from app.views.explorer.stale_blocks import build_stale_blocks
from app.views.explorer.transaction import build_transaction_page
from chain.simulation.simulation import Simulation
from chain.units import Address, Hash, TimeUs

FIELD_WIDTH: Final = 40
"""Width of a field's value on a small terminal, beside label and note."""


class ListSpec(NamedTuple):
    """A list, with the keywords that find it in the search."""

    title: str
    words: str
    note: str
    build: Callable[[Simulation, Holders, TimeUs], Listing | NotThere]


LISTS: Final = {
    b"rich": ListSpec(
        "Rich list", "rich list richest accounts balances supply", "all accounts by balance", build_rich_list
    ),
    b"stale": ListSpec(
        "Stale blocks", "stale orphaned uncle blocks forks reorg", "blocks off the canonical branch", build_stale_blocks
    ),
    b"doubles": ListSpec(
        "Reused nonces",
        "reused nonces double spends conflict replaced",
        "one nonce, two transactions",
        build_double_spends,
    ),
    b"events": ListSpec(
        "Events",
        "protocol events history commands refusals faults",
        "everything in the run's history, newest first",
        build_event_list,
    ),
    b"contracts": ListSpec("Contracts", "contracts tokens token", "code on the chain", build_contract_list),
    b"public": ListSpec(
        "Public chain",
        "public chain anchors hybrid outside",
        "the chain that anchors a hybrid network",
        build_public_chain,
    ),
    b"light": ListSpec("Light client", "light client headers spv", "the chain as verified headers", build_light_client),
}


def build_page(simulation: Simulation, holders: Holders, entity: Entity, at_us: TimeUs) -> Page | NotThere:
    """Return the page of an entity at a point in time. Node pages are in ``app/views/network``."""
    if entity.kind == "real":
        page: Page = entity.key.page
        return page
    if isinstance(entity.key, int):
        return build_event_page(simulation, holders, entity.key, at_us)
    if entity.kind == "list":
        return _build_list_page(simulation, holders, LISTS[entity.key], at_us)
    if entity.kind == "block":
        return build_block_page(simulation, holders, Hash(entity.key), at_us)
    if entity.kind == "transaction":
        return build_transaction_page(simulation, holders, Hash(entity.key), at_us)
    return build_address_page(simulation, holders, Address(entity.key), at_us)


def explain_entity(simulation: Simulation, holders: Holders, entity: Entity, at_us: TimeUs) -> Explanation | None:
    """Return the explanation of an entity, or None if it does not exist at this moment."""
    if entity.kind == "node":
        return explain_state(simulation.world, entity.key, at_us)
    page = build_page(simulation, holders, entity, at_us)
    return page.explain() if isinstance(page, Page) else None


def get_copy_text(simulation: Simulation, holders: Holders, entity: Entity, at_us: TimeUs) -> tuple[str, str] | None:
    """Return the text to copy for an entity and its description, or None if it does not exist at this moment."""
    if entity.kind == "node":
        return name_node(simulation.world, entity.key, FULL_CELLS), "the name of the node"
    page = build_page(simulation, holders, entity, at_us)
    return page.copy if isinstance(page, Page) else None


def _build_list_page(simulation: Simulation, holders: Holders, spec: ListSpec, at_us: TimeUs) -> Page | NotThere:
    found = spec.build(simulation, holders, at_us)
    if isinstance(found, NotThere):
        return found
    return Page(
        title=spec.title,
        state=found.state,
        tone="accent",
        meaning=found.meaning,
        fields=tuple(field if len(field.value) < FIELD_WIDTH else _explain_in_full(field) for field in found.fields),
        tables=(found.table,),
        copy=(spec.title, "the name of the list"),
        explain=lambda: Explanation(spec.title, "", (), found.meaning),
    )


def _explain_in_full(field: NamedValue) -> NamedValue:
    """Return a field whose explanation shows the full value."""
    return field._replace(why=field.why or Explanation(field.label, "", (), f"{field.value}."))
