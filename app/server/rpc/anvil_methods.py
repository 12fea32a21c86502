"""Methods that inject faults, and those with which test suites mine blocks, change the time and the state, and go back.

Changes to the chain are recorded as commands, so the run can be saved, shared as a line of text and replayed.
"""

import re
from collections import Counter
from collections.abc import Callable
from functools import partial
from secrets import token_bytes
from typing import Any, Final

from msgspec import Raw, convert
from msgspec.json import encode

from app.run.address_holders import find_people
from app.run.destroying import Request
from app.run.faults.syntax import parse_fault, write_fault
from app.run.protocols.presentation import get_presentation
from app.run.session import Session
from app.run.sharing import write_line
from app.server.rpc import values
from app.server.rpc.caller import ARRIVAL_US, Caller, RunSnapshot
from app.server.rpc.calls import find_reads, open_call
from app.server.rpc.chain_reader import ChainReader
from app.server.rpc.dumps import dump_state, load_state
from app.server.rpc.mining import MINING, mine_with_options
from app.server.rpc.reading import get_nonce, get_version
from app.server.rpc.sending import build, send
from app.server.rpc.values import Methods, RpcError, Table, read_bytes, read_request, write
from chain.consensus.block_tree import BlockRecord
from chain.contracts.evm.transaction import execute_message
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidInput
from chain.ledger.genesis import NOBODY
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import FAULTS, DropTransactions, Heal, Reorg, SetAccount, SetNextBlock
from chain.simulation.simulation import Simulation
from chain.units import Address, TimeUs
from chain.wallet.address import encode_ethereum_address
from chain.wording import quote_value


async def _disturb(caller: Caller, command: Any) -> None:
    """Submit a command once all nodes have the latest block, and wait until they have what it lets through."""
    service = caller.service
    if service.is_by_hand:
        await service.pass_time(service.host.now_us + ARRIVAL_US)
    service.host.session.due_us = None
    await service.host.submit(command)
    if service.is_by_hand:
        await service.pass_time(service.host.now_us + ARRIVAL_US)


async def _begin(name: str, caller: Caller, *words: str) -> str:
    fault = parse_fault(find_people(caller.service.host.world, " ".join((name, *words))))
    await _disturb(caller, fault)
    return write_fault(fault)


async def _snapshot(caller: Caller) -> int:
    service = caller.service
    await service.host.settle()
    session = service.host.session
    number = service.snapshot_count
    service.snapshot_count += 1
    service.snapshots[number] = RunSnapshot(
        at_us=session.now_us,
        build=session.simulation.freeze(),
        lineage=service.lineage,
        clock_us=service.read_clock_us(),
        next_us=service.next_us,
        skipped_s=service.skipped_s,
    )
    session.simulation.run_until(TimeUs(session.now_us + 1))  # later events must not share the snapshot's time
    session.go_live()
    return number


async def _revert(caller: Caller, number: int) -> bool:
    """Revert to a snapshot with its clock, and delete it and all later ones. Return whether it existed."""
    service = caller.service
    await service.host.settle()
    snapshot = service.snapshots.get(number)
    if snapshot is None:
        return False
    service.snapshots = {earlier: kept for earlier, kept in service.snapshots.items() if earlier < number}
    if snapshot.lineage is service.lineage or not service.keys:
        await _go_back(caller, snapshot.at_us, snapshot.build)
    else:
        service.open(Session(snapshot.build(False), speed=service.host.session.speed))
    service.lineage = snapshot.lineage
    service.set_clock_us(snapshot.clock_us)
    service.next_us = snapshot.next_us
    service.skipped_s = snapshot.skipped_s
    return True


async def _go_back(caller: Caller, at_us: int, build: Callable[[bool], Simulation]) -> None:
    service = caller.service
    host = caller.service.host
    left = host.session if service.keys else await host.leave()
    left.seek(at_us)
    session = left.branch(build(bool(service.keys)))
    session.parent = None
    session.is_playing = True
    host.open(session, Request.REVERT if service.keys else None)
    await host.store()  # a class takes its seats there
    service.begin()


