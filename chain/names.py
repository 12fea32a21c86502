"""The names that a scenario gives to nodes and people: which are allowed, and how a typed one is found.

Names never reach a digest. Commands and events have numbers in their place.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import count
from typing import Final, Literal

from chain.characters import JOINERS, is_storable
from chain.errors import InvalidInput
from chain.wording import format_value, join_choices, offer_nearest

NAME_CELLS: Final = 12
"""Maximum width of a name, which is what tables and the map show."""
YOU: Final = "you"
"""In a planned payment, the last of the people."""
MINER_MARK: Final = " (miner)"
"""After a node's name, it stands for the address of the node's rewards."""
FIRST_NAMES: Final = (
    "Omar", "Ines", "Kenji", "Amara", "Lars", "Priya", "Mateo", "Yara", "Noah", "Zuri", "Elif", "Hugo",
    "Mei", "Tariq", "Sofia", "Kofi", "Ana", "Ravi", "Freya", "Diego", "Aiko", "Malik", "Clara", "Tomas",
    "Nadia", "Finn", "Leila", "Pavel", "Rosa", "Idris", "Greta", "Samir", "Luz", "Anton", "Hana", "Bruno",
    "Asha", "Emil", "Farah", "Joao", "Kaya", "Otto", "Salma", "Viktor", "Wanda", "Yusuf", "Zoe", "Milan",
)  # fmt: skip
_RESERVED: Final = (YOU, "faucet", "pays")
_RESERVED_FOR_NODES: Final = (
    *("half", "minority", "all", "bridge", "for", "by", "maker"),
    *("europe", "asia", "japan", "australia", "na", "eu", "sa", "ap", "jp", "au"),
)
"""The words that faults have beside a node. Never extend these: a name that has been stored must still open."""
_PLAIN: Final = str.maketrans("łøđðı", "loddi")
"""Letters with strokes, which NFKD doesn't separate."""
_SEPARATOR: Final = re.compile(r"[\s,|=@-]")
_WORD: Final = re.compile(r"(?i:\b(?:north|south)[\s-]+america\b)|[^\s,|=-]+")
_ID: Final = re.compile(r"n([0-9]{1,6})", re.IGNORECASE)
_MAX_LISTED: Final = 6


@lru_cache(maxsize=4096)
def fold_name(name: str, form: Literal["NFC", "NFKD"] = "NFKD") -> str:
    """Normalize a name for comparison. NFKD ignores case and accents, NFC only case."""
    letters = unicodedata.normalize(form, name.casefold().replace("’", "'"))  # phones type the curly one
    letters = letters if form == "NFC" else letters.translate(_PLAIN)
    return " ".join("".join(letter for letter in letters if not unicodedata.combining(letter)).split())


def check_name(name: str, *, is_node: bool) -> None:
    """Raise InvalidInput unless a node or a person can have this name."""
    folded = fold_name(name)
    visible = re.sub(f"[{JOINERS}]", "", name)
    if not is_storable(visible) or not fold_name(visible):
        allowed = "printable text"
    elif _count_cells(visible) > NAME_CELLS or len(name) > 4 * NAME_CELLS:
        allowed = f"at most {NAME_CELLS} letters long, of which wide ones count twice"
    elif is_node and _SEPARATOR.search(name):
        allowed = "one word, without a comma, a hyphen, |, = or @"
    elif re.match(r"#?\d", folded) or _ID.fullmatch(folded):
        allowed = "a word that doesn't begin with a digit or look like n05"
    elif folded in _RESERVED or (is_node and folded in _RESERVED_FOR_NODES):
        sentence = f"'{format_value(name)}' already has a meaning in faults or payments. Choose another name."
        raise InvalidInput("name", name, "a word without another meaning", sentence=sentence)
    else:
        return
    raise InvalidInput("name", name, allowed)


def read_id(word: object) -> int | None:
    """Return the node that an ID such as ``n05`` stands for."""
    found = _ID.fullmatch(word) if isinstance(word, str) else None
    return None if found is None else int(found[1])


def _count_cells(text: str) -> int:
    letters = (letter for letter in text if unicodedata.category(letter) not in ("Mn", "Me"))
    return sum(2 if unicodedata.east_asian_width(letter) in "WF" else 1 for letter in letters)


def _offer(word: str, names: Sequence[str], otherwise: str) -> str:
    """Return the name that was probably meant, or else the first few and the sentence's end."""
    listed = join_choices([*names[:_MAX_LISTED], otherwise])
    return offer_nearest(word.capitalize(), names) or f"Use {listed}."


