"""Compiled projects of several files, from ``material``.

``bank`` is the output of solc 0.8.39 without the optimiser (plain), with it (optimized), and with it via IR (ir). The
last has the declarations of the syntax trees instead of a storage layout. ``modules`` is the output of Vyper 0.4.3.
"""

import json
from pathlib import Path
from typing import Any

MATERIAL = Path(__file__).parent / "material"
MODES = ("plain", "optimized", "ir")


def _read_build(output: Path, pattern: str, folder: str) -> dict[str, Any]:
    texts = {folder + path.name: path.read_text(encoding="utf-8") for path in sorted(output.parent.glob(pattern))}
    sources = {name: {"content": text} for name, text in texts.items()}
    return {"input": {"sources": sources}, "output": json.loads(output.read_bytes())}


def read_bank(mode: str) -> dict[str, Any]:
    """Return the build info of a bank that inherits, uses two libraries, and can stand behind a proxy."""
    return _read_build(MATERIAL / "bank" / f"{mode}.json", "*.sol", "src/")


def read_jar() -> dict[str, Any]:
    """Return the build info of a Vyper contract with a module."""
    return _read_build(MATERIAL / "modules" / "output.json", "*.vy", "")
