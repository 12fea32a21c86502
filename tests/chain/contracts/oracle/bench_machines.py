"""Time one token transfer in py-evm and in the executable specification. Runs in the oracle's environment.

Reads one JSON object on standard input: ``code`` (the token's runtime code), ``storage``, ``data``, and prints the
seconds of one transfer in each: the best of several rounds, the state copied or rolled back between them.
"""

import json
import sys
import time

TOKEN = b"\xc1" * 20
SENDER = b"\xaa" * 20
ROUNDS = 5
REPEATS = 40


def time_best(work):
    best = float("inf")
    for _ in range(ROUNDS):
        start = time.process_time()
        for _ in range(REPEATS):
            work()
        best = min(best, (time.process_time() - start) / REPEATS)
    return best


def time_py_evm(job):
    from eth.chains.base import MiningChain
    from eth.consensus.noproof import NoProofConsensus
    from eth.db.atomic import AtomicDB
    from eth.vm.forks.prague import PragueVM
    from eth.vm.message import Message
    from eth.vm.transaction_context import BaseTransactionContext

    vm_class = PragueVM.configure(consensus_class=NoProofConsensus)
    chain_class = MiningChain.configure(__name__="Bench", vm_configuration=((0, vm_class),))
    storage = {int(key, 16): int(value, 16) for key, value in job["storage"].items()}
    code = bytes.fromhex(job["code"])
    accounts = {
        TOKEN: {"balance": 0, "nonce": 1, "code": code, "storage": storage},
        SENDER: {"balance": 10**18, "nonce": 0, "code": b"", "storage": {}},
    }
    chain = chain_class.from_genesis(AtomicDB(), {"timestamp": 1, "gas_limit": 30_000_000}, accounts)
    state = chain.get_vm().state
    data = bytes.fromhex(job["data"])
    message = {"gas": 100_000, "to": TOKEN, "sender": SENDER, "value": 0, "data": data, "code": code}

    def work():
        mark = state.snapshot()
        computation = state.computation_class.apply_message(
            state, Message(**message), BaseTransactionContext(gas_price=1, origin=SENDER)
        )
        assert computation.is_success
        state.revert(mark)

    return time_best(work)


def time_specification(job):
    from ethereum.forks.prague import vm
    from ethereum.forks.prague.fork_types import Address
    from ethereum.forks.prague.state import TransientStorage
    from ethereum.forks.prague.vm.interpreter import process_message
    from ethereum_types.bytes import Bytes
    from ethereum_types.numeric import U256, Uint
    from run_specification import make_block, make_state

    pre = {TOKEN.hex(): ["0x1", "0x0", job["code"], job["storage"]], SENDER.hex(): ["0x0", hex(10**18), "", {}]}
    env = {"hashes": {}, "number": 1, "chain_id": 1, "gas_limit": 30_000_000, "coinbase": "00" * 20, "base_fee": 1}
    block = make_block({**env, "time": 1, "randao": "00" * 32}, make_state(pre))

    def work():
        block.state = make_state(pre)
        tx = vm.TransactionEnvironment(
            Address(SENDER), Uint(1), Uint(100_000), set(), set(), TransientStorage(), (), (), None, None
        )
        code = Bytes(bytes.fromhex(job["code"]))
        data = Bytes(bytes.fromhex(job["data"]))
        to = Address(TOKEN)
        sender = Address(SENDER)
        message = vm.Message(
            block,
            tx,
            sender,
            to,
            to,
            Uint(100_000),
            U256(0),
            data,
            to,
            code,
            Uint(0),
            True,
            False,
            {to, sender},
            set(),
            False,
            None,
        )
        assert process_message(message).error is None

    return time_best(work)


if __name__ == "__main__":
    job = json.load(sys.stdin)
    print(json.dumps({"py_evm": time_py_evm(job), "specification": time_specification(job)}))
