"""What each writing route changes. A late press is refused only if a later one has changed the same thing."""

import re
from collections.abc import Callable, Mapping
from typing import Any, Final

from app.server.actions import HEAL
from app.server.classroom.naming import MAX_WAITING
from app.server.presses import Subject
from chain.simulation.commands import FAULTS

Fields = Mapping[str, Any]
"""Those of a request's path and body. They have not been validated yet."""
MAX_LETTERS: Final = 1000
ADDS_UP: Final = ""
"""For presses that undo nothing, such as payments. Each of them counts, in any order."""


def _write(value: object) -> str:
    return str(value)[:MAX_LETTERS]


def _list_settings(group: str, names: tuple[str, ...]) -> Callable[[Fields], list[Subject]]:
    """For a route that changes only the settings that it is given."""
    return lambda fields: [(group, name) for name in names if fields.get(name) is not None]


def _list_applicants(fields: Fields) -> list[Subject]:
    names = fields.get("names")
    return [("applicant", _write(name)) for name in names[:MAX_WAITING]] if isinstance(names, list) else []


def _list_action_subjects(fields: Fields) -> list[Subject]:
    text = _write(fields.get("text")).strip()
    verb = text.partition(" ")[0]
    if verb == HEAL:
        return [("faults",)]
    if node := re.search(r" node=(.+?)( \w+=|$)", text):
        if verb in ("stop-node", "start-node"):
            return [("faults", "switch", node[1])]
        if verb in ("set-hash-rate", "turn-byzantine"):
            return [(verb, node[1])]
    return [("faults", text)] if verb in (*FAULTS, "attack") else []


SUBJECTS: Final[dict[str, str | Callable[[Fields], list[Subject]]]] = {
    # A student
    "POST /class/me/vote": "answer {id}",
    "POST /class/me/bait": "drill {id}",
    "POST /class/me/gesture": "figure {number}",
    "PUT /class/me/ballot": "figure {number}",
    "PUT /class/me/pool": "pool",
    "POST /class/me/withholding": "withholding",
    "DELETE /class/me": "seat",
    "POST /class/me/payments": ADDS_UP,
    "POST /class/me/calls": ADDS_UP,
    "POST /class/me/step": ADDS_UP,
    "POST /class/me/strikes": ADDS_UP,
    "POST /class/me/blocks": ADDS_UP,
    "POST /class/me/taps": ADDS_UP,
    "POST /class/me/previews": ADDS_UP,
    # Where the class is. Going to another part ends all that is on the stage.
    "POST /class/next": "stage",
    "POST /class/back": "stage",
    "PUT /class/plan": "stage",
    "PUT /class/plan/position": "stage",
    "DELETE /class/plan": "stage plan",
    "DELETE /class/plan/time": "stage timetable",
    "PUT /class/scene": "stage scene",
    "PUT /class/shown": "stage shown",
    "PUT /class/war-game": "stage war-game",
    "DELETE /class/war-game": "stage war-game",
    "PUT /class/bait": "stage drill",
    "DELETE /class/bait": "stage drill {id}",
    "POST /class/bait/result": "stage drill {id}",
    "PUT /class/bait/few-answers": "few-answers {id}",
    # A lesson begins by asking a question, and closes any at its end. A lesson or a question replaces a drill.
    "PUT /class/lesson": "stage teaching, stage drill",
    "DELETE /class/lesson": "stage teaching",
    "POST /class/lesson/step": "stage teaching step",
    "POST /class/lesson/action": "stage teaching step",
    "DELETE /class/lesson/action": "stage teaching step",
    "POST /class/lesson/gesture": "stage teaching step",
    "PUT /class/lesson/choice": "stage teaching choice",
    "POST /class/lesson/review": "stage teaching question, stage drill",
    "PUT /class/question": "stage teaching question, stage drill",
    "POST /class/questions/{number}/again": "stage teaching question, stage drill",
    "DELETE /class/question": "stage teaching question {id}",
    "POST /class/question/answer": "stage teaching question {id}",
    # Marks and hands
    "PUT /class/rounds/{round_id}/answer": "mark {round_id}",
    "PUT /class/questions/{number}/hands": "hands question {number} {answer}",
    "PUT /class/lesson/hands": "hands step {number} {values}",
    "PUT /class/bait/hands": "hands drill {signs} {id}",
    "PUT /class/lesson/candidates": "candidates",
    # Keeping order
    "PATCH /class/controls": _list_settings("controls", ("is_locked", "has_messages", "is_ended", "name", "naming")),
    "PUT /class/list": "controls naming",
    "POST /class/code": "code",
    "POST /class/approvals": _list_applicants,
    "PATCH /class/participants/{node}": "name {node} {id}",
    "DELETE /class/participants/{node}": "seat {node} {id}",
    "POST /class/participants/{node}/ban": "seat {node} {id}",
    "DELETE /class/absent/{student}": "absent {student}",
    "DELETE /class/bans": "ban {name}",
    "POST /class/students/{student}/points": ADDS_UP,
    "POST /class": "class",
    "DELETE /class": "class",
    # The network
    "POST /class/clock": _list_settings("clock", ("is_playing", "speed")),
    "POST /class/past": "past",
    "DELETE /class/past": "past",
    "POST /class/taps": ADDS_UP,
    "POST /run/actions": _list_action_subjects,
    "POST /faults": "faults {fault}",
    "DELETE /faults": "faults",
    "DELETE /faults/{number}": "faults {number}",
    "POST /addresses/{address}/coins": ADDS_UP,
    "POST /transactions": ADDS_UP,
    "POST /run/tokens": ADDS_UP,
    "POST /jobs": ADDS_UP,
    "DELETE /jobs/{number}": ADDS_UP,
}
"""Commas separate subjects. A word in braces stands for that field's value, and is left out if the request has none."""


def list_subjects(route: str, fields: Fields) -> frozenset[Subject]:
    """Return what a request would change."""
    pattern = SUBJECTS[route]
    if callable(pattern):
        return frozenset(pattern(fields))
    subjects = (_fill(part, fields) for part in pattern.split(","))
    return frozenset(filter(None, subjects))


def _fill(pattern: str, fields: Fields) -> Subject:
    words = (fields.get(word[1:-1]) if word.startswith("{") else word for word in pattern.split())
    return tuple(_write(word) for word in words if word is not None)
