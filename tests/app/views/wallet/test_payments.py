"""The payment service, without a screen: two people in one run, each with their own wallet."""

from pathlib import Path

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.errors import WalletLocked
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_shipped_scenarios
from app.run.address_holders import Holders
from app.run.contracts.calls import build_call, build_create
from app.run.faults.liveness import get_interval_us
from app.run.payments.fee_estimates import FeeChoice
from app.run.payments.transaction_words import YOU, describe_deed
from app.run.session import Session
from app.views.wallet.balances import AccountView
from app.views.wallet.payments import NotSent, Payments, build_action
from app.views.wallet.preview import preview_in_wallet
from app.views.wallet.used_accounts import GAP_LIMIT, is_used
from app.views.wallet.wallet import Wallets
from chain.contracts.abi_types import encode_value, parse_type
from chain.contracts.addresses import compute_create_address
from chain.contracts.library import load_artifact
from chain.errors import ChainroomError, CommandRefused, InvalidInput, InvalidTransaction
from chain.ledger.actions import Call, Create, Transfer
from chain.ledger.multisig import build_policy
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import MineBlock, StopNode
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, Address, Hash, TimeUs
from chain.wallet.derivation import derive_key, get_path
from chain.wallet.mnemonic import build_phrase, check_phrase, to_seed
from chain.wallet.secret import Secret
from tests.helpers.payer import PAYS_HALF_BACK, REVERTS, build_initcode

WORDS = {"Maya": "abandon " * 11 + "about", "Omar": "zoo " * 11 + "wrong"}
PASSWORD = Secret("violet tractor 81")
PLAIN = Transfer(Address(bytes(20)), 1)


@pytest.fixture
def session() -> Session:
    text = (get_shipped_scenarios() / "quiet.toml").read_text()
    return Session(build(apply_settings(load_scenario(text, "quiet"), ["network.nodes=6", "ledger.chain_id=7"]), 3))


def join(session: Session, home: Path, name: str) -> Payments:
    """An account with 100 coins."""
    wallets = Wallets(Keystore(home / name / "wallet.json", cost=CHEAPEST))
    account = wallets.create(Secret(WORDS[name]), PASSWORD, label=name)
    payments = Payments(session, wallets)
    payments.request_coins(account.address)
    mine(session)
    return payments


@pytest.fixture
def maya(session: Session, tmp_path: Path) -> Payments:
    return join(session, tmp_path, "Maya")


def run(session: Session, seconds: float) -> None:
    session.simulation.run_until(TimeUs(session.now_us + round(seconds * SECOND)))
    session.go_live()


def mine(session: Session, blocks: int = 1) -> None:
    for _ in range(blocks):
        session.submit(MineBlock(0))
        run(session, 5)


def compute_view(payments: Payments) -> AccountView:
    return payments.compute_account(payments.wallets.accounts[0].address)


def pay(payments: Payments, amount: int, fee: int = 1, to: Address | None = None) -> Hash:
    account = payments.wallets.accounts[0]
    action = Transfer(to or payments.world.faucet.address, amount, "lunch")
    signed = payments.sign(payments.prepare(account, action, payments.get_fees(account, action)[fee]))
    payments.submit(signed)
    return signed.id


def test_a_payment_spreads_confirms_and_becomes_final_by_depth(maya: Payments) -> None:
    session = maya.session
    sent_us = maya.session.now_us
    paid = pay(maya, 25 * COIN)
    payment = compute_view(maya).payments[0]
    balance = compute_view(maya).balance
    assert (payment.id, payment.state, payment.is_outgoing, payment.view.nodes_reached) == (paid, "pending", True, 1)
    assert balance.outgoing == 25 * COIN + payment.fee
    assert balance.spendable == 100 * COIN - balance.committed
    assert (balance.nonce, balance.next_nonce) == (0, 1)
    run(session, 5)
    assert compute_view(maya).payments[0].view.nodes_reached == 6
    mine(session)
    payment = compute_view(maya).payments[0]
    assert (payment.state, payment.view.confirmations, payment.view.height) == ("confirmed", 1, 2)
    assert compute_view(maya).balance.confirmed == 75 * COIN - payment.fee
    mine(session, 5)
    assert compute_view(maya).payments[0].state == "final"
    session.seek(sent_us + 1)
    assert compute_view(maya).payments[0].state == "pending", "the past looks as it looked then"


