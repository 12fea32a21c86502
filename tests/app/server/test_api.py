"""The API's answers match the run's tables, with pages and ETags. Without a token, nothing is revealed."""

import json
from collections.abc import Callable

import httpx2
import pytest

from app.run.blocks.heads import get_canonical
from app.server.api import Server, build_api
from app.server.authentication import Authenticator, read_secret
from app.server.host import SessionHost
from app.server.monitor import write_line
from app.server.rate_limit import BURST
from chain.crypto.signatures import get_public_key
from chain.ledger.actions import Transfer
from chain.ledger.signing import sign_transaction
from chain.ledger.transaction import Transaction, encode_transaction
from chain.units import COIN, Address
from chain.wallet.address import compute_address, encode_address

Ask = Callable[..., httpx2.AsyncClient]


async def read_all(client: httpx2.AsyncClient, path: str, **parameters: object) -> list[dict]:
    """Follow the cursors to the last page."""
    found = []
    cursor = {}
    while True:
        answer = (await client.get(path, params={**parameters, **cursor})).raise_for_status().json()
        found += answer["items"]
        if answer["next"] is None:
            return found
        cursor = {"cursor": answer["next"]}


async def test_pagination_covers_the_whole_list(host: SessionHost, ask: Ask) -> None:
    reader = ask()
    tree = host.world.tree
    blocks = await read_all(reader, "/blocks", limit=7)
    assert [block["hash"] for block in blocks] == [record.hash.hex() for record in reversed(tree.records)]
    assert [node["node"] for node in await read_all(reader, "/nodes", limit=5)] == list(reversed(range(12)))
    paid = await read_all(reader, "/transactions", limit=50)
    assert [payment["id"] for payment in paid] == [
        record.id.hex() for record in reversed(host.world.transactions.records)
    ]


async def test_blocks_transactions_and_accounts_are_consistent(host: SessionHost, ask: Ask) -> None:
    reader = ask()
    head = get_canonical(host.world, host.now_us)
    run = (await reader.get("/run")).json()
    assert (run["hash"], run["height"], run["role"]) == (head.hash.hex(), head.height, "reader")
    full = next(record for record in host.world.tree.records if record.block.transactions)
    block = (await reader.get(f"/blocks/{full.hash.hex()}")).json()
    listed = await read_all(reader, "/transactions", block=block["hash"])
    assert len(listed) == block["transactions"]
    sender = listed[0]["sender"]
    assert listed[0]["id"] in [
        transaction["id"] for transaction in await read_all(reader, "/transactions", address=sender)
    ]
    account = (await reader.get(f"/addresses/{sender}")).json()
    signed = host.world.transactions.get(bytes.fromhex(listed[0]["id"])).signed
    known = host.world.ledger.state(head.hash).get_account(signed.sender)
    assert account == {"address": sender, "balance": str(known.balance), "nonce": known.nonce, "code": ""}


async def test_a_matching_etag_gets_not_modified(ask: Ask) -> None:
    reader = ask()
    first = await reader.get("/blocks?height=0")
    again = await reader.get("/blocks?height=0", headers={"If-None-Match": first.headers["ETag"]})
    assert (again.status_code, again.content) == (304, b"")
    assert (await reader.get("/blocks", headers={"If-None-Match": first.headers["ETag"]})).status_code == 200


@pytest.mark.parametrize(
    ("path", "status"),
    [
        (f"/blocks/{'0' * 64}", 404),
        ("/blocks/zz", 422),
        ("/blocks?limit=1000", 422),
        ("/blocks?cursor=-1", 422),
        ("/nodes/12", 404),
        (f"/nodes/{10**30}", 404),
        ("/addresses/cr1nobody", 422),
        ("/transactions?address=cr1nobody", 422),
        ("/nothing", 404),
    ],
)
async def test_all_errors_have_the_same_format(ask: Ask, path: str, status: int) -> None:
    answer = await ask().get(path)
    assert answer.status_code == status
    assert answer.json().keys() == {"status", "rule", "detail", "field"}
    assert answer.json()["detail"]


