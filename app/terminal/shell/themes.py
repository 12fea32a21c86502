"""Themes: TOML files, validated before Textual sees them.

A theme file has the fields of Textual's ``Theme`` plus ``[variables]``. chainroom's own variables have dark and light
defaults, so every theme, including Textual's own, works with all widgets. An invalid file is skipped with a message.
Tests check the contrast of the shipped themes (text 4.5:1, projector 7:1, head colours 3:1).
Source: contrast ratio from WCAG 2.2, 1.4.3; colour-blind-safe colours from Okabe and Ito (2008).
"""

import re
from collections.abc import Iterable
from pathlib import Path
from typing import Annotated, Any, Final, NamedTuple

import msgspec
from msgspec import Meta
from textual.app import App
from textual.color import Color, ColorParseError
from textual.theme import BUILTIN_THEMES, Theme

from app.base.storage.errors import StorageError
from app.base.storage.file_names import list_files
from app.base.storage.paths import get_shipped_themes
from app.base.storage.texts import read_text
from chain.errors import InvalidInput, describe_error
from chain.schema import join_key
from chain.toml_reader import TomlReader

THEMES_FOLDER: Final = get_shipped_themes()
"""Folder of the shipped themes."""
DEFAULT_THEME: Final = "chainroom-dark"
LARGEST_FILE_BYTES: Final = 64_000

OWN_VARIABLES: Final[dict[str, tuple[str, str]]] = {
    "muted": ("#9aa4bd", "#5a5f6b"),
    "line": ("#46527a", "#a39f94"),
    "land": ("#33415f", "#c3bda9"),
    "link": ("#3f6a86", "#8aa3b5"),
    "link-active": ("#8fc7e8", "#1f5f8b"),
    "flight-block": ("#fff2c4", "#8a2c00"),
    "flight-tail": ("#e8b04a", "#d0711c"),
    "flight-transaction": ("#7d8fb8", "#6f7f99"),
    "head-1": ("#57d9b4", "#00705a"),
    "head-2": ("#ffb454", "#a85700"),
    "head-3": ("#c99bff", "#7a3fb8"),
    "head-4": ("#ff7f96", "#c02a4c"),
    "head-5": ("#7fb2ff", "#1f5fbf"),
    "head-6": ("#d5e06a", "#667000"),
    "final": ("#8fd7ff", "#14608f"),
    "stale": ("#8b8597", "#6f6a73"),
    "pending": ("#ffd479", "#8a5a00"),
    "attack": ("#ff6b6b", "#c1121f"),
    "unfilled": ("#2a3350", "#d9d3c4"),
    "fee-1": ("#4a5f9e", "#9db4d8"),
    "fee-2": ("#4a93b5", "#5f9ec2"),
    "fee-3": ("#57c9a7", "#2f9c86"),
    "fee-4": ("#e8b04a", "#d08a1c"),
    "fee-5": ("#ff7a59", "#c9472a"),
}
"""Variable → (dark default, light default). A theme can override them in ``[variables]``."""


class InvalidTheme(InvalidInput):
    """An invalid theme file."""


class LoadedThemes(NamedTuple):
    """Result of loading theme folders."""

    themes: tuple[Theme, ...]
    """Valid themes. A later file replaces an earlier theme with the same name."""
    problems: tuple[str, ...]
    """One message for each skipped file."""


def get_variable_defaults(*, dark: bool) -> dict[str, str]:
    """Return our variables for ``App.get_theme_variable_defaults``."""
    return {name: values[0 if dark else 1] for name, values in OWN_VARIABLES.items()}


_COLOURS: Final = 'a colour in quotes, such as "#57d9b4"'
_Colour = Annotated[str, Meta(description=_COLOURS)]
_Share = Annotated[float, Meta(ge=0, le=1)]
_Name = Annotated[
    str, Meta(pattern=r"^[a-z0-9][a-z0-9-]{0,39}\Z", description="up to 40 lower-case letters, digits and dashes")
]
_Style = Annotated[
    str, Meta(pattern=r"^[A-Za-z0-9#%$., ()-]{1,80}\Z", description='a style in quotes, such as "#57d9b4" or "bold"')
]
_VARIABLE: Final = re.compile(r"[a-z][a-z0-9-]{0,59}")
_COLOUR_KEYS: Final = (
    *("primary", "foreground", "background", "secondary", "warning", "error", "success", "accent"),
    *("surface", "panel", "boost"),
)


class ThemeFile(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The keys of a theme. Those that it leaves out get Textual's defaults."""

    name: _Name
    primary: _Colour
    foreground: _Colour
    background: _Colour
    secondary: _Colour | None = None
    warning: _Colour | None = None
    error: _Colour | None = None
    success: _Colour | None = None
    accent: _Colour | None = None
    surface: _Colour | None = None
    panel: _Colour | None = None
    boost: _Colour | None = None
    dark: bool | None = None
    luminosity_spread: _Share | None = None
    text_alpha: _Share | None = None
    variables: dict[str, _Style] = {}


def parse_theme(text: str, file_name: str = "theme") -> Theme:
    """Parse a theme file. Raises InvalidTheme."""
    with TomlReader(InvalidTheme, text, file_name) as reader:
        theme = reader.convert(reader.parse(), ThemeFile)
        with reader.at("name"):
            if theme.name in BUILTIN_THEMES:
                reader.refuse("name", "a built-in Textual theme already has this name")
        for key in _COLOUR_KEYS:
            with reader.at(key):
                _check_colour(key, getattr(theme, key))
        for name, value in theme.variables.items():
            with reader.at(key := join_key("variables", name)):
                if not _VARIABLE.fullmatch(name):
                    reader.refuse(
                        key, "a name must start with a letter and have at most 60 lower-case letters, digits and dashes"
                    )
                if name in OWN_VARIABLES:
                    _check_colour(key, value)
    return Theme(**{key: value for key, value in msgspec.structs.asdict(theme).items() if value is not None})


def _check_colour(key: str, text: str | None) -> None:
    try:
        if text is not None:
            Color.parse(text)
    except ColorParseError:
        raise InvalidTheme(key, text, _COLOURS, is_key=True) from None


def load_themes(folders: Iterable[Path] = (THEMES_FOLDER,), name: str = "") -> LoadedThemes:
    """Load the ``*.toml`` files in the folders, sorted by name: all, or those that mention a theme.

    Missing folders are ignored.
    """
    themes: dict[str, Theme] = {}
    problems = []
    for path in (path for folder in folders for path in list_files(folder, ".toml")):
        try:
            if name in (text := read_text(path, LARGEST_FILE_BYTES)):
                theme = parse_theme(text, path.name)
                themes[theme.name] = theme
        except (InvalidTheme, StorageError) as error:
            problems.append(f"theme {path.name} skipped: {describe_error(error)}")
    return LoadedThemes(tuple(themes.values()), tuple(problems))


def install_themes(app: App[Any], folders: Iterable[Path] = (THEMES_FOLDER,), name: str = "") -> tuple[str, ...]:
    """Register the themes with the application; return the problems, one message each."""
    loaded = load_themes(folders, name)
    for theme in loaded.themes:
        app.register_theme(theme)
    return loaded.problems
