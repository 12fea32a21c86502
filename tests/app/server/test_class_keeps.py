"""Revealed drills and removed students' accounts stay with a class, also when it moves between computers."""

import csv
import io
import re

import pytest
from msgspec.structs import replace

from app.base.storage import encryption
from app.run.classes.merging import unite
from app.run.classes.record import read_records, write_record
from chain.units import Address
from chain.wallet.address import encode_address
from tests.helpers.class_records import build_record
from tests.helpers.class_term import Term

PLAN = 'title = "T"\n[[part]]\ndrill = "approval"\n[[part]]\nscene = "chain"'


@pytest.fixture
async def term(tmp_path, monkeypatch):
    monkeypatch.delenv("CHAINROOM_SAVES", raising=False)
    monkeypatch.setattr(encryption, "MODERATE", encryption.CHEAPEST)
    monkeypatch.setattr("app.server.rate_limit.BURST", 10**6)
    term = Term(tmp_path, monkeypatch)
    yield term
    await term.home.stop()


async def read_drills(term):
    """Return how many have signed each drill of the report."""
    page = (await term.home.send("teacher", "GET", "/class/report.html")).text
    return [int(signed) for signed in re.findall(r'Signed</td><td><meter value="(\d+)"', page)]


async def reveal(term, signed):
    await term.home.teach("PUT", "/bait/hands", signs=True, count=signed)
    await term.home.teach("POST", "/next", key=(await term.home.teach("GET", ""))["next"]["key"])


async def drill(term, signed):
    await term.home.teach("PUT", "/bait")
    await reveal(term, signed)


async def read_ana(term):
    [ana] = (person for person in (await term.home.teach("GET", ""))["participants"] if person["name"] == "Ana")
    return ana


async def read_table(term):
    text = (await term.home.send("teacher", "GET", "/class/report.csv")).content.decode("utf-8-sig")
    return [*csv.reader(io.StringIO(text))]


async def test_each_revealed_drill_stays_in_the_report_once(term):
    for signed in 1, 0, 1:
        await drill(term, signed)
    await term.home.teach("POST", "/bait/result")
    for signed in 2, 3:
        await term.home.teach("PUT", "/plan", name="t", text=PLAN)
        assert (await term.home.teach("GET", ""))["bait"]["answered"] == 0
        await reveal(term, signed)
        for position in 1, 0:
            await term.home.teach("PUT", "/plan/position", position=position)
    await term.restart()
    assert await read_drills(term) == [1, 1, 2, 3]


async def test_a_merge_unites_the_drills_of_two_computers(term):
    await drill(term, 1)
    await term.home.teach("PUT", "/bait")
    await term.carry()
    for signed in 3, 4:
        await reveal(term, 2)  # the same drill, on each computer
        await drill(term, signed)
        await term.switch()
    for _ in range(2):
        await term.carry()
        assert sorted(await read_drills(term)) == [1, 2, 3, 4]


async def test_the_drills_of_an_earlier_release_are_kept_once(term):
    await term.home.teach("PUT", "/plan", name="t", text=PLAN)
    await reveal(term, 5)
    await term.home.teach("PUT", "/plan/position", position=1)
    await drill(term, 6)
    await term.home.stop()
    [record] = read_records(term.home.saves)
    write_record(
        term.home.saves, replace(record, parts={name: record.parts[name] for name in record.parts.keys() - {"drills"}})
    )
    term.home.open(class_id=record.id)
    await term.carry()
    await term.home.teach("POST", "/bait/result")
    await term.home.teach("PUT", "/plan", name="t", text=PLAN)
    await term.carry()
    assert await read_drills(term) == [5, 6]


def test_old_copies_agree_on_their_drills_wherever_each_has_them():
    shown = {"name": "bonus", "hands": [0, 0], "result": [2, 1]}
    unanswered = {"name": "honest", "result": [0, 0]}
    earlier = build_record(parts={"stage": {"position": 2, "drills": {"0": shown}}, "drill": {"bait": shown}})
    later = build_record(
        parts={"stage": {"position": 2, "drills": {"0": shown, "2": shown, "3": unanswered}}, "drill": {"bait": shown}}
    )
    damaged = build_record(parts={"stage": {"drills": 1}, "drill": {"bait": {"name": "?"}}})
    assert len(unite(unite(damaged, earlier), later).parts["drills"]["revealed"]) == 2


