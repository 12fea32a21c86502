"""What the package declares and credits, and what its wheel and source distribution contain."""

import os
import re
import shutil
import subprocess
import sys
import tarfile
import tomllib
from importlib.metadata import packages_distributions
from pathlib import Path
from string import Template
from zipfile import ZipFile

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from packaging.version import Version

from tests.helpers.installing import UV, read_readme_command

ROOT = Path(__file__).parents[1]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
OURS = ("app", "chain", "chainroom")
GPL_FOLDER = "chain/contracts/library/rules_6"
INSTALLER = (
    ".python-version",
    "tools/install.py",
    "tools/prepare_venv.py",
    *(f"tools/installer/{path.name}" for path in (ROOT / "tools/installer").glob("*.py")),
)
OF_PYODIDE = ("js", "pyodide")
IN_OWN_FOLDER = ("vyper",)
NOT_EVERYWHERE = {"blake2b": ["blake2b-py"], "sha3": ["safe-pysha3"]}
"""Modules that may not be installed, and whose packages have other names."""
IMPORT = re.compile(r"^ *(?:from (\w+)[\w.]* import |import (\w+)[\w.]*(?: as \w+)?(?: +#.*)?$)", re.MULTILINE)


def read(name: str) -> str:
    return (ROOT / name).read_text(encoding="utf-8")


def copy_scripts(project: Path) -> None:
    for name in ("setup.py", *INSTALLER):
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, project / name)
    for name in ("pyproject.toml", "requirements.lock"):
        (project / name).touch()


def test_every_imported_package_is_declared() -> None:
    extras = PROJECT["optional-dependencies"]
    lines = [*PROJECT["dependencies"], *extras["fast"], *extras["cluster"]]
    declared = {canonicalize_name(Requirement(line).name) for line in lines}
    sources = [path.read_text(encoding="utf-8") for folder in OURS for path in (ROOT / folder).rglob("*.py")]
    imported = {match[1] or match[2] for source in sources for match in IMPORT.finditer(source)}
    imported -= {*sys.stdlib_module_names, *OURS, *OF_PYODIDE, *IN_OWN_FOLDER}
    assert {"numpy", "nacl", "uvicorn"} <= imported

    packages = {**packages_distributions(), **NOT_EVERYWHERE}
    missing = {name for name in imported if declared.isdisjoint(map(canonicalize_name, packages.get(name, [name])))}
    assert missing == set()


def test_the_description_has_no_link_that_only_works_in_a_clone() -> None:
    assert not re.search(r"\]\((?!https://)", PROJECT["readme"]["text"])


@pytest.mark.parametrize(
    "name", ["pyproject.toml", "requirements.lock", "tools/site/packages.txt", "package-lock.json"]
)
def test_nothing_is_pinned_to_a_pre_release(name: str) -> None:
    """Their makers may delete them, and then no release can be built."""
    text = read(name)
    of_pypi = re.findall(r"[<>=~]=(\d[\w.]*)", text) if name != "package-lock.json" else []
    of_npm = re.findall(r'(?:^npm \S+@|"version": ")([^\s"]+)', text, re.MULTILINE)
    assert of_pypi or of_npm
    assert [version for version in of_pypi if Version(version).is_prerelease] == []
    assert [version for version in of_npm if "-" in version] == []