async def _reset(caller: Caller, options: Table | None = None) -> bool:
    """Restart the chain from its genesis block. The way of mining and the impersonated accounts stay."""
    for value in (options or {}).values():
        is_set = any(value.values()) if isinstance(value, dict) else bool(value)
        if is_set:
            names = ", ".join(options or ())
            sentence = f"The options can't be {quote_value(names)}, because forking other chains is not supported."
            raise InvalidInput(
                "options", names, "none, because forking other chains is not supported", sentence=sentence
            )
    service = caller.service
    service.snapshots = {}
    service.skipped_s = 0
    service.instance = token_bytes(32)
    run = service.host.session.simulation  # a class may have moved into another network since the server started
    build = service.build_genesis if service.keys else partial(Simulation, run.world.setup, run.scenario)
    await _go_back(caller, 0, lambda _: build())
    await service.set_first_base_fee()
    return True


async def _restart(caller: Caller, options: Table | None = None) -> bool:
    """Restart the chain and the node's settings, as Hardhat does."""
    await _reset(caller, options)
    await caller.service.start()
    return True


async def _roll_back(caller: Caller, depth: int = 1) -> None:
    """Remove the latest blocks with their transactions."""
    reader = caller.read_chain()
    session = caller.service.host.session
    if depth > reader.head.height:
        phrase = f"at most the number of blocks ({reader.head.height})"
        raise InvalidInput("depth", depth, f"{reader.head.height} or less, the number of blocks", phrase=phrase)
    [kept] = reader.get_blocks(reader.head.height - depth, reader.head.height - depth)
    if depth:
        at_us = _find_last_moment(reader, session, kept)
        await _go_back(caller, at_us, lambda _: session.build_branch(at_us))
        caller.service.lineage = object()
        await _drop(caller)


def _find_last_moment(reader: ChainReader, session: Session, block: BlockRecord) -> TimeUs:
    """Return when a block was known, and all changes to its state had been made. Raises RpcError."""
    known_us = block.get_known_us(reader.node)
    next_us = reader.world.tree.records[block.index + 1].published_us
    [child] = reader.get_blocks(block.height + 1, block.height + 1)
    if child.get_known_us(reader.node) <= known_us:
        raise values.RpcError(f"block {block.height} was never the latest: it came with others in a reorganisation")
    changed_us = (entry.time_us for entry in reversed(session.simulation.log) if entry.time_us < next_us)
    return TimeUs(max(known_us, next(changed_us, 0)))


async def _reorganise(caller: Caller, depth: int, instead: list[tuple[Any, int]] | None = None) -> None:
    """Replace the latest blocks with others, which contain only ``instead``: transactions and the index of a block."""
    fork = max(caller.read_chain().head.height - depth, 0)
    chosen = list[tuple[int, bytes]]()
    counts = Counter[bytes]()
    for what, offset in instead or ():
        if isinstance(what, str):
            chosen.append((offset, read_bytes(what)))
            continue
        request = read_request(what)
        sender = request.get("from", NOBODY)
        nonce = get_nonce(caller, sender, fork) + counts[sender]
        counts[sender] += 1
        chosen.append((offset, build(caller, {"nonce": nonce} | request)))
    await _disturb(caller, Reorg(caller.node, depth, tuple(chosen)))
    for key in (decode_transaction(raw).id for _, raw in chosen):
        if caller.read_chain().find_transaction(key)[1] is None:
            raise values.RpcError(f"the blocks were replaced, but transaction 0x{key.hex()} was not valid there")


async def _drop(caller: Caller, key: bytes = b"") -> bytes | None:
    """Drop a pending transaction, or all. Return its hash if there was one."""
    signed, block, _ = caller.read_chain().find_transaction(key)
    await caller.service.host.submit(DropTransactions(key))
    return key if signed and not block else None


def _refuse_price(_: Caller, wei: int) -> None:  # noqa: ARG001
    raise values.RpcError("anvil_setMinGasPrice is not supported when EIP-1559 is active", values.INVALID_PARAMETERS)


async def _drop_sent(caller: Caller, address: Address) -> None:
    mempool = caller.read_chain().mempool
    for signed in (*mempool.pending, *(queued.signed for queued in mempool.queued)):
        if signed.sender == address:
            await _drop(caller, signed.id)


