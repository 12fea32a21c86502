"""The fault dialog in a class. Participants can cause faults only in a war game, where their team pays."""

from msgspec.structs import replace

from app.base.formatting import plural
from app.base.models import Choice
from app.run.attacks.war_game import PRICES, compute_price, compute_scores, get_team
from app.run.faults.syntax import parse_fault
from app.terminal.shell.program import Program
from app.terminal.views.network import faults
from chain.simulation.commands import LocalFault


class StrikeDialog(faults.FaultDialog):
    """Select a strike, or type one in full."""

    def find(self, text: str) -> list[Choice]:
        """Return the matching strikes with their prices."""
        return [_add_price(choice) if choice.key else choice for choice in super().find(text)]

    def describe(self, choice: Choice) -> str:
        """Return a strike's preview, if it is for sale."""
        return super().describe(choice) if choice.detail else choice.note


def _add_price(choice: Choice) -> Choice:
    fault = parse_fault(choice.key)
    price = compute_price(fault, len(fault.where.split())) if isinstance(fault, LocalFault) else 0
    if not price:
        return choice._replace(note="You can't buy this action.", detail="")
    coins = plural(price, "coin")
    return choice._replace(note=f"{coins} · {choice.note}")


def ask_fault(app: Program) -> None:
    """Ask for a fault to start or heal or, in a class, for a strike."""
    world = app.world
    owners = [owner for owner in world.tables.owners if owner < world.node_count]
    teams = compute_scores(world, app.run_shown.now_us)
    if app.run_shown.send is None:
        faults.ask_fault(app)
    elif not teams:
        app.show_notice("Outside a war game, only your teacher can do this.")
    else:
        own = get_team(world, len(teams), app.run_shown.own_node or 0)
        rivals = [owner for owner in sorted(owners) if get_team(world, len(teams), owner) != own]
        strikes = (replace(price, where=f"n{node:02d}", duration="1m") for price in PRICES for node in rivals)
        title = f"War game: you are {teams[own - 1].team}, with {plural(teams[own - 1].coins, 'coin')}"
        choices = [faults.build_choice(world, strike) for strike in strikes]
        hint = "type to search, or a strike such as: partition @Ana for 2m"
        app.push_screen(StrikeDialog(title, choices, hint=hint), lambda text: faults.start_fault(app, text))
