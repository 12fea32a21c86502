"""What the diagram says about a step, and about its own marks."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from app.base.formatting import insert_names
from app.base.glyphs import FINAL
from app.base.models import Explanation, Tone
from app.views.network.diagram.layout import GLYPHS, SENT, SENT_EARLIER, Picture, Role
from app.views.network.diagram.waves import list_sent
from chain.simulation.world import World
from chain.trace.model import Change, Message, Step, Trace
from chain.trace.notation import format_seconds

LONG_CHANGE: Final = 40
_MEANINGS: Final[dict[Role, str]] = {
    "sent": f"{SENT} sends",
    "arrival": f"{GLYPHS['arrival']} gets",
    "trigger": f"{GLYPHS['trigger']} gets, acts",
    "delayed": f"{GLYPHS['delayed']} held up",
    "earlier": f"{SENT_EARLIER} sent earlier",
    "quorum": f"{GLYPHS['quorum']} quorum",
    "timer": f"{GLYPHS['timer']} timer",
    "final": f"{FINAL} final",
    "block": f"{GLYPHS['block']} block",
    "other": f"{GLYPHS['other']} other step",
}


class Fact(NamedTuple):
    """One thing about a step."""

    topic: str
    text: str
    tone: Tone = "text"


def list_meanings(picture: Picture) -> list[str]:
    """Return the legend of the marks that a picture has, the most important first."""
    roles = {stroke.role for stroke in picture.strokes}
    return [meaning for role, meaning in _MEANINGS.items() if role in roles]


def name_step(world: World, step: Step) -> str:
    """Return ``n02 runs on_message for Vote B from n03′``."""
    cause = f" for {step.cause}" if step.cause else ""
    return insert_names(world, f"{step.lane} runs {step.handler}{cause}")


def list_facts(world: World, trace: Trace, step: Step) -> list[Fact]:
    """Return a step's error, the fields of its message, and what it has done, changed and printed."""
    return [fact._replace(text=insert_names(world, fact.text)) for fact in _iter_facts(trace, step)]


def _iter_facts(trace: Trace, step: Step) -> Iterator[Fact]:
    if step.error:
        yield Fact("raises", step.error, "bad")
    causes = [trace.messages[number] for number in step.woken_by if number in trace.messages]
    if len(causes) == 1:
        yield Fact("message", _list_fields(causes[0]))
    elif causes:
        yield Fact("from", " ".join(sorted(cause.author for cause in causes)))
    for line in step.printed.splitlines():
        yield Fact("prints", line, "accent")
    for change in sorted(step.changes, key=_rank_change):
        yield Fact("changes", _describe_change(change), "strong")
    for effect in sorted(step.effects, key=lambda effect: effect.kind in ("timer", "await")):
        yield Fact("does", effect.text, "bad" if effect.kind == "refused" else "text")
    if step.is_idle:
        yield Fact("changes", "nothing", "muted")


def _list_fields(message: Message) -> str:
    return ", ".join(f"{name} {value}" for name, value in message.fields)


def _rank_change(change: Change) -> tuple[bool, bool]:
    """Put changes that name blocks first, but not one so long that it would push the others out of view."""
    return len(_describe_change(change)) > LONG_CHANGE, not change.mentions


def _describe_change(change: Change) -> str:
    if not change.after:
        return f"{change.name} is removed"
    return f"{change.name} {change.before} → {change.after}" if change.before else f"{change.name} = {change.after}"


def explain_step(world: World, trace: Trace, step: Step, failure: str) -> Explanation:
    """Return all about a step, with the fields of what it has sent, after the explanation of a failure, if any."""
    rows = [("when", format_seconds(step.at_us))]
    rows += [(fact.topic, fact.text) for fact in list_facts(world, trace, step)]
    rows += [(message.label, _list_fields(message)) for message in list_sent(trace, step)]
    rows += [(f"line {number}", text) for number, text in list_source(trace, step, 1)]
    return Explanation(name_step(world, step), "", tuple(rows), failure)


def list_source(trace: Trace, step: Step, count: int) -> list[tuple[int, str]]:
    """Return so many numbered lines of the protocol file around a step's, without their common indent."""
    if step.line is None:
        return []
    first = max(1, step.line - count // 2)
    lines = [line.expandtabs(4) for line in trace.source[first - 1 : first - 1 + count]]
    indent = min((len(line) - len(line.lstrip()) for line in lines if line.strip()), default=0)
    return [(number, line[indent:]) for number, line in enumerate(lines, first)]
