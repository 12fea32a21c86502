"""Made tests/released/files/3c2de5d, with the program of commit 3c2de5d. It need not run with later versions.

In a checkout of that commit: python PATH/make_3c2de5d.py TARGET
"""

import json
import os
import re
import signal
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

sys.path.insert(0, str(Path.cwd()))
HERE, TARGET = Path(__file__).parent, Path(sys.argv[1]).absolute()
HOME = TARGET / "home"
os.environ["CHAINROOM_HOME"] = str(HOME)

import httpx2  # noqa: E402
from app.lessons.homework import choose_seed  # noqa: E402
from app.run.lines import write_line  # noqa: E402

from app.lessons.lesson import build_start, find_lesson, get_save_name, perform  # noqa: E402
from app.run.faults import parse_fault  # noqa: E402
from app.run.session import Session  # noqa: E402
from app.run.starting import read_shipped_scenario  # noqa: E402
from app.storage.saves import Saves  # noqa: E402
from app.storage.settings import Settings  # noqa: E402
from chain.errors import CommandRefused  # noqa: E402
from chain.replay import Bookmark, Replay, record  # noqa: E402
from chain.scenario import apply_settings, build, convert_scenario  # noqa: E402
from chain.simulation import commands as c  # noqa: E402
from chain.units import COIN, MINUTE, SECOND, TimeUs, parse_span  # noqa: E402

SAVES = Saves(HOME / "saves")
PASSWORD = "Kettle-Orbit-Plinth 44"
WORDS = "legal winner thank year wave sausage worth useful legal winner thank yellow"
ANSWER = "0x600a600c600039600a6000f3602a60005260206000f3"
"""A contract that returns 42."""
SMALL = ["network.nodes=8", "consensus.grind_hashes=16"]

# Scenarios that 71ae197 did not have, until their first characteristic events.
SPANS = {
    "attack-censorship": "2m",
    "attack-double-spend": "3m",
    "attack-eclipse": "3m",
    "attack-old-keys": "2m",
    "attack-selfish-mining": "3m",
    "ethereum": "1m",
    "monero-2025": "20m",
    "payment-channel": "3m",
    "scaling": "10m",
    "trading-strategies": "2m",
    "uncertain-payment": "2m",
    "war-game": "4m",
}
FAULTS = {
    10: "crash n01 for 20s",
    15: "partition bridge for 30s",
    30: "loss 30% for 20s",
    35: "lag europe 3s for 20s",
    50: "clock-skew n02 -30s for 30s",
    55: "eclipse n03 for 30s",
    60: "churn 5s for 30s",
    70: "traffic 4/s for 20s",
    90: "stop n04",
    95: "block-size half 50%",
}


def keep(name, simulation, *marks):
    """Save a run."""
    SAVES.write(name, record(simulation, marks))
    print(name, len(simulation.history.records), flush=True)


def make_runs():
    """Save new scenarios, every protocol under version 3, every new fault, a lesson, a homework, and two futures."""
    for name, span in SPANS.items():
        simulation = build(read_shipped_scenario(name), 7)
        simulation.run_until(parse_span(span))
        keep(f"scenario-{name}", simulation)
    for path in sorted((HERE / "files/71ae197/home/saves").glob("protocol-*.json")):  # the same again, under new rules
        was = Saves(path.parent).read(path.stem)
        replay = Replay(was)
        simulation = build(convert_scenario(was["scenario"]), was["seed"])
        for entry in replay.document.commands:
            simulation.run_until(entry.time_us)
            try:
                simulation.submit(entry.command)
            except CommandRefused as refusal:
                print(path.stem, refusal)
        simulation.run_until(TimeUs(140 * SECOND))
        keep(path.stem, simulation, Bookmark(TimeUs(30 * SECOND), "The split. · 分裂", "Ask: who is right?"))

    session = Session(build(apply_settings(read_shipped_scenario("classroom"), SMALL), 7))
    run = session.simulation
    for second, text in FAULTS.items():
        run.run_until(TimeUs(second * SECOND))
        run.submit(parse_fault(text))
    run.run_until(TimeUs(100 * SECOND))
    run.submit(c.DoubleSpend(5, 1, 30 * COIN, 2))
    for command in (c.Heal(9), c.Heal(), c.Reorg(0, 1), c.Redraw(3)):
        run.submit(command)
    run.run_until(TimeUs(120 * SECOND))
    session.go_live()
    session.bookmark("One future.")
    session.seek(60 * SECOND)
    (TARGET / "line.txt").write_text(write_line(run, session.cursor_us) + "\n", encoding="utf-8")
    other = session.branch()
    while other.catch_up_us is not None:
        other.tick(0)
    other.submit(c.StopNode(5))
    other.simulation.run_until(TimeUs(90 * SECOND))
    keep("classroom future 1", run, *session.bookmarks)
    keep("classroom future 2", other.simulation, Bookmark(TimeUs(60 * SECOND), "Another future.", "n05 is off."))

    for name, student in (("forks", "Ana Ruiz"), ("slashing", "")):
        lesson = find_lesson(name)
        run = build_start(lesson, choose_seed(lesson, student) if student else None, student)
        perform(run, lesson.step[0].show, TimeUs(run.now_us + MINUTE))
        keep(get_save_name(run), run)
    (TARGET / "class.csv").write_text('Name;Class\n"Ruiz, Ana";7b\n李雷;7b\n', encoding="utf-8")


