"""The first edition's goals about fees, coins and contracts. app/course/goals.py defines what a goal is."""

from collections import Counter
from collections.abc import Callable, Mapping
from itertools import accumulate, islice, takewhile
from typing import Final

from app.base.formatting import format_amount, format_count, plural
from app.course.payment_goal import iter_own
from chain.contracts.library import load_artifact
from chain.ledger.multisig import Policy
from chain.simulation.world import World
from chain.units import TimeUs


def _describe_fees(world: World, since_us: TimeUs, at_us: TimeUs, percent: int = 200) -> str:
    before, now = (world.get_canonical(time_us).block.header.base_fee_per_gas for time_us in (since_us, at_us))
    if percent < 100:  # fees may keep rising at first
        recent = takewhile(
            lambda record: record.published_us > since_us, world.tree.iter_branch(world.get_canonical(at_us))
        )
        before = max([before, *(record.block.header.base_fee_per_gas for record in recent)])
    has_come = now * 100 >= before * percent if percent > 100 else now * 100 <= before * percent
    return f"A place in a block costs {100 * now // before} % of what it did before." if has_come else ""


def _describe_shared(world: World, since_us: TimeUs, at_us: TimeUs) -> str:
    for record, block in iter_own(world, since_us, at_us):
        policy = record.signed.transaction.authority
        parts = record.signed.signature
        if isinstance(policy, Policy) and policy.threshold > 1 and not isinstance(parts, bytes):
            keys = " and ".join(str(index + 1) for index, _ in parts)
            return f"Keys {keys} of {len(policy.public_keys)} have signed, and the payment is in block {block.height}."
    return ""


# Contracts -------------------------------------------------------------------------------------------------------


def _describe_contract(
    world: World,
    since_us: TimeUs,
    at_us: TimeUs,
    name: str = "token",
    function: str = "",
    fails: int = 0,
    *,
    node: int | None = None,
) -> str:
    artifact = load_artifact(name)
    # The step's button deploys the run's version of a contract, and the Contracts screen the present one.
    initcodes = (load_artifact(name, world.setup.rules_version).bytecode, artifact.bytecode)
    wanted = artifact.abi.get_function(function).selector if function else initcodes
    for record, block in iter_own(world, since_us, at_us, node=node):
        data = record.signed.transaction.data
        receipt = next(receipt for receipt in world.ledger.receipts(block.hash) if receipt.transaction == record.id)
        if not data.startswith(wanted) or receipt.is_success == bool(fails):
            continue
        what = f"Your call of {function}" if function else "Your contract"
        if fails:
            return f"{what} is in block {block.height}, but it failed: {artifact.abi.explain_revert(receipt.output)}."
        assert block.parent is not None
        sender = record.signed.sender
        states = (world.ledger.state(record.hash) for record in (block.parent, block))
        before, after = (state.get_account(sender).balance for state in states)
        fee = format_amount(receipt.gas_used * (receipt.base_fee_per_gas + receipt.tip_per_gas), world.setup.ledger, 3)
        gain = f" You have {format_amount(after - before, world.setup.ledger, 2)} coins more." if after > before else ""
        return f"{what} is in block {block.height}. Its {format_count(receipt.gas_used)} gas cost {fee} coins.{gain}"
    return ""


# Miners ----------------------------------------------------------------------------------------------------------


def _describe_subsidy(world: World, _: TimeUs, at_us: TimeUs, halvings: int = 3) -> str:
    height = world.get_canonical(at_us).height
    parameters = world.setup.ledger
    first, now = (format_amount(parameters.compute_subsidy(number), world.setup.ledger) for number in (1, height))
    is_late = height // parameters.halving_interval_blocks >= halvings
    return f"Block 1 made {first} new coins, block {height} only {now}." if is_late else ""


def _describe_income(world: World, since_us: TimeUs, at_us: TimeUs, percent: int = 300, blocks: int = 10) -> str:
    earned = []
    for head in map(world.get_canonical, (since_us, at_us)):
        paid = [world.ledger.execution(record.hash) for record in islice(world.tree.iter_branch(head), blocks)]
        earned.append(sum(execution.tips + execution.subsidy for execution in paid))
    before, now = (format_amount(amount, world.setup.ledger, 3) for amount in earned)
    text = f"The last {blocks} blocks paid their miners {now} coins; {before} when the step began."
    return text if 100 * earned[1] >= percent * earned[0] else ""


def _describe_power(
    world: World, since_us: TimeUs, at_us: TimeUs, least: int = 1, most: int = 1, blocks: int = 20
) -> str:
    last = [*islice(world.tree.iter_branch(world.get_canonical(at_us)), blocks)]
    made = accumulate(count for _, count in Counter(record.origin for record in last).most_common())
    few = next(rank for rank, count in enumerate(made, 1) if 2 * count > len(last))
    text = f"Of the last {blocks} blocks, {plural(few, 'miner')} made more than half."
    return text if least <= few <= most and last[-1].published_us > since_us else ""


LEDGER_GOALS: Final[Mapping[str, Callable[..., str]]] = {
    "fees": _describe_fees,
    "shared": _describe_shared,
    "contract": _describe_contract,
    "subsidy": _describe_subsidy,
    "income": _describe_income,
    "power": _describe_power,
}
