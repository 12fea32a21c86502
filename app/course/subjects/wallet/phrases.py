"""Recovery phrases, their accounts, and which of them a thief can reach."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta, Struct

from app.base.formatting import join_names
from app.course.measurements.money import measure_coins
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet.account import Name
from app.figures.keyring import Keyring, Phrase, Purse
from app.figures.model import COMMIT, Pick, State
from app.figures.wallet import WalletFigure

MAX_PHRASES: Final = 4


class Account(Struct, frozen=True, forbid_unknown_fields=True):
    """An account of a phrase."""

    label: Annotated[str, Meta(min_length=1, max_length=9)]
    name: str
    """As in actions."""
    choice: str = ""
    """The key of the choice that picking it makes."""


class Secret(Struct, frozen=True, forbid_unknown_fields=True):
    """A phrase as a lesson has it."""

    label: Name
    marks: tuple[Name, ...]
    """Where it has been, or what is mixed into it."""
    accounts: Annotated[tuple[Account, ...], Meta(min_length=1, max_length=2)]
    is_known: bool = False
    """Whether the thief has it, or can guess it."""


class Subject(BaseSubject, frozen=True):
    """Up to four recovery phrases with their accounts, from which the learner picks. Then the thief's lines appear.

    Tags: `phrase`, which is `broken` if the thief has it, and otherwise `holds`.
    """

    phrases: Annotated[tuple[Secret, ...], Meta(min_length=1, max_length=MAX_PHRASES)]
    """Each has a `label`, `marks`, `accounts` and `is_known`. Their first accounts' labels decide their order."""
    pick: str
    """An input that takes one or several of its choices. Those without an account become buttons."""
    thief: str = ""
    """The thief's account. Without one, the outcome is drawn as if he had emptied all the accounts that he can."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> WalletFigure:
        picked = list_picked(moment, self.pick)
        secrets = sorted(self.phrases, key=lambda secret: secret.accounts[0].label)
        is_looted = moment.shows_outcome and not self.thief
        emptied = [account.name for secret in secrets if is_looted and secret.is_known for account in secret.accounts]
        loot = sum(measure_coins(moment.probe, name) for name in ([self.thief] if self.thief else emptied))
        keyring = Keyring(
            thief=Purse("thief", "Thief", "broken", _format_coins(loot)),
            phrases=tuple(_build_phrase(moment, secret, picked, emptied) for secret in secrets),
        )
        controls = tuple(self._iter_picks(moment, secrets, picked))
        return WalletFigure(
            sentence=self._describe(moment, secrets, picked),
            controls=controls,
            focus=COMMIT if picked and not moment.get_input(self.pick).takes_several else controls[0].id,
            keyring=keyring,
        )

    def _iter_picks(self, moment: Moment, secrets: list[Secret], picked: list[str]) -> Iterator[Pick]:
        field = moment.get_input(self.pick)
        described = {
            account.choice: f"{account.label}. {secret.label}: {', '.join(secret.marks)}"
            for secret in secrets
            for account in secret.accounts
            if account.choice
        }
        buttons = {key: label for key, label in field.labels.items() if key not in described}
        for key, label in (described | buttons).items():
            sets = {self.pick: " ".join(toggle_with_room(field, picked, key))}
            yield Pick(id=f"account-{key}", label=label, sets=sets, is_on=key in picked, is_in_bar=key in buttons)

    def _describe(self, moment: Moment, secrets: list[Secret], picked: list[str]) -> str:
        if moment.shows_outcome:
            reached = [account.label for secret in secrets if secret.is_known for account in secret.accounts]
            return f"The thief can compute the keys of {join_names(reached or ['no account'])}."
        if picked:
            labels = moment.get_input(self.pick).labels
            return f"Your choice: {join_names([labels[key] for key in picked])}."
        return "The key of each account is computed from what stands to its left."


def _build_phrase(moment: Moment, secret: Secret, picked: list[str], emptied: list[str]) -> Phrase:
    state: State = "plain"
    label = secret.label
    if moment.shows_outcome:
        state = "broken" if secret.is_known else "holds"
        label = "Thief gets in" if secret.is_known else "Thief kept out"
    accounts = tuple(
        Purse(
            f"account-{account.choice or account.name}",
            account.label,
            "yours" if account.choice in picked else state,
            "emptied" if account.name in emptied else _format_coins(measure_coins(moment.probe, account.name)),
        )
        for account in secret.accounts
    )
    return Phrase(f"phrase-{secret.accounts[0].name}", label, state, secret.marks, accounts, tags=("phrase",))


def _format_coins(amount: float) -> str:
    coins = round(amount, 1)
    return "1 coin" if coins == 1 else f"{coins:g} coins"
