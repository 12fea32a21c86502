"""What each opcode does, in a sentence from the file opcodes.toml."""

from functools import cache
from pathlib import Path

import tomli


def explain_opcode(name: str) -> str:
    """Return a sentence about an opcode. All sizes of PUSH, DUP, SWAP and LOG have the same."""
    texts = _read_texts()
    return texts.get(name) or texts[name.rstrip("0123456789")]


@cache
def _read_texts() -> dict[str, str]:
    return tomli.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
