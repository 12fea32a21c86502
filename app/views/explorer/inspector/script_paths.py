"""The ways through a lock in Script, found by running it on items that aren't known yet (symbolic execution).

A path is dropped only if it can't be taken: it fails, or needs a signature or a secret that the spender lacks. So a
lock without paths is safe from that spender. A path that remains may still be impossible; adversary.py tries it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations
from typing import Final, NamedTuple, Protocol

from btclib.exceptions import ScriptError
from btclib.script.engine import ALL_FLAGS
from btclib.script.engine.script import OPERATIONS
from btclib.script.limits import MAX_PUBKEYS_PER_MULTISIG, MAX_STACK_SIZE
from btclib.utils import decode_num, encode_num

from app.views.explorer.inspector.stepper import ScriptWord

TRUE: Final = b"\x01"
FALSE: Final = b""
HASHES: Final = ("RIPEMD160", "SHA1", "SHA256", "HASH160", "HASH256")
SHUFFLES: Final = {
    **dict.fromkeys(("1NEGATE", "FROMALTSTACK"), 0),
    **dict.fromkeys(("DUP", "DROP", "TOALTSTACK"), 1),
    **dict.fromkeys(("2DUP", "2DROP", "SWAP", "NIP", "OVER", "TUCK"), 2),
    **dict.fromkeys(("3DUP", "ROT"), 3),
    **dict.fromkeys(("2OVER", "2SWAP"), 4),
    "2ROT": 6,
}
"""Opcodes that move items without reading them, and how many they reach."""
FUNCTIONS: Final = {
    **dict.fromkeys((*HASHES, "1ADD", "1SUB", "NEGATE", "ABS", "NOT", "0NOTEQUAL"), 1),
    **dict.fromkeys(("ADD", "SUB", "MIN", "MAX", "BOOLAND", "BOOLOR", "NUMEQUAL", "NUMNOTEQUAL"), 2),
    **dict.fromkeys(("LESSTHAN", "GREATERTHAN", "LESSTHANOREQUAL", "GREATERTHANOREQUAL"), 2),
    "WITHIN": 3,
}
"""Opcodes that replace some items with their result, and how many."""
TIME_LOCKS: Final = ("CHECKLOCKTIMEVERIFY", "CHECKSEQUENCEVERIFY")
WITH_VERIFY: Final = ("EQUALVERIFY", "NUMEQUALVERIFY", "CHECKSIGVERIFY", "CHECKMULTISIGVERIFY")


@dataclass(frozen=True, eq=False)
class Term:
    """The result of an opcode; without one, something that the spender chooses."""

    opcode: str = ""
    operands: tuple[Item, ...] = ()


Item = bytes | Term
Values = Mapping[Term, bytes | None]
"""None is a value that depends on a choice which is still open."""


class Demand(NamedTuple):
    """A term that must not fail and, unless ``truth`` is None, must be true or false."""

    term: Term
    truth: bool | None = None


class Spender(Protocol):
    """Somebody with a transaction, some keys and some knowledge."""

    def count_work(self) -> None:
        """Note that an opcode is run. The spender may end the search by raising an exception."""

    def compute(self, opcode: str, operands: Sequence[bytes | None]) -> bytes | None:
        """Return an opcode's result; None if it depends on an open choice. Raises ScriptError."""

    def find_preimage(self, opcode: str, digest: bytes) -> bytes | None:
        """Return the item with a hash, if it is known or a secret."""

    def is_secret(self, item: bytes) -> bool:
        """Return whether an item is kept from the spender."""


def is_true(item: bytes) -> bool:
    """Return whether Script takes an item for true: any but zero, which may be padded or negative."""
    return decode_num(item) != 0


def evaluate(demands: Sequence[Demand], chosen: Values, spender: Spender) -> Values | None:
    """Return the values of all terms; None if a demand is broken. Operands come before the terms that use them."""
    values = dict(chosen)
    for term, truth in demands:
        if term.opcode and term not in values:
            try:
                values[term] = spender.compute(term.opcode, [get_value(item, values) for item in term.operands])
            except ScriptError:
                return None
        value = values.get(term)
        if value is not None and truth is not None and is_true(value) != truth:
            return None
    return values


