"""The auction of a deed that is made for it."""

from typing import Final

from app.base.formatting import format_span
from app.views.contracts.cards.answers import Answers
from app.views.contracts.cards.cast import Cast
from app.views.contracts.cards.model import Card, Made, Question, Step
from chain.units import SECOND

_ITEM_BYTES: Final = 128
_USUAL_BLOCKS: Final = 360
_DEED: Final = 1


def _list_questions(cast: Cast) -> list[Question]:
    return [
        Question("item", "for sale", "A painting", "what the winner gets"),
        Question("minimum", "lowest bid", "3 CR", "in coins"),
        Question("span", "open for", cast.write_blocks(_USUAL_BLOCKS), "a duration"),
    ]


def _list_steps(answers: Answers) -> list[Step]:
    item = answers.read_words("item", _ITEM_BYTES)
    minimum = answers.read_coins("minimum")
    span_s = answers.read_span_s("span")
    terms = f"from {answers.cast.write_coins(minimum)}, for {format_span(span_s * SECOND)}"
    return [
        Step("Create a collection of deeds", "deed", arguments=("Lots", "LOT")),
        Step("Create the auction", "auction"),
        Step(f"Issue deed #{_DEED}, “{item}”, to you", "deed", "mint", (answers.cast.you, item)),
        Step("Allow the auction to take the deed", "deed", "approve", (Made("auction"), _DEED)),
        Step(f"Start auction #0: {terms}", "auction", "start", (Made("deed"), _DEED, minimum, span_s)),
    ]


CARD: Final = Card(
    name="auction",
    title="An auction",
    lead="The contract holds the deed of an item until the time is over. Then the highest bid wins it.",
    list_questions=_list_questions,
    list_steps=_list_steps,
    way_on="To bid, call bid with the number 0 and some coins.",
)
