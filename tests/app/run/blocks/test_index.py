"""The run's index, checked against direct searches, now and at past moments, forks included."""

from pathlib import Path
from typing import Any

import pytest

from app.run.blocks.heads import get_canonical
from app.run.blocks.index import PrefixIndex, find_stale_blocks, get_index
from app.views.explorer.lists import rank_accounts
from chain.crypto.hashing import digest
from chain.ledger.state import State
from chain.scenario import build, load_scenario
from chain.simulation.commands import Partition
from chain.units import MINUTE, TimeUs

ROOT = Path(__file__).resolve().parents[4]
FRACTIONS = (0, 3, 7, 10)


@pytest.fixture(scope="module")
def world() -> Any:
    text = (ROOT / "chain" / "scenarios" / "classroom.toml").read_text(encoding="utf-8")
    simulation = build(load_scenario(text.replace("grind_hashes = 1024", "grind_hashes = 0"), "classroom"), 11)
    simulation.submit(Partition(((0, 1, 2, 3, 4),)))
    simulation.run_until(TimeUs(12 * MINUTE))
    return simulation.world


def get_moments(world: Any) -> list[TimeUs]:
    return [TimeUs(world.now_us * part // 10) for part in FRACTIONS]


def test_earnings_count_only_canonical_blocks(world: Any) -> None:
    index = get_index(world)
    for at_us in get_moments(world):
        head = get_canonical(world, at_us)
        for address in world.setup.proposers:
            kept = [
                record
                for record in index.get_branch(head)[1 : head.height + 1]
                if record.block.header.proposer == address
            ]
            executions = [world.ledger.execution(record.hash) for record in kept]
            expected = len(kept), sum(execution.subsidy + execution.tips for execution in executions)
            assert index.get_earnings(address, head) == expected


def test_stale_blocks_are_those_off_the_branch(world: Any) -> None:
    index = get_index(world)
    for at_us in get_moments(world):
        head = get_canonical(world, at_us)
        published = world.tree.records[: world.tree.count_published(at_us)]
        assert find_stale_blocks(index, head, at_us) == [
            record for record in published if not index.is_on_branch(record, head)
        ]
    assert find_stale_blocks(index, get_canonical(world, world.now_us), world.now_us), "halves apart must fork"


def test_finds_the_transactions_that_involve_an_account(world: Any) -> None:
    index = get_index(world)
    for at_us in get_moments(world):
        for address in [*index.payments][:20]:
            expected = [
                record
                for record in world.transactions.records
                if record.submitted_us <= at_us
                and address in (record.signed.sender, record.signed.transaction.action.recipient)
            ]
            assert index.get_payments(address, at_us) == expected


def test_finds_every_hash_by_prefix_or_suffix(world: Any) -> None:
    index = get_index(world)
    for record in world.transactions.records[::17]:
        digits = record.id.hex()
        for begin, end in ((digits[:6], ""), ("", digits[-5:]), (digits[:2], digits[-2:]), (digits, "")):
            assert record.id in index.transaction_hashes.iter_with(begin, end)


@pytest.mark.parametrize(
    ("begin", "end"), [("ab", ""), ("abc", ""), ("", "abc"), ("ab", "f"), ("a", "ff"), ("", "ff"), ("1234567", "")]
)
def test_prefix_search_matches_a_linear_scan(begin: str, end: str) -> None:
    index = PrefixIndex()
    hashes = [digest("test", n.to_bytes(4)) for n in range(5000)]
    for block_hash in hashes:
        index.add(block_hash)
    expected = {
        block_hash for block_hash in hashes if block_hash.hex().startswith(begin) and block_hash.hex().endswith(end)
    }
    assert set(index.iter_with(begin, end)) == expected


def test_the_rich_list_reflects_the_given_time(world: Any) -> None:
    for at_us in [*get_moments(world), TimeUs(0), world.now_us]:
        state: State = world.ledger.state(get_canonical(world, at_us).hash)
        ranked = rank_accounts(world, state)
        assert dict(ranked).keys() == {account.balance for _, account in state.iterate_accounts() if account.balance}
        assert ranked == sorted(ranked, key=lambda entry: (-entry[0], entry[1]))
        assert sum(balance for balance, _ in ranked) == state.compute_total_balance()
