"""Copying and pasting, with a desktop's clipboard and without. No uncertain copy is claimed to have worked."""

import os
from typing import Any

import pytest
from textual import events
from textual.widgets import Input

from app.base import system_clipboard
from app.base.entities import Entity
from app.terminal.shell.dialogs import TextDialog
from app.terminal.shell.forms import Dialog, Field, Form, SecretInput
from tests.helpers.quiet_pilot import wait_for_posted

VIEWS = ("network",)
PYPERCLIP = """
import pathlib, subprocess, sys, time
FOLDER = pathlib.Path(__file__).parent

def use(task):
    with open(FOLDER / "uses", "a") as uses:
        print(task, file=uses)
    if (FOLDER / "hangs").exists():
        time.sleep(600)
    if (FOLDER / "fails").exists():  # pyperclip doesn't look at a tool's exit code
        subprocess.Popen([sys.executable, "-c", "raise SystemExit(1)"]).communicate()

def copy(text):
    use("copy")
    (FOLDER / "text").write_bytes(text.encode())

def paste():
    use("paste")
    return (FOLDER / "text").read_bytes().decode()
"""


@pytest.fixture
def desktop(tmp_path, monkeypatch):
    """A folder that stands for a desktop's clipboard, with the files text, uses, and hangs or fails."""
    folder = tmp_path / "desktop"
    folder.mkdir()
    (folder / "pyperclip.py").write_text(PYPERCLIP)
    (folder / "uses").touch()
    for name in ("SSH_CONNECTION", "SSH_CLIENT", "SSH_TTY", "TMUX", "STY", "WAYLAND_DISPLAY"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("DISPLAY", "none")
    monkeypatch.setenv("PYTHONPATH", str(folder), prepend=os.pathsep)
    monkeypatch.setattr(system_clipboard, "PATIENCE_S", 120)
    return folder


async def open_field(app, pilot, control=None):
    app.push_screen(Dialog(Form("Paste", "", [control or Field("text", "text")], "OK")))
    await pilot.pause()
    field = app.screen.query_one(Input)
    field.focus()
    await pilot.pause()
    return field


async def leave_and_return(app, pilot):
    for report in (events.AppBlur(), events.AppFocus()):
        app.post_message(report)
        await pilot.pause()


async def test_a_copy_reaches_the_desktop_and_says_so(start_still, desktop):
    async with start_still() as (app, pilot):
        await pilot.press("y")
        await app.wait_until(lambda: app.notices)
        assert app.notices[-1].startswith("Copied ")
        assert (desktop / "text").read_text() == app.clipboard == "n00"
        assert (desktop / "uses").read_text().split() == ["copy"]


@pytest.mark.parametrize("has_tool", [True, False])
async def test_a_failed_copy_is_not_claimed(start_still, desktop, monkeypatch, has_tool):
    (desktop / "fails").touch()
    monkeypatch.setattr(system_clipboard, "_has_own_clipboard", lambda: False)
    monkeypatch.setattr("shutil.which", lambda _: has_tool)
    async with start_still() as (app, pilot):
        await pilot.press("y")
        await app.wait_until(lambda: app.notices)
        assert "should now contain" in app.notices[-1]
        assert ("xclip, or wl-clipboard" in app.notices[-1]) != has_tool


@pytest.mark.parametrize(("variable", "uses"), [("SSH_CONNECTION", []), ("TMUX", ["copy"]), ("STY", ["copy"])])
async def test_another_computers_clipboard_is_never_read(start_still, desktop, monkeypatch, variable, uses):
    monkeypatch.setenv(variable, "set")
    async with start_still() as (app, pilot):
        await pilot.press("y")
        await app.wait_until(lambda: app.notices)
        assert "should now contain" in app.notices[-1]
        await open_field(app, pilot)
        await pilot.press("ctrl+v")
        assert (desktop / "uses").read_text().split() == uses


@pytest.mark.parametrize(
    ("variables", "tools", "is_reached"),
    [
        ({"XDG_CURRENT_DESKTOP": "sway"}, {"xclip", "xsel"}, False),
        ({"XDG_CURRENT_DESKTOP": "sway"}, {"xclip", "wl-copy"}, True),
        ({"XDG_CURRENT_DESKTOP": "ubuntu:GNOME"}, {"xclip"}, True),
        ({"XDG_CURRENT_DESKTOP": "", "WSL_DISTRO_NAME": "Debian"}, {"xclip"}, True),
    ],
    ids=["only X11's tools", "wl-clipboard", "GNOME", "WSL"],
)
async def test_xwaylands_clipboard_is_not_the_desktops(start_still, desktop, monkeypatch, variables, tools, is_reached):
    for name, value in {"WAYLAND_DISPLAY": "none", **variables}.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setattr(system_clipboard, "_has_own_clipboard", lambda: "WSL_DISTRO_NAME" in variables)
    monkeypatch.setattr("shutil.which", tools.__contains__)
    async with start_still() as (app, pilot):
        await pilot.press("y")
        await app.wait_until(lambda: app.notices)
        assert app.notices[-1].startswith("Copied") == is_reached
        assert app.notices[-1].endswith("install wl-clipboard.") != is_reached
        field = await open_field(app, pilot, SecretInput())
        await pilot.press("ctrl+v")
        assert bool(field.value) == is_reached


@pytest.mark.parametrize("file", ["text", "fails"], ids=["empty", "a picture"])
async def test_a_clipboard_without_text_pastes_no_earlier_copy(start_still, desktop, monkeypatch, file):
    monkeypatch.setattr("shutil.which", lambda _: True)
    async with start_still() as (app, pilot):
        await pilot.press("y")
        await app.wait_until(lambda: app.notices)
        (desktop / file).write_text("")
        field = await open_field(app, pilot)
        await pilot.press("ctrl+v")
        assert field.value == ""
        assert "the clipboard gave no text" in app.get_text()


async def test_a_copy_after_leaving_the_window_can_be_pasted(start_still):
    async with start_still() as (app, pilot):
        await leave_and_return(app, pilot)
        app.copy_to_clipboard("own")
        field = await open_field(app, pilot)
        await pilot.press("ctrl+v")
        assert field.value == "own"


async def test_an_empty_text_never_wipes_the_clipboard(start_still, desktop):
    async with start_still() as (app, pilot):
        await open_field(app, pilot)
        await pilot.press("ctrl+x", "ctrl+c")
        await app.workers.wait_for_complete([worker for worker in app.workers if worker.group == "clipboard"])
        assert not (desktop / "uses").read_text()


async def test_a_paste_is_cleaned_and_comes_in_order_with_other_keys(start_still, desktop):
    (desktop / "text").touch()
    async with start_still() as (app, pilot):
        app.copy_to_clipboard("an old copy")
        await app.wait_until(lambda: (desktop / "text").read_text(encoding="utf-8") == "an old copy")
        (desktop / "text").write_bytes("Zoë\n\x1b[31mand".encode())
        field = await open_field(app, pilot)
        for key in (events.Key("a", "a"), events.Key("ctrl+v", None), events.Key("b", "b")):
            app.post_message(key)
        await wait_for_posted(app)
        assert field.value == "aZoë andb"


async def test_a_hanging_clipboard_is_given_up(start_still, desktop, monkeypatch):
    (desktop / "hangs").touch()
    monkeypatch.setattr(system_clipboard, "PATIENCE_S", 0.5)
    async with start_still() as (app, pilot):
        field = await open_field(app, pilot)
        await pilot.press("ctrl+v", "a")
        assert field.value == "a"


@pytest.mark.parametrize(("has_left", "pasted"), [(False, "own"), (True, "")])
async def test_a_field_gets_the_own_copy_only_while_the_window_has_kept_the_focus(start_still, has_left, pasted):
    async with start_still() as (app, pilot):
        app.copy_to_clipboard("own")
        field = await open_field(app, pilot)
        if has_left:
            await leave_and_return(app, pilot)
        await pilot.press("ctrl+v")
        assert field.value == pasted
        assert "ctrl+shift+v" in app.get_text()


async def test_a_password_never_gets_the_own_copy(start_still):
    async with start_still() as (app, pilot):
        app.copy_to_clipboard("own")
        field = await open_field(app, pilot, SecretInput())
        await pilot.press("ctrl+v")
        assert field.value == ""
        assert "Nothing was pasted" in app.get_text()


async def test_an_editor_gets_the_own_copy(start_still):
    async with start_still() as (app, pilot):
        app.copy_to_clipboard("own")
        app.push_screen(TextDialog("Write", "", "", button="OK", act=lambda text: text))
        await leave_and_return(app, pilot)
        await pilot.press("ctrl+v")
        assert app.screen.area.text == "own"


async def test_a_paste_that_comes_before_the_focus_is_kept(start_still):
    async with start_still() as (app, pilot):
        field = await open_field(app, pilot)
        await pilot.press("a")
        for event in (events.AppBlur(), events.Paste("bc"), events.AppFocus()):
            app.post_message(event)
            await pilot.pause()
        assert field.value == "abc"


async def test_copying_again_shows_the_text_in_full(start_still: Any) -> None:
    async with start_still((80, 24), seconds=60, views=("network",)) as (app, pilot):
        app.open_entity(Entity("address", app.world.faucet.address))
        await pilot.pause()
        await pilot.press("y")
        assert app.notices[-1].startswith("Your clipboard should now contain")
        await pilot.press("y")
        assert isinstance(app.screen, TextDialog)
        assert app.screen.area.text == app.clipboard != ""
        assert "w write to a file" in app.get_text()
        await pilot.press("y")
        assert "Your clipboard should now contain it" in app.get_text()
