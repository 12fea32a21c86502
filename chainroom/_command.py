"""Entry point of the command ``chainroom``."""

from chainroom._packages import put_ours_first


def main() -> None:
    """Run the command line, also where the search path has a user's ``app`` or ``chain``."""
    put_ours_first()
    from app.__main__ import main as run_command_line

    run_command_line()
