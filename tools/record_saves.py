"""Record the shipped runs in saves/ from their scripts.

    python tools/record_saves.py

Every run in saves/ is also a golden test (tests/test_shipped_saves.py). Runs of earlier rules versions are kept, to
show that old runs still verify. Only their texts are updated. Runs of the current version are recorded again, as
its rules can change until release. tests/app/timeline/test_recorded_captions.py checks every caption against its run.
To add a run, add an entry to RUNS.
"""

from collections.abc import Callable
from importlib.resources import files
from pathlib import Path

import msgspec

from app.base.storage.saves import Saves
from app.run.attacks import NETWORK_ATTACKS
from app.run.faults import parse_fault
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.replay import Bookmark, record
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation import commands as c
from chain.simulation.commands import Command
from chain.simulation.double_spend_attack import get_people
from chain.simulation.simulation import Simulation
from chain.units import COIN, parse_span

SAVES = Path(__file__).resolve().parents[1] / "saves"
Plan = Callable[[Simulation], list[Command]]
Script = list[tuple[str, Command | Plan]]
Marks = list[tuple[str, str]]

VISITOR = bytes.fromhex("c0ffee") + bytes(17)

RUNS: dict[str, tuple[str, int, str, Script, Marks]] = {
    "split-and-heal": (
        "classroom",
        11,
        "25m",
        [
            ("2m", c.RequestCoins(0, VISITOR, 25 * COIN)),
            ("5m", c.Partition(((0, 1, 2, 3, 4),))),
            ("12m", c.Heal()),
            ("15m", c.StopNode(7)),
            ("16m30s", c.SetLag(3, 2_000_000)),
            ("18m", c.StartNode(7)),
            ("20m", c.MineBlock(2)),
        ],
        [
            ("5m", "Five nodes lose contact with the other seven. Each group builds a chain of its own."),
            ("12m2s", "They meet again. The chain with more work stays, and the blocks of the other one are undone."),
            ("15m", "n07 is switched off. The others don't need it."),
        ],
    ),
    "two-continents": (
        "two-continents",
        3,
        "30m",
        [("15m", c.CutLink(0, 5)), ("20m", c.OpenLink(0, 5))],
        [
            ("30s", "A slow cable joins Europe and Asia. Miners often haven't heard of the other side's newest block."),
            ("15m", "The cable breaks. Each continent goes on alone."),
            ("20m5s", "The cable is mended, and one continent loses its blocks."),
        ],
    ),
    "three-traitors": (
        "traitors",
        5,
        "12m",
        [("5m", c.StopNode(1)), ("7m", c.StartNode(1)), ("8m", c.TurnByzantine(7, "honest"))],
        [
            ("1m", "n03 begins to sign everything twice. That can be proved, so it will be slashed."),
            ("2m", "n07 begins to publish its blocks late, so most of them become stale."),
            ("3m", "n10 begins to forge blocks. Its neighbours check them, and reject every one."),
        ],
    ),
    "a-token-is-born": (
        "token-launch",
        4,
        "30m",
        [("4m", c.RequestCoins(0, VISITOR, 25 * COIN)), ("10m", c.StopNode(5)), ("14m", c.StartNode(5))],
        [
            ("30s", "A founder sells a new token at a fixed price."),
            ("20m", "The sale is over: buyers claim their tokens, and begin to trade them."),
        ],
    ),
    "private-and-anchored": (
        "classroom-hybrid",
        2,
        "20m",
        [("6m", c.StopNode(1)), ("9m", c.StartNode(1))],
        [
            ("30s", "Seven companies keep a chain that only they can extend. They will anchor it in a public chain."),
            ("6m", "One company goes offline. The others go on signing."),
        ],
    ),
}


def attack(name: str, *, is_defended: bool = False) -> Plan:
    """Return a plan that starts an attack."""
    return lambda simulation: ATTACKS[name].build(simulation.world, is_defended)


def pay(simulation: Simulation) -> list[Command]:
    """Let Omar pay Ines."""
    world = simulation.world
    omar, ines, *_ = get_people(world)
    payment = world.sign_action(omar, 0, Transfer(ines.address, 25 * COIN, "for the concert"), 100, 8)
    return [c.SubmitTransaction(0, encode_transaction(payment))]


