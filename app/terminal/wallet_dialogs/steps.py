"""Shared steps for creating, restoring and revealing a wallet: word grid, word completion and password form.

A phrase is drawn only while it is revealed, and never in presenter mode. Completion stores no input.
"""

import unicodedata
from collections.abc import Sequence
from typing import Any, Final

from textual.suggester import Suggester
from textual.widgets import Static

from app.base.commands import name_key
from app.base.formatting import plural
from app.base.storage.accounts import check_label
from app.base.storage.errors import WeakPassword
from app.base.storage.passwords import PastedSecret, check_password, is_same_secret
from app.terminal.shell.forms import Act, Field, Form, FormButton, Refused, Values
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.selecting import SECRET
from chain.wallet.mnemonic import complete_word
from chain.wallet.secret import Secret

REVEAL_KEY: Final = "r"
DEFAULT_LABEL: Final = "Main"
MASK: Final = "•••••••"
PASSPHRASE: Final = (
    "▲ A passphrase is an optional extra word that you make up. Without it, the other words can't open this wallet. "
    "If you forget or mistype the passphrase, you will get a different, empty wallet without any warning."
)


def unify(word: str) -> str:
    """Normalize a word for display: lower case, composed accents, no surrounding spaces."""
    return unicodedata.normalize("NFC", word.strip().lower())


def find_completions(word: str, language: str) -> tuple[str, ...]:
    """Return the listed words that begin with the input, ignoring accents."""
    return tuple(unify(listed) for listed in complete_word(word, language)) if word.strip() else ()


class WordSuggester(Suggester):
    """Completes words of a language without caching the input."""

    def __init__(self, language: str) -> None:
        super().__init__(use_cache=False, case_sensitive=False)
        self.language = language

    async def get_suggestion(self, value: str) -> str | None:
        """Return the first matching word once two letters are typed."""
        found = find_completions(value, self.language) if len(value.strip()) > 1 else ()
        return found[0] if found and found[0].startswith(value) else None


class WordGrid(CanvasWidget):
    """The numbered words of a phrase, masked until revealed."""

    DEFAULT_CLASSES = SECRET
    app: WalletProgram
    DEFAULT_CSS = "WordGrid { height: 6; margin: 1 0; }"

    def __init__(self, phrase: Secret[str], *, is_revealed: bool = False) -> None:
        super().__init__()
        self._phrase = phrase
        self.is_revealed = is_revealed
        self.was_revealed = is_revealed

    def toggle(self, _: Values) -> None:
        """Reveal or mask the words. Raises Refused in presenter mode."""
        if self.app.is_presenting:
            raise Refused(
                "Presenter mode hides secrets. To turn it off, "
                f"close this dialog and press {name_key('app.presenter')}."
            )
        self.reveal(is_revealed=not self.is_revealed)

    def reveal(self, *, is_revealed: bool) -> None:
        """Reveal or mask the words."""
        self.is_revealed = is_revealed
        self.was_revealed |= is_revealed
        self.refresh()

    def draw(self, canvas: Canvas) -> None:
        """Draw three or four columns, numbered row by row."""
        words = self._phrase.reveal().split()
        columns = 4 if len(words) > 18 else 3
        width = canvas.width // columns
        is_shown = self.is_revealed and not self.app.is_presenting
        for index, word in enumerate(words):
            row, column = divmod(index, columns)
            x = canvas.put(column * width, row, f"{index + 1:>2} ", "muted")
            canvas.put(x, row, word if is_shown else MASK, "strong" if is_shown else "muted")


