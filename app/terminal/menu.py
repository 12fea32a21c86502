"""Fills the menu with the commands in force. ``app/base/commands.py`` says how they are ranked and grouped."""

from collections.abc import Iterator
from functools import cache, partial
from typing import Any, Final

from textual.screen import Screen

from app.base.commands import (
    COMMANDS,
    GLOBAL,
    KINDS,
    MENU,
    MENU_GROUPS,
    MENU_MAIN,
    MENU_MINING,
    MENU_PAYMENTS,
    MENU_URGENT,
    PAGES,
    PANEL_KEYS,
    WALLET_GROUP,
    CommandSpec,
    get_command,
    get_key,
    name_key,
    name_keys,
)
from app.base.entities import Entity
from app.base.formatting import name_node, shorten_hash, to_sentence
from app.base.text import cut
from app.run.address_holders import write_short_address
from app.run.blocks.index import get_block
from app.terminal.aiming import act_on_aim
from app.terminal.shell.forms import Dialog, FormButton
from app.terminal.shell.keys_in_force import Available, list_available, list_nodes
from app.terminal.shell.menu import MenuEntry, list_commands
from app.terminal.shell.run_screen import RunScreen
from app.terminal.views.explorer.lists import LISTS, open_list
from app.terminal.views.explorer.mining import MiningPage
from app.terminal.views.network.node import NodePage, Switch, flip_switch, list_switches
from app.terminal.views.wallet import menu as wallet
from app.terminal.wallet_dialogs.program import WalletProgram

LENGTH: Final = 8
"""Entries before “All commands”."""
MAX_OWN: Final = 4
"""How many of them concern the selected item or its page."""
SUMMARY_CELLS: Final = 130
"""Room for the titles in a group, below the list."""
MOVING_ON: Final = ("go.panel", "go.focus")
"""Commands that move within a page. They are listed with its own."""
MINING_GROUP: Final = (*MENU_MINING, "do.mine")
NO_ACCOUNT: Final = "You don't have an account yet. Get some coins or create a wallet."
NO_MINING: Final = "Under this protocol, a node can't choose when it makes a block."
IN_DIALOG: Final = "Close this dialog first."
IN_OTHER_VIEW: Final = 0.85
"""The weight in a search of a command that leads to another view."""
ON_OTHER_PAGE: Final = 0.8
TOUR: Final = "Start a new network, make a payment, watch it get reversed, and try another protocol."
Entries = dict[str, MenuEntry]
"""By the id of the command."""


def build_menu(app: WalletProgram) -> MenuEntry:
    """Return the menu of the top screen."""
    screen = app.screen
    if isinstance(screen, Dialog):
        behind = tuple(entry._replace(obstacle=IN_DIALOG) for entry in _iter_absent(app))
        return MenuEntry("In this dialog", group=tuple(_iter_buttons(screen)), unlisted=behind)
    if screen.is_modal:
        return MenuEntry("Menu")
    entity = screen.get_focused_entity() if isinstance(screen, RunScreen) else None
    available = list(_iter_available(screen, entity))
    entries = {command.id: _build_entry(app, command) for command in available}
    own_ids = [command.id for command in available if _is_own(app, command, entity)]
    if entity is not None:
        of_page = _build_page_entries(app, entity, available)
        entries |= of_page
        own_ids += of_page
        entries |= _name_switches(app, screen, entity, entries)
    for command_id in {*own_ids, "run.bookmark"} & entries.keys():
        entries[command_id] = _check_first(app, command_id, entries[command_id])
    own_ids.sort(key=partial(_rank, screen))
    first = [entries[command_id] for command_id in _choose_first(entries, own_ids)]
    placed = {*own_ids, *MENU_PAYMENTS, *MINING_GROUP}
    general = {command_id: entry for command_id, entry in entries.items() if command_id not in placed}
    groups = [
        _build_group("On this page", [entries[command_id] for command_id in own_ids]),
        _build_wallet_group(app, entries),
        *_iter_groups(app, general),
    ]
    everything = MenuEntry(
        "All commands", "Browse all commands by topic.", group=tuple(group for group in groups if group.group)
    )
    title = "Menu" if entity is None else _name(app, entity)
    return MenuEntry(title, group=(*first, everything), unlisted=tuple(_iter_absent(app)))


def build_palette(app: WalletProgram) -> MenuEntry:
    """Return the menu of the top screen as one list."""
    menu = build_menu(app)
    return menu._replace(title="Commands", group=tuple(list_commands(menu.group)))


def _iter_available(screen: Screen[Any], entity: Entity | None) -> Iterator[Available]:
    """Yield the commands in force, in both directions, so that the arrows or a finger can go back, too."""
    for command in list_available(screen, entity):
        if command.id not in (MENU, "go.back"):
            yield command
        if command.scope and get_command(command.id).back_key:
            back = get_command(f"{command.id}-back")
            yield command._replace(
                id=back.id, key=command.back_key, title=back.title, help=back.help, action=back.action
            )


