"""The token: who holds how much of it."""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Final

from app.base.formatting import plural
from app.run.payments.token_approvals import NOBODY
from app.run.payments.token_units import distinguish_from_coin
from app.run.payments.tokens import Token
from app.views.contracts.cards.answers import Answers, refuse
from app.views.contracts.cards.cast import YOU, Cast
from app.views.contracts.cards.live import LiveContract
from app.views.contracts.cards.model import MAX_ROWS, Bar, Bars, Card, Offer, Question, Scene, Step, offer_step
from app.views.contracts.cards.ranking import rank
from chain.units import Address

DECIMALS: Final = 2
NAME_BYTES: Final = 32
SYMBOL_BYTES: Final = 8
_GIFTS: Final = (20, 10)
_USUAL_PAYMENT: Final = 5


def read_token(answers: Answers, name: str) -> Token:
    """Return the token that a form's symbol defines."""
    symbol = answers.read_words("symbol", SYMBOL_BYTES)
    if not symbol[0].isalpha() or not symbol.isalnum():
        raise refuse("symbol", "A symbol begins with a letter, and has only letters and digits, such as PZZ.")
    return Token(NOBODY, name or symbol, symbol, str(DECIMALS))


def deploy_token(token: Token, supply: int) -> Step:
    words = f"Create the token {token.name}: {distinguish_from_coin(token).write(supply)}, all yours"
    return Step(words, "token", arguments=(token.name, token.symbol, DECIMALS, supply))


def _list_questions(cast: Cast) -> list[Question]:
    gifts = [f"{name} {amount}" for name, amount in zip(cast.list_others(len(_GIFTS)), _GIFTS, strict=False)]
    return [
        Question("name", "name", "Pizza", "what the token is called"),
        Question("symbol", "symbol", "PZZ", "a few letters that follow amounts"),
        Question("holders", "who gets how many", ", ".join([f"{YOU} 70", *gifts]), "names, each with an amount"),
    ]


def _list_steps(answers: Answers) -> list[Step]:
    token = read_token(answers, answers.read_words("name", NAME_BYTES))
    shares = answers.read_shares("holders", token)
    cast = answers.cast
    shown = distinguish_from_coin(token)
    gifts = [_transfer(shown, holder, amount, cast) for holder, amount in shares.items() if holder != cast.you]
    return [deploy_token(token, sum(shares.values())), *gifts]


def _transfer(token: Token, receiver: Address, amount: int, cast: Cast) -> Step:
    words = f"Send {token.write(amount)} to {cast.name_in_full(receiver)}"
    return Step(words, "token", "transfer", (receiver, amount))


def _build_scene(live: LiveContract, cast: Cast) -> Scene:
    token = distinguish_from_coin(live.contract.token or Token(NOBODY, "", "", str(live.read("decimals"))))
    supply = live.read("totalSupply")
    receivers = dict.fromkeys(receiver for _, receiver, _ in live.list_events("Transfer"))
    balances = {holder: amount for holder in receivers if (amount := live.read("balanceOf", holder))}
    bars = [
        Bar(
            label=share.label,
            amount=token.write(share.amount),
            size=share.amount / supply,
            emphasis="yours" if share.holders == (cast.you,) else "plain",
            note=_write_part(share.amount, supply),
        )
        for share in rank(balances, cast, MAX_ROWS)
    ]
    headline = f"{token.name or token.unit}: {token.write(supply)} exist, with {plural(len(balances), 'holder')}."
    return Scene(f"{headline} Nobody can make more.", Bars(tuple(bars)), tuple(_iter_offers(token, balances, cast)))


def _write_part(amount: int, supply: int) -> str:
    """Return a share, which is never rounded to nothing or to everything."""
    percent = round(100 * amount / supply, 1)
    if percent == 0:
        return "< 0.1 %"
    return "> 99.9 %" if percent == 100 and amount < supply else f"{percent:g} %"


def _iter_offers(token: Token, balances: Mapping[Address, int], cast: Cast) -> Iterator[Offer]:
    if cast.you is None:
        return
    usual = _USUAL_PAYMENT * 10**token.decimal_count
    if own := balances.get(cast.you):
        questions = (
            Question("to", "to", "".join(cast.list_others(1)), "a name or an address"),
            Question("amount", "amount", token.write(min(own, usual)), f"in {token.unit}"),
        )
        yield Offer(f"Send {token.unit}", partial(_send, token, own), questions, f"You have {token.write(own)}.")
    if person := cast.find_actor(balances):
        amount = min(balances[person], usual // 2)
        title = f"{cast.name(person)} sends you {token.write(amount)}"
        yield offer_step(title, _transfer(token, cast.you, amount, cast), person)


def _send(token: Token, balance: int, answers: Answers) -> Step:
    receiver = answers.read_person("to")
    amount = answers.read_tokens("amount", token)
    if amount > balance:
        raise refuse("amount", f"You have only {token.write(balance)}.")
    return _transfer(token, receiver, amount, answers.cast)


CARD: Final = Card(
    name="token",
    title="Your own token",
    lead="A token is a table of who holds how much. All of it is made now, and nobody can make more later.",
    list_questions=_list_questions,
    list_steps=_list_steps,
    build_scene=_build_scene,
)
