"""Searching for an unlocking script, from what is public and with bounded work.

The spender knows all public keys, every constant of the lock, the words whose hashes it names, and the items of a
script that has been broadcast. Signatures among those were made for another transaction. A script counts as found only
once btclib has accepted it.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property, lru_cache
from itertools import chain, islice, product
from typing import Final, NamedTuple

from btclib.exceptions import ScriptError
from btclib.script import sig_hash
from btclib.script.engine import ALL_FLAGS, script_op_codes
from btclib.script.engine.script import OPERATIONS, op_checksig
from btclib.script.limits import MAX_SCRIPT_ELEMENT_SIZE
from btclib.tx.limits import LOCKTIME_THRESHOLD, SEQUENCE_LOCKTIME_MASK, SEQUENCE_LOCKTIME_TYPE_FLAG
from btclib.utils import decode_num, encode_num

from app.views.explorer.inspector.assembler import (
    ALLOWS_LOCK_TIME,
    AMOUNT,
    MAX_WORDS,
    SIGHASH_ALL,
    Assembler,
    OwnScript,
    build_spending,
    make_play_public_key,
    run_own,
    sign_ecdsa,
    split_words,
)
from app.views.explorer.inspector.script_paths import (
    FALSE,
    TRUE,
    Demand,
    Path,
    Term,
    Values,
    evaluate,
    is_true,
    iter_paths,
)
from app.views.explorer.inspector.stepper import disassemble
from chain.errors import InvalidInput

THIEF: Final = "Eve"
LAST_HEIGHT: Final = LOCKTIME_THRESHOLD - 1
LAST_TIMESTAMP: Final = 0xFFFF_FFFF
LONGEST_WAITS: Final = (SEQUENCE_LOCKTIME_MASK, SEQUENCE_LOCKTIME_TYPE_FLAG | SEQUENCE_LOCKTIME_MASK)
"""The sequence numbers that satisfy every relative time lock in blocks, and every one in seconds."""
MAX_WORK: Final = 60_000
"""Opcodes that are run for one transaction."""
MAX_TRIES: Final = 6_000
"""Items that are tried on one path."""
MAX_PATHS: Final = 40
SMALL_NUMBERS: Final = (*range(17), -1)
NUMBER_BYTES: Final = 4
KEY_SIZES: Final = (33, 65)
SIGNATURE_TAG: Final = b"\x30"
_CALL: Final = re.compile(r"(\w+)\((.*)\)")


class Spend(NamedTuple):
    """A transaction that tries to spend an output."""

    unlock: str
    lock_time: int
    sequence: int
    payee: str

    def run(self, lock: str) -> OwnScript:
        """Return the run of its script and a lock. Raises InvalidInput."""
        return run_own(lock, *self)


class Finding(NamedTuple):
    """The result of a search."""

    spend: Spend | None = None
    is_ruled_out: bool = False
    """Whether no script can exist. A search that has merely found none doesn't show that."""


class _Knowledge(NamedTuple):
    """What a spender has, and lacks."""

    words: dict[bytes, str]
    """The items, each with a word that pushes it."""
    signers: list[str]
    withheld: frozenset[bytes]
    """The public keys that the spender can't sign for, and the words that are secret."""


class _OutOfWork(Exception):
    """A search has reached its limit."""


@lru_cache(maxsize=64)
def find_own_spend(lock: str, seen: str, name: str, lock_time: int) -> Finding:
    """Search for a script with only one person's signature, at exactly this lock time. Raises InvalidInput."""
    others = (other for other in _list_names(f"{lock} {seen}") if other.casefold() != name.casefold())
    knowledge = _gather(lock, seen, [f"sig({other})" for other in others], name)
    return _Search(lock, knowledge, Spend("", lock_time, ALLOWS_LOCK_TIME, name)).find()


@lru_cache(maxsize=64)
def find_theft(lock: str, seen: str, lacks: str, until: int = LAST_HEIGHT) -> Finding:
    """Search for a script without some signatures and secret words, as in ``sig(Ana) tulip``. Raises InvalidInput.

    The thief has all other keys, and can wait until the height ``until``. Dates and relative time locks say nothing
    about that height, so they are taken to have passed.
    """
    knowledge = _gather(lock, seen, split_words(lacks), THIEF)
    opcodes = {word.name for word in disassemble(Assembler().assemble(lock))}
    lock_times = [0]
    if "OP_CHECKLOCKTIMEVERIFY" in opcodes:
        named = (int(word) for word in split_words(lock) if word.isascii() and word.isdecimal())
        usable = {time for time in named if time <= until or LOCKTIME_THRESHOLD <= time <= LAST_TIMESTAMP}
        lock_times += sorted({max(usable, default=0), until, LAST_TIMESTAMP} - {0})
    sequences = (ALLOWS_LOCK_TIME, *(LONGEST_WAITS if "OP_CHECKSEQUENCEVERIFY" in opcodes else ()))
    is_ruled_out = True
    for sequence, lock_time in product(sequences, lock_times):
        finding = _Search(lock, knowledge, Spend("", lock_time, sequence, THIEF)).find()
        if finding.spend:
            return finding
        is_ruled_out &= finding.is_ruled_out
    return Finding(is_ruled_out=is_ruled_out)


