"""Messages to the page. app/web/static/site/engine.js receives them."""

from functools import partial

import js
import msgspec
from pyodide.ffi import to_js

from app.base.storage.paths import get_saves, get_shipped_saves
from app.base.storage.saves import Saves


def send(name: str, value: object = None) -> None:
    """Send a value that has a form in JSON."""
    js.sendJson(name, msgspec.json.encode(value).decode())


def write(text: str) -> None:
    """Write to the terminal."""
    js.send("write", text)


def send_file(name: str, content: bytes) -> None:
    """Let the browser download a file."""
    js.send("file", to_js([name, content]))


def open_saves() -> Saves:
    """Return the visitor's saved runs."""
    return Saves(get_saves(), get_shipped_saves(), partial(send, "notice"))
