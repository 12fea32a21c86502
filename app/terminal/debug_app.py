"""``chainroom debug``: the step debugger alone, on a transaction or call of a node in another terminal."""

from typing import Any, Final

from app.base.commands import COMMANDS, list_directions
from app.run.contracts.debugger import Debugger
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.rpc.chains import build_dev_chain
from app.terminal.application import ChainroomApp
from app.terminal.shell.signals import follow_signals
from app.terminal.views.contracts.debugger import DebuggerScreen
from app.views.contracts.captured_call import CapturedCall
from chain.scenario import build

_GENERAL: Final = {"go.back", "go.jump", "go.panel", "go.focus", "thing.why"}
_GENERAL.update(f"app.{name}" for name in ("menu", "palette", "help", "manual", "theme", "picture", "quit"))
_ALL: Final = [way for spec in COMMANDS for way in list_directions(spec)]
_OFFERED: Final = frozenset(spec.id for spec in _ALL if spec.id in _GENERAL or spec.scope == "debugger")
"""All other commands concern a run, and this program has only an empty one, for its units."""
_OTHER_ACTIONS: Final = {spec.action for spec in _ALL} - {spec.action for spec in _ALL if spec.id in _OFFERED}


class TransactionDebuggerScreen(DebuggerScreen):
    """A transaction, re-executed step by step: its source, gas, stack and storage."""

    DEFAULT_CSS = """
    TransactionDebuggerScreen > HeaderBar, TransactionDebuggerScreen > TransportBar { display: none; }
    TransactionDebuggerScreen #debugger-title { text-wrap: nowrap; text-overflow: ellipsis; }
    """


class DebugApp(ChainroomApp):
    """Shows one debugger, and ends when it is closed. It saves no run."""

    def __init__(self, captured: CapturedCall, debugger: Debugger, *, ascii_glyphs: bool = False) -> None:
        super().__init__("", ascii_glyphs=ascii_glyphs)
        self._captured = captured
        self._debugger = debugger

    async def _start(self) -> None:
        follow_signals(self, self._leave)
        self.session = Session(build(build_dev_chain(read_shipped_scenario("ethereum-dev"))))
        screen = TransactionDebuggerScreen(None, 0, self._debugger.library, self._debugger, self._write_note())
        screen.call_title = self._captured.title
        await self.push_screen(screen)
        self.read_themes()
        self.life_cycle.is_starting = False
        self.show()

    def _write_note(self) -> str:
        """Return the summary, and why the first thing shown has no source, if it has none."""
        debugger = self._debugger
        lines = [self._captured.summary]
        if len(debugger.trace):
            artifact = debugger.get_artifact(debugger.call)
            if artifact is None:
                lines.append("No source: the build output in the node's folder doesn't include this contract.")
            elif not artifact.source:
                lines.append(f"No source: the files used to build {artifact.name} are missing or have changed.")
        return "\n".join(filter(None, lines))

    def pop_screen(self) -> Any:
        """Close a page or dialog. Nothing is below the debugger."""
        if isinstance(self.screen, TransactionDebuggerScreen):
            return self.exit()
        return super().pop_screen()

    def offers(self, command_id: str | None) -> bool:
        """Offer only what concerns the debugger."""
        return command_id in _OFFERED or not any(spec.id == command_id for spec in _ALL)

    async def run_action(self, action: Any, *args: Any, **options: Any) -> bool:
        """Ignore the keys of commands that aren't offered."""
        is_ignored = isinstance(action, str) and action in _OTHER_ACTIONS and isinstance(self.screen, DebuggerScreen)
        return not is_ignored and await super().run_action(action, *args, **options)