def _list_arguments(text: str, *functions: str) -> list[str]:
    calls = filter(None, map(_CALL.fullmatch, split_words(text)))
    return [call[2].strip() for call in calls if call[1] in functions]


def _list_names(text: str) -> list[str]:
    return _list_arguments(text, "key", "keyhash", "sig")


def _gather(lock: str, seen: str, lacks: Sequence[str], spender: str) -> _Knowledge:
    """Return all that a spender can take from a lock and a script that was broadcast. Raises InvalidInput."""
    assembler = Assembler()
    constants = [word.data for word in disassemble(assembler.assemble(lock)) if word.data]
    names = [spender, *_list_names(" ".join((lock, seen, *lacks)))]
    keys = {make_play_public_key(name): name for name in names}
    locked_out = {make_play_public_key(name) for name in _list_names(" ".join(lacks))}
    secrets = {word.strip("'").encode() for word in lacks if not _CALL.fullmatch(word)} - {*constants}
    hashed = [assembler.build_item("'" + text.strip("'") + "'") for text in _list_arguments(lock, "sha256")]
    items = [*keys, *_list_broadcast(lock, seen), *hashed, *constants]
    labels = {key: f"key({name})" for key, name in keys.items()} | assembler.labels
    words = {item: labels.get(item) or _write(item) for item in items if item not in secrets}
    signers = [name for key, name in keys.items() if key not in locked_out]
    return _Knowledge(words, signers, frozenset(locked_out | secrets))


def _list_broadcast(lock: str, seen: str) -> list[bytes]:
    """Return every item that a script has had on its stack. One that can't be assembled was never sent."""
    with suppress(InvalidInput):
        return [item for step in run_own(lock, seen).trace.steps if step.phase == 0 for item in step.stack]
    return []


def _write(item: bytes) -> str:
    is_number = len(item) <= NUMBER_BYTES and encode_num(decode_num(item)) == item
    return str(decode_num(item)) if is_number else f"0x{item.hex()}"


