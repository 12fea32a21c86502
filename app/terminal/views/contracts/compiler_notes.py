"""What the compiler had to say about a contract, above its source."""

from textual.app import ComposeResult
from textual.containers import VerticalScroll
from textual.content import Content
from textual.widgets import Static

from app.base.formatting import plural
from app.base.text import clean
from app.run.contracts.own_contracts import NewContract


class CompilerNotes(VerticalScroll):
    """How a contract was compiled, and its warnings. Hidden if there is nothing to say."""

    DEFAULT_CSS = """
    CompilerNotes {
        display: none; height: auto; max-height: 50%; padding: 0 1; scrollbar-size-vertical: 1;
        border: round $line; border-title-color: $warning;
    }
    CompilerNotes:focus { border: round $primary; }
    """
    _shown: NewContract | None = None

    def compose(self) -> ComposeResult:
        yield Static()

    def show(self, compiled: NewContract | None) -> None:
        if compiled is self._shown:
            return
        self._shown = compiled
        self.display = compiled is not None and bool(compiled.notes or compiled.warnings)
        if compiled is None:
            return
        self.border_title = plural(len(compiled.warnings), "warning") if compiled.warnings else "Compiler"
        lines = [Content(clean(note, 300)) for note in compiled.notes]
        lines += [Content.styled(clean(warning.describe(), 600), "$warning") for warning in compiled.warnings]
        self.query_one(Static).update(Content("\n").join(lines))
        self.scroll_home(animate=False)
