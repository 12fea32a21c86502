"""The message diagram of a protocol file, Tendermint or Raft, on which a failure of the tester opens."""

from functools import cached_property, partial

from textual import getters
from textual.app import ComposeResult

from app.base.background import run_beside
from app.base.entities import Entity
from app.base.models import Explanation
from app.run.cache import per_world
from app.run.session import Session
from app.terminal.shell.next_slice import SLICE_S, NextSlice
from app.terminal.shell.panels import Pace
from app.terminal.shell.program import find_page
from app.terminal.shell.run_screen import RunScreen
from app.terminal.views.network.diagram_view import DiagramView, describe_failure
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.workers import start_worker
from app.views.network.diagram.stepper import Stepper
from app.views.network.diagram.words import explain_step
from chain.trace import model
from chain.trace.failures import explain_failure
from chain.trace.tracer import can_trace

_explanations = per_world(dict[int, model.Explanation | None])
"""The explanation of a failed run, by the time of its end."""


class DiagramPage(RunScreen):
    """The messages between the nodes. One step is one handler of one node."""

    BINDINGS = [bind("v", "panel", "diagram.members", "Show the protocol's numbers and members")]
    DEFAULT_CSS = "DiagramPage DiagramView { width: 1fr; height: 1fr; }"

    _view = getters.query_one(DiagramView)
    _stepper: OfRun[Stepper | None] = None
    _is_explained = False
    """Whether it is known if the run is a failure, and why."""
    _is_explaining = False
    _is_done = False

    @cached_property
    def _next_slice(self) -> NextSlice:
        return NextSlice(self.app, self)

    @cached_property
    def _pace(self) -> OfRun[Pace]:
        return Pace(3)

    def compose_body(self) -> ComposeResult:
        """Yield the diagram."""
        yield DiagramView()

    def show_body(self, session: Session) -> None:
        """Trace a little further towards the cursor, and draw what there is."""
        world = session.simulation.world
        if not can_trace(world):  # another future has another protocol
            self.action_back()
            return
        if self._stepper is None:
            self._stepper = Stepper(session)
            self._is_explained = not session.is_failure
            self._is_explaining = False
        if self._is_explained:
            if self._pace.is_due(session, self._stepper) or not (self._is_done and session.may_lag):
                self._is_done = self._stepper.work(SLICE_S)
            if not self._is_done:
                self._next_slice.ask()
        elif session.awaited_us is None and not (self._is_explaining or session.is_busy):
            self._is_explaining = True
            start_worker(self, partial(self._explain, self._stepper), exclusive=True)
        self._view.show(self._stepper)

    async def _explain(self, stepper: Stepper) -> None:
        """Explain the failure once, on a copy of the run, which the user may move meanwhile."""
        known = _explanations(stepper.world)
        if not known:
            run = stepper.session.simulation.copy()
            known[run.now_us] = await run_beside(explain_failure, run)
        for failed_us, explanation in known.items():
            if explanation is not None:
                stepper.explain(explanation, failed_us)
        if stepper is self._stepper:
            self._is_explained = True
            self.app.show()

    def on_diagram_view_moved(self) -> None:
        """Show the step that the user has moved to, also in the bars."""
        self.app.show()

    def action_steer(self, way: str, *given: int) -> None:
        """Let the keys that step through a run step through its handlers here."""
        if way == "step":
            self._view.action_step(*given)
        else:
            super().action_steer(way, *given)

    def action_panel(self) -> None:
        """Turn to the rest of the Consensus page."""
        self.app.switch_screen(find_page("views.network.consensus:ConsensusPage")())

    def get_focused_entity(self) -> Entity | None:
        """Return the node on which the selected step runs, or ran when a menu was opened."""
        if (aim := self.app.get_aim(self)) is not None:
            return aim.item
        stepper = self._stepper
        if stepper is None or stepper.trace is None or stepper.step is None:
            return None
        return Entity("node", next(lane.host for lane in stepper.trace.lanes if lane.name == stepper.step.lane))

    def get_why(self) -> Explanation | None:
        """Return all about the selected step, and the whole explanation of a failure."""
        stepper = self._stepper
        if stepper is None or stepper.trace is None:
            return None
        story = describe_failure(stepper.world, stepper.failure) if stepper.failure is not None else ""
        if stepper.step is None:
            return Explanation("The failure", "", (), story) if story else None
        return explain_step(stepper.world, stepper.trace, stepper.step, story)
