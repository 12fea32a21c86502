"""The sentences about a split or halted network, for boards, previews, captions and payments that wait."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.base.formatting import FULL_CELLS, MAX_NAMES, join_names, name_node, plural
from app.run.faults.sides import Course, Side
from app.run.reasons import Turnout
from chain.simulation.world import World

TOLD_SIDES: Final = 3
"""More sides than these are only counted."""
_HOLDERS: Final = {"hash rate": "miners", "stake": "validators", "seats": "producers"}
"""Who holds a resource, unless it is named after them."""
_SIGNED_RESOURCES: Final = ("signers", "seats")
"""Their holders agree by signing blocks in turn. Under these protocols, votes only choose the holders."""
_WILL_HALT: Final = "The chain will halt."


class _Words(NamedTuple):
    """A course in words. ``{s}`` ends a verb whose subject may be one node."""

    brief: str
    of_side: str
    of_network: str


_COURSES: Final[dict[Course, _Words]] = {
    "finalising": _Words("finalises", "{who} can finalise blocks with {held}.", "Blocks become final."),
    "mining": _Words("mining", "{who} {are} mining with {held}{height}.", "Any of them may find the next block."),
    "manual": _Words("may mine", "{who} can mine with {held}{height}.", "Blocks are mined on request."),
    "unfinal": _Words(
        "not final",
        "{who} can make blocks with {held}, but can't finalise them.",
        "Blocks are still being made, but they don't become final.",
    ),
    "running out": _Words(
        "runs out",
        "With only {held}, {who} will run out of turns to sign.",
        "The chain will halt once the others have used up their turns.",
    ),
    "waiting": _Words("waits", "{who} {are} waiting with {held}.", "The chain has halted."),
    "marginal": _Words(
        "stalls",
        "{who} can barely finalise blocks with {held}.",
        "The margin is so narrow that blocks rarely become final.",
    ),
    "late": _Words(
        "not final", "{who} {are} making blocks with {held}, but finality is overdue.", "Even so, finality is overdue."
    ),
    "overdue": _Words(
        "overdue", "{who} could continue with {held}, but blocks are overdue.", "Even so, blocks are overdue."
    ),
    "unknown": _Words("runs", "{who} {are} running{height}.", "The protocol doesn't specify how many nodes it needs."),
}


def describe_sides(world: World, sides: Sequence[Side], *, is_preview: bool = False) -> str:
    """Return who takes part, and what comes of it: side by side, if the network is split."""
    if not sides:
        return f"No node is running. {_WILL_HALT}" if is_preview else "No node is running, so the chain has halted."
    turnout = sides[0].turnout
    if len(sides) == 1:
        course = sides[0].course
        outcome = _WILL_HALT if is_preview and course == "waiting" else _COURSES[course].of_network
        sentences = [describe_turnout(turnout), outcome]
    else:
        split = "The network is split" if len(sides) == 2 else f"The network is split into {len(sides)} parts"
        sentences = [f"{split}, and {describe_quorum(turnout)}." if turnout.needed > 1 else f"{split}."]
        sentences += (describe_side(world, side, has_height=not is_preview) for side in sides[:TOLD_SIDES])
    if any(set(side.voters).difference(side.nodes) for side in sides):
        sentences.append("These counts include the keys that the colluders share.")
    return " ".join(sentences)


def describe_side(world: World, side: Side, *, has_height: bool = True) -> str:
    """Return what one side of a split does: ``n00 and n01 are waiting with 2 of 12 members.``"""
    return _COURSES[side.course].of_side.format(
        who=name_side(world, side),
        are="is" if len(side.nodes) == 1 else "are",
        held=name_present(side.turnout),
        height=f", at block {side.head.height}" if has_height else "",
    )


def name_course(side: Side) -> str:
    """Return what a side does in a word or two: ``waits``."""
    return _COURSES[side.course].brief


def name_side(world: World, side: Side) -> str:
    """Return who is on a side: ``n00 and n01``, ``n02, n03 and 8 others``."""
    named = side.nodes if len(side.nodes) < MAX_NAMES else side.nodes[:2]
    names = [name_node(world, node, FULL_CELLS) for node in named]
    others = len(side.nodes) - len(named)
    return join_names([*names, f"{others} others"] if others else names)


# Turnouts ------------------------------------------------------------------------------------------------------------


def describe_turnout(turnout: Turnout) -> str:
    """Return how many are missing, and how many are needed: ``6 of 12 validators are off, and 9 must vote.``"""
    holders = name_holders(turnout)
    if not turnout.holders_present:
        return f"No {holders} are {'being heard' if turnout.holders_unheard else 'running'}."
    off = turnout.holders - turnout.holders_present
    needed = f", and {describe_quorum(turnout)}" if turnout.needed > 1 else ""
    if not off:
        running = plural(turnout.holders, f"{holders.removesuffix('s')} is", f"{holders} are")
        return f"{running} running{needed}."
    absent = f"{off} of {turnout.holders} {holders} {'is' if off == 1 else 'are'} {_name_absence(turnout)}"
    if turnout.is_even and needed:
        return f"{absent}{needed}."
    return f"{absent}. The others hold {format_present(turnout)}{needed}."


def _name_absence(turnout: Turnout) -> str:
    if not turnout.holders_unheard:
        return "off"
    are_all_running = turnout.holders_present + turnout.holders_unheard == turnout.holders
    return "not being heard" if are_all_running else "off or not being heard"


def name_holders(turnout: Turnout) -> str:
    """Return who makes the blocks, in the plural: ``validators``."""
    return _HOLDERS.get(turnout.resource, turnout.resource)


def is_counted(turnout: Turnout) -> bool:
    """Return whether to speak of heads rather than of shares."""
    return turnout.is_even and turnout.resource != "hash rate"


def name_present(turnout: Turnout) -> str:
    """Return what takes part: ``2 of 12 members``, ``22 % of the hash rate``."""
    if not turnout.holders_present:
        return f"no {name_holders(turnout)}"
    if is_counted(turnout):
        return f"{turnout.holders_present} of {turnout.holders} {name_holders(turnout)}"
    return format_present(turnout)


def format_present(turnout: Turnout) -> str:
    """Return the share that takes part: ``22 % of the hash rate``."""
    return f"{compute_percent(turnout, turnout.present)} % of the {turnout.resource}"


def compute_percent(turnout: Turnout, amount: int) -> int:
    """Return a share of the holdings. With a quorum, it is rounded down, so that too little never reads as enough."""
    percent = int(round(100 * amount / turnout.total, 6))  # a node's share is only exact to a unit of stake
    if turnout.needed == 1 and percent < 99:  # the shares of two sides should add up
        return round(100 * amount / turnout.total)
    return percent


def describe_quorum(turnout: Turnout) -> str:
    """Return what the protocol requires: ``9 must vote``, ``7 must sign``."""
    verb = "sign" if turnout.resource in _SIGNED_RESOURCES else "vote"
    return f"{_name_needed(turnout)} must {verb}"


def _name_needed(turnout: Turnout) -> str:
    """Return the quorum, rounded up: ``9``, or ``67 %`` where holdings differ."""
    if turnout.is_even:
        return str(turnout.holders_needed)
    return f"{-(-100 * turnout.needed // turnout.total)} %"
