"""Advice works: each test makes a mistake, takes the suggestion from the output, and runs it."""

import ast
import json
import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import click
import pytest

import app
from app.base.storage.paths import get_saves
from app.base.storage.saves import read_save_file
from app.cli.dev import UNSUPPORTED
from app.cli.root import COMMANDS, cli

ROOT = Path(app.__file__).parent.parent
RUN = "run quiet --until 1s"
COMPARE = "lab compare quiet --until 1s --nodes 4"
SWEEP = "lab sweep quiet --until 1s --seeds 1"
SUGGESTION = re.compile(r"(?:Did you mean|Try|Example:|run:) (.+?)(?: or .+)?\??(?: \(see '.+'\))?$")
OPTION = re.compile(r"(?<![\w-])--[a-z][a-z-]*")
FOREIGN_OPTIONS = {*" ".join(UNSUPPORTED.values()).split(), "--python", "--build-info"}
"""Those of Anvil, uv and Foundry."""


def take_suggestion(result: Any) -> str:
    suggestion = SUGGESTION.search(result.stderr.strip())
    assert suggestion, result.output
    return re.sub(r"^\S*chainroom(\.exe)? ", "", suggestion[1], flags=re.IGNORECASE)


@pytest.fixture(autouse=True)
def without_workers(monkeypatch: pytest.MonkeyPatch) -> None:
    """Compute sweeps in this process, since starting others is slow."""
    monkeypatch.setattr("app.cli.lab.experiments.work_on", lambda tasks, work, *_: map(work, tasks))


@pytest.fixture
def opened(monkeypatch: pytest.MonkeyPatch) -> list[object]:
    """The runs that commands have handed to the interface."""
    runs: list[object] = []
    monkeypatch.setattr("app.cli.root.open_interface", lambda run, **_: runs.append(run))
    return runs


@pytest.mark.parametrize(
    ("command", "mistake", "meant"),
    [
        (RUN, "--set consensus.interval 5s", "--set consensus.interval=5s"),
        (RUN, "--set network.nodes = 5", "--set network.nodes=5"),
        (RUN, "--set=nodes 5", "--set network.nodes=5"),
        (RUN, "--set network.nodes:5", "--set network.nodes=5"),
        (RUN, "--set network.nodes=5 network.degree=3", "--set network.nodes=5 --set network.degree=3"),
        (RUN, "--set network.nodes=5,network.degree=3", "--set network.nodes=5 --set network.degree=3"),
        (RUN, "--set workload.rate_per_s=0,5", "--set traffic.rate_per_s=0.5"),
        (RUN, "--set workload.rate_per_s=many", "--set consensus.interval=5s"),
        (RUN, "nodes=5", "--set network.nodes=5"),
        (RUN, "--consensus proof of work", "--consensus proof-of-work"),
        (RUN, "--consensus raft tendermint", "--consensus raft"),
        (RUN, "--fault 'partiton eurpe'", "--fault '1m partition europe'"),
        (f"{RUN} --consensus raft", "--since soon", "--since 0s"),
        (RUN, "--fault 'partition half at 1s for 10s'", "--fault '1s partition half for 10s'"),
        (f"{RUN} --nodes 3", "--set nodes.stakes=40,50,60", "--set 'nodes.stakes_coins=[40,50,60]'"),
        ("run quiet", "--until 2 seconds", "--until 2s"),
        ("run quiet --set network.nodes=5", "2s", "--until 2s"),
        (COMPARE, "--consensus raft tendermint", "--consensus raft,tendermint"),
        (COMPARE, "--consensus 'raft tendermint'", "--consensus raft,tendermint"),
        (COMPARE, "--consensus raft, pow", "--consensus raft,proof-of-work"),
        (SWEEP, "--vary network.nodes=4-12", "--vary network.nodes=4,8,12"),
        (SWEEP, "--vary network.nodes 4 8", "--vary network.nodes=4,8"),
        (SWEEP, "--vary consensus.interval=5s 10s", "--vary consensus.interval=5s,10s"),
        (SWEEP, "--vary network.nodes=many", "--vary network.nodes=12,24"),
        (SWEEP, "--vary network.topology=x,y", "--vary network.topology=random,ring"),
        (SWEEP, "network.nodes=4,8", "--vary network.nodes=4,8"),
        (f"{SWEEP} --vary network.nodes=4,8", "--plot seed blocks", "--plot seed,blocks"),
        ("analyse a-fork", "--metric fees HashRate", "--metric fees --metric hash_rate"),
        ("analyse a-fork", "--metric fees,price", "--metric fees --metric price"),
        ("lesson assign", "forks,fees", "forks fees"),
    ],
)
def test_the_suggestion_works_in_place_of_the_mistake(shell: Any, command: str, mistake: str, meant: str) -> None:
    refused = shell(f"{command} {mistake}")
    assert refused.exit_code
    suggestion = take_suggestion(refused)
    assert suggestion == meant
    assert (result := shell(f"{command} {suggestion}")).exit_code == 0, result.output


