"""Every contract's name leads back to it, and no contract changes what another name means."""

import gc
import random
from contextlib import suppress
from copy import copy
from types import SimpleNamespace
from weakref import ref

import pytest

from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.contracts import names as names_module
from app.run.contracts.calls import build_create
from app.run.contracts.names import NamingHolders
from app.run.contracts.values import parse_value
from app.views.explorer.search import search
from app.views.wallet.batch_payments import parse_payments
from chain.contracts.abi_types import Array, Elementary
from chain.contracts.library import load_artifact
from chain.errors import InvalidInput
from chain.ledger.actions import Create
from chain.simulation.commands import RequestCoins, TakeNode
from chain.simulation.signer import Signer
from chain.units import COIN, Address
from chain.wallet.address import encode_address
from tests.helpers.payer import PAYEE, Payer

ADDRESS = Elementary("address")
LABELS = {PAYEE: "Landlord", Address(b"\7" * 20): "Syrup (token)"}
AWKWARD = (
    "Waffle", "waffle", "Wаffle", "WAFF1E", "Ｗaffle", "Waffle (token)", "Waffle@pwpl", "Syrup", "Omar",
    "Оmar", "Landlord", "Ana Ruiz", "Omar (simulated)", "faucet", "n03", "zero address", "0x0", "address(1)",
    "0xBitcoin", "cr1qw508…k3v7", encode_address(PAYEE)[:32], "[bold]Hi[/]", "Fish, Chips; \"Co\"", "a)b(c]",
    "#1|2", "\x1b[31m\u202eevil\n", "(", "", "円", "router", "token", "wrapped_coin", "chainroom:pay",
)  # fmt: skip


def deploy(payer: Payer, source: str, *arguments: object) -> Address:
    action = build_create(load_artifact(source), arguments)
    return payer.include(payer.send(action, gas=3_000_000)).receipt.created


def deploy_token(payer: Payer, name: str, symbol: str = "WAF") -> Address:
    return deploy(payer, "token", name, symbol, 2, 1000)


def add_stranger(payer: Payer) -> Payer:
    stranger = copy(payer)
    stranger.signer = Signer(b"\1" * 32)
    stranger.address = stranger.signer.address
    stranger.nonce = 0
    payer.simulation.submit(RequestCoins(0, stranger.address, 100 * COIN))
    payer.run_until(stranger.get_balance)
    return stranger


def get_names(payer: Payer, at_us: int | None = None) -> NamingHolders:
    return NamingHolders(Holders(payer.world, LABELS), at_us or payer.simulation.now_us, [payer.address])


def enter(holders: NamingHolders, text: str) -> Address:
    return parse_value(ADDRESS, text, holders.ledger, holders.find_argument)


def check_names(payer: Payer, contracts: list[Address], own: set[Address]) -> None:
    holders = get_names(payer)
    plain = Holders(payer.world, LABELS)
    names = [holders.describe(address) for address in contracts]
    for address, name in zip(contracts, names, strict=True):
        assert name.endswith((" (token)", " (contract)"))
        assert name.isprintable()
        assert "@" in name or address in own
        assert enter(holders, name) == address
        assert plain.find(name) is None
        assert search(payer.world, holders, name, payer.simulation.now_us).results[0].entity[1] == address
        assert holders.get(address) is None
        assert holders.write(address) in holders.describe_long(address)
        assert holders.in_full().describe(address) == holders.write(address)
        assert plain.describe(address) == plain.shorten(address)
    path = parse_value(Array(ADDRESS, -1), f"[{', '.join(names)}]", holders.ledger, holders.find_argument)
    assert list(path) == contracts
    lines = "\n".join(f"{name}, 1" for name in names)
    reading = parse_payments(lines, lambda name: holders.contracts.find(name, is_whole=True), holders.ledger)
    assert [payment.recipient for payment in reading.payments] == contracts
    resolved = 0
    for text in (*AWKWARD, *LABELS.values(), *map(holders.write, contracts)):
        before = None
        with suppress(InvalidInput):
            before = parse_value(ADDRESS, text, plain.ledger, plain.find)
        if before is not None:
            resolved += 1
            assert enter(holders, text) == before
        else:
            with suppress(InvalidInput):
                assert enter(holders, text) in own
    assert resolved > len(contracts)


@pytest.mark.parametrize("seed", range(3))
def test_awkward_names_resolve_back_and_capture_nothing(seed):
    draw = random.Random(seed)
    payer = Payer()
    stranger = add_stranger(payer)
    contracts = [deploy(payer, "router"), deploy(stranger, "router")]
    own = {contracts[0]}
    for name in draw.sample(AWKWARD, 16):
        deployer = draw.choice((payer, payer, stranger))
        symbol = draw.choice([text for text in AWKWARD if 0 < len(text.encode()) <= 8])
        contracts.append(deploy_token(deployer, name, symbol))
        own |= {contracts[-1]} if deployer is payer else set()
    check_names(payer, contracts, own)

    branch = payer.copy()
    only_there = deploy_token(branch, "Branch")
    only_here = deploy_token(payer, "Trunk")
    assert only_there == only_here
    check_names(branch, [*contracts, only_there], {*own, only_there})
    assert get_names(branch).find_argument("Trunk") is None

    own.add(only_here)
    for node, name in enumerate(("Ana Ruiz", "Waffle", "Trunk (token)"), 1):
        payer.simulation.submit(TakeNode(node, name, bytes([node]) * 20))
    payer.run(1)
    check_names(payer, [*contracts, only_here], own)