async def test_a_namesake_gets_a_removed_students_account_only_from_the_teacher(term):
    await term.play("join Ana; pay Ana 90")
    first = await read_ana(term)
    await term.play("remove Ana; join Ana laptop")
    term.home.wait(120)
    second = await read_ana(term)
    assert (second["address"] != first["address"], second["coins"]) == (True, "100 CR")
    assert [(earlier["right"], earlier["returns_account"]) for earlier in second["earlier"]] == [(0, True)]
    await term.play("confirm Ana")
    phone = await term.home.do("Ana", "GET", "/class/me")
    assert (phone["address"], phone["coins"]) == (first["address"], first["coins"])
    await term.play("restart; pay Ana 1; remove Ana; start_lesson; join Ana tablet")
    assert (await read_ana(term))["address"] not in (first["address"], second["address"])
    await term.play("confirm Ana; end_lesson; pay Ana 1")
    assert (await read_ana(term))["address"] == first["address"]


@pytest.mark.parametrize("order", [(0, 1, 2), (1, 2, 0), (2, 0, 1)])
@pytest.mark.parametrize("meanwhile", ["restart", "start_lesson; restart"])
async def test_of_several_restored_accounts_the_one_with_the_most_coins_stays(term, order, meanwhile):
    accounts = []
    for device, spent in ("phone", 50), ("laptop", 10), ("tablet", 30):
        await term.play(f"join Ana {device}; pay Ana {spent}")
        accounts.append(await read_ana(term))
        await term.play("remove Ana")
    await term.play("join Ana desktop")
    term.home.wait(120)
    await term.play(meanwhile)
    present_coins = "100 CR"
    for index in order:
        ana = await read_ana(term)
        [offer] = (earlier for earlier in ana["earlier"] if earlier["id"] == accounts[index]["id"])
        assert (offer["coins"], offer["present_coins"]) == (accounts[index]["coins"], present_coins)
        await term.home.teach("POST", f"/students/{ana['id']}/points", earlier=offer["id"])
        assert offer["returns_account"] == ((await read_ana(term))["address"] != ana["address"])
        present_coins = offer["coins"] if offer["returns_account"] else present_coins
    assert (await read_ana(term))["address"] == accounts[1]["address"]


@pytest.mark.parametrize("network", ["here", "file"])
async def test_a_returned_account_survives_a_merge(term, network):
    await term.play("join Ana")
    first = await read_ana(term)
    await term.play(f"remove Ana; join Ana laptop; carry; confirm Ana; switch; join Ben; switch; carry {network}")
    assert (await read_ana(term))["address"] == first["address"]
    await term.play("pay Ana 1")


@pytest.mark.parametrize("owner", [0, 1])
async def test_restoring_points_never_moves_an_own_wallet(term, owner):
    home = term.home
    wallets = [{}, {}]
    wallets[owner] = {"address": encode_address(Address(b"w" * 20))}
    await home.join("Ana", **wallets[0])
    await home.quiz("Is it so?", Ana=0)
    await home.teach("DELETE", f"/participants/{home.nodes['Ana']}")
    await home.join("Ana", device="laptop", **wallets[1])
    ana = await read_ana(term)
    [earlier] = ana["earlier"]
    await home.teach("POST", f"/students/{ana['id']}/points", earlier=earlier["id"])
    assert (earlier["returns_account"], (await read_ana(term))["address"]) == (False, ana["address"])
    assert await home.read_report() == {"Ana": {"Is it so?": "yes"}}


async def test_without_students_the_table_has_the_drills(term):
    await term.home.teach("PUT", "/bait", text="Sign this")
    await term.home.teach("PUT", "/bait/hands", signs=False, count=12)
    await reveal(term, 7)
    assert (await read_table(term))[1:] == [
        ["Drill 1. Sign this", "Signed", "7", ""],
        ["Drill 1. Sign this", "Rejected", "12", ""],
    ]


async def test_without_students_the_table_has_the_totals(term):
    for number, is_poll in enumerate((False, True), 1):
        await term.home.teach("PUT", "/question", ask="Why?", answers=["=A1", "No"], is_poll=is_poll)
        await term.home.teach("PUT", f"/questions/{number}/hands", answer=0, count=10 + number)
        if not is_poll:
            await term.home.teach("POST", "/question/answer", right=1)
    assert await read_table(term) == [
        ["Question", "Answer", "Votes", "Right answer"],
        ["1. Why?", "'=A1", "11", ""],
        ["1. Why?", "No", "0", "yes"],
        ["2. Why?", "'=A1", "12", ""],
        ["2. Why?", "No", "0", ""],
    ]
    assert "0 participants" not in (await term.home.send("teacher", "GET", "/class/report.html")).text
    await term.home.join("Ana")
    await term.home.do("Ana", "POST", "/class/me/vote", answer=1)
    await term.home.do("Ana", "DELETE", "/class/me")
    assert [row[2] for row in (await read_table(term))[3:]] == ["", ""], "the poll is still open"
