"""Methods that mine blocks, choose when a dev chain mines, and move its clock."""

import asyncio
from typing import Final

from msgspec import Raw

from app.server.rpc.caller import Caller
from app.server.rpc.values import Methods, RpcError, Table
from chain.errors import InvalidInput
from chain.units import SECOND

MAX_BLOCKS: Final = 100_000
"""Maximum number of blocks for one request."""
MAX_SKIP_S: Final = 10**11


def _check_by_hand(caller: Caller) -> None:
    if not caller.service.is_by_hand:
        raise RpcError("this chain's blocks and time follow its protocol; only a dev chain mines on request")


def _check_on_demand(caller: Caller) -> None:
    if not caller.service.host.world.consensus.rules.proposes_on_demand:
        raise RpcError("under this protocol nobody can propose a block out of turn; blocks come by themselves")


async def mine_blocks(caller: Caller, count: int = 1, seconds: int = 0) -> None:
    """Mine blocks, each ``seconds`` after the one before. A timestamp that was set for the next block comes first."""
    service = caller.service
    _check_on_demand(caller)
    if count > MAX_BLOCKS:
        sentence = f"You can mine at most {MAX_BLOCKS} blocks at once, not {count}, since each is really mined."
        raise InvalidInput(
            "number of blocks", count, f"at most {MAX_BLOCKS} at once, since each is really mined", sentence=sentence
        )
    if count * seconds > MAX_SKIP_S:
        raise InvalidInput("interval", seconds, f"at most {MAX_SKIP_S} seconds for all blocks together")
    if seconds > 1:
        _check_by_hand(caller)
    for index in range(count):
        if seconds and service.next_us is None:
            head_us = caller.read_chain().head.block.header.time_us
            begin_us = head_us if index or service.interval_s else max(head_us, service.read_clock_us())
            service.next_us = (begin_us // SECOND + seconds) * SECOND
        await service.mine(caller.node)
        await asyncio.sleep(0)  # others are answered between the blocks
    await service.automine(caller.node)


async def mine_with_options(caller: Caller, mining: Table | None = None) -> str:
    """Mine blocks as ``evm_mine`` does."""
    options = mining or {}
    if "timestamp" in options:
        _set_next_time(caller, options["timestamp"])
    await mine_blocks(caller, options.get("blocks", 1))
    return "0x0"


async def _set_automine(caller: Caller, is_on: bool) -> None:
    """Automine replaces interval mining, and takes the transactions that are waiting."""
    service = caller.service
    if is_on:
        _check_by_hand(caller)
        service.stop_interval_mining()
    service.mines_at_once = is_on
    await service.automine(caller.node)


def _set_interval_mining(caller: Caller, seconds: int) -> bool:
    """Mine only every ``seconds`` seconds; with 0, only on request."""
    _check_on_demand(caller)
    caller.service.mine_at_intervals(caller.node, seconds)
    return True


def _get_interval_mining(caller: Caller) -> Raw | None:
    seconds = caller.service.block_time_s
    return Raw(b"%d" % seconds) if seconds else None


async def _increase_time(caller: Caller, seconds: int) -> Raw:
    """Move the clock forward, or advance virtual time if blocks are not mined on demand. Return all such seconds."""
    service = caller.service
    service.ahead_us += seconds * SECOND
    service.skipped_s += seconds
    if not service.is_by_hand:
        await service.pass_time(service.host.now_us + seconds * SECOND)
    return Raw(b"%d" % service.skipped_s)


def _check_time(caller: Caller, time_s: int, *, least_step_s: int) -> None:
    reader = caller.read_chain()
    now_s = reader.parameters.start_s + reader.now_us // SECOND
    least_s = max(reader.read_time_s(reader.head) + least_step_s, now_s)
    if not caller.service.is_by_hand or time_s < least_s:
        phrase = f"{least_s} or later (on a chain that mines on demand)"
        raise InvalidInput("timestamp", time_s, f"{least_s} or later, on a chain that mines on demand", phrase=phrase)


def _set_next_time(caller: Caller, time_s: int) -> None:
    _check_time(caller, time_s, least_step_s=1)
    caller.service.next_us = (time_s - caller.read_chain().parameters.start_s) * SECOND


def _set_time(caller: Caller, time_s: int) -> Raw:
    """Set the clock, which runs on from there. Return by how many seconds it has moved forward."""
    service = caller.service
    _check_time(caller, time_s, least_step_s=0)
    moved_s = max(time_s - service.read_clock_s(), 0)
    service.set_clock(time_s)
    service.next_us = None
    if service.interval_s:  # timestamps don't follow the clock then
        _set_next_time(caller, time_s + service.interval_s)
    return Raw(b"%d" % moved_s)


def _set_timestamp_interval(caller: Caller, seconds: int) -> None:
    _check_by_hand(caller)
    if not seconds:
        sentence = (
            f"The interval must be 1 second or more, not {seconds}, because each block is later than the one before."
        )
        raise InvalidInput(
            "interval", seconds, "1 second or more, because each block is later than the one before", sentence=sentence
        )
    caller.service.interval_s = seconds


def _remove_timestamp_interval(caller: Caller) -> bool:
    was_set = bool(caller.service.interval_s)
    caller.service.interval_s = 0
    return was_set


MINING: Final[Methods] = {
    "mine": mine_blocks,
    "setAutomine": _set_automine,
    "getAutomine": lambda caller: caller.service.is_by_hand and caller.service.mines_at_once,
    "setIntervalMining": _set_interval_mining,
    "getIntervalMining": _get_interval_mining,
    "increaseTime": _increase_time,
    "setTime": _set_time,
    "setNextBlockTimestamp": _set_next_time,
    "setBlockTimestampInterval": _set_timestamp_interval,
    "removeBlockTimestampInterval": _remove_timestamp_interval,
}
"""By name without ``anvil_``, ``hardhat_`` or ``evm_``."""
