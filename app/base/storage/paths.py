"""File locations.

==============  =====================================================================================
user files      the platform's user data directory, or ``CHAINROOM_HOME``
cache           the platform's user cache directory, or ``cache`` in ``CHAINROOM_HOME``
user saves      ``--saves DIR``, else ``CHAINROOM_SAVES``, else ``saves`` in the directory above
packaged files  ``themes/``, ``saves/``, ``docs/`` and ``try/``; the lessons; ``chain/scenarios``
==============  =====================================================================================

The first four are beside ``app`` in a checkout and in a browser tab. In a wheel, setup.py puts them in ``app/shipped``.
"""

import os
from contextlib import suppress
from pathlib import Path

from app.base.storage.errors import StorageError

NOWHERE = Path(os.devnull)
"""Stands in for a folder. Its databases are empty, and can't be changed."""
_ROOT = Path(__file__).resolve().parents[3]
_chosen_folders: dict[Path, Path] = {}
"""Where the folders that the user has chosen were last found."""


def expand_home(path: str | Path) -> Path:
    """Expand ``~``. Unlike ``Path.expanduser``, this leaves paths of unknown users unchanged instead of failing."""
    user = "".join(Path(path).parts[:1])
    is_known = user == "~" or os.path.isdir(os.path.expanduser(user))  # Windows makes up a folder for any name
    return Path(os.path.expanduser(path) if is_known else path)


def make_absolute(path: Path) -> Path:
    """Return a path from the root. Raises StorageError if it is relative to a working folder that has been deleted."""
    try:
        return path.absolute()
    except OSError:
        raise StorageError(
            "cannot be found, because the working folder has been deleted. Use a full path", path
        ) from None


def _locate_chosen(folder: str | Path) -> Path:
    """Return a folder for user files, which must not get lost if the working folder is deleted meanwhile."""
    path = expand_home(folder)
    try:
        _chosen_folders[path] = make_absolute(path)
    except StorageError:
        if path not in _chosen_folders:
            raise
        return Path(os.path.normpath(_chosen_folders[path]))  # “..” no longer leads out of the deleted folder
    return _chosen_folders[path]


def get_home() -> Path:
    """Return the directory of all user files. It need not exist."""
    if chosen := os.environ.get("CHAINROOM_HOME"):
        return _locate_chosen(chosen)
    from platformdirs import user_data_path

    return user_data_path("chainroom", appauthor=False)


def get_cache() -> Path:
    """Return the directory of files that can be deleted at any time. It need not exist."""
    if os.environ.get("CHAINROOM_HOME"):
        return get_home() / "cache"
    from platformdirs import user_cache_path

    return user_cache_path("chainroom", appauthor=False)


def get_saves(option: Path | None = None) -> Path:
    """Return the directory of the user's saved runs. ``option`` is the value of ``--saves``. Raises StorageError."""
    chosen = option or os.environ.get("CHAINROOM_SAVES")
    path = _locate_chosen(chosen) if chosen else get_home() / "saves"
    for ancestor in (path, *path.parents):
        if ancestor.is_file():
            advice = "Choose one with --saves, CHAINROOM_SAVES or CHAINROOM_HOME"
            raise StorageError(f"is a file, but saved runs need a folder. {advice}", ancestor)
    return path


def get_wallet_file() -> Path:
    """Return the wallet file."""
    return get_home() / "wallet.json"


def get_settings_file() -> Path:
    """Return the settings file."""
    return get_home() / "settings.json"


def get_themes() -> Path:
    """Return the directory of the user's themes."""
    return get_home() / "themes"


def _get_shipped(name: str) -> Path:
    """Return one of the directories that a wheel has in another place than a checkout."""
    installed = _ROOT / "app" / "shipped"
    return (installed if installed.is_dir() else _ROOT) / name


def get_shipped_saves() -> Path:
    """Return the directory of packaged runs."""
    return _get_shipped("saves")


def get_shipped_site() -> Path:
    """Return the directory of the browser version, which exists if tools/build_site.py has built it.

    A site that was built after the installation is in the folder from which chainroom was installed.
    """
    return list_site_folders()[0]


def list_site_folders() -> list[Path]:
    """Return the site, and then where to find the Solidity compiler, which a wheel leaves out of it."""
    packaged = _get_shipped("try")
    source = _find_source()
    if source is None or not os.path.isfile(source / "try" / "index.html"):
        return [packaged]
    return [packaged, source / "try"] if packaged.is_dir() else [source / "try"]


def _find_source() -> Path | None:
    """Return the local folder from which chainroom was installed, as installers record it (PEP 610)."""
    import json
    from urllib.parse import urlsplit
    from urllib.request import url2pathname

    for record in _ROOT.glob("chainroom-*.dist-info/direct_url.json"):
        with suppress(OSError, ValueError, KeyError):
            url = urlsplit(json.loads(record.read_bytes())["url"])
            if url.scheme == "file":
                return Path(url2pathname(url.path))
    return None


def get_site() -> str:
    """Return the URL of the browser version for shared links, from ``CHAINROOM_SITE``. Empty if unset."""
    return os.environ.get("CHAINROOM_SITE", "").partition("#")[0].strip()


def get_shipped_themes() -> Path:
    """Return the directory of packaged themes."""
    return _get_shipped("themes")


def get_shipped_manual() -> Path:
    """Return the directory of the manual."""
    return _get_shipped("docs")


def get_shipped_lessons() -> Path:
    """Return the directory of the course."""
    return _ROOT / "app" / "course" / "lessons"


def get_shipped_scenarios() -> Path:
    """Return the directory of packaged scenarios."""
    return _ROOT / "chain" / "scenarios"
