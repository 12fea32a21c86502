"""Names for addresses: the user's accounts and contacts, simulated people, miners, contracts and the faucet.

The user's labels take precedence over simulated names. In a class, a simulated person whose name a participant has
too is marked, as in "Ana (simulated)". No participant can have such a name, and it finds the person at any time.
The engine doesn't use these names.
"""

import re
from collections.abc import Callable, Mapping
from copy import copy
from difflib import get_close_matches
from functools import cached_property
from typing import Final, Literal, NamedTuple

from app.base.formatting import FULL_CELLS, name_node
from app.base.text import clean
from app.run.blocks.index import get_index
from app.run.cache import per_world
from app.run.lookalikes import shorten_apart
from app.run.typed_nodes import list_typed_names, write_ids
from chain.contracts.evm.host import ZERO_ADDRESS
from chain.economy.traffic import People
from chain.errors import InvalidInput
from chain.ledger.actions import Call, Create
from chain.ledger.parameters import LedgerParameters
from chain.names import MINER_MARK, fold_name
from chain.simulation.world import World
from chain.units import COIN_DECIMALS, Address, Hash
from chain.wallet.address import encode_address, encode_ethereum_address, shorten_address
from chain.wording import format_value

NO_LABELS: Final[Mapping[Address, str]] = {}
NO_NOTES: Final[Mapping[Hash, str]] = {}

HolderKind = Literal[
    "own account",
    "other wallet",
    "watched",
    "address book",
    "participant",
    "person",
    "miner",
    "member",
    "faucet",
    "contract",
]
ZERO_NAME: Final = "zero address"
_SIMULATED_NAME: Final = re.compile(rf"n\d\d+|faucet|{ZERO_NAME}", re.IGNORECASE)
NO_KINDS: Final[Mapping[Address, HolderKind]] = {}
MARK: Final = " (simulated)"


class Holder(NamedTuple):
    """Name and kind of an address's holder."""

    name: str
    kind: HolderKind


def has_ethereum_addresses(ledger: LedgerParameters) -> bool:
    """Return whether a run's addresses read ``0x…``: if it is a dev chain or counts in wei, as Solidity expects."""
    return ledger.is_for_tests or ledger.decimals != COIN_DECIMALS


def write_address(address: Address, ledger: LedgerParameters) -> str:
    """Return the full address, in the form of the run."""
    return encode_ethereum_address(address) if has_ethereum_addresses(ledger) else encode_address(address)


def write_short_address(address: Address, ledger: LedgerParameters) -> str:
    """Return a shortened address."""
    return _shorten_ethereum_address(address) if has_ethereum_addresses(ledger) else shorten_address(address)


def _shorten_ethereum_address(address: Address) -> str:
    text = encode_ethereum_address(address)
    return f"{text[:6]}…{text[-4:]}"


def is_lesson(world: World) -> bool:
    """Return whether a run is a lesson's, whose names mean its own people and contracts, whoever has joined."""
    return world.setup.is_lesson


_known = per_world(list[tuple[object, dict[Address, Holder]]])