class NodeNames:
    """The names of some of a network's nodes."""

    def __init__(self, node_count: int, names: Mapping[int, str]) -> None:
        self.node_count = node_count
        self.names = names
        self._nodes = {fold_name(name): node for node, name in names.items()}

    def get(self, node: int) -> str:
        """Return a node's name, or else its ID."""
        return self.names.get(node) or f"n{node:02d}"

    def find(self, word: str) -> int:
        """Return the node with a name, an ID or a number. It may be beyond the last one. Raises InvalidInput."""
        folded = fold_name(word).removeprefix("@")
        if folded in self._nodes:
            return self._nodes[folded]
        if found := _ID.fullmatch(folded) or _ID.fullmatch(f"n{folded}"):
            return int(found[1])
        ids = f"n00 to n{self.node_count - 1:02d}"
        sentence = f"There is no node called '{format_value(word)}'. {_offer(word, [*self.names.values()], ids)}"
        raise InvalidInput("node", word, f"a node's name, or {ids}", sentence=sentence)

    def find_miner(self, word: str) -> int | None:
        """Return the node whose reward address a word stands for, as ``n05`` and ``Mallory (miner)`` do."""
        folded = fold_name(word)
        name = folded.removesuffix(MINER_MARK)
        is_miner = _ID.fullmatch(name) or name != folded
        return self.find(name) if is_miner else None

    def write_ids(self, text: str) -> str:
        """Replace the names in a fault's location by IDs: ``Mallory-europe`` becomes ``n03-europe``."""

        def write(word: re.Match[str]) -> str:
            node = self._nodes.get(fold_name(word[0]).removeprefix("@"))
            return word[0] if node is None else f"n{node:02d}"

        return _WORD.sub(write, text)

    def write_names(self, text: str) -> str:
        """Do the reverse. An ID in another spelling stays, because a location enters the digest as it is written."""
        names = {f"n{node:02d}": name for node, name in self.names.items()}
        return _WORD.sub(lambda word: names.get(word[0], word[0]), text)


def _get_first_name(rank: int) -> str:
    turn, index = divmod(rank, len(FIRST_NAMES))
    return FIRST_NAMES[index] + (f" {turn + 1}" if turn else "")


_FIRST_RANKS: Final = {fold_name(name): rank for rank, name in enumerate(FIRST_NAMES)}


def _find_first_name(folded: str) -> int | None:
    """Return the rank that has a name unless a scenario changes that."""
    found = re.fullmatch(r"(\w+)(?: ([2-9]|[1-9][0-9]{1,5}))?", folded)
    if found is None or found[1] not in _FIRST_RANKS:
        return None
    return _FIRST_RANKS[found[1]] + len(FIRST_NAMES) * (int(found[2] or 1) - 1)


class PersonNames:
    """The names of the simulated people, by rank. Those without a given one have a first name: ``Omar``, ``Omar 2``.

    If that is taken, by another person or by a node other than their own, they get a spare one. Nobody else's changes.
    """

    def __init__(self, people: int, given: Iterable[str] = (), nodes: Mapping[int, str] | None = None) -> None:
        self.count = people
        self._names = {rank: name for rank, name in enumerate(given) if name}
        taken = {fold_name(name): rank for rank, name in (*(nodes or {}).items(), *self._names.items())}
        spares = _iter_spares(people, taken)
        for folded, owner in taken.items():
            rank = _find_first_name(folded)
            if rank is not None and rank < people and rank != owner and rank not in self._names:
                self._names[rank] = next(spares)
        self._at_nodes = [name for node, name in (nodes or {}).items() if node < people and node not in self._names]
        """The names of nodes that their people would get from a payment."""
        self._ranks = {fold_name(name): rank for rank, name in self._names.items()}

    def get(self, rank: int) -> str:
        """Return a person's name."""
        return self._names.get(rank) or _get_first_name(rank)

    def find(self, name: str) -> int:
        """Return the rank of the person with a name. Raises InvalidInput."""
        folded = fold_name(name)
        if folded in self._ranks:
            return self._ranks[folded]
        rank = _find_first_name(folded)
        if rank is None or rank >= self.count:
            people = map(self.get, range(min(self.count, len(FIRST_NAMES))))
            advice = _offer(name, [*dict.fromkeys([*self._at_nodes, *people])], "another of the people")
        elif rank in self._names:
            advice = f"In this scenario, that person is called {self._names[rank]}."
        else:
            return rank
        sentence = f"There is no person called '{format_value(name)}'. {advice}"
        raise InvalidInput("person", name, "the name of a simulated person", sentence=sentence)


def _iter_spares(people: int, taken: Mapping[str, int]) -> Iterator[str]:
    return (name for name in map(_get_first_name, count(people)) if fold_name(name) not in taken)
