"""The fault dialogs: first what goes wrong, then for whom. Both also take a fault as it is typed in full."""

from collections.abc import Sequence
from typing import Final

from app.base.entities import Entity
from app.base.formatting import insert_names, name_simulated, plural
from app.base.models import Choice
from app.base.search import Terms, search
from app.run.address_holders import find_people
from app.run.advice import explain_mistake
from app.run.commands.caveats import describe_simplification
from app.run.faults.fault_words import (
    VERBS,
    describe_briefly,
    describe_fault,
    get_verb,
    name_location,
    name_nodes,
    preview_fault,
)
from app.run.faults.healing import has_manual_faults, is_taught
from app.run.faults.syntax import has_location, list_endings, list_faults, parse_fault, write_fault
from app.run.faults.traffic_words import describe_spare_room
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.healing import heal_network
from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from chain.errors import InvalidInput
from chain.network.placement import BRIDGE, SLUGS, check_place, find_nodes
from chain.simulation.commands import FAULTS, Fault, Heal, Traffic, get_node
from chain.simulation.faults import find_faults, get_name
from chain.simulation.world import World

HEAL: Final = "heal "
HEAL_ALL: Final = f"{HEAL}0"
HONEST: Final = "end the attack"
WHOM: Final = "whom "
"""Begins the key of a verb, before the name of its fault."""
COMMON_VERBS: Final = 5
OTHER: Final = Choice("other", "Do something else", "crashes, wrong clocks, rule changes and more")
"""The sixth verb, which lists the rest."""


class FaultDialog(ChoiceDialog):
    """Select a line, or type a fault in full: its name, where, how much and how long."""

    DEFAULT_CSS = "FaultDialog Form .in-full { height: 5; padding-top: 1; }"

    def __init__(
        self,
        title: str,
        choices: Sequence[Choice],
        current: str = "",
        *,
        hint: str = "",
        hidden: Sequence[Choice] = (),
        name: str = "",
    ) -> None:
        """Only typing finds ``hidden`` lines. With the ``name`` of a fault, the text is what follows that name."""
        super().__init__(title, choices, current, hint=hint)
        self._hidden = hidden
        self._fault_name = name

    def find(self, text: str) -> list[Choice]:
        """Return the matching lines, and the fault that the text describes, which leads if it is complete."""
        if not text.strip():
            return super().find(text)
        found = self._search(text)
        world = self.app.world
        try:
            fault = parse_fault(find_people(world, f"{self._fault_name} {text}"))
        except InvalidInput as error:
            return found or ([Choice("", explain_mistake(error))] if self._fault_name else [])
        try:
            check_location(world, fault)
        except InvalidInput as error:
            return found or [Choice("", explain_mistake(error))]
        own = build_choice(world, fault)
        if self._fault_name:
            own = next((choice for choice in found if choice.key == own.key), own)
        verbs = [choice for choice in found if choice.key == f"{WHOM}{text.strip().lower()}"]
        return [*verbs, own, *(choice for choice in found if choice.key != own.key and choice not in verbs)]

    def _search(self, text: str) -> list[Choice]:
        """Return the matching lines. If one word names a verb, its many whole faults are left out."""
        lines = [*super().find(""), *self._hidden]
        found = search(((line, Terms(line.title, line.more, f"{line.note} {line.detail}")) for line in lines), text)
        verbs = [line for line in found if line.key.startswith(WHOM)]
        if verbs and len(text.split()) == 1:
            return [line for line in found if line in verbs or line not in self._hidden]
        return found

    def describe(self, choice: Choice) -> str:
        """Return a fault's preview. It is computed only for the highlighted line, since it weighs all nodes."""
        if choice.key.partition(" ")[0] not in FAULTS:
            return choice.detail
        return preview_fault(self.app.world, parse_fault(choice.key))


def check_location(world: World, fault: Fault) -> None:
    """Raise InvalidInput unless the run has a fault's location."""
    check_place(world.network.places, fault.get_where() or "half", [*world.setup.node_names.names.values()])


def ask_fault(app: Program) -> None:
    """Ask what is to go wrong or be healed, and then for whom."""
    world = app.world
    faults = [*list_faults(world, _find_selected(app))]
    verbs = _build_verbs(faults)
    hidden = [*verbs[COMMON_VERBS:], *(build_choice(world, fault) for fault in faults if fault.get_where())]
    hint = "type to search, or a fault such as: stop n01 n02 for 1m"
    choices = [*_build_cures(app), *verbs[:COMMON_VERBS], OTHER]

    def go_on(key: str | None) -> None:
        if key == OTHER.key:
            app.push_screen(FaultDialog(OTHER.title, verbs[COMMON_VERBS:], hint=hint), go_on_or_back)
        elif key and key.startswith(WHOM):
            app.push_screen(_build_whom_dialog(world, key.removeprefix(WHOM), faults), go_on_or_back)
        else:
            start_fault(app, key)

    def go_on_or_back(key: str | None) -> None:
        if key is None:
            ask_fault(app)
        else:
            go_on(key)

    app.push_screen(FaultDialog("Start or heal a fault", choices, hint=hint, hidden=hidden), go_on)


