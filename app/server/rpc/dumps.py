"""``anvil_dumpState`` and ``anvil_loadState``: JSON, compressed with gzip.

A dump has the accounts, as Anvil writes them, and the run. Loading it executes the run again, which brings back its
blocks, receipts and logs. Of a dump without a run that fits this chain, such as Anvil's, the accounts, the height and
the time come back.
"""

import asyncio
import gzip
import zlib
from io import BytesIO
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from app.run.session import Session
from app.server.rpc.caller import Caller
from app.server.rpc.chain_reader import ChainReader
from app.server.rpc.mining import MAX_BLOCKS, mine_blocks
from app.server.rpc.values import Table, read_bytes, read_fields, read_number, write
from chain.errors import InvalidInput
from chain.ledger.state import EMPTY_ACCOUNT
from chain.replay import Replay, read, record
from chain.scenario import Scenario, convert_scenario
from chain.simulation.commands import SetAccount
from chain.units import Address

MAX_BYTES: Final = 64 * 1024 * 1024
"""Maximum size of a dump after decompression."""
_ACCOUNT: Final = ("nonce", "balance", "code", "storage")
Accounts = dict[Address, Table]


def _read_accounts(reader: ChainReader) -> Accounts:
    """Return all accounts after the latest block, with balances in wei."""
    state = reader.ledger.state(reader.head.hash)
    accounts = {address: EMPTY_ACCOUNT for address, _ in state.iterate_contracts()} | dict(state.iterate_accounts())
    return {
        address: {
            "nonce": account.nonce,
            "balance": account.balance * reader.wei,
            "code": state.get_code(address),
            "storage": dict(state.iterate_storage(address)),
        }
        for address, account in sorted(accounts.items())
    }


def _write_account(account: Table) -> Table:
    storage = {write(slot.to_bytes(32)): word.to_bytes(32) for slot, word in account["storage"].items()}
    written: Table = write(account | {"storage": storage})
    return written | {"nonce": account["nonce"]}  # Anvil reads only a plain number


async def dump_state(caller: Caller, is_on: bool = True) -> bytes:  # noqa: ARG001
    """Return the dump. ``is_on`` asks for the states of earlier blocks, which the run always brings along."""
    host = caller.service.host
    await host.settle()
    accounts = _read_accounts(caller.read_chain())
    dump: Table = {"accounts": {write(address): _write_account(account) for address, account in accounts.items()}}
    dump |= {"block": None, "best_block_number": None}  # Anvil insists on these keys
    if caller.service.keys:
        dump["chainroom"] = record(host.session.simulation)
    return gzip.compress(msgspec.json.encode(dump), mtime=0)


async def load_state(caller: Caller, raw: bytes) -> bool:
    """Continue the chain of a dump. Accounts and storage slots that it doesn't have are kept."""
    try:
        dump = msgspec.json.decode(gzip.GzipFile(fileobj=BytesIO(raw)).read(MAX_BYTES))
        accounts = {
            Address(read_bytes(name, 20)): read_fields(fields, "field", _ACCOUNT)
            for name, fields in dump["accounts"].items()
        }
        block = dump.get("block") or {}
        height = read_number(block.get("number", 0))
        time_s = read_number(block.get("timestamp", 0), 10**11)
    except zlib.error, AttributeError, EOFError, LookupError, OSError, RecursionError, TypeError, ValueError:
        sentence = f"The state must be what anvil_dumpState returns. These {len(raw)} bytes are not."
        raise InvalidInput("state", f"{len(raw)} bytes", "what anvil_dumpState returns", sentence=sentence) from None
    if "chainroom" in dump and _is_like_this_chain(caller, dump["chainroom"]):
        await _continue_run(caller, dump["chainroom"])
        return True
    await _set_accounts(caller, accounts)
    await _catch_up(caller, height, time_s)
    return True


def _is_like_this_chain(caller: Caller, run: Any) -> bool:
    """Return whether a run has this chain's network, chain ID and rules. Raises InvalidReplay, InvalidScenario."""
    own = caller.service.host.session.simulation.scenario
    if not caller.service.keys or not isinstance(own, Scenario):
        return False
    document = read(run)
    other = convert_scenario(document.scenario, document.rules_version)
    ledger = replace(
        other.ledger,
        start_s=own.ledger.start_s,
        gas_limit=own.ledger.gas_limit,
        initial_base_fee_per_gas=own.ledger.initial_base_fee_per_gas,
    )
    return replace(other, ledger=ledger, account=own.account) == own


async def _continue_run(caller: Caller, run: Any) -> None:
    """Replace this run by another. Raises InvalidReplay or ReplayDiverged, and then changes nothing."""
    service = caller.service
    replay = Replay(run)
    while not replay.is_finished:
        replay.advance()
        await asyncio.sleep(0)
    await service.host.settle()
    earlier = _read_accounts(caller.read_chain())
    clock_s = service.read_clock_s()
    service.open(Session(replay.simulation, speed=service.host.session.speed))
    service.set_clock(max(clock_s, service.read_clock_s()))
    loaded = _read_accounts(caller.read_chain())
    kept = Accounts()
    for address, account in earlier.items():
        if address not in loaded:
            kept[address] = account
        elif slots := account["storage"].keys() - loaded[address]["storage"].keys():
            kept[address] = {"storage": {slot: account["storage"][slot] for slot in sorted(slots)}}
    await _set_accounts(caller, kept)


async def _set_accounts(caller: Caller, accounts: Accounts) -> None:
    wei = caller.read_chain().wei
    commands = []
    for address, account in accounts.items():
        storage = [(slot.to_bytes(32), word.to_bytes(32)) for slot, word in account.get("storage", {}).items()]
        fields = account | {"node": caller.node, "address": address, "storage": storage}
        if "balance" in account:
            fields["balance"] = account["balance"] // wei
        commands.append(msgspec.convert(fields, SetAccount))
    await caller.service.change_state(caller.node, *commands)


async def _catch_up(caller: Caller, height: int, time_s: int) -> None:
    """Mine empty blocks up to a height, unless it is that of a fork of mainnet, and move the clock up to a time."""
    service = caller.service
    missing = height - caller.read_chain().head.height
    if not service.is_by_hand:
        return
    if 0 < missing <= MAX_BLOCKS:
        service.set_clock(max(time_s - missing + 1, service.read_clock_s()))
        await mine_blocks(caller, missing)
    service.set_clock(max(time_s, service.read_clock_s()))
