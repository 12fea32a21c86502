"""Reads pip's settings, which uv ignores, to decide whether uv may take pip's place."""

import ast
import os
import re
import subprocess
from pathlib import Path
from typing import Final

from prepare_venv import PYTHON

PIP: Final = (PYTHON, "-m", "pip")
PYPI: Final = "https://pypi.org/simple"
SECTIONS: Final = ("global", "install", ":env:")
"""A later one overrides an earlier one."""
OTHER_NAMES: Final = {"pypi-url": "index-url", "target-dir": "target"}
FALSE: Final = ("n", "no", "f", "false", "off", "0")
DESTINATIONS: Final = ("target", "prefix", "root", "python")
INDEX_OPTION: Final = re.compile(r"^\s*(-[icr]|--(index|pypi|no-index|constraint|requirement))", re.MULTILINE)
"""A line of a requirements file that replaces the index, or includes another file that might."""


def read_settings() -> dict[str, str] | None:
    """Return the settings of ``pip install``, from files and environment variables, unless pip can't list them."""
    variables = os.environ | {"PIP_QUIET": "0", "PYTHONIOENCODING": "utf-8"}  # a quiet pip would list nothing
    listing = subprocess.run([*PIP, "config", "list"], env=variables, capture_output=True, check=False)
    if listing.returncode:
        return None
    text = listing.stdout.decode(errors="replace")
    settings = {}
    for section in SECTIONS:
        for name, literal in re.findall(rf"^{section}\.([\w-]+)=(['\"].*['\"])", text, re.MULTILINE):
            if value := ast.literal_eval(literal):
                settings[OTHER_NAMES.get(name, name)] = value
    return settings


def find_other_destination(settings: dict[str, str]) -> str | None:
    """Return the name of a setting that would make pip install outside .venv."""
    return next((name for name in DESTINATIONS if name in settings), None)


def reaches_pypi_directly(settings: dict[str, str]) -> bool:
    """Return whether pip would itself ask PyPI, without a proxy of its own. It may have other sources too."""
    is_replaced = settings.get("index-url", PYPI).rstrip("/") != PYPI
    is_disabled = settings.get("no-index", "no").lower() not in FALSE
    if is_replaced or is_disabled or "proxy" in settings:
        return False
    files = [*settings.get("constraint", "").split(), *settings.get("requirement", "").split()]
    return not any(map(_may_replace_index, files))


def _may_replace_index(file: str) -> bool:
    try:
        return bool(INDEX_OPTION.search(Path(file).read_text(encoding="utf-8-sig")))
    except (OSError, ValueError):  # such as a URL
        return True
