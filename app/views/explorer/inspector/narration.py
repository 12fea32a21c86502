"""Words for the instructions of a script and for the items on its stack."""

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Final

import tomli
from btclib.script.engine.script import DISABLED_OP_CODES
from btclib.script.script import OP_CODE_NAME_FROM_INT
from btclib.utils import decode_num

from app.base.formatting import plural
from app.views.explorer.inspector.mistakes import explain_failure
from app.views.explorer.inspector.stepper import ScriptTrace, ScriptWord, is_public_key, is_signature

Labels = Mapping[bytes, str]
"""Names for the keys, signatures and hashes that an author has written by name."""
DISABLED: Final = frozenset(OP_CODE_NAME_FROM_INT.get(opcode) for opcode in DISABLED_OP_CODES)


@cache
def _read_meanings() -> dict[str, str]:
    return tomli.loads(Path(__file__).with_name("opcodes.toml").read_text(encoding="utf-8"))


def name_item(item: bytes, labels: Labels) -> str:
    """Return a short name for an item: its label, its number or text, or what its form suggests, and its beginning."""
    if item in labels:
        return labels[item]
    if len(item) <= 4:
        return str(decode_num(item)) if item else "0"
    if item.isascii() and item.decode().isprintable():
        return f"'{item.decode()[:40]}'"
    return f"{_guess_kind(item)} {item[:4].hex()}…"


def _guess_kind(item: bytes) -> str:
    if is_public_key(item):
        return "key"
    if is_signature(item):
        return "signature"
    return f"{len(item)} bytes"


def name_instruction(instruction: ScriptWord, labels: Labels) -> str:
    """Return an instruction as it is listed."""
    if instruction.name != "push" or instruction.data is None:
        return instruction.name
    return f"<{name_item(instruction.data, labels)}>"


def explain_instruction(instruction: ScriptWord) -> str:
    """Return what an instruction does."""
    name = instruction.name
    if name in _read_meanings():
        return _read_meanings()[name]
    if instruction.data is not None:
        return f"Pushes {plural(len(instruction.data), 'byte')} of data."
    if name.removeprefix("OP_").isdigit():
        return f"Pushes the number {name.removeprefix('OP_')}."
    if name.startswith("OP_NOP"):
        return "Does nothing."
    if name in DISABLED:
        return "This opcode is disabled: the script fails, even in a branch that isn't taken."
    return "This opcode has no meaning yet: the script fails if it is executed."


def describe_verdict(trace: ScriptTrace) -> str:
    """Return whether the input may spend the output, and if not, why."""
    if not trace.error:
        return "Valid: the input may spend this output."
    return f"Invalid: {describe_error(trace)}."


def describe_error(trace: ScriptTrace) -> str:
    """Return why the input may not spend the output, as part of a sentence; empty if it may."""
    return explain_failure(trace) if trace.error else ""
