"""The two ends of a visit: back to the user's own run, or on with the visited one as their own."""

import asyncio
from typing import Final

from app.base.commands import NOW_KEY
from app.run.attacks import describe_attack
from app.run.protocols.presentation import get_presentation
from app.run.saves.starting import OWN, Source
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.program import Program

POLL_INTERVAL_S: Final = 0.05
"""Interval between looks whether a replay has reached its end."""


def open_own(app: Program) -> None:
    """Return to a class that is on hold, to the user's own network, or to the moment before an attack on it."""
    session = app.run_shown
    if app.class_run is not None and app.class_run is not session:
        app.open_run(Source(OWN, app.class_run.tag.id))
    elif session.tag.is_visit:
        app.open_run(Source(OWN, session.tag.home))
    elif attacked_us := describe_attack(app.world, session.cursor_us).since_us:
        session.is_playing = False
        session.seek(attacked_us - 1)
        way = f"Press {describe_way(app, 'run.branch')} to continue from here, or {NOW_KEY} to return to the present."
        app.show_notice(f"This is your network before the attack. {way}")
        app.show()
    else:  # perhaps because of a first press that took its time
        app.show_notice(f"You are in your own network. Press {describe_way(app, 'run.open')} to open another run.")


async def adopt(app: Program) -> None:
    """Make the visited run the user's own. A replay goes on from its end."""
    session = app.run_shown
    if app.is_closed_to_class(session):
        app.show_notice("This run belongs to another class. Stop serving your current class first.", "warning")
        return
    if session.replay is not None:
        session.go_live()
        while session is app.session and session.awaited_us is not None:
            await asyncio.sleep(POLL_INTERVAL_S)
        if session is not app.session or session.cursor_us < session.end_us:  # the user has cancelled
            return
        while not session.is_over and session.replay is not None:  # the events of its last microsecond
            app.guard(lambda shown: shown.tick(0))
        session.replay = None
        session.is_playing = True
    session.tag.is_visit = False
    app.show_notice(f"This is now your own network. It uses {get_presentation(app.world).title}.")
    await app.write_journal()
