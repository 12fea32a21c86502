"""The fault in docs/adding-a-fault.md works exactly as printed, in a copy of the engine."""

import json
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PAGE = ROOT / "docs" / "adding-a-fault.md"

RUN_BROWNOUT = """
import json
from app.run.faults.syntax import list_faults, parse_fault, write_fault
from app.run.saves.starting import read_shipped_scenario
from chain.lab.chaos.plans import draw_plan
from chain.scenario import build
from chain.simulation.faults import get_name
from chain.units import SECOND

run = build(read_shipped_scenario("classroom"))
def count_offline():
    return sum(not run.world.network.links.is_online_now(node) for node in range(run.world.node_count))

fault = parse_fault("brownout all 40% for 10s")
run.submit(fault)
offline = [count_offline()]
run.run_until(11 * SECOND)
offline.append(count_offline())
drawn = (step.command for number in range(200) for step in draw_plan(1, number).steps)
print(json.dumps({
    "nodes": run.world.node_count,
    "offline": offline,
    "text": write_fault(fault),
    "words": [fault.describe(), fault.describe(is_over=True)],
    "offered": [write_fault(offer) for offer in list_faults(run.world, 0)],
    "is_drawn": "brownout" in map(get_name, drawn),
}))
"""


def read_blocks(language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```", PAGE.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)


def run_python(project: Path, *arguments: str) -> str:
    """Run Python in a folder, whose packages take precedence over the installed ones. Return the output."""
    result = subprocess.run(
        [sys.executable, *arguments], cwd=project, capture_output=True, encoding="utf-8", timeout=120, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with a copy of the engine, after steps 1 and 2."""
    folder = tmp_path_factory.mktemp("project")
    shutil.copytree(ROOT / "chain", folder / "chain")
    definition, registration = read_blocks("python")
    module = folder / "chain" / "simulation" / "fault_kinds.py"
    source = module.read_text(encoding="utf-8")
    union = re.search(r"^AnyFault = (\(.*?\)|[^\n]*)", source, re.MULTILINE | re.DOTALL)
    assert union is not None
    module.write_text(source.replace(union[0], f"{definition}\n\n{union[0]} {registration}"), encoding="utf-8")
    return folder


def test_the_printed_commands_run_save_and_verify_the_fault(project: Path) -> None:
    (commands,) = read_blocks("sh")
    for line in commands.splitlines():
        program, *arguments = shlex.split(line)
        assert program == "chainroom"
        run_python(project, "-m", "app", *arguments, "--saves", str(project / "runs"))


def test_the_fault_takes_effect_has_words_and_is_offered_and_drawn(project: Path) -> None:
    result = json.loads(run_python(project, "-c", RUN_BROWNOUT))
    assert result["offline"] == [(result["nodes"] * 40 + 99) // 100, 0]
    assert result["text"] == "brownout all 40% for 10s"
    assert result["words"] == ["all nodes: 40 % of the nodes have no power", "all nodes: the power is back"]
    assert "brownout europe 50%" in result["offered"]
    assert result["is_drawn"]