def test_an_argument_with_a_recovery_phrase_is_not_published(maya: Payments) -> None:
    def prepare(text: str) -> None:
        data = bytes(4) + encode_value(parse_type("(string)"), [text])
        maya.prepare(maya.wallets.accounts[0], Call(Address(bytes(20)), 0, data), gas_limit=100_000)

    prepare("a note about lunch")
    chinese = build_phrase(bytes(16), "chinese_simplified").reveal().replace(" ", "")
    for secret in (WORDS["Omar"], chinese, "violet tractor 81"):
        with pytest.raises(ChainroomError, match="Everyone can read this"):
            prepare(secret)


def test_faucet_coins_are_incoming_then_confirmed(maya: Payments) -> None:
    maya.request_coins(maya.wallets.accounts[0].address, 5 * COIN)
    assert (compute_view(maya).balance.confirmed, compute_view(maya).balance.incoming) == (100 * COIN, 5 * COIN)
    mine(maya.session)
    assert (compute_view(maya).balance.confirmed, compute_view(maya).balance.incoming) == (105 * COIN, 0)


def test_many_people_pay_in_one_run(maya: Payments, tmp_path: Path) -> None:
    omar = join(maya.session, tmp_path, "Omar")
    pay(maya, 10 * COIN, to=omar.wallets.accounts[0].address)
    pay(omar, 1 * COIN, to=maya.wallets.accounts[0].address)
    mine(maya.session)
    assert [payment.state for wallet in (maya, omar) for payment in compute_view(wallet).payments] == ["confirmed"] * 6
    omar.wallets.lock()
    with pytest.raises(WalletLocked):
        pay(omar, 1)
    pay(maya, 1)


def test_an_invalid_payment_is_predicted_and_rejected_with_its_rule(maya: Payments) -> None:
    draft = maya.prepare(maya.wallets.accounts[0], Transfer(maya.world.faucet.address, 9000 * COIN))
    assert draft.problem is not None
    assert draft.problem.rule == "ledger/balance"
    with pytest.raises(InvalidTransaction, match=r"9 000.*rule: ledger/balance"):
        maya.submit(maya.sign(draft))
    payment = compute_view(maya).payments[0]
    assert (payment.state, payment.view.reason.rule) == ("refused", "ledger/balance")
    assert compute_view(maya).balance.next_nonce == 0
    maya.session.seek(0)
    with pytest.raises(CommandRefused, match="session/past"):
        pay(maya, 1)


def test_the_maximum_amount_reserves_exactly_the_maximum_fee(maya: Payments) -> None:
    account = maya.wallets.accounts[0]
    choice = maya.get_fees(account, Transfer(account.address, 1, "lunch"))[1]
    most = compute_view(maya).balance.spendable - choice.max_fee
    with pytest.raises(InvalidTransaction, match="ledger/balance"):
        pay(maya, most + 1)
    pay(maya, most)


def test_consecutive_payments_use_consecutive_nonces(maya: Payments) -> None:
    for _ in range(3):
        pay(maya, COIN)
    assert compute_view(maya).balance.next_nonce == 3
    mine(maya.session)
    assert [payment.state for payment in compute_view(maya).payments] == ["confirmed"] * 4
    assert compute_view(maya).balance.nonce == 3


@pytest.mark.parametrize("is_cancel", [False, True])
def test_a_pending_payment_is_sped_up_or_cancelled(maya: Payments, is_cancel: bool) -> None:
    slow = pay(maya, 25 * COIN, fee=0)
    draft = maya.prepare_replacement(slow, is_cancel=is_cancel)
    assert draft.problem is None
    maya.submit(maya.sign(draft))
    mine(maya.session)
    newest, older = compute_view(maya).payments[:2]
    assert newest.state == "confirmed"
    assert (older.id, older.state) == (slow, "replaced")
    assert 100 * COIN - compute_view(maya).balance.confirmed - newest.fee == (0 if is_cancel else 25 * COIN)
    with pytest.raises(InvalidInput, match="still pending"):
        maya.prepare_replacement(Hash(bytes(32)), is_cancel=is_cancel)


def test_a_fee_for_a_shorter_memo_still_buys_enough_gas(maya: Payments) -> None:
    account = maya.wallets.accounts[0]
    action = build_action([Transfer(account.address, 1, "a much longer memo")] * 3)
    assert maya.prepare(account, action, maya.get_fees(account, PLAIN)[0]).problem is None