class _Search:
    """The search for the script of one transaction. It is the ``Spender`` of its paths."""

    def __init__(self, lock: str, knowledge: _Knowledge, unsigned: Spend) -> None:
        self.lock = lock
        self.knowledge = knowledge
        self.unsigned = unsigned
        self.script = Assembler().assemble(lock)
        _, self.transaction = build_spending(self.script, unsigned.lock_time, unsigned.sequence, unsigned.payee)
        self.work = 0
        self.tries = 0
        self._verdicts: dict[tuple[bytes, bytes], bool] = {}

    def find(self) -> Finding:
        """Return a script for the first path that the known items open."""
        is_ruled_out = True
        with suppress(_OutOfWork):
            for path in islice(iter_paths(disassemble(self.script), self), MAX_PATHS):
                is_ruled_out = False
                if spend := self._open(path):
                    return Finding(spend)
            return Finding(is_ruled_out=is_ruled_out)
        return Finding()

    def count_work(self) -> None:
        """Note that an opcode is run, and end the search at its limit."""
        self.work += 1
        if self.work > MAX_WORK:
            raise _OutOfWork

    def compute(self, opcode: str, operands: Sequence[bytes | None]) -> bytes | None:
        """Return an opcode's result; None if it depends on an open choice. Raises ScriptError."""
        self.count_work()
        stack = [item for item in operands if item is not None]
        if opcode == "CHECKSIG":
            return self._check_signature(*operands)
        if len(stack) < len(operands):
            return FALSE if opcode == "BOOLAND" and not all(map(is_true, stack)) else None
        if opcode == "CHECKLOCKTIMEVERIFY":
            script_op_codes.op_checklocktimeverify(stack, self.transaction, 0, ALL_FLAGS)
        elif opcode == "CHECKSEQUENCEVERIFY":
            script_op_codes.op_checksequenceverify(stack, self.transaction, 0, ALL_FLAGS)
        else:
            OPERATIONS[f"OP_{opcode}"](stack, [], ALL_FLAGS)
        return stack[-1]

    def _check_signature(self, signature: bytes | None, key: bytes | None) -> bytes | None:
        if key is None:
            return None
        if signature is not None:
            return TRUE if self._verify(signature, key) else FALSE
        if len(key) in KEY_SIZES and key not in self.knowledge.withheld:
            return None
        for item in self.knowledge.words:  # a signature that doesn't cover the outputs can be used again
            with suppress(ScriptError):
                if item.startswith(SIGNATURE_TAG) and self._verify(item, key):
                    return None
        return FALSE

    def _verify(self, signature: bytes, key: bytes) -> bool:
        """Raises ScriptError for an item that is neither empty nor has the form of a signature."""
        if (signature, key) not in self._verdicts:
            self._verdicts[signature, key] = op_checksig(
                signature,
                [signature],
                key,
                self.script,
                codesep_offset=0,
                prevout_value=AMOUNT,
                tx=self.transaction,
                i=0,
                flags=ALL_FLAGS,
                segwit=False,
            )
        return self._verdicts[signature, key]

    def find_preimage(self, opcode: str, digest: bytes) -> bytes | None:
        """Return the item with a hash, if it is known or a secret."""
        items = (*self.knowledge.words, *self.knowledge.withheld)
        return next((item for item in items if self.compute(opcode, [item]) == digest), None)

    def is_secret(self, item: bytes) -> bool:
        """Return whether an item is kept from the spender."""
        return item in self.knowledge.withheld and item not in self.knowledge.words

    @cached_property
    def _words(self) -> dict[bytes, str]:
        """The known items, after the spender's own signatures."""
        message_hash = sig_hash.legacy(self.script, self.transaction, 0, SIGHASH_ALL)
        return {
            sign_ecdsa(message_hash, name): f"sig({name})" for name in self.knowledge.signers
        } | self.knowledge.words

    def _open(self, path: Path) -> Spend | None:
        """Return a script that takes a path."""
        path.require(path.apply("WITHIN", path.depth, encode_num(len(path.inputs)), encode_num(MAX_WORDS)))
        chosen: Values = path.chosen
        self.tries = 0
        for inputs, demands in _group(path.demands):
            if (more := self._choose([term for term in inputs if term not in chosen], demands, chosen)) is None:
                return None
            chosen = more
        items = [chosen.get(term) or FALSE for term in reversed(path.inputs)]
        padding = [FALSE] * (decode_num(chosen[path.depth] or FALSE) - len(items))
        spend = self.unsigned._replace(
            unlock=" ".join(self._words.get(item) or _write(item) for item in padding + items)
        )
        return None if spend.run(self.lock).trace.error else spend

    def _choose(self, inputs: Sequence[Term], demands: Sequence[Demand], chosen: Values) -> Values | None:
        """Return the choices so far, and values for some more inputs that meet their demands."""
        values = evaluate(demands, chosen, self)
        if values is None or not inputs:
            return None if values is None else chosen
        operands = (item for demand in demands for item in demand.term.operands if isinstance(item, bytes))
        for item in self._list_candidates(chain(operands, filter(None, values.values()))):
            self.tries += 1
            if self.tries > MAX_TRIES:
                break
            if found := self._choose(inputs[1:], demands, {**chosen, inputs[0]: item}):
                return found
        return None

    def _list_candidates(self, nearby: Iterable[bytes]) -> list[bytes]:
        """Return the items to try, the plainest first. ``nearby`` are those that the path computes with."""
        known = [*dict.fromkeys(nearby)]
        numbers = sorted({decode_num(item) for item in known if len(item) <= NUMBER_BYTES})
        fillers = (
            TRUE * size for number in numbers for size in (number, number + 1) if 0 < size <= MAX_SCRIPT_ELEMENT_SIZE
        )
        items = chain(map(encode_num, SMALL_NUMBERS), self._words, known, map(encode_num, _combine(numbers)), fillers)
        return [*dict.fromkeys(items)]


def _combine(numbers: Sequence[int]) -> Iterator[int]:
    """Yield what solves simple equations in some numbers."""
    for one, other in product(numbers, (*range(5), *numbers[-len(SMALL_NUMBERS) :])):
        for total in (one + other, one - other):
            yield from (total, -total, total // 2)
        yield one // (other or 1)


def _group(demands: Sequence[Demand]) -> list[tuple[list[Term], list[Demand]]]:
    """Return the inputs that must be chosen together, each group with its demands in their order."""
    sources: dict[Term, list[Term]] = {}
    groups: list[list[Term]] = []
    for term, _ in demands:
        operands = [item for item in term.operands if isinstance(item, Term)] if term.opcode else [term]
        own = sources[term] = [*dict.fromkeys(source for item in operands for source in sources.get(item, [item]))]
        linked = [group for group in groups if {*group} & {*own}]
        groups = [group for group in groups if group not in linked]
        groups += [[*dict.fromkeys(chain(*linked, own))]] if own else []
    return [(group, [demand for demand in demands if {*sources[demand.term]} <= {*group}]) for group in groups]
