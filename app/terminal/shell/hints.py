"""Chooses the hints of the key line from the keys in force.

The left belongs to the focused panel. The run's keys are on the right, each in cells of its own, so that neither a new
block nor a pause moves a hint.
"""

from typing import Any, Final, cast

from textual.screen import Screen

from app.base.commands import COMMANDS, GLOBAL, MENU, PANEL_KEYS, format_key, get_command, get_key
from app.terminal.shell.accessibility import takes_letters
from app.terminal.shell.forms import Dialog
from app.terminal.shell.keys_in_force import Available, Bindings, find_bindings, list_nodes, resolve_commands
from app.terminal.shell.program import Program
from app.terminal.shell.way_back import NEWEST, find_way_back
from app.terminal.widgets.key_hints import Hint, count_cells
from app.terminal.widgets.modal import Modal

MAX_PANEL_HINTS: Final = 5
WIDE: Final = 100
"""From this width on, Send and Help are among the run's keys."""
CRAMPED: Final = 60
"""Below this width, as beside a lesson, the way to the user's network has fewer words."""
ARROWS: Final = {"left": "←", "right": "→", "up": "↑", "down": "↓"}
PAUSE: Final = "run.pause"
WHY: Final = "thing.why"
SEND: Final = "do.send"
HELP: Final = "app.help"
BACK: Final = "go.back"
OWN: Final = "run.own"
RUN_TITLES: Final = {
    OWN: "my network", PAUSE: "pause", WHY: "why", SEND: "send", HELP: "help", BACK: "back", MENU: "menu",
}  # fmt: skip
GO_ON: Final = Hint("go.answer", "enter", "go on", get_command("go.answer").key)
_CANDIDATES: Final = {
    panel: [spec for spec in COMMANDS if spec.id in RUN_TITLES or spec.id in ids] for panel, ids in PANEL_KEYS.items()
} | {"": [spec for spec in COMMANDS if spec.id in RUN_TITLES or spec.scope not in GLOBAL]}
"""The commands that the line may show, by panel. It is built several times a second, so no others are looked at."""
_RUN_HINTS: Final = {
    command_id: Hint(command_id, get_key(get_command(command_id)), title, "", is_pinned=True)
    for command_id, title in RUN_TITLES.items()
}
"""With their usual keys, which decide how many cells they have."""

Keyed = dict[str, Available]


def build_hints(screen: Screen[Any], width: int, *, is_in_tour: bool) -> list[Hint]:
    """Return the hints for the top screen, from left to right."""
    app = cast("Program", screen.app)
    work = app.find_work()
    cancel = [Hint("work.cancel", "esc", work.escape, "escape")] if work is not None and work.escape else []
    if work is not None and app.waits.is_saving:
        return cancel
    bindings = find_bindings(screen)
    if screen.is_modal:
        return _build_dialog_hints(screen, bindings)
    panel = next((str(node.id) for node in list_nodes(screen) if node.id in PANEL_KEYS), "")
    commands = resolve_commands(screen, _CANDIDATES[panel], bindings)
    keyed = {command.id: command for command in commands if command.key and app.suggests(command.id)}
    if work is not None:
        keyed = {key: command for key, command in keyed.items() if key not in (PAUSE, WHY, SEND, HELP)}
    if SEND in keyed and keyed[SEND].obstacle:
        del keyed[SEND]
    left = _list_panel_hints(screen, bindings, keyed, panel)
    right = _list_run_hints(screen, keyed, width)
    is_invited = is_in_tour and work is None
    if is_invited:  # the tour's line says what these keys do
        left = [hint for hint in left if hint.press not in ("enter", "escape")]
    if is_invited or cancel:
        right = [hint.to_blank() if hint.press == "escape" else hint for hint in right]
    if app.is_enter_for_lesson():
        left = [GO_ON, *(hint for hint in left if hint.press != "enter")]
    taken = {hint.press for hint in (*cancel, *right) if hint.key}
    left = [*cancel, *(hint for hint in left if hint.press not in taken)][:MAX_PANEL_HINTS]
    if width < WIDE and SEND in keyed:
        left.append(_build_run_hint(keyed[SEND])._replace(is_pinned=False))
    if takes_letters(screen.focused):
        return [*left, *right]
    way_back = find_way_back(app, is_in_tour=is_in_tour)
    if way_back is not None and count_cells([way_back, *right]) <= width:
        right.insert(0, way_back)
    return [*left, _keep_cells(app, way_back, width - count_cells([*left[:1], *right])), *right]


def _keep_cells(app: Program, way_back: Hint | None, spare_cells: int) -> Hint:
    """Return the gap before the right group: what the way back leaves of its cells, so that it displaces no key.

    There is none in a recording, which has the way to the user's network there, or if the panel's first key needs it.
    """
    is_recording = app.session is not None and app.session.replay is not None
    cells = NEWEST.cells - (0 if way_back is None else way_back.cells)
    return NEWEST.to_blank()._replace(kept_cells=0 if is_recording or cells > spare_cells else cells)


