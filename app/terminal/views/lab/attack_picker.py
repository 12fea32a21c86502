"""The attack dialog: attacks on the network, each also defended, or those on this run's contracts, step by step.

Attacks that do not fit this run open another.
"""

import re
from typing import Final

from app.base.formatting import to_sentence
from app.base.models import Choice
from app.run.attacks import NETWORK_ATTACKS, double_spend, list_attacks
from app.run.attacks.base import WATCHED_S, Attack
from app.run.contracts.contracts import get_library
from app.run.saves.starting import describe_scenario, parse_choice
from app.run.session import SPEEDS
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Field, Form, Refused, Values
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.program import Program, find_page
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.locations import OVERVIEW
from app.views.contracts.exploits import DetectedExploit, Exploit, find_attacks, open_attack
from app.views.contracts.exploits import list_attacks as list_contract_attacks
from chain.units import SECOND

OWN_RACE: Final = Choice("race", "Race a thief", "choose hash rate and confirmations")
DEFENDED: Final = "same attack, with a defence"
MAX_SHARE: Final = 90
MAX_CONFIRMATIONS: Final = 200
SEEN_FROM_AFAR: Final = ("double-spend", "selfish-mining", "equivocation", "censorship")
"""The attacks that the overview shows best. The others are about connections or votes."""


def ask_attack(app: WalletProgram) -> None:
    """Ask for an attack to start or, in runs with contract attacks, for one to step through."""
    if attacks := list_contract_attacks(app.run_shown.simulation):
        _ask_contract_attack(app, attacks)
    else:
        app.push_screen(ChoiceDialog("Attack", build_choices(app)), lambda key: start_attack(app, key))


def build_choices(app: Program) -> list[Choice]:
    """Return the attacks that fit this run, followed by those that open another."""
    simulation = app.run_shown.simulation
    here = list[Choice]()
    elsewhere = [Choice("", "in another run")]
    for attack in list_attacks():
        choice = Choice(
            attack.name, attack.title, describe_scenario(attack.scenario), more=attack.name, detail=attack.summary
        )
        if attack.refuse(simulation):
            elsewhere.append(choice._replace(key=f"scenario/{attack.scenario}"))
            continue
        here.append(choice)
        if attack.build(simulation.world, True) != attack.build(simulation.world, False):
            defence = attack.describe_defence(simulation.world) or "a weaker attacker"
            title = f"{attack.title}, defended"
            here.append(Choice(f"{attack.name}+", title, DEFENDED, more=attack.name, detail=to_sentence(defence)))
        if attack is double_spend.ATTACK:
            here.append(OWN_RACE)
    return here + elsewhere


def start_attack(app: WalletProgram, key: str | None) -> None:
    """Start an attack at a speed that shows the outcome soon, or open the run that demonstrates it."""
    if not key:
        return
    if "/" in key:
        app.open_run(parse_choice(key)._replace(is_visit=True))
    elif key == OWN_RACE.key:
        _ask_race(app)
    else:
        attack = next(attack for attack in NETWORK_ATTACKS if attack.name == key.rstrip("+"))
        _start(app, attack, is_defended=key.endswith("+"))


def _ask_race(app: WalletProgram) -> None:
    """Ask for the thief's share and the shop's confirmations, and start that double spend."""

    def build_attack(values: Values) -> Attack:
        percent = _read_number(values["share"], "The share", MAX_SHARE)
        confirmations = _read_number(values["confirmations"], "The number of confirmations", MAX_CONFIRMATIONS)
        return double_spend.ATTACK._replace(
            build=lambda world, _: double_spend.build_double_spend(world, percent, confirmations)
        )

    def start_race(attack: Attack | None) -> None:
        if attack is not None:
            _start(app, attack, is_defended=False)

    fields = [Field("share", "thief's share, %", "30"), Field("confirmations", "confirmations", "6")]
    lead = "The thief mines in secret. The shop delivers once the payment is confirmed."
    form = Form(title=OWN_RACE.title, lead=lead, fields=fields, button="Start", act=build_attack)
    app.push_screen(Dialog(form), start_race)


def _read_number(text: str, subject: str, limit: int) -> int:
    if not re.fullmatch(r"[0-9]{1,3}", text.strip()) or not 1 <= int(text) <= limit:
        raise Refused(f"{subject} must be a whole number from 1 to {limit}.")
    return int(text)


def _start(app: WalletProgram, attack: Attack, *, is_defended: bool) -> None:
    session = app.run_shown
    simulation = session.simulation
    user = app.wallets.account
    account = b""
    if (
        user is not None
        and not simulation.world.tables.owners
        and app.payments.compute_account(user.address, 1).payments
    ):
        account = user.address  # so that people see what it does to them
    if app.attempt(lambda: attack.start(session, simulation, is_defended, account)):
        speed = attack.compute_span(simulation.world) / SECOND / WATCHED_S
        session.speed = min(SPEEDS, key=lambda option: abs(option - speed))
        session.is_playing = True
        is_race = attack.name == "double-spend" and app.get_view_name() in ("network", "chain")
        if is_race or (app.is_presenting and attack.name in SEEN_FROM_AFAR):
            app.action_page("timeline.locations:show_location", OVERVIEW)


# Attacks on contracts ----------------------------------------------------------------------------------------------


def _ask_contract_attack(app: Program, attacks: list[Exploit]) -> None:
    """Let the user choose one of this run's attacks, and open the debugger at it."""
    found = {attack.attack: attack for attack in find_attacks(app.run_shown.simulation, app.run_shown.now_us)}
    choices = [
        Choice(attack.title, attack.title, "step through it", detail=attack.clue)
        if attack in found
        else Choice(attack.title, attack.title, "still to come", detail=f"still to come, {attack.due}")
        for attack in attacks
    ]

    def open_chosen(title: str | None) -> None:
        for attack in attacks:
            if attack.title == title and attack in found:
                _show_attack(app, found[attack])
            elif attack.title == title:
                app.show_notice(
                    f"This attack happens {attack.due}. Press {describe_way(app, 'run.faster')} to speed up the run."
                )

    app.push_screen(ChoiceDialog("Attacks on contracts", choices), open_chosen)


def _show_attack(app: Program, found: DetectedExploit) -> None:
    """Open the debugger, with the cursor at the attack so that the other screens match."""
    session = app.run_shown
    library = get_library()
    block = found.interaction.block
    position = found.interaction.position
    session.is_playing = False
    session.seek(block.published_us)
    debugger = open_attack(session.simulation, found, library)
    build_screen = find_page("views.contracts.debugger:DebuggerScreen")
    app.push_screen(build_screen(block, position, library, debugger, found.attack.note))
