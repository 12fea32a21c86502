"""The playgrounds: choose one, type, and see the result change with every key."""

from collections.abc import Callable, Sequence

import msgspec
from textual import events, on
from textual.app import ComposeResult
from textual.containers import Horizontal, VerticalScroll
from textual.content import Content
from textual.screen import Screen
from textual.widgets import Button, Input, Label, Static

from app.base.text import clean
from app.course.playgrounds.fields import OutputLine
from app.course.playgrounds.figures import build_output
from app.course.playgrounds.playground import PLAYGROUNDS, RULES, Box, Playground, act, get_typed
from app.course.playgrounds.task import Task
from app.course.view import RECORDED
from app.run.lesson_records import REPLY
from app.terminal.figures.layout import import_painter
from app.terminal.figures.view import FigureView
from app.terminal.shell.arrows import ARROW_BINDINGS, ArrowSteps
from app.terminal.shell.forms import Refused
from app.terminal.shell.program import Program
from app.terminal.widgets.buttons import ENTER, KeyButton
from app.terminal.widgets.keys import bind
from app.terminal.widgets.pens import get_style
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.selecting import Selecting

LABEL_CELLS = 11
PUZZLE = "puzzle"
"""Key under which the typed texts name the step that they are for."""


class PlaygroundScreen(ArrowSteps, Selecting, Screen[None]):
    """Small experiments: type something above, and see the result below."""

    DEFAULT_CSS = """
    PlaygroundScreen #play-tabs { height: 1; padding: 0 1; }
    PlaygroundScreen #play-tabs Button.-chosen { text-style: bold reverse; }
    PlaygroundScreen #play-lead { height: auto; padding: 1 1 0 1; color: $muted; }
    PlaygroundScreen .play-row { height: 1; padding: 0 1; }
    PlaygroundScreen .play-row Label { width: 12; color: $muted; }
    PlaygroundScreen .play-row Input { width: 1fr; height: 1; border: none; padding: 0 1; background: $panel; }
    PlaygroundScreen .play-row Input.-given { background: transparent; }
    PlaygroundScreen #play-boxes { height: auto; padding: 1 0 0 0; }
    PlaygroundScreen #play-buttons { height: auto; padding: 0 1; }
    PlaygroundScreen #play-buttons Button { margin: 1 1 0 0; }
    PlaygroundScreen #play-verdict { height: auto; padding: 1 1 0 1; color: $error; text-style: bold; }
    PlaygroundScreen #play-answer { height: auto; padding: 1 1 0 1; }
    PlaygroundScreen FigureView { margin: 1 1 0 1; max-height: 20; }
    PlaygroundScreen #play-hint { dock: bottom; height: 1; padding: 0 1; color: $muted; }
    """
    BINDINGS = [
        bind("escape", "close", "play.close", "Leave the playground", show=True),
        bind("f2,ctrl+right", "turn(1)", "play.next", "The next playground", show=True),
        bind("f3,ctrl+left", "turn(-1)", "play.previous", "The previous playground"),
        bind("ctrl+g,ctrl+n", "button(0)", "play.button", "The first button", show=True),
        *ARROW_BINDINGS,
    ]

    app: Program

    def __init__(self, get_task: Callable[[], Task] = Task) -> None:
        super().__init__()
        self._has_excess = False
        self._get_task = get_task
        self._index = 0

    @property
    def _is_puzzle(self) -> bool:
        """Whether the fields of the selected playground are the answer to a lesson's step."""
        return self._wanted.is_puzzle and PLAYGROUNDS[self._index].key == self._wanted.page

    @property
    def _playground(self) -> Playground:
        """The selected playground, with a field for the answer if a lesson asks about it."""
        playground = PLAYGROUNDS[self._index]
        if playground.key != self._wanted.page:
            return playground
        if self._is_puzzle:
            return msgspec.structs.replace(playground, buttons=(*playground.buttons, ("check", "Check")))
        boxes = (*playground.boxes, Box(REPLY, "your answer", ""))
        buttons = tuple(
            button for button in playground.buttons if button[0] != "roll-long"
        )  # lessons ask about 128 bits
        return msgspec.structs.replace(playground, boxes=boxes, buttons=buttons)

    def compose(self) -> ComposeResult:
        """Yield tabs, input fields, buttons, output and figure."""
        with Horizontal(id="play-tabs"):
            for index, playground in enumerate(PLAYGROUNDS):
                yield KeyButton(playground.tab, id=f"play-tab-{index}")
        with VerticalScroll(can_focus=False):
            yield Static(id="play-lead", markup=False)
            yield VerticalScroll(id="play-boxes", can_focus=False)
            yield Horizontal(id="play-buttons")
            yield Static(id="play-verdict", markup=False)
            yield Static(id="play-answer", markup=False)
            yield FigureView(has_foot=False)
        yield Static(id="play-hint", markup=False)

    async def on_mount(self) -> None:
        """Open the playground that a lesson asks about, or else the first one."""
        self._wanted = self._get_task()
        typed = get_typed(self.app.world)
        step = str(self._wanted.step)
        if self._wanted.is_puzzle and typed.get(PUZZLE) != step:  # else the learner is back from a hint
            typed[PUZZLE] = step
            typed.update({f"{self._wanted.page}-{key}": value for key, value in self._wanted.boxes.items()})
        elif self._wanted.page == "keys" and not self._wanted.is_puzzle:
            typed["keys-entropy"] = self._wanted.thrown or typed.get("keys-entropy", "")
        await self._open(
            next(
                (index for index, playground in enumerate(PLAYGROUNDS) if playground.key == self._wanted.page),
                self._index,
            )
        )

    async def _open(self, index: int) -> None:
        self._index = index
        playground = self._playground
        for number, other in enumerate(PLAYGROUNDS):
            tab = self.query_one(f"#play-tab-{number}")
            tab.set_class(number == index, "-chosen")
            tab.display = not other.is_exercise or other.key in (playground.key, self._wanted.page)
        boxes = self.query_one("#play-boxes")
        buttons = self.query_one("#play-buttons")
        await boxes.remove_children()
        await buttons.remove_children()
        typed = get_typed(self.app.world)
        for box in playground.boxes:
            value = typed.get(f"{playground.key}-{box.key}", box.value)
            field = PlainInput(value, id=f"play-box-{box.key}", max_length=400, is_in_form=True, compact=True)
            field.can_focus = not (self._is_puzzle and box.key in self._wanted.given)
            field.set_class(not field.can_focus, "-given")
            await boxes.mount(Horizontal(Label(box.label, markup=False), field, classes="play-row"))
        for action, words in playground.buttons:
            await buttons.mount(KeyButton(words, ENTER if action == "check" else "", id=f"play-do-{action}"))
        press = [f"ctrl+g {words}" for _, words in playground.buttons[:1]]
        hint = " · ".join(("enter next field", "f2 next playground", *press, "esc back"))
        if self._is_puzzle:
            hint = " · ".join(("tab next field", "enter check", *press[: len(playground.buttons) - 1], "esc back"))
        self.query_one("#play-hint", Static).update(hint)
        self._show_verdict("")
        self._compute()
        self._begin()

    def _begin(self) -> None:
        """Say what to do or notice, and focus the first field."""
        playground = self._playground
        lead = self._wanted.text if playground.key == self._wanted.page else f"{playground.title}. {playground.lead}"
        content = Content.styled(lead, "$foreground" if self._is_puzzle else "")
        if self._wanted.hint and playground.key == self._wanted.page:
            content += Content.styled(f"\nHint: {self._wanted.hint}", "$warning")
        self.query_one("#play-lead", Static).update(content)
        self._focus_first_field()

    def _focus_first_field(self) -> None:
        self.query(Input).exclude(".-given").focus()

    def _get_values(self) -> dict[str, str]:
        boxes = self._playground.boxes
        typed = {box.key: self.query_one(f"#play-box-{box.key}", Input).value for box in boxes}
        kept = {f"{self._playground.key}-{key}": value for key, value in typed.items() if key != REPLY}
        get_typed(self.app.world).update(kept)
        return typed | {RULES: self._wanted.rules}

    def _check_lengths(self) -> bool:
        """Return whether all texts fit their fields, and say so if one doesn't."""
        excess = next(filter(None, (field.excess for field in self.query(PlainInput))), "")
        if excess or self._has_excess:
            self._show_verdict(excess and f"✗ {excess}")
        self._has_excess = bool(excess)
        return not excess

    def _compute(self) -> None:
        lines, figures = build_output(self._playground, self._get_values()) if self._check_lengths() else ([], [])
        answer = self.query_one("#play-answer", Static)
        answer.update(build_answer(lines))
        answer.display = bool(lines)
        view = self.query_one(FigureView)
        view.display = bool(figures)
        for figure in figures:
            view.styles.min_height = import_painter(figure).count_rows(figure, self.app.size.width - 2)
        view.can_focus = any(figure.controls for figure in figures)
        view.show(figures)

    # User input ------------------------------------------------------------------------------------------------------

    @on(Input.Changed)
    def on_text_changed(self, message: Input.Changed) -> None:
        """Update the output, except for fields that were removed with their playground."""
        if message.input.is_mounted and all(self.query(f"#play-box-{box.key}") for box in self._playground.boxes):
            self._compute()

    @on(Input.Submitted)
    def on_enter(self, message: Input.Submitted) -> None:
        """Go to the next field. In the last one, answer a lesson's question, then show its next one or return to it."""
        if self._is_puzzle:
            self._check()
            return
        if message.input.id != "play-box-reply":
            self.focus_next()
            return
        if not self._check_lengths():
            return
        self.app.clear_notifications()
        try:
            self._wanted.submit(self._get_values())
        except Refused as problem:
            self.app.show_notice(str(problem), "warning")
            message.input.select_all()
            return
        self.app.show_notice(RECORDED if self._wanted.is_sealed else f"{message.value} is right.")
        asked = self._wanted.page
        self._wanted = self._get_task()
        if asked == self._wanted.page:
            message.input.clear()
            self._begin()
        else:
            self.action_close()

    @on(Button.Pressed)
    async def on_pressed(self, message: Button.Pressed) -> None:
        """Select a tab, or press a button of the playground."""
        kind, _, key = (message.button.id or "").removeprefix("play-").partition("-")
        if kind == "tab":
            await self._open(int(key))
        else:
            self._act(key)

    def _check(self) -> None:
        """Submit the fields as the answer to a puzzle, and return to the lesson if they solve it."""
        if not self._check_lengths():
            return
        try:
            self._wanted.submit(self._get_values())
        except Refused as problem:
            self._show_verdict(f"✗ {problem}")
        else:
            self.action_close()

    def _show_verdict(self, text: str) -> None:
        verdict = self.query_one("#play-verdict", Static)
        verdict.update(text)
        verdict.display = bool(text)

    def _act(self, key: str) -> None:
        if not self._check_lengths():
            return
        if key == "check":
            self._check()
            return
        if self._is_puzzle:  # so that enter checks, instead of pressing the button again
            self._focus_first_field()
        values = self._get_values()
        changes = act(self._playground.key, key, values, self._wanted.roll)
        if changes.get("entropy") == values.get("entropy", ""):
            self.app.show_notice("In a lesson, the dice rolls are always the same so that your answer can be checked.")
        for box, value in changes.items():
            self.query_one(f"#play-box-{box}", Input).value = value

    def on_key(self, event: events.Key) -> None:
        """Take digits typed on a button for the answer, or ignore them. They must not open a view."""
        if event.key.isdigit():
            event.stop()
            for field in self.query("#play-box-reply"):
                self.set_focus(field)
                field.post_message(events.Key(event.key, event.character))

    def action_button(self, index: int) -> None:
        """Press a button of the playground."""
        if index < len(self._playground.buttons):
            self._act(self._playground.buttons[index][0])

    async def action_turn(self, step: int) -> None:
        """Open another playground."""
        tabs = [number for number in range(len(PLAYGROUNDS)) if self.query_one(f"#play-tab-{number}").display]
        await self._open(tabs[(tabs.index(self._index) + step) % len(tabs)])

    @on(FigureView.Touched)
    def on_part_picked(self, message: FigureView.Touched) -> None:
        """Fill in the fields that a part of the figure stands for."""
        control = self.query_one(FigureView).control
        entries = control.apply(message.value) if control else {}
        for box, value in entries.items():
            self.query_one(f"#play-box-{box}", Input).value = value

    def action_close(self) -> None:
        """Return to the previous screen."""
        self.app.pop_screen()
        self.app.show()


def build_answer(lines: Sequence[OutputLine]) -> Content:
    """Return the lines of output, each in the colour of its tone."""
    return Content("\n").join(
        Content.assemble((line.label.ljust(LABEL_CELLS), "$muted"), (clean(line.text, 200), get_style(line.tone)))
        for line in lines
    )
