"""The command “Heal the network”, for the menu and the fault dialog."""

from app.run.faults.healing import describe_remains, is_taught, list_manual_cures
from app.terminal.shell.program import Program
from chain.simulation.commands import Heal


def heal_network(app: Program) -> None:
    """End all faults, including those from the nodes' pages, and name what remains."""
    session = app.session
    if session is None or not all(map(app.submit, [*list_manual_cures(session), Heal()])):
        return
    if is_taught(session):
        app.show_notice("All links are open.")
        return
    session.settle()
    if remains := describe_remains(session.simulation.world):
        app.show_notice(remains, "warning", lasts_s=20)
    else:
        app.show_notice("All faults have ended.")
