"""Reads a protocol file. This executes code, so only the command line and the library's entry points may import it."""

import os
from pathlib import Path
from typing import Final

from app.base.storage.file_names import has_suffix
from app.base.storage.texts import find_path, read_text
from chain.characters import UNPRINTABLE
from chain.consensus.file_loading import register
from chain.consensus.protocol_file import NO_FILES, ProtocolFile
from chain.errors import InvalidInput
from chain.wording import quote_value

LIMIT_BYTES: Final = 1024 * 1024


def is_protocol_path(text: str) -> bool:
    """Return whether an argument is the path of a file, not the name of a protocol."""
    return has_suffix(text, ".py") or "/" in text or "\\" in text


def load_protocol(path: str | Path) -> str:
    """Execute a file, and return its value for ``consensus.protocol``. Raises StorageError, InvalidProtocol."""
    if os.environ.get(NO_FILES):
        sentence = f"The protocol can't be {quote_value(str(path))}. Give its name, since a request can't load a file."
        raise InvalidInput(
            "protocol", str(path), "a protocol's name, since a request can't load a file", sentence=sentence
        )
    name = UNPRINTABLE.sub(" ", find_path(str(path)).name)
    return register(ProtocolFile(name, read_text(path, LIMIT_BYTES)))
