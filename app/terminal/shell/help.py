"""Context help: a description of the focused part, and all keys that work there."""

from typing import Any, cast

from textual.app import ComposeResult
from textual.containers import VerticalScroll
from textual.content import Content
from textual.dom import DOMNode
from textual.keys import format_key
from textual.screen import Screen
from textual.widgets import Static

from app.base.commands import EVERYWHERE, RUN, get_key, iter_commands, list_directions, name_key
from app.base.text import wrap
from app.terminal.shell.program import Program
from app.terminal.widgets.internals import get_border_title, list_bindings
from app.terminal.widgets.keys import bind, build_way_back, link_keys
from app.terminal.widgets.modal import Modal, fit_width

_WRITTEN_OUT = {"enter": "enter", "pageup": "page up", "pagedown": "page down"}
KEY_CELLS = 12
_TITLES = {
    "VirtualTable": "Table",
    "FieldList": "Fields",
    "EntityPage": "Page",
    "ContractDesk": "Functions",
    "ExplanationModal": "Explanation",
}
"""Titles for parts that have none and whose class name would be unclear."""
ABOUT = {
    "NetworkMap": (
        "Every dot is a node: a computer with a copy of the chain. Its shape and colour indicate its latest "
        "block; ○ means the node is switched off. "
        "A bright dot with a tail is a block travelling along a link, and a dim "
        "one is a payment. A ring marks a newly found block, and ✕ a cut link. To look up a term, close this help, "
        f"then press {name_key('app.glossary')}."
    ),
    "NetworkView": "This screen shows the nodes, the messages between them, and the selected node's view.",
    "NodePanel": "This panel shows one node's head, hash rate, mempool, peers, rewards and latest events.",
    "LiveStrip": (
        "The chain grows to the right. A dot is a transaction. ◆ marks one of yours, or the author's while you follow "
        "their captions. ★ marks a block that you have mined. ✔ marks a final block, and ′ one that is not on the "
        "chain. Dashed boxes are upcoming blocks. Parallel rows show a fork, and letters distinguish blocks at the "
        "same height."
    ),
    "TransportBar": (
        "These are the playback controls. Every screen shows the run at the timeline's cursor. Marks: ◇ fork, ✕ "
        "fault, ▲ change, ⚑ bookmark."
    ),
    "NodePage": "Inspect and control this node.",
    "CreateWallet": "Create a wallet by writing down its recovery phrase and choosing a password.",
    "RestoreWallet": "Restore a wallet from its recovery phrase.",
    "AccountDialog": "Add a new account or a watch-only address.",
    "ContactDialog": "Save a name for an address.",
    "RecipientDialog": "Choose a recipient from your address book, your own accounts or the people in the run.",
    "ReviewDialog": "Check the full details of what you are about to sign.",
    "UnlockDialog": "Enter your password to unlock the wallet.",
    "ProposalDialog": "This payment needs several signatures. You can see who has signed so far.",
    "TextDialog": "You can read, copy or enter text here.",
    "CourseMap": "These are the units of the course. Type to search all lessons.",
    "GuessDialog": "The lesson or your teacher has asked a question. Choose an answer.",
    "Dialog": "Answer or close this dialog to return to the page.",
    "FirstRunScreen": "To get started, take the tour, open a lesson or look around.",
    "rights": (
        "Each row is a node and each column a permission. ✓ means granted, ✗ not granted, and ~ granted to only some "
        "of the node's accounts."
    ),
    "SendForm": "Enter the recipient, amount and speed. You can review everything before you sign.",
}
"""Descriptions by ID or class name. The default is the first line of the class's docstring."""


