"""The crowdfunding: pledges against a goal and a deadline."""

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Final

from app.base.formatting import format_span, to_sentence
from app.base.text import clean
from app.views.contracts.cards.answers import Answers
from app.views.contracts.cards.cast import Cast
from app.views.contracts.cards.live import LiveContract
from app.views.contracts.cards.model import (
    MAX_ROWS,
    Bar,
    Bars,
    Card,
    Emphasis,
    Offer,
    Question,
    Scene,
    Step,
    offer_step,
)
from app.views.contracts.cards.ranking import rank
from chain.units import SECOND, Address

_TITLE_BYTES: Final = 64
_USUAL_BLOCKS: Final = 90
_OWN_PLEDGE_COINS: Final = 5
_OTHER_PLEDGE_COINS: Final = 4
_ROOM_BEYOND_GOAL: Final = 1.25


def _list_questions(cast: Cast) -> list[Question]:
    return [
        Question("title", "project", "A school garden", "what the money is for"),
        Question("goal", "goal", "8 CR", "in coins"),
        Question("span", "open for", cast.write_blocks(_USUAL_BLOCKS), "a duration"),
    ]


def _list_steps(answers: Answers) -> list[Step]:
    title = answers.read_words("title", _TITLE_BYTES)
    goal = answers.read_coins("goal")
    span_s = answers.read_span_s("span")
    cast = answers.cast
    words = f"Open “{title}”, to raise {cast.write_coins(goal)} within {format_span(span_s * SECOND)} from now"
    return [Step(words, "crowdfunding", arguments=(title, goal, cast.now_s + span_s))]


def _build_scene(live: LiveContract, cast: Cast) -> Scene:
    pledged = Counter[Address]()
    for backer, amount, _ in live.list_events("Pledged"):
        pledged[backer] += amount
    is_open = cast.now_s < live.read("deadline_s")
    offers = _iter_pledges(live, pledged, cast) if is_open else _iter_payouts(live, pledged, cast)
    headline = f"{clean(live.read('title'), 30)}: {_describe_state(live, cast)}"
    return Scene(headline, _draw(live, pledged, cast), tuple(offers))


def _describe_state(live: LiveContract, cast: Cast) -> str:
    missing = live.read("goal") - live.read("total")
    left_s = live.read("deadline_s") - cast.now_s
    owner = cast.name(live.read("owner"))
    if left_s > 0:
        left = f"{left_s} s" if left_s < 60 else format_span(left_s * SECOND)
        if missing > 0:
            return f"{cast.write_coins(missing)} to go. Pledging ends in {left}."
        return f"the goal is reached. In {left}, {owner} can collect."
    if live.read("claimed"):
        return f"funded, and paid out to {owner}."
    if missing <= 0:
        return f"funded. {to_sentence(f'{owner} can collect the coins')}"
    if live.get_balance(live.contract.address):
        return "the goal was missed. Backers can take their pledges back."
    return "the goal was missed. " + ("All pledges are refunded." if live.read("total") else "Nobody has pledged.")


def _draw(live: LiveContract, pledged: Mapping[Address, int], cast: Cast) -> Bars:
    """Draw the total, and below it the pledges, each beginning where the one before ends."""
    goal = live.read("goal")
    total = live.read("total")
    scale = max(goal * _ROOM_BEYOND_GOAL, total)
    note = "paid out" if live.read("claimed") else ""
    bars = [Bar("in all", cast.write_coins(total), total / scale, "holds" if total >= goal else "plain", note)]
    start = 0
    for share in rank(pledged, cast, MAX_ROWS - 2):
        emphasis: Emphasis = "yours" if share.holders == (cast.you,) else "plain"
        is_refunded = not any(live.read("pledges", backer) for backer in share.holders)
        bar = Bar(share.label, cast.write_coins(share.amount), share.amount / scale, emphasis, start=start / scale)
        bars.append(bar._replace(emphasis="gone", note="refunded") if is_refunded else bar)
        start += share.amount
    return Bars(tuple(bars), goal / scale, f"goal {cast.write_coins(goal)}")


def _iter_pledges(live: LiveContract, pledged: Mapping[Address, int], cast: Cast) -> Iterator[Offer]:
    if cast.you is not None:
        question = Question("amount", "amount", f"{_OWN_PLEDGE_COINS} CR", "in coins")
        lead = "The contract keeps your coins until the deadline. You can take them back only if the goal is missed."
        yield Offer("Pledge", lambda answers: _pledge(answers.read_coins("amount"), cast), (question,), lead)
    amount = _OTHER_PLEDGE_COINS * cast.ledger.coin
    newcomers = (person for person in cast.people if person not in pledged and live.get_balance(person) > amount)
    if person := cast.find_actor(newcomers):
        yield offer_step(f"{cast.name(person)} pledges {cast.write_coins(amount)}", _pledge(amount, cast), person)


def _pledge(amount: int, cast: Cast) -> Step:
    return Step(f"Pledge {cast.write_coins(amount)}", "crowdfunding", "pledge", value=amount)


def _iter_payouts(live: LiveContract, pledged: Mapping[Address, int], cast: Cast) -> Iterator[Offer]:
    total = live.read("total")
    if total >= live.read("goal"):
        if live.read("owner") == cast.you and not live.read("claimed"):
            title = f"Collect {cast.write_coins(total)}"
            yield offer_step(title, Step(title, "crowdfunding", "claim"))
        return
    owed = {backer: cast.write_coins(amount) for backer in pledged if (amount := live.read("pledges", backer))}
    if cast.you is not None and cast.you in owed:
        yield offer_step(f"Take back {owed[cast.you]}", _refund(owed[cast.you]))
    if person := cast.find_actor(owed):
        yield offer_step(f"{cast.name(person)} takes back {owed[person]}", _refund(owed[person]), person)


def _refund(coins: str) -> Step:
    return Step(f"Take back the pledge of {coins}", "crowdfunding", "refund")


CARD: Final = Card(
    name="crowdfunding",
    title="A crowdfunding",
    lead="If the pledges reach the goal in time, you can collect them. If not, every backer can take theirs back.",
    list_questions=_list_questions,
    list_steps=_list_steps,
    build_scene=_build_scene,
)
