"""The state of one running call: its stack, memory, gas and position in the call tree, and its analysed code."""

from collections.abc import Callable
from dataclasses import InitVar, dataclass, field
from functools import lru_cache
from typing import Any, Final, Protocol

from chain.contracts.evm.forks import Fork
from chain.contracts.evm.gas import MEMORY_QUADRATIC_DIVISOR, MEMORY_WORD
from chain.contracts.evm.host import Context, Host
from chain.contracts.evm.journal import StateJournal
from chain.contracts.evm.jump_map import compute_jump_map
from chain.contracts.evm.message import ExceptionalHalt, Halt, Message, Mode, fail_out_of_gas
from chain.units import Hash

GiveWay = Callable[[], None]
_give_way: list[GiveWay | None] = [None]


def set_give_way(give_way: GiveWay | None) -> None:
    """Set a function for new messages to call at intervals, because a single message can run for minutes.

    It may block or raise, but must not change anything that the message can read. Results do not depend on it.
    """
    _give_way[0] = give_way


def give_way() -> None:
    """Call the function set with ``set_give_way``. For long work around messages, such as reading a trace."""
    if (waiting := _give_way[0]) is not None:
        waiting()


Data = bytes | memoryview
"""Call data. If long, a view of the caller's memory, which cannot change while the callee runs."""


class Observer(Protocol):
    """Receives the events of an execution. Disables translation of hot code."""

    def on_enter(self, frame: Frame) -> None:
        """Called before a frame runs, after its money has been transferred."""
        return

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        """Called before an opcode runs."""
        return

    def on_leave(self, frame: Frame) -> None:
        """Called when a frame has finished: ``output``, ``error`` and ``gas`` are final."""
        return


HALTED: Final = -1
"""Signal of a finished frame, in place of a program counter."""
CALLED: Final = -2
"""Signal of a frame that waits for ``execution.child``."""
_VIEW_BYTES: Final = 4096
"""Maximum size of call data that is copied."""
_ZERO_WORD: Final = bytes(32)
UNCACHED_BITS: Final = ~0xFF_FFE0
"""An offset with one of these bits is never in ``Frame.words``: it is unaligned, or beyond 16 MB."""


_PADDING: Final = bytes(33)
"""Code reads as zeros (STOP) beyond its end, even within a PUSH."""

Trace = Callable[["Frame"], int]
"""A translated part. Runs from its entry and returns the next program counter, or a negative signal."""


class AnalysedCode:
    """A code with its jump destinations and its translated parts.

    That of deployed code is cached, and shared by all accounts and nodes. Initcode runs once and is not cached. The
    number of runs decides only when a part is translated, never its result.
    """

    def __init__(self, code: bytes, fork: Fork = "osaka") -> None:
        self.code = code
        self.fork = fork
        self.padded = code + _PADDING
        self._jump_map: bytes | None = None
        self.jump_destinations: set[int] = set()
        """Valid jump destinations that have been used. Keeps only these to save memory."""
        self.traces: dict[int, Trace | None] = {}
        """Translated parts by entry; None if a part cannot be translated."""
        self.names: dict[str, Any] = {}
        """Globals of the translated parts."""
        self.visits: dict[int, int] = {}
        """Number of interpreted runs by entry; 0 if the interpreter has only passed it after a conditional jump."""
        self.credit = 0
        """Interpreted opcodes not yet spent on translation. Negative while it is in debt."""
        self.missing_credit = 0
        """Credit to wait for, because a region was too large to translate with less."""
        self.traced = 0
        """Size of the regions translated so far."""

    def is_jump_destination(self, target: int) -> bool:
        """Return whether a position is a valid jump destination: a JUMPDEST that is not data of a PUSH."""
        if target in self.jump_destinations:
            return True
        if self._jump_map is None:
            self._jump_map = compute_jump_map(self.code)
        if target >= len(self._jump_map) or not self._jump_map[target]:
            return False
        self.jump_destinations.add(target)
        return True


@lru_cache(maxsize=128)
def get_program(code: bytes, fork: Fork = "osaka") -> AnalysedCode:
    """Return the shared program of a deployed code."""
    return AnalysedCode(code, fork)


@dataclass(slots=True, eq=False, repr=False)
class Execution:
    """State shared by all frames of a message."""

    host: Host
    context: Context
    message: InitVar[Message]
    mode: Mode
    observer: Observer | None
    origin: int = field(init=False)
    blob_hashes: tuple[Hash, ...] = field(init=False)
    journal: StateJournal = field(init=False)
    child: Frame | None = field(init=False, default=None)
    failed_calls: int = field(init=False, default=0)
    is_general: bool = field(init=False, default=True)
    """Whether it has not asked for its sender, the block or a balance, so that it depends only on code and storage."""
    depends_on_gas: bool = field(init=False, default=False)
    """Whether it may take another path with less gas: it has read the gas left, or a call has lost all its gas."""
    give_way: GiveWay | None = field(init=False, default_factory=lambda: _give_way[0])
    """Called every few opcodes if set."""
    _programs: dict[bytes, AnalysedCode] = field(init=False, default_factory=dict)

    def __post_init__(self, message: Message) -> None:
        self.origin = int.from_bytes(message.sender)
        self.blob_hashes = message.blob_hashes
        self.journal = StateJournal(self.host)

    def get_program(self, code: bytes) -> AnalysedCode:
        """Return the program of a code. Cached per message, so other programs cannot evict it."""
        program = self._programs.get(code)
        if program is None:
            program = self._programs[code] = get_program(code, self.context.fork)
        return program


