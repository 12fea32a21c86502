"""The list of a setup's nodes and planned events, and the forms that edit one of them."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, NamedTuple

from rich.cells import cell_len
from textual import on
from textual.content import Content
from textual.widgets import Input

from app.base.formatting import plural, to_sentence
from app.base.models import Choice
from app.base.text import clean, fit
from app.run.commands.caveats import describe_network
from app.run.differences import read_setup
from app.run.futures.what_if import describe_idle_value, find_obstacle
from app.run.setups.nodes import NodeEditor, NodeRow
from app.run.setups.plan import EXAMPLES, Planned, plan_line, remove_event, write_line
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Refused, Values
from app.terminal.timeline.parameter_form import ParameterField, ParameterForm
from app.terminal.timeline.switching import check_own, find_selected_payment, replay_with
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.buttons import ENTER
from chain.errors import ChainroomError, InvalidScenario
from chain.scenario import Scenario
from chain.simulation.commands import FAULTS

RENUMBERED: Final = "Removing any but the last nodes renumbers the others, so it needs a new run."
_NODE: Final = "node"
_EVENT: Final = "event"
_ADD_EVENT: Final = "add"
_FIELDS: Final = {
    "name": ("name", "a word, such as Mallory", "One word of up to 12 letters. Links, faults and every screen use it."),
    "place": ("place", "", "Type to search. Only the region affects latency, so London and Athens are equally far."),
    "share": (
        "share",
        "a percentage, or empty",
        "Its percentage of all hash rate and stake, such as 40. The others divide the rest.",
    ),
    "links": ("links", "no links", "The nodes that it is linked to, by name or as n05, with commas between them."),
    "joins": ("joins", "at the start", "When it is switched on and catches up, such as 2m."),
    "person": ("person here", "", "The simulated person who pays through this node. The plan uses this name."),
}
"""The label, the hint and the help of each of a node's fields."""


class Draft(NamedTuple):
    """A scenario that is being edited."""

    scenario: Scenario
    is_renumbered: bool = False
    """Whether a node of the open run has another number in it, so that the run's commands no longer fit."""


def build_node_form(editor: NodeEditor, node: int, title: str, button: str, take: Callable[[Scenario], object]) -> Form:
    """Return the form for a node. ``take`` gets the changed scenario."""

    def check(key: str, values: Values) -> None:
        _explain_plainly(partial(editor.edit, node, {key: values[key]}))

    def act(values: Values) -> object:
        return take(_explain_plainly(partial(editor.edit, node, values)))

    rows = []
    for key, value in editor.read_values(node).items():
        label, hint, about = _FIELDS[key]
        choices = editor.list_locations(node) if key == "place" else ()
        options = {"hint": hint, "choices": choices, "check": partial(check, key), "is_optional": True}
        rows.append(ParameterField(key, label, value, about, **options))
    return ParameterForm(title, "", rows, button=button, act=act, width=72)


def _name_form(editor: NodeEditor, node: int) -> str:
    return f"Edit {clean(editor.names.get(node))}"


def _explain_plainly[T](change: Callable[[], T]) -> T:
    """Make a change. Its mistake is raised without the keys of a file, which a form doesn't have."""
    try:
        return change()
    except InvalidScenario as error:
        mistake = error.list_mistakes()[0]
        is_sentence = mistake.reason[:1].isupper()
        text = mistake.reason if is_sentence else mistake._replace(key=mistake.key.rpartition(".")[2]).describe()
        raise Refused(to_sentence(text)) from error


class NodeDialog(Dialog):
    """Change a node's name, place, share and links."""

    def on_descendant_focus(self) -> None:
        """Show the field's help."""
        assert isinstance(self.form, ParameterForm)
        self.form.explain_focus()


async def ask_node_change(app: WalletProgram, node: int) -> None:
    """Edit a node of the open run, and replay the run with the change."""
    check_own(app)
    run = app.run_shown.simulation
    before = read_setup(run)
    selected = find_selected_payment(app)

    def take(scenario: Scenario) -> Scenario:
        if problem := find_obstacle(run, scenario, run.seed) or describe_idle_value(before, scenario, ()):
            raise Refused(problem)
        return scenario

    editor = NodeEditor(before, run.seed)
    form = build_node_form(editor, node, _name_form(editor, node), "Replay with this", take)
    scenario = await app.push_screen_wait(NodeDialog(form))
    if scenario is not None and scenario != before:
        await replay_with(app, scenario, selected)


class LineDialog(Dialog):
    """Plan a payment or a fault."""

    def __init__(self, editor: NodeEditor, position: int | None) -> None:
        scenario = editor.scenario
        self._scenario = scenario
        self._replaced = position
        examples = "\n".join(f"  {example}" for example in EXAMPLES).format(clean(editor.names.get(0)))
        lead = f"Write a time, and what happens then:\n{examples}\nThe faults are {', '.join(FAULTS)}."
        line = "" if position is None else write_line(scenario, scenario.event[position])
        field = Field("line", "", line, "a time, and a payment or a fault")
        super().__init__(Form("Plan an event", lead, [field], button="OK", act=self._plan, width=72))

    def _plan(self, values: Values) -> Planned:
        return _explain_plainly(partial(plan_line, self._scenario, values["line"], self._replaced))

    @on(Input.Changed)
    def on_typed(self) -> None:
        """Say who is new, since a mistyped name would be so too."""
        self.form.show_message("")
        with suppress(ChainroomError):  # it is shown on enter, when the line is complete
            self.form.show_message(self._plan(self.form.read()).news, is_good=True)