class HelpScreen(Modal[None]):
    """Shows the help of the screen it was opened over."""

    DEFAULT_CSS = """
    HelpScreen { align: center middle; }
    HelpScreen > VerticalScroll {
        width: 84; height: auto; max-height: 92%; background: $surface; padding: 1 2;
        border: round $primary; border-title-color: $primary; border-title-style: bold; border-subtitle-color: $muted;
    }
    HelpScreen Static { height: auto; margin: 0 1 1 0; }
    """
    BINDINGS = [
        bind("escape,enter,q,h,f1", "close", "help.close", "Close the help"),
        bind("right", "manual", "help.manual", "Open the manual"),
    ]

    def __init__(self, screen: Screen[Any]) -> None:
        super().__init__()
        self._about = screen

    async def action_manual(self) -> None:
        """Open the manual over the help."""
        await self.app.run_action("manual('')")

    def compose(self) -> ComposeResult:
        """Yield the sections."""
        with VerticalScroll() as box:
            box.border_title = "Help"
            box.border_subtitle = build_way_back("→ manual · ", "screen.manual") + build_way_back(
                "↑ ↓ scroll · esc close"
            )
            for title, about, rows in build_sections(self._about):
                yield Static(build_section(title, about, rows, fit_width(84, self.app.size.width) - 10))


Rows = list[tuple[str, str]]
Section = tuple[str, str, Rows]


def build_sections(screen: Screen[Any]) -> list[Section]:
    """Return sections from the focus outwards. Keys bound by an inner part hide those of outer ones."""
    sections: list[Section] = []
    taken: set[str] = set()
    focused = screen.focused
    for node in focused.ancestors_with_self if focused is not None else [screen]:
        is_screen = isinstance(node, Screen)
        rows = _get_rows(node, taken)
        taken |= {key for key, _ in rows}
        if rows:
            sections.append((_get_title(node), _get_sentence(node), rows))
        if is_screen:
            break
    run = (
        "The right end of the timeline is the present. Everything to its left is history, which you can view but not "
        "change."
    )
    return [
        *sections,
        ("The run", run if _is_offered(screen, "run.live") else "", _get_spec_rows(screen, RUN, taken)),
        ("Everywhere", "", _get_spec_rows(screen, EVERYWHERE, taken)),
    ]


def _get_rows(node: DOMNode, taken: set[str]) -> Rows:
    """Return a widget's own keys, without the global ones."""
    shared = {way.id for scope in (RUN, EVERYWHERE) for spec in iter_commands(scope) for way in list_directions(spec)}
    rows: dict[str, str] = {}
    for binding in list_bindings(node):
        key = _WRITTEN_OUT.get(binding.key) or format_key(binding.key).replace("^", "ctrl+")
        if binding.id and binding.id not in shared and key not in taken and _is_offered(node, binding.id):
            rows.setdefault(key, binding.tooltip or binding.description)
    return list(rows.items())


def _is_offered(node: DOMNode, command_id: str) -> bool:
    return cast(Program, node.app).offers(command_id)


def _get_spec_rows(screen: Screen[Any], scope: str, taken: set[str]) -> Rows:
    rows = [
        (get_key(spec), f"{spec.title}: {spec.help}")
        for command in iter_commands(scope)
        for spec in list_directions(command)
        if spec.key and _is_offered(screen, spec.id)
    ]
    return [(key, text) for key, text in rows if key not in taken]


def _get_title(node: DOMNode) -> str:
    name = type(node).__name__
    title = get_border_title(node) or _TITLES.get(name, "")
    title = title.partition("▸")[2].partition("  ")[0] or title  # among several tabs, the visible panel's title
    words = "".join(f" {letter.lower()}" if letter.isupper() else letter for letter in name).strip()
    return title or words.capitalize()


def _get_sentence(node: DOMNode) -> str:
    """Return a part's description."""
    written = ABOUT.get(getattr(node, "id", None) or "") or ABOUT.get(type(node).__name__)
    if written:
        return written
    docstring = type(node).__doc__ or ""
    return docstring.strip().partition("\n")[0].partition(" Returns ")[0]  # the rest is for programmers


def build_section(title: str, about: str, rows: Rows, width: int = 74) -> Content:
    """Return a section as styled text, with the key descriptions wrapped to their column."""
    under = "\n" + " " * (KEY_CELLS + 2)
    lines = [Content.styled(title, "bold $primary")]
    if about:
        lines.append(link_keys(about, "screen.press").stylize_before("$text-muted"))
    lines += [
        Content.assemble(
            (f"{key:>{KEY_CELLS}}  ", "bold $accent"), Content(under.join(wrap(text, width - KEY_CELLS - 2)))
        )
        for key, text in rows
    ]
    return Content("\n").join(lines)
