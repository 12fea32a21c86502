"""Record the shipped runs in saves/ from their scripts.

    python tools/record_saves.py

Every run in saves/ is also a golden test (tests/test_shipped_saves.py). Runs of earlier rules versions are kept, to
show that old runs still verify. Only their captions are updated. Runs of the current version are recorded again, as
its rules can change until release. To add a run, add it to STORIES, and its captions to CAPTIONS.
tests/app/timeline/test_recorded_captions.py checks every caption against its run and its screen, and
tools/caption_pictures.py shows them all.
"""

from collections.abc import Callable, Sequence
from importlib.resources import files
from pathlib import Path

import msgspec
from msgspec.structs import replace

from app.base.entities import Entity
from app.base.storage.saves import Saves
from app.run.attacks import NETWORK_ATTACKS
from app.run.faults.syntax import parse_fault
from app.timeline.locations import OVERVIEW, Location, put_location, write_subject
from chain.ledger.actions import Transfer
from chain.ledger.transaction import decode_transaction, encode_transaction
from chain.replay import Bookmark, record
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation import commands as c
from chain.simulation.commands import Command, CommandEntry
from chain.simulation.double_spend_attack import get_people
from chain.simulation.simulation import Simulation
from chain.units import COIN, parse_span

SAVES = Path(__file__).resolve().parents[1] / "saves"
Plan = Callable[[Simulation], list[Command]]
Script = list[tuple[str, Command | Plan]]

VISITOR = bytes.fromhex("c0ffee") + bytes(17)

RUNS: dict[str, tuple[str, int, str, Script]] = {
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
    ),
    "two-continents": ("two-continents", 3, "30m", [("15m", c.CutLink(0, 5)), ("20m", c.OpenLink(0, 5))]),
    "three-traitors": (
        "traitors",
        5,
        "12m",
        [("5m", c.StopNode(1)), ("7m", c.StartNode(1)), ("8m", c.TurnByzantine(7, "honest"))],
    ),
    "a-token-is-born": (
        "token-launch",
        4,
        "30m",
        [("4m", c.RequestCoins(0, VISITOR, 25 * COIN)), ("10m", c.StopNode(5)), ("14m", c.StartNode(5))],
    ),
    "private-and-anchored": ("classroom-hybrid", 2, "20m", [("6m", c.StopNode(1)), ("9m", c.StartNode(1))]),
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
STORIES: dict[str, tuple[str, str, int, str, Script, tuple[str, ...]]] = {
    "first-payment": (
        "Omar pays Ines. The payment reaches all nodes, gets into a block, and collects six confirmations.",
        "classroom", 2, "2m30s", [("30s", pay)], SMALL,
    ),
    "a-fork": (
        "Two miners find a block at the same time. The next block decides which one stays.",
        "classroom", 7, "2m", [("60s", lambda _: [c.MineBlock(3), c.MineBlock(8)])], SMALL,
    ),
    "cut-in-half": (
        "A cable breaks, and each half of the network builds its own chain, until the halves meet again.",
        "classroom", 5, "6m", [("1m", parse_fault("partition half for 3m"))], SMALL,
    ),
    "payment-taken-back": (
        "A miner with most of the computing power buys something, gets it, and takes the payment back.",
        "classroom", 3, "2m30s", [("30s", attack("double-spend"))], SMALL,
    ),
    "selfish-miner": (
        "A pool keeps its blocks secret, makes others waste their work, and earns more than its share.",
        "classroom", 3, "40m", [("30s", attack("selfish-mining"))], ("consensus.grind_hashes=16", "view.speed=50"),
    ),
    "slashed": (
        "A validator signs two different blocks for the same turn. The others prove it, and it loses stake.",
        "classroom-pos", 3, "4m", [("1m", attack("equivocation"))], ("view.speed=5",),
    ),
    "censored": (
        "Nine of twelve validators leave all payments out. The other three still let them in, but people wait.",
        "classroom-pos", 3, "5m", [("1m", attack("censorship"))], ("view.speed=10",),
    ),
    "half-the-miners-leave": (
        "Half of the miners switch off. Blocks come at half the speed until the difficulty has adapted.",
        "classroom", 3, "30m", [("5m", parse_fault("stop half"))], ("consensus.grind_hashes=16", "view.speed=20"),
    ),
    "a-rush": (
        "Everybody wants to pay at once. Blocks are full, so payments queue, and the base fee rises.",
        "classroom", 3, "8m", [("1m", parse_fault("traffic 8/s for 4m"))],
        ("consensus.grind_hashes=16", "view.speed=10"),
    ),
    "a-bug-and-its-fix": (
        "A thief drains a bank through a mistake in its contract. The repaired bank holds.",
        "attack-reentrancy", 1, "16m30s", [], ("view.speed=20",),
    ),
    "a-liquidation": (
        "People borrow dollars against their coins. The coin falls, and a stranger repays a loan to take its coins.",
        "lending-market", 4, "12m20s", [], ("view.speed=7",),
    ),
    "a-recall": (
        "Grain goes from farms through mills and bakeries to shops. A recall finds all that one batch went into.",
        "supply-chain", 9, "8m40s", [], ("view.speed=5",),
    ),
    "rewritten-and-exposed": (
        "Seven companies mine a private chain. One of them rewrites it, and the anchors in a public chain prove it.",
        "classroom-hybrid", 2, "5m",
        [("90s", attack("double-spend", is_defended=True))],
        ("consensus.protocol=proof-of-work", "consensus.grind_hashes=16", "view.speed=4"),
    ),
}  # fmt: skip
"""Runs with a story: description, scenario, seed, end, script, settings."""