class PlanDialog(ChoiceDialog):
    """Name, place and link the nodes, and plan payments and faults.

    It edits ``draft``, and returns the key of the chosen one of the ``ways`` on, each a title and a key.
    """

    DEFAULT_CSS = "PlanDialog Form { height: 100%; max-height: 32; }"

    def __init__(self, draft: Draft, seed: int, ways: Sequence[tuple[str, str]], kept: int) -> None:
        """The first ``kept`` nodes are those of the open run."""
        self.draft = draft
        self._seed = seed
        self._kept = kept
        self._editor = NodeEditor(draft.scenario, seed)
        buttons = [
            FormButton("Add a node", self._add_node, "f4", compact=True),
            FormButton("Add to the plan", lambda _: self._edit_event(None), "f5", compact=True),
            FormButton("Remove", self._remove, "f8", compact=True),
            FormButton("Edit", lambda _: self.choose(self._get_key()), ENTER, compact=True),
            *(FormButton(title, partial(_get_way, key), key, compact=True, variant="primary") for title, key in ways),
        ]
        super().__init__("Nodes and plan", self._list_lines(), others=buttons)

    def on_mount(self) -> None:
        """Warn of what the setup already has."""
        self.call_after_refresh(self._show_draft, self.draft, f"{_NODE}/0")

    def _list_lines(self) -> list[Choice]:
        scenario = self.draft.scenario
        rows = self._editor.list_rows()
        widths = [max(map(cell_len, column)) for column in zip(*rows, strict=True)]
        lines = [_build_node_line(node, row, widths) for node, row in enumerate(rows)]
        if unlisted := self._editor.count - len(rows):
            lines.append(Choice("", f"and {plural(unlisted, 'more node')}, which only a scenario file can change"))
        lines.append(Choice("", "Plan"))
        for position, event in enumerate(scenario.event):
            lines.append(Choice(f"{_EVENT}/{position}", clean(write_line(scenario, event))))
        return [*lines, Choice(_ADD_EVENT, "", "Add a payment or a fault…")]

    def describe(self, choice: Choice) -> str:
        """Return a line in full."""
        return choice.title + choice.note

    def build_line(self, choice: Choice, title_cells: int) -> Content:
        """Return a line whose title is as wide as it needs."""
        if not choice.key:
            return super().build_line(choice, title_cells)
        return Content.assemble(choice.title, (choice.note, "dim"))

    def _show_draft(self, draft: Draft, key: str, news: str = "") -> None:
        self.draft = draft
        self._editor = NodeEditor(draft.scenario, self._seed)
        self._list.styles.height = "1fr"  # the buttons stay where they are while it grows
        self.show_choices(self._list_lines(), key)
        self.call_after_refresh(self._list.scroll_to_highlight)
        warning = describe_network(draft.scenario, self._seed)
        self.form.show_message(f"{news} {warning}".strip(), is_good=not warning)

    def _show_scenario(self, scenario: Scenario, key: str, news: str = "") -> None:
        self._show_draft(self.draft._replace(scenario=scenario), key, news)

    def choose(self, key: str) -> None:
        """Edit a line."""
        kind, _, number = key.partition("/")
        if kind == _NODE:
            self._edit_node(self._editor, int(number), _name_form(self._editor, int(number)))
        elif kind:
            self._edit_event(int(number) if number else None)

    def _add_node(self, _: Values) -> None:
        self._edit_node(NodeEditor(self._editor.add(), self._seed), self._editor.count, "Add a node")

    def _edit_node(self, editor: NodeEditor, node: int, title: str) -> None:
        def show(scenario: Scenario | None) -> None:
            if scenario is not None:
                self._show_scenario(scenario, f"{_NODE}/{node}")

        self.app.push_screen(NodeDialog(build_node_form(editor, node, title, "OK", lambda scenario: scenario)), show)

    def _edit_event(self, position: int | None) -> None:
        def show(planned: Planned | None) -> None:
            if planned is not None:
                self._show_scenario(planned.scenario, f"{_EVENT}/{planned.position}", planned.news)

        self.app.push_screen(LineDialog(self._editor, position), show)

    def _remove(self, _: Values) -> None:
        kind, _separator, number = self._get_key().partition("/")
        scenario = self.draft.scenario
        if kind == _EVENT:
            line = write_line(scenario, scenario.event[int(number)])
            self._show_scenario(remove_event(scenario, int(number)), _ADD_EVENT, f"Removed “{line}”.")
        elif kind == _NODE:
            self._remove_node(int(number))
        else:
            raise Refused("Select a node or an event first.")

    def _remove_node(self, node: int) -> None:
        scenario = _explain_plainly(partial(self._editor.remove, node))
        last = scenario.network.nodes
        is_renumbered = node < min(last, self._kept)
        news = f"Removed {self._editor.names.get(node)}. {RENUMBERED if is_renumbered else ''}"
        draft = Draft(scenario, self.draft.is_renumbered or is_renumbered)
        self._show_draft(draft, f"{_NODE}/{min(node, last - 1)}", news.strip())


def _get_way(key: str, _: Values) -> str:
    return key


def _build_node_line(node: int, row: NodeRow, widths: Sequence[int]) -> Choice:
    name_cells, city_cells, share_cells, *_ = widths
    cells = [f"n{node:02d}", fit(row.name, name_cells), fit(row.city, city_cells), fit(row.share, share_cells, "right")]
    return Choice(f"{_NODE}/{node}", "  ".join(filter(None, [*cells, row.joins])), f"  {row.links}")
