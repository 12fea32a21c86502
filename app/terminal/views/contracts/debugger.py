"""The step debugger: a past transaction, forwards and backwards, by source line or opcode.

The source with gas per line has the whole width, unless the terminal is very wide. Below it are the variables, and tabs
for the rest. The transaction is re-executed on the state it originally ran on.
"""

import asyncio
from collections.abc import Callable
from dataclasses import replace
from functools import lru_cache
from typing import Any, Final

from msgspec import structs
from textual import work
from textual.app import ComposeResult
from textual.binding import Binding
from textual.containers import Horizontal, Vertical
from textual.content import Content
from textual.widgets import Static

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import format_count
from app.base.models import Explanation, Marked
from app.base.text import clean
from app.run.contracts.contracts import ContractLibrary, get_library
from app.run.contracts.debugger import Debugger, find_debugged, open_debugger
from app.run.contracts.notation import adapt_holders
from app.run.engine_thread import TURN_S, Job
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import build_key_links
from app.terminal.widgets.line_picker import LinePicker
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.source_view import SourceView
from app.terminal.widgets.virtual_table import VirtualTable
from app.timeline.locations import Location
from app.views.contracts import debugger_panels as present
from app.views.contracts.opcodes import explain_opcode
from chain.consensus.block_tree import BlockRecord
from chain.contracts.disassembler import disassemble
from chain.simulation.world import World
from chain.units import Hash, TimeUs

MAX_CODE_LINES: Final = 30_000
FIRST_TURN_S: Final = 0.03
"""How long to block before continuing in the background."""
KEYS: Final = (
    ("←", "left"),
    ("→ line ", "right"),
    (",", "comma"),
    (". opcode ", "full_stop"),
    *((f"{name_key(f'debugger.{move}')} {move} ", name_key(f"debugger.{move}")) for move in ("over", "out", "write")),
    ("↑↓ ↵ run to ", "enter"),
    ("esc", "escape"),
)
"""Hints in the frame, with the key that a click on each one presses."""
TABLES: Final = ("console", "writes", "functions", "stack", "calls", "memory")
NO_MORE_STEPS: Final = "There are no more steps in this direction."
TURNS_A_WORD: Final = 20
"""Turns between progress updates."""


