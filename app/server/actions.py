"""The teacher's actions, such as ``partition half for 1m``: the menu of them, their titles, and performing them."""

import re
from typing import Final

from app.base.formatting import FULL_CELLS, insert_names, name_node, to_sentence
from app.run.actions.language import MAKER, parse_actions
from app.run.address_holders import find_people
from app.run.attacks import NETWORK_ATTACKS
from app.run.attacks.war_game import describe_winner
from app.run.commands.command_words import name_command
from app.run.faults.syntax import list_endings
from app.server.errors import Refusal
from app.server.host import SessionHost
from chain.economy.traffic import MAX_UNDER_WAY
from chain.errors import CommandRefused, NodeRefused
from chain.simulation.commands import Command, PlayWarGame
from chain.simulation.simulation import Simulation

FAULTS: Final = (
    ("partition half for 1m", "Split the network", "The halves can't hear each other. Miners would build two chains."),
    ("partition europe for 1m", "Cut Europe off", "Europe and the rest of the world can't hear each other."),
    ("lag all 5s for 1m", "Slow messages down", "Messages take five seconds longer, which causes more forks."),
    ("loss all for 1m", "Lose messages", "Some messages are lost and must be sent again."),
    ("stop minority for 1m", "Switch nodes off", "With fewer miners, blocks take longer."),
    ("churn all for 1m", "Let nodes come and go", "Returning nodes catch up with the others."),
    (
        "traffic 20/s for 1m",
        "Send more payments",
        f"Simulated users try to pay more often, but skip a payment while they have {MAX_UNDER_WAY} pending. "
        "So blocks may not fill, and fees may even fall.",
    ),
)
"""Actions on the teacher's page, with their titles and effects."""
HEAL: Final = "heal"
HEAL_EVERYTHING: Final = "heal everything"
"""Also ends the attacks of simulated nodes. ``heal`` does so only once students have joined."""


def list_menu() -> list[tuple[str, str, str]]:
    """Return the faults and attacks that the teacher's page offers, each with its command, title and effect."""
    attacks = [(f"attack {attack.name}", attack.title, attack.summary) for attack in NETWORK_ATTACKS]
    defended = [
        (f"attack {attack.name} defended", f"{attack.title}, defended", to_sentence(attack.defence))
        for attack in NETWORK_ATTACKS
        if attack.defence
    ]
    return [*FAULTS, *attacks, *defended]


def name_action(run: Simulation, text: str) -> str:
    """Return what the button of an action says. Raises InvalidInput."""
    titles = {action: title for action, title, _ in list_menu()} | {HEAL: "Heal everything"}
    if text in titles:
        return titles[text]
    [(_, plan)] = parse_actions([f"0s {find_people(run.world, text)}"])
    first, *others = plan(run)
    is_maker = MAKER in text.split()  # its name would change with every block
    title = name_command(run.world, first, (lambda _: "the newest block's maker") if is_maker else None)
    return f"{title} (and {len(others)} more)" if others else title


async def perform_action(host: SessionHost, text: str) -> None:
    """Perform an action, in which ``@Ana`` stands for the node with that name. Raises ChainroomError."""
    text = find_people(host.world, text)
    if stranger := re.search(r"@\S+", text):
        raise Refusal("text", f"There is no “{stranger[0][1:]}” in this class.")
    ends_attacks = text == HEAL_EVERYTHING or (text == HEAL and bool(host.world.tables.owners))
    for _, plan in parse_actions([f"0s {HEAL if ends_attacks else text}"]):
        commands = plan(host.session.simulation)
        if ends_attacks:
            commands = [*list_endings(host.world), *commands]
        host.session.is_playing |= text.startswith("attack")  # it takes time, as in the program
        await perform_commands(host, commands)


async def perform_commands(host: SessionHost, commands: list[Command]) -> None:
    """Submit the teacher's commands. Raises CommandRefused, with a sentence that names the nodes."""
    is_game = any(isinstance(command, PlayWarGame) for command in commands)  # its replay ends with the result
    try:
        await host.submit(*commands, caption=describe_winner(host.world, host.now_us) if is_game else "")
    except NodeRefused as error:
        names = (name_node(host.world, node, FULL_CELLS) for node in error.nodes)
        raise CommandRefused(error.rule, to_sentence(error.template.format(*names))) from None
    except CommandRefused as error:
        raise CommandRefused(error.rule, to_sentence(insert_names(host.world, error.message))) from None