class WordsForm(Form):
    """Reveals a phrase when a key is pressed, and goes on only once it can have been seen."""

    app: WalletProgram
    BINDINGS = [bind("f2", "reveal", "words.reveal", "Reveal or mask the words")]

    def __init__(self, title: str, lead: str, grid: WordGrid, button: str, act: Act, **options: Any) -> None:
        self._grid = grid
        self._act = act
        reveal = FormButton("Reveal or mask", self._toggle, REVEAL_KEY)
        super().__init__(title, lead, [grid], button, self._go_on, others=[reveal], is_private=True, **options)

    def begin(self, name: str = "") -> None:
        """Focus the button that reveals the words, until it has."""
        (self.main if self._grid.was_revealed else self.buttons[0]).focus()

    def action_reveal(self) -> None:
        self.do(self._toggle)

    def _toggle(self, values: Values) -> None:
        self._grid.toggle(values)
        self.main.focus()

    def _go_on(self, values: Values) -> object:
        grid = self._grid
        if not grid.was_revealed:
            raise Refused(f"Press {REVEAL_KEY} to show the words, then write them down.")
        if self.app.press_guard.is_double:  # its first half has revealed them
            raise Refused("Write the words down first, then press enter again.")
        grid.reveal(is_revealed=False)
        return self._act(values)


class PasteNotice(Static):
    """Says so if earlier versions made another passphrase of the same paste, and with it another wallet."""

    DEFAULT_CSS = "PasteNotice { color: $warning; display: none; }"

    def __init__(self, *fields: Field, **options: Any) -> None:
        super().__init__(markup=False, **options)
        self._fields = fields

    def on_mount(self) -> None:
        for field in self._fields:
            self.watch(field.control, "value", self._show, init=False)

    def _show(self) -> None:
        pasted = [secret for field in self._fields if isinstance(secret := field.read(), PastedSecret)]
        self.display = bool(pasted)
        if pasted:
            self.update(_describe_former_reading(pasted[0]))


def _describe_former_reading(passphrase: PastedSecret) -> str:
    former = passphrase.former.reveal()
    before, is_whole, after = former.partition(passphrase.reveal())
    ends = {"before": before, "after": after} if is_whole else {}
    spaces = " and ".join(f"{plural(len(text), 'space')} {side} it" for side, text in ends.items() if text)
    return (
        "▲ The pasted passphrase has lost the line breaks at its ends. chainroom 0.13.0 and older put "
        f"{spaces or 'spaces there'} instead. To get a wallet that they made with this paste, type that, too."
    )


def build_password_form(
    title: str, lead: str, button: str, save: Act, fields: Sequence[Field] = (), *, offers_passphrase: bool = True
) -> Form:
    """Return a form with the fields ``password`` and ``label``, and optionally ``passphrase``."""

    def check_again(values: Values) -> None:
        if not is_same_secret(values["password"], values["again"]):
            raise WeakPassword("The passwords don't match.")

    def check_passphrase(values: Values) -> None:
        if not values["passphrase"].reveal():
            raise Refused("Enter a passphrase, or press the button again to skip it.")

    def check_passphrase_again(values: Values) -> None:
        if not is_same_secret(values["passphrase"], values["passphrase-again"]):
            raise Refused("The passphrases don't match.")

    def toggle_passphrase(_: Values) -> None:
        if lines := form.query(".passphrase"):
            lines.remove()
            return
        first = Field("passphrase", "passphrase", is_secret=True, check=check_passphrase)
        again = Field("passphrase-again", "repeat it", is_secret=True, check=check_passphrase_again)
        for line in (Static(PASSPHRASE, classes="wrong"), first, again):
            form.mount(line.add_class("passphrase"), before="_Foot")
        notice = PasteNotice(first, again, classes="passphrase")
        form.foot.mount(notice, before=0)
        form.call_next(first.control.focus)  # after the field has mounted it

    own = (
        Field("password", "password", is_secret=True, check=lambda values: check_password(values["password"])),
        Field("again", "repeat it", is_secret=True, check=check_again),
        Field("label", "account name", DEFAULT_LABEL, max_length=40, check=lambda values: check_label(values["label"])),
    )
    form = Form(
        title=title,
        lead=lead,
        fields=(*own, *fields),
        button=button,
        act=save,
        others=[FormButton("Optional: passphrase", toggle_passphrase)] if offers_passphrase else [],
    )
    form.watch(own[0].control, "value", own[1].control.clear, init=False)  # repeat the whole password after a change
    return form
