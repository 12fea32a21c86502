"""Made tests/released/files/991971ae, with the program of commit 991971ae. It need not run with later versions.

In a checkout of that commit: python PATH/make_991971ae.py TARGET
"""

import csv
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path.cwd()))
EARLIER = Path(__file__).parent / "files"
TARGET = Path(sys.argv[1]).absolute()
HOME = TARGET / "home"
os.environ["CHAINROOM_HOME"] = str(HOME)

import httpx2  # noqa: E402

from app.contracts.own_contracts import write_own  # noqa: E402
from app.homework.hand_in import build_set_hand_in  # noqa: E402
from app.lessons.catalogue import COURSE, UNITS, list_tasks  # noqa: E402
from app.lessons.sets import build_set  # noqa: E402
from app.lessons.solving import MAX_STEP_US, _wait, solve_step  # noqa: E402
from app.run.sharing import write_line  # noqa: E402
from app.run.starting import read_shipped_scenario  # noqa: E402
from app.server.classroom.plans import SHIPPED_PLANS  # noqa: E402
from app.storage.saves import Saves  # noqa: E402
from app.storage.settings import Settings  # noqa: E402
from app.wallet.address_book import AddressBook  # noqa: E402
from app.wallet.scheduled_payments import Schedule  # noqa: E402
from app.web.web_lesson import WebLesson  # noqa: E402
from chain.errors import CommandRefused  # noqa: E402
from chain.ledger.actions import Transfer  # noqa: E402
from chain.replay import Replay, record  # noqa: E402
from chain.scenario import build, convert_scenario  # noqa: E402
from chain.units import COIN, SECOND, parse_span  # noqa: E402
from chain.wallet.address import decode_address  # noqa: E402

SAVES = Saves(HOME / "saves")
HOMEWORK = Saves(TARGET / "homework")
PASSWORD = "Kettle-Orbit-Plinth 44"
WORDS = "legal winner thank year wave sausage worth useful legal winner thank yellow"
RETURNS_42 = "0x600a600c600039600a6000f3602a60005260206000f3"
SMALL = ("--set=network.nodes=8", "--set=consensus.grind_hashes=16")
REPEATED = ("f298316f/home/saves/protocol-*.json", "f298316f/home/saves/classroom future *.json")
"""Runs of earlier releases, whose commands are given again under the rules of this one."""
SCENARIOS = {
    "attack-oracle": "12m",
    "attack-sandwich": "12m",
    "exchange-pool": "6m",
    "flash-arbitrage": "8m",
    "lending-market": "14m",
    "stable-coin": "10m",
    "token-market": "3m",
}
"""Those that deploy a pool, a lending market or a stablecoin, and how long each runs."""
SETS = (("forks", "fees"), ("exam-voting",))