@pytest.mark.parametrize(
    ("headers", "status"),
    [
        ({"Authorization": ""}, 401),
        ({"Authorization": "Bearer teacher.client." + "0" * 32}, 401),
        ({"Authorization": f"Bearer {Authenticator(b'x' * 32).issue('reader', 'client')}"}, 401),
        (
            {"Authorization": f"Bearer {Authenticator(b's' * 32).issue('reader', 'x').replace('reader', 'teacher')}"},
            401,
        ),
        ({"Host": "rebound.example"}, 421),
        ({"Host": "[::1"}, 421),
        ({"Host": "[::1]:8000"}, 200),
        ({"Origin": "https://other.example"}, 403),
        ({"Origin": "null"}, 403),
        ({"Origin": "http://localhost"}, 200),
        ({"Content-Length": "300000"}, 413),
        ({"Authorization": "Bearer reader.client.00"}, 401),
    ],
)
async def test_rejects_unauthenticated_clients_and_foreign_origins(
    ask: Ask, headers: dict[str, str], status: int
) -> None:
    assert (await ask(**headers).get("/run")).status_code == status


async def test_health_checks_accept_any_host_and_auth_schemes_ignore_case(ask: Ask, access: Authenticator) -> None:
    token = access.issue("reader", "prometheus")
    client = ask(Host="10.1.2.3:8000", Authorization=f"bearer {token}")
    for path in ("/healthz", "/readyz"):
        for method in ("GET", "HEAD"):
            assert (await client.request(method, f"http://localhost{path}")).status_code == 200
    assert (await client.get("/run")).status_code == 421
    for method in ("GET", "HEAD"):
        assert (await ask(Authorization=f"bearer {token}").request(method, "/run")).status_code == 200


async def test_each_token_has_its_own_rate_limit(ask: Ask) -> None:
    codes = [(await ask("reader").get("/nothing/at/all")).status_code for _ in range(3)]
    assert codes == [404] * 3
    access = Authenticator(b"s" * 32)
    one, other = (access.read(access.issue("reader", name)) for name in ("one", "other"))
    waits = [access.rate_limit.count(one) for _ in range(BURST + 5)]
    assert not any(waits[:BURST])
    assert waits[-1] > 0
    assert not access.rate_limit.count(other)


@pytest.mark.needs("file modes")
def test_the_secret_is_created_once_in_a_private_file(tmp_path) -> None:
    path = tmp_path / "home" / "server.key"
    assert read_secret(path) == read_secret(path)
    assert path.stat().st_mode & 0o777 == 0o600


async def test_serves_an_openapi_description(ask: Ask) -> None:
    document = (await ask().get("/openapi.json")).json()
    assert {"/api/v1/run", "/api/v1/blocks/{block}", "/api/v1/transactions"} <= document["paths"].keys()


# Writing ---------------------------------------------------------------------------------------------------------

KEY = b"k" * 32


def sign(host: SessionHost, nonce: int, amount: int = COIN) -> str:
    chain_id = host.world.setup.ledger.chain_id
    payment = Transfer(Address(bytes(range(20))), amount, "<b>lunch</b>")
    return encode_transaction(
        sign_transaction(Transaction(chain_id, get_public_key(KEY), nonce, 30_000, 5_000, 10, payment), KEY)
    ).hex()


async def test_coins_from_the_faucet_can_be_spent(host: SessionHost, ask: Ask) -> None:
    participant = ask("participant")
    address = encode_address(compute_address(get_public_key(KEY)))
    given = await participant.post(f"/addresses/{address}/coins", json={"node": 3, "amount": str(5 * COIN)})
    assert (given.status_code, given.json()["recipient"], given.json()["amount"]) == (201, address, str(5 * COIN))
    early = await participant.post("/transactions", json={"node": 3, "raw": sign(host, 0)})
    assert (early.status_code, early.json()["rule"]) == (409, "ledger/balance")
    assert early.json()["detail"].endswith(" CR including fees, but has no coins")
    while (
        not host.world.ledger.state(host.world.get_canonical(host.now_us).hash)
        .get_account(compute_address(get_public_key(KEY)))
        .balance
    ):
        host.session.simulation.run_until(host.now_us + 10**7)
    host.session.go_live()
    raw = sign(host, 0)
    paid = await participant.post("/transactions", json={"node": 3, "raw": raw})
    assert (paid.status_code, paid.json()["raw"], paid.json()["memo"]) == (201, raw, "<b>lunch</b>")
    again = await participant.post("/transactions", json={"node": 3, "raw": raw})
    assert (again.status_code, again.json()["rule"]) == (409, "mempool/known")


