"""Search by height, hash, address, node, name, token or label.

It finds only what exists at the moment on screen. If there are no matches, the message explains why.
"""

import re
from bisect import bisect_right
from collections.abc import Callable
from itertools import islice
from typing import Final, NamedTuple

from app.base.entities import Entity, Kind
from app.base.formatting import format_clock, format_coins, name_node, plural, read_height, shorten_hash
from app.base.models import Cell, Column, Tone
from app.base.search import begins_with
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_node_head, name_block
from app.run.blocks.index import PrefixIndex, RunIndex, get_block, get_index, get_submitted
from app.run.contracts.contracts import get_deployed, get_library
from app.run.payments.tokens import Token, list_tokens
from app.views.explorer.pages import LISTS
from app.views.explorer.status import get_block_status
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput, describe_error
from chain.names import fold_name
from chain.node.transaction_records import TransactionRecord
from chain.simulation.history import Record
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs
from chain.wallet.address import ADDRESS_BYTES, decode_address, encode_address, is_address
from chain.wallet.bech32m import CHARSET

MAX_RESULTS: Final = 60
HASH_DIGITS: Final = 64
LEAST_HASH_DIGITS: Final = 3
LEAST_ADDRESS_LETTERS: Final = 3
LEAST_EVENT_LETTERS: Final = 4
EVENTS_SEARCHED: Final = 5_000
"""Number of latest events searched for text."""
MAX_EVENTS: Final = 20
_ADDRESS_HEAD: Final = encode_address(Address(bytes(ADDRESS_BYTES)))[:4]
_NODE: Final = re.compile(r"(?:n|node|v|validator|signer|producer|miner)\s*(\d{1,5})")
_HASH: Final = re.compile(rf"(?:0x)?([0-9a-f]{{{LEAST_HASH_DIGITS},{HASH_DIGITS}}})")
_SHORT_HASH: Final = re.compile(r"(?:0x)?([0-9a-f]{2,40})(?:…|\.{2,3})([0-9a-f]{2,8})")
ALLOWED: Final = (
    "a height (812), a hash or either end of it (9f3a), an address (cr1… or 0x…), a node or validator (n07), a name, "
    "token or label (faucet), or a list (stale)"
)

COLUMNS: Final = (
    Column("", 2),
    Column("what", 11),
    Column("name", 22, is_flexible=True),
    Column("", 20, is_flexible=True, kind="sentence"),
)


class SearchResult(NamedTuple):
    """A search result."""

    entity: Entity
    mark: str
    title: str
    note: str
    tone: Tone = "text"
    keywords: str = ""
    """What it is ranked by, if not by its title."""


class SearchResults(NamedTuple):
    """The results of a search."""

    results: tuple[SearchResult, ...]
    message: str
    """Message shown above the results."""


def search(world: World, holders: Holders, text: str, at_us: TimeUs) -> SearchResults:
    """Return what matches a text, best matches first."""
    query = " ".join(text.lower().split())
    if not query:
        return SearchResults(_suggest(world, holders, at_us), f"Type {ALLOWED}")
    results: dict[Entity, SearchResult] = {}
    for find in FINDERS:
        for result in find(world, holders, query, at_us):
            results.setdefault(result.entity, result)
    if not results:
        return SearchResults((), explain_nothing(world, query, at_us))
    ranked = sorted(results.values(), key=lambda result: not begins_with(result.keywords or result.title, query))
    found = tuple(ranked[:MAX_RESULTS])
    more = " or more; type more to narrow the search" if len(results) >= MAX_RESULTS else ""
    return SearchResults(found, f"{plural(len(found), 'match', 'matches')}{more}")


