"""Edit a contract's source and compile it, or open a file with a source or a compiled contract."""

import re
from collections.abc import Callable, Set
from dataclasses import replace
from functools import partial
from typing import Final

from textual import on, work
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.widgets import Input, Select, Static, TextArea

from app.base.background import IS_POSSIBLE, run_beside
from app.base.models import Choice
from app.base.storage.errors import StorageError
from app.base.storage.file_names import has_suffix, remove_suffix
from app.base.storage.texts import find_path, read_text
from app.base.syntax import Language, detect_language
from app.base.text import clean
from app.run.contracts.own_contracts import NewContract
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Field, Form, Refused, Values
from app.terminal.shell.program import Program
from app.terminal.views.contracts.compiling import compile_and_choose
from app.terminal.views.contracts.source_area import EXAMPLES, SourceArea
from app.terminal.widgets.buttons import KeyButton
from app.terminal.widgets.filtering_list import DropDown
from app.terminal.widgets.keys import bind, build_way_back
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.plain_input import PlainInput
from app.views.contracts.compiler import NOT_INSTALLED, CompileFailed, build_vyper, is_compiler_installed
from app.views.contracts.linking import list_companions
from app.views.contracts.project import add_sources
from app.views.contracts.solidity.sources import SourceOrigin
from app.views.contracts.solidity.toolchain import get_toolchain
from chain.contracts.artifact import list_contracts, read_artifact, read_artifacts
from chain.contracts.compiler_output import MAX_BUILD_BYTES, load_document
from chain.errors import ChainroomError, describe_error
from chain.ledger.parameters import LedgerParameters

KEEP_EVERY_S: Final = 3.0
"""Interval between saves of the draft, which is the most that a crash can lose."""
NO_FILE: Final = SourceOrigin()
WITHOUT_VYPER: Final = (
    f"{NOT_INSTALLED}\nRun that command in another terminal, then compile."
    if IS_POSSIBLE
    else f"{NOT_INSTALLED}, or write Solidity."
)


