"""The first edition's goal ``answer``: the first word of a line on a page, which students read and type.

It is computed from the run, with words and dice drawn from its seed. Each student has a different answer, and a save
can be graded.
"""

import re
from collections.abc import Mapping
from functools import partial
from itertools import product
from typing import Final

from app.course.dice import roll
from app.course.payment_goal import iter_own
from app.course.playgrounds.playground import PLAYGROUNDS, RULES, act
from app.views.explorer.tampering import build_cost, open_copy
from chain.errors import InvalidInput
from chain.simulation.world import World
from chain.units import TimeUs

ENOUGH: Final = 4
"""Characters of a longer answer that are enough."""
_NUMBER: Final = re.compile(r"(\d{1,3}(?:[\s.,'’]\d{3})+|\d+)([.,]\d+)?(\s*[^\d\s.,'’].*)?")
_QUESTION: Final = re.compile(r"[^.?!]+\?")
LUCKY: Final = 9
"""Further nonces with enough zeros that are right, too."""
NUMBERS: Final = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
Boxes = dict[str, str]
NONE: Final[Boxes] = {}


def find_answer(
    world: World, _: TimeUs, at_us: TimeUs, page: str = "", boxes: Boxes = NONE, press: str = "", line: str = ""
) -> str:
    """Return the right answer; empty until its block exists. Raises InvalidInput if the page has no such line.

    While a block spreads, nodes store different numbers of blocks, and each gives an answer: ``all 5 or all 6``.
    """
    pages = (_read_tampering(world, at_us, boxes) or [{line: ""}]) if page == "tamper" else [NONE]
    for playground in (playground for playground in PLAYGROUNDS if playground.key == page):
        values = {box.key: box.value for box in playground.boxes} | boxes | {RULES: str(world.setup.rules_version)}
        values |= act(page, press, values, partial(roll, world.setup.seed)) if press else {}
        pages = [{key: _shorten(text) for key, text in values.items()}]
        pages[0] |= {line.label: _shorten(line.text) for line in playground.compute(values)}
        while page == "nonce" and len(pages) <= LUCKY:
            values |= {"nonce": str(int(values["nonce"]) + 1)}
            values |= act(page, press, values, bytes)
            pages.append(dict(values))
    if line not in pages[0]:
        raise InvalidInput(
            "goal.line",
            line,
            ", ".join(filter(None, pages[0])) or "on a page: tamper or a playground",
            choices=filter(None, pages[0]),
            is_key=True,
        )
    return " or ".join(dict.fromkeys(page[line] for page in pages))


def _shorten(text: str) -> str:
    """Return the beginning of a line: a number without separators, ``all 6`` for ``6 of 6 blocks``, or a word."""
    if whole := re.match(r"(\d+) of \1 \w+s$", text):
        return f"all {whole[1]}"
    number = re.match(r"\d{1,3}([ ,]\d{3})+(?!\d)", text)
    return re.sub("[ ,]", "", number[0]) if number else text.partition(" ")[0]


def _get_time(note: str) -> str:
    """Return another answer: the time that stands beside an amount of work."""
    time, rate, _ = note.partition(" at its")
    return f" or {time}" if rate else ""


def _read_tampering(world: World, at_us: TimeUs, boxes: Boxes) -> list[dict[str, str]]:
    """Return what changing a block costs each node that has it.

    It is the block at a height (-1: the newest), or any with a payment by the student or the faucet, the latest first.
    """
    branch = [*world.tree.iter_branch(world.get_canonical(at_us))][::-1]
    height = int(boxes.get("height", 0))
    own = (record for is_gift in (False, True) for _, record in iter_own(world, TimeUs(0), at_us, is_gift=is_gift))
    pages = []
    for block, node in product(branch[height:][:1] if boxes else own, range(world.node_count)):
        if not isinstance(copy := open_copy(world, node, block, at_us), str):
            copy.edit("time_us", "1")
            cost = build_cost(copy, node, at_us)
            pages.append({line.label: _shorten(line.value) + _get_time(line.note) for line in cost})
    return pages


def is_right(typed: str, right: str) -> bool:
    """Return whether the typed text is an answer or enough of it.

    Numbers may have separators and a unit, and there may be punctuation around it: ``17.``, ``…vrt5``.
    """
    typed = re.sub(r"^\W+|\W+$", "", typed.casefold())
    right = right.casefold()
    return bool(typed) and any(_matches(typed, accepted) for accepted in (right, *right.split(" or ")))


def _matches(typed: str, right: str) -> bool:
    if right.startswith("all "):
        right = right.removeprefix("all ")
        typed = re.sub(r"^(all|every)\b\D*", "", typed) or right
    own = right.removeprefix("cr1q")  # every address begins like this
    return right in (typed, *_read_number(typed)) or (len(typed) >= ENOUGH and typed in own)


def _read_number(text: str) -> tuple[str, ...]:
    """Return the possible values of a number: ``2.524`` is 2524 or 2.524. Empty if the text doesn't begin with one."""
    if text in NUMBERS:
        return (str(NUMBERS.index(text)),)
    found = _NUMBER.fullmatch(text)
    if found is None:
        return ()
    whole = re.sub(r"\D", "", found[1])
    fraction = found[2] or ""
    return whole + fraction.replace(",", "."), found[1].replace(",", ".") + fraction


def find_question(task: str) -> str:
    """Return the question within a task. The first edition has no key for it."""
    questions: list[str] = _QUESTION.findall(task)
    return (questions or [task])[-1].strip()


def find_way(task: str) -> str:
    """Return what a task says besides its question: how to get to the page."""
    return _QUESTION.sub("", task).strip()


def explain_wrong_answer(goal: Mapping[str, object], reply: str, typed: Mapping[str, str]) -> str:
    """Return that a reply is wrong and, if a field of the playground doesn't say what the task wants, which."""
    wanted = boxes if isinstance(boxes := goal.get("boxes"), dict) else {}
    for box in next((playground.boxes for playground in PLAYGROUNDS if playground.key == goal["page"]), ()):
        value = wanted.get(box.key)
        shown = typed.get(box.key, box.value)
        if value and box.key != goal["line"] and value.replace(" ", "") != shown.replace(" ", ""):
            return f"{reply} is not right: “{box.label}” should say {value}"
    return f"{reply} is not right. Look again for the number or word that the question asks for."
