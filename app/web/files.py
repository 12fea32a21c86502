"""The files of the front end, and the terminal themes' colours for them."""

from functools import cache
from pathlib import Path
from typing import Any, Final

from app.base.storage.paths import get_shipped_themes
from chain.schema import read_toml

STATIC: Final = Path(__file__).parent / "static"


@cache
def build_page(name: str, has_site: bool) -> str:
    """Return a page of the server: ``class``, or ``dev`` for developers.

    ``has_site`` offers to open the program in the browser.
    """
    text = (STATIC / "class" / f"{name}.html").read_text(encoding="utf-8")
    return text.replace("/* colours */", build_colours()).replace("HAS_SITE", str(has_site).lower())


def read_colours(theme: str) -> dict[str, str]:
    """Return the colours of the theme ``dark`` or ``light`` by name."""
    path = get_shipped_themes() / f"chainroom-{theme}.toml"
    table: dict[str, Any] = read_toml(path.read_text(encoding="utf-8"))
    return {name: value for name, value in (table | table["variables"]).items() if str(value).startswith("#")}


def build_colours() -> str:
    """Return a style sheet with a variable for each colour. Elements of the class ``dark`` are never light."""
    dark = _declare(read_colours("dark"))
    light = _declare(read_colours("light"))
    return f":root, .dark {{ {dark} }} @media (prefers-color-scheme: light) {{ :root {{ {light} }} }}"


def _declare(colours: dict[str, str]) -> str:
    return " ".join(f"--{name}: {value};" for name, value in colours.items())
