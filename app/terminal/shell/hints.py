"""Chooses the hints of the key line from the keys in force."""

from typing import Any, Final, cast

from textual.screen import Screen

from app.base.commands import COMMANDS, GLOBAL, HINTED, MENU, PANEL_KEYS, format_key
from app.terminal.shell.forms import Dialog
from app.terminal.shell.keys_in_force import Available, Bindings, find_bindings, list_nodes, resolve_commands
from app.terminal.shell.program import Program
from app.terminal.widgets.key_hints import Hint
from app.terminal.widgets.modal import Modal

COMMON: Final = ("why", "copy")
"""What many widgets can do. It follows what only this page can."""
ARROWS: Final = {"left": "←", "right": "→", "up": "↑", "down": "↓"}
BACK: Final = "go.back"
OWN: Final = "run.own"
_NAMED: Final = {MENU, BACK, OWN}.union(*(ids for _, *ids in HINTED), *PANEL_KEYS.values())
_CANDIDATES: Final = [spec for spec in COMMANDS if spec.scope not in GLOBAL or spec.id in _NAMED]
"""The commands that the key line may show. It is built several times a second, so the others aren't looked at."""


def build_hints(screen: Screen[Any]) -> list[Hint]:
    """Return the hints for the top screen, most important first."""
    app = cast("Program", screen.app)
    work = app.find_work()
    cancel = [Hint("work.cancel", "esc", work.escape, "escape")] if work is not None and work.escape else []
    if work is not None and app.waits.is_saving:
        return cancel
    bindings = find_bindings(screen)
    if screen.is_modal:
        return _build_dialog_hints(screen, bindings)
    commands = resolve_commands(screen, _CANDIDATES, bindings)
    keyed = {command.id: command for command in commands if command.key and not command.obstacle}
    keyed = {command_id: command for command_id, command in keyed.items() if app.suggests(command_id)}
    own = _list_widget_keys(screen, bindings)
    own += map(_build_hint, _list_panel_commands(screen, keyed))
    own.sort(key=lambda hint: hint.title in COMMON)
    is_paused = app.session is not None and not app.session.is_playing
    titles = {"pause": "play"} if is_paused else {}
    general = [
        _join(titles.get(title, title), [keyed[command_id] for command_id in ids])
        for title, *ids in HINTED
        if keyed.keys() >= set(ids) and work is None
    ]
    always = [MENU] if screen is app.screen_stack[0] else [BACK, MENU]
    pinned = [_build_hint(keyed[command_id])._replace(is_pinned=True) for command_id in always if command_id in keyed]
    if app.is_visiting and OWN in keyed:
        pinned.insert(0, _build_hint(keyed[OWN])._replace(title="my network", is_pinned=True))
    hints = dict[str, Hint]()
    for hint in cancel + own + general + pinned:
        hints.setdefault(hint.key, hint)
    return list(hints.values())


def _build_dialog_hints(screen: Screen[Any], bindings: Bindings) -> list[Hint]:
    """Return the keys of a dialog's buttons, and its way back."""
    hints = [hint for hint in _list_widget_keys(screen, bindings) if hint.press != "escape"]
    if isinstance(screen, Modal):
        hints += [Hint(key, key, _to_lower(title), key) for key, title in screen.list_keys()]
    if isinstance(screen, Dialog) and screen.form.why is not None and "question_mark" in bindings:
        hints.append(Hint("dialog.why", "?", "why", "question_mark"))
    if "escape" in bindings:
        hints.append(Hint("dialog.back", "esc", getattr(screen, "escape_title", "back"), "escape", is_pinned=True))
    menu_key = next((key for key, (_, binding) in bindings.items() if binding.id == "dialog.menu"), "")
    if menu_key and getattr(screen, "has_buttons", False):
        hints.append(Hint(MENU, format_key(menu_key), "menu", menu_key, is_pinned=True))
    return hints


def _list_widget_keys(screen: Screen[Any], bindings: Bindings) -> list[Hint]:
    """Return the keys that the focused widget marks for display, such as ``enter open``.

    A widget lists the ids of those that would do nothing now in ``idle_keys``.
    """
    widget = screen.focused or screen
    idle = getattr(widget, "idle_keys", ())
    return [
        Hint(binding.id, ARROWS.get(key) or format_key(key), binding.id.partition(".")[2], key)
        for key, (node, binding) in bindings.items()
        if node is widget and binding.show and binding.id and binding.id not in idle
    ]


def _list_panel_commands(screen: Screen[Any], keyed: dict[str, Available]) -> list[Available]:
    """Return the commands of the innermost panel that has its own, or those of the page."""
    for node in list_nodes(screen):
        if node.id in PANEL_KEYS:
            return [keyed[command_id] for command_id in PANEL_KEYS[node.id] if command_id in keyed]
    found = [command for command in keyed.values() if command.scope not in GLOBAL]
    return sorted(found, key=lambda command: command.id.endswith(".next"))


def _build_hint(command: Available) -> Hint:
    keys = " ".join(format_key(key) for key in (command.back_key, command.key) if key)
    return Hint(command.id, keys, _to_lower(command.title), command.key)


def _to_lower(title: str) -> str:
    is_abbreviation = title[:2].isupper()
    return title if is_abbreviation else title[:1].lower() + title[1:]


def _join(title: str, commands: list[Available]) -> Hint:
    keys = " ".join(format_key(command.key) for command in commands)
    return Hint(commands[-1].id, keys, title, commands[-1].key)
