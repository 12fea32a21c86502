"""Executes messages from outside: intrinsic gas, access lists, refunds, and writing the changes to the host.

Source: ``process_transaction`` and ``process_message_call`` of the executable specification, forks Prague and Osaka.

``execute_message`` is for ledgers with their own fees, nonces and signatures. ``execute_transaction`` adds Ethereum's
rules: it buys the gas, increments the nonce, burns the base fee and pays the rest to the coinbase.

Simplification: the caller is responsible for a block's system contracts (EIP-4788, 2935, 7002, 7251). Blobs consist
only of their hash and price (EIP-4844).
"""

from chain.contracts.addresses import compute_create_address
from chain.contracts.evm.authorization import apply_authorization
from chain.contracts.evm.calls import open_call, open_creation
from chain.contracts.evm.forks import FORK_RULES
from chain.contracts.evm.frame import Execution, Frame, Observer
from chain.contracts.evm.gas import (
    BLOB_GAS,
    BLOB_HASH_VERSION,
    MAX_BLOBS,
    MAX_NONCE,
    MAX_REFUND_DIVISOR,
    MAX_TRANSACTION_GAS,
    compute_intrinsic_gas,
)
from chain.contracts.evm.host import Context, Host
from chain.contracts.evm.interpreter import run
from chain.contracts.evm.journal import Reads, get_delegate
from chain.contracts.evm.message import Halt, Message, Mode, Result
from chain.contracts.evm.precompiles import PRECOMPILES
from chain.errors import InvalidTransaction
from chain.units import Address, Hash
from chain.work import GAS_PER_WORK, check_affordable, spend


def execute_message(
    host: Host,
    context: Context,
    message: Message,
    *,
    mode: Mode = Mode.AUTO,
    observer: Observer | None = None,
    write: bool = True,
) -> Result:
    """Execute a message and write its changes to the host, unless it fails or ``write`` is false.

    The caller handles gas payment and the sender's nonce. Raises InvalidTransaction, without executing anything, if the
    gas limit is below the intrinsic gas, the initcode is too long or the sender's balance is below the value.
    """
    execution = Execution(host, context, message, mode, observer)
    result = _check_and_run(execution, message)
    if write:
        execution.journal.write()
    return result


def list_accesses(
    host: Host, context: Context, message: Message
) -> tuple[list[tuple[Address, tuple[int, ...]]], Result]:
    """Return a message's access list with all that its opcodes name, and its result. It writes nothing."""
    execution = Execution(host, context, message, Mode.AUTO, None)
    named = execution.journal.named = dict[int, set[int]]()
    for name, keys in message.access_list:
        named.setdefault(int.from_bytes(name), set()).update(keys)
    result = _check_and_run(execution, message)
    return [(Address(address.to_bytes(20)), tuple(sorted(keys))) for address, keys in named.items()], result


def _check_and_run(execution: Execution, message: Message) -> Result:
    intrinsic, floor = _check_message(message, execution.context)
    balance = execution.journal.get(execution.origin).balance
    if balance < message.value:
        raise InvalidTransaction("evm/balance", f"the sender has {balance} and sends {message.value}")
    return _run_message(execution, message, intrinsic, floor)


Known = dict[tuple[Address | None, bytes], tuple[Reads, Result]]
"""Results by target and data, with what they depend on."""


def execute_view(host: Host, context: Context, message: Message, known: Known) -> Result:
    """Return the result of a message that neither sends money nor writes, if possible an earlier one from ``known``.

    It is still right if all code and storage that it read is the same, unless it asked for its sender, the block or a
    balance.
    """
    earlier = known.get((message.target, message.data))
    if earlier is not None and earlier[0].are_like(host):
        return earlier[1]
    execution = Execution(host, context, message, Mode.AUTO, None)
    result = _run_message(execution, message, *_check_message(message, context))
    if execution.is_general:
        known[message.target, message.data] = execution.journal.get_reads(), result
    return result


def execute_transaction(
    host: Host,
    context: Context,
    message: Message,
    *,
    mode: Mode = Mode.AUTO,
    observer: Observer | None = None,
    max_gas: int = MAX_TRANSACTION_GAS,
) -> Result:
    """Execute a message as an Ethereum transaction, with a nonce and with fees at ``context.gas_price``.

    Raises InvalidTransaction if it cannot be in a block: wrong nonce, insufficient balance, a contract as the sender, a
    gas price below the base fee, or anything that ``execute_message`` rejects. Blobs cost ``context.blob_base_fee``.
    ``max_gas`` applies in forks that cap a transaction's gas.
    """
    intrinsic, floor = _check_message(message, context)
    if message.gas > max_gas and FORK_RULES[context.fork].has_gas_cap:
        raise InvalidTransaction("evm/gas-limit", f"gas limit {message.gas}, at most {max_gas} is allowed")
    execution = Execution(host, context, message, mode, observer)
    journal = execution.journal
    sender = execution.origin
    nonce, balance, code = journal.get(sender)
    if message.nonce is not None and message.nonce != nonce:
        raise InvalidTransaction("evm/nonce", f"the sender's nonce is {nonce}, the transaction's {message.nonce}")
    if nonce >= MAX_NONCE:
        raise InvalidTransaction("evm/nonce", f"the sender's nonce {nonce} is the last")
    if context.gas_price < context.base_fee:
        raise InvalidTransaction("evm/gas-price", f"{context.gas_price} offered, the base fee is {context.base_fee}")
    cost = message.gas * context.gas_price + BLOB_GAS * len(message.blob_hashes) * context.blob_base_fee
    if balance < cost + message.value:
        raise InvalidTransaction("evm/balance", f"the sender has {balance}, needs {cost + message.value}")
    if code and get_delegate(code) is None:
        raise InvalidTransaction("evm/sender", "the sender is a contract")
    journal.put_account(sender, nonce + 1, balance - cost, code)
    result = _run_message(execution, message, intrinsic, floor)
    journal.add_balance(sender, (message.gas - result.gas_used) * context.gas_price)
    fee = result.gas_used * (context.gas_price - context.base_fee)
    journal.add_balance(int.from_bytes(context.coinbase), fee)
    journal.write()
    return result


