"""The many accounts of one recovery phrase."""

from collections.abc import Iterator
from functools import lru_cache
from typing import Annotated, Final, NamedTuple

from msgspec import Meta
from msgspec.structs import replace

from app.course.measurements.puzzles import measure_phrase_is_valid
from app.course.playgrounds.exercises import MAX_ACCOUNT
from app.course.playgrounds.fields import read_number
from app.course.subjects.subject import BaseSubject, Moment, Phase
from app.course.subjects.tree._cards import build_picks, build_text_field, chain_levels, list_cards
from app.course.subjects.tree._keys import build_phrase_node, format_balance
from app.course.subjects.tree._smudge import read_smudge
from app.figures.model import COMMIT, State
from app.figures.tree import Node, TreeFigure
from app.run.actions.accounts import read_lesson_account
from app.run.actions.backups import build_path
from chain.crypto.signatures import get_public_key
from chain.units import Address
from chain.wallet.address import compute_address, encode_address
from chain.wallet.derivation import derive_key
from chain.wallet.mnemonic import check_phrase, to_seed
from chain.wallet.secret import Secret

SHOWN_LETTERS: Final = 4
PASSPHRASE: Final = "passphrase"
ACCOUNT: Final = "account"
LAST: Final = "last"
_VERDICTS: Final[dict[Phase, State]] = {"done": "holds", "refused": "broken"}


class _Account(NamedTuple):
    """An account to pick."""

    card: Node
    number: int
    address: Address | None
    """None while the phrase is invalid."""


class Subject(BaseSubject, frozen=True):
    """A recovery phrase and a passphrase lead to many addresses. The picked account shows its coins.

    The step has an input `account`, whose choices stand for numbers. `restored_coins` measures the same.

    Tags: with a smudge, `phrase` is `holds` or `broken` once a word is picked, as its checksum decides.
    """

    words: Annotated[str, Meta(max_length=130)]
    """The recovery phrase, such as `{first_words} {next_words} {last_word}`; with a `smudge`, without its last word."""
    smudge: str = ""
    """What can be read of the last word, which is then picked for the input `last`."""
    clue: Annotated[str, Meta(max_length=30)] = ""
    """What is known about the passphrase, which is then typed for the input `passphrase`."""
    wanted: str = ""
    """An account, such as `wallet/2`, whose address is known."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.smudge and LAST, self.clue and PASSPHRASE, ACCOUNT))

    def build(self, moment: Moment) -> TreeFigure:
        smudge = read_smudge(moment, self.smudge, LAST) if self.smudge else None
        phrase = smudge.build_phrase(self.words) if smudge else build_phrase_node(self.words.split())
        words = " ".join(smudge.complete(self.words) if smudge else self.words.split())
        is_valid = measure_phrase_is_valid(moment.probe, words)
        if smudge and smudge.chosen:
            verdict = "valid" if is_valid else "invalid"
            phrase = replace(phrase, state="holds" if is_valid else "broken", note=verdict)
        levels = [[phrase]]
        typing = []
        if self.clue:
            node, field = build_text_field(moment, PASSPHRASE)
            levels.append([replace(node, note=self.clue, via="mixed with")])
            typing.append(field)
        accounts = _list_accounts(moment, words if is_valid else "")
        picked = next((account for account in accounts if account.card.state == "yours"), None)
        opened = picked if moment.shows_outcome else None
        levels.append([_show(moment, account, is_open=account is opened) for account in accounts])
        if not self.clue:
            levels.append([_build_address(moment, opened)])
        sentence = self._describe(moment, opened)
        if smudge and smudge.chosen and not is_valid:
            sentence = "With this word, the checksum fails. A wallet would refuse the phrase."
        focus = PASSPHRASE if self.clue else _find_next(moment, accounts, picked)
        return TreeFigure(
            sentence=sentence,
            controls=(*(smudge.build_picks() if smudge else ()), *typing, *build_picks(moment, ACCOUNT)),
            focus=smudge.next_id if smudge and not is_valid else focus,
            levels=chain_levels(levels),
            climbs=False,
            tray=smudge.build_tray() if smudge else None,
        )

    def _describe(self, moment: Moment, opened: _Account | None) -> str:
        if opened and opened.address:
            coins = format_balance(moment, opened.address) or "no coins"
            return f"{opened.card.label} has the address {_shorten(opened.address)}. The ledger shows {coins} there."
        if self.wanted:
            address = read_lesson_account(moment.world, self.wanted).address
            return f"The ledger shows {format_balance(moment, address) or 'no coins'} at {_shorten(address)}."
        return "Each account has its own key and address. Pick one to look it up in the ledger."


def _list_accounts(moment: Moment, words: str) -> list[_Account]:
    """Return the accounts to pick from. Without words, they have no addresses."""
    passphrase = moment.entries.get(PASSPHRASE, "").strip()
    accounts = []
    for card, meaning in list_cards(moment, ACCOUNT, via="one address for each account"):
        number = read_number(meaning, 0, MAX_ACCOUNT)
        accounts.append(_Account(card, number, _derive_address(words, passphrase, number) if words else None))
    return accounts


def _show(moment: Moment, account: _Account, *, is_open: bool) -> Node:
    if account.address is None:
        return replace(account.card, state="pending") if account.card.state == "plain" else account.card
    card = replace(account.card, value=_shorten(account.address), note="not open")
    if not is_open:
        return card
    state = _VERDICTS.get(moment.phase, "yours")
    return replace(card, state=state, note=format_balance(moment, account.address) or "empty")


def _build_address(moment: Moment, opened: _Account | None) -> Node:
    if opened is None or opened.address is None:
        return Node("address", "Address", "pending", via="derivation path")
    coins = format_balance(moment, opened.address) or "no coins"
    via = f"derivation path {build_path(opened.number)}"
    return Node("address", "Address", "yours", value=encode_address(opened.address), note=coins, via=via)


def _find_next(moment: Moment, accounts: list[_Account], picked: _Account | None) -> str:
    """Return the account after the picked one, or the button if that has coins and hasn't been refused."""
    if picked is None:
        return accounts[0].card.id
    if picked.address and format_balance(moment, picked.address) and moment.phase != "refused":
        return COMMIT
    return accounts[(accounts.index(picked) + 1) % len(accounts)].card.id


@lru_cache(maxsize=8)
def _stretch(words: str, passphrase: str) -> Secret[bytes]:
    """Return the seed of a phrase. Computing it is slow by design, so all accounts share it."""
    return to_seed(check_phrase(words, "english"), Secret(passphrase))


@lru_cache(maxsize=64)
def _derive_address(words: str, passphrase: str, account: int) -> Address:
    key = derive_key(_stretch(words, passphrase), build_path(account)).private_key
    return compute_address(get_public_key(key.reveal()))


def _shorten(address: Address) -> str:
    return f"…{encode_address(address)[-SHOWN_LETTERS:]}"
