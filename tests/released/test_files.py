"""Files that the releases wrote can still be opened, with the same content.

contents.json has what commands print of them.
"""

import asyncio
import csv
import json
import os
import re
import shutil
from pathlib import Path
from typing import Any

import httpx2
import pytest

from app.base.storage.saves import Saves
from app.base.storage.settings import Settings
from app.cli.sources import read_save
from app.course.solving import solve_step
from app.run.contracts.own_contracts import read_own
from app.run.saves.last_run import open_session
from app.server.api import build_api
from app.server.authentication import Authenticator, read_secret
from app.server.classroom.keys import ClassKeys
from app.server.classroom.plans import parse_plan
from app.server.host import SessionHost
from app.terminal.application import ChainroomApp
from app.terminal.shell.themes import load_themes
from app.views.wallet.address_book import AddressBook
from app.views.wallet.scheduled_payments import Schedule
from app.web.hosted import HostedSet
from app.web.web_lesson import WebLesson
from chain.ledger.actions import Transfer
from chain.replay import Replay
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND
from chain.wallet.address import decode_address, encode_address
from chain.wallet.payment_link import PaymentLink, parse_link
from tests.released.releases import CLASS_KEY, FILES, list_having, read_json
from tests.released.stored_runs import DISTINCT_RUNS, REPEATED_RUNS, STORED_RUNS, StoredRun

pytestmark = pytest.mark.slow

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
MAIN = decode_address("cr1qrwk93y3tz7xp226ly2hxpzmhk60jr0rznpx8v8")
BAKERY = decode_address("cr1q6z9rvu6husv9gef076yp6hxmfkkss22m04yczn")
OMAR = decode_address("cr1qcrl7uqqqqqqqqqqqqqqqqqqqqqqqqqqqafnq07")
SPECIAL_LESSONS = ("my-forks", "outage", "my-swap", "my-lesson", "swap", "sandwich", "loan")
"""Teachers' own lessons, and those whose contracts have since been rewritten."""


def list_homework() -> list[Any]:
    """Ana has solved every lesson, so a sample of hers is enough by default. Each of the others is a special case."""
    cases = []
    for release in list_having("grades.json"):
        for index, grade in enumerate(read_json(release, "grades.json")):
            is_special = grade["student"] != "Ana Ruiz" or grade["lesson"] in SPECIAL_LESSONS
            is_chosen = IS_FULL or is_special or release == "0.3.0" or index % 8 == 0
            if is_chosen and grade["file"]:  # the total of an exam has no file
                cases.append(pytest.param(release, grade, id=f"{release} {grade['file']}"))
    return cases


def list_entries(name: str) -> list[Any]:
    """Return the keys and values of a file that some releases have recorded, each after its release."""
    tables = {release: read_json(release, name) for release in list_having(name)}
    return [
        pytest.param(release, *entry, id=f"{release} {entry[0]}")
        for release in tables
        for entry in tables[release].items()
    ]


def list_saves(runs: list[StoredRun]) -> list[Any]:
    return [pytest.param(run.release, run.name, run.digest, id=run.id) for run in runs]


@pytest.mark.parametrize(("release", "name", "digest"), list_saves(STORED_RUNS if IS_FULL else DISTINCT_RUNS))
def test_a_released_save_replays_to_its_digest(chainroom: Any, name: str, digest: str) -> None:
    result = chainroom(f"replay '{name}' --verify --json")
    assert result.exit_code == 0, result.output
    output = json.loads(result.stdout)
    assert (output["verified"], output["digest"]) == (True, digest)


@pytest.mark.parametrize(("release", "name", "digest"), list_saves(REPEATED_RUNS))
def test_a_save_of_a_run_that_is_replayed_from_an_earlier_release_opens(files: Path, name: str, digest: str) -> None:
    replay = Replay(Saves(files / "home/saves").read(name))
    replay.check_comparable()
    assert replay.document.digest == digest


@pytest.mark.parametrize("release", list_having("home"))
def test_every_released_save_is_listed_without_a_problem(chainroom: Any, release: str) -> None:
    rows = json.loads(chainroom("saves list --json").stdout)
    assert {row["name"]: row["digest"] for row in rows}.items() >= read_json(release, "digests.json").items()
    assert [row["problem"] for row in rows if row["problem"]] == []


def test_the_password_opens_both_wallets(chainroom: Any) -> None:
    words = "legal winner thank year wave sausage worth useful legal winner thank yellow"
    assert words in chainroom("wallet --wallet Home export --show-words").stdout
    other = chainroom("wallet export --show-words").stdout
    assert "そつう れきだい ほんやく わかす りくつ ばいか ろせん やちん そつう れきだい ほんやく わかめ" in other
    assert "Плотва ﬁsh" in other