def chainroom(*arguments, stdin=""):
    """Run a command, and return what it prints."""
    command = [sys.executable, "-m", "app", *map(str, arguments)]
    return subprocess.run(command, input=stdin, text=True, stdout=subprocess.PIPE, check=True).stdout


def make_wallet():
    """Create a wallet with accounts for Ethereum's tools, and all files beside it."""
    password = TARGET / "password"
    password.write_text(PASSWORD, encoding="utf-8")
    os.environ["CHAINROOM_PASSWORD_FILE"] = str(password)
    chainroom("wallet", "restore", "--words-stdin", "--name", "Home", stdin=WORDS)
    tools = chainroom("wallet", "address", "--new", "Tools 🔧", "--ethereum").split()[-1]
    main = chainroom("wallet", "address", "0").split()[-1]
    chainroom("run", "classroom", "--seed", 7, "--until", "30s", "--save", "wallet", *[f"--set={it}" for it in SMALL])
    run = ("--run", "wallet", "--for", "40s", "--json")
    chainroom("wallet", "send", tools, 100, *run, "--faucet")
    chainroom("wallet", "send", main, 7, "--account", "Tools 🔧", *run)
    chainroom("wallet", "send", tools, 1, "--memo", "back", *run[:2], "--for", "0s")  # pending until the next block

    from app.contracts.own import write_own
    from app.wallet.schedule import Schedule

    from app.wallet.address_book import AddressBook
    from chain.ledger.actions import Transfer
    from chain.wallet.address import decode_address

    address = decode_address(tools)
    chain = Replay(SAVES.read("wallet")).simulation.world.tree.records[0].hash.hex()
    Schedule(HOME / "schedule.json").add(
        chain, decode_address(main), (Transfer(address, 5 * COIN, "rent"),), "fast", None, 90
    )
    AddressBook(HOME / "contacts.json").add("Zoë · 旅行", tools)
    labels = TARGET / "labels.jsonl"
    labels.write_text(json.dumps({"type": "addr", "ref": main, "label": "spends"}) + "\n", encoding="utf-8")
    chainroom("wallet", "labels", "import", labels)
    labels.unlink()
    source = "# @version ^0.4\nnumber: public(uint256)\n"
    abi = [{"type": "function", "name": "number", "inputs": [], "outputs": [{"type": "uint256", "name": ""}]}]
    document = {"contractName": "Answer", "abi": abi, "bytecode": ANSWER}
    write_own("artifacts", "Answer", document)
    write_own("drafts", "Half a contract", source)
    settings = Settings(HOME / "settings.json")
    for name, value in {"theme": "projector", "speed": 4, "account": 1}.items():
        settings.change(name, value)
    password.unlink()


