"""Made tests/released/files/2f5a946c, with the program of commit 2f5a946c. It need not run with later versions.

In a checkout of that commit: python PATH/make_2f5a946c.py TARGET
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
EARLIER = Path(__file__).parent / "files"
TARGET = Path(sys.argv[1]).absolute()
HOME = TARGET / "home"
os.environ["CHAINROOM_HOME"] = str(HOME)

import httpx2  # noqa: E402
from app.lessons.grading import grade  # noqa: E402
from app.lessons.homework import choose_seed  # noqa: E402

from app.contracts.own_contracts import write_own  # noqa: E402
from app.lessons.lesson import build_start, get_save_name, iter_lessons, perform  # noqa: E402
from app.lessons.progress import LONGEST_STEP_US, Progress  # noqa: E402
from app.run.sharing import write_line  # noqa: E402
from app.storage.saves import Saves  # noqa: E402
from app.storage.settings import Settings  # noqa: E402
from app.timeline.captions import ANSWER  # noqa: E402
from app.wallet.address_book import AddressBook  # noqa: E402
from app.wallet.scheduled_payments import Schedule  # noqa: E402
from chain.errors import CommandRefused  # noqa: E402
from chain.ledger.actions import Transfer  # noqa: E402
from chain.replay import Replay, record  # noqa: E402
from chain.scenario import build, convert_scenario  # noqa: E402
from chain.units import COIN, SECOND  # noqa: E402
from chain.wallet.address import decode_address  # noqa: E402

SAVES = Saves(HOME / "saves")
HOMEWORK = Saves(TARGET / "homework")
PASSWORD = "Kettle-Orbit-Plinth 44"
WORDS = "legal winner thank year wave sausage worth useful legal winner thank yellow"
RETURNS_42 = "0x600a600c600039600a6000f3602a60005260206000f3"
SMALL = ("--set=network.nodes=8", "--set=consensus.grind_hashes=16")
REPEATED = (
    "3c2de5d/home/saves/protocol-*.json",
    "3c2de5d/home/saves/classroom future *.json",
    "3c2de5d/home/saves/scenario-attack-*.json",
    "3c2de5d/home/saves/scenario-war-game.json",
    "71ae197/home/saves/access.json",
    "71ae197/home/saves/scenario-exchange-pool.json",
)
"""Runs of earlier releases, whose commands are given again under the rules of this one."""


def write_json(name, value):
    (TARGET / name).write_text(json.dumps(value, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")


def make_runs():
    """Save every protocol, fault and attack under rules version 4, and one moment as a line."""
    for path in sorted(path for pattern in REPEATED for path in EARLIER.glob(pattern)):
        earlier = Saves(path.parent).read(path.stem)
        document = Replay(earlier).document
        simulation = build(convert_scenario(earlier["scenario"]), earlier["seed"])
        for entry in document.commands:
            simulation.run_until(entry.time_us)
            try:
                simulation.copy().submit(entry.command)
            except CommandRefused as refusal:
                print(path.stem, refusal)
                continue
            simulation.submit(entry.command)
        simulation.run_until(earlier["end_us"])
        SAVES.write(path.stem, record(simulation, document.bookmarks))
        if path.stem == "classroom future 1":
            (TARGET / "line.txt").write_text(write_line(simulation, 60 * SECOND) + "\n", encoding="utf-8")


def do_homework(lesson, student, steps):
    """Save a student's run, with the lesson's own solution of its first steps."""
    simulation = build_start(lesson, choose_seed(lesson, student), student)
    progress = Progress(lesson, simulation)
    for number, step in enumerate(progress.lesson.step[:steps], 1):
        begin_us = simulation.now_us
        perform(simulation, step.show, begin_us)
        if progress.is_asked:
            answer = progress.mark(begin_us, ANSWER + progress.choose_answer(simulation.world, begin_us))
            progress.advance(simulation.world, [answer])
            continue
        progress.advance(simulation.world)
        while len(progress.reached) < number and simulation.now_us < begin_us + LONGEST_STEP_US:
            simulation.run_until(simulation.now_us // SECOND * SECOND + SECOND)
            progress.advance(simulation.world)
    HOMEWORK.write(get_save_name(simulation), record(simulation, tuple(progress.reached)))


def make_homework():
    """Hand in every lesson, and three that are unfinished. Keep the grades that this release gives."""
    for lesson in iter_lessons():
        do_homework(lesson, "Ana Ruiz", len(lesson.step))
        if lesson.name in ("keys", "forks", "ledger-rules"):
            do_homework(lesson, "李雷", 1)
    write_json("grades.json", [grade(path)._asdict() for path in sorted(HOMEWORK.directory.glob("*.json"))])
    (TARGET / "class.csv").write_text('Name;Class\n"Ruiz, Ana";7b\n李雷;7b\n', encoding="utf-8")
    SAVES.write("forks Ana Ruiz", HOMEWORK.read("forks Ana Ruiz"))


def chainroom(*arguments, stdin=""):
    """Run a command, and return what it prints."""
    command = [sys.executable, "-m", "app", *map(str, arguments)]
    return subprocess.run(command, input=stdin, text=True, stdout=subprocess.PIPE, check=True).stdout


def make_wallet():
    """Create a wallet with an account for Ethereum's tools, and all files beside it."""
    password = TARGET / "password"
    password.write_text(PASSWORD, encoding="utf-8")
    os.environ["CHAINROOM_PASSWORD_FILE"] = str(password)
    chainroom("wallet", "restore", "--words-stdin", "--name", "Home", stdin=WORDS)
    tools = chainroom("wallet", "address", "--new", "Tools 🔧", "--ethereum").split()[-1]
    main = chainroom("wallet", "address", "0").split()[-1]
    chainroom("run", "classroom", "--seed", 7, "--until", "30s", "--save", "wallet", *SMALL)
    into_run = ("--run", "wallet", "--for", "40s", "--json")
    chainroom("wallet", "send", tools, 100, *into_run, "--faucet")
    chainroom("wallet", "send", main, 7, "--account", "Tools 🔧", *into_run)

    chain = Replay(SAVES.read("wallet")).simulation.world.tree.records[0].hash.hex()
    rent = Transfer(decode_address(tools), 5 * COIN, "rent")
    Schedule(HOME / "schedule.json").add(chain, decode_address(main), (rent,), "fast", None, 90)
    AddressBook(HOME / "contacts.json").add("Zoë · 旅行", tools)
    abi = [{"type": "function", "name": "number", "inputs": [], "outputs": [{"type": "uint256", "name": ""}]}]
    write_own("artifacts", "Answer", {"contractName": "Answer", "abi": abi, "bytecode": RETURNS_42})
    write_own("drafts", "Half a contract", "# @version ^0.4\nnumber: public(uint256)\n")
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
            link = next(line for line in process.stdout if "token=" in line)
            url, token = re.search(r"(http://[\d.:]+)/.*token=(\S+)", link).groups()
            with httpx2.Client(base_url=url, headers={"Authorization": f"Bearer {token}"}, timeout=120) as client:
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

    with serve(HOME, "--class", "--seed", "7", *SMALL, "--set=view.speed=10") as (process, client):
        code = ask("GET", "/class")["code"]
        tokens = {name: ask("POST", "/join", code=code, name=name) for name in ("Ana Ruiz", "Ben", "Zoë", "李雷")}
        ana, ben, *_ = tokens.values()
        ask("POST", "/class/me/blocks", ana)
        time.sleep(8)
        ask("POST", "/class/me/payments", ana, to="Ben", amount="2.5", memo="lunch · 午饭")
        ask("PUT", "/class/question", ask="Who is right?", answers=["Ana", "Ben"])
        ask("POST", "/class/me/vote", ben, answer=1)
        ask("POST", "/class/me/withholding", ben, is_on=True)
        ask("POST", "/run/actions", text="play-war-game coins=20 teams=2")
        ask("POST", "/class/me/strikes", ana, text="partition @Ben for 1m")
        time.sleep(3)
        ask("POST", "/class/me/payments", ben, to="Ana Ruiz", amount="1")
        ask("POST", "/class/clock", is_playing=False)
        process.kill()
        process.wait()
    write_json("tokens.json", tokens)