def test_the_keys_of_both_wallets_still_pay(chainroom: Any) -> None:
    """A payment from the account that both share, from the proposal to its block."""
    for line in (
        f"--wallet Home multisig propose Both {encode_address(OMAR)} 1.5 new.json --run wallet",
        "--wallet Home multisig sign new.json half.json",
        "multisig sign half.json whole.json",
        "multisig send whole.json --run wallet --save later --json",
    ):
        result = chainroom(f"wallet {line}")
        assert result.exit_code == 0, result.output
    output = json.loads(result.stdout)
    assert (output["amount"], output["confirmations"] > 0) == (3 * COIN // 2, True)
    assert {"transaction", "from", "to", "nodes_reached", "nodes", "block_height", "digest"} < set(output)


def test_a_lost_wallet_file_is_read_from_its_backup(chainroom: Any, files: Path) -> None:
    (files / "home/wallet.json").unlink()
    accounts = json.loads(chainroom("wallet --wallet Home list --json").stdout)
    assert [account["label"] for account in accounts] == ["Main", "Bakery 🥐", "Old", "Yara, watched", "Both", "Later"]


def test_labels_come_out_as_they_went_in(chainroom: Any, files: Path) -> None:
    exported = chainroom("wallet --wallet Home labels export").stdout.splitlines()
    kept = (files / "labels.jsonl").read_text(encoding="utf-8").splitlines()
    assert [json.loads(line) for line in exported] == [json.loads(line) for line in kept]


def test_released_payment_links_keep_amount_and_label(files: Path) -> None:
    links = (files / "links.txt").read_text(encoding="utf-8").split()
    rolls = PaymentLink(BAKERY, 5 * COIN // 2, "Zoë’s rolls & more", "two rolls")
    assert [parse_link(link) for link in links] == [rolls, PaymentLink(MAIN)]


def test_payments_stay_scheduled(files: Path) -> None:
    by_time, by_height = Schedule(files / "home/schedule.json").entries
    assert (by_time.at_us, by_time.height, by_time.fee, by_time.sender) == (900_000_000, None, "normal", MAIN)
    assert by_time.payments == (Transfer(OMAR, 5 * COIN, "rent"),)
    assert (by_height.at_us, by_height.height, by_height.fee) == (None, 120, "slow")
    assert by_height.payments == (Transfer(OMAR, 1, ""), Transfer(MAIN, COIN, "日本"))


def test_released_settings_and_themes_still_load(files: Path) -> None:
    settings = Settings(files / "home/settings.json")
    loaded = load_themes([files / "home/themes"])
    values = {"theme": "harbour", "speed": 2.5, "account": 1, "auto_lock_min": 7, "ascii": True}
    assert {name: settings[name] for name in values} == values
    assert ([theme.name for theme in loaded.themes], loaded.problems) == (["harbour"], ())
    shipped = {"aurora", "monochrome", "okabe-ito", "paper", "phosphor", "projector"}
    assert shipped | {"chainroom-dark", "chainroom-light"} <= {theme.name for theme in load_themes().themes}


async def test_the_interface_resumes_a_released_run(files: Path) -> None:
    saves = files / "home/saves"
    shutil.copy(saves / "wallet.json", saves / "last.json")
    app = ChainroomApp()
    async with asyncio.timeout(120), app.run_test() as pilot:
        while app.session is None:
            await asyncio.sleep(0.01)
        began_us = app.session.now_us
        while app.session.now_us == began_us:
            await asyncio.sleep(0.01)
        assert app.theme == "harbour"
        await pilot.press("q")
    before, after = (json.loads((saves / name).read_bytes())["run"]["1"] for name in ("wallet.json", "last.json"))
    assert after["digests"]["short"].startswith(before["digests"]["short"])
    assert after["end_us"] > before["end_us"] == began_us
    assert after["rules_version"] == before["rules_version"]


# What 0.1.0 did not have ----------------------------------------------------------------------------------------------


@pytest.mark.parametrize("release", list_having("tokens.json"))
async def test_a_released_class_resumes_from_its_journal(files: Path, release: str) -> None:
    """Each participant has the same node, coins and payments, and pays again with the same token."""
    saves = Saves(files / "home/saves")
    access = Authenticator(read_secret(files / "home/server.key"))
    host = SessionHost(open_session(saves, None, None, lambda _: None), saves)
    tokens = json.loads((files / "tokens.json").read_text(encoding="utf-8"))
    transport = httpx2.ASGITransport(build_api(host, access))
    async with httpx2.AsyncClient(transport=transport, base_url="http://localhost/api/v1/class") as client:
        for node, (name, token) in enumerate(tokens.items()):
            own = (await client.get("/me", headers={"Authorization": f"Bearer {token}"})).json()
            assert (own["name"], own["node"], own["game"]["team"]) == (name, node, ("Red", "Blue")[node % 2])
            assert any("lunch · 午饭" in payment for payment in own["payments"]) or name != "Ana Ruiz"
        headers = {"Authorization": f"Bearer {tokens['Ben']}"}
        clock = asyncio.create_task(host.run())
        paid = await client.post("/me/payments", headers=headers, json={"to": "李雷", "amount": "0.5"})
        clock.cancel()
        assert paid.status_code == 201, paid.text
    await host.close()
    assert saves.read("last")["commands"][-1]["command"]["command"] == "submit-transaction"


@pytest.mark.parametrize("release", list_having("tokens.json"))
def test_an_account_for_ethereum_tools_still_pays(chainroom: Any, release: str) -> None:
    result = chainroom(f"wallet send {encode_address(OMAR)} 1.5 --account 'Tools 🔧' --run wallet --for 40s --json")
    assert result.exit_code == 0, result.output
    assert json.loads(result.stdout)["confirmations"] > 0


@pytest.mark.parametrize("release", list_having("tokens.json"))
def test_released_moments_homework_and_contracts_still_open(chainroom: Any, files: Path, release: str) -> None:
    line = (files / "line.txt").read_text(encoding="utf-8")
    assert read_save(line)["end_us"] == 60 * SECOND
    [mark] = Saves(files / "home/saves").read("classroom future 2")["bookmarks"]
    assert (mark["name"], mark["note"]) == ("Another future.", "n05 is off.")
    assert chainroom("lesson grade 'home/saves/forks Ana Ruiz.json' --csv grades.csv").exit_code == 0
    assert re.search(r'"Ana Ruiz","forks","(\d) of \1","done"', (files / "grades.csv").read_text(encoding="utf-8"))
    artifacts, drafts = read_own()
    assert (artifacts["Answer"].name, [*drafts]) == ("Answer", ["Half a contract"])
    [contact] = AddressBook(files / "home/contacts.json").contacts
    [payment] = Schedule(files / "home/schedule.json").entries
    assert (contact.label, payment.payments, payment.height) == (
        "Zoë · 旅行", (Transfer(contact.address, 5 * COIN, "rent"),), 90
    )  # fmt: skip
    assert [Settings(files / "home/settings.json")[name] for name in ("theme", "speed", "account")] == [
        "projector",
        4,
        1,
    ]


@pytest.mark.parametrize(("release", "grade"), list_homework())
def test_homework_gets_the_same_grade(chainroom: Any, files: Path, release: str, grade: dict[str, str]) -> None:
    result = chainroom(f"lesson grade 'homework/{grade['file']}' --csv grades.csv")
    assert result.exit_code == 0, result.output
    rows = csv.DictReader((files / "grades.csv").read_text(encoding="utf-8-sig").splitlines())
    [row] = (row for row in rows if row["FILE"])
    if (grade["result"], row["RESULT"]) == ("not done", "wrong"):  # up to 0.6.0, a missed task was called not done
        assert (grade["percent"], grade["lesson"][:5]) == ("0", "exam-")
        row["RESULT"] = "not done"
    assert {column: row[column.upper()] for column in grade} == grade


@pytest.mark.parametrize("release", ["0.4.0"])
async def test_a_released_class_continues_in_the_middle_of_a_step(files: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Step 1 was ended for all. The teacher's attempt at step 2 has stopped one node, and has yet to stop two more."""
    home = files / "class-in-lesson"
    monkeypatch.setenv("CHAINROOM_HOME", str(home))
    saves = Saves(home / "saves")
    access = Authenticator(read_secret(home / "server.key"))
    host = SessionHost(open_session(saves, None, None, lambda _: None), saves)
    transport = httpx2.ASGITransport(build_api(host, access))
    headers = {"Authorization": f"Bearer {access.issue('teacher', 'teacher')}"}
    async with httpx2.AsyncClient(transport=transport, base_url="http://localhost/api/v1", headers=headers) as client:
        clock = asyncio.create_task(host.run())
        guide = (await client.get("/class")).json()["guide"]
        assert (guide["can_retry"], guide["is_waiting"], guide["step_form"]) == (True, False, None)
        host.session.speed = 100
        await client.post("/class/clock", json={"is_playing": True})
        async with asyncio.timeout(120):
            while guide["step_form"] is None:
                await asyncio.sleep(0.05)
                guide = (await client.get("/class")).json()["guide"]
        clock.cancel()
    await host.close()
    assert guide["step_form"]["label"] == "Answer"
    stops = [entry for entry in saves.read("last")["commands"] if entry["command"]["command"] == "stop"]
    assert [entry["time_us"] // SECOND for entry in stops] == [1, 41]


# What 0.4.0 did not have ----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("release", "file", "expected"), list_entries("sets.json"))
def test_a_set_gets_the_same_mark(chainroom: Any, files: Path, file: str, expected: dict[str, str]) -> None:
    result = chainroom(f"lesson grade 'sets/{file}' --class class.csv --set {expected['set']} --marks marks.csv")
    assert result.exit_code == 0, result.output
    assert (files / "marks.csv").read_text(encoding="utf-8-sig") == expected["marks"]


@pytest.mark.parametrize("release", list_having("pool-line.txt"))
def test_a_moment_with_a_pool_still_opens(chainroom: Any, files: Path, release: str) -> None:
    line = (files / "pool-line.txt").read_text(encoding="utf-8").strip()
    result = chainroom(f"replay '{line}' --verify --json")
    assert result.exit_code == 0, result.output
    assert json.loads(result.stdout)["digest"] == read_json(release, "digests.json")["scenario-exchange-pool"]


@pytest.mark.parametrize("release", list_having("workshop"))
def test_a_run_under_a_protocol_file_replays_to_its_digest(chainroom: Any, files: Path) -> None:
    result = chainroom("replay workshop/saves/mine.json --protocol ./mine.py --verify --json")
    assert result.exit_code == 0, result.output
    assert json.loads(result.stdout)["digest"] == Saves(files / "workshop/saves").read("mine")["digest"]


@pytest.mark.parametrize("path", sorted(FILES.glob("*/plans/*.toml")), ids=lambda path: f"{path.parts[-3]} {path.stem}")
def test_a_copy_of_a_released_plan_is_valid(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    assert len(parse_plan(text, path.name).part) == text.count("[[part]]") > 0


@pytest.mark.parametrize("release", list_having("class-in-plan"))
async def test_a_released_class_continues_in_the_middle_of_its_plan(files: Path, release: str) -> None:
    home = files / "class-in-plan"
    saves = Saves(home / "saves")
    access = Authenticator(read_secret(home / "server.key"))
    host = SessionHost(open_session(saves, None, None, lambda _: None), saves)
    transport = httpx2.ASGITransport(build_api(host, access))
    token = read_json(release, "class-in-plan/tokens.json")["teacher"]
    headers = {"Authorization": f"Bearer {token}"}
    async with httpx2.AsyncClient(transport=transport, base_url="http://localhost/api/v1", headers=headers) as client:
        plan = (await client.get("/class")).json()["plan"]
    await host.close()
    released = json.loads((home / "plan.json").read_text(encoding="utf-8"))
    assert (plan["title"], plan["position"]) == (released["title"], released["position"])


# What 0.5.0 did not have ----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("release", "names", "rows"), list_entries("links.json"))
def test_an_assignment_keeps_its_links(chainroom: Any, names: str, rows: list[dict[str, Any]]) -> None:
    options = f"--class class.csv --code {rows[0]['code']} --site https://example.org/ --json"
    result = chainroom(f"lesson assign {names.replace(',', ' ')} {options}")
    assert [row["link"] for row in json.loads(result.stdout)] == [row["link"] for row in rows]


@pytest.mark.parametrize(("release", "target", "kept"), list_entries("platform.json"))
def test_a_learning_platform_keeps_its_progress_and_score(release: str, target: str, kept: dict[str, Any]) -> None:
    suspended = HostedSet(target, kept["state"]).suspend()
    assert {"state": suspended.state, "percent": suspended.percent} == kept


@pytest.mark.parametrize("release", list_having("sets.json"))
def test_unfinished_homework_goes_on_from_its_link(chainroom: Any, files: Path) -> None:
    saves = Saves(files / "homework")
    [path] = saves.directory.glob("forks 李雷*.json")
    code = path.stem.removeprefix("forks 李雷").strip()
    page = WebLesson(f"forks&student=李雷&code={code}", saves)
    assert page.progress.number == 2
    while not page.progress.is_done:
        assert solve_step(page.run)
    page.tick(0)
    assert chainroom(f"lesson grade '{path}' --csv grades.csv").exit_code == 0
    assert ',"done",' in (files / "grades.csv").read_text(encoding="utf-8")


# What 0.14.0 was the first to record ----------------------------------------------------------------------------------


@pytest.mark.parametrize("release", list_having("home/class-keys.json"))
def test_the_keys_of_an_imported_class_are_still_found(files: Path) -> None:
    keys = ClassKeys(Authenticator(read_secret(files / "home/server.key")), pytest.fail)
    assert keys.find("Ana Ruiz", Signer(CLASS_KEY).address) == CLASS_KEY
