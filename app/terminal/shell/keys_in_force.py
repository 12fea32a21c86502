"""What the keys do right now. The menu, the key line, the palette and messages all read it from here.

An inner widget's key hides the same key further out, a field takes all printable keys, and a dialog hides the screen
behind it.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final, NamedTuple, Protocol, cast

from textual.app import App
from textual.binding import Binding
from textual.dom import DOMNode
from textual.keys import key_to_character
from textual.screen import Screen

from app.base.commands import (
    COMMANDS,
    GLOBAL,
    KINDS,
    MENU,
    RUN,
    CommandSpec,
    format_key,
    get_command,
    list_ids,
    name_entry,
    name_key,
)
from app.base.entities import Entity
from app.terminal.shell.accessibility import takes_letters
from app.terminal.widgets.internals import list_bindings

MOVING: Final = ("up", "down", "left", "right", "home", "end", "pageup", "pagedown", "tab", "shift+tab", "escape")
"""Keys of widgets that only move the selection or the focus."""
_REGISTERED: Final = frozenset(list_ids())
Bindings = dict[str, tuple[DOMNode, Binding]]


class _Judge(Protocol):
    """What this module needs of the program, which imports it."""

    def find_obstacle(self, screen: Screen[Any], command_id: str, item: Entity | None) -> str:
        """Return why a command can't be used now; empty if it can."""

    def offers(self, command_id: str | None) -> bool:
        """Return whether to show a command. Fingers need no letters; not all protocols let a node propose a block."""


class Available(NamedTuple):
    """A command or key of a screen."""

    id: str
    key: str
    """Textual's name of the key that does it here; empty if none does."""
    title: str
    help: str
    node: DOMNode
    action: str
    """Textual's action, in the namespace of ``node``."""
    scope: str = ""
    """The scope of a command of the registry; empty for a widget's own key."""
    back_key: str = ""
    """The key for the opposite direction."""
    obstacle: str = ""
    """Why it can't be done at the moment."""


def list_nodes(screen: Screen[Any]) -> list[DOMNode]:
    """Return the nodes whose keys count, from the focus outwards."""
    focused = screen.focused
    nodes: list[DOMNode] = [screen] if focused is None else focused.ancestors_with_self[:-1]
    view = screen.get_view() if hasattr(screen, "get_view") else None
    if view is not None and view not in nodes:  # its keys also work while a bar has the focus
        nodes.insert(-1, view)
    return nodes if screen.is_modal else [*nodes, screen.app]


def find_bindings(screen: Screen[Any]) -> Bindings:
    """Return the binding that each key reaches."""
    is_typing = takes_letters(screen.focused)
    found = Bindings()
    for node in list_nodes(screen):
        for binding in list_bindings(node):
            if binding.priority or not (is_typing and _is_printable(binding.key)):
                found.setdefault(binding.key, (node, binding))
    return found


def _is_printable(key: str) -> bool:
    character = key_to_character(key)
    return character is not None and character.isprintable()


def list_available(screen: Screen[Any], selected: Entity | None = None) -> list[Available]:
    """Return the commands of the registry that apply here, then the other keys of the focused widgets."""
    bindings = find_bindings(screen)
    commands = resolve_commands(screen, COMMANDS, bindings, selected)
    actions = {command.action for command in commands if not command.key}
    own_keys = _iter_own_keys(bindings, {command.key for command in commands})
    return [*commands, *(own for own in own_keys if own.action not in actions)]


def resolve_commands(
    screen: Screen[Any], specs: Iterable[CommandSpec], bindings: Bindings, selected: Entity | None = None
) -> list[Available]:
    """Return those of some commands that apply here, with their keys.

    A page's command for a certain kind of item applies if the selected item or the page's subject is of that kind.
    """
    homes = {binding.id: node for node in list_nodes(screen) for binding in list_bindings(node)}
    scopes = {spec.scope: homes[spec.id] for spec in COMMANDS if spec.id in homes}
    items = _list_items(screen, selected)
    app = cast(_Judge, screen.app)
    return [
        _resolve(spec, scopes[spec.scope], bindings, app.find_obstacle(screen, spec.id, _find_item(spec.id, items)))
        for spec in specs
        if spec.scope in scopes and app.offers(spec.id)
        if spec.scope in GLOBAL or spec.id not in KINDS or _find_item(spec.id, items)
    ]


