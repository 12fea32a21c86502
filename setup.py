"""What pyproject.toml can't say about a build.

The folders of data beside the packages go into ``app/shipped``, so that a wheel doesn't claim their names in
``site-packages``. app/base/storage/paths.py finds them in either place. With ``package-dir``, an editable installation
would need an import hook.

The build uses a temporary folder. By default, setuptools reuses ``build/``, so a wheel would contain every file that an
earlier version has left there.
"""

import sys
from glob import glob
from pathlib import Path
from tempfile import TemporaryDirectory

# pip runs this file before it reads ``requires-python``.
if sys.version_info < (3, 14):
    found = f"{sys.version_info.major}.{sys.version_info.minor}"
    sys.exit(f"chainroom needs Python 3.14 or newer, not {found}: get it at python.org, and use a new environment.")

from setuptools import setup
from setuptools.command.build_py import build_py

SHIPPED = ("docs/**/*.md", "docs/*.py", "saves/*.json", "themes/*.toml", "try/**")
"""The program shows the manual without pictures. ``try`` exists if tools/build_site.py has built it."""
SOLIDITY_COMPILER = "soljson.js"
"""This file of ``try`` has its own licence."""


def list_shipped() -> list[Path]:
    """Return the files of the folders of data."""
    paths = [Path(name) for pattern in SHIPPED for name in sorted(glob(pattern, recursive=True))]
    return [path for path in paths if path.is_file() and path.name != SOLIDITY_COMPILER]


class BuildWithShipped(build_py):
    """Adds the folders of data to the packages."""

    def get_source_files(self) -> list[str]:
        """Return the files for a source distribution, which has the repository's layout."""
        return [*super().get_source_files(), *(path.as_posix() for path in list_shipped())]

    def run(self) -> None:
        """Copy the files for a wheel. An editable installation reads them where they are."""
        super().run()
        if self.editable_mode:
            return
        for path in list_shipped():
            target = Path(self.build_lib, "app", "shipped", path)
            self.mkpath(str(target.parent))
            self.copy_file(str(path), str(target))


with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
    setup(cmdclass={"build_py": BuildWithShipped}, options={"build": {"build_base": folder}})