def _get_simulated(world: World) -> dict[Address, Holder]:
    """Return the simulated holders by address. They are cached until a participant takes or leaves a node."""
    known = _known(world)
    owners, holders = known[0] if known else (None, {})
    if owners is not world.tables.owners:
        from chain.economy.application import Application  # slow import

        holders = {proposer: Holder(f"n{node:02d}", "miner") for node, proposer in enumerate(world.setup.proposers)}
        for actor in world.actors:
            if isinstance(actor, Application):
                holders |= {
                    signer.address: Holder(actor.get_person_name(n), "person") for n, signer in enumerate(actor.signers)
                }
                holders |= {
                    address: Holder(label.replace("_", " "), "contract") for label, address in actor.addresses.items()
                }
            else:
                signers = enumerate(getattr(actor, "signers", ()))
                holders |= {
                    signer.address: Holder(world.setup.person_names.get(rank), "person") for rank, signer in signers
                }
        for node, residents in enumerate(world.access.residents):  # the last resident is the node itself
            holders[residents[-1]] = Holder(f"member {name_node(world, node)}", "member")
        holders[world.faucet.address] = Holder("faucet", "faucet")
        holders |= _name_miners(world, holders)
        taken = {fold_name(owner.name) for owner in world.tables.owners.values()}
        given = taken | {word for name in taken for word in name.split()}  # the class calls Ana Ruiz "Ana"
        for address, (name, kind) in holders.items():
            if kind == "person" and fold_name(name) in given:
                holders[address] = Holder(name + MARK, kind)
            elif fold_name(name) in taken and not is_lesson(world):  # a lesson finds its contracts by name
                holders[address] = Holder(f"{name} ({kind})", kind)
        people = world.tables.owners.values()
        holders |= {person.address: Holder(clean(person.name, FULL_CELLS), "participant") for person in people}
        known[:] = [(world.tables.owners, holders)]
    return holders


def _name_miners(world: World, holders: Mapping[Address, Holder]) -> dict[Address, Holder]:
    """Return the reward addresses of the named nodes. If anybody else has such a name, it is left to them."""
    taken = {fold_name(holder.name) for holder in holders.values()}
    miners = {}
    for node, name in world.setup.node_names.names.items():
        address = world.setup.proposers[node]
        if holders[address].kind == "miner":
            miners[address] = Holder(name + MINER_MARK if fold_name(name) in taken else name, "miner")
    return miners


def _list_given_names(world: World) -> frozenset[str]:
    """Return the names that the scenario has chosen for nodes, their reward addresses and people, folded."""
    nodes = world.setup.node_names.names.values()
    people = (name for actor in world.actors if isinstance(actor, People) for name in actor.parameters.names if name)
    return frozenset(map(fold_name, (*nodes, *(name + MINER_MARK for name in nodes), *people)))


_named = per_world(list[tuple[object, dict[Address, str]]])


def _get_participants(world: World) -> Mapping[Address, str]:
    known = _named(world)
    owners = world.tables.owners
    if not known or known[0][0] is not owners:
        known[:] = [(owners, {Address(owner.address): owner.name for owner in owners.values()})]
    return known[0][1]


