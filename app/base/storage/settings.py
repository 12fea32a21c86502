"""User settings, each with a default and a check.

Invalid stored values fall back to their defaults with a notice. A damaged file does not stop the program.
"""

import re
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final, NamedTuple

from app.base.storage.database import (
    FileKind,
    Notice,
    change_database,
    get_document,
    log_notice,
    put_document,
    read_database,
)
from app.base.storage.errors import StorageError
from chain.characters import is_storable
from chain.errors import InvalidInput, describe_error

Value = str | int | float | bool | None

SETTINGS_FILE: Final = FileKind("settings", format=1, begins_anew=True)
_TABLE: Final = "settings"


class Setting(NamedTuple):
    """Definition of a setting."""

    default: Value
    is_allowed: Callable[[Value], bool]
    allowed: str
    """Description of the allowed values."""


def _is_in(low: float, high: float, *kinds: type) -> Callable[[Value], bool]:
    return lambda value: type(value) in kinds and low <= value <= high  # type: ignore[operator]


SETTINGS: Final[Mapping[str, Setting]] = {
    "theme": Setting(
        "dark",
        lambda value: isinstance(value, str) and 1 <= len(value) <= 64 and is_storable(value),
        "the name of a theme",
    ),
    "speed": Setting(1.0, _is_in(0.1, 10_000, int, float), "a number from 0.1 to 10000"),
    "account": Setting(0, _is_in(0, 2**31 - 1, int), "the number of an account, from 0"),
    "wallet": Setting(
        "wallet.json",
        lambda value: isinstance(value, str) and re.fullmatch(r"wallet(-[1-9][0-9]?)?\.json", value) is not None,
        "the file name of a wallet, such as wallet-2.json",
    ),
    "auto_lock_min": Setting(15, _is_in(1, 24 * 60, int), "whole minutes from 1 to 1440"),
    "ascii": Setting(False, lambda value: isinstance(value, bool), "true or false"),
    "tour": Setting("new", lambda value: value in ("new", "on", "over"), "new, on or over"),
    "story": Setting("", lambda value: isinstance(value, str), "the name of the save that the tour replays"),
}


def check_setting(name: str, value: Value) -> Value:
    """Return the value if it is allowed. Raises InvalidInput."""
    setting = SETTINGS.get(name)
    if setting is None:
        raise InvalidInput("setting", name, choices=SETTINGS)
    if not setting.is_allowed(value):
        raise InvalidInput(f"setting {name}", value, setting.allowed)
    return value


class Settings:
    """The user's settings, read once and written on every change."""

    def __init__(self, path: Path, on_notice: Notice = log_notice) -> None:
        self._path = path
        self._on_notice = on_notice
        self._values = self._read()

    def __getitem__(self, name: str) -> Value:
        """Return the value of a setting. Raises InvalidInput for an unknown name."""
        if name not in SETTINGS:
            raise InvalidInput("setting", name, choices=SETTINGS)
        return self._values.get(name, SETTINGS[name].default)

    def change(self, name: str, value: Value) -> None:
        """Store one value, keeping other programs' changes to other settings. Raises InvalidInput, StorageError."""
        check_setting(name, value)
        with change_database(self._path, SETTINGS_FILE, on_notice=self._on_notice) as database:
            put_document(database, _TABLE, {**(get_document(database, _TABLE) or {}), name: value})
        self.override(name, value)

    def override(self, name: str, value: Value) -> None:
        """Change a value until the program ends."""
        self._values[name] = value

    def _read(self) -> dict[str, Value]:
        try:
            stored = get_document(read_database(self._path, SETTINGS_FILE, self._on_notice), _TABLE) or {}
        except StorageError as error:
            self._on_notice(f"{str(error).rstrip('.')}. Using the default settings.")
            return {}
        values: dict[str, Value] = {}
        for name, value in stored.items():
            if name not in SETTINGS:
                continue
            try:
                values[name] = check_setting(name, value)
            except InvalidInput as error:
                self._on_notice(f"{self._path}: {describe_error(error)} The default is used instead.")
        return values
