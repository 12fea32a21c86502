"""A development chain confirms payments under every protocol, and its methods either work or change nothing."""

from pathlib import Path

import httpx2
import pytest

from app.base.storage.paths import get_shipped_manual
from app.base.storage.saves import Saves
from app.cli.protocol_files import resolve_protocol
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.api import build_api
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from app.server.rpc.chains import build_dev_chain
from chain.consensus.registry import PROTOCOLS
from chain.errors import CommandRefused
from chain.scenario import apply_settings, build
from chain.units import MILLISECOND, SECOND

pytestmark = pytest.mark.crossing

STARTER = str(get_shipped_manual() / "starter.py")
FILES = Path(__file__).parents[3] / "protocol_files"
MINED = ("ghost", "proof-of-work")
SHOP = "0x" + "77" * 20
PAYMENT = {"to": SHOP, "value": "0x1"}
every_protocol = pytest.mark.parametrize("protocol", [*PROTOCOLS, pytest.param(STARTER, id="file")])
agreeing_protocols = pytest.mark.parametrize(
    "protocol", [*PROTOCOLS, *(pytest.param(str(FILES / f"{name}.py"), id=name) for name in ("pbft", "simplex"))]
)


class DevChain:
    """The API of a development chain, whose time the test moves."""

    def __init__(self, folder, protocol, *settings):
        settings = [f"consensus.protocol={resolve_protocol(protocol)}", *settings]
        scenario = build_dev_chain(apply_settings(read_shipped_scenario("ethereum-dev"), settings))
        self.host = SessionHost(Session(build(scenario)), Saves(folder))
        access = Authenticator(b"s" * 32)
        transport = httpx2.ASGITransport(build_api(self.host, access, is_dev=True))
        headers = {"Authorization": f"Bearer {access.issue('teacher', 'test')}"}
        self.client = httpx2.AsyncClient(transport=transport, base_url="http://localhost", headers=headers)

    async def ask(self, method, *parameters, node=0):
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        response = (await self.client.post(f"/rpc/{node}", json=request)).json()
        return response["result"] if "result" in response else response["error"]

    def wait(self, span_us):
        self.host.session.simulation.run_until(self.host.now_us + span_us)
        self.host.session.go_live()

    async def publish_block(self):
        """Go on until a block has just been published."""
        count = len(self.host.world.tree)
        await self.ask("evm_mine")
        while len(self.host.world.tree) == count:
            self.wait(2 * MILLISECOND)


@every_protocol
async def test_a_payment_is_confirmed_on_each_route(tmp_path, protocol):
    chain = DevChain(tmp_path, protocol)
    assert await chain.ask("anvil_getAutomine") == (protocol in MINED)
    assert (await chain.ask("eth_sendTransaction", PAYMENT)).startswith("0x")
    raw = await chain.ask("eth_signTransaction", PAYMENT)
    assert (await chain.ask("eth_sendRawTransaction", raw)).startswith("0x")
    raw = await chain.ask("eth_signTransaction", PAYMENT)
    assert (await chain.client.post("/api/v1/transactions", json={"node": 0, "raw": raw[2:]})).status_code == 201
    coins = await chain.client.post(f"/api/v1/addresses/{SHOP}/coins", json={"node": 0, "amount": 1})
    assert coins.status_code == 201
    chain.wait(0 if protocol in MINED else 30 * SECOND)
    assert await chain.ask("eth_getBalance", SHOP) == "0x4"


@every_protocol
@pytest.mark.parametrize("request_", [("evm_mine",), ("anvil_mine", 1, 1), ("evm_setIntervalMining", 0)], ids=str)
async def test_mining_on_request_works_or_changes_nothing(tmp_path, protocol, request_):
    chain = DevChain(tmp_path, protocol)
    before = chain.host.session.simulation.compute_digest()
    answer = await chain.ask(*request_)
    if protocol in MINED:
        assert not isinstance(answer, dict)
    else:
        assert "blocks come by themselves" in answer["message"]
        assert chain.host.session.simulation.compute_digest() == before


@agreeing_protocols
@pytest.mark.parametrize("node", [0, 1])
async def test_a_confirmed_change_of_state_shows_at_once_and_stays(tmp_path, protocol, node):
    chain = DevChain(tmp_path, protocol, "consensus.interval=1s")
    word = "0x" + "05" * 32
    changes = [
        ("anvil_setBalance", "eth_getBalance", [], "0x5"),
        ("anvil_addBalance", "eth_getBalance", [], "0x5"),
        ("hardhat_setNonce", "eth_getTransactionCount", [], "0x5"),
        ("anvil_setCode", "eth_getCode", [], "0x6005"),
        ("anvil_setStorageAt", "eth_getStorageAt", ["0x1"], word),
    ]
    expected = []
    for number, (setter, getter, slot, value) in enumerate(changes * 2):
        await chain.publish_block()
        chain.wait(number**2 * MILLISECOND)
        location = [f"0x{0xABC000 + number:040x}", *slot]
        assert await chain.ask(setter, *location, value, node=node) is True
        assert await chain.ask(getter, *location, node=node) == value
        expected.append((getter, location, value))
    chain.wait(6 * SECOND)
    for getter, location, value in expected:
        assert await chain.ask(getter, *location) == value


