"""The text area of the editor, for Solidity and Vyper."""

import re
from collections import Counter
from typing import Final

from rich.style import Style
from rich.text import Text
from textual import events
from textual.color import Color
from textual.reactive import reactive

from app.base.syntax import Language, detect_language, find_texts, tokenize
from app.terminal.widgets.pens import PEN_RULES
from app.terminal.widgets.plain_input import PlainArea

EXAMPLES: Final[dict[Language, str]] = {
    "Solidity": """// SPDX-License-Identifier: MIT
pragma solidity ^0.8.0;

contract Counter {
    uint256 public counted;

    function count() external {
        counted += 1;
    }
}
""",
    "Vyper": """# pragma version ^0.4.0

counted: public(uint256)


@external
def count():
    self.counted += 1
""",
}
WORDS: Final[dict[Language, str]] = {
    "Solidity": (
        "uint256 int256 address bool bytes bytes32 string mapping struct enum event error constant immutable public "
        "external internal private view pure payable virtual override memory storage calldata indexed contract "
        "interface library abstract constructor function modifier receive fallback returns return require revert emit "
        "while unchecked delete msg sender value block timestamp number balance keccak256 true false pragma import"
    ),
    "Vyper": (
        "uint256 int128 address bool bytes32 String Bytes DynArray HashMap struct event interface flag constant "
        "immutable public external internal view pure payable nonreentrant deploy indexed return assert raise log for "
        "while pass self msg sender value block timestamp number balance extcall staticcall send raw_call empty "
        "convert concat keccak256 max_value min_value range len True False __init__ __default__ pragma version "
        "implements import"
    ),
}
"""Keywords for autocompletion."""
BLOCK_STARTS: Final[dict[Language, str]] = {"Solidity": "{", "Vyper": ":"}
INDENT: Final = 4
_VYPER_VERSION: Final = re.compile(r"^#\s*(pragma|@version)\b", re.MULTILINE)


class SourceArea(PlainArea):
    """A source editor with syntax colours, indentation and completion (→ accepts)."""

    source_language: reactive[Language] = reactive[Language]("Vyper")

    @property
    def is_example(self) -> bool:
        """Whether it contains nothing that the user has written."""
        return self.text in EXAMPLES.values() or not self.text.strip()

    def watch_source_language(self) -> None:
        self.notify_style_update()  # forgets the lines that have been drawn

    def on_paste(self, event: events.Paste) -> None:
        """Let a whole source replace the example. Textual's handler, which runs next, inserts it."""
        event.text = "\n".join(f"{event.text}.".splitlines())[:-1]  # terminals send carriage returns
        is_whole = detect_language(event.text) == "Solidity" or _VYPER_VERSION.search(event.text)
        if is_whole and self.is_example:
            self.select_all()

    async def on_key(self, event: events.Key) -> None:
        """Indent a new line like the one before, and further in a new block. Backspace and } remove a step of it.

        Ctrl+home and ctrl+end go to the ends.
        """
        row, column = self.cursor_location
        step = self._get_indent_before_cursor()
        if event.key in ("ctrl+home", "ctrl+end"):
            self.move_cursor((0, 0) if event.key == "ctrl+home" else self.document.end)
        elif event.key == "enter":
            line = self.document.get_line(row)[:column].rstrip()
            depth = len(line) - len(line.lstrip())
            if line.endswith(BLOCK_STARTS[self.source_language]):
                depth += INDENT
            self.replace("\n" + " " * depth, *self.selection, maintain_selection_offset=False)
        elif event.key == "backspace" and step:
            self.delete((row, column - step), (row, column), maintain_selection_offset=False)
        elif event.character == "}" and step and self.source_language == "Solidity":
            self.replace("}", (row, column - step), (row, column), maintain_selection_offset=False)
        else:
            return
        event.stop()
        event.prevent_default()

    def _get_indent_before_cursor(self) -> int:
        """Return the spaces up to the previous step, or 0 if the cursor isn't in the indentation."""
        row, column = self.cursor_location
        is_indent = self.selection.is_empty and column > 0 and not self.document.get_line(row)[:column].strip(" ")
        return (column - 1) % INDENT + 1 if is_indent else 0

    def get_line(self, line_index: int) -> Text:
        """Return a line in the colours of the Source panel."""
        line = super().get_line(line_index)
        variables = self.app.theme_variables
        is_text = line_index in find_texts(tuple(self.document.lines), self.source_language)
        x = 0
        for name, text in tokenize(line.plain, is_text, self.source_language):
            pen = PEN_RULES[name]
            line.stylize(Style(color=Color.parse(variables[pen.colour]).rich_color, bold=pen.is_bold), x, x + len(text))
            x += len(text)
        return line

    def watch_selection(self) -> None:
        """Drop a suggestion when the cursor moves, or → would insert it elsewhere."""
        self.suggestion = ""

    def update_suggestion(self) -> None:
        """Suggest the most frequent name that starts with the word before the cursor."""
        row, column = self.cursor_location
        line = self.document.get_line(row)
        begun = re.search(r"\w{2,}$", line[:column])
        self.suggestion = ""
        if begun is not None and not line[column:].strip():
            names = Counter(re.findall(r"[^\W\d]\w+", f"{self.text} {WORDS[self.source_language]}"))
            names[begun[0]] = 0
            best = max(names, key=lambda name: (name.startswith(begun[0]), names[name]))
            self.suggestion = best.removeprefix(begun[0]) if best.startswith(begun[0]) else ""
