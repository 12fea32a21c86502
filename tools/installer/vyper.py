"""Installs Vyper into a folder of its own, where app/views/contracts/compiler.py looks for it."""

import os
import re
import shutil
from typing import Final

from prepare_venv import ENVIRONMENT, PROJECT

from installer import pip_settings
from installer.damage import is_damaged
from installer.progress import run_step, say

PACKAGES: Final = PROJECT / "app/views/contracts/vyper.txt"
FOLDER: Final = ENVIRONMENT / "vyper"
UNFINISHED: Final = ENVIRONMENT / "vyper-unfinished"
OPTIONS: Final = ("--no-deps", "--no-user", "--no-compile", "--progress-bar=off", "--retries=0", "--timeout=15")
"""It gives up soon, since every start tries again."""
MISSING: Final = (
    "Vyper couldn't be installed, so the editor may compile only Solidity. Everything else works without it. "
    f"To try again, check that pip can fetch the packages in {PACKAGES.relative_to(PROJECT)}, and repeat the command."
)


def complete() -> None:
    """Install Vyper, unless it is whole. A failure is only reported, and leaves an earlier one in place."""
    if _is_whole():
        return
    shutil.rmtree(UNFINISHED, ignore_errors=True)
    command = [*pip_settings.PIP, "install", *OPTIONS, f"--target={UNFINISHED}", f"--requirement={PACKAGES}"]
    try:
        if run_step("Installing Vyper", command).has_succeeded:
            shutil.rmtree(FOLDER, ignore_errors=True)
            os.rename(UNFINISHED, FOLDER)
    except OSError as error:
        say(str(error))
    if not _is_whole():
        say(MISSING)


def _is_whole() -> bool:
    pins = re.findall(r"^(\w+)==(\S+)", PACKAGES.read_text(encoding="utf-8"), re.MULTILINE)
    return not any(is_damaged(FOLDER / f"{name}-{version}.dist-info") for name, version in pins)