def run_with_old_python(script: str, folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    program = """
import collections, pathlib, runpy, subprocess, sys
sys.version_info = collections.namedtuple("Version", "major minor micro")(3, 13, 1)
runpy.run_path(sys.argv.pop(), run_name="__main__")
"""
    copy_scripts(folder)
    command = [sys.executable, "-X", "utf8", "-c", program, folder / script]
    variables = os.environ | variables
    return subprocess.run(command, cwd=folder, env=variables, capture_output=True, encoding="utf-8", check=False)


@pytest.mark.parametrize("script", ["setup.py", "tools/install.py"])
def test_refuses_an_old_python_in_one_sentence(script: str, tmp_path: Path) -> None:
    ended = run_with_old_python(script, tmp_path)
    [sentence] = ended.stderr.splitlines()
    assert ended.returncode == 1
    assert f"needs Python {PROJECT['requires-python'].removeprefix('>=')} or newer, not 3.13" in sentence
    assert not (tmp_path / ".venv").exists()


@pytest.mark.parametrize(
    ("installed", "command"),
    [
        ("3.15.0", "PYENV_VERSION=3.15.0 pyenv exec python3 "),
        ("3.13.9", "pyenv install 3.14 && PYENV_VERSION=3.14 pyenv exec python3 "),
    ],
)
def test_with_pyenv_an_old_python_names_a_version_that_pyenv_has_or_installs(
    installed: str, command: str, tmp_path: Path
) -> None:
    (tmp_path / "versions" / installed).mkdir(parents=True)
    ended = run_with_old_python("tools/install.py", tmp_path, PYENV_ROOT=str(tmp_path))
    assert f"“{command}{tmp_path / 'tools/install.py'}”" in ended.stderr


def find_install_command(location: str) -> str:
    """Return a command of the README by its marker, or the page's."""
    if location != "page":
        return read_readme_command(location)
    [line] = re.findall(r'"macOS and Linux": `(.*)`', read("app/web/static/site/front.js"))
    return Template(line).substitute(VENV=".venv", BIN=".venv/bin/", SITE="site/")


@pytest.mark.e2e
@pytest.mark.needs("Unix shells")
@pytest.mark.parametrize("location", ["start", "test", "page"])
@pytest.mark.parametrize(
    ("program", "is_working"), [("#!/bin/sh", True), ("#!/removed/python", False), ("#!/bin/sh\nexit 1", False)]
)
def test_a_failed_install_command_keeps_an_installation_that_works_and_replaces_any_other(
    location: str, program: str, is_working: bool, tmp_path: Path
) -> None:
    scripts = {
        ".venv/bin/chainroom": program,
        ".venv/bin/pip": "#!/bin/sh\nexit 1",
        "python3": f'#!/bin/sh\nexec "{sys.executable}" "$@"',
    }
    (tmp_path / ".venv/bin").mkdir(parents=True)
    for name, text in scripts.items():
        (tmp_path / name).write_text(f"{text}\n")
        (tmp_path / name).chmod(0o755)
    copy_scripts(tmp_path)
    variables = os.environ | {"PATH": f"{tmp_path}:{os.defpath}", "PIP_NO_INDEX": "1"}
    ended = subprocess.run(["sh", "-c", find_install_command(location)], cwd=tmp_path, env=variables, check=False)
    assert ended.returncode != 0
    assert (tmp_path / ".venv/bin/chainroom").exists() == is_working
    assert (tmp_path / ".venv/pyvenv.cfg").exists() != is_working


def test_the_install_command_stops_in_another_projects_folder(tmp_path: Path) -> None:
    copy_scripts(tmp_path / "clone")
    script = tmp_path / "clone/tools/install.py"
    (tmp_path / ".venv/kept").mkdir(parents=True)
    ended = subprocess.run([sys.executable, script], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert ended.returncode == 1
    assert "in chainroom's folder" in ended.stderr
    assert (tmp_path / ".venv/kept").exists()


def test_the_notice_names_every_test_vector_and_only_files_that_exist() -> None:
    named = {ROOT / name for name in re.findall(r"`((?:app|chain|tests|themes|tools)/[^`]+)`", read("NOTICE.md"))}
    assert [path for path in named if not path.exists()] == []
    vectors = (ROOT / "tests" / "vectors").rglob("*.json*")
    assert [path for path in vectors if named.isdisjoint({path, path.parent})] == []


def test_one_folder_is_under_the_gpl_and_every_statement_of_the_licence_says_so() -> None:
    assert PROJECT["license"] == "MIT AND GPL-3.0-only"
    found = [path.relative_to(ROOT).as_posix() for folder in OURS for path in (ROOT / folder).rglob("LICEN[CS]E*")]
    assert found == [f"{GPL_FOLDER}/LICENSE.txt"]
    assert PROJECT["license-files"] == ["LICENSE", "NOTICE.md", *found]
    assert read(found[0]).split()[:6] == ["GNU", "GENERAL", "PUBLIC", "LICENSE", "Version", "3,"]
    for name in ("NOTICE.md", "CITATION.cff"):
        assert PROJECT["license"] in read(name)
        assert GPL_FOLDER in read(name)
    assert "GPL-3.0-only" in read("README.md")


def read_wheel(folder: Path) -> dict[str, bytes]:
    with ZipFile(next(folder.glob("*.whl"))) as wheel:
        return {name: wheel.read(name) for name in wheel.namelist()}


@pytest.mark.e2e
def test_a_build_in_a_used_folder_has_its_data_inside_app_no_stale_files_and_no_tests(tmp_path: Path) -> None:
    documents = {"README.md", "CHANGELOG.md", "requirements.lock", *INSTALLER, *PROJECT["license-files"]}
    shipped = {"docs/protocols/raft.md", "docs/starter.py", "saves/a.json", "themes/a.toml", "try/packages-1/a.pack"}
    left_out = {"docs/screenshots/a.svg", "saves/a.bak", "try/packages-1/soljson.js", "tests/test_kept.py"}
    (tmp_path / GPL_FOLDER).mkdir(parents=True)
    (tmp_path / "tools/installer").mkdir(parents=True)
    for name in ("pyproject.toml", "setup.py", "MANIFEST.in", "pytest_chainroom.py", *documents):
        shutil.copy(ROOT / name, tmp_path / name)
    for name in ("app/kept.py", "build/lib/app/deleted.py", *shipped, *left_out):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()

    subprocess.run([*UV, "build", "--wheel", "--out-dir", "direct"], cwd=tmp_path, check=True)
    wheel = read_wheel(tmp_path / "direct")
    about = f"chainroom-{PROJECT['version']}.dist-info"
    assert {name.partition("/")[0] for name in wheel} == {"app", "chain", "pytest_chainroom.py", about}
    inside = {f"app/shipped/{name}" for name in shipped}
    assert {name for name in wheel if name.startswith("app/")} == {"app/kept.py", *inside}
    assert {f"{about}/licenses/{name}" for name in PROJECT["license-files"]} <= wheel.keys()
    assert f"License-Expression: {PROJECT['license']}" in wheel[f"{about}/METADATA"].decode()

    subprocess.run([*UV, "build"], cwd=tmp_path, check=True)  # the source distribution, and from it a wheel
    assert read_wheel(tmp_path / "dist") == wheel
    with tarfile.open(next(tmp_path.glob("dist/*.tar.gz"))) as archive:
        names = {name.partition("/")[2] for name in archive.getnames()}
    assert names >= documents | shipped
    assert not names & {"tests", "build", *left_out}
