"""Made tests/released/files/f298316f, with the program of commit f298316f. It need not run with later versions.

In a checkout of that commit: python PATH/make_f298316f.py TARGET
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
from contextlib import contextmanager
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path.cwd()))
EARLIER = Path(__file__).parent / "files"
TARGET = Path(sys.argv[1]).absolute()
HOME = TARGET / "home"
os.environ["CHAINROOM_HOME"] = str(HOME)

import httpx2  # noqa: E402

from app.contracts.own_contracts import write_own  # noqa: E402
from app.lessons.catalogue import COURSE, FIRST_EDITION, find_lesson  # noqa: E402
from app.lessons.homework import choose_seed  # noqa: E402
from app.lessons.lesson import build_start, get_save_name  # noqa: E402
from app.lessons.progress import PRESS  # noqa: E402
from app.lessons.solving import solve  # noqa: E402
from app.run.sharing import write_line  # noqa: E402
from app.run.starting import read_shipped_scenario  # noqa: E402
from app.storage.saves import Saves  # noqa: E402
from app.storage.settings import Settings  # noqa: E402
from app.wallet.address_book import AddressBook  # noqa: E402
from app.wallet.scheduled_payments import Schedule  # noqa: E402
from app.web.step_form import is_offered, is_plain_payment  # noqa: E402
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
REPEATED = ("2f5a946c/home/saves/protocol-*.json", "2f5a946c/home/saves/classroom future *.json")
"""Runs of earlier releases, whose commands are given again under the rules of this one."""
NEW_SCENARIOS = {"attack-collusion": "2m", "attack-long-range": "3m", "sandbox": "2m", "token-market": "2m"}
OUTAGE = """\
title = "Outage"
idea = "A network carries on while some of its nodes are off."
settings = ["consensus.grind_hashes=16", "traffic.rate_per_s=0", "view.speed=10"]
begin = "1s"
counts_tries = true
notes = ["0m Ask who has had a power cut."]
background = ["No node of a public blockchain is needed for it to work."]
question = { ask = "Two nodes stop. Do the others?", answers = ["No", "Yes"], right = 1, reveal = "They carry on." }
review = { ask = "Which node is needed?", answers = ["The first", "None"], right = 2, reveal = "Each has a copy." }

[[step]]
text = "Coins arrive in a block."
task = "Get coins."
button = "Get coins"
goal = { is = "payment", faucet = 1 }
show = ["0s faucet"]
hints = ["Wait for a block."]

[[step]]
text = "Nodes 9 and 10 are about to stop."
task = "Stop another node."
button = "Stop it"
speed = 1
allowed = ["stop"]
input = [{ key = "node", label = "Node", min = 7, max = 9 }]
do = ["0s stop n0{node}", "40s stop n09 n10"]
solution = { node = "7" }
goal = { is = "condition", holds = "online == nodes - 3", says = "{= online} nodes carry on." }
setback = [{ holds = "online == nodes - 2", says = "That one would have stopped anyway." }]
hints = ["Any but node 9."]

[[step]]
text = "The rest still agree."
task = "Say whether the chain grows."
button = "Answer"
input = [{ key = "grows", label = "It grows", choices = { "Yes" = "yes", "No" = "no" } }]
solution = { grows = "Yes" }
goal = { is = "puzzle", holds = "field('grows') == 'yes'", says = "It does." }
hints = ["Most miners are still on."]

[[wrong]]
name = "a node that stops anyway"
step = 2
values = { node = "9" }
"""
"""A teacher's lesson with the keys that this release added."""