def write_json(name, value):
    (TARGET / name).write_text(json.dumps(value, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")


def make_runs():
    """Save every protocol, fault and market under rules version 6, and two moments as lines."""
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
    for name, span in SCENARIOS.items():
        simulation = build(read_shipped_scenario(name), 7)
        simulation.run_until(parse_span(span))
        SAVES.write(f"scenario-{name}", record(simulation, ()))
        if name == "exchange-pool":
            (TARGET / "pool-line.txt").write_text(write_line(simulation, simulation.now_us) + "\n", encoding="utf-8")


def make_protocol_file():
    """Save a run under the protocol file that the workshop begins with."""
    chainroom("check", "--starter", TARGET / "mine.py")
    run = ("run", "workshop", "--seed", 7, "--until", "1m", "--protocol", TARGET / "mine.py", "--save", "mine")
    chainroom(*run, home=TARGET / "workshop")


def finish(run, is_right=True):
    """Solve the remaining steps, and answer the review question."""
    while not run.progress.is_done:
        assert solve_step(run), (run.lesson.name, run.progress.setback)
    if review := run.lesson.review:
        run.review(review.right - 1 if is_right else review.right % len(review.answers))


def read_hint(run):
    run.hint()
    finish(run)


def be_shown(run):
    run.show()
    assert _wait(run, 1, MAX_STEP_US)
    finish(run)


def miss(run):
    """Enter the lesson's first wrong solution."""
    wrong = next(wrong for wrong in run.lesson.wrong if wrong.values)
    for _ in range(wrong.step - 1):
        solve_step(run)
    run.leave_moment()
    with suppress(CommandRefused):
        run.commit(run.progress.fill_values(wrong.values, run.world, run.session.now_us))
    assert not _wait(run, wrong.step, MAX_STEP_US)


def try_twice(run):
    miss(run)
    if run.progress.setback:
        run.go_back()
    finish(run)


VARIANTS = (
    ("Hinted", read_hint, ("forks", "keys")),
    ("Shown", be_shown, ("forks", "swap")),
    ("Retried", try_twice, ("fees", "swap", "loan")),
    ("Mistaken", partial(finish, is_right=False), ("forks", "keys")),
    ("Missed", miss, ("exam-voting-3",)),
    ("李雷", solve_step, ("forks", "swap", "your-first-payment")),
)
"""Students, what each does, and in which lessons."""


def make_homework():
    """Hand in every lesson and exam task, a teacher's lesson, the variants and two sets. Keep this release's grades."""
    for name, folder in {"lessons": COURSE, "units": UNITS, "plans": SHIPPED_PLANS}.items():
        shutil.copytree(folder, TARGET / name, ignore=shutil.ignore_patterns("__*"))
    (HOME / "lessons").mkdir(exist_ok=True)
    shutil.copy(COURSE / "swap.toml", HOME / "lessons/my-swap.toml")
    names = ["my-swap", *sorted(path.stem for path in COURSE.glob("*.toml")), *list_tasks()]
    for student, play, lessons in (("Ana Ruiz", finish, names), *VARIANTS):
        for name in lessons:
            page = WebLesson(f"{name}&student={student}", HOMEWORK)
            if page.stage == "guess":
                page.run.guess(0)
            play(page.run)
            page.session = page.run.session
            page.save()
    write_json("grades.json", grade(HOMEWORK.directory))
    (TARGET / "class.csv").write_text('Name;Class\n"Ruiz, Ana";7b\n李雷;7b\nMissed;7b\n', encoding="utf-8")
    SAVES.write("forks Ana Ruiz", HOMEWORK.read("forks Ana Ruiz"))
    make_sets()


def make_sets():
    """Hand in sets as their zip files, and keep the marks that the class list gets for them."""
    (TARGET / "sets").mkdir()
    marks = {}
    for names in SETS:
        file, content = build_set_hand_in(HOMEWORK, build_set(names), "Ana Ruiz")
        (TARGET / "sets" / file).write_bytes(content)
        table = TARGET / "marks.csv"
        grade(TARGET / "sets" / file, "--class", TARGET / "class.csv", "--set", ",".join(names), "--marks", table)
        marks[file] = {"set": ",".join(names), "marks": table.read_text(encoding="utf-8-sig")}
        table.unlink()
    write_json("sets.json", marks)


def grade(*arguments):
    """Return the rows of the table of grades."""
    table = TARGET / "grades.csv"
    chainroom("lesson", "grade", *arguments, "--csv", table)
    rows = csv.DictReader(table.read_text(encoding="utf-8-sig").splitlines())
    table.unlink()
    return [{column.lower(): cell for column, cell in row.items()} for row in rows]


def chainroom(*arguments, stdin="", home=HOME):
    """Run a command, and return what it prints."""
    command = [sys.executable, "-m", "app", *map(str, arguments)]
    environment = os.environ | {"CHAINROOM_HOME": str(home)}
    return subprocess.run(command, input=stdin, text=True, env=environment, stdout=subprocess.PIPE, check=True).stdout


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


def ask_class(client, method, path, token="", **body):
    headers = {"Authorization": f"Bearer {token}"} if token else None
    answer = client.request(method, f"/api/v1{path}", json=body or None, headers=headers)
    assert answer.is_success, (path, answer.text)
    return answer.json() if answer.content else None


def make_class():
    """Let a class pay, mine, vote and play a war game, and kill its server. The journal remains."""
    with serve(HOME, "--class", "--seed", "7", *SMALL, "--set=view.speed=10") as (process, client):
        ask = partial(ask_class, client)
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


def make_class_in_plan():
    """Stop a class in the middle of a plan, after a poll."""
    home = TARGET / "class-in-plan"
    with serve(home, "--class", "--seed", "7", *SMALL) as (process, client):
        ask = partial(ask_class, client)
        code = ask("GET", "/class")["code"]
        tokens = {name: ask("POST", "/join", code=code, name=name) for name in ("Ana Ruiz", "Ben")}
        ask("PUT", "/class/question", ask="Who has a wallet?", answers=["I do", "I don't"])
        ask("POST", "/class/me/vote", tokens["Ben"], answer=1)
        ask("PUT", "/class/plan", name="single-period")
        for _ in range(3):
            ask("POST", "/class/next", key=ask("GET", "/class")["next"]["key"])
        ask("POST", "/class/clock", is_playing=False)
        tokens["teacher"] = client.headers["Authorization"].removeprefix("Bearer ")
        write_json("class-in-plan/plan.json", ask("GET", "/class")["plan"])
        process.send_signal(signal.SIGTERM)
        process.wait()
    write_json("class-in-plan/tokens.json", tokens)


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
    for make in (make_dev, make_class, make_class_in_plan, make_wallet, make_runs, make_protocol_file, make_homework):
        make()
    for folder in (TARGET / "dev", *TARGET.glob("*/cache")):
        shutil.rmtree(folder, ignore_errors=True)
    for leftover in (*TARGET.rglob("*.lock"), *TARGET.rglob("*.bak")):
        leftover.unlink()
    names = [path.stem for path in sorted(SAVES.directory.glob("*.json"))]
    write_json("digests.json", {name: SAVES.read(name)["digest"] for name in names})
