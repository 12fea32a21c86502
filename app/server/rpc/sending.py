"""Methods that send transactions, and those that sign with a dev chain's accounts."""

import asyncio
from contextlib import suppress
from typing import Any, Final

from msgspec.structs import replace

from app.run.payments.fee_estimates import compute_fees
from app.run.payments.signing import sign
from app.run.workload import HEAVY_GAS
from app.server.rpc.caller import Caller
from app.server.rpc.calls import NEXT, build_message, estimate, find_type, identify, open_call
from app.server.rpc.chain_reader import ChainReader
from app.server.rpc.reading import find_receipt, get_nonce
from app.server.rpc.values import INVALID_PARAMETERS, Methods, RpcError, Table, read_bytes
from chain.contracts.abi_types import encode_value, parse_type
from chain.contracts.ethereum_transaction import is_envelope, sign_ethereum
from chain.contracts.evm.transaction import execute_message
from chain.crypto.keccak import compute_keccak
from chain.crypto.secp256k1 import sign as sign_hash
from chain.errors import ChainroomError, InvalidInput, format_value
from chain.ledger.fees import compute_replacement_fee
from chain.ledger.genesis import NOBODY
from chain.ledger.parameters import TRANSFER_GAS
from chain.ledger.transaction import build_ethereum_action, decode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.units import COIN, Address

MAX_WAIT_MS: Final = 120_000


async def _send_raw(caller: Caller, raw: bytes) -> bytes:
    if is_envelope(raw) and caller.service.host.world.setup.ledger.gwei != COIN:
        raise RpcError("this run's amounts are not in wei: start one with ledger.decimals=18")
    if caller.service.keys and not caller.service.is_by_hand:
        await _check_minable(caller, raw)
    return await caller.service.submit(SubmitTransaction(caller.node, raw))


async def _check_minable(caller: Caller, raw: bytes) -> None:
    """Try a transaction before a protocol mines it, because an exception in an event would pause the whole run."""
    signed = decode_transaction(raw)
    pending = (await caller.read_chain_at("pending")).pending._replace(gas_used=0)
    extended = await caller.work(lambda: pending.extend((*pending.candidates, signed)))
    if caller.service.console is not None:
        caller.service.console.heard.clear()
    if reason := dict(extended.unminable).get(signed.id):
        raise RpcError(f"the transaction can't be mined: {reason}")


def _get_key(caller: Caller, address: Address) -> int:
    """Return an account's private key, or 0 if it is impersonated. Raises RpcError."""
    if address in caller.service.impersonated or caller.service.impersonates_all:
        return 0
    if address not in caller.service.keys:
        raise RpcError("No Signer available: sign it yourself and use eth_sendRawTransaction", INVALID_PARAMETERS)
    return caller.service.keys[address]