ATTACKS = {attack.name: attack for attack in NETWORK_ATTACKS}
SMALL = ("consensus.grind_hashes=16", "view.speed=5")
STORIES: dict[str, tuple[str, str, int, str, Script, Marks, tuple[str, ...]]] = {
    "first-payment": (
        "Omar pays Ines. The payment reaches all nodes, gets into a block, and collects six confirmations.",
        "classroom", 2, "2m30s", [("30s", pay)],
        [
            ("5s", "Twelve nodes keep the same list of payments. Nobody is in charge."),
            ("30s", "Omar signs a payment to Ines and hands it to one node, which passes it on."),
            ("36s", "A miner has put the payment into block 1. Every block on top makes it safer."),
            ("1m56s", "With six confirmations, the payment counts as final. Ines can hand over the tickets."),
        ], SMALL,
    ),
    "a-fork": (
        "Two miners find a block at the same time. The next block decides which one stays.",
        "classroom", 7, "2m", [("60s", lambda _: [c.MineBlock(3), c.MineBlock(8)])],
        [
            ("20s", "Miners race for the next block. Usually one of them is first."),
            ("60s", "n03 and n08 both found a block 12. Some nodes follow one, some the other."),
            ("70.8s", "The next block decides: it builds on n03's block 12, so n08's is stale."),
            ("90s", "No payment is lost with a stale block: it is in the other branch, or waits for a later block."),
        ], SMALL,
    ),
    "cut-in-half": (
        "A cable breaks, and each half of the network builds its own chain, until the halves meet again.",
        "classroom", 5, "6m", [("1m", parse_fault("partition half for 3m"))],
        [
            ("20s", "All nodes agree on one chain."),
            ("1m30s", "Both halves go on, but neither hears the other: two histories."),
            ("4m2s", "They meet again. The chain with more work stays, and the blocks of the other one are undone."),
        ], SMALL,
    ),
    "payment-taken-back": (
        "A miner with most of the computing power buys something, gets it, and takes the payment back.",
        "classroom", 3, "2m30s", [("30s", attack("double-spend"))],
        [
            ("5s", "Ines is about to rent more hash rate than all the other miners have. Watch what she does with it."),
            ("1m40.5s", "Kenji sees six confirmations and hands over the goods. But Ines has a longer chain."),
            ("1m41s", "Kenji has handed over the goods. Now all follow Ines's longer chain, and his coins are gone."),
        ], SMALL,
    ),
    "selfish-miner": (
        "A pool keeps its blocks secret, makes others waste their work, and earns more than its share.",
        "classroom", 3, "40m", [("30s", attack("selfish-mining"))],
        [
            ("5s", "Honest miners show a block at once. What if one of them doesn't?"),
            ("39m", "The pool has 42 % of the computing power, and has earned more than 42 % of the rewards."),
        ],
        ("consensus.grind_hashes=16", "view.speed=50"),
    ),
    "slashed": (
        "A validator signs two blocks where it may sign one. The others prove it, and it loses stake.",
        "classroom-pos", 3, "4m", [("1m", attack("equivocation"))],
        [
            ("10s", "There is no mining here: validators deposit coins, and one is drawn for each block."),
            ("90s", "The others have proved that n00 contradicted itself. It is slashed, and must leave."),
            ("2m", "So far, n00 has paid only a small penalty. The main one comes later: about 8 of its 32 coins."),
        ], ("view.speed=5",),
    ),
    "censored": (
        "Nine of twelve validators leave all payments out. The other three still let them in, but people wait.",
        "classroom-pos", 3, "5m", [("1m", attack("censorship"))],
        [
            ("10s", "Whoever makes a block decides which payments are in it."),
            ("4m", "Payments still get through, because the cartel builds on the honest validators' blocks."),
        ], ("view.speed=10",),
    ),
    "half-the-miners-leave": (
        "Half of the miners switch off. Blocks come at half the speed until the difficulty has adapted.",
        "classroom", 3, "30m", [("5m", parse_fault("stop half"))],
        [
            ("30s", "Twelve miners find a block about every ten seconds."),
            ("7m", "With less hash rate and the same difficulty, blocks take longer."),
            ("28m", "The difficulty has fallen, so blocks come faster again."),
        ], ("consensus.grind_hashes=16", "view.speed=20"),
    ),
    "a-rush": (
        "Everybody wants to pay at once. Blocks are full, so payments queue, and the base fee rises.",
        "classroom", 3, "8m", [("1m", parse_fault("traffic 8/s for 4m"))],
        [
            ("20s", "There is room for every payment, so the base fee is low."),
            ("2m30s", "Blocks are full, so payments have to wait, and the base fee rises. Press 4 to see the queue."),
            ("7m", "The rush is over, but the base fee stays high. Only blocks that are less than half full lower it."),
        ], ("consensus.grind_hashes=16", "view.speed=10"),
    ),
    "a-bug-and-its-fix": (
        "A thief drains a bank through a mistake in its contract. The repaired bank holds.",
        "attack-reentrancy", 1, "16m30s", [],
        [
            ("20s", "A contract is a program that holds coins. This bank has a mistake."),
            ("10m3s", "The bank is robbed: it pays again before it has updated the balance. Press a to see how."),
            ("15m1s", "The repaired bank updates the balance before it pays, so the same attack fails."),
        ], ("view.speed=20",),
    ),
    "a-liquidation": (
        "People borrow dollars against their coins. The coin falls, and a stranger repays a loan to take its coins.",
        "lending-market", 4, "12m20s", [],
        [
            ("1m", "People lock coins in a contract, and borrow dollars against them. Nobody asks who they are."),
            ("9m30s", "Borrower 4 borrows almost as much as the contract allows. What if the coin falls?"),
            ("11m", "The coin falls, and borrower 4's loan is no longer safe. Anyone may now repay it."),
            ("11m40s", "A liquidator has repaid half of the loan, and taken coins worth 8 % more. No court was asked."),
        ], ("view.speed=7",),
    ),
    "a-recall": (
        "Grain goes from farms through mills and bakeries to shops. A recall finds all that one batch went into.",
        "supply-chain", 9, "8m40s", [],
        [
            ("10s", "Farms, mills, bakeries and shops enter every batch of grain in one register."),
            ("3m", "Each mix and each split names the batches that it came from."),
            ("7m6s", "The authority recalls a mouldy batch. The register shows at once what it went into."),
            ("7m38s", "Shops have withdrawn what was still on sale. But the chain knows only what people enter."),
        ], ("view.speed=5",),
    ),
    "rewritten-and-exposed": (
        "Seven companies mine a private chain. One of them rewrites it, and the anchors in a public chain prove it.",
        "classroom-hybrid", 2, "5m",
        [("90s", attack("double-spend", is_defended=True))],
        [
            ("5s", "Seven companies keep a private chain. They will anchor the hashes of its blocks in a public one."),
            ("90s", "Omar pays Ines. But his company has most of the computing power, and mines in secret."),
            ("3m11s", "The public chain now holds the hashes of blocks 20 and 25, which came after the payment."),
            ("3m59s", "Omar shows his longer chain, and all members follow it. The payment is gone."),
            ("4m25s", "Blocks 20 and 25 no longer match their anchors. That proves the change, but doesn't undo it."),
        ], ("consensus.protocol=proof-of-work", "consensus.grind_hashes=16", "view.speed=4"),
    ),
}  # fmt: skip
"""Runs with a story: description, scenario, seed, end, script, captions, settings."""