@pytest.mark.parametrize("line", ["run --set consensus.interval 5s", "--set consensus.interval 5s"])
def test_recognises_a_value_that_was_taken_for_a_name(shell: Any, line: str) -> None:
    assert take_suggestion(shell(line)) == "--set consensus.interval=5s"


@pytest.mark.parametrize("mistake", ["--seed 1 2", "--consensus raft tendermint", "--set network.nodes=5 x"])
def test_advises_quotes_only_for_free_text(shell: Any, mistake: str) -> None:
    assert "quotes" not in shell(f"{RUN} {mistake}").stderr
    assert "quotes" in shell(f"{RUN} --save my run").stderr
    assert shell(f"{RUN} --save 'my run'").exit_code == 0


@pytest.mark.parametrize(
    "line",
    ["lab futures quiet --at 2h --until 1m", "lab attack run double-spend --scenario classroom --consensus raft"],
)
def test_gives_no_example_that_would_be_refused_too(shell: Any, line: str) -> None:
    result = shell(line)
    assert (result.exit_code, "Example" in result.stderr) == (1, False)


@pytest.fixture
def wallet(shell: Any) -> None:
    Path("password.txt").write_text("slow otter lamp 42")
    assert shell("wallet create --password-file password.txt").exit_code == 0


def test_advises_force_only_to_commands_that_have_it(shell: Any, wallet: None) -> None:
    shell(f"{RUN} --save paid")
    assert "Use --force" in shell(f"{RUN} --save paid").stderr
    assert shell(f"{RUN} --save paid --force").exit_code == 0
    send = "wallet send Main 5 --faucet --run paid --for 1s --save"
    assert shell(f"{send} paid").stderr.endswith("A save called 'paid' already exists. Choose another name.\n")
    assert shell(f"{send} other").exit_code == 0


def test_analyse_says_that_an_address_works_in_place_of_an_account(shell: Any, wallet: None) -> None:
    assert "enter an address" in shell("analyse a-fork --address Bakery").stderr


def test_the_example_of_a_payment_can_be_sent(shell: Any, wallet: None) -> None:
    result = shell(f"{take_suggestion(shell('wallet send Main 5'))} --faucet --for 1s")
    assert result.exit_code == 0, result.output


def test_advises_quotes_for_a_surname_that_was_taken_for_a_lesson(shell: Any, opened: list[object]) -> None:
    suggestion = take_suggestion(shell("lesson start forks --student Omar Haddad"))
    assert suggestion == "--student 'Ana Ruiz'"
    assert shell(f"lesson start forks {suggestion}").exit_code == 0


def test_a_starter_without_a_suffix_is_named_as_a_file(shell: Any) -> None:
    path = shlex.split(shell("check --starter mine").stdout)[-1]
    assert shell(f"{RUN} --protocol {shlex.quote(path)}").exit_code == 0


def test_a_draft_with_spaces_in_its_name_starts_and_can_be_drafted_again(shell: Any, opened: list[object]) -> None:
    shell("saves export a-fork 'paid 2.json'")
    shell("saves import 'paid 2.json'")
    assert (result := shell(take_suggestion(shell("lesson draft 'paid 2'")))).exit_code == 0, result.output
    assert opened
    path = re.fullmatch(
        r"chainroom: (.+) already exists. Move or delete it first.\n", shell("lesson draft 'paid 2'").stderr
    )
    assert path
    Path(path[1]).unlink()
    assert shell("lesson draft 'paid 2'").exit_code == 0


