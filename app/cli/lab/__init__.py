"""``chainroom lab``: experiments with repeated runs."""

from app.cli.root import cli

COMMANDS = {
    "compare": ("lab.experiments", "Run a scenario under several protocols and print a scoreboard.", "scenario"),
    "attack": ("lab.attack", "Attack proof of work, and compare the outcome with theory."),
    "futures": ("lab.experiments", "Continue a run many times from one moment with different randomness.", "save"),
    "sweep": ("lab.experiments", "Run a scenario with many settings and seeds, and write a table.", "scenario"),
    "dataset": ("lab.dataset", "Write a training dataset of node observations, labelled by fault."),
}


@cli.group("lab", table=COMMANDS)
def lab() -> None:
    """Compare protocols, measure attacks, sample futures, sweep settings, and make datasets."""
