"""The processor time of eth_createAccessList, divided by that of eth_call.

usage: python tests/bench/bench_access_list.py
"""

import asyncio
import json
import tempfile
import time
from pathlib import Path

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator, Grant
from app.server.host import SessionHost
from app.server.rpc.caller import Caller, Service
from app.server.rpc.chains import build_dev_chain, list_accounts
from app.server.rpc.transport import answer
from chain.scenario import build

CONTRACT = "0x" + "11" * 20
LOOPS = {
    "arithmetic": ("80800250", 500_000),
    "one slot": ("5f5450", 150_000),
    "hashes and a slot": ("805f5260205f20505f5450", 110_000),
    "a new slot each round": ("805450", 9_400),
    "a new account each round": ("803150", 7_600),
}
"""The body of each loop, and its rounds for about 20 million gas."""


async def measure(caller: Caller, method: str, code: str) -> float:
    """Return the least of five times, in seconds."""
    request = {"id": 1, "method": method, "params": [{"to": CONTRACT}, "latest", {CONTRACT: {"code": code}}]}
    times = []
    for _ in range(5):
        start = time.process_time()
        response = await answer(caller, json.dumps(request))
        times.append(time.process_time() - start)
        assert b'"error"' not in response, response[-200:]
    return min(times)


async def main(folder: Path) -> None:
    """Measure and print."""
    host = SessionHost(Session(build(build_dev_chain(read_shipped_scenario("ethereum-dev")))), Saves(folder))
    caller = Caller(Service(host, Authenticator(bytes(32)), list_accounts()), 0, Grant("teacher", "developer"))
    for name, (body, rounds) in LOOPS.items():
        code = f"0x62{rounds:06x}5b{body}6001900380600457"
        call_s = await measure(caller, "eth_call", code)
        list_s = await measure(caller, "eth_createAccessList", code)
        print(f"{name:26} eth_createAccessList ÷ eth_call = {list_s:.3f} s ÷ {call_s:.3f} s = {list_s / call_s:.1f}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as name:
        asyncio.run(main(Path(name)))
