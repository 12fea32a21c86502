"""Third-party libraries work with ``chainroom serve --dev`` as they do with Anvil."""

import json
from collections.abc import Callable
from functools import partial
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import pytest
from websockets.sync.client import connect

from chain.crypto.keccak import compute_keccak

PACKAGES = (
    *("viem@2.58.24", "abitype@1.2.3", "ox@0.16.9", "@noble/curves@1.9.1", "@noble/hashes@1.8.0"),
    *("@noble/post-quantum@0.4.1", "@scure/base@1.2.6", "@scure/bip32@1.7.0", "@scure/bip39@1.6.0"),
)
VIEM = """
import assert from 'node:assert/strict'
import { createTestClient, http, publicActions, walletActions } from 'viem'
import { mnemonicToAccount } from 'viem/accounts'
import { foundry } from 'viem/chains'

const account = mnemonicToAccount('test test test test test test test test test test test junk')
const transport = http(process.argv[2])
const chain = createTestClient({ account, chain: foundry, mode: 'anvil', transport })
  .extend(publicActions).extend(walletActions)
const whale = '0x' + '77'.repeat(20), shop = '0x' + '11'.repeat(20)

const moment = await chain.snapshot()
await chain.impersonateAccount({ address: whale })
await chain.setBalance({ address: whale, value: 10n ** 18n })
await chain.increaseTime({ seconds: 365 * 86400 })
const hash = await chain.sendTransaction({ account: whale, to: shop, value: 5n })
assert.equal((await chain.waitForTransactionReceipt({ hash })).status, 'success')
await chain.setCode({ address: shop, bytecode: '0x425f5260205ff3' })  // returns the time
const { timestamp } = await chain.getBlock()
await chain.setNextBlockTimestamp({ timestamp: timestamp + 1000n })
const { data } = await chain.call({ to: shop, blockTag: 'pending' })
assert.equal(BigInt(data), timestamp + 1000n)

const authorization = await chain.signAuthorization({ contractAddress: shop, executor: 'self' })
const lent = await chain.sendTransaction({ to: account.address, authorizationList: [authorization] })
assert.equal((await chain.getTransaction({ hash: lent })).authorizationList.length, 1)
assert.equal(await chain.getCode({ address: account.address }), '0xef0100' + shop.slice(2))

// blocks that exist only in a simulation: the second call sees the first one's money
const poor = '0x' + '22'.repeat(20)
const [first, second] = await chain.simulateBlocks({ traceTransfers: true, blocks: [
  { calls: [{ account: whale, to: poor, value: 9n }], stateOverrides: [{ address: whale, balance: 10n }] },
  { calls: [{ account: poor, to: shop, value: 8n }, { account: poor, to: shop, value: 0n, data: '0x00' }] },
] })
assert.deepEqual([first, second].map(({ calls }) => BigInt(calls[0].logs[0].data)), [9n, 8n])
assert.equal(second.calls[1].status, 'success')
assert.equal(second.number, first.number + 1n)
assert.equal(await chain.getBalance({ address: poor }), 0n)

const filled = await chain.fillTransaction({ account: whale, to: poor, value: 1n })
assert.equal(filled.transaction.gas, 21000n)

// a call inside must not run out of gas, though the transaction would succeed all the same
const till = '0x' + '33'.repeat(20), clerk = '0x' + '44'.repeat(20)
await chain.setCode({ address: till, bytecode: '0x3a5f55' })  // stores the gas price
await chain.setCode({ address: clerk, bytecode: `0x5f5f5f5f5f73${till.slice(2)}6113885a03f1` })  // calls it
await chain.setNextBlockBaseFeePerGas({ baseFeePerGas: 0n })
const gas = await chain.estimateGas({ account: whale, to: clerk })
await chain.sendTransaction({ account: whale, to: clerk, gas })
assert.equal(BigInt(await chain.getStorageAt({ address: till, slot: '0x0' })), 10n ** 9n)

const state = await chain.dumpState()
await chain.setBalance({ address: poor, value: 5n })
await chain.loadState({ state })
assert.equal(await chain.getBalance({ address: shop }), 5n)

await chain.mine({ blocks: 2 })
const before = await chain.getBlockNumber()
const request = { from: account.address, to: poor, value: '0x3' }
await chain.request({ method: 'anvil_reorg', params: [2, [[request, 0], [request, 1], [request, 1]]] })
assert.equal((await chain.getBlock({ blockNumber: before })).transactions.length, 2)
assert.equal(await chain.getBalance({ address: poor }), 14n)

await chain.setAutomine(false)
await chain.sendTransaction({ account, to: poor, value: 1n })
const [[line]] = Object.values((await chain.inspectTxpool()).pending).map(Object.values)
assert.match(line, /^0x2222222222222222222222222222222222222222: 1 wei [+] 21000 gas × [0-9]+ wei$/)
const speedUp = (times) => chain.sendTransaction({ account, to: poor, nonce: 99, gas: 21000n,
  maxFeePerGas: times * 10n ** 11n, maxPriorityFeePerGas: times * 10n ** 9n })
const replaced = await speedUp(1n), faster = await speedUp(2n)
await chain.dropTransaction({ hash: faster })
await assert.rejects(chain.getTransaction({ hash: replaced }), { name: 'TransactionNotFoundError' })
assert.equal(await speedUp(2n), faster)  // the same bytes again
await chain.setAutomine(true)

await chain.revert({ id: moment })
assert.equal(await chain.getBalance({ address: shop }), 0n)
console.log('done')
"""


