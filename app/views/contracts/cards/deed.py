"""Deeds: numbered items, each with one owner."""

from typing import Final

from app.views.contracts.cards.answers import Answers
from app.views.contracts.cards.cast import YOU, Cast
from app.views.contracts.cards.model import Card, Question, Step
from app.views.contracts.cards.token import NAME_BYTES, SYMBOL_BYTES


def _list_questions(cast: Cast) -> list[Question]:
    owners = [YOU, *cast.list_others(1) * 2]
    return [
        Question("name", "name", "Houses", "what the collection is called"),
        Question("symbol", "symbol", "HOUSE", "a few letters"),
        Question("owners", "owner of #1, #2 …", ", ".join(owners), "one name for each deed"),
    ]


def _list_steps(answers: Answers) -> list[Step]:
    name = answers.read_words("name", NAME_BYTES)
    symbol = answers.read_words("symbol", SYMBOL_BYTES)
    steps = [Step(f"Create the collection {name} ({symbol})", "deed", arguments=(name, symbol))]
    for number, owner in enumerate(answers.read_people("owners"), 1):
        words = f"Issue deed #{number} to {answers.cast.name_in_full(owner)}"
        steps.append(Step(words, "deed", "mint", (owner, f"{name} #{number}")))
    return steps


CARD: Final = Card(
    name="deed",
    title="A collection of deeds",
    lead="Each deed is a numbered item with one owner, who can pass it on. Only you can issue more.",
    list_questions=_list_questions,
    list_steps=_list_steps,
    way_on="ownerOf says who has a deed, and transferFrom passes yours on.",
)
