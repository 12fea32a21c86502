"""A payment that the learner writes and signs."""

from collections.abc import Iterator
from typing import Final

from app.course.measurements.keys import find_private_key, make_signature, measure_signature_holds, write_payment
from app.course.subjects.planning import find_entry, list_entries
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet.account import Name, build_drag
from app.figures.cheque import SIGNATURE_BITS, Cheque, Line, Shape, Signer
from app.figures.model import COMMIT, Caption, Control, Pick, State
from app.figures.wallet import WalletFigure
from app.run.actions.accounts import PUBLIC
from chain.crypto.signatures import get_public_key
from chain.errors import InvalidInput

MAX_SIGNERS: Final = 4


class Subject(BaseSubject, frozen=True, kw_only=True):
    """A paper that says who pays whom how much, with the first bits of its signature. `cheque_holds` measures the same.

    Tags: `verdict` is `holds` or `broken`. The caption of an invalid signature has `other-key` or `other-message`.
    """

    payer: Name
    """Whose account pays, or the input for that."""
    payee: Name
    """Who is paid, or the input for that."""
    amount: Name
    """The coins, or the input for dragging them."""
    pick: str
    """The input for the signature. Each choice is a key (`Omar`, `public`) or a copy: `Maya: Maya pays Omar 5`."""
    notes: dict[str, Name] = {}
    """A line below the label of a choice, by its key."""
    inputs: tuple[str, ...] = ()
    """Those of `payer`, `payee` and `amount` that name an input."""
    checker: Name = "The nodes check the signature"
    """What stands beside the verdict."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (self.pick, *self.inputs)

    def build(self, moment: Moment) -> WalletFigure:
        field = moment.get_input(self.pick)
        if not 1 <= len(field.choices) <= MAX_SIGNERS:
            raise InvalidInput("pick", self.pick, f"an input with 1 to {MAX_SIGNERS} choices", is_key=True)
        payer, payee, amount = (self._read(moment, key) for key in (self.payer, self.payee, self.amount))
        message = write_payment(payer, payee, amount)
        chosen = find_entry(moment, field)
        signature = field.meanings.get(chosen, "")
        state, caption = _judge(moment, message, signature, payer)
        signers = [self._build_signer(moment, key, is_chosen=key == chosen) for key in field.choices]
        picks = [
            Pick(
                id=signer.id, label=f"{signer.label} {signer.note}".strip(), sets={self.pick: key}, is_on=key == chosen
            )
            for key, signer in zip(field.choices, signers, strict=True)
        ]
        controls = (*self._iter_edits(moment), *picks)
        cheque = Cheque(
            lines=(
                Line("payer", "From", "plain", payer),
                Line("payee", "To", "plain", payee),
                Line("coins", "Amount", "plain", "1 coin" if amount == "1" else f"{amount} coins"),
            ),
            bits=_list_bits(moment, message, signature, payer) if signature else "",
            signers=tuple(signers),
            verdict=Line("verdict", self.checker, state, {"holds": "valid", "broken": "invalid"}.get(state, "not yet")),
        )
        focus = COMMIT if chosen and not self.inputs else controls[0].id
        return WalletFigure(sentence=caption.sentence, tags=caption.tags, controls=controls, focus=focus, cheque=cheque)

    def _find_entry(self, moment: Moment, key: str) -> str:
        field = moment.get_input(key)
        return find_entry(moment, field) or list_entries(field)[0]

    def _read(self, moment: Moment, key: str) -> str:
        """Return what stands on a line of the paper."""
        return moment.get_input(key).read(self._find_entry(moment, key)) if key in self.inputs else key

    def _iter_edits(self, moment: Moment) -> Iterator[Control]:
        for line, key in (("payer", self.payer), ("payee", self.payee)):
            if key in self.inputs:
                field = moment.get_input(key)
                entries = list_entries(field)
                following = entries[(entries.index(self._find_entry(moment, key)) + 1) % len(entries)]
                label = f"{field.label}: {self._read(moment, key)}. Change to {field.read(following)}"
                yield Pick(id=line, label=label, sets={key: following})
        if self.amount in self.inputs:
            yield build_drag(moment.get_input(self.amount), self._find_entry(moment, self.amount))

    def _build_signer(self, moment: Moment, key: str, *, is_chosen: bool) -> Signer:
        field = moment.get_input(self.pick)
        return Signer(
            f"signer-{key}",
            field.labels[key],
            "yours" if is_chosen else "plain",
            _get_shape(field.meanings[key]),
            self.notes.get(key, ""),
        )


def _get_shape(signature: str) -> Shape:
    if signature == PUBLIC:
        return "public"
    return "copy" if ": " in signature else "private"


def _list_bits(moment: Moment, message: str, signature: str, payer: str) -> str:
    made = make_signature(moment.world, message, signature, payer)
    return "".join(f"{byte:08b}" for byte in made.signature)[:SIGNATURE_BITS]


def _judge(moment: Moment, message: str, signature: str, payer: str) -> tuple[State, Caption]:
    """Return the verdict, and a caption about it."""
    if not signature:
        return "pending", Caption("The payment has no signature yet. Pick something to sign it with.")
    if not moment.shows_outcome:
        return "pending", Caption("The payment has a signature, which has not been checked yet.")
    if measure_signature_holds(moment.probe, message, signature, payer):
        return "holds", Caption(f"This signature fits {payer}'s account, and exactly this payment.")
    made = make_signature(moment.world, message, signature, payer)
    if made.public_key != get_public_key(find_private_key(moment.world, payer, payer)):
        return "broken", Caption(
            f"This signature doesn't fit {payer}'s account: the wrong key made it.", ("other-key",)
        )
    return "broken", Caption(f"{payer}'s key made this signature, but for another payment.", ("other-message",))