def test_bare_names_mean_ones_own_contracts_whatever_others_deploy():
    payer = Payer()
    stranger = add_stranger(payer)
    waffle = deploy_token(payer, "Waffle")
    coin = deploy(payer, "wrapped_coin")
    pool = deploy(payer, "pool", waffle, coin)
    sale = deploy(payer, "token_sale", waffle, 1, 1, 10, 2, 2**40)
    copied = deploy_token(stranger, "Waffle")
    deploy(stranger, "pool", waffle, coin)
    holders = get_names(payer)
    shown = [holders.describe(address) for address in (waffle, coin, pool, sale)]
    assert shown == ["Waffle (token)", "Wrapped coin (token)", "pool (contract)", "token sale (contract)"]
    typed = {
        "waffle": waffle,
        "WAF": waffle,
        "wrapped coin": coin,
        "pool": pool,
        "token_sale": sale,
        "token sale": sale,
    }
    assert {text: enter(holders, text) for text in typed} == typed
    assert enter(holders, f"WAF@{holders.write(copied)[-4:]}") == copied
    with pytest.raises(InvalidInput, match=r"allowed: Waffle \(token\)"):
        holders.contracts.find("WAF", is_whole=True)


def test_a_namesake_makes_a_name_ambiguous_from_its_block_on():
    payer = Payer()
    before_us = payer.simulation.now_us
    first = deploy_token(payer, "Waffle")
    between_us = payer.simulation.now_us
    second = deploy_token(payer, "Waffle")
    holders = get_names(payer)
    for text in "Waffle", "WAF", "Waffle (token)":
        with pytest.raises(InvalidInput) as refusal:
            enter(holders, text)
        assert f"{holders.describe(first)} or {holders.describe(second)}" in str(refusal.value)
    assert holders.name_contract(first, 9) == f"Waf…@{holders.write(first)[-4:]}"
    assert enter(get_names(payer, between_us), "Waffle") == first
    assert get_names(payer, between_us).name_contract(second) == ""
    assert get_names(payer, before_us).find_argument("Waffle") is None


def test_names_follow_the_chain_when_a_block_is_replaced_at_its_height(monkeypatch):
    payer = Payer()
    token = deploy_token(payer, "Waffle")
    assert get_names(payer).name_contract(token) == "Waffle (token)"
    head = payer.world.get_canonical()
    before = get_canonical(payer.world, 0)
    rival = SimpleNamespace(hash=before.hash, height=head.height)  # a block of the same height without the contract
    monkeypatch.setattr(names_module, "get_canonical", lambda *_: rival)
    assert get_names(payer).name_contract(token) == ""


def test_tags_grow_until_they_differ(monkeypatch):
    monkeypatch.setattr(names_module, "TAG_LETTERS", 1)
    payer = Payer()
    tokens = []
    while len({encode_address(token)[-1] for token in tokens}) == len(tokens):
        tokens.append(deploy_token(payer, "Waffle"))
    holders = get_names(payer)
    assert [enter(holders, holders.describe(token)) for token in tokens] == tokens


def test_a_honeypot_is_named_and_found_like_any_token():
    payer = Payer()
    stranger = add_stranger(payer)
    honeypot = deploy(stranger, "honeypot_token", "Moon", "MOON", 1000)
    deploy_token(stranger, "Star")
    holders = get_names(payer)
    assert holders.describe(honeypot) == f"Moon@{holders.write(honeypot)[-4:]} (token)"
    assert holders.search_contracts("honeypot") == []
    assert holders.find_argument("honeypot_token") is None
    assert holders.find_argument("token") is None


def test_what_a_factory_makes_has_a_tag_in_the_notation_of_the_run():
    payer = Payer("proof-of-work", "ledger.is_for_tests=true")
    initcode = build_create(load_artifact("token"), ("Waffle", "WAF", 2, 1000)).code
    size = len(initcode).to_bytes(2)
    factory = b"\x61" + size + bytes.fromhex("600e5f39") + b"\x61" + size + bytes.fromhex("5f5ff000")  # copy, CREATE
    payer.include(payer.send(Create(0, factory + initcode), gas=3_000_000))
    holders = get_names(payer)
    [name] = holders.contracts.list_all()
    assert str(name) == f"Waffle@{name.address.hex()[-4:]} (token)"
    assert enter(holders, str(name)) == name.address


def test_the_names_do_not_keep_a_run_alive():
    payer = Payer()
    token = deploy_token(payer, "Waffle")
    assert get_names(payer).describe(token) == "Waffle (token)"
    world = ref(payer.world)
    del payer
    gc.collect()
    assert world() is None