def record_run(scenario: str, seed: int, until: str, script: Script, settings: tuple[str, ...] = ()) -> Simulation:
    """Run a scenario with commands at their times."""
    text = (files("chain") / f"scenarios/{scenario}.toml").read_text(encoding="utf-8")
    simulation = build(apply_settings(load_scenario(text, scenario), settings), seed)
    for at, planned in script:
        simulation.run_until(parse_span(at))
        for command in planned(simulation) if callable(planned) else [planned]:
            simulation.submit(command)
    simulation.run_until(parse_span(until))
    return simulation


def main() -> None:
    """Record all runs except those of earlier rules versions."""
    saves = Saves(SAVES, SAVES, print)
    versions = {entry.name: entry.summary["rules_version"] for entry in saves.get_entries()}
    stories = {
        name: (scenario, seed, until, script, marks, (f"description='''{about}'''", *settings))
        for name, (about, scenario, seed, until, script, marks, settings) in STORIES.items()
    }
    for name, (scenario, seed, until, script, marks, *settings) in (RUNS | stories).items():
        bookmarks = tuple(Bookmark(parse_span(at), title) for at, title in marks)
        if versions.get(name, RULES_VERSION) != RULES_VERSION:
            document = saves.read(name) | {"bookmarks": msgspec.to_builtins(bookmarks)}
            if name in STORIES:
                document["scenario"]["description"] = STORIES[name][0]
            saves.write(name, document, overwrite=True)
            print(f"{name}: kept, rules version {versions[name]}")
            continue
        simulation = record_run(scenario, seed, until, script, *settings)
        saves.write(name, record(simulation, bookmarks), overwrite=True)
        print(f"{name}: {len(simulation.history.records)} events, digest {simulation.compute_digest()}")


if __name__ == "__main__":
    main()
