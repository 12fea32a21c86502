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
NOT_QUIET: Final = {"PIP_QUIET": "0"}
"""A quiet pip lists no settings, and doesn't say which package it can't find."""
OTHER_NAMES: Final = {"pypi-url": "index-url", "target-dir": "target"}
FALSE: Final = ("n", "no", "f", "false", "off", "0")
DESTINATIONS: Final = ("target", "prefix", "root", "python")
INDEX_OPTION: Final = re.compile(r"^\s*(-[icr]|--(index|pypi|no-index|constraint|requirement))", re.MULTILINE)
"""A line of a requirements file that replaces the index, or includes another file that might."""
Settings = dict[str, list[str]]
"""All values of each setting. pip's list doesn't tell which of several files takes precedence."""


def read_settings() -> Settings | None:
    """Return the settings of ``pip install``, from files and environment variables, unless pip can't list them."""
    variables = os.environ | NOT_QUIET | {"PYTHONIOENCODING": "utf-8"}
    listing = subprocess.run([*PIP, "config", "list"], env=variables, capture_output=True, check=False)
    if listing.returncode:
        return None
    text = listing.stdout.decode(errors="replace")
    settings: Settings = {}
    for section in SECTIONS:
        for name, literal in re.findall(rf"^{section}\.([\w-]+)=(['\"].*['\"])", text, re.MULTILINE):
            if value := ast.literal_eval(literal):
                settings.setdefault(OTHER_NAMES.get(name, name), []).append(value)
    return settings


def find_other_destination(settings: Settings) -> str | None:
    """Return the name of a setting that would make pip install outside .venv."""
    return next((name for name in DESTINATIONS if name in settings), None)


def may_use_uv(settings: Settings | None) -> bool:
    """Return whether pip would itself ask PyPI, without a proxy of its own. It may have other sources too."""
    if settings is None or find_other_destination(settings):
        return False
    is_replaced = any(url.rstrip("/") != PYPI for url in settings.get("index-url", []))
    is_disabled = any(value.lower() not in FALSE for value in settings.get("no-index", []))
    if is_replaced or is_disabled or "proxy" in settings:
        return False
    files = " ".join([*settings.get("constraint", []), *settings.get("requirement", [])]).split()
    return not any(map(_may_replace_index, files))


def _may_replace_index(file: str) -> bool:
    try:
        return bool(INDEX_OPTION.search(Path(file).read_text(encoding="utf-8-sig")))
    except OSError, ValueError:  # such as a URL
        return True
