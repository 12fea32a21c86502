"""The names of contracts that were deployed in a run: from an address to its name, and back.

A name is a title, perhaps a tag, and a suffix: ``Waffle (token)``, ``router@pwpl (contract)``. Anybody can choose any
title, so only a contract that the user deployed goes without a tag, and only if its title means nothing else. Callers
ask here last, so that a contract never captures a name. A contract of unknown code that is no token has no name.

Only ``NamingHolders`` show these names. Exports, the API and lessons use plain ``Holders``, and stay as they are.
"""

import re
import unicodedata
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cached_property, lru_cache
from itertools import count
from typing import Final, NamedTuple
from weakref import ref

from app.base.text import clean, truncate
from app.run.address_holders import ZERO_NAME, Holders, write_address
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.cache import per_world
from app.run.contracts.contracts import get_contract_index, get_library
from app.run.payments.token_units import TAG, TAG_LETTERS, are_alike, list_shapes
from app.run.payments.tokens import MAX_LETTERS, get_token_after
from chain.consensus.block_tree import BlockRecord
from chain.contracts.artifact import Artifact
from chain.errors import ChainroomError, InvalidInput, describe_error
from chain.ledger.actions import Create
from chain.names import fold_name
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import Address, TimeUs
from chain.wallet.address import is_address
from chain.wording import join_choices

MAX_LISTED: Final = 4
"""Names that an error offers."""
_MAX_KEPT: Final = 4
_TITLED_BY_SOURCE: Final = ("pool",)
"""Contracts whose ``name()`` is that of their shares."""
_SIGNS: Final = f'{TAG},;:|"#·_'
"""They would split a list, or imitate a tag or a link. So would brackets."""
_TYPED: Final = re.compile(rf"(.*?)(?: ?{TAG} ?([0-9a-z]+))?(?: ?\((token|contract)\))?")
_LITERAL: Final = re.compile(rf"{ZERO_NAME}|address ?\(.*")


class IncompleteName(InvalidInput):
    """A text is only a part of a contract's name, or fits several contracts."""


class _Contract(NamedTuple):
    """What a contract can be called."""

    address: Address
    title: str
    suffix: str
    aliases: frozenset[str]
    """The folded title, symbol and name of the source."""


class ContractName(NamedTuple):
    """The name under which a contract is shown."""

    address: Address
    title: str
    tag: str
    """With its sign; empty if none is needed."""
    suffix: str

    def __str__(self) -> str:
        return f"{self.title}{self.tag} ({self.suffix})"

    def fit(self, cells: int) -> str:
        """Return the name for a narrow place. The tag goes last, because it tells a contract from its imitation."""
        truncated = truncate(str(self), cells)
        if truncated.startswith(self.title + self.tag):
            return truncated
        return truncate(self.title, max(1, cells - len(self.tag))) + self.tag


@lru_cache(maxsize=4096)
def _make_plain(text: str) -> str:
    """Return a text that can be typed into any field, list or line of payments."""
    letters = unicodedata.normalize("NFKC", clean(text).replace("…", " "))
    kept = (" " if letter in _SIGNS or unicodedata.category(letter) in ("Ps", "Pe") else letter for letter in letters)
    return " ".join("".join(kept).split())


def _fold(text: str) -> str:
    return fold_name(_make_plain(text))


@lru_cache(maxsize=16_384)
def _compute_shape(name: str) -> str:
    return list_shapes(name)[0]


def _is_literal(text: str) -> bool:
    """Return whether a form may read a folded text as an address."""
    return is_address("".join(text.split())) or _LITERAL.fullmatch(text) is not None


def is_whole_name(text: str) -> bool:
    """Return whether a text ends like a contract's name, which no address does."""
    return _split(text)[2] != ""


@contextmanager
def suggesting_first(names: Sequence[str]) -> Iterator[None]:
    """Put similar names of people before the advice on a contract's name, which anybody could have chosen."""
    try:
        yield
    except IncompleteName as error:
        if not names:
            raise
        raise ChainroomError(f"Did you mean {', '.join(names)}? {describe_error(error)}") from None


def _split(text: str) -> tuple[str, str, str]:
    """Return the folded alias, the tag and the suffix of a typed name."""
    typed = _TYPED.fullmatch(fold_name(clean(text)))
    assert typed is not None
    return _fold(typed[1]), typed[2] or "", typed[3] or ""


_deployers = per_world(dict[Address, Address])


def _get_deployers(world: World) -> dict[Address, Address]:
    """Return who deployed each contract. An address is derived from its deployer, so this holds on all branches.

    What a factory makes is left out: any contract that the user calls could plant one.
    """
    deployers = _deployers(world)
    contracts = get_index(world).contracts
    if len(deployers) < len(contracts):
        for block in {block.hash: block for address, block in contracts.items() if address not in deployers}.values():
            pairs = zip(block.block.transactions, world.ledger.execution(block.hash).receipts, strict=True)
            deployers |= {receipt.created: signed.sender for signed, receipt in pairs if receipt.created is not None}
    return deployers