def make_dev():
    """Use a development chain as developer tools do."""
    home = TARGET / "dev"

    def ask(method, *parameters):
        answer = client.post("/", json={"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}).json()
        assert "result" in answer, (method, answer)
        return answer["result"]

    with serve(home, "--dev") as (process, client):
        ada, ben, *_ = ask("eth_accounts")
        ask("eth_sendTransaction", {"from": ada, "data": RETURNS_42})
        ask("anvil_setBalance", ben, hex(10**20 + 1))
        ask("anvil_setNonce", ben, "0x9")
        ask("anvil_setStorageAt", ben, "0x1", "0x" + "07" * 32)
        ask("anvil_setNextBlockBaseFeePerGas", hex(10**9))
        ask("evm_increaseTime", 3600)
        ask("evm_mine")
        ask("anvil_reorg", 1)
        ask("eth_sendTransaction", {"from": ben, "to": ada, "value": "0x7"})
        ask("evm_setAutomine", False)
        ask("anvil_dropTransaction", ask("eth_sendTransaction", {"from": ada, "to": ben, "value": "0x5"}))
        process.send_signal(signal.SIGTERM)
        process.wait()
    SAVES.write("dev", Saves(home / "saves").read("last"))


if __name__ == "__main__":
    SAVES.directory.mkdir(parents=True)
    for make in (make_dev, make_class, make_wallet, make_runs, make_homework):
        make()
    subprocess.run(["rm", "-r", TARGET / "dev"], check=True)
    for leftover in (*TARGET.rglob("*.lock"), *TARGET.rglob("*.bak")):
        leftover.unlink()
    names = [path.stem for path in sorted(SAVES.directory.glob("*.json"))]
    write_json("digests.json", {name: SAVES.read(name)["digest"] for name in names})
