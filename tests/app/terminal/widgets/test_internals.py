"""The private parts of Textual and Rich still work as ``internals.py`` expects, and no other module uses any."""

import ast
import asyncio
import importlib
import inspect
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from rich.color import ColorSystem
from rich.console import Console
from textual.app import App
from textual.content import Content
from textual.dom import DOMNode
from textual.geometry import Region, Size
from textual.screen import Screen
from textual.widget import Widget
from textual.widgets import Button, Checkbox, Input, OptionList, RadioButton, Static
from textual.worker import WorkerState

from app.terminal.widgets import internals
from tests.app.conftest import Stage

if TYPE_CHECKING:
    from app.run.session import Session

INTERNALS = Path(internals.__file__)
PACKAGE = INTERNALS.parents[2]
LIBRARIES = ("textual", "rich")
STANDARD_NAMES = {"_replace", "_asdict", "_fields", "_make", "_exit"}
"""Public despite the underscore: those of named tuples, and ``os._exit``."""


def is_private(name: str) -> bool:
    return name.startswith("_") and not name.endswith("__")


def list_library_imports(tree: ast.AST) -> list[str]:
    names = []
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            names += [f"{node.module}.{alias.name}" for alias in node.names]
    return [name for name in names if name.split(".")[0] in LIBRARIES]


def iter_defined_names(tree: ast.AST) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            yield node.name
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            yield node.attr
        elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
            yield node.id


def list_private_attributes(tree: ast.AST) -> set[str]:
    names = set()
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(attr=name):
                names.add(name)
            case ast.Call(func=ast.Name(id="getattr" | "setattr"), args=[_, ast.Constant(value=str(name)), *_]):
                names.add(name)
    return set(filter(is_private, names))


def list_overrides(subclass: type) -> list[tuple[str, type]]:
    """The private methods and properties that a class overrides, each with the library's class that defines it."""
    bases = [base for base in subclass.__mro__ if base.__module__.split(".")[0] in LIBRARIES]
    return [
        (name, base)
        for name, member in vars(subclass).items()
        if is_private(name) and (inspect.isfunction(member) or isinstance(member, property))
        for base in bases
        if name in vars(base)
    ]


@pytest.fixture(scope="module")
def interface_modules() -> dict[str, ast.AST]:
    """The syntax trees of all other modules that mention Textual or Rich, by module name."""
    trees: dict[str, ast.AST] = {}
    for path in PACKAGE.rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        is_screen = path.is_relative_to(PACKAGE / "terminal")
        if path != INTERNALS and (is_screen or "textual" in source or "rich." in source):
            name = ".".join(path.relative_to(PACKAGE.parent).with_suffix("").parts)
            trees[name] = ast.parse(source)
    return trees


def test_no_other_module_imports_a_private_name(interface_modules: dict[str, ast.AST]) -> None:
    for module, tree in interface_modules.items():
        private = [name for name in list_library_imports(tree) if "._" in name]
        assert not private, module


def test_no_other_module_uses_a_private_attribute(interface_modules: dict[str, ast.AST]) -> None:
    reserved = list_private_attributes(ast.parse(INTERNALS.read_text(encoding="utf-8"))) - {"_cache"}
    defined = {name for tree in interface_modules.values() for name in iter_defined_names(tree)}
    allowed = (defined - reserved) | STANDARD_NAMES
    for module, tree in interface_modules.items():
        assert not list_private_attributes(tree) - allowed, module


def test_no_other_module_overrides_a_private_method(interface_modules: dict[str, ast.AST]) -> None:
    for module in interface_modules:
        if module.startswith("app.tab."):  # only a browser can import these
            continue
        for _, subclass in inspect.getmembers(importlib.import_module(module), inspect.isclass):
            if subclass.__module__ == module:
                assert not list_overrides(subclass), subclass


@pytest.mark.parametrize(
    ("subclass", "name"),
    [
        (internals.AreaCompositor, "_get_renders"),
        (internals.BaseScreen, "_compositor_refresh"),
        (internals.BaseApp, "_display"),
        (internals.BaseApp, "_refresh_notifications"),
        (internals.BaseApp, "_shutdown"),
        (internals.BaseApp, "_handle_exception"),
        (internals.BaseApp, "_fatal_error"),
    ],
)
def test_an_overridden_method_still_has_the_same_parameters(subclass: type, name: str) -> None:
    ours = inspect.signature(getattr(subclass, name))
    theirs = inspect.signature(getattr(subclass.__mro__[1], name))
    assert list(ours.parameters) == list(theirs.parameters)


def test_the_attributes_used_by_the_subclasses_still_exist() -> None:
    expected: list[tuple[Any, set[str]]] = [
        (App(), {"_batch_count", "_sync_available", "_exit", "_exit_renderables", "_exception", "_driver"}),
        (App, {"_close_messages_no_wait"}),
        (DOMNode(), {"_pruning"}),
        (Screen(), {"_compositor"}),
        (Widget, {"_focus_sort_key"}),
        (Widget(), {"_styles_cache"}),
        (internals.AreaCompositor(), {"_dirty_regions", "_visible_widgets"}),
    ]
    for owner, names in expected:
        assert not names - set(dir(owner)), owner


