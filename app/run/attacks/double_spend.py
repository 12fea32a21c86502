"""Double spend: a miner undoes its own payment by publishing a longer chain without it."""

from collections.abc import Iterator
from itertools import pairwise
from typing import Final

from msgspec.structs import replace

from app.base.formatting import format_amount, plural
from app.base.models import Statement
from app.run.attacks.base import Attack, AttackStatus, choose_strongest, give_share, list_able
from app.run.attacks.casting import AMOUNT, cast_theft
from app.run.attacks.purchase import OPEN, ROBBED, Purchase, PurchasePhase, find_purchase
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.world import World
from chain.theory.double_spend import compute_double_spend
from chain.units import NodeId, TimeUs

MAJORITY: Final = 60
"""The attacker's share of the hash rate, in per cent."""
STAGED_MAJORITY: Final = 70
"""The share in a plan's scene. It has to be over within minutes, and with 60 % the race sometimes drags on."""
EARLIER_MINORITY: Final = 10
"""Up to rules version 4, the defence was an attacker with this share."""
PATIENCE: Final = 3
"""A merchant on guard waits for this many times the usual confirmations."""
HOPELESS: Final = 0.001
"""Chance to catch up below which an attacker is too far behind."""

_PAYMENT: Final = "{Thief} pays {victim} {coins} coins."
_HANDING_OVER: Final = "{Victim} sees {confirmations} and hands over the goods."
_COUNT: Final = "{Victim} now sees {confirmations}."
_LOSS: Final = "that leaves out this payment. {Victim} has handed over the goods, but the {coins} coins are gone."
_SENTENCES: Final = {
    PurchasePhase.WAITING: "{Victim} is waiting for {needed} and has seen {seen}.",
    PurchasePhase.DELIVERED: "{Victim} has handed over the goods, and sees {confirmations}.",
    PurchasePhase.REVERSED_TOO_EARLY: "{Victim} was still waiting when the payment vanished, so no goods were lost.",
    PurchasePhase.REVERSED_BY_THIEF: "{Thief}, who has {share} % of the computing power, reveals a longer chain "
    + _LOSS,
    PurchasePhase.REVERSED_BY_NETWORK: "The other miners have built a longer chain " + _LOSS,
    PurchasePhase.FOOLED: (
        "{Victim} has handed over the goods, and still sees only {the_thief}'s chain. "
        "On everyone else's chain, the {coins} coins are gone."
    ),
    PurchasePhase.SURVIVED_ECLIPSE: (
        "{Thief} was unlucky: the chain containing the payment became the longest. {Victim} keeps the {coins} coins."
    ),
    PurchasePhase.GIVEN_UP: (
        "{Thief} is far behind and gives up. {Victim} keeps the {coins} coins. In theory, {chance:.3g} % of attempts "
        "succeed."
    ),
}


def build_double_spend(world: World, percent: int, confirmations: int) -> list[c.Command]:
    """Return the commands for a thief with a share of the hash rate, and a merchant who waits for confirmations."""
    people = len(get_people(world))
    owners = world.tables.owners
    node = NodeId(choose_strongest(world) % people)
    amount = AMOUNT * world.ledger.parameters.gwei
    if node in owners:  # a student must not be mistaken for the thief
        node = next((candidate for candidate in map(NodeId, range(people)) if candidate not in owners), node)
    usual = c.DoubleSpend(node, (node + 1) % people, amount, confirmations)
    others = (replace(usual, node=thief, victim=victim) for thief, victim in _iter_pairs(world))
    theft = cast_theft(world, usual, others)
    return [theft, *give_share(world, NodeId(theft.node), percent)]


def _iter_pairs(world: World) -> Iterator[tuple[int, int]]:
    """Yield each person whose node is in the network with the next one, if possible without students' nodes."""
    able = list_able(world)
    people = [person for person in range(len(get_people(world))) if person in able]
    simulated = [person for person in people if person not in world.tables.owners]
    people = simulated if len(simulated) > 1 else people
    return pairwise([*people, *people[:1]] if len(people) > 1 else [])


def build_staged_theft(world: World) -> list[c.Command]:
    """Return the commands for the thief of a plan."""
    return build_double_spend(world, STAGED_MAJORITY, max(1, world.consensus.depth))


def _build_majority_attack(world: World, is_defended: bool) -> list[c.Command]:
    usual = max(1, world.consensus.depth)
    if not is_defended:
        return build_double_spend(world, MAJORITY, usual)
    if world.setup.rules_version < 5:
        return build_double_spend(world, EARLIER_MINORITY, usual)
    return build_double_spend(world, MAJORITY, PATIENCE * usual)


