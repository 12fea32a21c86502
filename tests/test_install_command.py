"""The README's two commands, run by a shell in a small stand-in for the project."""

import base64
import shutil
import signal
import socket
import threading
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

import pytest

from tests.helpers.installing import ROOT, find_packages, read_readme_command
from tests.helpers.small_project import SmallProject
from tests.helpers.small_wheel import write_wheel

pytestmark = [pytest.mark.e2e, pytest.mark.needs("Unix shells")]
INSTALL_FOR_TESTS = read_readme_command("test").partition(" && ")[0]
REINSTALL = ".venv/bin/pip install -q -c requirements.lock ."
READ_ONLY = """
import sys

def refuse(event, arguments):
    if event == "open" and str(arguments[0]).endswith("install.py") and "+" in (arguments[1] or ""):
        raise PermissionError(13, "Permission denied")

sys.addaudithook(refuse)
"""
"""As on Windows, where ``os.access`` doesn't look at a folder's permissions."""


@pytest.fixture
def project(tmp_path: Path) -> SmallProject:
    project = SmallProject(tmp_path)
    project.add_environment()
    return project


def test_a_fresh_clone_is_installed_from_pips_own_index_with_the_locked_versions(tmp_path: Path) -> None:
    project = SmallProject(tmp_path)
    project.write("needs.txt", "Requires-Dist: helper\n")
    project.write("../pip.conf", f"[global]\nquiet = 2\nindex-url = {project.publish('helper', '1', '2')}\n")
    ended = project.start()
    assert ended.stdout == "first\n"
    assert "helper-1" in project.list_packages()
    assert project.run(".venv/bin/pip --version").returncode == 0
    assert "uv" not in ended.stderr.replace(str(tmp_path), "")
    assert ended.stderr.startswith("Installing chainroom into .venv.")
    assert len(ended.stderr.splitlines()) < 8
    assert all(line.isprintable() for line in ended.stderr.split("\n"))


@pytest.mark.parametrize(
    ("settings", "variables"),
    [
        ("[install]\nindex_url = file:///nowhere", {}),
        ("[global]\nindex-url = https://pypi.org/simple", {"PIP_INDEX_URL": "file:///nowhere"}),
        ("", {"PIP_NO_INDEX": "1"}),
        ("[global]\nproxy = http://127.0.0.1:1", {}),
        ("[global]\nconstraint = ../constraints.txt", {}),
    ],
)
def test_uv_is_not_used_if_pip_has_its_own_way_to_packages(
    project: SmallProject, settings: str, variables: dict[str, str]
) -> None:
    project.write("../pip.conf", settings)
    project.write("../constraints.txt", "--index-url file:///nowhere\n")
    assert project.start(**variables).stdout == "first\n"
    assert project.list_uv_calls() == []


def test_uv_is_not_used_if_any_of_pips_files_replaces_the_index(project: SmallProject) -> None:
    del project.variables["PIP_CONFIG_FILE"]
    project.write("../.pip/pip.conf", "[global]\nindex-url = https://pypi.org/simple")
    project.write("../.config/pip/pip.conf", "[global]\nindex-url = file:///nowhere")
    assert project.start().stdout == "first\n"
    assert project.list_uv_calls() == []


def test_uv_is_used_if_pip_only_has_more_sources_but_without_settings_of_its_own(project: SmallProject) -> None:
    project.write("../pip.conf", "[global]\nextra-index-url = file:///nowhere\nfind-links = .\nno-index = false\n")
    project.write("uv.toml", "this is not TOML")
    project.run("python3 -m venv --without-pip ../other")
    other = str(project.folder / "other")
    ended = project.start(UV_DEFAULT_INDEX="file:///nowhere", UV_PYTHON=other, VIRTUAL_ENV=other, CONDA_PREFIX=other)
    assert ended.stdout == "first\n"
    assert "with pip" not in ended.stderr
    [call] = project.list_uv_calls()
    assert "requirements.lock" in call["arguments"]
    assert [name for name in call["variables"] if name.startswith("UV_")] == ["UV_SYSTEM_CERTS"]
    assert list(find_packages(Path(other)).iterdir()) == []


def test_pip_takes_over_if_uv_fails(project: SmallProject) -> None:
    ended = project.start(FAILING_UV="1")
    assert ended.stdout == "first\n"
    assert "with uv: failed" in ended.stderr