@pytest.mark.needs("signals")
def test_the_driver_still_writes_and_suspends_as_expected() -> None:
    from textual.drivers.linux_driver import LinuxDriver

    assert "WriterThread(self._file)" in inspect.getsource(LinuxDriver.start_application_mode)
    assert "if self._must_signal_resume:" in inspect.getsource(LinuxDriver.start_application_mode)


def test_a_line_never_ends_within_a_number() -> None:
    internals.keep_numbers_on_one_line()
    lines = Content("n00 refused it: it needs 5 000.03024, not 12 500 000.").wrap(28)
    assert [str(line) for line in lines] == ["n00 refused it: it needs", "5 000.03024, not 12 500 000."]


def test_reads_bindings_and_key_names() -> None:
    [binding] = internals.get_key_bindings(Input(), "enter")
    assert binding.action == "submit"
    assert binding in internals.list_bindings(Input())
    assert internals.get_key_bindings(Button(), "home") == []
    assert internals.get_key_name("?") == "question_mark"


def test_reads_the_colour_system() -> None:
    assert internals.get_colour_system(Console(color_system="256")) is ColorSystem.EIGHT_BIT


def test_checkboxes_and_radio_buttons_are_toggle_buttons() -> None:
    assert issubclass(Checkbox, internals.ToggleButton)
    assert issubclass(RadioButton, internals.ToggleButton)


async def test_notices_a_pending_callback() -> None:
    asyncio.get_running_loop().call_soon(lambda: None)
    assert not internals.is_loop_idle()


async def test_reads_the_title_and_the_painted_lines_of_a_widget(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Content, "from_markup", Content.from_markup)  # restored after the test
    internals.disable_markup()
    label = Static("[b]memo")
    async with Stage(label).run_test() as pilot:
        label.border_title = "[i]title"
        await pilot.pause()
        assert internals.get_border_title(label) == "[i]title"
        assert internals.render_screen(label.screen)[0].text.strip() == "[b]memo"


async def test_a_callback_may_name_a_type_that_is_not_imported(start_still) -> None:
    called = []

    def note(session: Session) -> None:
        called.append(session)

    async with start_still(views=("network",)) as (app, pilot):
        app.call_later(note, app.session)
        await pilot.pause()
        assert called == [app.session]


async def test_a_failed_paint_leaves_the_compositor_all_its_widgets(start_still, monkeypatch) -> None:
    async with start_still(views=("network",)) as (app, _):
        compositor = app.screen._compositor
        before = dict(compositor.visible_widgets)
        with monkeypatch.context() as patch:
            patch.setattr(Widget, "render_lines", lambda *_: 1 / 0)
            with pytest.raises(ZeroDivisionError):
                compositor._get_renders(Region(0, 0, 1, 1))
        assert compositor.visible_widgets == before


async def test_a_failed_write_leaves_synchronised_output_on(start_still, monkeypatch) -> None:
    async with start_still(views=("network",)) as (app, _):
        app._sync_available = True
        with monkeypatch.context() as patch:
            patch.setattr(App, "_display", lambda *_: 1 / 0)
            with pytest.raises(ZeroDivisionError):
                app._display(app.screen, internals.ChopsUpdate([], [], []))
        assert app._sync_available


async def test_stopping_a_headless_program_ends_a_worker_before_it_removes_its_widgets(start_still) -> None:
    async with start_still(views=("network", "lab")) as (app, _):
        lab = app.get_view("lab")

        async def draw_forever() -> None:
            while True:
                lab.query_one("#lab-board")
                await asyncio.sleep(0)

        worker = lab.run_worker(draw_forever)
        await asyncio.sleep(0)
    assert worker.state is WorkerState.CANCELLED


async def test_finds_the_line_of_an_option() -> None:
    options = OptionList("two\nlines", "third line")
    async with Stage(options).run_test() as pilot:
        options.highlighted = 1
        await pilot.pause()
        assert internals.get_highlighted_line(options) == 2


async def test_removes_one_notification() -> None:
    app = Stage(Static())
    async with app.run_test() as pilot:
        app.notify("first")
        app.notify("second")
        await pilot.pause()
        first, second = internals.list_notifications(app)
        internals.remove_notification(app, first)
        assert internals.list_notifications(app) == [second]


async def test_mounts_a_screen_without_showing_it() -> None:
    app = Stage(Static())
    async with app.run_test() as pilot:
        app.install_screen(Screen(), "page")
        page = internals.mount_installed_screen(app, "page")
        await pilot.pause()
        assert page.is_mounted
        assert page not in app.screen_stack


async def test_a_frame_is_closed_after_a_paint_at_a_height_that_the_widget_was_not_given() -> None:
    panel = Static("text")
    panel.styles.border = ("round", "red")
    panel.styles.height = "100%"
    async with App().run_test(size=(20, 5)) as pilot:
        screen = internals.BaseScreen()
        await pilot.app.push_screen(screen)
        await screen.mount(panel)
        await pilot.pause()
        for size in (Size(20, 6), Size(20, 5)):
            screen._compositor.reflow(screen, size)
            left_side = "".join(strip.text[0] for strip in internals.render_screen(screen))
            assert left_side == f"╭{'│' * (size.height - 2)}╰"