@contextmanager
def serve(home, *arguments):
    """Start a local server. Yield it, and a client with the teacher's token."""
    command = [sys.executable, "-m", "app", "serve", *arguments, "--address", "127.0.0.1", "--port", "0"]
    environment = os.environ | {"CHAINROOM_HOME": str(home)}
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        try:
            link = next(it for it in process.stdout if "token=" in it)
            url, token = re.search(r"(http://[\d.:]+)/.*token=(\S+)", link).groups()
            with httpx2.Client(base_url=url, headers={"Authorization": f"Bearer {token}"}) as client:
                yield process, client
        finally:
            process.kill()


def make_class():
    """Let a class pay, mine, vote and play a war game, and kill its server. The journal remains."""

    def ask(method, path, token="", **body):
        headers = {"Authorization": f"Bearer {token}"} if token else None
        answer = client.request(method, f"/api/v1{path}", json=body or None, headers=headers)
        assert answer.is_success, (path, answer.text)
        return answer.json()

    settings = ("--set", "network.nodes=8", "--set", "consensus.grind_hashes=16", "--set", "view.speed=10")
    with serve(HOME, "--class", "--seed", "7", *settings) as (process, client):
        code = ask("GET", "/class")["code"]
        names = ("Ana Ruiz", "Ben", "Zoë", "李雷")
        tokens = {name: ask("POST", "/join", code=code, name=name) for name in names}
        ana, ben, *_ = tokens.values()
        ask("POST", "/class/me/blocks", ana)
        time.sleep(5)
        ask("POST", "/class/me/payments", ana, to="ben", amount="2.5", memo="lunch · 午饭")
        ask("PUT", "/class/question", ask="Who is right?", answers=["Ana", "Ben"])
        ask("POST", "/class/me/vote", ben, answer=1)
        ask("POST", "/class/question/answer", right=1)
        ask("POST", "/class/me/withholding", ben, is_on=True)
        ask("POST", "/run/actions", text="play-war-game coins=20 teams=2")
        ask("POST", "/class/me/strikes", ana, text="partition @Ben for 1m")
        ask("POST", "/run/actions", text="stop @Zoë for 20s")
        time.sleep(3)
        ask("POST", "/class/me/payments", ben, to="Ana Ruiz", amount="1")
        ask("POST", "/class/clock", is_playing=False)
        process.kill()
        process.wait()
    (TARGET / "tokens.json").write_text(json.dumps(tokens, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")


def make_dev():
    """Use a development chain as developer tools do."""
    home = TARGET / "dev"

    def ask(method, *parameters):
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        told = client.post("/", json=body).json()
        assert "result" in told, (method, told)
        return told["result"]

    with serve(home, "--dev") as (process, client):
        ada, ben, *_ = ask("eth_accounts")
        ask("eth_sendTransaction", {"from": ada, "to": ben, "value": hex(10**18)})
        made = ask("eth_sendTransaction", {"from": ada, "data": ANSWER})
        assert ask("eth_getTransactionReceipt", made)["status"] == "0x1"
        ask("anvil_setBalance", ben, hex(10**20 + 1))
        ask("evm_increaseTime", 3600)
        ask("evm_mine")
        ask("anvil_reorg", 1)
        snapshot = ask("evm_snapshot")
        ask("eth_sendTransaction", {"from": ben, "to": ada, "value": "0x5", "gasPrice": hex(10**11)})
        ask("evm_revert", snapshot)
        ask("eth_sendTransaction", {"from": ben, "to": ada, "value": "0x7"})
        process.send_signal(signal.SIGTERM)
        process.wait()
    SAVES.write("dev", Saves(home / "saves").read("last"))


if __name__ == "__main__":
    (HOME / "saves").mkdir(parents=True)
    for make in (make_dev, make_class, make_wallet, make_runs):
        make()
    subprocess.run(["rm", "-r", TARGET / "dev"], check=True)
    for leftover in (*HOME.rglob("*.lock"), *HOME.rglob("*.bak")):
        leftover.unlink()
    runs = {path.stem: SAVES.read(path.stem) for path in sorted(SAVES.directory.glob("*.json"))}
    digests = {name: run["digest"] for name, run in runs.items()}
    (TARGET / "digests.json").write_text(json.dumps(digests, indent=1) + "\n", encoding="utf-8")
    used = {entry["command"]["command"] for run in runs.values() for entry in run["commands"]}
    print("never used:", {str(it.__struct_config__.tag) for it in c.Command.__args__} - used)
