"""The fault dialog: lists available and active faults, and accepts typed ones."""

from app.base.entities import Entity
from app.base.models import Choice
from app.run.address_holders import find_people
from app.run.advice import explain_mistake
from app.run.fault_words import describe_briefly, describe_fault, name_nodes
from app.run.faults import list_endings, list_faults, parse_fault, write_fault
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from chain.errors import InvalidInput
from chain.network.placement import SLUGS, check_place
from chain.simulation.commands import Fault, Heal, Partition, Stop, get_node
from chain.simulation.faults import find_faults
from chain.simulation.world import World

HEAL = "heal "
HONEST = "end the attack"


class FaultDialog(ChoiceDialog):
    """Select a fault, or type one in full: its name, where, how much and how long."""

    def find(self, text: str) -> list[Choice]:
        """Return the matching faults and the one that the text describes, which leads unless a name is incomplete."""
        found = super().find(text)
        try:
            fault = parse_fault(find_people(self.app.world, text))
        except InvalidInput:
            return found
        try:
            check_place(self.app.world.network.places, getattr(fault, "where", "") or "half")
        except InvalidInput as error:
            return [*found, Choice("", explain_mistake(error))]
        own = build_choice(self.app.world, fault)
        others = [choice for choice in found if choice.title != own.title]
        is_begun = len(others) == len(found) and any(choice.title.startswith(text) for choice in found)
        return [*others, own] if is_begun else [own, *others]


def ask_fault(app: Program) -> None:
    """Ask for a fault to start or heal, and submit it."""
    hint = "type to search, or a fault such as: stop n01 n02 for 1m"
    app.push_screen(
        FaultDialog("Start or heal a fault", build_choices(app), hint=hint), lambda key: start_fault(app, key)
    )


def build_choice(world: World, fault: Fault) -> Choice:
    """Return a fault with its effect. In a class, nodes have their participants' names."""
    text = write_fault(fault)
    more = "region " if getattr(fault, "where", "") in SLUGS else ""
    if isinstance(fault, Partition | Stop):
        more += "outage"
    name = name_nodes(world)
    return Choice(
        text, write_fault(fault, name), describe_briefly(fault), more=more, detail=describe_fault(fault, name)
    )


def build_choices(app: Program) -> list[Choice]:
    """Return the active faults to heal, and the faults to start, including those of the selected node."""
    session = app.run_shown
    world = session.simulation.world
    entity = isinstance(app.screen, RunScreen) and app.screen.get_focused_entity()
    node = entity.key if isinstance(entity, Entity) and isinstance(entity.key, int) else 0
    active = find_faults(world, session.now_us)
    choices = [
        Choice(f"{HEAL}{fault.number}", f"heal {write_fault(fault.command)}", "end this fault") for fault in active
    ]
    if active:
        choices.append(Choice(f"{HEAL}0", "heal everything", "end all faults, and open every link"))
    if attackers := sorted({get_node(ending) for ending in list_endings(world)} - {-1}):
        names = " ".join(f"n{attacker:02d}" for attacker in attackers)
        detail = f"Honest again, and as fast as before: {names}."
        choices.append(Choice(HONEST, HONEST, "the attackers turn honest", more="heal undo stop", detail=detail))
    return choices + [build_choice(world, fault) for fault in list_faults(world, node)]


def start_fault(app: Program, text: str | None) -> None:
    """Start or heal a fault."""
    if text == HONEST:
        for command in list_endings(app.world):
            app.submit(command)
    elif text:
        is_heal = text.startswith(HEAL)
        number = text.removeprefix(HEAL)
        app.submit(Heal(int(number)) if is_heal else parse_fault(text))
