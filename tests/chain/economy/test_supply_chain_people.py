"""A supply chain: nothing appears or vanishes, and batches can be traced and recalled completely."""

import pytest

from chain.contracts.provenance import find_recall, get_descendants, get_lineage, replay_batches
from chain.economy.applications.supply_chain import FARMS, FIRST_SHOP


@pytest.fixture(scope="module")
def grain(play):
    return play("supply_chain", 9, people=14, rate_per_s=0.5)


@pytest.fixture(scope="module")
def batches(grain):
    return replay_batches(
        (event.time_s * 10**6, event.name, event.values) for event in grain.list_events("supply_chain")
    )


def test_shops_sell_and_the_authority_recalls_within_the_first_minutes(grain):
    sold = [
        event for event in grain.list_events("supply_chain", "Retired") if grain.name(event.sender).startswith("shop")
    ]
    assert len(sold) > 5
    assert len(grain.list_events("supply_chain", "Recalled")) == 1


def test_all_produced_goods_are_live_or_retired(batches):
    made = sum(batch.quantity for batch in batches.values() if not batch.parents)
    ended = sum(batch.quantity for batch in batches.values() if batch.is_live or batch.is_retired)
    assert made == ended > 0
    for batch in batches.values():
        children = [child for child in batches.values() if batch.number in child.parents]
        assert batch.is_used == bool(children)
        if len(children) > 1:
            assert sum(child.quantity for child in children) == batch.quantity


def test_every_batch_has_an_unbroken_provenance(grain, batches):
    farms = {grain.application.signers[farm].address for farm in FARMS}
    shops = {signer.address for signer in grain.application.signers[FIRST_SHOP:]}
    reached_shops = [batch for batch in batches.values() if batch.holder in shops]
    assert len(reached_shops) > 5
    for batch in batches.values():
        way = [batches[n] for n in get_lineage(batches, batch.number)]
        assert all(step.maker in farms for step in way if not step.parents)
        assert any(not step.parents for step in way)
        for step in way:  # only the owner can split or mix a batch
            assert all(batches[parent].holder == step.maker for parent in step.parents)
            givers = [step.maker, *(hand.receiver for hand in step.hand_overs)]
            assert [hand.giver for hand in step.hand_overs] == givers[:-1]


def test_events_and_contract_agree(grain, batches):
    view = grain.build_view()
    assert view.read("supply_chain", "batch_count") == len(batches)
    for number in list(batches)[::5]:
        assert sorted(view.read("supply_chain", "get_lineage", number)) == list(get_lineage(batches, number))
        assert view.read("supply_chain", "is_recalled", number) == (find_recall(batches, number) is not None)


def test_a_recall_removes_all_affected_batches(grain, batches):
    recalled = grain.list_events("supply_chain", "Recalled")[0]
    reached = get_descendants(batches, recalled.values["batch"])
    assert len(reached) > 3
    assert not any(batches[number].is_live for number in reached)
    for handover in grain.list_events("supply_chain", "Handed"):
        assert handover.values["batch"] not in reached or handover.time_s <= recalled.time_s


def test_few_calls_fail(grain):
    assert len(grain.list_failures()) <= 3