async def test_a_change_shows_and_stays_where_a_block_is_final_only_after_its_child(tmp_path):
    source = (FILES / "jolteon.py").read_text(encoding="utf-8")
    tip = "max([view.latest_final(), *view.iter_known(view.latest_final())], key=lambda block: block.height)"
    (tmp_path / "chained.py").write_text(source.replace("return view.latest_final()", f"return {tip}"), "utf-8")
    chain = DevChain(tmp_path, str(tmp_path / "chained.py"), "consensus.interval=1s")
    for balance in ("0x1", "0x2", "0x3"):
        await chain.publish_block()
        assert await chain.ask("anvil_setBalance", SHOP, balance) is True
        assert await chain.ask("eth_getBalance", SHOP) == balance
        chain.wait(3 * SECOND)
        assert await chain.ask("eth_getBalance", SHOP) == balance


async def test_a_change_that_the_next_block_would_undo_is_refused(tmp_path):
    chain = DevChain(tmp_path, str(FILES / "jolteon.py"), "consensus.interval=1s")  # its head is its final block
    chain.wait(3 * SECOND)
    assert "always on its way" in (await chain.ask("anvil_setBalance", SHOP, "0x5"))["message"]
    assert await chain.ask("eth_getBalance", SHOP) == "0x0"


@agreeing_protocols
async def test_adding_to_a_balance_keeps_a_payment_that_is_on_its_way(tmp_path, protocol):
    chain = DevChain(tmp_path, protocol, "consensus.interval=1s")
    await chain.ask("eth_sendTransaction", PAYMENT)
    while not chain.host.world.tree.records[-1].block.transactions:
        await chain.publish_block()
    for _ in range(2):
        await chain.ask("anvil_addBalance", SHOP, "0x2", node=3)
    chain.wait(6 * SECOND)
    assert await chain.ask("eth_getBalance", SHOP) == "0x5"


@every_protocol
async def test_another_coinbase_gets_the_blocks_or_is_refused(tmp_path, protocol):
    chain = DevChain(tmp_path, protocol)
    answer = await chain.ask("anvil_setCoinbase", SHOP)
    await chain.ask("eth_sendTransaction", PAYMENT)
    chain.wait(0 if protocol in MINED else 120 * SECOND)
    assert await chain.ask("eth_getBalance", SHOP) != "0x0"
    makers = {record.block.header.proposer for record in chain.host.world.tree.records[1:] if record.origin == 0}
    assert (bytes.fromhex(SHOP[2:]) in makers) == (answer is True)
    assert answer is True or "the coinbase is fixed" in answer["message"]


async def test_a_node_that_may_not_mine_accepts_a_payment_without_an_error(tmp_path):
    chain = DevChain(tmp_path, "proof-of-work", "access.kind=private", "access.propose=[0]")
    await chain.ask("eth_sendTransaction", PAYMENT)
    chain.wait(100 * MILLISECOND)
    key = await chain.ask("eth_sendTransaction", PAYMENT, node=1)
    assert key.startswith("0x")
    assert await chain.ask("eth_getTransactionReceipt", key, node=1) is None
    await chain.ask("evm_mine")
    assert await chain.ask("eth_getBalance", SHOP) == "0x2"


async def test_a_refused_block_is_not_an_error_of_its_transaction(tmp_path, monkeypatch):
    def refuse(*_):
        raise CommandRefused("command/propose", "not now")

    monkeypatch.setattr("chain.consensus.proof_of_work.Miner.on_demand", refuse)
    chain = DevChain(tmp_path, "proof-of-work")
    assert (await chain.ask("eth_sendTransaction", PAYMENT)).startswith("0x")
    assert (await chain.ask("txpool_status"))["pending"] == "0x1"
    assert "not now" in (await chain.ask("evm_mine"))["message"]


def test_the_command_says_how_blocks_come_and_how_to_continue(start_node):
    node = start_node("--consensus", STARTER, "--set", "ledger.decimals=9", "--set", "view.speed=20")
    raw = node.ask("eth_signTransaction", PAYMENT)
    assert node.ask("eth_sendRawTransactionSync", raw)["status"] == "0x1"
    node.process.terminate()
    node.process.wait()
    printed = node.output.read_text(encoding="utf-8")
    assert "Mining     as the scenario's protocol does" in printed
    assert "ledger.decimals has no effect" in printed
    assert "dev last --protocol ./starter.py" in printed
