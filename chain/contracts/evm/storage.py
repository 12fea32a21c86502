"""Memory, hashing, storage and logs: opcodes 0x20, 0x51 to 0x55, 0x59, 0x5c to 0x5e and 0xa0 to 0xa4."""

from chain.contracts.evm.frame import Frame, check_writable, grow_for, grow_memory, read_memory, use_gas
from chain.contracts.evm.gas import (
    COLD_SLOT,
    COLD_SLOT_EXTRA,
    COPY_WORD,
    KECCAK_WORD,
    LOG_BYTE,
    STIPEND,
    STORAGE_CLEAR_REFUND,
    STORAGE_RESET,
    STORAGE_SET,
    WARM_ACCESS,
    count_words,
)
from chain.contracts.evm.message import Log, fail_out_of_gas
from chain.crypto.keccak import compute_keccak_word
from chain.units import Address, Hash

_from_bytes = int.from_bytes  # binding it at each call would double the time


def keccak256(frame: Frame, offset: int, size: int) -> int:
    """Return the hash of a memory range."""
    use_gas(frame, KECCAK_WORD * count_words(size))
    grow_for(frame, offset, size)
    return compute_keccak_word(read_memory(frame, offset, size))


def mload(frame: Frame, offset: int) -> int:
    """Return a word from memory."""
    end = offset + 32
    start = offset & -32
    if end > len(frame.memory) or (start <= frame.last_word and (start in frame.words or start + 32 in frame.words)):
        grow_for(frame, offset, 32)
    return _from_bytes(frame.memory[offset:end])


def load_word(frame: Frame, offset: int) -> int:
    """Return an aligned word that is not in ``frame.words``, and keep it there."""
    end = offset + 32
    if end > len(frame.memory):
        grow_memory(frame, end)
    word = frame.words[offset] = _from_bytes(frame.memory[offset:end])
    if offset > frame.last_word:  # noqa: PLR1730 - faster than max
        frame.last_word = offset
    return word


def mstore(frame: Frame, offset: int, word: int) -> None:
    """Write a word to memory."""
    end = offset + 32
    start = offset & -32
    if start <= frame.last_word and (start in frame.words or start + 32 in frame.words):
        grow_for(frame, offset, 32)
    elif end > len(frame.memory):
        grow_memory(frame, end)
    frame.memory[offset:end] = word.to_bytes(32)


def mstore8(frame: Frame, offset: int, word: int) -> None:
    """Write the lowest byte of a word to memory."""
    grow_for(frame, offset, 1)
    frame.memory[offset] = word & 0xFF


def msize(frame: Frame) -> int:
    """Return the size of the memory."""
    return len(frame.memory)


def mcopy(frame: Frame, target: int, source: int, size: int) -> None:
    """Copy within memory; the ranges may overlap (EIP-5656)."""
    use_gas(frame, COPY_WORD * count_words(size))
    grow_for(frame, source, size)
    grow_for(frame, target, size)
    frame.memory[target : target + size] = read_memory(frame, source, size)


def load_cold(frame: Frame, key: int) -> int:
    """Return a cold storage value and charge for the first access."""
    value = frame.journal.warm_slot(frame.address, key)  # an access list has it even if the gas runs out
    use_gas(frame, COLD_SLOT_EXTRA)
    return value


def sload(frame: Frame, key: int) -> int:
    """Return a storage value."""
    value = frame.slots.get(key)
    return load_cold(frame, key) if value is None else value


def sstore(frame: Frame, key: int, new: int) -> None:
    """Write a storage value. Cost and refund depend on its original and current value (EIP-2200, 2929, 3529)."""
    spare = frame.gas - STIPEND - 1
    if spare < frame.spare_gas:
        if spare < 0:
            frame.journal.name_slot(frame.address, key)
            raise fail_out_of_gas()
        frame.spare_gas = spare
    journal = frame.journal
    slots = frame.slots
    cost = WARM_ACCESS
    current = slots.get(key)
    if current is None:
        cost = COLD_SLOT + WARM_ACCESS
        current = journal.warm_slot(frame.address, key)
    if current != new:
        original = journal.get_original(frame.address, key)
        if original == current:
            cost += (STORAGE_RESET if original else STORAGE_SET) - WARM_ACCESS
        journal.refund += _compute_refund(original, current, new)
    use_gas(frame, cost)
    check_writable(frame)
    if current != new:
        journal.undo.append((slots, key, current))
        slots[key] = new


def _compute_refund(original: int, current: int, new: int) -> int:
    """Return the change of the refund counter."""
    refund = 0
    if original:
        if not new:
            refund += STORAGE_CLEAR_REFUND
        elif not current:
            refund -= STORAGE_CLEAR_REFUND
    if original == new:
        refund += (STORAGE_RESET if original else STORAGE_SET) - WARM_ACCESS
    return refund


def tload(frame: Frame, key: int) -> int:
    """Return a transient storage value (EIP-1153)."""
    return frame.journal.transient.get((frame.address, key), 0)


def tstore(frame: Frame, key: int, value: int) -> None:
    """Write a transient storage value."""
    check_writable(frame)
    frame.journal.put(frame.journal.transient, (frame.address, key), value)


def log(frame: Frame, offset: int, size: int, *topics: int) -> None:
    """Emit a log."""
    use_gas(frame, LOG_BYTE * size)
    grow_for(frame, offset, size)
    check_writable(frame)
    frame.journal.logs.append(
        Log(
            Address(frame.address.to_bytes(20)),
            tuple(Hash(topic.to_bytes(32)) for topic in topics),
            read_memory(frame, offset, size),
        )
    )