def _iter_buttons(dialog: Dialog) -> Iterator[MenuEntry]:
    for button in reversed(dialog.form.query(FormButton)):
        if not button.disabled:
            yield MenuEntry(button.title, str(button.tooltip or ""), button.press, key=button.key)


def _build_entry(app: WalletProgram, command: Available) -> MenuEntry:
    return MenuEntry(
        command.title,
        command.help,
        partial(app.run_action, command.action, command.node),
        key=command.key,
        obstacle=command.obstacle,
    )


# The selected item and its page --------------------------------------------------------------------------------------


def _check_first(app: WalletProgram, command_id: str, entry: MenuEntry) -> MenuEntry:
    """Return an entry that looks whether it still applies when it is chosen."""
    return entry._replace(act=entry.act and partial(act_on_aim, app, command_id, entry.act))


def _is_own(app: WalletProgram, command: Available, entity: Entity | None) -> bool:
    """Return whether a command concerns the selected item or its page."""
    if command.scope not in GLOBAL or command.id in (*MOVING_ON, "thing.why"):
        return True
    if command.id in ("thing.open", "thing.copy"):  # a list may also open and copy lines that have no page
        return entity is not None or command.node is not app.screen
    if command.id in MENU_MINING:
        return isinstance(app.screen, MiningPage)
    if command.id == "go.answer":
        return app.run_shown.is_lesson
    return entity is not None and entity.kind in KINDS.get(command.id, ())


def _rank(screen: Screen[Any], command_id: str) -> tuple[int, bool, bool]:
    """Put the urgent commands first, then those of the focused panel, those for the item, and those of the page."""
    of_panel = next((PANEL_KEYS[node.id] for node in list_nodes(screen) if node.id in PANEL_KEYS), ())
    named = (*MENU_URGENT, *of_panel)
    is_minor = command_id in (*MOVING_ON, "thing.copy") or ".next" in command_id
    index = named.index(command_id) if command_id in named else len(named)
    return index, is_minor, command_id not in KINDS


def _choose_first(entries: Entries, own_ids: list[str]) -> list[str]:
    """Return the ids of the commands that the menu begins with. All of them can be done now."""
    possible = [command_id for command_id in own_ids if not entries[command_id].obstacle]
    own = [command_id for command_id in possible if command_id not in MOVING_ON][:MAX_OWN]
    main = [command_id for command_id in MENU_MAIN if command_id in entries and not entries[command_id].obstacle]
    return [*own, *main][:LENGTH]


def _build_page_entries(app: WalletProgram, entity: Entity, available: list[Available]) -> Entries:
    """Return what the selected item's own page can do with it, unless that page is open."""
    scopes = {command.scope for command in available}
    titles = {command.title for command in available}
    return {
        spec.id: MenuEntry(
            spec.title,
            spec.help,
            partial(_run_on_page, app, entity, spec.id),
            obstacle=app.find_obstacle(app.screen, spec.id, entity),
        )
        for spec in COMMANDS
        if spec.scope not in scopes and spec.title not in titles
        if entity.kind in KINDS.get(spec.id, ()) and not spec.back_key and app.offers(spec.id)
    }


def _run_on_page(app: WalletProgram, entity: Entity, command_id: str) -> None:
    app.open_entity(entity)
    app.input_queue.call(partial(app.run_command, command_id))


def _name_switches(app: WalletProgram, screen: Screen[Any], entity: Entity, entries: Entries) -> Entries:
    """Return the commands of a node that go both ways. Each is called what it would do now, and does only that."""
    node = screen.get_subject() if isinstance(screen, NodePage) else entity
    if node is None or node.kind != "node":
        return {}
    is_named_after_peer = entity.kind == "node" and entity != node
    whose = f" ({name_node(app.world, node.key)})" if is_named_after_peer else ""
    return {
        f"node.{name}": entries[f"node.{name}"]._replace(
            title=switch.title + whose, act=partial(_switch, app, node, name, switch)
        )
        for name, switch in list_switches(app.run_shown, node.key).items()
        if f"node.{name}" in entries
    }


def _switch(app: WalletProgram, node: Entity, name: str, switch: Switch) -> None:
    if not isinstance(app.screen, NodePage):
        app.open_entity(node)
    app.input_queue.call(partial(flip_switch, app, node.key, name, switch))