def get_value(item: Item, values: Values) -> bytes | None:
    """Return the bytes of an item, if they are known."""
    return values.get(item) if isinstance(item, Term) else item


@dataclass
class Path:
    """A way through a lock, as far as it has been run."""

    spender: Spender
    stack: list[Item] = field(default_factory=list)
    alt_stack: list[Item] = field(default_factory=list)
    branches: list[bool] = field(default_factory=list)
    """For each open IF, whether its present branch runs."""
    inputs: list[Term] = field(default_factory=list)
    """The items of the unlocking script that the lock has reached, from the top down."""
    depth: Term = field(default_factory=Term)
    """How many items the unlocking script has."""
    demands: list[Demand] = field(default_factory=list)
    chosen: dict[Term, bytes] = field(default_factory=dict)
    """The inputs that can have only one value."""

    def copy(self) -> Path:
        """Return a path that goes on independently."""
        return replace(
            self,
            stack=[*self.stack],
            alt_stack=[*self.alt_stack],
            branches=[*self.branches],
            inputs=[*self.inputs],
            demands=[*self.demands],
            chosen={**self.chosen},
        )

    def reach(self, count: int) -> None:
        """Let the unlocking script supply items, until the stack has this many."""
        while len(self.stack) < count:
            self.inputs.append(Term())
            self.stack.insert(0, self.inputs[-1])

    def pop(self, count: int) -> list[Item]:
        """Remove the top items, and return them from the lowest up."""
        self.reach(count)
        return [self.stack.pop() for _ in range(count)][::-1]

    def push(self, item: Item) -> Path:
        """Put an item on the stack."""
        self.stack.append(item)
        return self

    def apply(self, opcode: str, *operands: Item) -> Term:
        """Return the result of an opcode, which must not fail."""
        term = Term(opcode, operands)
        self.demands.append(Demand(term))
        return term

    def find_value(self, item: Item) -> bytes | None:
        """Return the bytes of an item, if they don't depend on an open choice."""
        return get_value(item, evaluate(self.demands, self.chosen, self.spender) or {})

    def require(self, item: Item, truth: bool = True) -> bool:
        """Demand that an item is true or false. Return whether the path may still be taken."""
        if isinstance(item, bytes):
            return is_true(item) == truth
        if Demand(item, not truth) in self.demands:
            return False
        self.demands.append(Demand(item, truth))
        if truth and item.opcode == "EQUAL":
            left, right = item.operands
            if not (self._pin(left, self.find_value(right)) and self._pin(right, self.find_value(left))):
                return False
        return self.is_possible()

    def is_possible(self) -> bool:
        """Return whether no demand is broken yet."""
        return evaluate(self.demands, self.chosen, self.spender) is not None

    def _pin(self, item: Item, value: bytes | None) -> bool:
        """Choose the input that gives an item some value. Return False if that would take a secret."""
        if value is None or isinstance(item, bytes) or self.find_value(item) is not None:
            return True
        if item.opcode in HASHES:
            return self._pin(item.operands[0], self.spender.find_preimage(item.opcode, value))
        if not item.opcode:
            self.chosen[item] = value
        return bool(item.opcode) or not self.spender.is_secret(value)

    def split(self, item: Item) -> Iterator[tuple[Path, bool]]:
        """Yield the path on which an item is true, and the one on which it is false."""
        for truth in (True, False):
            if (path := self.copy()).require(item, truth):
                yield path, truth

    def split_count(self, most: int) -> Iterator[tuple[Path, int]]:
        """Take a number off the stack, and yield a path for each value that it can have."""
        [item] = self.pop(1)
        known = self.find_value(item)
        for count in range(MAX_PUBKEYS_PER_MULTISIG + 1) if known is None else [decode_num(known)]:
            path = self.copy()
            if 0 <= count <= most and path.require(path.apply("NUMEQUAL", item, encode_num(count))):
                yield path, count


