"""Install chainroom into the folder .venv, unless this source is already installed there.

Too old a Python must be able to run this file, so the work is done in ``installer``.
"""

import argparse
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent))  # Python leaves it out if PYTHONSAFEPATH is set

import prepare_venv


def main() -> int:
    """Return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--test", action="store_true", help="install it editable, with the packages for its tests")
    is_for_tests = parser.parse_args().test
    prepare_venv.check_folder()
    if prepare_venv.IS_PYTHON_TOO_OLD and prepare_venv.is_worth_keeping():
        return subprocess.call([prepare_venv.PYTHON, *sys.argv])
    prepare_venv.check_python()

    from installer.lock import lock_folder
    from installer.progress import interrupt_on_signals
    from installer.steps import install

    interrupt_on_signals()
    with lock_folder():
        return install(is_for_tests)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("The installation was interrupted. Repeat the command to finish it.", file=sys.stderr)
        sys.exit(130)
