"""Make an input of the benchmark in the current folder: python -m tests.bench.pace.inputs NAME SIZE

Each ``make_NAME`` writes files with fixed names. A run is saved as ``long``, and is in the cache, as after quitting.
"""

import json
import shutil
import subprocess
import sys
from collections.abc import Sequence
from itertools import cycle, islice, product
from pathlib import Path
from random import Random
from string import ascii_lowercase

import tomli_w

from app.base.entities import Entity
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_saves, get_wallet_file
from app.base.storage.saves import Saves, make_identity
from app.cli.sources import run_to
from app.course import catalogue
from app.course.homework.assignment import choose_seed
from app.course.solving import solve
from app.run.contracts.calls import build_create
from app.run.payments.signing import sign_action
from app.run.saves.starting import read_shipped_scenario, record_session
from app.run.snapshots.checkpoints import Checkpoints
from app.run.snapshots.run_cache import cache_run
from app.timeline.locations import Location, put_location
from app.views.explorer.proof import build_proof
from app.views.wallet.wallet import Wallets
from chain.contracts.library import load_artifact
from chain.ledger.actions import Action, Create, Transfer
from chain.ledger.transaction import encode_transaction
from chain.replay import Bookmark, record
from chain.scenario import apply_settings, build
from chain.simulation.commands import MineBlock, RequestCoins, SubmitTransaction
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, SECOND, NodeId, TimeUs, parse_span
from chain.wallet.secret import Secret
from tests.app.views.explorer.inspector import builders
from tests.bench.pace.meter import CHAINROOM

SEED = 23
NODE = NodeId(0)
PASSWORD = "violet tractor 81"
PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow"
CAPTIONS = 10
LOCATIONS = (*map(Location, ("network", "chain", "mempool")), Location("node", "node 4"))
WITH_ANALYTICS = (*LOCATIONS[:3], Location("analytics"), *LOCATIONS[3:])
"""Each caption on Analytics costs an analysis of the run up to its moment, so these have rows of their own."""
SYLLABLES = ("bdfklmrstv", ("a", "el", "io", "ou", "é"), ("bo", "da", "ki", "lu", "mi", "na", "ra", "sho"))
PLACES = ("Toronto", "New York", "London", "Madrid", "Singapore", "australia")
TOKEN_EVERY = 10
"""Minutes."""


