"""Terminal, page, phone, API and command line give the same account of the same transaction."""

import json
from typing import NamedTuple

import pytest
from click.testing import CliRunner

from app.base.entities import Entity
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from app.terminal.timeline.follow import follow_transaction
from app.web.payments import list_payments
from chain.ledger.actions import Transfer
from chain.replay import record
from chain.simulation import commands as c
from chain.units import COIN
from chain.wallet.address import encode_address
from chain.wallet.secret import Secret
from tests.app.server.class_driver import Class
from tests.helpers.payer import PAYEE, REVERTS, Payer
from tests.helpers.wallet_player import PASSWORD, PHRASE

VIEWS = ("wallet",)


def pay(payer):
    return payer.include(payer.send()).id


def fail(payer):
    return payer.include(payer.call(REVERTS)).id


def overspend(payer):
    return payer.send(Transfer(PAYEE, 500 * COIN))


def replace(payer):
    first = payer.send(nonce=0)
    payer.include(payer.send(nonce=0, tip=200))
    return first


def skip_a_nonce(payer):
    return payer.send(nonce=1)


def spend_twice(payer):
    payer.send(Transfer(PAYEE, 70 * COIN))
    return payer.send(Transfer(PAYEE, 70 * COIN))


def bid_low(payer):
    payer.crowd(20)
    return payer.send(fee_cap=10_000)


def cap_low(payer):
    payer.crowd(40)
    payment = payer.send(tip=1, fee_cap=payer.world.ledger.next_base_fee(payer.world.get_canonical().hash))
    payer.run_until(lambda: payer.view(payment).state == payer.view(payment, 0).state == "queued")
    return payment


def stop_validators(payer):
    payer.stop(6)
    return payer.send()


def split(payer):
    payer.simulation.submit(c.Partition(((0, 1, 2),)))
    return payer.send()


def cut_off(payer):
    payer.simulation.submit(c.Partition(((0,),)))
    return payer.send()


class Account(NamedTuple):
    state: str
    why: str


CASES = {
    pay: Account("final", ""),
    fail: Account("failed", "It failed (reverted), so only the fee was paid."),
    overspend: Account("refused", "The account needs"),
    replace: Account("replaced", "has the same nonce, 0, and is in block #"),
    skip_a_nonce: Account("queued", "It has nonce 1 and is waiting for nonce 0, which the node has not received."),
    spend_twice: Account("queued", "but the sender has only 29.9"),
    bid_low: Account(
        "pending",
        "It is number 21 of 21 in the queue, and higher tips go first. "
        "It may take about 3 blocks, or more if others bid higher.",
    ),
    cap_low: Account("queued", "but the base fee is"),
    stop_validators: Account("pending", "6 of 12 validators are off, and 9 must vote."),
    split: Account("pending", "separates 3 of 12 nodes from the rest. That side has 3 of 12 validators, and 9 must"),
    cut_off: Account("pending", "is cut off from all other nodes."),
}


def build_case(act):
    payer = Payer("tendermint", "ledger.gas_limit=168000")
    transaction = act(payer)
    payer.run(0.5)
    return payer, transaction


def watch(payer, home):
    keystore = Keystore(home / "wallet.json", cost=CHEAPEST)
    keystore.create(Secret(PHRASE), Secret(PASSWORD), label="Main")
    keystore.add_watch_only(encode_address(payer.address), "Ana")


@pytest.mark.parametrize("act", CASES)
async def test_all_front_ends_give_the_same_account(act, start_still, tmp_path):
    state, why = CASES[act]
    payer, transaction = build_case(act)
    row = int(act is replace)
    watch(payer, tmp_path)

    save = tmp_path / "run.json"
    Saves(tmp_path).write("run", record(payer.simulation))
    printed = CliRunner().invoke(
        cli, ["wallet", "history", "Ana", "--run", str(save), "--json"], catch_exceptions=False
    )
    entry = json.loads(printed.stdout)[row]
    assert (entry["transaction"], entry["state"]) == (transaction.hex(), state)
    assert why in entry["why"]
    why = entry["why"]

    on_page = list_payments(payer.world, payer.simulation.now_us, 0, payer.address)[row]
    assert (on_page.state, on_page.step > 0) == (state, act is pay)
    assert on_page.where.endswith(why)
    assert on_page.text.startswith("-") == (state in ("final", "pending", "queued"))

    async with start_still(run=payer.simulation, seconds=0, size=(80, 24)) as (app, pilot):
        app.wallets.chosen = 1
        await pilot.press("3")
        await app.wait_until(lambda: state in app.get_text())
        await pilot.press(*["down"] * row)
        in_wallet = app.screen.get_why()
        assert in_wallet.title.endswith(state)
        assert why in in_wallet.text
        app.open_entity(Entity("transaction", transaction))
        await app.wait_until(lambda: f"Transaction {transaction.hex()[:4]}" in app.get_text())
        assert state in app.get_text()
        assert why.rstrip(".").lower() in app.screen.get_why().text.lower()
        follow_transaction(app, transaction)
        await pilot.pause()
        app.play(0)
        assert why in app.screen.get_why().text
        assert "next block" not in app.screen.card.caption.news

    payer.simulation.submit(c.TakeNode(0, "n00", payer.address))
    session = Session(payer.simulation, cursor_us=payer.simulation.now_us)
    access = Authenticator(b"s" * 32)
    room = Class(SessionHost(session, Saves(tmp_path / "class")), access)
    room.students.append(access.issue("participant", room.room.members.get_ticket(0)))
    phone = await room.read_phone()
    assert (phone["sent"][row]["state"], phone["sent"][row]["where"]) == (state, on_page.where)
    assert phone["payments"][row].startswith("✓") == (act is pay)
    if state != "refused":  # the API answers with the refusal itself
        answer = await room.do("GET", f"/transactions/{transaction.hex()}")
        assert (answer["why"], "failed" if answer["error"] else answer["state"]) == (why, state)
    await room.host.close()
