"""The Script stepper: the scripts of an input, the stack, and a sentence for each opcode."""

from typing import Final

from textual import on
from textual.app import ComposeResult
from textual.binding import Binding
from textual.containers import Horizontal
from textual.content import Content
from textual.screen import Screen
from textual.widgets import Static

from app.base.commands import name_key
from app.base.text import clean
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.hints import ARROWS
from app.terminal.widgets.key_hints import Hint, KeyHints
from app.terminal.widgets.keys import bind
from app.terminal.widgets.selecting import Selecting
from app.views.explorer.inspector.narration import (
    Labels,
    describe_verdict,
    explain_instruction,
    name_instruction,
    name_item,
)
from app.views.explorer.inspector.rules import Rules
from app.views.explorer.inspector.stepper import MAX_STEPS, ScriptStep, ScriptTrace, ScriptWord

KEYS: Final = {
    "debugger.line": "next",
    "debugger.line-back": "back",
    "debugger.opcode": "",
    "debugger.opcode-back": "",
    "debugger.out": "next script",
    "debugger.first": "first",
    "debugger.last": "last",
}
"""The debugger's commands that work here, and their words in the key line."""


class ScriptScreen(Selecting, Screen[None]):
    """Step through the scripts of one input, forward and back."""

    DEFAULT_CSS = """
    ScriptScreen #script-title { height: 4; padding: 0 1; }
    ScriptScreen Horizontal { height: 1fr; }
    ScriptScreen Horizontal Static {
        width: 1fr; height: 1fr; padding: 0 1; text-wrap: nowrap; text-overflow: ellipsis;
        border: round $line; border-title-color: $primary;
    }
    ScriptScreen #script-sentence { height: 4; padding: 0 1; }
    """
    BINDINGS = [
        *(binding for binding in get_bindings("debugger") if isinstance(binding, Binding) and binding.id in KEYS),
        bind("escape", "app.pop_screen", "script.close", "Leave the stepper"),
    ]

    def __init__(self, title: str, trace: ScriptTrace, labels: Labels, rules: Rules, verdict: str = "") -> None:
        super().__init__()
        self._rules = rules
        self._verdict = verdict or describe_verdict(trace)
        self._title = title
        self._trace = trace
        self._labels = labels
        self._steps = [step for step in trace.steps[:-1] if self._get_instruction(step)] + [trace.steps[-1]]
        """The states before each instruction, and the last state."""
        self._index = 0

    def _get_instruction(self, step: ScriptStep) -> ScriptWord | None:
        instructions = self._trace.phases[step.phase].instructions
        return instructions[step.position] if step.position < len(instructions) else None

    def compose(self) -> ComposeResult:
        """Yield the title, the scripts beside the stack, the sentence and the keys."""
        yield Static(id="script-title", markup=False)
        with Horizontal():
            yield Static(id="script-code", markup=False)
            yield Static(id="script-stack", markup=False)
        yield Static(id="script-sentence", markup=False)
        yield KeyHints()

    def on_mount(self) -> None:
        """Show the first step."""
        self.query_one("#script-code").border_title = "Scripts"
        self.query_one("#script-stack").border_title = "Stack, top first"
        keys = [(command, name_key(command), words) for command, words in KEYS.items() if words]
        hints = [Hint(command, ARROWS.get(key, key), words, key) for command, key, words in keys]
        self.query_one(KeyHints).show([*hints, Hint("script.close", "esc", "leave", "escape", is_pinned=True)])
        self._show()

    @on(KeyHints.HintChosen)
    def on_hint_chosen(self, message: KeyHints.HintChosen) -> None:
        """Press the hint's key."""
        self.app.simulate_key(message.key)

    def on_resize(self) -> None:
        """Keep the current instruction in view."""
        self._show()

    def action_move(self, kind: str, direction: int = 1) -> None:
        """Go to the next or previous opcode, to the next script, or to either end."""
        last = len(self._steps) - 1
        if kind == "end":
            self._index = last if direction > 0 else 0
        elif kind == "out":
            phase = self._steps[self._index].phase
            self._index = next((index for index, step in enumerate(self._steps) if step.phase > phase), last)
        else:
            self._index = max(0, min(last, self._index + direction))
        self._show()

    def _show(self) -> None:
        step = self._steps[self._index]
        title = Content.assemble(
            (clean(self._title, 60), "bold"),
            (f"   step {self._index + 1} of {len(self._steps)}\n", "$accent"),
            (f"On {self._rules.network.name}, under {self._rules.describe()}.\n", "$muted"),
            (self._trace.phases[step.phase].meaning, "$muted"),
        )
        self.query_one("#script-title", Static).update(title)
        self.query_one("#script-code", Static).update(self._build_listing(step))
        self.query_one("#script-stack", Static).update(self._build_stack(step))
        self.query_one("#script-sentence", Static).update(self._build_sentence(step))

    def _build_listing(self, step: ScriptStep) -> Content:
        rows: list[tuple[str, str]] = []
        current = 0
        for number, phase in enumerate(self._trace.phases):
            rows.append((f"── {phase.title}{'' if phase.instructions else ': empty'}", "$muted"))
            if number == step.phase:
                current = len(rows) + step.position
            for position, instruction in enumerate(phase.instructions[:MAX_STEPS]):
                text = clean(name_instruction(instruction, self._labels), 60)
                if (number, position) == (step.phase, step.position):
                    rows.append((f"▸ {text}", "bold reverse"))
                else:
                    rows.append((f"  {text}", "$muted" if (number, position) < (step.phase, step.position) else ""))
        height = max(1, self.size.height - 11)
        first = max(0, min(current - height // 2, len(rows) - height))
        return Content("\n").join(Content.styled(text, style) for text, style in rows[first : first + height])

    def _build_stack(self, step: ScriptStep) -> Content:
        before = self._steps[self._index - 1].stack if self._index else ()
        rows = []
        for depth, item in reversed(list(enumerate(step.stack))):
            is_new = before[: depth + 1] != step.stack[: depth + 1]
            rows.append(Content.styled(clean(name_item(item, self._labels), 60), "bold $accent" if is_new else ""))
        rows = rows or [Content.styled("empty", "$muted")]
        if step.alt_stack:
            rows.append(Content.styled("── alternative stack", "$muted"))
            rows += (Content(clean(name_item(item, self._labels), 60)) for item in reversed(step.alt_stack))
        return Content("\n").join(rows)

    def _build_sentence(self, step: ScriptStep) -> Content:
        lines = []
        if instruction := self._get_instruction(step):
            meaning = (
                "This is skipped because its branch isn't taken."
                if step.is_skipped
                else explain_instruction(instruction)
            )
            lines.append(
                Content.assemble((clean(name_instruction(instruction, self._labels), 40), "bold"), "  ", meaning)
            )
        if self._index == len(self._steps) - 1:
            cut = f" Only the first {MAX_STEPS} steps are shown." if len(self._trace.steps) >= MAX_STEPS else ""
            mark, style = ("✗", "bold $error") if self._trace.error else ("✓", "bold $success")
            lines.append(Content.styled(f"{mark} {clean(self._verdict, 200)}{cut}", style))
        return Content("\n").join(lines)