def _check_message(message: Message, context: Context) -> tuple[int, int]:
    """Check the limits of a message, and return its intrinsic gas and calldata floor."""
    slots = sum(len(keys) for _, keys in message.access_list)
    creates = message.target is None
    consents = len(message.authorizations)
    intrinsic, floor = compute_intrinsic_gas(message.data, creates, len(message.access_list), slots, consents)
    if message.gas < max(intrinsic, floor):
        needed = max(intrinsic, floor)
        raise InvalidTransaction("evm/intrinsic-gas", f"gas limit {message.gas}, at least {needed} is needed")
    max_bytes = 2 * context.max_code_bytes
    if creates and len(message.data) > max_bytes:
        size = len(message.data)
        raise InvalidTransaction("evm/initcode-size", f"{size} bytes of initcode, at most {max_bytes}")
    if creates and (message.blob_hashes or consents):
        raise InvalidTransaction("evm/no-creation", "a transaction with blobs or consents to delegate creates nothing")
    _check_blobs(message.blob_hashes, MAX_BLOBS[context.fork])
    return intrinsic, floor


def _check_blobs(hashes: tuple[Hash, ...], most: int) -> None:
    if len(hashes) > most:
        raise InvalidTransaction("evm/blobs", f"{len(hashes)} blobs, at most {most}")
    for versioned in hashes:
        if versioned[0] != BLOB_HASH_VERSION:
            raise InvalidTransaction("evm/blobs", f"a hash of version {versioned[0]}, not {BLOB_HASH_VERSION}")


def _run_message(execution: Execution, message: Message, intrinsic: int, floor: int) -> Result:
    journal = execution.journal
    _warm_up(execution, message)
    for consent in message.authorizations:
        apply_authorization(journal, execution.context.chain_id, consent)
    created = _compute_created(execution, message)
    frame = _open_frame(execution, message, message.gas - intrinsic, created)
    error: Halt | None = Halt.ADDRESS_COLLISION
    gas_left = 0
    spare_gas = 0
    output = b""
    if frame is not None:
        check_affordable(message.gas // GAS_PER_WORK)  # gas is the only measure that is the same in every mode
        run(execution, frame)
        spend((message.gas - frame.gas) // GAS_PER_WORK)
        gas_left = frame.gas
        spare_gas = min(frame.spare_gas, gas_left)
        output = frame.output
        error = frame.error
    success = error is None
    refund = journal.refund
    spent = message.gas - gas_left
    return Result(
        success=success,
        output=output,
        gas_used=max(spent - min(spent // MAX_REFUND_DIVISOR, refund), floor),
        refund=refund,
        logs=tuple(journal.logs) if success else (),
        created=created if success else None,
        error=error,
        gas_before_refund=max(spent, floor),
        failed_calls=execution.failed_calls,
        gas_needed=max(message.gas - spare_gas, floor) if success else 0,
        depends_on_gas=success and execution.depends_on_gas,
    )


def _warm_up(execution: Execution, message: Message) -> None:
    """Warm the prepaid addresses: sender, precompiles, coinbase (EIP-3651), access list and target."""
    journal = execution.journal
    warm = [execution.origin, *PRECOMPILES[execution.context.fork], int.from_bytes(execution.context.coinbase)]
    journal.warm.update(dict.fromkeys(warm, True))
    for name, keys in message.access_list:
        address = int.from_bytes(name)
        journal.warm[address] = True
        slots = journal.get_slots(address)
        for key in keys:
            slots[key] = journal.get_original(address, key)


def _compute_created(execution: Execution, message: Message) -> Address | None:
    if message.target is not None:
        return None
    nonce = message.nonce
    if nonce is None:
        account = execution.host.get_account(message.sender)
        nonce = account.nonce if account else 0
    return compute_create_address(message.sender, nonce)


def _open_frame(execution: Execution, message: Message, gas: int, created: Address | None) -> Frame | None:
    """Return the first frame, or None if the new contract's address is taken."""
    journal = execution.journal
    sender = execution.origin
    name = message.target if created is None else created
    assert name is not None
    target = int.from_bytes(name)
    journal.warm[target] = True
    if created is not None:
        if journal.is_taken(target):
            return None
        return open_creation(execution, target, sender, message.value, message.data, gas, depth=0)
    delegate = get_delegate(journal.get(target).code)
    if delegate is not None:
        journal.warm[delegate] = True
    return open_call(
        execution,
        target,
        sender,
        message.value,
        message.data,
        gas,
        depth=0,
        static=False,
        code_address=target,
        moves=True,
    )
