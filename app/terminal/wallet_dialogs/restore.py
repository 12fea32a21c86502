"""Restore a wallet from its recovery phrase, with completion and exact error messages.

Each field shows whether its word is in the list. For an unknown word, the dialog gives its position and similar words,
which a digit selects (words have no digits). If all words are known, the checksum is verified.
The form grows when more words are entered than it has fields.
"""

from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from typing import Final

from textual import events, on
from textual.actions import SkipAction
from textual.app import ComposeResult
from textual.containers import Grid, Horizontal, Vertical
from textual.widgets import Input, Label, Select, Static

from app.base.background import run_beside
from app.base.storage.accounts import WalletAccount
from app.base.storage.wallet_files import WalletSummary
from app.base.text import clean
from app.run.advice import explain_mistake
from app.terminal.shell.forms import Act, Dialog, Field, Form, Refused, Values
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.steps import DEFAULT_LABEL, WordSuggester, build_password_form, find_completions, unify
from app.terminal.widgets.filtering_list import DropDown
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.selecting import SECRET
from app.views.wallet.paper_backup import NOT_RESTORED, names_passphrase
from app.views.wallet.wallet import Wallets
from chain.errors import ChainroomError
from chain.wallet.derivation import DEFAULT_PRESET, PRESETS, get_path
from chain.wallet.mnemonic import (
    LANGUAGES,
    NO_PASSPHRASE,
    WORD_COUNTS,
    UnknownWord,
    WrongChecksum,
    check_phrase,
    complete_spelling,
    find_nearest_words,
    name_language,
    split_words,
)
from chain.wallet.secret import Secret

MAX_WORDS: Final = max(WORD_COUNTS)
MAX_SUGGESTED: Final = 5
CHECK_BUTTON: Final = "check-words"


class WordInput(PlainInput):
    """Input for one word, which cannot contain a space."""

    is_chosen = False
    """Whether the user has clicked or selected this word, so that what they type is meant for it."""

    def on_mouse_down(self) -> None:
        self.is_chosen = True

    def action_select_all(self) -> None:
        self.is_chosen = True
        super().action_select_all()

    def check_consume_key(self, key: str, character: str | None) -> bool:
        """Leave the space key to the binding for the next word."""
        return key != "space" and super().check_consume_key(key, character)


