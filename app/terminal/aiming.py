"""Keeps what a menu names while the run goes on behind it, and checks that its entries still apply."""

from typing import Final

from app.terminal.shell.aim import Aim
from app.terminal.shell.keys_in_force import find_target
from app.terminal.shell.menu import Act
from app.terminal.shell.panels import Choosing
from app.terminal.shell.run_screen import RunScreen
from app.terminal.timeline.locations import find_location, get_stage, is_stage_ready
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.lines import LinesWidget

MOVED_ON: Final = "Nothing was done, because the run or the page changed while the menu was open."
LINE_GONE: Final = "Nothing was done, because the selected line has left the list while the menu was open."


def take_aim(app: WalletProgram) -> Aim | None:
    """Note what is selected on the top screen, for the menu that is about to open. A dialog has no selection."""
    screen = app.screen
    stage = get_stage(app)
    if not isinstance(screen, RunScreen) or stage is None or not is_stage_ready(app):
        return None
    app.aim = Aim(
        stage=stage,
        world=app.world,
        at_us=app.run_shown.cursor_us,
        location=find_location(app),
        item=screen.get_focused_entity(),
        chosen=stage.get_aimed() if isinstance(stage, Choosing) else (None, None),
        subject=stage.get_aimed_subject() if isinstance(stage, Choosing) else None,
        lists=tuple(stage.query(LinesWidget)),
    )
    for lines in app.aim.lists:
        lines.pin()
    return app.aim


def act_on_aim(app: WalletProgram, command_id: str, act: Act) -> object:
    """Run an entry that concerns the selected item, or say why it no longer applies."""
    if refusal := _explain_miss(app, command_id):
        app.show_notice(refusal, is_answer=True)
        return None
    return act()


def _explain_miss(app: WalletProgram, command_id: str) -> str:
    aim = app.aim
    if aim is None:
        return ""
    if app.get_aim(get_stage(app)) is None:
        return MOVED_ON
    focused = app.screen.focused
    needs_line = command_id.endswith((".copy", ".open"))
    if needs_line and aim.chosen[0] is None and isinstance(focused, LinesWidget) and focused.has_lost_item:
        return LINE_GONE
    return app.find_obstacle(app.screen, command_id, find_target(app.screen, command_id))