def _ask(url: str, method: str, *parameters: Any) -> Any:
    """Send a request as Titanoboa does."""
    body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}).encode()
    return json.load(urlopen(Request(url, body, {"Content-Type": "application/json", "Origin": "Titanoboa"})))


def test_viem_runs_a_typical_test_suite(serve: Callable[..., Any], run_node: Callable[..., str]) -> None:
    served = serve("--dev")
    assert run_node(VIEM, *PACKAGES, arguments=(served.url,)) == "done\n"
    assert "eth_sendTransaction" in served.output.read_text()


def test_scripts_can_read_why_a_large_request_is_refused(serve: Callable[..., Any]) -> None:
    url = serve("--dev").url
    part = b" " * 1_000_000
    for body in (20 * part, iter([part] * 20)):  # the second is sent in chunks; urllib closes each connection
        with pytest.raises(HTTPError) as refused:
            urlopen(Request(url, body, {"Content-Type": "application/json"}))
        with refused.value as response:
            assert response.code == 413
            assert "arge" in json.load(response)["error"]["message"]
    with connect(url.replace("http", "ws")) as socket:
        socket.send(json.dumps({"id": 1, "method": "web3_sha3", "params": ["0x" + "ab" * 1_000_000]}))
        assert "result" in json.loads(socket.recv())


def test_estimates_are_for_the_next_block_and_show_why_they_fail(serve: Callable[..., Any]) -> None:
    """web3.py asks for the estimate after the latest block. A transaction that would fail is never sent."""
    served = serve("--dev")
    text = b"the vault is closed"
    ask = partial(_ask, served.url)
    opens = int(ask("eth_getBlockByNumber", "latest")["result"]["timestamp"], 16) + 3600
    words = (
        compute_keccak(b"log(string)")[:4] + b"".join(word.to_bytes(32) for word in (32, len(text))) + text.ljust(32)
    )
    log = f"61{len(words):04x}602b5f39" + f"5f5f61{len(words):04x}5f6a{b'console.log'.hex()}5afa50"
    vault = {"to": "0x" + "77" * 20}
    ask("anvil_setCode", vault["to"], f"0x{log}63{opens:08x}421060275700" + "5b5f5ffd" + words.hex())
    assert ask("eth_estimateGas", vault, "latest")["error"]["code"] == 3
    lines = served.output.read_text().splitlines()
    assert lines[-2:] == ["eth_estimateGas  execution reverted", "  console.log: the vault is closed"]
    ask("evm_increaseTime", 3600)
    assert int(ask("eth_estimateGas", vault, "latest")["result"], 16) > 21_000


def test_titanoboa_prefetches_the_state_of_a_call(serve: Callable[..., Any]) -> None:
    ask = partial(_ask, serve("--dev").url)
    ada, ben, ann, *_ = ask("eth_accounts")["result"]
    zero = f"0x{0:064x}"
    word = f"0x{42:064x}"
    ask("anvil_setCode", ben, "0x6001545f55")  # storage[0] = storage[1]
    ask("anvil_setStorageAt", ben, "0x1", word)
    ask("anvil_setCode", ann, f"0x5f5f5f5f5f73{ben[2:]}5af1")  # calls the other one
    sent = ask("eth_sendTransaction", {"from": ada, "to": ann})["result"]
    before = ask("debug_traceTransaction", sent, {"tracer": "prestateTracer"})["result"]
    assert before[ada] == {"balance": hex(10_000 * 10**18), "code": "0x", "storage": {}, "nonce": 0}
    assert before[ben]["storage"] == {f"0x{1:064x}": word, zero: zero}
    after = ask("debug_traceCall", {"to": ann}, "latest", {"tracer": "prestateTracer"})["result"]
    assert after[ben]["storage"][zero] == word
    top = {"tracer": "callTracer", "tracerConfig": {"onlyTopCall": True}}
    assert "calls" not in ask("debug_traceTransaction", sent, top)["result"]