def test_a_setting_that_would_install_elsewhere_is_named(project: SmallProject) -> None:
    ended = project.start(PIP_TARGET=str(project.folder / "elsewhere"), PIP_NO_INDEX="1")
    assert ended.returncode == 1
    assert "setting 'target'" in ended.stderr
    assert not (project.folder / "elsewhere").exists()


def test_ctrl_c_ends_the_installation_and_repeating_it_repairs_the_environment(project: SmallProject) -> None:
    project.run(INSTALL_FOR_TESTS)
    project.write("requirements.lock", "helper==2\n")
    terminal = project.open_terminal(WAITING_UV="1")
    terminal.expect(r"Installing packages with uv \(\d+ s\)  Downloading something")
    terminal.sendintr()
    terminal.expect("Repeat the command")
    assert "with pip" not in terminal.before + terminal.read()
    terminal.close()
    assert terminal.exitstatus != 0

    shutil.rmtree(find_packages(project.clone / ".venv") / "chainroom-1.dist-info")  # as if it had been half done
    (project.clone / ".venv/bin/chainroom").unlink()
    assert project.start().stdout == "first\n"
    assert {"--force-reinstall", "--editable"} <= set(project.list_uv_calls()[-1]["arguments"])
    assert project.start().stderr == ""


def test_a_second_installation_waits_until_the_first_has_ended_or_is_killed(project: SmallProject) -> None:
    first = project.open_terminal("exec python3 tools/install.py", WAITING_UV="1")
    first.expect("Downloading something")
    second = project.open_terminal()
    second.expect("Waiting for another installation")
    assert len(project.list_uv_calls()) == 1
    first.kill(signal.SIGKILL)
    second.expect(r"Installed in \d+ s.\s+first")
    first.close()
    second.close()


def test_an_installation_starts_in_a_folder_that_only_seems_writable(project: SmallProject) -> None:
    project.start().check_returncode()
    hook = project.folder / "read-only"
    hook.mkdir()
    (hook / "sitecustomize.py").write_text(READ_ONLY, encoding="utf-8")
    repeated = project.start(PYTHONPATH=str(hook))
    assert (repeated.stdout, repeated.stderr) == ("first\n", "")


@pytest.mark.parametrize(
    ("damage", "tool"),
    [
        ("rm helper.py", "uv"),
        ("rm helper.py helper-1.dist-info/RECORD", "pip"),
        (": > helper-1.dist-info/METADATA", "uv"),
    ],
)
def test_a_half_installed_package_is_repaired_even_if_only_an_extra_needs_it(
    project: SmallProject, damage: str, tool: str
) -> None:
    wheel = write_wheel(project.folder, "helper", "1", {"helper.py": "print('whole')"})
    project.write("requirements.lock", f"helper==1\n--find-links {project.folder}\n")
    project.run(f".venv/bin/pip install --no-index {wheel}").check_returncode()
    project.start()
    packages = find_packages(project.clone / ".venv")
    project.run(f"cd '{packages}' && {damage}").check_returncode()
    repeated = project.start(PIP_NO_INDEX="1" if tool == "pip" else "0")
    assert (repeated.stdout, repeated.stderr.count("Installing packages")) == ("first\n", 1)
    assert project.run(".venv/bin/python -m helper").stdout == "whole\n"
    assert project.start().stderr == ""


def test_repeating_installs_nothing_until_the_source_changes(project: SmallProject) -> None:
    project.start()
    project.write("my-export.csv", "")
    repeated = project.start(FAILING_UV="1", PIP_NO_INDEX="1")
    assert (repeated.stdout, repeated.stderr) == ("first\n", "")

    project.change_source("other")
    assert project.run(".venv/bin/chainroom").stdout == "first\n", "it is a copy"
    assert project.start().stdout == "other\n"
    project.write("docs/new.md", "")
    assert "Installing" in project.start().stderr


def test_another_commands_installation_is_replaced_only_if_it_differs(project: SmallProject) -> None:
    project.start()
    project.run(REINSTALL, PIP_NO_INDEX="1").check_returncode()
    assert project.start().stderr == ""

    project.change_source("other")
    project.run(REINSTALL, PIP_NO_INDEX="1").check_returncode()
    project.change_source("first")
    assert project.start().stdout == "first\n"