@pytest.mark.parametrize(
    ("body", "status"),
    [
        ({"node": 3, "raw": "00"}, 409),
        ({"node": 3, "raw": "xy"}, 422),
        ({"node": 99, "raw": "00"}, 409),
        ({"node": -1, "raw": "00"}, 422),
        ({"raw": "00"}, 422),
        ([], 422),
    ],
)
async def test_an_invalid_transaction_changes_nothing(host: SessionHost, ask: Ask, body: object, status: int) -> None:
    answer = await ask("participant").post("/transactions", json=body)
    assert (answer.status_code, host.session.simulation.log) == (status, [])


async def test_a_teacher_starts_and_ends_faults(host: SessionHost, ask: Ask) -> None:
    texts = {"partition europe for 2m": 201, "earthquake": 422, "heal fault=1": 201, "heal fault=2": 409}
    for text, status in texts.items():
        assert (await ask("teacher").post("/run/actions", json={"text": text})).status_code == status
    [fault] = await read_all(ask(), "/faults")
    assert (fault["number"], fault["fault"], bool(fault["nodes"])) == (1, "partition europe for 2m", True)
    assert fault["until_us"] == host.now_us


async def test_faults_can_be_started_and_ended_by_number(host: SessionHost, ask: Ask) -> None:
    teacher = ask("teacher")
    begun = await teacher.post("/faults", json={"fault": "partition europe for 2m"})
    assert (begun.status_code, begun.json()["fault"]) == (201, "partition europe for 2m")
    assert (await teacher.post("/faults", json={"fault": "earthquake"})).status_code == 422
    for kind, text in ("application/json", '{"fault":'), ("text/plain", '{"fault": "stop n03"}'):
        broken = await teacher.post("/faults", content=text, headers={"Content-Type": kind})
        assert "valid JSON" in broken.json()["detail"]
    assert (await teacher.post("/faults", json={"fault": "stop n01"})).json()["until_us"] is None
    assert [(await teacher.delete(f"/faults/{number}")).status_code for number in (1, 3)] == [200, 409]
    assert [bool(fault["until_us"]) for fault in await read_all(ask(), "/faults")] == [False, True]
    assert (await teacher.delete("/faults")).status_code == 200
    assert {fault["until_us"] for fault in await read_all(ask(), "/faults")} == {host.now_us}
    assert (await ask("participant").delete("/faults")).status_code == 403


@pytest.mark.parametrize(
    ("role", "path", "status"),
    [
        ("reader", "/transactions", 403),
        ("reader", "/addresses/x/coins", 403),
        ("participant", "/run/actions", 403),
        ("participant", "/run/tokens", 403),
        ("participant", "/transactions", 422),
        ("teacher", "/transactions", 422),
    ],
)
async def test_enforces_the_permissions_of_each_role(ask: Ask, role: str, path: str, status: int) -> None:
    assert (await ask(role).post(path, json={})).status_code == status


async def test_a_teacher_issues_tokens(ask: Ask) -> None:
    made = await ask("teacher").post("/run/tokens", json={"role": "participant", "name": "ada"})
    answer = await ask(Authorization="").get("/run", params={"token": made.json()})
    assert answer.json()["role"] == "participant"
    assert (await ask("teacher").post("/run/tokens", json={"role": "reader", "name": "a.b"})).status_code == 422


async def test_metrics_and_log_lines_count_requests_and_hide_tokens(
    access: Authenticator, ask: Ask, caplog: pytest.LogCaptureFixture
) -> None:
    client = ask(Authorization="")
    token = access.issue("reader", "prometheus")
    with caplog.at_level("INFO", "chainroom.server"):
        assert (await client.get("http://localhost/metrics")).status_code == 401
        body = {"id": 1, "method": "eth_chainId"}
        assert "result" in (await client.post(f"http://localhost/rpc?token={token}", json=body)).json()
        text = (await client.get(f"http://localhost/metrics?token={token}")).text
    assert 'chainroom_requests_total{status="401"} 1\nchainroom_requests_total{status="200"} 1\n' in text
    lines = [json.loads(write_line(record)) for record in caplog.records]
    assert [(line["path"], line["status"]) for line in lines] == [("/metrics", 401), ("/rpc", 200), ("/metrics", 200)]
    assert token not in str(lines)


def test_an_idle_connection_outlasts_the_usual_intervals_of_polling(host: SessionHost, access: Authenticator) -> None:
    seconds = Server(build_api(host, access)).config.timeout_keep_alive
    assert seconds > 60
    assert seconds % 5