class ContractNames:
    """The names after one block, for one user. They are worked out when they are first needed."""

    def __init__(
        self,
        world: World,
        head: BlockRecord,
        own: Collection[Address],
        taken: Iterable[str],
        bundled: Mapping[Address, str],
    ) -> None:
        self._world_reference = ref(world)  # the cache would keep a closed run alive
        self._head = head
        self._own = own
        self._taken = taken
        self._bundled = bundled
        """The names under which the scenario's own contracts are shown."""
        self._contracts: dict[Address, _Contract | None] = {}
        self._names: dict[Address, ContractName | None] = {}

    @property
    def _world(self) -> World:
        world = self._world_reference()
        assert world is not None
        return world

    # From an address to its name -------------------------------------------------------------------------------------

    def get(self, address: Address) -> ContractName | None:
        """Return a contract's name, or None if the address has none."""
        if address not in self._names:
            contract = self._read(address)
            self._names[address] = contract and self._build_name(contract)
        return self._names[address]

    def list_all(self) -> list[ContractName]:
        """Return all names: those of the user's contracts first, each group oldest first."""
        return [name for contract in self._all if (name := self.get(contract.address))]

    def is_own(self, address: Address) -> bool:
        """Return whether one of the user's accounts has deployed a contract."""
        return _get_deployers(self._world).get(address) in self._own

    def _get_code(self, address: Address) -> bytes:
        return self._world.ledger.state(self._head.hash).get_code(address)

    def _read(self, address: Address) -> _Contract | None:
        if address not in self._contracts:
            is_deployed = self._get_code(address) and address in get_contract_index(self._world).interactions
            self._contracts[address] = self._read_deployed(address) if is_deployed else None
        return self._contracts[address]

    def _read_deployed(self, address: Address) -> _Contract | None:
        artifact = get_library().find(self._get_code(address)) or self._find_by_initcode(address)
        source = artifact.name if artifact else ""
        token = get_token_after(self._world, address, self._head)
        if token is None and not source:
            return None
        given = [token.name, token.symbol] if token else []
        is_token = token is not None and source not in _TITLED_BY_SOURCE
        titles = [_make_plain(text)[:MAX_LETTERS].strip() for text in (given if is_token else [source])]
        title = next(filter(_fold, titles), "unnamed")
        sources = [source] if self.is_own(address) else []  # that of a stranger's token would give a honeypot away
        aliases = frozenset(filter(None, map(_fold, (title, *given, *sources))))
        return _Contract(address, title, "token" if is_token and token and token.decimals else "contract", aliases)

    def _find_by_initcode(self, address: Address) -> Artifact | None:
        for block, _, signed, receipt in get_contract_index(self._world).interactions[address]:
            action = signed.transaction.action
            if (
                receipt.created == address
                and isinstance(action, Create)
                and is_ancestor(self._world, block, self._head)
            ):
                return get_library().find_creating(action.code)
        return None

    def _build_name(self, contract: _Contract) -> ContractName:
        name = ContractName(contract.address, contract.title, "", contract.suffix)
        if self._is_clear(_fold(contract.title), contract) and fold_name(str(name)) not in self._taken_names:
            return name
        written = self._write(contract.address)
        rivals = [
            self._write(other)
            for other in self._by_ending[written[-TAG_LETTERS:]]
            if other != contract.address and self._get_code(other)
        ]
        for letters in count(TAG_LETTERS):
            name = name._replace(tag=TAG + written[-letters:])
            is_shared = any(rival.endswith(written[-letters:]) for rival in rivals)
            if letters >= len(written) or not (is_shared or fold_name(str(name)) in self._taken_names):
                break
        return name

    def _is_clear(self, alias: str, contract: _Contract) -> bool:
        """Return whether an alias without a tag can only mean this contract, and looks like no other name."""
        if not self.is_own(contract.address) or _is_literal(alias):
            return False
        shape = _compute_shape(alias)
        if shape.isascii():
            return shape not in self._taken_shapes and self._own_by_shape[shape] == {contract.address}
        others = (other for other, owners in self._own_by_shape.items() if owners != {contract.address})
        return not any(are_alike(shape, other) for other in (*others, *self._taken_shapes))

    def _write(self, address: Address) -> str:
        written = _written(self._world)
        if address not in written:
            written[address] = write_address(address, self._world.setup.ledger).lower()
        return written[address]

    @cached_property
    def _by_ending(self) -> defaultdict[str, list[Address]]:
        found = defaultdict(list)
        for address in get_contract_index(self._world).interactions:
            found[self._write(address)[-TAG_LETTERS:]].append(address)
        return found

    @cached_property
    def _own_by_shape(self) -> defaultdict[str, set[Address]]:
        found = defaultdict(set)
        for address, deployer in _get_deployers(self._world).items():
            if deployer in self._own and (contract := self._read(address)):
                for alias in contract.aliases:
                    found[_compute_shape(alias)].add(address)
        return found

    @cached_property
    def _taken_names(self) -> set[str]:
        return set(map(fold_name, self._taken))

    @cached_property
    def _taken_shapes(self) -> set[str]:
        return {"", *map(_compute_shape, self._taken_names)}

    # From a name to its address --------------------------------------------------------------------------------------

    def find(self, text: str, *, is_whole: bool = False) -> Address | None:
        """Return the contract that a text means, or None if it resembles no name.

        With ``is_whole``, as for a payment, a symbol or a title without its suffix is not enough. Raises IncompleteName
        with the names that would work.
        """
        alias, tag, suffix = _split(text)
        if not alias or (not tag and not suffix and _is_literal(fold_name(text))):
            return None
        named = [contract for contract in self._all if alias in contract.aliases]
        tagged = [contract for contract in named if self._write(contract.address).endswith(tag)]
        if tag:
            meant = tagged if len(tag) >= TAG_LETTERS else []
        else:
            meant = [contract for contract in named if self._is_clear(alias, contract)]
        if len(meant) == 1:
            is_titled = bool(suffix) and alias == _fold(meant[0].title)
            if suffix in ("", meant[0].suffix) and (is_titled or not is_whole):
                return meant[0].address
        if named:
            raise self._refuse(text, meant or tagged or named)
        return None

    def find_bundled(self, text: str) -> Address | None:
        """Return the scenario's own contract with this name."""
        return next((address for address, name in self._bundled.items() if fold_name(name) == fold_name(text)), None)

    def search(self, text: str) -> list[ContractName]:
        """Return the names that contain a text, or whose symbol or source does, with or without its tag."""
        needle = fold_name(text.replace("_", " "))

        def has_needle(contract: _Contract) -> bool:
            if TAG in needle:
                alias, _, tag = needle.removesuffix(f" ({contract.suffix})").partition(TAG)
                written = self._write(contract.address)
                if written.endswith(tag) and (not alias or alias in contract.aliases):
                    return True
            texts = (*contract.aliases, fold_name(str(self.get(contract.address))))
            return any(needle in known for known in texts)

        return [name for found in self._all if has_needle(found) and (name := self.get(found.address))]

    @cached_property
    def _all(self) -> list[_Contract]:
        addresses = sorted(get_contract_index(self._world).interactions, key=lambda address: not self.is_own(address))
        return [contract for address in addresses if (contract := self._read(address))]

    def _refuse(self, text: str, contracts: list[_Contract]) -> IncompleteName:
        addresses = [contract.address for contract in contracts[:MAX_LISTED]]
        names = [self._bundled.get(address) or str(self.get(address)) for address in addresses]
        others = len(contracts) - len(names)
        choices = join_choices([*names, f"one of {others} more"] if others else names)
        shown = clean(text, 40)
        if len(contracts) > 1:
            sentence = f"'{shown}' fits {len(contracts)} contracts. Enter {choices}."
        else:
            sentence = f"For the contract, enter its whole name: {choices}."
        return IncompleteName("name", shown, choices, sentence=sentence)