class DebuggerScreen(Panels, RunScreen):
    """A transaction, re-executed step by step: its source, gas, stack and storage.

    To open it at a certain step, pass a ``debugger`` at that step and a ``note`` about what to look for. A dry run has
    a debugger but no block.
    """

    BINDINGS = [  # the panels would take home and end for scrolling
        replace(binding, priority=True) if isinstance(binding, Binding) and binding.key in ("home", "end") else binding
        for binding in get_bindings("debugger")
    ]
    DEFAULT_CSS = """
    DebuggerScreen #debugger-title { height: 1; padding: 0 1; text-style: bold; }
    DebuggerScreen #debugger-note { height: auto; max-height: 3; padding: 0 1; color: $accent; }
    DebuggerScreen #debugger-position { height: 1; padding: 0 1; color: $muted; }
    DebuggerScreen #debugger-state { height: 40%; min-height: 8; }
    DebuggerScreen #debugger-tabs { width: 55%; }
    DebuggerScreen.-narrow #debugger-tabs { width: 1fr; }
    DebuggerScreen.-wide #debugger-body { layout: horizontal; }
    DebuggerScreen.-wide #debugger-state { layout: vertical; width: 42%; max-width: 76; height: 1fr; }
    DebuggerScreen.-wide #debugger-tabs { width: 1fr; }
    """
    BESIDE = (1, 1)

    app: WalletProgram
    call_title = "this call, which was not sent"
    """What is debugged, if it has no block in this run."""
    _block: OfRun[BlockRecord | None] = None
    _debugger: OfRun[Debugger | None] = None

    def __init__(
        self,
        block: BlockRecord | None,
        position: int,
        library: ContractLibrary,
        debugger: Debugger | None = None,
        note: str = "",
        **options: Any,
    ) -> None:
        super().__init__(**options)
        self._block = block
        self._position = position
        self._wanted_step: int | None = None
        """Where a caption wants to begin."""
        self._library = library
        self._note = note
        self._debugger = debugger
        self._if_unmoved = NO_MORE_STEPS
        """What to say if the current move leads nowhere."""
        self._has_undrawn_step = False
        """Whether a step was reached before the screen was ready for it."""
        self._job: Job[Debugger] | None = None
        """Background work that shares the event loop with the interface."""

    def compose_body(self) -> ComposeResult:
        yield Static(id="debugger-title", markup=False)
        note = "\n".join(clean(line, 300) for line in self._note.splitlines())
        yield Static(note, id="debugger-note", markup=False)
        yield Static(id="debugger-position", markup=False)
        with Vertical(id="debugger-body"):
            yield LinePicker(classes="panel")
            with Horizontal(id="debugger-state"):
                yield VirtualTable((), id="debugger-variables", classes="panel")
                with Vertical(id="debugger-tabs", classes="panels"):
                    for name in TABLES:
                        yield VirtualTable((), id=f"debugger-{name}", classes="panel")
                    yield FieldList(id="debugger-step", classes="panel")

    def on_mount(self) -> None:
        """Pause the run and trace the transaction."""
        session = self.app.run_shown
        self._was_playing = session.is_playing
        session.is_playing = False
        self.query_one("#debugger-note").display = bool(self._note)
        view = self.query_one(SourceView)
        view.border_title = "Source"
        view.border_subtitle = build_key_links(() if self.app.is_for_audience else KEYS)
        self.query_one(SourceView).focus()
        self.call_after_refresh(self._open)

    @property
    def _is_orphaned(self) -> bool:
        """Whether the transaction's run has been exchanged for another."""
        return self._block is None and self._debugger is None

    def _open(self) -> None:
        session = self.app.run_shown
        known = self._debugger
        if not self.is_attached or self._is_orphaned:
            return
        world = session.simulation.world
        library = self._library

        def trace() -> Debugger:
            debugger = known
            if debugger is None:
                assert self._block is not None
                debugger = open_debugger(world, self._block.hash, self._position, library)
            if not debugger.index:
                debugger.begin()
            debugger.prepare()
            return debugger

        self._work(trace)

    # Long work -------------------------------------------------------------------------------------------------------

    def _work(self, find: Callable[[], Debugger]) -> None:
        """Run a move. If it takes long, continue in turns with the interface."""
        if self._job is not None:
            return
        job = Job(find)
        if job.go_on(FIRST_TURN_S):
            self._arrive(job.get())
        else:
            self._job = job
            self._go_on(job)

    @work(exclusive=True, group="debugger")
    async def _go_on(self, job: Job[Debugger]) -> None:
        title = self.query_one("#debugger-title", Static)
        turns = 0
        try:
            while not job.go_on(TURN_S):
                turns += 1
                if turns % TURNS_A_WORD == 1:
                    seconds = turns * TURN_S
                    title.update(f" ◌ Re-executing the transaction … {seconds:.0f} s · esc to stop")
                await asyncio.sleep(0.0005)  # the next key waits until the event loop has nothing to run
        finally:
            self._job = None
            job.drop()
        self._arrive(job.get())

    def _arrive(self, there: Debugger) -> None:
        before = self._debugger
        self._debugger = there
        self._has_undrawn_step = True
        if before is None and self._wanted_step is not None:
            there.go(self._wanted_step)
        if before is not None and before is not there and before.index == there.index:
            self.app.show_notice(self._if_unmoved)
        self._show_step()

    def action_back(self) -> None:
        """Cancel background work, or leave and resume playback if it was running."""
        if self._job is not None and self._debugger is not None:
            self.workers.cancel_group(self, "debugger")
            self.call_after_refresh(self._show_step)
        else:
            if self._was_playing:
                self.app.run_shown.is_playing = True
            super().action_back()

    # What is shown ---------------------------------------------------------------------------------------------------

    def show_body(self, session: Session) -> None:
        """Draw the first step. After that, only moves change the screen, not the clock."""
        if self._is_orphaned:
            self.action_back()
        elif self._has_undrawn_step and self._job is None:
            self._show_step()

    def _show_step(self) -> None:
        debugger = self._debugger
        if debugger is None or not self.is_ready or not len(debugger.trace):
            if debugger is not None and not len(debugger.trace):
                self.query_one("#debugger-title", Static).update(" No code ran, so there are no steps.")
            return
        self._has_undrawn_step = False
        running, called = map(debugger.get_artifact, (debugger.call, debugger.trace.calls[0]))
        holders = adapt_holders(get_holders(self.app, self.app.world), running, called)
        self._show_source(debugger)
        self.query_one("#debugger-position", Static).update(f" {present.describe_position(debugger)}")
        self.query_one(FieldList).show(present.build_step_fields(debugger, holders))
        for name, table in present.build_tables(debugger, holders).items():
            self.query_one(f"#debugger-{name}", VirtualTable).show_table(table)
        outcome = present.describe_outcome(debugger, holders)
        if debugger.trace.truncated:
            outcome += f" · truncated after {format_count(len(debugger.trace))} steps"
        title = f" {self.call_title}"
        if self._block is not None:
            title = f" transaction {debugger.transaction.hex()[:12]}… in block #{self._block.height}"
        self.query_one("#debugger-title", Static).update(clean(f"{title} · {outcome}", 200))
        self.fold()

    def _show_source(self, debugger: Debugger) -> None:
        file = present.find_file(debugger)
        view = self.query_one(SourceView)
        view.border_title = Content(present.describe_source(debugger))
        if file is not None:
            view.show(file.text, present.build_gas_notes(debugger))
            view.mark(present.build_marked(debugger))
            frame = debugger.sources.get(debugger.index).frame
            if view.marked is None and frame is not None:  # an unmapped step, perhaps the first in this file
                view.reveal(frame.function.span.line, frame.function.span.end_line)
            return
        text, lines = list_code(debugger.call.code)
        view.show(text)
        line = lines.get(debugger.step.pc)
        view.mark(Marked(line, 0, line, 80) if line else None)

    def get_panels(self) -> list[Panel]:
        """Return the tables, the console only if something is printed, and the details of the step."""
        panels = []
        for name in ("variables", *TABLES):
            table = self.query_one(f"#debugger-{name}", VirtualTable)
            panels.append(Panel(table, table.model.title, is_there=name != "console" or table.model.count > 0))
        return [*panels, Panel(self.query_one(FieldList), "Step")]

    def get_subject(self) -> Entity | None:
        """Return the transaction."""
        known = self._debugger if self._block is not None else None
        return None if known is None else Entity("transaction", known.transaction)

    def get_location(self) -> Location:
        """Name the step as the selected line."""
        step = None if self._debugger is None else self._debugger.index
        return structs.replace(super().get_location(), part="", row=step)

    def show_location(self, location: Location) -> None:
        """Go to a caption's step, as soon as the transaction is traced."""
        self._wanted_step = location.row
        if self._debugger is not None and self._job is None and location.row is not None:
            self._debugger.go(location.row)
            self._show_step()
        super().show_location(location)

    def get_why(self) -> Explanation | None:
        """Explain the step's opcode, and the compiler's reason for a check."""
        debugger = self._debugger
        why = super().get_why()
        if why is not None or debugger is None or not len(debugger.trace):
            return why
        step = debugger.step
        artifact = debugger.get_artifact(debugger.call)
        reason = artifact.reasons.get(step.pc, "") if artifact and not debugger.creates(debugger.call) else ""
        text = f"{explain_opcode(step.name)} Operands are taken from the stack, and results are pushed onto it. "
        text += f"The compiler added this check: {reason}." if reason else "Each step costs gas, which the caller pays."
        numbers = (("gas left", str(step.gas)), ("cost", str(step.cost)), ("words on the stack", str(len(step.stack))))
        return Explanation(f"{step.name} at {step.pc}", "evm/opcode", numbers, text)

    # Actions ---------------------------------------------------------------------------------------------------------

    def on_line_picker_picked(self, picked: LinePicker.Picked) -> None:
        """Run to a line of the source, or of the listing of opcodes."""
        debugger = self._debugger
        if debugger is None or not len(debugger.trace):
            return
        marked = self.query_one(SourceView).marked
        again = " again" if marked is not None and marked.line == picked.line else ""
        if_unmoved = f"Line {picked.line} is not reached{again}. Select another with ↑ and ↓."
        if debugger.sources.has_source(debugger.call):
            self.action_move("to_line", picked.line, if_unmoved=if_unmoved)
        else:
            counters = list(list_code(debugger.call.code)[1])
            self.action_move("to_instruction", counters[: picked.line][-1], if_unmoved=if_unmoved)

    def action_move(self, way: str, *direction: int, if_unmoved: str = NO_MORE_STEPS) -> None:
        """Call a ``move_`` method of the debugger, on a copy so that the move can be cancelled."""
        debugger = self._debugger
        if debugger is None or not len(debugger.trace):
            return

        def go() -> Debugger:
            there = replace(debugger)
            getattr(there, f"move_{way}")(*direction)
            there.prepare()
            return there

        self._if_unmoved = if_unmoved
        self._work(go)


@lru_cache(1)
def list_code(code: bytes) -> tuple[str, dict[int, int]]:
    """Disassemble code without a source. Return the listing, and the line of each program counter."""
    rows = disassemble(code)[:MAX_CODE_LINES]
    return "\n".join(map(str, rows)), {row.pc: number for number, row in enumerate(rows, 1)}


def build_debugger_screen(world: World, transaction: Hash, at_us: TimeUs) -> DebuggerScreen | None:
    """Return a debugger for a transaction on the canonical branch, or None if it ran no code."""
    found = find_debugged(world, transaction, at_us)
    return None if found is None else DebuggerScreen(*found, get_library())