MAP = Location("network", layout="map")
QUEUE = Location("mempool")
STORY = Location("contracts")
PAYMENT = Location("follow")
"""It follows the transaction of the run's first command."""
CAPTIONS: dict[str, list[tuple[str, Location, str]]] = {
    "first-payment": [
        ("5s", MAP, "12 nodes keep the same list of payments. Nobody is in charge."),
        ("30.3s", PAYMENT, "Omar has signed a payment to Ines and handed it to one node, which passes it on."),
        ("36s", PAYMENT, "A miner has put the payment into block 1. Every block on top makes it safer."),
        ("1m56s", PAYMENT, "Blocks 1 to 6 confirm the payment. It counts as final, so Ines can rely on it."),
    ],
    "a-fork": [
        ("59s", OVERVIEW, "Miners race for each block. Usually one of them is first, and there is one chain."),
        ("60.6s", OVERVIEW, "A fork: n03 and n08 have both found a block 12. Nodes follow the one they heard first."),
        ("71.5s", OVERVIEW, "Block 13 decides: it builds on n03's block 12, so n08's is stale."),
        ("90s", OVERVIEW, "No payment is lost with a stale block. Its 2 payments are also on the chain."),
    ],
    "cut-in-half": [
        ("55s", OVERVIEW, "All 12 nodes agree on one chain."),
        ("2m30s", OVERVIEW, "The network is split. Both halves go on, but neither hears the other: two chains."),
        ("4m2s", OVERVIEW, "They meet again. The chain with more work stays, and the blocks of the other are undone."),
    ],
    "split-and-heal": [
        ("7m", OVERVIEW, "5 nodes have lost contact with the other 7. Each group builds a chain of its own."),
        ("12m2s", OVERVIEW, "They meet again. The chain with more work stays, and the blocks of the other are undone."),
        ("17m", OVERVIEW, "n07 is switched off. The other 11 nodes don't need it."),
    ],
    "two-continents": [
        ("30s", MAP, "One slow cable joins n00 in Europe to n05 in Asia. A block takes seconds to cross it."),
        ("1m53.5s", OVERVIEW, "n06 hadn't heard of n03's block 12, and has found its own. Europe and Asia disagree."),
        ("15m0.1s", MAP, "Later, the cable between n00 and n05 breaks."),
        ("18m", OVERVIEW, "Europe and Asia go on alone, each with a chain of its own."),
        ("20m8s", OVERVIEW, "The cable is mended. The longer chain wins, and the blocks from Asia are undone."),
    ],
    "half-the-miners-leave": [
        ("4m50s", OVERVIEW, "12 miners find a block about every 10 seconds."),
        ("7m", OVERVIEW, "6 miners are off. The difficulty is still the same, so a block takes twice as long."),
        ("29m50s", OVERVIEW, "The difficulty has fallen, so the same 6 miners find blocks faster again."),
    ],
    "a-rush": [
        ("20s", QUEUE, "The next block has room for every payment, even with the lowest tip."),
        ("2m30s", QUEUE, "Now everybody wants to pay. The next block is full, and most payments are left out."),
        ("4m", OVERVIEW, "Each full block raises the base fee, which every payment has to pay."),
        ("7m", OVERVIEW, "The rush is over, but the base fee stays high. Only blocks under half full lower it."),
    ],
    "payment-taken-back": [
        ("31s", OVERVIEW, "Ines rents 60 % of the computing power, and pays Kenji. He waits for 6 confirmations."),
        ("1m5s", OVERVIEW, "The payment is in block 7. But Ines is mining a secret chain without it."),
        ("1m40.5s", OVERVIEW, "Kenji sees 6 confirmations, and delivers the goods. But Ines's secret chain is longer."),
        ("1m42s", OVERVIEW, "Ines publishes her chain, and all follow it. The payment is gone, and Kenji is robbed."),
    ],
    "selfish-miner": [
        ("25s", OVERVIEW, "Honest miners show each block at once. What if one of them doesn't?"),
        ("3m20s", OVERVIEW, "n01 keeps its blocks secret. The others go on with a chain that is already beaten."),
        ("3m29s", OVERVIEW, "When they have nearly caught up, n01 shows its chain. 7 of their blocks are undone."),
        ("39m15s", OVERVIEW, "So n01, with 42 % of the computing power, has earned 55 % of the rewards."),
    ],
    "slashed": [
        ("50s", OVERVIEW, "There is no mining here. Each validator deposits 32 coins, and they take turns by lot."),
        ("91s", OVERVIEW, "n00 has signed two conflicting messages. The others have proved it, so it is slashed."),
        ("2m", OVERVIEW, "n00 has paid only a small penalty. The main one comes later: about 8 of its 32 coins."),
    ],
    "censored": [
        ("55s", OVERVIEW, "Validators take turns. Whoever makes a block decides which payments, the dots, are in it."),
        ("2m1s", OVERVIEW, "9 of the 12 validators now leave all payments out. Their blocks are empty."),
        ("4m7s", OVERVIEW, "Payments still get through, in the blocks of honest validators such as n10 and n11."),
    ],
    "three-traitors": [
        ("1m13s", OVERVIEW, "n03 signs two conflicting messages. That can be proved, so it is slashed."),
        ("3m7s", OVERVIEW, "n10 forges a block 30. Its neighbours check it, find it invalid, and reject it."),
        ("4m49s", OVERVIEW, "n07 publishes its blocks late. n08 has made another block 41, so n07's is stale."),
    ],
    "a-token-is-born": [
        ("4m", STORY, "A founder sells a new token in lots, at a fixed price. The goal is 100 lots."),
        ("21m", STORY, "The sale is over, and all 500 lots are sold. The buyers now claim their tokens."),
    ],
    "a-bug-and-its-fix": [
        ("4m", STORY, "These two banks are programs that hold coins. The naive bank has a mistake in withdraw."),
        ("602.692283s", STORY, "The naive bank pays before it updates the balance, so the thief calls again."),
        ("900.701175s", STORY, "The repaired bank updates the balance before it pays, so the same attack fails."),
    ],
    "a-liquidation": [
        ("4m", STORY, "A borrower locks coins as collateral, and borrows dollars. Nobody asks who they are."),
        ("9m30s", STORY, "Borrower 4 borrows almost as much as the contract allows. What if the coin keeps falling?"),
        ("11m", STORY, "The coin falls below 1.72 USD. Borrower 4 has too little collateral, and anyone may step in."),
        ("11m40s", STORY, "A liquidator has repaid half of all borrower 4's loans, for collateral worth 8 % more."),
    ],
    "a-recall": [
        ("30s", STORY, "A farm enters its harvest in a register, as a batch of wheat."),
        ("6m36s", STORY, "Mill, bakery and shop enter where each batch came from: its route leads back to a farm."),
        ("7m6s", STORY, "The authority recalls batch 3 for mould. The register shows at once what it went into."),
        ("7m38s", STORY, "What was still on sale is withdrawn. But the chain knows only what people enter."),
    ],
    "private-and-anchored": [
        ("2m", STORY, "Only n00 to n06 may extend this private chain. They anchor its hashes in a public chain."),
        ("7m", OVERVIEW, "n01 is switched off. The other signers go on making blocks."),
    ],
    "rewritten-and-exposed": [
        ("85s", STORY, "n00 to n06 keep a private chain. They anchor the hashes of its blocks in a public one."),
        ("2m", OVERVIEW, "Omar has paid Ines. But he has 60 % of the computing power, and mines a secret chain."),
        ("3m11s", STORY, "Meanwhile, the public chain gets the hashes of blocks 20 and 25."),
        ("3m59s", OVERVIEW, "Omar publishes his longer chain, and all follow it. The payment is gone: Ines is robbed."),
        ("4m25s", STORY, "Blocks 20 and 25 no longer match their anchors. That proves the change, but can't undo it."),
    ],
}  # fmt: skip
"""The moment, the screen and the words of each caption. Attacks on contracts bookmark themselves at their moments,
unless a caption is there already."""