def _check_dev(caller: Caller) -> None:
    if not caller.service.keys:
        sentence = "You need the key of this account. Only --dev sends without signatures."
        raise InvalidInput(
            "account", "", "an account whose key you have; only --dev sends without signatures", sentence=sentence
        )


def _impersonate(caller: Caller, address: Address) -> bool:
    """Allow an account to send transactions without its key."""
    _check_dev(caller)
    caller.service.impersonated.add(address)
    return True


def _impersonate_all(caller: Caller, is_on: bool) -> None:
    _check_dev(caller)
    caller.service.impersonates_all = is_on


async def _send_unsigned(caller: Caller, request: Table) -> bytes:
    _check_dev(caller)
    return await send(caller, request | {"is_unsigned": True})


async def _change(kind: type[SetAccount | SetNextBlock], caller: Caller, **changes: Any) -> bool:
    await caller.service.change_state(caller.node, convert({"node": caller.node, **changes}, kind))
    return True


_set = partial(_change, SetAccount)
_set_next = partial(_change, SetNextBlock)


async def _set_coinbase(caller: Caller, address: Address) -> bool:
    """Choose who gets the node's fees, unless that would make its blocks invalid."""
    if get_presentation(caller.service.host.world).has_fixed_coinbase:
        raise RpcError("under this protocol a block has to name its validator's own account, so the coinbase is fixed")
    return await _set_next(caller, coinbase=address)


async def _set_higher_nonce(caller: Caller, address: Address, nonce: int) -> bool:
    """Set a nonce, but refuse to lower it, as Hardhat does."""
    if nonce < (current := get_nonce(caller, address)):
        raise InvalidInput(
            "nonce", nonce, f"{current}, the current one, or higher", phrase=f"at least the current one ({current})"
        )
    return await _set(caller, address=address, nonce=nonce)


async def _add_balance(caller: Caller, address: Address, wei: int) -> bool:
    tip = await caller.service.wait_for_tip(caller.node)  # its payments count too
    reader = caller.read_chain()
    balance = reader.ledger.state(tip.hash).get_account(address).balance + wei // reader.wei
    return await _set(caller, address=address, balance=balance)


async def _set_in_token(caller: Caller, token: Address, view: str, parties: list[Address], wei: int) -> None:
    """Set what a function of an ERC-20 token returns, in the storage slot that it reads."""
    data = compute_keccak(view.encode())[:4] + b"".join(party.rjust(32, b"\0") for party in parties)
    (host, context, message) = open_call(caller.read_chain(), {"to": token, "data": data})
    word = wei.to_bytes(32)
    for address, slot in [
        (account, read_slot) for account, slots in find_reads(host, context, message).items() for read_slot in slots
    ]:
        before = host.get_storage(address, slot)
        host.set_storage(address, slot, wei)
        if execute_message(host, context, message, write=False).output == word:
            await _set(caller, address=address, storage=((slot.to_bytes(32), word),))
            return
        host.set_storage(address, slot, before)
    raise InvalidInput("token", encode_ethereum_address(token), f"a token that keeps {view} in a storage slot")


def _describe_instance(caller: Caller, instance: bytes) -> Raw:
    """Return what tells deployment tools whether they know this chain, with plain numbers as Hardhat writes them."""
    reader = caller.read_chain()
    about = {"clientVersion": get_version(caller), "chainId": reader.parameters.chain_id}
    about |= {"instanceId": write(instance), "latestBlockNumber": reader.head.height}
    return Raw(encode(about | {"latestBlockHash": write(reader.head.hash)}))


def _describe_to_hardhat(caller: Caller) -> Raw:
    """Hardhat 2 would take an answer to mean its own node, send without estimates, and miss why transactions fail."""
    if caller.user_agent.startswith("hardhat 2."):
        way = "for Ignition, start the chain with chainroom dev --chain-id 1337"
        raise values.RpcError(f"hardhat_metadata is not available to Hardhat 2: {way}", values.UNKNOWN_METHOD)
    return _describe_instance(caller, caller.service.instance)


