"""The documentation matches the code: its examples run, its commands exist, its lists are complete."""

import os
import re
import runpy
import subprocess
import sys
import tomllib
from pathlib import Path
from shutil import copytree

import click
import pytest
from playwright.async_api import Page

from app.cli.root import cli
from app.course.catalogue import iter_lessons, read_lesson
from app.course.solving import Stages, try_lesson
from app.course.syllabus import read_short_path
from app.terminal.shell.themes import OWN_VARIABLES
from app.views.manual.pages import follow_link
from chain.adversary.behaviours import BEHAVIOURS
from chain.analytics.grades import read_weights
from chain.lab.compare import compute_score
from chain.network.parameters import MAX_NODES
from chain.scenario import build, load_scenario
from chain.simulation.report import compute_report
from chain.wallet.derivation import PRESETS
from tests.helpers.manual_pages import ROOT, get_blocks, get_calls, read
from tests.released.releases import FILES

PAGES = [ROOT / "README.md", ROOT / "CHANGELOG.md", *sorted((ROOT / "docs").rglob("*.md"))]
NAMES = [page.relative_to(ROOT).as_posix() for page in PAGES]


def get_cells(name: str, heading: str, column: int = 0) -> list[str]:
    """A column of the table below a heading, without its header."""
    section = re.split(r"\n#+ ", f"\n{read(name)}".partition(f"\n{heading}\n")[2])[0]
    return [line.split(" | ")[column].strip("| ") for line in section.splitlines() if line.startswith("| ")][2:]


# Links ----------------------------------------------------------------------------------------------------------------


