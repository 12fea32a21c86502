"""A contract's functions, with a typed form for the selected one.

The form only posts requests: to call a view function, dry-run a transaction, or send it. Its subclass handles them.
"""

from collections import Counter
from collections.abc import Sequence
from itertools import pairwise
from operator import is_
from typing import Any, NamedTuple

from textual import events, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical, VerticalScroll
from textual.content import Content
from textual.message import Message
from textual.widget import Widget
from textual.widgets import Button, Input, Label, OptionList, Static
from textual.widgets.option_list import Option

from app.base.commands import name_key
from app.base.models import Tone
from app.base.text import clean
from app.run.contracts.call_units import EXAMPLES
from app.run.contracts.quantities import Quantity
from app.run.contracts.values import get_placeholder, is_quoted, iter_fields, name_type
from app.terminal.shell.arrows import ARROW_BINDINGS, ArrowSteps
from app.terminal.widgets.buttons import KeyButton
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.run_memory import OfRun
from chain.contracts.abi import Function, Parameter
from chain.contracts.abi_types import AbiType, Array

DEPLOY = "deploy"
"""Label of the constructor in the list."""
_VALUE_ID = "form-value"
EMPTY = (
    "This contract's interface is unknown. "
    f"Press {name_key('contracts.load')} to open its compiled artifact (ABI and bytecode)."
)


class CallRequest(NamedTuple):
    """The form's input."""

    function: Function
    texts: tuple[str, ...]
    """One per field: see ``list_fields``."""
    value: str
    """Coins to send, as typed."""
    when: str
    """The later time at which to try it, as typed."""


class Answer(Static):
    """The outcome of a call. It scrolls into view, since the fields can push it off a small screen."""

    shows_end = False
    """Whether its end matters more than its beginning, if it is taller than the panel."""

    def on_resize(self) -> None:
        """Scroll again, since a new text may get its height only after the first attempt."""
        self.reveal()

    def reveal(self) -> None:
        """Scroll to the text, if there is one."""
        if str(self.content):
            scroll = self.query_ancestor(VerticalScroll).scroll_end if self.shows_end else self.scroll_visible
            self.call_after_refresh(scroll, animate=False)