_written = per_world(dict[Address, str])
_kept = per_world(list[tuple[object, ContractNames]])


class NamingHolders(Holders):
    """Holders that also show and find the contracts deployed by a moment. Such a contract still has no holder."""

    def __init__(self, holders: Holders, at_us: TimeUs, own: Collection[Address]) -> None:
        super().__init__(
            world=holders._world,
            labels=holders.labels,
            notes=holders.notes,
            kinds=holders.kinds,
            name_code=holders._name_code,
            elsewhere=holders.elsewhere,
        )
        self._at_us = at_us
        self._own = frozenset(own)

    @cached_property
    def contracts(self) -> ContractNames:
        """The names. They remain the same object until a block, the user's names or the library change."""
        world = self._world
        library = tuple(get_library().own.values())
        head = get_canonical(world, self._at_us)
        key = head.hash, self._own, self.labels, self.elsewhere, self._simulated, library
        kept = _kept(world)
        names = next((names for known, names in kept if known == key), None)
        if names is None:
            holders = (*self._simulated.values(), *self.elsewhere.values())
            taken = (*self.labels.values(), *(holder.name for holder in holders), ZERO_NAME)
            names = ContractNames(world, head, self._own, taken, self._name_bundled())
            kept[:] = [(key, names), *kept[: _MAX_KEPT - 1]]
        return names

    def _name_bundled(self) -> dict[Address, str]:
        """Return the names of the scenario's contracts, except those that mean somebody else."""
        preferred = set(map(fold_name, (*self.labels.values(), *self.participants.values())))
        return {
            address: holder.name
            for address, holder in self._simulated.items()
            if holder.kind == "contract" and fold_name(holder.name) not in preferred
        }

    def name_contract(self, address: Address, cells: int | None = None) -> str:
        """Return a deployed contract's name, unless it has a holder or the text is for copying."""
        name = None if self.is_in_full or self.get(address) else self.contracts.get(address)
        if name is None:
            return ""
        return str(name) if cells is None else name.fit(cells)

    def search_contracts(self, text: str) -> list[Address]:
        """Return the deployed contracts whose name, symbol or source contains a text."""
        return [name.address for name in self.contracts.search(text)]

    def find_argument(self, name: str) -> Address | None:
        """Find a holder, or else a deployed contract. Raises InvalidInput."""
        return self.find(name) or self.contracts.find(name)
