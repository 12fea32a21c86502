"""The pool: a new token against wrapped coins, with the router through which it is used."""

from typing import Final

from app.run.contracts.values import TIME_UNITS
from app.run.payments.token_units import distinguish_from_coin
from app.views.contracts.cards.answers import Answers, refuse
from app.views.contracts.cards.cast import Cast
from app.views.contracts.cards.model import Card, Made, Question, Step
from app.views.contracts.cards.token import deploy_token, read_token
from app.views.contracts.reader import WRAPPED

_PATIENCE_S: Final = 52 * TIME_UNITS["week"]
"""The router wants a deadline. The first deposit names exact amounts, so it may come at any time."""
_LOCKED_SHARES: Final = 1000
_MAX_RESERVE: Final = 2**112 - 1


def _list_questions(_: Cast) -> list[Question]:
    return [
        Question("symbol", "your new token", "USD", "its symbol"),
        Question("tokens", "tokens in the pool", "6", "an amount"),
        Question("coins", "coins in the pool", "3 CR", "in coins"),
        Question("kept", "tokens you keep", "100", "an amount, to swap later"),
    ]


def _list_steps(answers: Answers) -> list[Step]:
    token = read_token(answers, name="")
    tokens = answers.read_tokens("tokens", token)
    coins = answers.read_coins("coins")
    kept = answers.read_tokens("kept", token)
    if tokens > _MAX_RESERVE:
        raise refuse("tokens", "This is more than a pool can hold.")
    if tokens * coins < (_LOCKED_SHARES + 1) ** 2:
        raise refuse("coins", "This is too little to start a pool. Put in more coins or tokens.")
    cast = answers.cast
    paid = cast.write_coins(coins)
    wrapped = paid.replace("CR", WRAPPED)
    pooled = distinguish_from_coin(token).write(tokens)
    deposit = (Made("pool"), tokens, coins, tokens, coins, cast.you, cast.now_s + _PATIENCE_S)
    return [
        deploy_token(token, tokens + kept),
        Step(f"Create {WRAPPED}, a token that stands for coins", "wrapped_coin"),
        Step("Create the router, which makes swaps safe", "router"),
        Step(f"Create the pool of {token.unit} and {WRAPPED}", "pool", arguments=(Made("token"), Made("wrapped_coin"))),
        Step(f"Change {paid} into {wrapped}", "wrapped_coin", "deposit", value=coins),
        Step(f"Allow the router to take {pooled}", "token", "approve", (Made("router"), tokens)),
        Step(f"Allow the router to take {wrapped}", "wrapped_coin", "approve", (Made("router"), coins)),
        Step(f"Put {pooled} and {wrapped} into the pool", "router", "add_liquidity", deposit),
    ]


CARD: Final = Card(
    name="pool",
    title="An exchange pool",
    lead="The pool holds your new token and coins. Anyone can swap one for the other, and their ratio is the price.",
    list_questions=_list_questions,
    list_steps=_list_steps,
    way_on="To swap, call the router's swap_exact_in. Try names the approval that it needs.",
    used_through="router",
)