class ContractForm(ArrowSteps, Vertical):
    """The functions of a contract: fill one in, try it, then send it."""

    DEFAULT_CSS = """
    ContractForm { layout: horizontal; }
    ContractForm OptionList, ContractForm OptionList:focus {
        width: 28%; max-width: 26; height: 1fr; border: none; padding: 0; background: transparent; text-wrap: nowrap;
        text-overflow: ellipsis;
    }
    ContractForm VerticalScroll { width: 1fr; height: 1fr; padding: 0 1; }
    ContractForm #form-args { height: auto; }
    ContractForm #form-args Horizontal { height: 1; margin-bottom: 1; }
    ContractForm #form-args Horizontal.-counted { margin-bottom: 0; }
    ContractForm #form-args .counts { height: auto; padding-left: 2; color: $muted; }
    ContractForm #form-args .quoted { display: none; height: auto; padding-left: 2; color: $warning; }
    ContractForm #form-args Label {
        width: 24; max-width: 60%; padding-right: 1; color: $muted; text-wrap: nowrap; text-overflow: ellipsis;
    }
    ContractForm Input { width: 1fr; height: 1; border: none; padding: 0 1; background: $panel; }
    ContractForm #form-caller { height: 1; margin-bottom: 1; }
    ContractForm #form-caller Label { margin-right: 1; color: $muted; }
    ContractForm #form-from { max-width: 24; margin-right: 2; text-overflow: ellipsis; }
    ContractForm #form-buttons { height: 1; margin-bottom: 1; }
    ContractForm Button { margin-right: 1; }
    ContractForm Button.names { margin: 0; }
    ContractForm #form-title { text-style: bold; height: auto; margin-bottom: 1; }
    ContractForm #form-warning { display: none; height: auto; color: $warning; }
    ContractForm #form-answer { height: auto; }
    ContractForm #form-answer.-good { color: $success; }
    ContractForm #form-answer.-bad { color: $error; }
    ContractForm.-empty OptionList, ContractForm.-empty #form-caller,
    ContractForm.-empty #form-buttons { display: none; }
    """
    BINDINGS = [
        bind("escape", "leave", "form.leave", "Go back to the list and keep your input"),
        *ARROW_BINDINGS,
    ]
    _about: OfRun[tuple[object, ...]] = ()
    """Holds the subject of the answer, once there is one."""

    class Left(Message):
        """The user left the form."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.functions: tuple[Function, ...] = ()
        self._chosen: Function | None = None
        self._typed: dict[Function, tuple[str, ...]] = {}

    def compose(self) -> ComposeResult:
        yield OptionList()
        with VerticalScroll(can_focus=False):
            yield Static(id="form-title", markup=False)
            yield Static(id="form-warning", markup=False)
            yield Vertical(id="form-args")
            with Horizontal(id="form-caller"):
                yield Label("from")
                yield KeyButton(id="form-from")
                yield Label("when")
                yield PlainInput(placeholder="now, or try in 3 days", id="form-when", compact=True)
            with Horizontal(id="form-buttons"):
                yield KeyButton("Ask", id="form-ask")
                yield KeyButton("Try", id="form-try")
                yield KeyButton("Sign and send …", id="form-send", variant="primary")
                yield KeyButton("Step through", id="form-debug")
            yield Answer(id="form-answer", markup=False)

    def show(self, functions: tuple[Function, ...], subject: object = None) -> None:
        """Show a contract's functions. The input is kept if they are the same as before; the answer is not."""
        is_other_subject = (subject,) != self._about
        if is_other_subject:
            self._about = (subject,)
            self.answer("")
        if len(functions) == len(self.functions) and all(map(is_, functions, self.functions, strict=True)):
            if is_other_subject:
                self._renew_hints()
            return
        self._keep()
        self.functions = functions
        self._chosen = None
        names = Counter(function.name for function in functions)
        options = self.query_one(OptionList)
        options.clear_options()
        options.add_options(
            [Option(_name_function(function, names[function.name] > 1), str(n)) for n, function in enumerate(functions)]
        )
        self.set_class(not functions, "-empty")
        if functions:
            options.highlighted = 0
        else:
            self.query_one("#form-title", Static).update(EMPTY)
            self.query_one("#form-args", Vertical).remove_children()

    @on(OptionList.OptionHighlighted)
    async def on_function_chosen(self, event: OptionList.OptionHighlighted) -> None:
        if event.option_index < len(self.functions):  # the event may be about the previous contract
            await self._choose(self.functions[event.option_index])

    @property
    def chosen_index(self) -> int:
        """The position of the selected function in the list."""
        return self.query_one(OptionList).highlighted or 0

    @chosen_index.setter
    def chosen_index(self, index: int) -> None:
        self.query_one(OptionList).highlighted = index

    def enter(self) -> None:
        """Focus the list of functions, or the fields if there is only one function."""
        self.query_one(OptionList).focus()
        if len(self.functions) == 1:
            self.call_later(self.on_function_opened)  # in turn with the event that fills the form

    @on(OptionList.OptionSelected)
    async def on_function_opened(self) -> None:
        """Focus the first field, which may still be missing."""
        await self._choose(self.functions[self.chosen_index])
        next(widget for widget in self.query("#form-args Input, #form-buttons Button") if widget.display).focus()

    async def _choose(self, function: Function) -> None:
        if function is self._chosen:
            return
        self._keep()
        self._chosen = function
        typed = self._typed.get(function, ())
        fields = list_fields(function)
        rows = list[Widget]()
        for index, (parameter, hint) in enumerate(zip(fields, self._list_hints(function), strict=True)):
            quantity = self.find_quantity(function, index)
            row = _build_row(
                parameter.name or f"argument {index + 1}",
                name_type(parameter.type),
                hint,
                typed[index] if index < len(typed) else "",
                has_list=takes_address(parameter.type),
            )
            rows.append(row)
            if quantity is not None:
                row.add_class("-counted")
                rows.append(Static(f"counts {quantity.meaning}", classes="counts", markup=False))
            elif str(parameter.type) == "string":
                verb = "count" if function.reads_only else "will be stored"
                rows.append(Static(f"The quotation marks {verb} as part of the text.", classes="quoted"))
        if function.mutability == "payable":
            value = typed[-1] if len(typed) > len(fields) else ""
            rows.append(
                _build_row(
                    name="coins to send",
                    kind="value",
                    placeholder=self.get_value_hint(),
                    value=value,
                    field_id=_VALUE_ID,
                )
            )
        container = self.query_one("#form-args", Vertical)
        await container.remove_children()
        await container.mount(*rows)
        self._show_quotation_hints()
        self.query_one("#form-title", Static).update(describe_function(function))
        self.query_one("#form-ask").display = function.reads_only
        self.query_one("#form-try").display = self.query_one("#form-send").display = not function.reads_only
        self.answer("")
        self.show_hindrance()

    def _list_hints(self, function: Function) -> list[str]:
        """Return the placeholders for a function's arguments."""
        hints = []
        for index, parameter in enumerate(list_fields(function)):
            quantity = self.find_quantity(function, index)
            hints.append(self.get_hint(parameter) if quantity is None else EXAMPLES[quantity.measure])
        return hints

    def _renew_hints(self) -> None:
        """Contracts with the same functions share the fields, but a hint may name one token's symbol."""
        if self._chosen is not None:
            for field, hint in zip(self._get_inputs(), self._list_hints(self._chosen), strict=False):
                field.placeholder = hint

    @on(Input.Changed)
    def _show_quotation_hints(self) -> None:
        """Warn below each string that is typed in quotation marks, as other tools require."""
        for row, below in pairwise(self.query_one("#form-args").children):
            if below.has_class("quoted"):
                field = next(iter(row.query(Input)), None)  # a row that is being replaced has none
                below.display = field is not None and is_quoted(field.value)
                row.set_class(below.display, "-counted")
                if below.display and row.has_focus_within:
                    self.call_after_refresh(below.scroll_visible, animate=False)

    def on_descendant_focus(self, event: events.DescendantFocus) -> None:
        """Keep in view what the focused field counts, which is on the line below it."""
        for row, below in pairwise(self.query_one("#form-args").children):
            if row is event.widget.parent and below.has_class("counts"):
                self.call_after_refresh(below.scroll_visible, animate=False)

    def find_hindrance(self) -> str:
        """Return why the selected function can't be sent, whatever is typed."""
        return ""

    def find_quantity(self, function: Function, position: int) -> Quantity | None:
        """Return what the number in a field counts, if that is known."""
        return None

    def get_hint(self, parameter: Parameter) -> str:
        """Return the placeholder for an argument."""
        return get_placeholder(parameter.type, parameter.name)

    def get_value_hint(self) -> str:
        """Return the placeholder for the coins to send."""
        return "0"

    def _keep(self) -> None:
        if self._chosen is not None:
            self._typed[self._chosen] = tuple(field.value for field in self._get_inputs())

    def _get_inputs(self) -> list[Input]:
        return list(self.query("#form-args Input").results(Input))

    def answer(self, text: str, tone: Tone = "text", warnings: Sequence[str] = ()) -> None:
        box = self.query_one(Answer)
        lines = [Content.styled(f"▲ {clean(warning, 400)}", "$warning") for warning in warnings]
        lines += [Content(clean(line, 400)) for line in text.splitlines()]
        box.update(Content("\n").join(lines))
        box.set_class(tone == "good", "-good")
        box.set_class(tone == "bad", "-bad")
        self.query_one("#form-debug").display = False
        box.shows_end = False
        box.reveal()
        fields = self._get_inputs()
        is_blank = bool(fields) and not any(field.value for field in fields)
        if text and tone == "bad" and is_blank and self.query_one("#form-buttons").has_focus_within:
            fields[0].focus()  # or what the user types next would be taken for shortcuts

    def scroll_to_advice(self) -> None:
        """Show the end of an answer that is taller than the panel."""
        box = self.query_one(Answer)
        box.shows_end = True
        box.reveal()

    def show_hindrance(self) -> None:
        """Say above the fields why filling them in would be in vain."""
        text = self.find_hindrance() if self.functions else ""
        line = self.query_one("#form-warning", Static)
        line.display = bool(text)
        if text != str(line.content):
            line.update(text)

    def show_sender(self, name: str) -> None:
        """Show who calls. An answer holds only for the account that got it."""
        button = self.query_one("#form-from", KeyButton)
        title = f"{clean(name, 18)} ▾"
        if button.title != title:
            button.relabel(title)
            self.answer("")

    def forget_refusal(self) -> None:
        """Clear the answer if it is a refusal."""
        if self.query_one("#form-answer").has_class("-bad"):
            self.answer("")

    def get_request(self) -> CallRequest | None:
        """Return the form's input, or None if no function is selected."""
        if self._chosen is None:
            return None
        fields = self._get_inputs()
        value = next((field.value for field in fields if field.id == _VALUE_ID), "")
        texts = tuple(field.value for field in fields if field.id != _VALUE_ID)
        return CallRequest(self._chosen, texts, value, self.query_one("#form-when", Input).value)

    def act(self, way: str) -> None:
        """Do what a button says: ``from``, ``ask``, ``try``, ``send`` or ``debug``."""
        raise NotImplementedError

    @on(Button.Pressed)
    def on_pressed(self, event: Button.Pressed) -> None:
        if event.button.has_class("names"):
            self._offer_names(next(field for field in self._get_inputs() if field.parent is event.button.parent))
        else:
            self.act(str(event.button.id).removeprefix("form-"))

    def opens_list(self, field: Input) -> bool:
        return field.parent is not None and bool(field.parent.query(".names"))

    def on_key(self, event: events.Key) -> None:
        field = self.screen.focused
        if event.key == "down" and isinstance(field, Input) and self.opens_list(field):
            event.stop()
            self._offer_names(field)

    def _offer_names(self, field: Input) -> None:
        if self._chosen is not None:
            kind = list_fields(self._chosen)[self._get_inputs().index(field)].type
            self.pick_address(field, is_list=isinstance(kind, Array))

    def pick_address(self, field: Input, *, is_list: bool) -> None:
        """Offer the known names for a field."""
        raise NotImplementedError

    @on(Input.Submitted)
    def on_submitted(self, event: Input.Submitted) -> None:
        """Go to the next field or, from the last one, call or dry-run the function."""
        fields = self._get_inputs()
        if event.input in fields[:-1]:
            fields[fields.index(event.input) + 1].focus()
        elif self._chosen is not None:
            self.act("ask" if self._chosen.reads_only else "try")

    def action_leave(self) -> None:
        """Go from a field to the list, or from the list out of the form."""
        options = self.query_one(OptionList)
        if options.has_focus:
            self.post_message(self.Left())
        else:
            options.focus()