def find_target(screen: Screen[Any], command_id: str) -> Entity | None:
    """Return the item that a command acts on, which is the one for which the menu has offered it."""
    selected = screen.get_focused_entity() if hasattr(screen, "get_focused_entity") else None
    return _find_item(command_id, _list_items(screen, selected))


def _list_items(screen: Screen[Any], selected: Entity | None) -> list[Entity]:
    """Return the selected item and the page's subject."""
    subject = screen.get_subject() if hasattr(screen, "get_subject") else None
    return [entity for entity in (selected, subject) if entity is not None]


def _find_item(command_id: str, items: list[Entity]) -> Entity | None:
    """Return the item that a command would act on."""
    return next((item for item in items if item.kind in KINDS.get(command_id, ())), None)


def _resolve(spec: CommandSpec, home: DOMNode, bindings: Bindings, obstacle: str) -> Available:
    """Return a command with its key. Without one, its action belongs to ``home``."""
    key = _find_working_key(spec, bindings)
    node, binding = bindings[key] if key else (home, None)
    return Available(
        spec.id,
        key,
        spec.title,
        spec.help,
        node=node,
        action=spec.action if binding is None else binding.action,
        scope=spec.scope,
        back_key=spec.back_key if key else "",
        obstacle=obstacle,
    )


def _find_working_key(spec: CommandSpec, bindings: Bindings) -> str:
    """Return a command's first key that works. A widget may do the same in its own way, as ``fields.copy`` does."""
    for key in spec.key.split(","):
        if key in bindings:
            bound_id = bindings[key][1].id or ""
            if bound_id == spec.id or bound_id.partition(".")[2] == spec.id.partition(".")[2]:
                return key
    return ""


def _iter_own_keys(bindings: Bindings, taken: set[str]) -> Iterator[Available]:
    seen = set(_REGISTERED)
    for key, (node, binding) in bindings.items():
        is_idle = isinstance(node, Screen) and binding.id in getattr(node, "idle_keys", ())
        if binding.id and binding.id not in seen and key not in taken and key not in MOVING and not is_idle:
            seen.add(binding.id)
            yield Available(binding.id, key, binding.description, binding.tooltip, node=node, action=binding.action)


def explain_key(screen: Screen[Any], key: str, selected: Callable[[], Entity | None]) -> str:
    """Return why a key's command can't work now; empty if it can, or if there is no such command."""
    _, binding = find_bindings(screen).get(key, (None, None))
    if binding is None or binding.id not in _REGISTERED:
        return ""
    command_id = binding.id
    item = _find_item(command_id, _list_items(screen, selected())) if command_id in KINDS else None
    if item is not None or command_id not in KINDS:
        return cast(_Judge, screen.app).find_obstacle(screen, command_id, item)
    named = [kind for kind in KINDS[command_id] if kind != "real"]  # those are blocks and transactions, too
    kinds = " or ".join(f"an {kind}" if kind[0] in "aeiou" else f"a {kind}" for kind in named)
    return f"“{get_command(command_id).title}” needs {kinds}. Select one, then press {format_key(key)}."


def find_key(screen: Screen[Any], command_id: str) -> str:
    """Return the key that runs a command on a screen, as people write it; empty if none does."""
    return format_key(_find_working_key(get_command(command_id), find_bindings(screen)))


def describe_way(app: App[Any], command_id: str) -> str:
    """Return what follows "press" on the top page, for a global command or one of a numbered view."""
    return _describe_way([screen for screen in app.screen_stack if not screen.is_modal], get_command(command_id))


def _describe_way(pages: list[Screen[Any]], spec: CommandSpec) -> str:
    *below, page = pages
    bound = {binding.id for node in list_nodes(page) for binding in list_bindings(node)}
    if spec.id in bound and (key := find_key(page, spec.id)):
        return key
    if spec.scope == RUN and below and "go.back" not in bound:  # as in a lesson, whose menu can't do it either
        return f"{name_key('go.back')}, then {_describe_way(below, spec)}"
    return name_entry(spec.title, find_key(page, MENU))