def write_json(name, value):
    (TARGET / name).write_text(json.dumps(value, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")


def make_runs():
    """Save every protocol, fault and new scenario under rules version 5, and one moment as a line."""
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
    for name, span in NEW_SCENARIOS.items():
        simulation = build(read_shipped_scenario(name), 7)
        simulation.run_until(parse_span(span))
        SAVES.write(f"scenario-{name}", record(simulation, ()))


def open_page(name, student):
    """Begin homework on the lesson's page, with a guess."""
    page = WebLesson(f"{name}&student={student}", HOMEWORK)
    page.act("guess", {"answer": "0"})
    return page


def wait(page):
    """Let time pass until the step is complete or has failed."""
    page.session.speed = 1000
    while page.session.is_playing:
        page.tick(0.01)


def enter(page, templates):
    """Fill in the step's form or playground, and press its button."""
    step = page.progress.step
    values = page.progress.fill_templates(templates, page.world, page.session.now_us)
    if is_plain_payment(step):
        *_, amount, _, recipient = step.show[0].split()
        values = {"to": recipient, "amount": amount}
    if button := values.pop(PRESS, ""):
        page.act("press", values | {"button": button})
        values = {}
    labels = {field.key: field.get_label(values[field.key]) for field in step.input if field.choices}
    page.act("submit", values | labels)


def solve_step(page, is_shown=False):
    if is_shown:
        page.act("show", {})
    else:
        enter(page, page.progress.step.solution)
    wait(page)
    assert page.stage == "reached", (page.progress.lesson.name, page.progress.setback)
    page.act("continue", {})


def finish(page, is_right=True):
    """Solve the remaining steps, and answer the review question."""
    while page.stage == "step":
        solve_step(page)
    if review := page.progress.lesson.review:
        page.act("review", {"answer": str(review.right - 1 if is_right else review.right % len(review.answers))})


def read_hint(page):
    page.act("hint", {})
    finish(page)


def be_shown(page):
    solve_step(page, is_shown=True)
    finish(page)


def try_twice(page):
    """Enter the lesson's first wrong solution, go back, and solve the lesson."""
    wrong = next(wrong for wrong in page.progress.lesson.wrong if wrong.values)
    for _ in range(wrong.step - 1):
        solve_step(page)
    enter(page, wrong.values)
    wait(page)
    assert page.progress.setback
    page.act("retry", {})
    finish(page)


def stop_midway(page):
    """Solve the first step, and leave a second after pressing the button of the next."""
    solve_step(page)
    enter(page, page.progress.step.solution)
    page.session.speed = 1
    page.tick(1)
    assert page.stage == "step"


VARIANTS = (
    ("Hinted", read_hint, ("forks", "keys")),
    ("Shown", be_shown, ("forks", "keys", "robbed-bank")),
    ("Retried", try_twice, ("sign-or-reject", "robbed-bank", "outage")),
    ("Mistaken", partial(finish, is_right=False), ("forks", "keys")),
    ("李雷", solve_step, ("forks", "keys", "your-first-payment")),
    ("Midway", stop_midway, ("robbed-bank", "outage")),
)
"""Students, what each does, and in which lessons."""


def make_homework():
    """Hand in every lesson, two of a teacher's own, and the variants. Keep the grades that this release gives."""
    shutil.copytree(COURSE, TARGET / "lessons", ignore=shutil.ignore_patterns("__*"))
    (HOME / "lessons").mkdir()
    (HOME / "lessons/outage.toml").write_text(OUTAGE, encoding="utf-8")
    shutil.copy(FIRST_EDITION / "forks.toml", HOME / "lessons/my-forks.toml")
    names = ["outage", "my-forks", *sorted(path.stem for path in COURSE.glob("*.toml"))]
    for student, play, lessons in (("Ana Ruiz", finish, names), *VARIANTS):
        for name in lessons:
            lesson = find_lesson(name)
            if all(map(is_offered, lesson.step)):
                page = open_page(name, student)
                play(page)
                page.save()
            else:
                hand_in_solution(lesson, student)
    chainroom("lesson", "grade", HOMEWORK.directory, "--csv", TARGET / "grades.csv")
    rows = csv.DictReader((TARGET / "grades.csv").read_text(encoding="utf-8-sig").splitlines())
    write_json("grades.json", [{column.lower(): cell for column, cell in row.items()} for row in rows])
    (TARGET / "grades.csv").unlink()
    (TARGET / "class.csv").write_text('Name;Class\n"Ruiz, Ana";7b\n李雷;7b\n', encoding="utf-8")
    SAVES.write("forks Ana Ruiz", HOMEWORK.read("forks Ana Ruiz"))


def hand_in_solution(lesson, student):
    """Save the author's solution of a lesson that a page can't offer."""
    seed = choose_seed(lesson, student)
    solved, progress = solve(lesson, seed)
    simulation = build_start(lesson, seed, student)
    simulation.feed(solved.log[len(simulation.log) :])
    simulation.run_until(solved.now_us)
    HOMEWORK.write(get_save_name(simulation), record(simulation, tuple(progress.reached)))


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


def make_class_in_lesson():
    """Stop a class in a lesson: a personal step has ended, and an action of the teacher's attempt is still to come."""
    home = TARGET / "class-in-lesson"
    (home / "lessons").mkdir(parents=True)
    (home / "lessons/outage.toml").write_text(OUTAGE, encoding="utf-8")
    with serve(home, "--class", "--seed", "7", *SMALL) as (process, client):
        ask = partial(ask_class, client)
        code = ask("GET", "/class")["code"]
        tokens = {name: ask("POST", "/join", code=code, name=name) for name in ("Ana Ruiz", "Ben")}
        ask("PUT", "/class/lesson", name="outage")
        ask("POST", "/class/me/vote", tokens["Ben"], answer=1)
        ask("POST", "/class/lesson/step")
        ask("POST", "/class/lesson/action", values={"node": "7"})
        time.sleep(2)
        ask("POST", "/class/clock", is_playing=False)
        process.send_signal(signal.SIGTERM)
        process.wait()
    write_json("class-in-lesson/tokens.json", tokens)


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
    for make in (make_dev, make_class, make_class_in_lesson, make_wallet, make_runs, make_homework):
        make()
    for folder in (TARGET / "dev", *TARGET.glob("*/cache")):
        shutil.rmtree(folder, ignore_errors=True)
    for leftover in (*TARGET.rglob("*.lock"), *TARGET.rglob("*.bak")):
        leftover.unlink()
    names = [path.stem for path in sorted(SAVES.directory.glob("*.json"))]
    write_json("digests.json", {name: SAVES.read(name)["digest"] for name in names})