def list_fields(function: Function) -> list[Parameter]:
    """Return a function's parameters, with the members of a struct in its place."""
    return [Parameter(*field) for parameter in function.inputs for field in iter_fields(parameter.name, parameter.type)]


def _name_function(function: Function, is_overloaded: bool = False) -> Content:
    mark = "○" if function.reads_only else "●"
    name = function.signature if is_overloaded else function.name
    return Content(f"{mark} {clean(name or DEPLOY, 60)}")


def describe_function(function: Function) -> str:
    """Return a function's heading: parameters, return types and whether it costs gas."""
    inputs = ", ".join(f"{parameter.name} {name_type(parameter.type)}".strip() for parameter in function.inputs)
    outputs = ", ".join(name_type(output.type) for output in function.outputs)
    cost = "free to call" if function.reads_only else "a transaction, which costs gas"
    return clean(f"{function.name or DEPLOY}({inputs})" + (f" → {outputs}" if outputs else "") + f"   {cost}", 300)


def takes_address(kind: AbiType) -> bool:
    """Return whether a field takes an address, or a list of them."""
    return str(kind.item if isinstance(kind, Array) else kind) == "address"


def _build_row(
    name: str, kind: str, placeholder: str, value: str, field_id: str | None = None, *, has_list: bool = False
) -> Horizontal:
    label = Label(Content(clean(f"{name}  {kind}", 60)))
    field = PlainInput(value, placeholder=placeholder, id=field_id, compact=True)
    if not has_list:
        return Horizontal(label, field)
    button = KeyButton("▾", classes="names", tooltip="Select a contract or an account (down)")
    button.can_focus = False  # ↓ does the same
    return Horizontal(label, field, button)
