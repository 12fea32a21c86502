"""Opcodes that read the call, the block and other accounts: 0x30 to 0x4a."""

from chain.contracts.evm.frame import Data, Frame, grow_for, use_gas
from chain.contracts.evm.gas import COLD_ACCOUNT_EXTRA, COPY_WORD, count_words
from chain.contracts.evm.host import Context
from chain.contracts.evm.journal import EMPTY
from chain.contracts.evm.message import ExceptionalHalt, Halt

ADDRESS_MASK = (1 << 160) - 1


def get_context(frame: Frame) -> Context:
    """Return the data of the block and the transaction, on which the result may depend from now on."""
    frame.execution.is_general = False
    return frame.execution.context


def touch_account(frame: Frame, word: int) -> int:
    """Return the address in a word's low 20 bytes, and charge for a cold access (EIP-2929)."""
    address = word & ADDRESS_MASK
    if frame.journal.touch_named(address):
        use_gas(frame, COLD_ACCOUNT_EXTRA)
    return address


def copy_to_memory(frame: Frame, target: int, source: int, size: int, data: Data) -> None:
    """Charge for and copy a range of ``data`` to memory, padded with zeros."""
    use_gas(frame, COPY_WORD * count_words(size))
    grow_for(frame, target, size)
    if size:
        frame.memory[target : target + size] = bytes(data[source : source + size]).ljust(size, b"\0")


def address(frame: Frame) -> int:
    """Return the address of the executing account."""
    return frame.address


def balance(frame: Frame, word: int) -> int:
    """Return an account's balance."""
    frame.execution.is_general = False
    return frame.journal.get(touch_account(frame, word)).balance


def origin(frame: Frame) -> int:
    """Return the sender of the transaction."""
    frame.execution.is_general = False
    return frame.execution.origin


def caller(frame: Frame) -> int:
    """Return the caller."""
    frame.execution.is_general = False
    return frame.caller


def callvalue(frame: Frame) -> int:
    """Return the money transferred with the call."""
    return frame.value


def calldataload(frame: Frame, offset: int) -> int:
    """Return 32 bytes of call data, padded with zeros."""
    chunk = frame.data[offset : offset + 32]
    return int.from_bytes(chunk) << (256 - 8 * len(chunk))


def calldatasize(frame: Frame) -> int:
    """Return the size of the call data."""
    return len(frame.data)


def calldatacopy(frame: Frame, target: int, source: int, size: int) -> None:
    """Copy call data to memory."""
    copy_to_memory(frame, target, source, size, frame.data)


def codesize(frame: Frame) -> int:
    """Return the size of the running code."""
    return len(frame.program.code)


def codecopy(frame: Frame, target: int, source: int, size: int) -> None:
    """Copy the running code to memory."""
    copy_to_memory(frame, target, source, size, frame.program.code)


def gasprice(frame: Frame) -> int:
    """Return the gas price of the transaction."""
    return get_context(frame).gas_price


def extcodesize(frame: Frame, word: int) -> int:
    """Return the size of an account's code."""
    return len(frame.journal.get(touch_account(frame, word)).code)


def extcodecopy(frame: Frame, word: int, target: int, source: int, size: int) -> None:
    """Copy an account's code to memory."""
    copy_to_memory(frame, target, source, size, frame.journal.get(touch_account(frame, word)).code)


def returndatasize(frame: Frame) -> int:
    """Return the size of the last call's output."""
    return len(frame.return_data)


def returndatacopy(frame: Frame, target: int, source: int, size: int) -> None:
    """Copy the last call's output to memory. Halts on reads beyond its end (EIP-211)."""
    use_gas(frame, COPY_WORD * count_words(size))
    grow_for(frame, target, size)
    if source + size > len(frame.return_data):
        raise ExceptionalHalt(Halt.READ_OUT_OF_BOUNDS)
    if size:
        frame.memory[target : target + size] = frame.return_data[source : source + size]


def extcodehash(frame: Frame, word: int) -> int:
    """Return the hash of an account's code, or 0 if the account does not exist (EIP-1052)."""
    frame.execution.is_general = False
    state = frame.journal.get(touch_account(frame, word))
    return 0 if state == EMPTY else frame.journal.get_code_hash(state.code)


def blockhash(frame: Frame, number: int) -> int:
    """Return the hash of one of the last 256 blocks, or 0."""
    if not 0 < get_context(frame).number - number <= 256:
        return 0
    return int.from_bytes(frame.execution.host.get_block_hash(number))


def coinbase(frame: Frame) -> int:
    """Return the recipient of the block's fees."""
    return int.from_bytes(get_context(frame).coinbase)


def timestamp(frame: Frame) -> int:
    """Return the block's timestamp in seconds."""
    return get_context(frame).time_s


def number(frame: Frame) -> int:
    """Return the block's height."""
    return get_context(frame).number


def prevrandao(frame: Frame) -> int:
    """Return the block's random value."""
    return int.from_bytes(get_context(frame).prev_randao)


def gaslimit(frame: Frame) -> int:
    """Return the block's gas limit."""
    return get_context(frame).gas_limit


def chainid(frame: Frame) -> int:
    """Return the chain ID."""
    return frame.execution.context.chain_id


def selfbalance(frame: Frame) -> int:
    """Return the balance of the executing account."""
    frame.execution.is_general = False
    return frame.journal.get(frame.address).balance


def basefee(frame: Frame) -> int:
    """Return the block's base fee."""
    return get_context(frame).base_fee


def blobhash(frame: Frame, index: int) -> int:
    """Return the versioned hash of a blob, or 0 if there is none at this index (EIP-4844)."""
    hashes = frame.execution.blob_hashes
    return int.from_bytes(hashes[index]) if index < len(hashes) else 0


def blobbasefee(frame: Frame) -> int:
    """Return the blob base fee."""
    return get_context(frame).blob_base_fee