def _describe_node(caller: Caller) -> Raw:
    """Return what Anvil tells about itself, of which some numbers are plain."""
    reader = caller.read_chain()
    info = write({"currentBlockNumber": reader.head.height, "currentBlockHash": reader.head.hash})
    info |= {"currentBlockTimestamp": reader.read_time_s(reader.head), "transactionOrder": "fees"}
    fee = reader.next_base_fee
    environment = write({"baseFee": fee, "gasLimit": reader.block_gas, "gasPrice": fee + reader.tip})
    info |= {
        "environment": environment | {"chainId": reader.parameters.chain_id},
        "hardFork": reader.parameters.fork.partition("-")[0].title(),
    }
    return Raw(encode(info | {"forkConfig": dict.fromkeys(("forkUrl", "forkBlockNumber", "forkRetryBackoff"))}))


def _share(caller: Caller) -> str:
    try:
        return write_line(caller.service.host.session.simulation, caller.service.host.now_us)
    except InvalidInput:
        way = "stop the server, then run: chainroom saves export last run.json"
        raise values.RpcError(f"the run has too many commands for a line; {way}") from None


_SHARED: Final[Methods] = {
    **MINING,
    "reorg": _reorganise,
    "reset": _reset,
    "dumpState": dump_state,
    "loadState": load_state,
    "setBalance": lambda caller, address, wei: _set(caller, address=address, balance=wei // caller.read_chain().wei),
    "addBalance": _add_balance,
    "dealERC20": lambda caller, address, token, wei: _set_in_token(
        caller=caller, token=token, view="balanceOf(address)", parties=[address], wei=wei
    ),
    "setERC20Allowance": lambda caller, address, spender, token, wei: _set_in_token(
        caller=caller, token=token, view="allowance(address,address)", parties=[address, spender], wei=wei
    ),
    "setCode": lambda caller, address, code: _set(caller, address=address, code=code),
    "setNonce": lambda caller, address, nonce: _set(caller, address=address, nonce=nonce),
    "setStorageAt": lambda caller, address, slot, word: _set(
        caller, address=address, storage=((slot.to_bytes(32), word),)
    ),
    "setCoinbase": _set_coinbase,
    "setPrevRandao": lambda caller, word: _set_next(caller, prev_randao=word),
    "setMinGasPrice": _refuse_price,
    "setNextBlockBaseFeePerGas": lambda caller, wei: _set_next(caller, base_fee_per_gas=wei // caller.read_chain().wei),
    "dropTransaction": _drop,
    "dropAllTransactions": _drop,
    "removePoolTransactions": _drop_sent,
    "impersonateAccount": _impersonate,
    "stopImpersonatingAccount": lambda caller, address: caller.service.impersonated.discard(address),
    "autoImpersonateAccount": _impersonate_all,
    "setBlockGasLimit": lambda caller, gas: _set_next(caller, gas_limit=gas),
    "snapshot": _snapshot,
    "revert": _revert,
    "rollback": _roll_back,
    "setLoggingEnabled": lambda caller, is_on: setattr(caller.service, "is_loud", is_on),
}
"""By name without ``anvil_``, ``hardhat_`` or ``evm_``."""
TROUBLE: Final[Methods] = {
    **{"chainroom_" + re.sub("-(.)", lambda match: match[1].upper(), name): partial(_begin, name) for name in FAULTS},
    **{prefix + name: method for prefix in ("anvil_", "hardhat_", "evm_") for name, method in _SHARED.items()},
    "hardhat_reset": _restart,
    "hardhat_setNonce": _set_higher_nonce,
    "anvil_nodeInfo": _describe_node,
    "anvil_metadata": lambda caller: _describe_instance(caller, caller.read_chain().get_blocks(0, 0)[0].hash),
    "hardhat_metadata": _describe_to_hardhat,
    "chainroom_heal": lambda caller, number=0: _disturb(caller, Heal(number)),
    "chainroom_share": _share,
    "eth_sendUnsignedTransaction": _send_unsigned,
    "evm_mine": mine_with_options,
    "evm_unlockUnknownAccount": _impersonate,  # Brownie takes a node that it didn't start for Ganache
}