def make_forks(span: str, caption_count: int = CAPTIONS, locations: Sequence[Location] = LOCATIONS) -> None:
    """A run with many forks, and captions at equal intervals that go through the screens."""
    _make_keys()
    run = _build("classroom", "consensus.protocol=ghost", "consensus.interval=5s")
    checkpoints = Checkpoints()
    run_to(run, parse_span(span), checkpoints)
    captions = []
    for number, location in zip(range(caption_count), cycle(locations)):
        words = f"Part {number}: two miners have found a block at the same height, and only one can stay."
        caption = Bookmark(TimeUs(run.now_us * number // caption_count), words, f"Ask who loses in part {number}.")
        captions.append(put_location(caption, location))
    _save(run, checkpoints, *captions)


def make_charts(span: str) -> None:
    make_forks(span, CAPTIONS, WITH_ANALYTICS)


def make_lecture(caption_count: str) -> None:
    make_forks("20m", int(caption_count), WITH_ANALYTICS)


def make_network(node_count: str) -> None:
    run = _build("classroom", f"network.nodes={node_count}")
    run.run_until("10m")
    _save(run)


def make_story_names(count: str) -> None:
    _write_story(int(count), 20)


def make_story_payments(count: str) -> None:
    _write_story(12, int(count))


def _write_story(name_count: int, payment_count: int) -> None:
    """Write a scenario of 20 minutes, in which all nodes have names and places, and their people pay each other."""
    names = ["".join(letters).title() for letters in islice(product(*SYLLABLES), name_count)]
    luck = Random(SEED)
    nodes = [{"index": index, "name": name, "place": luck.choice(PLACES)} for index, name in enumerate(names)]
    events = []
    for second in sorted(luck.randrange(1100) for _ in range(payment_count)):
        payer, payee = luck.sample(names, 2)
        events.append({"at": f"{second}s", "command": "pay", "from": payer, "to": payee, "coins": 0.25})
    story = {
        "title": "A market",
        "until": "20m",
        "seed": SEED,
        "consensus": {"protocol": "proof-of-work", "interval": "10s"},
        "network": {"nodes": name_count},
        "traffic": {"people": name_count},
        "node": nodes,
        "event": events,
    }
    _write_lines("story.toml", [tomli_w.dumps(story)])


def make_wallet(span: str) -> None:
    """A run with contracts, in which the wallet pays and is paid once a minute and makes tokens; a multisig payment."""
    signer = _make_keys()
    run = _build("exchange-pool")
    coin = COIN * run.world.ledger.parameters.gwei
    checkpoints = Checkpoints()
    for minute in range(parse_span(span) // MINUTE):
        run.submit(RequestCoins(NODE, signer.address, 5 * coin))
        run_to(run, TimeUs(run.now_us + MINUTE // 2), checkpoints)
        payee = run.world.setup.proposers[minute % run.world.node_count]
        _send(run, signer, Transfer(payee, coin, f"bill {minute}"))
        if minute % TOKEN_EVERY == 1:
            token = build_create(load_artifact("token"), (f"Token {minute}", f"T{minute}", 2, 1000))
            _send(run, signer, token, gas=700_000)
        run_to(run, TimeUs(run.now_us + MINUTE // 2), checkpoints)
    _save(run, checkpoints)
    _call("wallet address --new Savings")
    _call("wallet multisig create Both --threshold 2 --key Main --key Savings")
    _call("wallet send Both 2 --run long")
    _call("wallet multisig propose Both Savings 1 proposed.json --run long")
    _call("wallet multisig sign proposed.json signed.json")


def make_payments(count: str) -> None:
    make_wallet("2m")
    _call("wallet send Main 100 --faucet --run long")
    _write_lines("payments.csv", [f"Savings,0.0{number + 101},bill {number}" for number in range(int(count))])


def make_labels(count: str) -> None:
    """A wallet with so many labels, and a file with as many others."""
    _make_keys()
    for name in ("old", "new"):
        keys = (f"{name}{number:029}".encode().hex() for number in range(int(count)))
        _write_lines(f"{name}.jsonl", [json.dumps({"type": "tx", "ref": key, "label": key[-8:]}) for key in keys])
    _call("wallet labels import old.jsonl")


def make_loop(turns: str) -> None:
    """A development chain whose last transaction counts down to zero."""
    signer = _make_keys()
    run = _build("ethereum-dev")
    run.submit(RequestCoins(NODE, signer.address, COIN * run.world.ledger.parameters.gwei))
    _mine(run)
    # PUSH3 turns, JUMPDEST, PUSH1 1, SWAP1, SUB, DUP1, PUSH1 4, JUMPI, STOP
    _send(run, signer, Create(0, bytes.fromhex(f"62{int(turns):06x} 5b 6001 90 03 80 6004 57 00")), gas=2_000_000)
    _mine(run)
    _save(run)


def make_saves(count: str) -> None:
    run = _build("classroom-pos")
    run.run_until("20m")
    document = record(run)
    for number in range(int(count)):
        Saves(get_saves()).write(f"save-{number}", document, identity=make_identity())


def make_lessons(count: str) -> None:
    catalogue.get_own().mkdir(parents=True)
    for number in range(int(count)):
        shutil.copy(Path(catalogue.__file__).parent / "lessons/gossip.toml", catalogue.get_own() / f"own-{number}.toml")


def make_students(count: str) -> list[str]:
    letters = islice(product(ascii_lowercase, repeat=2), int(count))
    names = [f"Ana{second}{first} Lind{first}{second}" for first, second in letters]
    _write_lines("class.csv", ["Name", *names])
    return names


def make_hand_ins(count: str) -> None:
    lesson = catalogue.find_lesson("gossip")
    for number, name in enumerate(make_students(count)):
        document = record_session(solve(lesson, choose_seed(lesson, name)).session)
        document["scenario"]["student"] = name
        Saves(Path("hand-ins")).write(f"gossip-{number}", document)


def make_block(count: str) -> None:
    """A Bitcoin block in which each transaction spends the one before."""
    payments = [builders.pay()]
    while len(payments) < int(count):
        payments.append(builders.pay(payments[-1]))
    Path("block.bin").write_bytes(bytes.fromhex(builders.write(builders.mine(*payments))))


def make_proof(confirmations: str) -> None:
    signer = _make_keys()
    run = _build("quiet")
    run.submit(RequestCoins(NODE, signer.address, 1))
    payment = run.world.transactions.records[-1].signed
    for _ in range(int(confirmations)):
        _mine(run)
    proof = build_proof(run.world, Entity("transaction", payment.id), run.now_us)
    _write_lines("proof.json", [json.dumps(proof.document)])


def _make_keys() -> Signer:
    """Create the wallet, with a password that is cheap to check, and return its first account."""
    _write_lines("password", [PASSWORD])
    _write_lines("words", [PHRASE])
    keystore = Keystore(get_wallet_file(), cost=CHEAPEST)
    keystore.create(Secret(PHRASE), Secret(PASSWORD))
    wallets = Wallets(keystore)
    wallets.unlock(Secret(PASSWORD))
    return Signer(wallets.get_key(wallets.accounts[0]).private_key.reveal())


def _build(scenario: str, *settings: str) -> Simulation:
    return build(apply_settings(read_shipped_scenario(scenario), settings), SEED)


def _send(run: Simulation, signer: Signer, action: Action, gas: int | None = None) -> None:
    run.submit(SubmitTransaction(NODE, encode_transaction(sign_action(run.world, NODE, action, signer, gas=gas))))


def _mine(run: Simulation) -> None:
    run.submit(MineBlock(NODE))
    run.run_until(TimeUs(run.now_us + 3 * SECOND))


def _save(run: Simulation, checkpoints: Checkpoints | None = None, *captions: Bookmark) -> None:
    Saves(get_saves()).write("long", record(run, captions), identity=make_identity())
    cache_run(run, checkpoints)


def _call(line: str) -> None:
    result = subprocess.run([*CHAINROOM, *line.split()], stdin=subprocess.DEVNULL, capture_output=True, check=False)
    assert result.returncode == 0, result.stderr.decode()


def _write_lines(name: str, lines: list[str]) -> None:
    Path(name).write_text("\n".join(lines) + "\n", encoding="utf-8")


if __name__ == "__main__":
    name, size = sys.argv[1:]
    globals()[f"make_{name}"](size)