class PhraseFields(Vertical):
    """An input for each word of a phrase, with suggestions for the focused one."""

    app: WalletProgram
    DEFAULT_CSS = """
    PhraseFields { height: auto; }
    PhraseFields Horizontal { height: 1; }
    PhraseFields #count { width: 18; }
    PhraseFields #language { width: 28; }
    PhraseFields Grid { grid-size: 4; grid-rows: 1; height: auto; grid-gutter: 0 2; margin: 1 0; }
    PhraseFields Label { width: 3; color: $muted; }
    PhraseFields .-wrong Label { color: $error; text-style: bold; }
    PhraseFields .-right Label { color: $success; }
    PhraseFields PlainInput { width: 1fr; background: $panel; }
    PhraseFields #suggestions { color: $accent; min-height: 1; }
    """
    BINDINGS = [
        # priority: keys typed right after the space must go to the next word
        bind("space", "next_word", "restore.next", "Move to the next word", priority=True),
        bind("f2", "take(0)", "restore.first", "Use the closest matching word"),
    ]

    def __init__(self) -> None:
        super().__init__()
        self.count = 12
        self.language = "english"
        self.note = ""
        """Hint for a pasted backup that mentions a passphrase."""
        self._nearest: tuple[str, ...] = ()
        self._grown_from: dict[int, int] = {}
        """For each number of fields that typing has led to, the number before."""
        self._misspelt: tuple[WordInput, str] | None = None
        """The field to which the cursor has been sent for a correction, and the word that was in it."""
        self._enter_separates = False
        """Whether the user presses enter between words, so that it need not mean the end of the phrase."""
        self.words = [
            WordInput(
                take_paste=partial(self._take_paste, index),
                suggester=WordSuggester("english"),
                password=self.app.is_presenting,
                select_on_focus=False,
                compact=True,
                id=f"word-{index}",
                classes="entry",
            )
            for index in range(MAX_WORDS)
        ]

    def compose(self) -> ComposeResult:
        """Yield the number of words, the language, the word inputs and the suggestions."""
        with Horizontal():
            counts = [(f"{count} words", count) for count in WORD_COUNTS]
            yield DropDown(counts, 12, id="count")
            languages = [(name, name) for name in LANGUAGES]
            yield DropDown(languages, "english", id="language")
        with Grid():
            for index, word in enumerate(self.words):
                row = Horizontal(Label(f"{index + 1:>2}"), word)
                row.display = index < self.count
                yield row
        yield Static(id="suggestions", markup=False)

    # What is typed ---------------------------------------------------------------------------------------------------

    @on(Select.Changed)
    def on_chosen(self) -> None:
        """Apply the selected number of words and language."""
        self.count = int(str(self.query_one("#count", Select).value))
        self.language = str(self.query_one("#language", Select).value)
        for index, word in enumerate(self.words):
            assert word.parent is not None
            word.parent.display = index < self.count
            word.suggester = WordSuggester(self.language)
        self._mark()

    @on(Input.Changed)
    def on_typing(self, event: Input.Changed) -> None:
        """Accept a suggestion on a digit, and update the suggestions on a letter."""
        event.stop()
        value = event.input.value  # more may have been typed since the event
        digits = [letter for letter in value if letter.isdecimal()]
        if digits:
            event.input.value = "".join(letter for letter in value if not letter.isdecimal())
            self.action_take(int(digits[0]) - 1)
        else:
            self._mark()

    @on(events.DescendantBlur)
    def on_left(self, event: events.DescendantBlur) -> None:
        """Complete and check a word once its input loses focus, when all its keys have been processed."""
        if event.widget in self.words:
            self._complete(event.widget)
            self._mark(is_changed=False)

    def _complete(self, word: Input) -> None:
        found = find_completions(word.value, self.language)
        whole = found[0] if len(found) == 1 else self._spell(word.value)
        if whole in found:
            with word.prevent(Input.Changed):
                word.value = whole

    def _spell(self, typed: str) -> str:
        """Return a word as the check of the phrase reads it."""
        return unify(complete_spelling(unify(typed), self.language))

    def _mark(self, *, is_changed: bool = True) -> None:
        """Mark known and unknown words, report the first unknown one, and update the suggestions.

        The focused word is wrong only if no listed word begins with it.
        """
        problem = ""
        self._nearest = ()
        offer = ""
        for index, field in enumerate(self.words[: self.count]):
            word = unify(field.value)
            cell = field.parent
            assert cell is not None
            found = find_completions(word, self.language)
            is_right = self._spell(word) in found
            is_wrong = bool(word) and not (found if field.has_focus else is_right)
            cell.set_class(is_right, "-right")
            cell.set_class(is_wrong, "-wrong")
            cell.query_one(Label).update(
                f"✖{index + 1}" if is_wrong else f"{index + 1:>2}"
            )  # colour alone isn't accessible
            if is_wrong and (not field.has_focus or self._misspelt == (field, field.value)):
                problem = problem or f"✖ {self._describe_unknown(index + 1, word)}"
            if field.has_focus and word and found != (word,) and not self.app.is_presenting:
                self._nearest, offer = self._suggest(word, found)
        self.query_one("#suggestions", Static).update(offer)
        if problem or is_changed:  # keep the result of a check until the next input
            self.query_ancestor(Form).show_message(problem)

    def _describe_unknown(self, number: int, word: str) -> str:
        """Describe an unknown word. Presenter mode omits the word itself and similar ones."""
        near = ", ".join(map(unify, find_nearest_words(word, self.language)))
        if self.app.is_presenting:
            return f"Word {number} is not in the {name_language(self.language)} list."
        return f"Word {number}, '{clean(word, 24)}', is not in the {name_language(self.language)} list." + (
            near and f" Similar words: {near}"
        )

    def _suggest(self, word: str, found: tuple[str, ...]) -> tuple[tuple[str, ...], str]:
        """Return the suggestions that a digit selects, and the line that lists them."""
        near = (found or tuple(map(unify, find_nearest_words(word, self.language))))[:MAX_SUGGESTED]
        choices = "  ".join(f"{number} {listed}" for number, listed in enumerate(near, 1))
        how = "suggestions" if found else "not in the list; similar"
        return near, f"{how}   {choices}" if choices else "no similar words in the list"

    # Navigation ------------------------------------------------------------------------------------------------------

    def action_take(self, index: int) -> None:
        """Copy a suggestion into the focused field."""
        word = self.screen.focused
        if isinstance(word, Input) and 0 <= index < len(self._nearest):
            word.value = self._nearest[index]
            self.action_next_word()

    def action_next_word(self) -> None:
        """Focus the next word, or the button after the last one."""
        if self.screen.focused not in self.words:
            raise SkipAction
        if not self._move_to_end():
            self.app.action_focus_next()

    @on(Input.Submitted)
    def on_entered(self, event: Input.Submitted) -> None:
        """Move to the next word, or check the phrase if this is the last one or none is missing."""
        event.stop()
        self._complete(event.input)
        if self._move_to_end():
            return
        if self._shrink():
            self.query_ancestor(Form).main.press()
            return
        words = self.words[: self.count]
        if event.input is words[-1] and self.count < MAX_WORDS:
            self._finish_or_wait()
        elif event.input is words[-1] or all(word.value.strip() for word in words):
            self.query_ancestor(Form).main.press()
        else:
            self._enter_separates = True
            self.action_next_word()

    def _finish_or_wait(self) -> None:
        """Go on if the phrase is evidently complete. Otherwise wait on the button, where more words can be typed."""
        form = self.query_ancestor(Form)
        self.screen.set_focus(form.main)
        try:
            self.check()
        except ChainroomError as error:
            form.show_message(f"✖ {explain_mistake(error)}")
            self._go_to_misspelt()
            return
        if self._enter_separates:  # the beginning of a longer phrase can have a valid checksum, too
            form.show_message(
                f"Press enter again if that was the last word, or type word {self.count + 1}.", is_good=True
            )
        else:
            form.main.press()

    def _go_to_misspelt(self) -> None:
        """Select the first unknown word of a phrase without gaps, so that typing replaces it."""
        fields = self.words[: self.count]
        if not all(field.value.strip() for field in fields):
            return
        try:
            check_phrase(" ".join(field.value for field in fields), self.language)
        except UnknownWord as error:
            field = fields[error.position - 1]
            self._misspelt = field, field.value
            field.is_chosen = False
            self.screen.set_focus(field)
            field.select_all()
        except ChainroomError:
            return

    def _move_to_end(self) -> bool:
        """Append what was typed over a misspelt word if it evidently continues a longer phrase. Return whether so."""
        if self._misspelt is None:
            return False
        field, before = self._misspelt
        self._misspelt = None
        self._complete(field)
        typed = unify(field.value)
        similar = map(unify, find_nearest_words(unify(before), self.language))
        if field.is_chosen or field is not self.screen.focused or typed in similar or self.count == MAX_WORDS:
            return False
        with suppress(ChainroomError):
            try:
                check_phrase(" ".join(word.value for word in self.words[: self.count]), self.language)
            except WrongChecksum:
                field.value = before
                self.append([typed, ""])
                return True
        return False

    def append(self, words: Sequence[str]) -> None:
        """Enter words after the last one that is filled in, and put the cursor at their end."""
        start = max((number for number, word in enumerate(self.words[: self.count], 1) if word.value), default=0)
        if start + len(words) > MAX_WORDS:
            self.query_ancestor(Form).show_message(f"✖ A recovery phrase has at most {MAX_WORDS} words.")
        elif words:
            self._fill(start, words)
            last = self.words[start + len(words) - 1]
            last.cursor_position = len(last.value)
            self.screen.set_focus(last)

    def _fill(self, start: int, words: Sequence[str]) -> None:
        """Put words into consecutive fields, and show more fields if they need them."""
        needed = min(MAX_WORDS, start + len(words))
        if needed > self.count:
            for hidden in self.words[self.count :]:
                hidden.value = ""
            grown = min(count for count in WORD_COUNTS if count >= needed)
            self._grown_from[grown] = self.count
            self.query_one("#count", Select).value = grown
            self.on_chosen()  # now, since a hidden field can't take the next key
        for field, word in zip(self.words[start:], words, strict=False):
            field.value = word

    def _shrink(self) -> bool:
        """Hide the fields that typing has added if they are empty again, as after a stray letter. Return whether so."""
        before = self._grown_from.get(self.count)
        if before is None or any(word.value.strip() for word in self.words[before : self.count]):
            return False
        del self._grown_from[self.count]
        self.screen.set_focus(self.query_ancestor(Form).main)
        count = self.query_one("#count", Select)
        with count.prevent(Select.Changed):  # it would arrive later, and clear the result of the check
            count.value = before
        self.on_chosen()
        return True

    def _take_paste(self, index: int, text: str) -> bool:
        """Distribute pasted words over the fields, and detect their number and language."""
        words = split_words(text)
        if len(words) < 2:
            return False
        field = self.words[index]
        is_on_misspelt = self._misspelt == (field, field.value) and not field.is_chosen
        if is_on_misspelt and self.count + len(words) <= MAX_WORDS:
            self._misspelt = None
            self.append(words)  # the second line of a longer phrase
            return True
        self.note = " This backup also has a passphrase. Press the button below to enter it." * names_passphrase(text)
        if index == 0 and len(words) in WORD_COUNTS:
            self.query_one("#count", Select).value = self.count = len(words)
            try:
                self.language = check_phrase(text).language
            except (UnknownWord, WrongChecksum) as error:
                self.language = error.language
            self.query_one("#language", Select).value = self.language
        self._fill(index, words)
        self.screen.set_focus(self.query_ancestor(Form).main)
        self._go_to_misspelt()
        return True

    def check(self) -> Secret[str]:
        """Return the phrase. Raises Refused for a missing or unknown word, or a wrong checksum."""
        self._shrink()
        words = [word.value.strip() for word in self.words[: self.count]]
        for index, word in enumerate(words):
            if not word:
                raise Refused(f"Word {index + 1} is missing.", f"word-{index}")
        try:
            check_phrase(" ".join(words), self.language)
        except UnknownWord as error:
            problem = self._describe_unknown(error.position, error.word)
            raise Refused(problem, f"word-{error.position - 1}") from None
        except WrongChecksum as error:  # more words may follow, and must not replace the first ones
            raise Refused(explain_mistake(error), CHECK_BUTTON) from None
        return Secret(" ".join(words))