def _is_light(reader: ChainReader, request: Table) -> bool:
    """Return whether ``HEAVY_GAS`` is certainly enough, so that the block can be executed in one step."""
    if len(request["data"]) >= 4096:
        return False
    call = open_call(reader, request, NEXT, max_gas=HEAVY_GAS // 2)  # the other half covers intrinsic gas
    return execute_message(*call, write=False).success


def build(caller: Caller, request: Table) -> bytes:
    """Fill in a transaction's missing fields, sign it with the sender's key, and return its bytes."""
    request = {"from": next(iter(caller.service.keys), NOBODY)} | request
    key = 0 if "is_unsigned" in request else _get_key(caller, request["from"])
    return _sign_completed(caller, request, key)


async def _fill(caller: Caller, request: Table) -> Table:
    """Fill in a transaction's missing fields without signing it."""
    gas = request.get("gas") or await estimate(caller, request)
    signed = decode_transaction(_sign_completed(caller, {"from": NOBODY} | request | {"gas": gas}, 0))
    assert signed.envelope is not None
    raw = sign_ethereum(signed.envelope._replace(sender=Address(b"")), 0)
    return {"raw": raw, "tx": caller.read_chain().describe_transaction(signed, None)}


def _choose_gas(reader: ChainReader, request: Table, *, value: int, max_fee: int) -> int:
    """Return the requested gas limit, or else as much gas as the sender can afford."""
    if requested := request.get("gas"):
        return int(requested)
    balance = reader.ledger.state(reader.head.hash).get_account(request["from"]).balance
    affordable = (balance - value) // max(max_fee, 1)
    gas = affordable if TRANSFER_GAS <= affordable < reader.max_gas else reader.max_gas
    if "gas" not in request and _is_light(reader, request):
        return min(gas, HEAVY_GAS)
    return gas


def _compute_replacement_tip(reader: ChainReader, sender: Address, nonce: int) -> int:
    """Return the tip that replaces a pending transaction, or 0 if there is none with this nonce."""
    for signed in reader.mempool.pending:
        if signed.sender == sender and signed.transaction.nonce == nonce:
            percent = reader.parameters.replacement_bump_percent
            return compute_replacement_fee(signed.transaction.max_tip_per_gas, percent)
    return 0


def _sign_completed(caller: Caller, request: Table, key: int) -> bytes:
    """Fill in a transaction's missing fields, with the wallet's fee rule and Anvil's tip, and sign it."""
    reader = caller.read_chain()
    sender = request["from"]
    message = build_message(reader, request, reader.max_gas)
    type_ = find_type(request)
    is_legacy = type_ < 2
    tip = request.get("maxPriorityFeePerGas", reader.tip) // reader.wei
    tips = {"usual": tip // reader.parameters.price_step}
    (fee,) = compute_fees(reader.world, reader.node, at_us=reader.now_us, gas_limit=reader.max_gas, tips=tips)
    if "gasPrice" in request:
        max_fee = request["gasPrice"] // reader.wei
    elif "maxFeePerGas" in request:
        max_fee = request["maxFeePerGas"] // reader.wei
    else:
        max_fee = fee.base_fee_per_gas + fee.tip_per_gas if is_legacy else fee.max_fee_per_gas
    gas = _choose_gas(reader, request, value=message.value, max_fee=max_fee)
    nonce = request["nonce"] if "nonce" in request else get_nonce(caller, sender, "pending")
    if "nonce" in request and "maxPriorityFeePerGas" not in request:
        tip = max(tip, _compute_replacement_tip(reader, sender, nonce))
    tip = max_fee if is_legacy else min(max_fee, tip)
    fee = replace(fee, gas_limit=gas, max_fee_per_gas=max_fee, tip_per_gas=tip)
    action = build_ethereum_action(message.target, message.value, message.data)
    transaction = fee.build_transaction(reader.world, sender, nonce, action)
    lists = {"access_list": message.access_list, "authorizations": message.authorizations}
    signed = sign(transaction, key.to_bytes(32), type_=type_, **lists)
    assert isinstance(signed.signature, bytes)
    return signed.signature


async def _renew_estimate(caller: Caller, request: Table) -> Table:
    """Estimate a transaction's gas again if a block came after its estimate, as when a suite sends several at once."""
    gas, head = caller.service.estimates.get(identify(request), (0, b""))
    if gas == request.get("gas") and head != caller.read_chain().head.hash:
        with suppress(ChainroomError, RpcError):  # it fails whatever its gas is
            return request | {"gas": max(gas, await estimate(caller, request | {"gas": 0}))}
    return request


async def _estimate_if_waiting(caller: Caller, request: Table) -> Table:
    """Give a transaction that will wait only the gas that it needs, so that others fit into its block."""
    service = caller.service
    if not request.get("gas") and not (service.is_by_hand and service.mines_at_once):
        with suppress(ChainroomError, RpcError):  # it is sent all the same, and may fail
            return request | {"gas": await estimate(caller, {"from": next(iter(service.keys), NOBODY)} | request)}
    return request


async def send(caller: Caller, request: Table) -> bytes:
    """Sign a transaction with the sender's key and send it."""
    async with caller.service.turn:
        raw = build(caller, await _estimate_if_waiting(caller, await _renew_estimate(caller, request)))
        if caller.service.console is not None:
            caller.service.console.heard.clear()  # logs from the dry run in build
        return await _send_raw(caller, raw)


async def _send_and_wait(caller: Caller, raw: bytes, milliseconds: int | None = None) -> Table:
    """Send a signed transaction and wait for its receipt (EIP-7966). A protocol's next block needs more patience."""
    if milliseconds is None:
        milliseconds = 2_000 if caller.service.is_by_hand else MAX_WAIT_MS
    key = await _send_raw(caller, raw)
    with suppress(TimeoutError):
        async with asyncio.timeout(min(milliseconds, MAX_WAIT_MS) / 1000):
            while (found := find_receipt(caller, key)) is None:
                await caller.service.host.wait()
            return found
    raise RpcError("the transaction is not in a block yet; it is still pending", 4, "0x" + key.hex())


def _sign(caller: Caller, address: Address, text: bytes) -> bytes:
    if not (key := caller.service.keys.get(address) or _get_key(caller, address)):
        raise RpcError("an impersonated account can send transactions, but not sign messages")
    *signature, parity = sign_hash(key, compute_keccak(text))
    return bytes([*signature, 27 + parity])


def _sign_message(caller: Caller, address: Address, message: bytes) -> bytes:
    """Sign a message (EIP-191)."""
    return _sign(caller, address, b"\x19Ethereum Signed Message:\n%d" % len(message) + message)


def _sign_typed(caller: Caller, address: Address, document: Table) -> bytes:
    """Sign typed structured data (EIP-712), such as a token permit."""
    types = document.get("types")
    kind = str(document.get("primaryType"))
    try:
        parts = [hash_typed(types, "EIP712Domain", document["domain"])]
        parts += [hash_typed(types, kind, document["message"])] if kind != "EIP712Domain" else []
    except (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError) as error:
        sentence = (
            f"The document must have types, primaryType, domain and message as in EIP-712: {format_value(repr(error))}"
        )
        raise InvalidInput(
            "document", repr(error), "types, primaryType, domain and message as in EIP-712", sentence=sentence
        ) from None
    return _sign(caller, address, b"\x19\x01" + b"".join(parts))


def hash_typed(types: Any, kind: str, value: Any) -> bytes:
    """Encode a value as 32 bytes (EIP-712). Structs, arrays, strings and ``bytes`` are hashed."""
    if value is None:
        return bytes(32)
    if kind.endswith("]"):
        inner, _, size = kind[:-1].rpartition("[")
        if size and int(size) != len(value):
            raise ValueError(f"{kind} has {len(value)} items")
        return compute_keccak(b"".join(hash_typed(types, inner, element) for element in value))
    if kind in types:
        fields = [hash_typed(types, field["type"], value.get(field["name"])) for field in types[kind]]
        return compute_keccak(compute_keccak(_describe_type(types, kind).encode()) + b"".join(fields))
    if kind == "string":
        return compute_keccak(value.encode())
    if kind.startswith(("address", "bytes")):
        value = read_bytes(value)
    elif isinstance(value, str):
        value = int(value, 0)
    return compute_keccak(value) if kind == "bytes" else encode_value(parse_type(kind), value)


def _describe_type(types: Any, kind: str) -> str:
    """Return EIP-712's ``encodeType``: the struct's fields, then the structs it uses, sorted by name."""
    used = {kind}
    waiting = [kind]
    while waiting:
        inner = {field["type"].partition("[")[0] for field in types[waiting.pop()]} & types.keys() - used
        used |= inner
        waiting += inner
    rows = {name: ",".join(f"{field['type']} {field['name']}" for field in types[name]) for name in used}
    return "".join(f"{name}({rows[name]})" for name in (kind, *sorted(used - {kind})))


SENDING: Final[Methods] = {
    "eth_sendRawTransaction": _send_raw,
    "eth_sendRawTransactionSync": _send_and_wait,
    "eth_sendTransaction": send,
    "eth_signTransaction": build,
    "eth_fillTransaction": _fill,
    "eth_sign": _sign_message,
    "personal_sign": lambda caller, message, address: _sign_message(caller, address, message),
    **dict.fromkeys(("eth_signTypedData", "eth_signTypedData_v3", "eth_signTypedData_v4"), _sign_typed),
}
