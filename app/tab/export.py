"""The browser's Export: a backup of the user's files, without the unencrypted phrase of the throwaway accounts."""

import io
import zipfile
from pathlib import Path
from typing import TYPE_CHECKING, Final

from app.base.commands import name_key
from app.base.formatting import join_names
from app.base.storage.paths import get_home
from app.base.storage.throwaway_file import THROWAWAY_FILE, is_throwaway_file
from app.base.storage.wallet_files import list_quietly
from app.run.saves.journal import SUFFIX

if TYPE_CHECKING:
    from app.terminal.application import ChainroomApp

EXPORT_NAME: Final = "chainroom.zip"
_CONTENT: Final = "The file is a backup of your lessons, wallets, runs and classes, with any speaker notes and answers."
_OF_RUNNING_PROGRAM: Final = (".lock", ".tmp", ".voters", SUFFIX)


def list_exported(home: Path) -> list[Path]:
    """Return the files that an export has."""
    files = [path for path in sorted(home.rglob("*")) if path.is_file() and not path.name.endswith(_OF_RUNNING_PROGRAM)]
    return [path for path in files if not is_throwaway_file(path.relative_to(home))]


def build_export(home: Path) -> bytes:
    """Return the files as a ZIP archive."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for path in list_exported(home):
            archive.write(path, path.relative_to(home))
    return content.getvalue()


def describe_export(app: ChainroomApp | None, *, is_on_map: bool) -> str:
    """Say what an export has, and how to take a throwaway account along. ``app`` is the program, if that runs."""
    if not (get_home() / THROWAWAY_FILE).exists():
        return _CONTENT
    steps = []
    if is_on_map:
        steps.append("choose “Open the whole program” on the front page")
    elif app is not None and not app.has_throwaway_file:
        steps.append("open your own network")
    is_open = not list_quietly(get_home()) if app is None else app.wallets.throwaway is not None
    if not is_open:
        steps.append("switch to it in the wallet's menu")
    steps += [f"press {name_key('wallet.make')} on the Wallet screen", "export again"]
    return f"{_CONTENT} Your throwaway account is left out. To take it along, {join_names(steps)}."
