"""The page on which the next block is made: the strip of blocks above the miners' race, or above whose turn it is."""

from textual import getters
from textual.app import ComposeResult
from textual.content import Content
from textual.widgets import Static

from app.base.entities import Entity
from app.base.models import Explanation
from app.run.session import Session
from app.terminal.shell.live_strip import LiveStrip
from app.terminal.shell.panels import Choosing
from app.terminal.shell.run_screen import RunScreen
from app.terminal.views.explorer.miner_list import MinerList
from app.terminal.wallet_dialogs.mining import describe_mining
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import link_keys
from app.views.explorer.mining import Race, describe_turn, explain_row, has_race


class MiningPage(Choosing, RunScreen):
    """Watch the miners try nonces, until one finds a hash that meets the target."""

    FRAMES = 2
    DEFAULT_CSS = """
    MiningPage #mining-strip.panel { height: 9; }
    MiningPage.-short #mining-strip.panel { height: 22%; }
    MiningPage.-in-turns #mining-strip.panel { height: 1fr; }
    MiningPage #mining-turn.panel { height: 5; }
    MiningPage #mining-note { height: auto; padding: 0 1; }
    """

    app: WalletProgram
    _strip = getters.query_one(LiveStrip)
    _miners = getters.query_one(MinerList)
    _turn = getters.query_one(FieldList)
    _note = getters.query_one("#mining-note", Static)
    _is_race: bool | None = None
    _sentence = ""

    def compose_body(self) -> ComposeResult:
        """Lay out the strip above the race or the turn, and a note."""
        yield LiveStrip(id="mining-strip", classes="panel")
        yield MinerList(classes="panel")
        yield FieldList(id="mining-turn", classes="panel", empty="Nobody: no node is running")
        yield Static(id="mining-note", classes="prose", markup=False)

    def on_mount(self) -> None:
        """Show the run at once."""
        self._miners.border_title = "The race for the next block"
        self._turn.border_title = "Who makes the next block"
        self.show_body(self.app.run_shown)

    def show_body(self, session: Session) -> None:
        """Update the strip and the race to the cursor."""
        self._strip.show_run(session)
        if not self.pace.is_due(session):
            return
        world = session.simulation.world
        if has_race(world) != self._is_race:
            self._is_race = has_race(world)
            self.set_class(not self._is_race, "-in-turns")
            self._miners.display = self._is_race
            self._turn.display = not self._is_race
            (self._miners if self._is_race else self._turn).focus()
        if self._is_race:
            race = Race(world, session.cursor_us, self.app.list_mining_accounts())
            self._miners.show(race)
            if self._miners.border_subtitle != (state := race.describe_state()):
                self._miners.border_subtitle = Content(state)
            sentence = f"{describe_mining(self.app)}\n{race.describe_scale()}".lstrip()
        else:
            sentence, fields = describe_turn(world, session.cursor_us)
            self._turn.show(fields)
        if sentence != self._sentence:
            self._sentence = sentence
            self._note.update(link_keys(sentence))

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the selected miner and its try, or what is selected elsewhere."""
        row = self._miners.build_selected() if self._miners.has_focus else None
        return super().get_chosen() if row is None else (Entity("node", row.node), explain_row(row))