class PhraseForm(Form):
    """The step with the words. Whatever is typed or pasted on its button continues the phrase."""

    def __init__(self, lead: str, words: PhraseFields, act: Act) -> None:
        super().__init__("Restore a wallet", lead, [words], button="Check the words", act=act, width=84)
        self._words = words
        self.main.id = CHECK_BUTTON
        self.main.add_class("entry", "typed")

    def on_key(self, event: events.Key) -> None:
        if event.is_printable and self.screen.focused is self.main:
            event.stop()
            if event.character and event.character.isalpha():
                self._words.append([event.character])

    def on_paste(self, event: events.Paste) -> None:
        event.stop()
        self._words.append(split_words(event.text))


class RestoreWallet(Dialog):
    """Returns the first account, or None if dismissed."""

    DEFAULT_CLASSES = SECRET  # its messages quote words, too
    app: WalletProgram
    found: Sequence[WalletAccount] = ()
    """The other accounts of the phrase that have been used in the open run."""

    def __init__(self, wallets: Wallets, forgotten: WalletSummary | None = None) -> None:
        """If the phrase is that of the ``forgotten`` wallet, the new one gets its accounts and their names."""
        words = PhraseFields()

        def ask_password(_: Values) -> Form:
            phrase = words.check()
            presets = [(f"{name}  {path.replace('{account}', 'n')}", name) for name, path in PRESETS.items()]
            hint = "such as m/44'/501'/{account}'"
            fields = [
                Field("preset", "wallet program", DEFAULT_PRESET, choices=presets),
                Field("path", "or its key path", hint=hint, is_optional=True, check=_check_path),
            ]
            lead = f"The phrase is valid. Now set a password to encrypt the file on this computer.{words.note}"
            lead += " Leave the last two lines as they are, unless the phrase is from another wallet program."
            form = build_password_form(
                title="Restore a wallet", lead=lead, button="Restore", save=partial(save, phrase), fields=fields
            )
            password = next(field for field in form.fields if isinstance(field, Field) and field.name == "password")
            self.watch(password.control, "value", lambda typed: self._take_back(words, typed), init=False)
            return form

        async def save(phrase: Secret[str], values: Values) -> object:
            passphrase = values.get("passphrase", NO_PASSPHRASE)
            preset = values["path"] or values["preset"]
            password = values["password"]
            label = values["label"]
            account = await run_beside(wallets.create, phrase, password, passphrase, label, preset)
            if forgotten is not None and forgotten.first_address == account.address:
                wallets.copy_accounts(forgotten)
                if label not in (DEFAULT_LABEL, *(copied.label for copied in forgotten.accounts)):
                    wallets.rename_account(wallets.get_all()[0], label)
            if self.app.session is not None:
                self.found = wallets.add_used(preset, self.app.world)
            return account

        lead = "Type the words in order, separated by spaces, or paste the whole phrase into the first field."
        lead += " Coins here are simulated, so don't use a phrase that protects real funds."
        lead += f" {NOT_RESTORED}"
        if wallets.throwaway is not None and wallets.throwaway.is_stored:
            lead += " Your throwaway accounts stay in the list of wallets."
        elif wallets.summary is not None:
            lead += " Your existing wallets won't be changed."
        super().__init__(PhraseForm(lead, words, ask_password))

    def _take_back(self, words: PhraseFields, typed: str) -> None:
        """Return to the words if what is typed as the password is the second line of a longer phrase."""
        rest = typed.split()
        if words.count + len(rest) != MAX_WORDS or not rest or len(self.forms) == 1:
            return
        if not typed.endswith(" ") and unify(rest[-1]) not in find_completions(rest[-1], words.language):
            return  # four letters already make the phrase valid, but more are on their way
        with suppress(ChainroomError):
            check_phrase(f"{words.check().reveal()} {typed}", words.language)
            self.action_back()
            self.app.call_later(words.append, rest)  # after the form has focused its first field


def _check_path(values: Values) -> None:
    if values["path"]:
        get_path(0, values["path"])