def explain_nothing(world: World, query: str, at_us: TimeUs) -> str:
    """Return why there are no matches."""
    height = read_height(query)
    node = _NODE.fullmatch(query)
    head = get_canonical(world, at_us)
    moment = format_clock(at_us)
    if height is not None and height > head.height:
        return f"There is no block #{height} at {moment}: the chain has reached #{head.height}."
    if node and int(node[1]) >= world.node_count:
        return f"There is no node n{node[1]}: the nodes are n00 to n{world.node_count - 1:02d}."
    if is_address(query) and not _HASH.fullmatch(query):
        try:
            decode_address(query)
        except InvalidInput as error:
            return describe_error(error)
    if _HASH.fullmatch(query):
        return f"As of {moment}, no published block or transaction has a hash that begins or ends with {query}."
    return f"Nothing matches “{query[:60]}” at {moment}. You can search for {ALLOWED}."


def build_row(result: SearchResult) -> tuple[Cell, ...]:
    """Return the cells of a result for COLUMNS."""
    is_named = result.entity.kind in ("address", "transaction", "node")
    return (
        Cell(result.mark, result.tone),
        Cell(result.entity.kind, "muted"),
        Cell(result.title, "strong", "text" if is_named else "sentence"),
        Cell(result.note),
    )


# Finders ---------------------------------------------------------------------------------------------------------


def _suggest(world: World, holders: Holders, at_us: TimeUs) -> tuple[SearchResult, ...]:
    """Return suggestions: the newest block, the user's accounts and the faucet."""
    own = [_build_holder(world, holders, address, at_us) for address in holders.labels]
    head = _build_block(world, get_canonical(world, at_us), at_us)
    return (head, *own, _build_holder(world, holders, world.faucet.address, at_us))


def _build_block(world: World, record: BlockRecord, at_us: TimeUs) -> SearchResult:
    status = get_block_status(world, record, at_us)
    title = f"{name_block(world, record, at_us)} {shorten_hash(record.hash)}"
    note = f"{status.words} · {plural(len(record.block.transactions), 'transaction')}"
    return SearchResult(
        entity=Entity("block", record.hash), mark=status.glyph, title=title, note=note, tone=status.tone
    )


def _build_holder(world: World, holders: Holders, address: Address, at_us: TimeUs) -> SearchResult:
    holder = holders.get(address)
    contract = get_deployed(world, address, at_us, get_library(), holders)
    balance = world.ledger.state(get_canonical(world, at_us).hash).get_account(address).balance
    known = holder or contract
    name = holders.name_contract(address) or (known.name if known else "")
    title = f"{name} {holders.shorten(address)}".lstrip()
    kind = "contract" if contract else "unknown holder"
    if holder:
        kind = holder.kind
    return SearchResult(
        entity=Entity("address", address),
        mark="●",
        title=title,
        note=f"{kind} · {format_coins(balance, world.setup.ledger, 4)}",
        tone="accent",
    )