def _find_selected(app: Program) -> int:
    """Return the node that is selected on the screen, or else the first."""
    entity = isinstance(app.screen, RunScreen) and app.screen.get_focused_entity()
    return entity.key if isinstance(entity, Entity) and entity.kind == "node" and isinstance(entity.key, int) else 0


def _build_verbs(faults: Sequence[Fault]) -> list[Choice]:
    """Return a line for each kind among some faults. Its note begins with the word that commands use."""
    examples = {get_name(fault): fault for fault in reversed(faults)}
    verbs = []
    for name in filter(examples.__contains__, dict.fromkeys([*VERBS, *FAULTS])):
        fault = examples[name]
        verb = get_verb(name)
        asks_whom = has_location(type(fault))
        verbs.append(
            Choice(
                key=f"{WHOM}{name}" if asks_whom else write_fault(fault),
                title=verb.title,
                note=f"{name}: {describe_briefly(fault)}",
                more=f"{name}, {verb.synonyms}",
                detail="Next, choose the nodes.",
            )
        )
    return verbs


def _build_whom_dialog(world: World, name: str, faults: Sequence[Fault]) -> FaultDialog:
    choices = [_build_whom(world, fault) for fault in faults if get_name(fault) == name]
    hint = "type to search, or nodes and a time such as: n01 n02 for 1m"
    return FaultDialog(f"{get_verb(name).title}: which nodes?", choices, hint=hint, name=name)


def _build_whom(world: World, fault: Fault) -> Choice:
    where = fault.get_where()
    choice = build_choice(world, fault)
    if where == BRIDGE:
        return choice._replace(title="Half, except for one bridge", more=where)
    nodes = find_nodes(world.network.places, where)
    title = name_location(where, name_nodes(world))
    is_node = where == f"n{nodes[0]:02d}" if nodes else False
    note = f"in {world.network.places[nodes[0]].city}" if is_node else plural(len(nodes), "node")
    return Choice(choice.key, title if is_node else title[0].upper() + title[1:], note, more=where, detail=title)


def build_choice(world: World, fault: Fault) -> Choice:
    """Return a fault as it is typed, with its effect. In a class, nodes have their participants' names."""
    name = name_nodes(world)
    verb = get_verb(get_name(fault))
    region = "region" if fault.get_where() in SLUGS else ""
    return Choice(
        key=write_fault(fault),
        title=write_fault(fault, name),
        note=describe_briefly(fault),
        more=" ".join((verb.title, verb.synonyms.replace(",", ""), region)),
        detail=preview_fault(world, fault) if isinstance(fault, Traffic) else describe_fault(fault, name),
    )


def build_choices(app: Program) -> list[Choice]:
    """Return all that can be healed, and each fault with each place, for the menu's search."""
    faults = list_faults(app.world, _find_selected(app))
    return [*_build_cures(app), *(build_choice(app.world, fault) for fault in faults)]


def _build_cures(app: Program) -> list[Choice]:
    world = app.world
    active = find_faults(world, app.run_shown.now_us)
    choices = [
        Choice(f"{HEAL}{fault.number}", insert_names(world, f"Heal {write_fault(fault.command)}"), "end this fault")
        for fault in active
    ]
    if active or has_manual_faults(app.run_shown):
        choices.append(Choice(HEAL_ALL, "Heal everything", "end all faults and restore every link"))
    if attackers := sorted({get_node(ending) for ending in list_endings(world)} - {-1}):
        names = " ".join(name_simulated(world, attacker) for attacker in attackers)
        detail = f"{names} will behave honestly again, and any change in hash rate will be undone."
        choices.append(Choice(HONEST, "End the attack", "the attackers turn honest", more="heal, undo", detail=detail))
    return choices


def start_fault(app: Program, text: str | None) -> None:
    """Start or heal a fault."""
    if text == HONEST:
        for command in list_endings(app.world):
            app.submit(command)
    elif text == HEAL_ALL and not is_taught(app.run_shown):
        heal_network(app)
    elif text:
        is_heal = text.startswith(HEAL)
        number = text.removeprefix(HEAL)
        command = Heal(int(number)) if is_heal else parse_fault(find_people(app.world, text))
        if app.submit(command) and (caveat := _describe_caveat(app.world, command)):
            app.show_notice(caveat, "warning", lasts_s=20)


def _describe_caveat(world: World, command: Fault | Heal) -> str:
    """Return what a fault won't do although the user may expect it. The menu has no room to say so beforehand."""
    if isinstance(command, Traffic) and command.per_s:
        return describe_spare_room(world)
    return describe_simplification(command, world)