def describe_payment(world: World, command: c.DoubleSpend, since_us: TimeUs, at_us: TimeUs) -> AttackStatus:
    """Return the status of a double spend that began at ``since_us``, as the victim's node sees it at ``at_us``."""
    purchase = find_purchase(world, command, since_us, at_us)
    if purchase is None:
        return AttackStatus("")
    phase = purchase.phase
    names = name_parties(world, command)
    numbers = {
        "coins": format_amount(command.amount, world.setup.ledger),
        "needed": plural(command.confirmations, "confirmation"),
        "seen": purchase.confirmations,
        "confirmations": plural(purchase.confirmations, "confirmation"),
        "share": round(100 * purchase.share),
    }
    if phase is PurchasePhase.GIVEN_UP:
        numbers["chance"] = 100 * compute_double_spend(purchase.share, command.confirmations, 1)
    words = names | numbers
    is_handing_over = phase is PurchasePhase.DELIVERED and purchase.confirmations == command.confirmations
    text = (_HANDING_OVER if is_handing_over else _SENTENCES[phase]).format(**words)
    if phase in OPEN:
        statements = [Statement(phase.name, text, _COUNT.format(**words)), _describe_plan(purchase, names)]
        if phase is PurchasePhase.WAITING:
            statements.insert(0, Statement("payment", _PAYMENT.format(**words)))
        text = " ".join(statement.text for statement in statements)
        return AttackStatus(text, is_hopeless=_is_hopeless(purchase), statements=tuple(statements))
    if command.honest_peers and phase is PurchasePhase.REVERSED_TOO_EARLY:
        text = f"An honest peer has relayed the real chain. {text}"
    return AttackStatus(
        text,
        has_succeeded=phase in ROBBED,
        is_over=True,
        is_hopeless=phase is PurchasePhase.GIVEN_UP,
        statements=(Statement(phase.name, text),),
    )


def name_parties(world: World, command: c.DoubleSpend) -> dict[str, str]:
    """Return the names for the sentences. Capitalised keys begin a sentence."""
    if world.tables.owners:  # participants may have the same names as the simulated people
        return {
            "Thief": "The thief",
            "thief": "the thief",
            "the_thief": "the thief",
            "Victim": "The shop",
            "victim": "the shop",
        }
    thief = world.setup.person_names.get(command.node)
    victim = "your shop" if command.account else world.setup.person_names.get(command.victim)
    return {
        "Thief": thief,
        "thief": thief,
        "the_thief": f"the thief {thief}",
        "Victim": victim[0].upper() + victim[1:],
        "victim": victim,
    }


def _count_public_blocks(purchase: Purchase) -> int:
    return max(0, purchase.head.height - purchase.fork.height)  # the victim's node may be behind


def _is_hopeless(purchase: Purchase) -> bool:
    """Return whether the thief mines a secret chain that has practically no chance to catch up."""
    share = purchase.share
    if purchase.command.eclipse_us or share >= 0.5:
        return False
    deficit = max(0, _count_public_blocks(purchase) - purchase.count_secret_blocks())
    return (share / (1 - share)) ** deficit < HOPELESS


def _describe_plan(purchase: Purchase, names: dict[str, str]) -> Statement:
    """Return what the thief is doing while the outcome is open."""
    command = purchase.command
    if command.eclipse_us and command.honest_peers:
        text = f"{names['Thief']} also spends the coins elsewhere, but the node still has an honest peer."
        return Statement("plan", text)
    if command.eclipse_us:
        text = f"{names['Victim']}'s node hears only from {names['the_thief']}, who spends the coins elsewhere."
        return Statement("plan", text)
    score = f"{plural(purchase.count_secret_blocks(), 'block')} to {_count_public_blocks(purchase)}"
    news = f"{names['Thief']}'s secret chain stands at {score}."
    if _is_hopeless(purchase):
        return Statement("hopeless", f"{names['Thief']}'s secret chain is too far behind to win: {score}.", news)
    return Statement("plan", f"In secret, {names['thief']} mines a chain without this payment: {score}.", news)


ATTACK: Final = Attack(
    name="double-spend",
    title="Take a payment back",
    summary=f"A miner with {MAJORITY} % of the computing power undoes a payment: a 51 % attack.",
    scenario="attack-double-spend",
    defence=f"nothing stops a majority: waiting {PATIENCE} times as long only delays the theft",
    earlier_defence=f"the attacker has only {EARLIER_MINORITY} % of the computing power",
    begins="double-spend",
    blocks=25,
    build=_build_majority_attack,
    story=describe_payment,
)