def _find_heights(world: World, _holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    height = read_height(query)
    index = get_index(world)
    head = get_canonical(world, at_us)
    records = [] if height is None else index.get_at_height(height, at_us)
    records.sort(key=lambda record: not index.is_on_branch(record, head))
    return [_build_block(world, record, at_us) for record in records]


def _find_nodes(world: World, _holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    match = _NODE.fullmatch(query) or re.fullmatch(r"(\d{1,5})", query)
    cities = [
        node for node, location in enumerate(world.network.places) if len(query) > 2 and query in location.city.lower()
    ]
    matching = [*dict.fromkeys([*_find_named(world, query), *cities])]
    nodes = [int(match[1])] if match and int(match[1]) < world.node_count else matching
    return [_build_node(world, node, at_us) for node in nodes[:MAX_RESULTS]]


def _find_named(world: World, query: str) -> list[int]:
    """Return the nodes whose names from the scenario contain a text."""
    wanted = fold_name(query).removeprefix("@")
    return [node for node, name in world.setup.node_names.names.items() if wanted in fold_name(name)]


def _build_node(world: World, node: int, at_us: TimeUs) -> SearchResult:
    is_online = world.network.links.is_online(node, at_us)
    head = get_node_head(world, node, at_us)
    note = f"{world.network.places[node].city} · on #{head.height}" if is_online else "switched off"
    return SearchResult(
        entity=Entity("node", node),
        mark="●" if is_online else "○",
        title=name_node(world, node),
        note=note,
        tone="text" if is_online else "muted",
    )


def _find_holders(world: World, holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    addresses = [address for address, _ in holders.search(query, MAX_RESULTS)]
    if is_address(query):
        try:
            addresses.append(decode_address(query))
        except InvalidInput:
            addresses += _find_addresses(get_index(world), query, at_us)
    return [_build_holder(world, holders, address, at_us) for address in dict.fromkeys(addresses)]


def _find_addresses(index: RunIndex, query: str, at_us: TimeUs) -> list[Address]:
    """Return used addresses with a given prefix, or prefix and suffix as in ``cr1qw508…k3v7``.

    Each letter encodes five bits, which are converted to hexadecimal digits for the index.
    """
    if ways := _get_ways(query):
        used = (
            Address(address)
            for address in index.addresses.iter_with(*ways[0])
            if index.is_used(Address(address), at_us)
        )
        return list(islice(used, MAX_RESULTS))
    begin, _, end = query.replace(" ", "").replace("...", "…").partition("…")
    letters = begin[len(_ADDRESS_HEAD) :]
    if len(letters) < LEAST_ADDRESS_LETTERS or any(letter not in CHARSET for letter in letters):
        return []
    bits = "".join(f"{CHARSET.index(letter):05b}" for letter in letters)[: 8 * ADDRESS_BYTES]
    digits = f"{int(bits[: len(bits) & ~3], 2):0{len(bits) // 4}x}"
    found = (
        Address(address) for address in index.addresses.iter_with(digits, "") if index.is_used(Address(address), at_us)
    )
    alike = (address for address in found if (text := encode_address(address)).startswith(begin) and text.endswith(end))
    return list(islice(alike, MAX_RESULTS))


def _find_tokens(world: World, holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    """Return the tokens whose symbol or name contains the query, exact matches first."""
    found = [
        token for token in list_tokens(world, at_us) if query in token.symbol.lower() or query in token.name.lower()
    ]
    found.sort(key=lambda token: query not in (token.symbol.lower(), token.name.lower()))
    return [_build_token(holders, token) for token in found[:MAX_RESULTS]]


def _build_token(holders: Holders, token: Token) -> SearchResult:
    name = holders.name_contract(token.address)
    return SearchResult(
        entity=Entity("address", token.address),
        mark="◈",
        title=name or token.title,
        note=f"{token.unit} · token · contract" if name else "token · contract",
        tone="accent",
        keywords=token.title,
    )


def _find_contracts(world: World, holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    """Return the deployed contracts whose name, symbol or source contains the query."""
    found = holders.search_contracts(query)[:MAX_RESULTS]
    return [_build_holder(world, holders, address, at_us) for address in found]


def _find_notes(world: World, holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    """Return the transactions whose notes contain the query, newest first."""
    noted = (transaction for transaction, note in holders.notes.items() if query in note.lower())
    records = [record for transaction in noted if (record := get_submitted(world, transaction, at_us)) is not None]
    records.sort(key=lambda record: -record.index)
    return [
        _build_transaction(world, record)._replace(
            title=f"{clean(holders.notes[record.id], 40)} {shorten_hash(record.id)}"
        )
        for record in records[:MAX_RESULTS]
    ]


def _find_lists(_world: World, _holders: Holders, query: str, _at_us: TimeUs) -> list[SearchResult]:
    """Return the lists with a keyword that begins with the query."""
    if len(query) <= 2:
        return []
    results = []
    for name, spec in LISTS.items():
        keywords = (*spec.words.split(), spec.title.lower())
        if any(keyword.startswith(query) for keyword in keywords):
            entity = Entity("list", name)
            results.append(SearchResult(entity=entity, mark="≡", title=spec.title, note=spec.note, tone="accent"))
    return results


def _find_events(world: World, _holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    """Return recent events that contain the query, newest first, without transactions and blocks."""
    if len(query) < LEAST_EVENT_LETTERS:
        return []
    records = world.history.records
    index = get_index(world)
    count = bisect_right(index.events, at_us, key=lambda position: records[position].time_us)
    latest = index.events[max(0, count - EVENTS_SEARCHED) : count]
    alike = (position for position in reversed(latest) if query in _describe_event(records[position]))
    return [_build_event(world, records[position], position) for position in islice(alike, MAX_EVENTS)]


def _describe_event(record: Record) -> str:
    return f"{record.kind.replace('-', ' ')} {record.describe()}"


def _build_event(world: World, record: Record, index: int) -> SearchResult:
    node = f"{name_node(world, record.node)} · " if record.node >= 0 else ""
    title = clean(_describe_event(record), 80)
    note = f"{node}{format_clock(record.time_us)}"
    return SearchResult(Entity("event", index), "•", title, note)


def _find_hashes(world: World, _holders: Holders, query: str, at_us: TimeUs) -> list[SearchResult]:
    """Return blocks, transactions and refusals whose hash begins or ends with the query, newest first."""
    ways = _get_ways(query)
    index = get_index(world)
    blocks = _match(index.block_hashes, ways, lambda digest: get_block(world, digest, at_us))
    payments = _match(index.transaction_hashes, ways, lambda digest: get_submitted(world, Hash(digest), at_us))
    refused = _match(index.refused_hashes, ways, lambda digest: _get_refusal(index, digest, at_us))
    blocks.sort(key=lambda record: -record.index)
    payments.sort(key=lambda record: -record.index)
    block_results = [_build_block(world, record, at_us) for record in blocks]
    payment_results = [_build_transaction(world, record) for record in payments]
    refusal_results = [_build_refused(world, refusal) for refusal in refused]
    return block_results + payment_results + refusal_results


def _get_ways(query: str) -> tuple[tuple[str, str], ...]:
    """Return the (prefix, suffix) pairs of hashes that match a query."""
    short = _SHORT_HASH.fullmatch(query)
    joined = query.replace(" ", "")  # a whole hash may have been broken across lines
    whole = _HASH.fullmatch(joined if len(joined) >= HASH_DIGITS else query)
    if short is not None:
        return ((short[1], short[2]),)
    return ((whole[1], ""), ("", whole[1])) if whole is not None else ()


def _match[R](hashes: PrefixIndex, ways: tuple[tuple[str, str], ...], get: Callable[[bytes], R | None]) -> list[R]:
    """Return the distinct objects for the first matching hashes of each prefix and suffix."""
    found: dict[bytes, R] = {}
    for way in ways:
        there = ((digest, entry) for digest in hashes.iter_with(*way) if (entry := get(digest)) is not None)
        found.update(islice(there, MAX_RESULTS))
    return list(found.values())


def _build_transaction(world: World, record: TransactionRecord) -> SearchResult:
    action = record.signed.transaction.action
    note = f"{format_coins(action.amount, world.setup.ledger, 4)} at {format_clock(record.submitted_us)}"
    return SearchResult(Entity("transaction", record.id), "→", shorten_hash(record.id), note)


def _get_refusal(index: RunIndex, subject: bytes, at_us: TimeUs) -> Record | None:
    first = index.refusals[subject][0]
    return first if first.time_us <= at_us else None


def _build_refused(world: World, refusal: Record) -> SearchResult:
    kind: Kind = "block" if refusal.kind == "refused-block" else "transaction"
    entity = Entity(kind, refusal.subject)
    return SearchResult(
        entity=entity,
        mark="✗",
        title=shorten_hash(refusal.subject),
        note=f"refused by {name_node(world, refusal.node)}",
        tone="bad",
    )


FINDERS: Final = (
    _find_heights,
    _find_nodes,
    _find_holders,
    _find_notes,
    _find_tokens,
    _find_hashes,
    _find_lists,
    _find_contracts,
    _find_events,
)
"""Search functions in order of priority."""