@dataclass(slots=True, eq=False, repr=False)
class Frame:
    """A running call or creation."""

    execution: Execution
    program: AnalysedCode
    address: int
    caller: int
    value: int
    data: Data
    gas: int
    depth: int
    static: bool
    journal: StateJournal = field(init=False)
    slots: dict[int, int] = field(init=False)
    mark: tuple[int, int, int] = field(init=False)
    stack: list[int] = field(init=False, default_factory=list)
    memory: bytearray = field(init=False, default_factory=bytearray)
    words: dict[int, int] = field(init=False, default_factory=dict)
    """Words of memory by offset, which translated code keeps as integers. They override ``memory``.

    ``grow_for`` writes them back, so it must precede each access to ``memory``. Always empty under an ``Observer``.
    """
    last_word: int = field(init=False, default=-32)
    """The highest offset that has been in ``words``. ``memory`` may not have grown to it yet."""
    pc: int = field(init=False, default=0)
    return_data: bytes = field(init=False, default=b"")
    """Output of the last finished call (EIP-211)."""
    output: bytes = field(init=False, default=b"")
    error: Halt | None = field(init=False, default=None)
    creates: bool = field(init=False, default=False)
    precompile: Callable[[Frame], bytes] | None = field(init=False, default=None)
    output_at: int = field(init=False, default=0)
    output_size: int = field(init=False, default=0)
    """Position and maximum size of the output in the caller's memory."""
    forwarded_gas: int = field(init=False, default=0)
    """The gas that the caller gave up for it, without the stipend."""
    spare_gas: int = field(init=False)
    """How much less gas its calls and SSTOREs so far would have accepted. They need more than they use."""

    def __post_init__(self) -> None:
        self.spare_gas = self.gas
        self.journal = self.execution.journal
        self.slots = self.journal.get_slots(self.address)
        self.mark = self.journal.take_snapshot()


def use_gas(frame: Frame, amount: int) -> None:
    """Charge gas. Halts if there is not enough."""
    frame.gas -= amount
    if frame.gas < 0:
        raise fail_out_of_gas()


def grow_memory(frame: Frame, end: int) -> None:
    """Extend memory to at least ``end`` bytes, in whole words, and charge for it."""
    memory = frame.memory
    old = len(memory) >> 5
    new = (end + 31) >> 5
    if new > old:
        # The difference of compute_memory_gas, written out because Solidity allocates all the time.
        quadratic = new * new // MEMORY_QUADRATIC_DIVISOR - old * old // MEMORY_QUADRATIC_DIVISOR
        frame.gas -= MEMORY_WORD * (new - old) + quadratic
        if frame.gas < 0:
            raise fail_out_of_gas()
        memory += _ZERO_WORD * (new - old)


def grow_for(frame: Frame, offset: int, size: int) -> None:
    """Make ``size`` bytes at ``offset`` available in ``frame.memory``. Zero bytes need no memory at any offset."""
    if not size:
        return
    end = offset + size
    memory = frame.memory
    if end > len(memory):
        grow_memory(frame, end)
    if size > _VIEW_BYTES:
        _write_all_words(frame)  # searching the range would take time that no gas pays for
        if frame.execution.give_way is not None:
            frame.execution.give_way()  # processing a large range takes time
    elif offset < frame.last_word + 32:
        words = frame.words
        first = offset & -32
        candidates = range(first, end, 32) if size < 32 * len(words) else list(words)
        for start in candidates:
            if first <= start < end and start in words:
                memory[start : start + 32] = words.pop(start).to_bytes(32)


def _write_all_words(frame: Frame) -> None:
    grow_memory(frame, frame.last_word + 32)
    for offset, word in frame.words.items():
        frame.memory[offset : offset + 32] = word.to_bytes(32)
    frame.words.clear()


def read_memory(frame: Frame, offset: int, size: int) -> bytes:
    """Return a range of existing memory."""
    return bytes(frame.memory[offset : offset + size]) if size else b""


def view_memory(frame: Frame, offset: int, size: int) -> Data:
    """Return a range of existing memory, without copying large ones: gas does not depend on their size."""
    if size > _VIEW_BYTES:
        return memoryview(frame.memory)[offset : offset + size]
    return bytes(frame.memory[offset : offset + size]) if size else b""


def check_writable(frame: Frame) -> None:
    """Halt if the frame is in a static call (EIP-214)."""
    if frame.static:
        raise ExceptionalHalt(Halt.WRITE_IN_STATIC_CALL)
