"""What becomes of announced blocks in transit when a lag ends or nodes stop."""

import pytest
from msgspec import convert

from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.scenario import build, convert_scenario
from chain.units import NEVER, SECOND


@pytest.mark.parametrize(("forgets_lag", "is_prompt"), [(True, True), (False, False)])
def test_a_backlog_of_blocks_ends_with_the_lag(forgets_lag: bool, is_prompt: bool) -> None:
    shape = {"nodes": 2, "topology": "complete", "relay": "announce", "delay_model": "constant"}
    network = Network(convert(shape, NetworkParameters), 1, forgets_lag=forgets_lag)
    network.set_lag(0, nodes=[1], extra_us=40 * SECOND)
    spreads = {
        bytes([number]): network.publish(bytes([number]), 0, 2 * number * SECOND, 1000, "block") for number in range(9)
    }
    healed_us = 170 * SECOND
    arrived = {key: spread.arrival_us(1) for key, spread in spreads.items() if spread.arrival_us(1) <= healed_us}
    spreads |= {spread.key: spread for spread in network.set_lag(healed_us, nodes=[1])}
    assert {key: spreads[key].arrival_us(1) for key in arrived} == arrived
    assert (max(spread.arrival_us(1) for spread in spreads.values()) <= healed_us + 81 * SECOND) == is_prompt


@pytest.mark.parametrize(("rules_version", "is_lost"), [(7, True), (6, False)])
def test_a_block_on_a_new_link_is_lost_if_both_ends_stop(rules_version: int, is_lost: bool) -> None:
    shape = {"nodes": 4, "topology": "explicit", "edges": [[0, 1], [1, 2], [2, 3]], "relay": "announce"}
    scenario = convert_scenario({"name": "line", "network": shape | {"degree": 2}})
    network = build(scenario, 1, rules_version=rules_version).world.network
    network.set_online(2, False, 0)
    assert network.links.new_links == ((3, 1),)
    spread = network.publish(b"block", 1, SECOND, 1000, "block")
    crash_us = spread.arrival_us(3) - 1
    changes = [changed for node in (0, 1, 3) for changed in network.set_online(node, False, crash_us)]
    assert ([spread, *changes][-1].arrival_us(3) == NEVER) == is_lost