def test_the_command_for_a_save_keeps_its_folder(shell: Any) -> None:
    shell(f"{RUN} --save 'paid 2' --saves elsewhere")
    command, *words = shlex.split(take_suggestion(shell("run 'paid 2' --saves elsewhere")))
    assert command == "play"
    assert shell(shlex.join(["replay", *words])).exit_code == 0  # play needs a terminal


def test_a_resit_is_advised_in_place_of_a_code(shell: Any) -> None:
    assert "use --resit in place of --code" in shell("lesson assign forks --code abc123").stderr
    assert "add --resit" in shell("lesson assign forks").stderr
    assert shell("lesson assign forks --resit").exit_code == 0


def test_advises_a_protocol_file_only_to_commands_that_can_load_one(shell: Any) -> None:
    shell(f"{RUN} --save own")

    document = read_save_file(get_saves(None) / "own.json")
    document["scenario"]["consensus"] = {"protocol": f"mine.py@{'0' * 16}"}
    Path("own.json").write_text(json.dumps(document))
    assert "--protocol ./mine.py" in shell("replay ./own.json").stderr
    assert "which this command can't load" in shell("lesson draft ./own.json").stderr


def test_the_list_of_attacks_is_also_json(shell: Any) -> None:
    listed = json.loads(shell("lab attack run --json").stdout)
    lines = shell("lab attack run").stdout.splitlines()[1:]
    assert [(attack["name"], attack["scenario"]) for attack in listed] == [
        (line.split()[0], line.split()[3]) for line in lines
    ]


# The messages in the source --------------------------------------------------------------------------------------


def iter_texts(node: ast.AST) -> Iterator[str]:
    """Yield the texts in a module, without docstrings. Calls that name a command are written out."""
    match node:
        case ast.Expr(value=ast.Constant()):
            return
        case ast.Constant(value=str(text)):
            yield text
        case ast.Call(func=ast.Name(id="name_command" | "name_serve" | "suggest_command" as function), args=arguments):
            words = [str(word.value) if isinstance(word, ast.Constant) else "X" for word in arguments]
            group = {"name_serve": "serve", "suggest_command": "wallet"}.get(function)
            yield " ".join(["'chainroom", *([group, *words[1:]] if group else words)])
    for child in ast.iter_child_nodes(node):
        yield from iter_texts(child)


def list_option_names(command: click.Command) -> set[str]:
    return {"--help", *(name for parameter in command.params for name in parameter.opts)}


def iter_commands(command: click.Command) -> Iterator[click.Command]:
    yield command
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from iter_commands(command.get_command(context, name))


def find_unknown_word(line: str) -> str | None:
    """Return a command or an option of a line that doesn't exist where it stands."""
    command: Any = cli
    for word in line.split():
        if word.startswith("--") and word not in list_option_names(command):
            return word
        if isinstance(command, click.Group) and re.fullmatch(r"[a-z][a-z-]*", word):
            command = command.get_command(click.Context(command), word)
            if command is None:
                return word
    return None


def test_every_command_and_option_that_a_message_names_exists() -> None:
    known = FOREIGN_OPTIONS.union(*map(list_option_names, iter_commands(cli)))
    begins = rf"(?:(?<=')|(?<=run: )|(?<=Try )|(?<=Example: )|(?=chainroom (?:{'|'.join(COMMANDS)})\b))"
    quoted = re.compile(rf"{begins}chainroom ((?:[\w./=,|-]*[\w-] ?)+)")
    lines = []
    unknown = []
    for path in (*ROOT.glob("app/**/*.py"), *ROOT.glob("chain/**/*.py")):
        source = path.read_text(encoding="utf-8")
        if not re.search(r"chainroom |--[a-z]|name_(command|serve)", source):
            continue
        for text in iter_texts(ast.parse(source)):
            lines += quoted.findall(text)
            unknown += [f"{path.name}: {name}" for name in OPTION.findall(text) if " " in text and name not in known]
    unknown += [f"{word} in {line}" for line in lines if (word := find_unknown_word(line))]
    assert len(lines) > 30
    assert not unknown


@pytest.mark.needs("deletion of open files")
def test_a_deleted_working_folder_is_an_error_not_a_crash(chainroom: Any, tmp_path: Path, monkeypatch: Any) -> None:
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")
    (tmp_path / "work").rmdir()
    for command in ("saves export a-fork out.json", "saves import in.json", "run ./mine.toml"):
        result = chainroom(*command.split())
        assert result.exit_code == 1
        assert "bug" not in result.stderr
