"""Run as a script, it stands in for Python 3.99, as far as the installer needs it. Its environments really work."""

import ensurepip  # noqa: F401 (before the version changes)
import os
import re
import sys
from pathlib import Path

VERSION = "3.99"


def main(program: str, *arguments: str) -> None:
    match arguments:
        case "-c", code:
            sys.version_info = (3, 99, 0)
            sys._base_executable = program
            exec(code)  # noqa: S102
        case "-m", "venv", "--clear", folder:
            sys.path.insert(0, str(Path(__file__).parents[2]))
            from tests.helpers.small_environment import create_environment

            create_environment(Path(folder))
            settings = Path(folder, "pyvenv.cfg")
            settings.write_text(re.sub(r"version = .*", f"version = {VERSION}.0", settings.read_text()))
            sys.exit(os.environ.get("FAILING_VENV"))
        case _:
            sys.exit(f"unexpected arguments: {arguments}")


if __name__ == "__main__":
    main(*sys.argv[1:])
