"""revm's side of bench_evm.py. It runs on Python 3.12, the last for which pyrevm has wheels.

For each line with a caller, a contract, its code and the call's data, all in hex, it prints the seconds and the gas.
"""

import sys
import time

import pyrevm

for line in sys.stdin:
    caller, contract, code, data = line.split()
    calldata = bytes.fromhex(data)
    machine = pyrevm.EVM(gas_limit=2**60)
    machine.insert_account_info(f"0x{contract}", pyrevm.AccountInfo(code=bytes.fromhex(code)))
    started_s = time.process_time()
    machine.message_call(f"0x{caller}", f"0x{contract}", calldata=calldata, gas=10**9)
    print(time.process_time() - started_s, machine.result.gas_used, flush=True)