def test_identifies_accounts_that_can_sign_alone(maya: Payments) -> None:
    wallets = maya.wallets
    key = maya.wallets.accounts[0].public_key
    assert key is not None
    later = wallets.add_policy(build_policy(1, (key,), maya.session.now_us + 9 * SECOND), "Later")
    both = wallets.add_policy(build_policy(2, (key, bytes(32))), "Both")
    assert wallets.get_signer(later) == wallets.accounts[0]
    assert maya.sign(maya.prepare(later, Transfer(later.address, 1))).is_signature_valid
    assert wallets.get_signer(both) is None
    with pytest.raises(InvalidInput, match="needs a single signature"):
        maya.sign(maya.prepare(both, Transfer(later.address, 1)))
    watched = wallets.add_watched("Shop", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
    with pytest.raises(InvalidInput, match="watch-only"):
        maya.prepare(watched, Transfer(later.address, 1))


# Later


def test_scheduled_payments_are_sent_when_they_are_due(maya: Payments) -> None:
    account = maya.wallets.accounts[0]
    session = maya.session
    rent = (Transfer(maya.world.faucet.address, COIN, "rent"),)
    with pytest.raises(InvalidInput, match="in the future"):
        maya.schedule(account, rent, "slow", "00:00:01")
    with pytest.raises(InvalidTransaction, match="amount"):
        maya.schedule(account, (Transfer(rent[0].recipient, 0),), "slow", "in 30s")
    entry = maya.schedule(account, rent, "slow", "in 30s")
    maya.schedule(account, rent, "fast", "block 2")
    maya.schedule(account, (Transfer(rent[0].recipient, 9000 * COIN),), "fast", "in 40s")
    assert maya.get_next_due_us() == entry.at_us
    assert maya.send_due() is None
    run(session, 30)
    maya.wallets.lock()
    with pytest.raises(WalletLocked, match="scheduled payment is due"):
        maya.send_due()
    maya.wallets.unlock(PASSWORD)
    assert maya.send_due() == entry
    assert maya.send_due() is None
    mine(session)
    sent = maya.send_due()
    assert sent is not None
    assert sent.height == 2
    run(session, 10)
    with pytest.raises(NotSent, match=r"9 000 CR failed.*you need 9 000.* but have only"):
        maya.send_due()
    assert maya.get_scheduled() == ()
    assert maya.get_next_due_us() is None


# The node and the fees


def test_a_wallet_fails_over_to_the_next_online_node(maya: Payments) -> None:
    assert maya.node == 0
    maya.session.submit(StopNode(0))
    assert maya.node == 1
    stubborn = Payments(maya.session, maya.wallets, node=0)
    with pytest.raises(InvalidTransaction, match="node/online"):
        pay(stubborn, 1)


def get_fees(simulation: Simulation, home: Path) -> tuple[FeeChoice, ...]:
    wallets = Wallets(Keystore(home / "wallet.json", cost=CHEAPEST))
    account = wallets.account or wallets.create(Secret(WORDS["Maya"]), PASSWORD)
    return Payments(Session(simulation, cursor_us=simulation.now_us), wallets).get_fees(account, PLAIN)


def test_faster_costs_more_and_a_crowded_mempool_costs_more_still(tmp_path: Path) -> None:
    text = (get_shipped_scenarios() / "classroom.toml").read_text()
    calm = build(load_scenario(text, "classroom"), 3)
    crowded = build(apply_settings(load_scenario(text, "classroom"), ["traffic.rate_per_s=8"]), 3)
    assert get_interval_us(calm.world) == 10 * SECOND
    waits = {}
    fees = {}
    for name, simulation in (("calm", calm), ("crowded", crowded)):
        simulation.run_until(TimeUs(120 * SECOND))
        slow, normal, fast = get_fees(simulation, tmp_path)
        assert slow.fee < normal.fee < fast.fee
        assert slow.blocks >= normal.blocks >= fast.blocks >= 1
        waits[name] = slow.blocks
        fees[name] = fast.fee
    assert waits["crowded"] > waits["calm"]
    assert fees["crowded"] > fees["calm"]


def test_manual_mining_gives_no_time_estimate(maya: Payments) -> None:
    assert maya.compute_outlook().describe_wait(1) == "the next block made"


@pytest.mark.parametrize(
    ("runtime", "scheme", "kinds", "kept"),
    [
        (REVERTS, "chainroom", ["loss"], 10),
        (PAYS_HALF_BACK, "chainroom", ["loss"], 10),
        (REVERTS, "ethereum", ["failure", "first-payment"], 0),
        (PAYS_HALF_BACK, "ethereum", ["first-payment"], 5),
        (bytes(1), "ethereum", ["loss"], 10),
    ],
)
def test_the_review_foresees_what_a_plain_payment_to_a_contract_does(maya, runtime, scheme, kinds, kept):
    owner = maya.wallets.accounts[0]
    maya.submit(maya.sign(maya.prepare(owner, Create(0, build_initcode(runtime)), gas_limit=100_000)))
    payer = owner if scheme == "chainroom" else maya.wallets.add_account("Tools", "ethereum")
    maya.request_coins(payer.address)
    mine(maya.session)
    contract = compute_create_address(owner.address, 0)
    draft = maya.prepare(payer, Transfer(contract, 10 * COIN))
    assert [warning.kind for warning in preview_in_wallet(maya, payer.address, draft.transaction).warnings] == kinds
    maya.submit(maya.sign(draft))
    mine(maya.session)
    assert maya.compute_account(payer.address).payments[0].view.has_failed == ("failure" in kinds)
    assert maya.compute_account(contract).balance.confirmed == kept * COIN


def test_a_cancellation_is_named_after_the_payment_that_it_cancels(maya: Payments) -> None:
    maya.submit(maya.sign(maya.prepare_replacement(pay(maya, COIN), is_cancel=True)))
    mine(maya.session)
    cancellation, payment = (payment.view for payment in compute_view(maya).payments[:2])
    assert describe_deed(cancellation, Holders(maya.world), YOU) == "You cancelled the payment to faucet"
    assert payment.cancelled is None
    pay(maya, COIN, to=cancellation.sender)
    assert compute_view(maya).payments[0].view.cancelled is None


def test_an_ethereum_account_receives_and_pays_like_ethereum_tools(maya: Payments, session: Session) -> None:
    account = maya.wallets.add_account("Tools", "ethereum")
    assert (account.address_text, account.path) == ("0x9858EfFD232B4033E47d90003D41EC34EcaEda94", "m/44'/60'/0'/0/0")
    assert maya.wallets.add_account("More", "ethereum").path == "m/44'/60'/0'/0/1"
    maya.request_coins(account.address)
    mine(session)
    action = Transfer(maya.world.faucet.address, 3 * COIN)
    draft = maya.prepare(account, action)
    assert draft.problem is None
    signed = maya.sign(draft)
    assert (signed.envelope.type, signed.sender, signed.transaction) == (2, account.address, draft.transaction)
    maya.submit(signed)
    cancel = maya.prepare_replacement(signed.id, is_cancel=True)
    assert cancel.problem is None
    assert maya.sign(cancel).transaction.nonce == 0
    mine(session)
    balance = maya.compute_account(account.address).balance
    assert 96 * COIN < balance.confirmed < 97 * COIN
    with_memo = maya.prepare(account, Transfer(action.recipient, COIN, "lunch"))
    assert with_memo.problem.rule == "ethereum/action"
    with pytest.raises(InvalidTransaction, match="without a memo"):
        maya.sign(with_memo)
    reopened = Wallets(maya.wallets.keystore)
    assert [account.is_ethereum for account in reopened.accounts] == [False, True, True]


def test_earlier_rules_reject_ethereum_accounts_before_sending(maya: Payments) -> None:
    account = maya.wallets.add_account("Tools", "ethereum")
    scenario = maya.session.simulation.scenario
    assert maya.find_hindrance(account) == ""
    earlier = Payments(Session(build(scenario, 3, rules_version=2)), maya.wallets)
    assert "support Ethereum accounts" in earlier.find_hindrance(account)


def test_an_ethereum_payment_to_a_contract_includes_gas_for_its_code(maya: Payments, session: Session) -> None:
    account = maya.wallets.add_account("Tools", "ethereum")
    maya.request_coins(account.address)
    mine(session)
    code = bytes.fromhex("6460015f55005f526005601bf3")  # deploys a program that writes 1 into its storage
    create = maya.prepare(account, Create(0, code), gas_limit=200_000)
    maya.submit(maya.sign(create))
    mine(session)
    usual = maya.get_fees(account, PLAIN)[1]  # as the form offers it before the recipient is known
    payment = maya.prepare(account, Transfer(compute_create_address(account.address, 0), COIN), usual)
    assert payment.transaction.gas_limit > 21_000 + 22_100
    maya.submit(maya.sign(payment))
    mine(session)
    assert [payment.state for payment in maya.compute_account(account.address).payments[:2]] == [
        "confirmed",
        "confirmed",
    ]


def pay_everything(payments: Payments) -> Hash:
    draft = payments.prepare(payments.wallets.account, PLAIN)._replace(is_max=True)
    signed = payments.sign(payments.renew(draft))
    payments.submit(signed)
    return signed.id


@pytest.mark.parametrize("is_cancel", [False, True])
def test_a_payment_of_all_that_earlier_ones_leave_is_replaced(maya: Payments, is_cancel: bool) -> None:
    pay(maya, 10 * COIN)
    payment = pay_everything(maya)
    for _ in range(2):
        draft = maya.prepare_replacement(payment, is_cancel=is_cancel)
        assert bool(draft.deducted) != is_cancel
        signed = maya.sign(draft)
        maya.submit(signed)
        payment = signed.id
        assert compute_view(maya).payments[0].state == "pending"
    mine(maya.session)
    assert compute_view(maya).payments[0].state == "confirmed"
    assert (compute_view(maya).balance.confirmed > 89 * COIN) == is_cancel


def test_speeding_up_never_cuts_a_payment_down_to_the_balance(maya: Payments) -> None:
    pay(maya, 80 * COIN)
    uncovered = pay(maya, 70 * COIN)
    with pytest.raises(ChainroomError, match="To get more coins"):
        maya.prepare_replacement(uncovered, is_cancel=False)
    assert maya.prepare_replacement(uncovered, is_cancel=True).problem is None


def test_restoring_finds_used_accounts_across_gaps_up_to_the_limit(maya: Payments, tmp_path: Path) -> None:
    seed = to_seed(check_phrase(WORDS["Maya"]))
    paths = [get_path(2), get_path(3 + GAP_LIMIT), get_path(1, "ethereum")]
    for path in (*paths, get_path(5 + 2 * GAP_LIMIT)):
        maya.request_coins(derive_key(seed, path).address)
    wallets = Wallets(Keystore(tmp_path / "restored" / "wallet.json", cost=CHEAPEST))
    wallets.create(Secret(WORDS["Maya"]), PASSWORD, label="Account 3")
    found = wallets.add_used("chainroom", maya.world)
    assert [account.path for account in found] == paths
    assert [account.label for account in wallets.accounts][1:] == ["Account 3 (restored)", "Account 24", "Ethereum 2"]
    assert wallets.add_used("solana-cli", maya.world) == []


def test_an_account_that_has_only_tokens_is_used(maya: Payments) -> None:
    account = maya.wallets.account
    token = load_artifact("token")
    holder = Address(bytes(range(20)))
    deploy = build_create(token, ("Gold", "GLD", 2, 1000))
    give = build_call(compute_create_address(account.address, 0), token.abi.get_function("transfer"), (holder, 7), 0)
    for action in (deploy, give):
        assert not is_used(maya.world, holder)
        maya.submit(maya.sign(maya.prepare(account, action, gas_limit=700_000)))
        mine(maya.session)
    assert is_used(maya.world, holder)


def test_lists_a_payment_scheduled_from_a_shared_account_of_another_wallet(maya: Payments) -> None:
    wallets = maya.wallets
    keys = [wallets.accounts[0].public_key, wallets.add_account("Spare").public_key]
    shared = wallets.add_policy(build_policy(1, keys), "Shared")
    entry = maya.schedule(shared, (PLAIN,), "slow", "in 30s")
    wallets.create(Secret(WORDS["Omar"]), PASSWORD, name="Club")
    assert maya.get_scheduled_elsewhere() == [(entry, "Wallet")]


def test_only_the_sender_of_a_pending_token_payment_has_its_fee(maya: Payments) -> None:
    account = maya.wallets.account
    token = load_artifact("token")
    holder = Address(bytes(range(20)))
    deploy = build_create(token, ("Gold", "GLD", 2, 1000))
    give = build_call(compute_create_address(account.address, 0), token.abi.get_function("transfer"), (holder, 7), 0)
    maya.submit(maya.sign(maya.prepare(account, deploy, gas_limit=700_000)))
    run(maya.session, 5)
    mine(maya.session)
    maya.submit(maya.sign(maya.prepare(account, give, gas_limit=100_000)))
    run(maya.session, 5)
    [received] = maya.compute_account(holder).list_payments()
    [sent] = (payment for payment in compute_view(maya).list_payments() if payment.id == received.id)
    assert sent.fee > 0
    assert received.fee == 0
