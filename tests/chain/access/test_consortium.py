"""The scenario tables [access] and [public]: allowed values and their effects."""

from collections.abc import Callable
from importlib.resources import files

import pytest

from chain.access import Right
from chain.consortium import build_members
from chain.errors import InvalidScenario
from chain.scenario import Scenario, apply_settings, convert_scenario, get_public_scenario, load_scenario, to_table
from chain.simulation.simulation import Simulation
from chain.wallet.address import encode_address

Start = Callable[..., Simulation]


def load(*settings: str, name: str = "quiet") -> Scenario:
    text = (files("chain") / f"scenarios/{name}.toml").read_text(encoding="utf-8")
    return apply_settings(load_scenario(text, name), settings)


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        (["kind=secret"], "access.kind can't be 'secret'. Choose hybrid, private or public"),
        (["join=[0]"], "access.join: This list can only be used if access.kind is private or hybrid"),
        (["kind=private", "join=[0, 6]"], "access.join[1]: There is no node 6. The nodes are numbered from 0 to 5"),
        (["kind=private", "join=[0, 1]", "read=[0, 2]"], "access.read must be among the nodes of access.join"),
        (["kind=private", "read=[0]", "propose=[1]"], "access.propose must be among the nodes of access.read"),
        (["kind=private", "propose=[]"], "access.propose: List at least one node"),
        (["kind=private", "send=['n06']"], "access.send[0] must be n00 to n05, not 'n06'"),
        (["kind=private", "send=['faucet', 'cr1qx']"], "access.send[1] must be 'people', 'members'"),
        (["kind=private", "anchor_every=0"], "access.anchor_every must be a whole number"),
        (["sort=private"], "access.sort is not a known key. Choose kind, join"),
    ],
)  # fmt: skip
def test_rejects_invalid_lists_with_key_and_value(settings: list[str], words: str) -> None:
    with pytest.raises(InvalidScenario) as caught:
        load(*(f"access.{setting}" for setting in settings))
    assert str(caught.value).startswith(words)


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        (["public.network.nodes=4"], "The table [public] can only be used if"),
        (["access.kind=hybrid", "public.network.nodes=0"], "public.network.nodes must be between 1 and"),
        (["access.kind=hybrid", "public.access.kind=private"], "public.access.kind must be public, not 'private'"),
        (["access.kind=hybrid", "public.ledger.chain_id=1"], "public.ledger.chain_id must be a number other than"),
        (["access.kind=hybrid", "public.consensus.protocol=magic"], "public.consensus.protocol can't be 'magic'"),
    ],
)  # fmt: skip
def test_the_public_chain_is_a_scenario_of_its_own(settings: list[str], words: str) -> None:
    with pytest.raises(InvalidScenario) as caught:
        load(*settings)
    assert str(caught.value).startswith(words)


def test_the_public_chain_has_defaults_and_any_protocol() -> None:
    plain = get_public_scenario(load("access.kind=hybrid"))
    assert (plain.consensus["protocol"], plain.network.nodes) == ("proof-of-work", 8)
    other = get_public_scenario(load("access.kind=hybrid", "public.consensus.protocol=tendermint"))
    assert (other.consensus["protocol"], other.consensus["interval"]) == ("tendermint", "10s")


def test_an_omitted_list_allows_everyone(start: Start) -> None:
    world = start("classroom", "access.kind=private").world
    for right in (Right.JOIN, Right.READ, Right.PROPOSE):
        assert world.access.get_allowed(right, 0) == tuple(range(12))
    assert len(world.access.get_allowed(Right.SEND, 0)) == 24 + 12 + 1  # people, members, the faucet
    shorter = start("classroom", "access.kind=private", "access.join=[0, 1, 2]").world
    assert shorter.access.get_allowed(Right.PROPOSE, 0) == (0, 1, 2)


def test_senders_are_named_by_group_by_node_or_by_address(start: Start) -> None:
    address = encode_address(bytes(range(20)))  # type: ignore[arg-type]
    world = start("classroom", "access.kind=private", f"access.send=['n03', 'faucet', '{address}']").world
    member = build_members(5, 12)[3].address
    allowed = world.access.get_allowed(Right.SEND, 0)
    assert len(allowed) == 2 + 1 + 1 + 1  # the people of ranks 3 and 15, the member, the faucet, the address
    assert {member, world.faucet.address, bytes(range(20))} <= set(allowed)
    assert world.access.residents[3][-1] == member


@pytest.mark.parametrize("name", ["classroom-private", "classroom-hybrid"])
def test_a_shipped_scenario_round_trips_through_serialization(name: str) -> None:
    scenario = load(name=name)
    assert convert_scenario(to_table(scenario)) == scenario