def get_anchors(page: Path) -> set[str]:
    text = re.sub(r"^```.*?^```", "", page.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)
    headings = re.findall(r"^#+ (.+)$", text, re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("name", NAMES)
def test_links_and_anchors_resolve(name: str) -> None:
    for link in re.findall(r"\]\(([^)\s]+)\)", read(name)):
        target, _, anchor = link.partition("#")
        page = (ROOT / name).parent / target if target else ROOT / name
        assert ":" in target or page.exists(), link
        assert not anchor or ":" in target or anchor in get_anchors(page), link


def test_published_links_still_lead_to_text() -> None:
    """GitHub has no redirects, so a page that is split keeps its name and its headings."""
    for link in read("tests/released/manual_links.txt").split():
        page, _, anchor = link.partition("#")
        assert anchor in get_anchors(ROOT / "docs" / page), link
        section = follow_link("", link)
        assert section.anchor == anchor, link
        has_subsections = f"{section.markdown}### " in read(f"docs/{page}")
        assert section.passages or has_subsections, link


def test_every_page_can_be_reached_from_the_readme() -> None:
    """Follow links; a link to a folder leads to all of its pages."""
    reached = set[Path]()
    left = [ROOT / "README.md"]
    while left:
        page = left.pop()
        if page not in reached:
            reached.add(page)
            for link in re.findall(r"\]\(([^)#:\s]+)", page.read_text(encoding="utf-8")):
                target = (page.parent / link).resolve()
                if target.is_dir():
                    left += target.glob("*.md")
                elif target.suffix == ".md":
                    left.append(target)
    assert [name for page, name in zip(PAGES, NAMES, strict=True) if page not in reached] == []


def test_the_contents_list_every_page() -> None:
    """The contracts have a list of their own."""
    lists = ["docs/README.md", "docs/contracts/README.md"]
    listed = {(ROOT / name).parent / link for name in lists for link in re.findall(r"\]\(([^)#]+)", read(name))}
    assert set((ROOT / "docs").rglob("*.md")) - listed == {ROOT / "docs" / "README.md"}


# Commands -------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", NAMES)
def test_documented_commands_parse(name: str) -> None:
    """Commands and options are parsed as on the command line, but not run."""
    for words in get_calls(name):
        command: click.Command | None = cli
        rest = words
        while isinstance(command, click.Group) and rest and not rest[0].startswith("-"):
            _, command, rest = command.resolve_command(click.Context(command, **cli.context_settings), rest)
        assert command is not None
        context = click.Context(command, **cli.context_settings)  # click keeps the names of the option for help
        command.make_parser(context).parse_args(rest)


SLOW = ["docs/wallet.md"] if os.environ.get("CHAINROOM_FULL") else []


@pytest.mark.parametrize("name", ["docs/saves.md", "docs/explorer.md", *SLOW])
def test_commands_run_as_printed(name: str, tmp_path: Path) -> None:
    files = tmp_path / "files"
    copytree(FILES / "0.1.0", files)
    (files / "proof-transaction.json").rename(files / "proof.json")
    (tmp_path / "password").write_text("slow otter lamp 42")
    lines = [line for line in "".join(get_blocks(name, "sh")).splitlines() if not line.startswith("chainroom play")]
    homes = {"CHAINROOM_HOME": str(tmp_path), "CHAINROOM_PASSWORD_FILE": str(tmp_path / "password")}
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    done = subprocess.run(
        ["bash", "-euo", "pipefail", "-c", "\n".join(lines)],
        cwd=files,
        env=os.environ | homes | {"PATH": path},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr


# Examples -------------------------------------------------------------------------------------------------------------


def test_library_examples_run_as_printed(tmp_path: Path, monkeypatch, capsys) -> None:
    """The examples run in order, and each expression of the last table."""
    monkeypatch.chdir(tmp_path)
    names: dict[str, object] = {"__name__": "__main__"}
    outputs = []
    for example in get_blocks("docs/library.md", "python"):
        exec(example, names)  # noqa: S102
        outputs.append(capsys.readouterr().out)
    first, _, sweep, network, _, strategy, market, payment = outputs
    assert re.match(r"2\.\d% of 7\d\d blocks are stale", first)
    assert [line.split()[:3] for line in sweep.splitlines()[::4]] == [
        ["2", "10s", "1"],
        ["2", "60s", "2"],
        ["4", "10s", "3"],
    ]
    assert network.count("'delay_seconds': 0.0") == 4
    assert 0.5 < float(strategy) < 0.7
    assert 2.4 < eval(market)["price"] < 2.6  # noqa: S307
    assert "kind='transaction', node=3" in payment
    assert len(repr(names["scenario"])) < 400, "a notebook prints what a cell ends with"
    for expression in get_cells("docs/library.md", "## More from a run", 1):
        eval(expression.strip("`"), names)  # noqa: S307


def test_toml_examples_are_valid(tmp_path: Path) -> None:
    for name in NAMES:
        for block in get_blocks(name, "toml"):
            if "[question]" in block:
                (tmp_path / "lesson.toml").write_text(block, encoding="utf-8")
                assert try_lesson(Stages(read_lesson(tmp_path / "lesson.toml"))).reached
            elif "[[part]]" in block or "[[step]]" in block or name == "docs/figures.md":
                continue  # plans and parts of lessons have their own tests, and the gallery is made from the course
            elif "worst = " in block:
                read_weights(block)
            elif "primary" not in block and "[parts.rules." not in block:  # themes and tutorials have their own tests
                load_scenario(block, name)


# Lists ----------------------------------------------------------------------------------------------------------------


def test_the_scenario_reference_is_current() -> None:
    for page, text in runpy.run_path(str(ROOT / "tools" / "make_scenarios.py"))["build_pages"]().items():
        assert page.read_text(encoding="utf-8") == text, "run tools/generate.py"


def test_the_command_reference_is_current() -> None:
    page = runpy.run_path(str(ROOT / "tools" / "make_commands.py"))["build_page"]()
    assert "### chainroom lab attack double-spend\n" in page
    assert read("docs/commands.md") == page, "run tools/generate.py"


def test_generate_runs_every_generator() -> None:
    generate = runpy.run_path(str(ROOT / "tools" / "generate.py"))
    scripts = {*generate["QUICK_SCRIPTS"], *generate["SLOW_SCRIPTS"]}
    assert all((ROOT / "tools" / script).exists() for script in scripts)
    generators = {path.name for path in (ROOT / "tools").glob("make_*.py")}
    assert generators - scripts == {"make_lock.py", "make_world_map.py"}


def test_every_report_key_is_documented() -> None:
    report = compute_report(build(load_scenario("[network]\nnodes = 2", "small"))) | {"wall_seconds": 0.0}
    keys = {
        f"{key}.{inner}" if isinstance(value, dict) and value else key
        for key, value in report.items()
        for inner in (value if isinstance(value, dict) and value else [""])
    }
    assert keys == set(re.findall(r"^\| `([a-z0-9_.]+)` \|", read("docs/report.md"), re.MULTILINE))


def test_documented_layers_match_the_import_linter() -> None:
    contracts = tomllib.loads(read("pyproject.toml"))["tool"]["importlinter"]["contracts"]
    layers = {contract["containers"][0]: contract["layers"] for contract in contracts if "containers" in contract}
    for package, heading in (("chain", "### The engine"), ("app", "### The program")):
        written = [re.findall(r"`([\w.]+)`", cell) for cell in get_cells("docs/design.md", heading)]
        assert written == [layer.split(" | ") for layer in layers[package]]


def test_the_design_names_every_folder_of_the_open_run() -> None:
    written = re.findall(r"`(\w+)`", " ".join(get_cells("docs/design.md", "### The open run")))
    assert set(written) == {path.parent.name for path in (ROOT / "app/run").glob("*/__init__.py")}


def test_every_dependency_is_documented() -> None:
    project = tomllib.loads(read("pyproject.toml"))["project"]
    extras = project["optional-dependencies"]
    needed = [*project["dependencies"], *extras["fast"], *extras["cluster"]]
    written = " ".join(get_cells("docs/design.md", "## Packaging and dependencies"))
    assert set(re.findall(r"[a-z][\w-]+", re.sub(r"\(extra `\w+`\)", "", written))) == {
        re.match(r"[\w-]+", requirement)[0] for requirement in needed
    }


def test_tables_list_all_behaviours_presets_and_theme_variables() -> None:
    behaviours = get_cells("docs/attacks.md", "## Byzantine nodes")
    assert {behaviour for behaviour in behaviours if behaviour.startswith("`")} == {f"`{name}`" for name in BEHAVIOURS}
    presets = re.findall(r"^\| `([\w-]+)`.*?\| (?:`(.+?)`|none)", read("docs/wallet.md"), re.MULTILINE)
    assert {name: re.sub(r"\bn\b", "{account}", path) or "seed" for name, path in presets} == PRESETS
    named = re.sub(r"`([\w-]+)1` … `[\w-]+?(\d)`", spell_out, " ".join(get_cells("docs/themes.md", "# Themes")))
    assert set(re.findall(r"`([\w-]+)`", named)) == set(OWN_VARIABLES)


def spell_out(span: re.Match[str]) -> str:
    return " ".join(f"`{span[1]}{number}`" for number in range(1, int(span[2]) + 1))


def test_every_scoreboard_row_is_documented() -> None:
    keys = compute_score(build(load_scenario("[network]\nnodes = 2", "small"))).keys()
    named = read("docs/experiments.md").replace("`…_per_block`", "").split("## The scoreboard")[1]
    per = {"messages", "bytes"}
    known = set(re.findall(r"`(\w+)`", named)) | {
        f"{quantity}_per_{unit}" for quantity in per for unit in ("block", "transaction")
    }
    assert set(keys) - {"protocol", "virtual_seconds", "submitted"} - known == set()


def test_the_numbers_in_the_readme_are_those_of_the_program() -> None:
    readme = " ".join(read("README.md").split())
    assert f"a course of {len(list(iter_lessons()))} lessons" in readme
    assert f"the short path: {len(read_short_path().lessons)} lessons" in readme
    assert f"up to {MAX_NODES:_} nodes".replace("_", " ") in readme


def test_glossary_terms_are_unique() -> None:
    terms = re.findall(r"^- \*\*([^*]+)\*\*", read("docs/glossary.md"), re.MULTILINE)
    assert len(terms) == len(set(terms)) > 80


# Pictures -------------------------------------------------------------------------------------------------------------


def test_every_picture_is_used_and_every_svg_has_the_same_width() -> None:
    used = {name for page in NAMES for name in re.findall(r"screenshots/([\w.-]+)\)", read(page))}
    assert used == {path.name for path in (ROOT / "docs" / "screenshots").iterdir()}
    drawings = [read(f"docs/screenshots/{name}") for name in used if name.endswith(".svg")]
    widths = {re.search(r'viewBox="0 0 (\d+)', drawing)[1] for drawing in drawings}
    assert len(widths) == 1


def test_the_opening_picture_is_small_and_shows_one_payment_final_and_one_undone() -> None:
    picture = read("docs/screenshots/opening.svg")
    assert re.search(
        r"<title>Signed\. .* Final by depth\. The network is split\. .* Undone by a reorg\. .*The replay", picture
    )
    assert len(picture) < 650_000


async def test_the_opening_picture_respects_reduced_motion(desktop: Page) -> None:
    await desktop.emulate_media(reduced_motion="no-preference")
    await desktop.goto((ROOT / "docs" / "screenshots" / "opening.svg").as_uri())
    count = "document.getAnimations().filter(it => it.playState === 'running').length"
    assert await desktop.evaluate(count) > 100
    await desktop.emulate_media(reduced_motion="reduce")
    assert await desktop.evaluate(count) == 0
    letters = {}  # frames share letters, so one word may be spread over several elements
    for text in await desktop.locator("g[opacity='1'] text").all():
        y = float(await text.get_attribute("y"))
        positions = [(y, float(x)) for x in (await text.get_attribute("x")).split()]
        letters |= dict(zip(positions, await text.text_content(), strict=True))
    shown = "".join(letters[position] for position in sorted(letters))
    assert "Minedinblock" in shown
    assert "Spreading" not in shown