class ContractEditor(Modal[NewContract]):
    """Edits and compiles the source of a contract, and keeps the draft."""

    DEFAULT_CSS = """
    ContractEditor { align: center middle; }
    ContractEditor > Vertical {
        width: 96%; height: 94%; background: $surface; border: round $primary; border-title-color: $primary;
        border-subtitle-color: $muted; padding: 0 1;
    }
    ContractEditor TextArea, ContractEditor TextArea:focus {
        height: 1fr; border: none; padding: 0; background: $surface; scrollbar-size-vertical: 1;
    }
    ContractEditor Horizontal { height: 1; }
    ContractEditor Select { width: 14; }
    ContractEditor SelectCurrent { padding: 0 1; background: $panel; }
    ContractEditor Input, ContractEditor Input:focus {
        width: 1fr; max-width: 30; height: 1; border: none; margin-left: 2; padding: 0 1; background: $panel;
    }
    ContractEditor Button { margin-left: 1; }
    ContractEditor #editor-problem { height: auto; max-height: 10; color: $error; }
    ContractEditor #editor-problem.-progress { color: $muted; }
    """
    BINDINGS = [
        # priority over the text area, where escape only moves the focus
        bind("escape", "close", "editor.close", "Close the editor and keep the draft", priority=True),
        bind("ctrl+r", "compile", "editor.compile", "Compile and add to the library"),
        bind("ctrl+l", "switch_language", "editor.language", "Switch between Solidity and Vyper"),
    ]

    app: Program

    def __init__(
        self,
        source: str,
        name: str,
        keep: Callable[[str], None],
        others: Set[str] = frozenset(),
        origin: SourceOrigin = NO_FILE,
        ledger: LedgerParameters | None = None,
    ) -> None:
        """``keep`` stores the draft. ``others`` are the names of contracts that this one must not replace.

        Solidity is compiled for ``ledger``, or else for that of the open run.
        """
        super().__init__()
        self._proposed_name = name
        self._others = others
        self._origin = origin
        self._ledger = ledger
        self._keep = keep
        usual: Language = "Vyper" if is_compiler_installed() else "Solidity"
        self._kept = source or EXAMPLES[usual]
        self._detected = detect_language(self._kept) or usual
        """The language that the text last showed. The user's choice holds until that changes."""
        self._area = SourceArea(self._kept, show_line_numbers=True, soft_wrap=False)
        options = [(language, language) for language in EXAMPLES]
        self._languages = DropDown(options, self._detected)

    def compose(self) -> ComposeResult:
        with Vertical() as box:
            box.border_title = "Edit a contract"
            box.border_subtitle = build_way_back("→ complete · ctrl+l language · ctrl+r compile · esc leave")
            with Horizontal():
                yield self._languages
                yield PlainInput(self._proposed_name, id="editor-name", placeholder="name", compact=True)
                yield KeyButton("Compile", id="editor-compile", variant="primary", action="screen.compile")
                yield KeyButton("Leave", id="editor-leave", action="screen.close")
            self._area.tab_behavior = "indent"
            yield self._area
            yield Static(id="editor-problem", markup=False)

    def on_mount(self) -> None:
        self._area.focus()
        self.set_interval(KEEP_EVERY_S, self._keep_draft)
        self._use_language(self._detected)

    def _use_language(self, language: Language) -> None:
        """Colour the source in a language, and say if its compiler is missing. Solidity has the name in its source."""
        self._area.source_language = language
        with self.prevent(Select.Changed):
            self._languages.value = language
        self.query_one("#editor-name").display = language == "Vyper"
        if language == "Solidity":
            self._show_message(get_toolchain().find_hindrance())
        elif is_compiler_installed():
            self._show_message("")
        else:
            self._show_message(WITHOUT_VYPER)

    @on(TextArea.Changed)
    def _follow_language(self) -> None:
        detected = detect_language(self._area.text)
        if detected not in (None, self._detected):
            self._detected = detected
            self._use_language(detected)

    @on(Select.Changed)
    def on_language_selected(self) -> None:
        if self._languages.value != self._area.source_language:
            self.action_switch_language()

    def action_switch_language(self) -> None:
        """Switch to the other language, and to its example unless the user has written something."""
        language: Language = "Vyper" if self._area.source_language == "Solidity" else "Solidity"
        if self._area.is_example:
            self._area.text = EXAMPLES[language]
        self._use_language(language)
        self._area.focus()

    def _show_message(self, text: str, *, is_progress: bool = False) -> None:
        line = self.query_one("#editor-problem", Static)
        line.set_class(is_progress, "-progress")
        line.update("\n".join(clean(row, 500) for row in text.splitlines()[:5]))

    def on_unmount(self) -> None:
        """Keep what was typed last when the program ends."""
        self._keep_draft()

    def action_close(self) -> None:
        self._keep_draft()
        self.dismiss()

    def _keep_draft(self) -> None:
        if self._kept != self._area.text:
            self._kept = self._area.text
            self._keep(self._kept)

    @work(exclusive=True)
    async def action_compile(self) -> None:
        """Compile in another process, so that the interface stays responsive."""
        self._follow_language()  # the message about a paste may still be on its way
        source = self._area.text
        try:
            compiled = await self._compile(source.encode(errors="replace").decode())
        except CompileFailed as error:
            self._show_message("\n".join(problem.describe() for problem in error.problems))
            cursor = error.problems[0].get_cursor()
            if cursor is not None and self._area.text == source:  # nobody has continued typing
                self._area.move_cursor(cursor, center=True)
                self._area.focus()
            return
        except ChainroomError as error:
            self._show_message(describe_error(error))
            return
        if self._area.text != source:
            self._show_message(
                "The source compiled, but you have edited it since. Compile again to add the contract to the library."
            )
            return
        self._kept = source
        self.dismiss(compiled)

    async def _compile(self, source: str) -> NewContract:
        report = partial(self._show_message, is_progress=True)
        if self._area.source_language == "Solidity":
            compiled = await compile_and_choose(
                self.app, source, self._origin, self._proposed_name, report, ledger=self._ledger
            )
            return compiled.avoid_names(self._others)
        field = self.query_one("#editor-name", Input)
        name = field.value.strip()
        if name in self._others:
            field.focus()
            raise Refused(
                f"You already have a contract called {name}. Enter another name at the top, then compile again."
            )
        report("compiling …")
        return await run_beside(build_vyper, source, name)