def test_an_upgrade_keeps_extras_and_a_failed_one_keeps_the_old_version(project: SmallProject) -> None:
    project.start()
    extra = write_wheel(project.folder, "extra", "1", {"extra.py": ""})
    project.run(f".venv/bin/pip install --no-index {extra}").check_returncode()
    assert project.start().stderr == ""

    project.write("app/main.py", "def main(:")
    failed = project.start()
    assert (failed.returncode, failed.stdout) == (1, "")
    assert "SyntaxError" in failed.stderr
    assert "You can still start" in failed.stderr
    assert project.run(".venv/bin/chainroom").stdout == "first\n"
    project.change_source("other")
    assert project.start().stdout == "other\n"
    assert "extra-1" in project.list_packages()


def test_starting_keeps_an_editable_installation_even_if_its_source_was_broken(project: SmallProject) -> None:
    project.write("needs.txt", "Requires-Dist: helper; extra == 'test'\n")
    project.variables["PIP_INDEX_URL"] = project.publish("helper", "1")
    project.start()
    assert "helper-1" not in project.list_packages()
    project.run(INSTALL_FOR_TESTS).check_returncode()
    assert project.run(INSTALL_FOR_TESTS).stderr == ""

    project.write("app/main.py", "def main(:")
    assert "SyntaxError" in project.start().stderr
    project.change_source("second")
    assert project.start().stdout == "second\n"
    project.change_source("the third")
    repeated = project.start()
    assert (repeated.stdout, repeated.stderr) == ("the third\n", "")
    assert "helper-1" in project.list_packages()


def test_a_copied_folder_gets_its_own_environment(project: SmallProject) -> None:
    project.start()
    original = project.clone
    project.clone = shutil.copytree(original, project.folder / "copy", symlinks=True)
    project.change_source("copied")
    assert project.start(PIP_NO_INDEX="1").stdout == "copied\n"
    assert str(project.clone) in project.run(".venv/bin/pip --version").stdout
    assert project.run(f"'{original}/.venv/bin/chainroom'").stdout == "first\n"


def test_an_index_that_is_unreachable_or_lacks_a_package_is_named_as_the_cause(project: SmallProject) -> None:
    project.write("needs.txt", "Requires-Dist: helper\n")
    with socket.socket() as unanswered:
        unanswered.bind(("127.0.0.1", 0))
        ended = project.start(PIP_INDEX_URL=f"http://127.0.0.1:{unanswered.getsockname()[1]}", PIP_RETRIES="1")
    assert ended.returncode == 1
    assert ended.stderr.endswith("can't be reached. Check your connection and any proxy, and repeat the command.\n")

    ended = project.start(PIP_INDEX_URL=project.publish("helper", "2"), PIP_QUIET="1")
    assert "helper==1" in ended.stderr
    assert "can't find the required version" in ended.stderr
    assert "Replacing" not in ended.stderr


class IndexWithPassword(SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.headers["Authorization"] == f"Basic {base64.b64encode(b'maya:secret').decode()}":
            super().do_GET()
        else:
            self.send_error(401)


def test_pips_question_for_a_password_reaches_the_user(project: SmallProject) -> None:
    project.write("needs.txt", "Requires-Dist: helper\n")
    project.publish("helper", "1")
    with HTTPServer(("127.0.0.1", 0), partial(IndexWithPassword, directory=project.folder / "index")) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        terminal = project.open_terminal(PIP_INDEX_URL=f"http://127.0.0.1:{server.server_port}")
        terminal.expect(r"\rUser for [\d.:]+: ")
        terminal.sendline("maya")
        terminal.expect("Password: ")
        terminal.sendline("secret")
        if terminal.expect(["first", "Save credentials"]):  # some versions of pip ask this too
            terminal.sendline("n")
            terminal.expect("first")
        terminal.close()
        server.shutdown()


def test_the_modules_that_the_installer_compiles_exist(project: SmallProject) -> None:
    listing = "cd tools && python3 -c 'from installer.packages import FIRST_MODULES; print(FIRST_MODULES)'"
    for name in project.run(listing).stdout.strip().split(", "):
        assert (ROOT / f"{name.replace('.', '/')}.py").is_file()


def test_the_installer_watches_all_that_a_wheel_is_built_from(project: SmallProject) -> None:
    listing = "cd tools && python3 -c 'from installer.record import COPIED; print(*COPIED)'"
    watched = set(project.run(listing).stdout.split())
    shipped = (ROOT / "setup.py").read_text(encoding="utf-8").partition("SHIPPED = (")[2].partition(")")[0]
    folders = {pattern.strip(' "').partition("/")[0] for pattern in shipped.split(",")}
    packages = {path.parent.name for path in ROOT.glob("*/__init__.py")}
    assert watched == folders | packages | {"pytest_chainroom.py"}