def iter_paths(lock: Sequence[ScriptWord], spender: Spender) -> Iterator[Path]:
    """Yield the ways in which a lock may end with true on top."""
    opcodes: list[str | bytes] = []
    for word in lock:
        name = word.name.removeprefix("OP_")
        if name in WITH_VERIFY:
            opcodes += [name.removesuffix("VERIFY"), "VERIFY"]
        elif word.data is not None:
            opcodes.append(word.data)
        else:
            opcodes.append(encode_num(int(name)) if name.isdecimal() else name)
    pending: list[Iterator[Path]] = [iter([Path(spender)])]  # for each opcode so far, the paths that go on from it
    while pending:
        path = next(pending[-1], None)
        if path is None:
            pending.pop()
        elif len(pending) <= len(opcodes):
            spender.count_work()
            pending.append(_run(path, opcodes[len(pending) - 1]))
        elif not path.branches and path.require(path.pop(1)[0]) and path.is_possible():
            yield path


def _run(path: Path, opcode: str | bytes) -> Iterator[Path]:
    if opcode in ("IF", "NOTIF", "ELSE", "ENDIF"):
        yield from _branch(path, str(opcode))
    elif not all(path.branches):
        yield path
    elif isinstance(opcode, bytes):
        yield path.push(opcode)
    elif opcode in SHUFFLES:
        if path.alt_stack or opcode != "FROMALTSTACK":
            path.reach(SHUFFLES[opcode])
            OPERATIONS[f"OP_{opcode}"](path.stack, path.alt_stack, ALL_FLAGS)  # type: ignore[arg-type]
            yield path
    elif opcode in FUNCTIONS:
        yield path.push(path.apply(opcode, *path.pop(FUNCTIONS[opcode])))
    else:
        yield from _run_special(path, opcode)


def _branch(path: Path, opcode: str) -> Iterator[Path]:
    if opcode in ("ELSE", "ENDIF"):
        if path.branches:
            has_run = path.branches.pop()
            path.branches += [not has_run] if opcode == "ELSE" else []
            yield path
    elif not all(path.branches):
        yield replace(path, branches=[*path.branches, False])
    else:
        for taken, truth in path.split(*path.pop(1)):
            yield replace(taken, branches=[*taken.branches, truth == (opcode == "IF")])


def _run_special(path: Path, opcode: str) -> Iterator[Path]:
    """Yield nothing for an opcode that always fails."""
    match opcode:
        case "EQUAL" | "CHECKSIG":
            for taken, truth in path.split(path.apply(opcode, *path.pop(2))):
                yield taken.push(TRUE if truth else FALSE)
        case "CHECKMULTISIG":
            yield from _check_signatures(path)
        case "VERIFY" if path.require(path.pop(1)[0]):
            yield path
        case "IFDUP":
            path.reach(1)
            for taken, truth in path.split(path.stack[-1]):
                yield taken.push(taken.stack[-1]) if truth else taken
        case "PICK" | "ROLL":
            for taken, count in path.split_count(MAX_STACK_SIZE):
                taken.reach(count + 1)
                yield taken.push(taken.stack[-1 - count] if opcode == "PICK" else taken.stack.pop(-1 - count))
        case "DEPTH":
            yield path.push(path.apply("ADD", path.depth, encode_num(len(path.stack) - len(path.inputs))))
        case _ if opcode in ("SIZE", *TIME_LOCKS):
            path.reach(1)
            result = path.apply(opcode, path.stack[-1])
            yield path.push(result) if opcode == "SIZE" else path
        case _ if opcode.startswith(("NOP", "CODESEPARATOR")):
            yield path


def _check_signatures(path: Path) -> Iterator[Path]:
    for with_keys, key_count in path.split_count(MAX_PUBKEYS_PER_MULTISIG):
        keys = with_keys.pop(key_count)
        for counted, signature_count in with_keys.split_count(key_count):
            unused, *signatures = counted.pop(signature_count + 1)
            if not counted.require(counted.apply("EQUAL", unused, FALSE)):
                continue
            for signers in combinations(keys, signature_count):
                signed = counted.copy()
                if all(
                    signed.require(signed.apply("CHECKSIG", *pair)) for pair in zip(signatures, signers, strict=True)
                ):
                    yield signed.push(TRUE)
            if signatures:
                yield counted.push(FALSE)
