"""The teacher's settings for a class, and limits on what one student can do to the others."""

from collections import Counter
from typing import Final, Literal

from pydantic import BaseModel

from app.base.formatting import plural
from app.run.attacks.war_game import compute_price, get_team
from app.server.errors import Refusal
from chain.ledger.actions import Action
from chain.simulation.world import World

NO_MESSAGES: Final = "Your teacher has switched messages off. Send the payment without one."
MAX_CLASS_NAME: Final = 40
Naming = Literal["typed", "approved", "generated", "listed"]


def tidy_class_name(name: str) -> str:
    """Return the name of a class as one printable line."""
    return " ".join("".join(letter if letter.isprintable() else " " for letter in name).split())


class SavedClass(BaseModel):
    """Another class on this computer."""

    name: str
    opened_s: float
    command: str
    """Continues it."""


class Controls(BaseModel):
    """The saved part of who may join a class, and of what its students may do."""

    name: str = ""
    is_ended: bool = False
    has_own_tokens: bool = False
    """Whether the teacher's and the students' tokens name this class. Not so if it began in release 0.4.0 or before."""
    naming: Naming = "typed"
    class_list: list[str] = []
    is_locked: bool = False
    has_messages: bool = True
    code_changes: int = 0
    own_code_changes: dict[str, int] = {}
    """How often the personal code has been withdrawn, by ``Student.code_name``."""
    departures: dict[str, int] = {}
    """How often a student has left or been removed, by ``Student.ticket_name``. This revokes their earlier tokens."""
    strikers: dict[str, int] = {}
    """The node that ordered each strike of the war game, by the fault's number and time."""

    def check_message(self, action: Action) -> None:
        """Refuse a payment with a message while messages are off. Raises Refusal."""
        if not self.has_messages and any(payment.memo for payment in action.get_payments()):
            raise Refusal("memo", NO_MESSAGES)

    def note_strike(self, world: World, node: int) -> None:
        """Record that a node orders the next fault."""
        self.strikers[f"{len(world.faults) + 1} {world.now_us}"] = node

    def compute_allowances(self, world: World) -> dict[int, int]:
        """Return how many of the team's coins each student may still spend in the present war game, by node.

        Each has an equal part, rounded down, so that the quickest can't spend anybody else's.
        """
        since_us, game = world.tables.games[-1]
        teams = {node: get_team(world, game.teams, node) for node in world.tables.owners}
        sizes = Counter(teams.values())
        spent = Counter[int | None]()
        for fault in world.faults:
            striker = self.strikers.get(f"{fault.number} {fault.since_us}")
            if fault.since_us >= since_us:
                spent[striker] += compute_price(fault.command, len(fault.nodes))
        parts = {node: max(1, game.coins // sizes[team]) for node, team in teams.items()}
        return {node: max(0, part - spent[node]) for node, part in parts.items()}

    def check_allowance(self, world: World, node: int, price: int) -> None:
        """Refuse a strike that costs more than a student's part of the budget. Raises Refusal."""
        if price > (allowance := self.compute_allowances(world)[node]):
            text = f"This costs {plural(price, 'coin')}. Of your part of the team's coins, you have {allowance} left."
            raise Refusal("minutes", text)