def _list_run_hints(screen: Screen[Any], keyed: Keyed, width: int) -> list[Hint]:
    """Return the right group. A key that doesn't work leaves its cells blank, except in a field, which takes most."""
    app = cast("Program", screen.app)
    is_typing = takes_letters(screen.focused)
    has_cells = {
        OWN: app.is_visiting,
        SEND: width >= WIDE,
        HELP: width >= WIDE or is_typing,
        BACK: screen is not app.screen_stack[0],
    }
    hints = []
    for command_id, usual in _RUN_HINTS.items():
        if not has_cells.get(command_id, True):
            continue
        if command_id == OWN and OWN in keyed and width < CRAMPED:
            hints.append(usual._replace(title="leave", press=keyed[OWN].key))
        elif command_id in keyed:
            hints.append(_build_run_hint(keyed[command_id]))
        elif not is_typing:
            hints.append(usual.to_blank())
    is_paused = app.session is not None and not app.session.is_playing
    return [hint._replace(title="play") if is_paused and hint.title == "pause" else hint for hint in hints]


def _build_run_hint(command: Available) -> Hint:
    usual = _RUN_HINTS[command.id]
    return usual._replace(key=format_key(command.key), press=command.key, kept_cells=usual.cells)


def _build_dialog_hints(screen: Screen[Any], bindings: Bindings) -> list[Hint]:
    """Return the keys of a dialog's buttons, and its way back."""
    hints = [hint for hint in _list_widget_keys(screen, bindings) if hint.press != "escape"]
    if isinstance(screen, Modal):
        hints += [Hint(key, key, _to_lower(title), key) for key, title in screen.list_keys()]
    if isinstance(screen, Dialog) and screen.form.why is not None and "question_mark" in bindings:
        hints.append(Hint("dialog.why", "?", "why", "question_mark"))
    del hints[MAX_PANEL_HINTS:]
    if "escape" in bindings:
        hints.append(Hint("dialog.back", "esc", getattr(screen, "escape_title", "back"), "escape", is_pinned=True))
    menu_key = next((key for key, (_, binding) in bindings.items() if binding.id == "dialog.menu"), "")
    if menu_key and getattr(screen, "has_buttons", False):
        hints.append(Hint(MENU, format_key(menu_key), "menu", menu_key, is_pinned=True))
    return hints


def _list_panel_hints(screen: Screen[Any], bindings: Bindings, keyed: Keyed, panel: str) -> list[Hint]:
    """Return the focused widget's keys and its panel's commands, then the widget's pairs of keys."""
    if panel:
        commands = [keyed[command_id] for command_id in PANEL_KEYS[panel] if command_id in keyed]
    else:
        commands = [command for command in keyed.values() if command.scope not in GLOBAL and not command.obstacle]
    hints = dict[str, Hint]()
    for hint in (*_list_widget_keys(screen, bindings), *map(_build_hint, commands), *_list_pairs(screen)):
        hints.setdefault(hint.key or hint.id, hint)
    return sorted(hints.values(), key=_rank)


def _rank(hint: Hint) -> int:
    """Put last what many panels can do, what a block can switch on, and exports."""
    endings = (".next", "analytics.node", ".copy", "page.debug", ".export", ".svg", ".csv")
    return next((rank for rank, ending in enumerate(endings, 1) if hint.id.endswith(ending)), 0)


def _list_widget_keys(screen: Screen[Any], bindings: Bindings) -> list[Hint]:
    """Return the keys that the focused widget marks for display, such as ``enter open``.

    A widget lists the ids of those that would do nothing now in ``idle_keys``, and may rename them in ``key_titles``.
    """
    widget = screen.focused or screen
    idle = getattr(widget, "idle_keys", ())
    titles = getattr(widget, "key_titles", {})
    return [
        Hint(binding.id, _write_key(key), titles.get(binding.id) or binding.id.partition(".")[2], key)
        for key, (node, binding) in bindings.items()
        if node is widget and binding.show and binding.id and binding.id not in idle
    ]


def _list_pairs(screen: Screen[Any]) -> list[Hint]:
    """Return the focused widget's ``key_pairs``, such as ``+ - size``."""
    return [
        Hint(f"pair.{title}", f"{_write_key(first)} {_write_key(second)}", title, second, first_press=first)
        for title, (first, second) in getattr(screen.focused, "key_pairs", {}).items()
    ]


def _build_hint(command: Available) -> Hint:
    keys = " ".join(format_key(key) for key in (command.back_key, command.key) if key)
    hint = Hint(command.id, keys, _to_lower(command.title), command.key, first_press=command.back_key)
    return hint.to_blank() if command.obstacle else hint


def _write_key(key: str) -> str:
    return ARROWS.get(key) or format_key(key)


def _to_lower(title: str) -> str:
    is_abbreviation = title[:2].isupper()
    return title if is_abbreviation else title[:1].lower() + title[1:]