def _name(app: WalletProgram, entity: Entity) -> str:
    if entity.kind == "node":
        return f"Node {name_node(app.world, entity.key)}"
    if entity.kind == "block" and (block := get_block(app.world, entity.key, app.run_shown.cursor_us)):
        return f"Block #{block.height}"
    if entity.kind == "transaction":
        return f"Transaction {shorten_hash(entity.key)}"
    if entity.kind == "address":
        return f"Address {write_short_address(entity.key, app.ledger)}"
    return f"This {entity.kind}"


# All commands --------------------------------------------------------------------------------------------------------


def _build_group(title: str, entries: list[MenuEntry]) -> MenuEntry:
    summary = " · ".join(entry.title for entry in entries)
    return MenuEntry(title, cut(summary, SUMMARY_CELLS), group=tuple(entries))


def _build_wallet_group(app: WalletProgram, entries: Entries) -> MenuEntry:
    """Return the wallet's frequent entries, and a row for each of its groups. They work from every page."""
    listed = {title: list(_iter_wallet_entries(app, title)) for title in wallet.GROUPS}
    listed[wallet.PAYING][:0] = [entries[command_id] for command_id in MENU_PAYMENTS if command_id in entries]
    listed["Mining"] = [entries[command_id] for command_id in MINING_GROUP if command_id in entries]
    groups = [_build_group(title, group) for title, group in listed.items() if group]
    by_title = {entry.title: entry for entry in list_commands(groups) if not entry.obstacle}
    titles = wallet.FIRST_STEPS if app.account is None else wallet.FREQUENT
    return _build_group(WALLET_GROUP, [*(by_title[title] for title in titles if title in by_title), *groups])


def _iter_wallet_entries(app: WalletProgram, group: str) -> Iterator[MenuEntry]:
    if app.get_view("wallet") is None:
        return
    is_blocked = app.account is None and group not in wallet.WITHOUT_ACCOUNT
    for choice in wallet.GROUPS[group]:
        obstacle = app.find_obstacle(app.screen, wallet.LIKE_COMMANDS.get(choice.title, ""), None)
        yield MenuEntry(
            choice.title,
            choice.note and to_sentence(choice.note),
            partial(app.run_in_wallet, choice.key),
            obstacle=obstacle or (NO_ACCOUNT if is_blocked else ""),
            words=choice.more,
        )


def _iter_groups(app: WalletProgram, general: Entries) -> Iterator[MenuEntry]:
    groups: dict[str, list[MenuEntry]] = {title: [] for title in MENU_GROUPS}
    for command_id, entry in general.items():
        groups[_find_group(command_id)].append(entry)
    if "go.lists" in general:
        groups[_find_group("go.lists")] += _iter_lists(app)
    if "go.lesson" in general:
        tour = MenuEntry("Take the tour", TOUR, partial(app.run_action, "tour('restart')"))
        groups[_find_group("app.help")].insert(0, tour)
    return (_build_group(title, entries) for title, entries in groups.items())


def _iter_lists(app: WalletProgram) -> Iterator[MenuEntry]:
    for choice in LISTS:
        yield MenuEntry(choice.title, to_sentence(choice.note), partial(open_list, app, choice.key))


def _find_group(command_id: str) -> str:
    """Return the group with the longest matching beginning of an id."""
    matches = [
        (len(start), title) for title, starts in MENU_GROUPS.items() for start in starts if command_id.startswith(start)
    ]
    return max(matches)[1]


# What only a search finds --------------------------------------------------------------------------------------------


def _iter_absent(app: WalletProgram) -> Iterator[MenuEntry]:
    """Yield all commands as they are away from their page: they lead to their view, or say where they work."""
    views = [scope for scope in dict.fromkeys(spec.scope for spec in COMMANDS) if app.get_view(scope) is not None]
    for spec in sorted(COMMANDS, key=lambda spec: spec.scope not in views):
        entry = MenuEntry(spec.title, spec.help, partial(app.run_command, spec.id))
        if spec.id in (MENU, "go.back"):  # escape does that here
            continue
        if app.offers(spec.id) and spec.scope in views:
            yield entry._replace(help=spec.help + _describe_keys(spec), weight=IN_OTHER_VIEW)
        elif app.offers(spec.id):
            yield entry._replace(obstacle=_describe_page(spec.scope), weight=ON_OTHER_PAGE)
        elif spec.id == "do.mine" and app.offers("do.fault"):  # only the protocol is against it
            yield entry._replace(obstacle=NO_MINING)


@cache
def _describe_keys(spec: CommandSpec) -> str:
    return f"\nWithout the menu: {name_key(f'go.{spec.scope}')}, then {get_key(spec)}" if spec.key else ""


@cache
def _describe_page(scope: str) -> str:
    where, *steps = PAGES.get(scope, ("on another page",))
    way = f" To get there, close the menu and press {name_keys(*steps)}." if steps else ""
    return f"It works {where}.{way}"