LEAD = (
    "Enter the path to a Solidity file, Vyper file or artifact, or paste Solidity or JSON.\n\n"
    "Artifacts can come from solc, Vyper, Hardhat, Foundry, Truffle or Remix. To debug line by line, use the file in "
    "build-info (forge build --build-info)."
)
NAMELESS = "contract"
"""Default name for a contract whose file has none."""


class ArtifactDialog(Dialog):
    """Opens a contract from a file or from pasted text, which can be megabytes long, so it bypasses the input field."""

    def __init__(self, ledger: LedgerParameters | None = None) -> None:
        self._ledger = ledger
        hint = "e.g. ~/project/Token.sol or out/Token.json"
        field = Field("path", "file", hint=hint, take_paste=self._take_paste)
        super().__init__(
            Form(title="Open a contract", lead=LEAD, fields=[field], button="Open", act=self._read, width=84)
        )

    def action_back(self) -> None:
        """Close, and stop a download or a compiler that is still at work."""
        self.dismiss()

    async def _read(self, values: Values) -> NewContract:
        """Read an artifact, or compile a source."""
        path = find_path(values["path"])
        try:
            text = read_text(path, MAX_BUILD_BYTES)
        except (ChainroomError, ValueError) as error:
            why = error.describe() if isinstance(error, StorageError) else describe_error(error)
            raise Refused(f"This file couldn't be read: {why}. Check the path, or paste the file's contents.") from None
        suffix = next((suffix for suffix in (".vy", ".sol", ".json") if has_suffix(path.name, suffix)), path.suffix)
        name = remove_suffix(path.name, suffix)
        if suffix == ".sol" or (suffix != ".vy" and _is_solidity(text)):
            return await self._compile(text, SourceOrigin(path.absolute()), name)
        if suffix == ".vy" or (not _is_json(text) and detect_language(text) == "Vyper"):
            return await run_beside(build_vyper, text, _fit_name(name))
        opened = await self._open(text.encode(), name)
        return opened._replace(artifact=await run_beside(add_sources, opened.artifact, path.absolute().parent))

    def _take_paste(self, pasted: str) -> bool:
        """Read pasted JSON or Solidity. Other text, such as a path, goes into the field."""
        text = re.sub(r"\r\n?", "\n", pasted).encode(errors="replace").decode()
        if _is_json(text):
            self.form.do(lambda _: self._open(text.encode(), NAMELESS))
        elif _is_solidity(text):
            self.form.do(lambda _: self._compile(text, NO_FILE, ""))
        return _is_json(text) or _is_solidity(text)

    async def _compile(self, text: str, origin: SourceOrigin, name: str) -> NewContract:
        report = partial(self.form.show_message, is_good=True)
        return await compile_and_choose(self.app, text, origin, name, report, ledger=self._ledger)

    async def _open(self, data: bytes, name: str) -> NewContract:
        """Return the contract, letting the user choose if there are several."""
        document = load_document(data)
        names = list_contracts(document)
        chosen = names[0] if names else ""
        if len(names) > 1:
            choices = [Choice(name, name.rpartition(":")[2], name) for name in names]
            chosen = await self.app.push_screen_wait(ChoiceDialog(f"Choose one of {len(names)} contracts", choices))
            if chosen is None:
                raise Refused("No contract was selected. Open the file again, or choose another.")
        artifact = read_artifact(document, chosen)
        companions = list_companions(artifact, read_artifacts(document)) if len(names) > 1 else ()
        named = replace(artifact, name=_fit_name(name)) if artifact.name == NAMELESS else artifact
        return NewContract(named, companions)


def _is_json(text: str) -> bool:
    return text.lstrip()[:1] in ("{", "[")


def _is_solidity(text: str) -> bool:
    return not _is_json(text) and detect_language(text) == "Solidity"


def _fit_name(name: str) -> str:
    fitting = "".join(char for char in name if char.isalnum() or char == "_")
    return fitting if fitting.isidentifier() else NAMELESS