def list_bookmarks(name: str, commands: Sequence[CommandEntry]) -> tuple[Bookmark, ...]:
    """Return the captions of a run with some commands."""
    bookmarks = []
    for at, screen, text in CAPTIONS[name]:
        subject = ""
        if screen is PAYMENT and isinstance(command := commands[0].command, c.SubmitTransaction):
            subject = write_subject(Entity("transaction", decode_transaction(command.transaction).id))
        bookmarks.append(put_location(Bookmark(parse_span(at), text), replace(screen, subject=subject)))
    return tuple(bookmarks)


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
        name: (scenario, seed, until, script, (f"description='''{about}'''", *settings))
        for name, (about, scenario, seed, until, script, settings) in STORIES.items()
    }
    for name, run in (RUNS | stories).items():
        if versions.get(name, RULES_VERSION) == RULES_VERSION:
            simulation = record_run(*run)
            document = record(simulation)
            print(f"{name}: {len(simulation.history.records)} events, digest {simulation.compute_digest()}")
        else:
            document = saves.read(name)
            if name in STORIES:
                document["scenario"]["description"] = STORIES[name][0]
            print(f"{name}: kept, rules version {versions[name]}")
        bookmarks = list_bookmarks(name, msgspec.convert(document["commands"], list[CommandEntry]))
        saves.write(name, document | {"bookmarks": msgspec.to_builtins(bookmarks)}, overwrite=True)


if __name__ == "__main__":
    main()