class Holders:
    """The holders of a run's addresses, and the notation of addresses and amounts."""

    def __init__(
        self,
        world: World,
        labels: Mapping[Address, str] = NO_LABELS,
        notes: Mapping[Hash, str] = NO_NOTES,
        kinds: Mapping[Address, HolderKind] = NO_KINDS,
        name_code: Callable[[Call | Create], str] = lambda _: "",
        elsewhere: Mapping[Address, Holder] | None = None,
    ) -> None:
        self._world = world
        self._simulated = _get_simulated(world)
        self.participants = _get_participants(world)
        """Names of the participants in a class, by address."""
        self.ledger = world.setup.ledger
        """The run's ledger parameters, which define the unit of amounts."""
        self.labels = labels
        """Labels of the user's accounts and contacts, by address."""
        self.notes = notes
        """The user's notes on transactions, by ID."""
        self.kinds = kinds
        """Kinds of the labelled addresses. Contacts are left out."""
        self.elsewhere = elsewhere or {}
        """The accounts of the user's other wallets. Any other name of an address takes precedence."""
        self._name_code = name_code
        self._is_ethereum = has_ethereum_addresses(self.ledger)
        self.counts_ether = False
        """Whether a contract's large, round numbers are written in ether."""
        self.is_in_full = False
        """Whether texts are for copying, so that nothing in them is shortened or replaced by a name."""

    @cached_property
    def _given_names(self) -> frozenset[str]:
        return _list_given_names(self._world)

    def get_note(self, transaction: bytes) -> str:
        """Return the user's note on a transaction, or an empty string."""
        return self.notes.get(Hash(transaction), "")

    def in_full(self) -> Holders:
        """Return the same holders for a text that is copied: they describe every address by writing it in full."""
        full = copy(self)
        full.is_in_full = True
        return full

    def adapt(self, *, is_ethereum: bool, counts_ether: bool) -> Holders:
        """Return the same holders in the notation of a contract. A run with Ethereum's addresses keeps them."""
        adapted = copy(self)
        adapted._is_ethereum |= is_ethereum
        adapted.counts_ether = counts_ether
        return adapted

    def get(self, address: Address) -> Holder | None:
        """Return an address's holder, or None if unknown."""
        label = self.labels.get(address)
        if label is None:
            return self._simulated.get(address) or self.elsewhere.get(address)
        name = clean(label, 40)
        kind = self.kinds.get(address, "address book")
        is_reserved = _SIMULATED_NAME.fullmatch(name) or fold_name(name) in self._given_names
        if is_reserved and self._simulated.get(address, ("",))[0] != name:
            name = f"{name} ({kind})"  # prevents impersonation of a node, a named person or the faucet
        return Holder(name, kind)

    def describe(self, address: Address | None) -> str:
        """Return the holder's name, or else the shortened address; a dash for None."""
        if address is None:
            return "–"
        return self._find_name(address) or self.name_contract(address) or self.shorten(address)

    def name_contract(self, address: Address, cells: int | None = None) -> str:
        """Return the name of a deployed contract without a holder. Only ``NamingHolders`` know any."""
        return ""

    def search_contracts(self, text: str) -> list[Address]:
        """Return the deployed contracts that match a text. Only ``NamingHolders`` know any."""
        return []

    def _find_name(self, address: Address) -> str:
        if self.is_in_full:
            return ""
        if holder := self.get(address):
            return holder.name
        return ZERO_NAME if address == ZERO_ADDRESS else ""

    def describe_contract(self, action: Call | Create) -> str:
        """Return the name of the called or created contract, by its holder or its code. Only for use after a verb."""
        if self.is_in_full:
            return self.write(action.contract) if isinstance(action, Call) else self._name_code(action) or "a contract"
        if not isinstance(action, Call):
            return clean(self._name_code(action), 40) or "a contract"
        holder = self.get(action.contract)
        name = holder.name if holder else self.name_contract(action.contract) or clean(self._name_code(action), 40)
        return name or self.shorten(action.contract)

    def describe_long(self, address: Address | None) -> str:
        """Return the holder's name and shortened address, or else the full address; a dash for None."""
        if address is None:
            return "–"
        if name := self._find_name(address):
            return f"{name} · {self.shorten(address)}"
        if name := self.name_contract(address):
            return f"{self.write(address)} · {name}"  # a narrow place cuts the name, which proves nothing
        return self.write(address)

    def write(self, address: Address) -> str:
        """Return the full address."""
        return encode_ethereum_address(address) if self._is_ethereum else encode_address(address)

    def shorten(self, address: Address) -> str:
        """Return a shortened address, in a form that no other address of the run or of the user has."""
        if self.is_in_full:
            return self.write(address)
        shorten = _shorten_ethereum_address if self._is_ethereum else shorten_address
        short = shorten(address)
        beginning = address[:2]
        similar = {known for known in self.labels if known.startswith(beginning)}
        similar.update(get_index(self._world).by_beginning.get(beginning, ()))
        similar.discard(address)
        if all(shorten(other) != short for other in similar):
            return short
        return shorten_apart(self.write(address), [self.write(other) for other in similar])

    def find(self, name: str) -> Address | None:
        """Find an address by full name, first among participants, then contacts, then simulated people.

        Accents are ignored if there is no match with them. Raises InvalidInput if the name is ambiguous.
        """
        if exact := next((address for address, known in self.participants.items() if known == name), None):
            return exact  # in Thai, for example, names may differ only in a mark
        simulated = {address: holder.name for address, holder in self._simulated.items()}
        setup = self._world.setup
        ids = {setup.proposers[node]: f"n{node:02d}" for node in setup.node_names.names}  # a named node keeps its ID
        for form in "NFC", "NFKD":
            for names in self.participants, self.labels, simulated, ids:
                found = [address for address, known in names.items() if fold_name(known, form) == fold_name(name, form)]
                if len(found) > 1:
                    allowed = "a name that only one person has; enter the address instead"
                    sentence = f"More than one person is called '{format_value(name)}'. Enter the address instead."
                    raise InvalidInput("name", name, allowed, sentence=sentence)
                if found:
                    return found[0]
        return self.find_simulated(name.removesuffix(MARK)) if name.endswith(MARK) else None

    def name_payee(self, holder: Holder) -> str:
        """Return the name to type into a wallet. In a class, a bare one is kept for a student who is about to join."""
        is_marked = holder.kind == "person" and self.participants
        return holder.name.removesuffix(MARK) + MARK if is_marked else holder.name

    def find_simulated(self, name: str) -> Address | None:
        """Find an address by the name that it would have without any participants."""
        wanted = fold_name(name), fold_name(name + MARK)
        others = (entry for entry in self._simulated.items() if entry[1].kind != "participant")
        return next((address for address, holder in others if fold_name(holder.name) in wanted), None)

    def suggest(self, name: str) -> list[str]:
        """Return the participants whom a partial or mistyped name may mean. Empty if it is somebody's full name.

        A simulated person's name counts only with its mark: who types "Sofia" probably means the student Sophia.
        """
        typed = fold_name(name)
        names = {fold_name(known): known for known in self.participants.values()}
        others = (*self.labels.values(), *(name for name, kind in self._simulated.values() if kind != "person"))
        if not typed or typed in names or typed.endswith(MARK) or typed in map(fold_name, others):
            return []
        near = [known for known in names if f" {typed}" in f" {known}"] or get_close_matches(typed, names)
        return sorted(names[known] for known in near)

    def search(self, text: str, limit: int) -> list[tuple[Address, Holder]]:
        """Return holders whose name or kind contains the text or whose address begins with it, best matches first."""
        needle = " ".join(text.lower().split())
        found: list[tuple[bool, int, int, Address, Holder]] = []
        for address in dict.fromkeys([*self.labels, *self._simulated]):
            holder = self.get(address)
            assert holder is not None
            name = holder.name.lower()
            if (
                needle in name
                or fold_name(needle) in fold_name(name)
                or needle in holder.kind
                or (needle.startswith("cr1") and encode_address(address).startswith(needle))
                or (needle.startswith("0x") and self._is_ethereum and address.hex().startswith(needle[2:]))
            ):
                found.append((not name.startswith(needle), len(name), len(found), address, holder))
        return [(address, holder) for *_, address, holder in sorted(found)[:limit]]


def find_people(world: World, text: str) -> str:
    """Replace the names in a command with their nodes: ``@Ana`` becomes ``n03``, and ``=@Ana`` becomes ``=3``.

    Participants come first. The names that the scenario gives to nodes also count without the ``@``.
    """
    owners = sorted(world.tables.owners.items(), key=lambda entry: -len(entry[1].name))

    def write_node(found: re.Match[str]) -> str:
        assert found.lastindex is not None
        node, _ = owners[found.lastindex - 1]
        return f"={node}" if found[0].startswith("=") else f"n{node:02d}"

    if owners:  # one pattern for all, since Python keeps only a few hundred compiled
        choices = "|".join(f"({re.escape(owner.name)})" for _, owner in owners)
        text = re.sub(rf"=?@(?:{choices})(?!\w)", write_node, text, flags=re.IGNORECASE)
    for names in list_typed_names(world):
        text = write_ids(text, names)
    return text
