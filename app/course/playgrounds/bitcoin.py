"""The playgrounds of the unit on Bitcoin. They need btclib, so this module is imported on first use."""

import re
from typing import Final

from app.base.formatting import plural
from app.course.playgrounds.fields import OutputLine, Values, read_number
from app.views.explorer.inspector.assembler import OwnScript, run_pasted
from app.views.explorer.inspector.blocks import RealBlock
from app.views.explorer.inspector.narration import describe_verdict, name_instruction, name_item
from app.views.explorer.inspector.networks import compute_target
from app.views.explorer.inspector.pages import MARKS
from app.views.explorer.inspector.workbench import CoinChoice, choose_coins, edit_genesis, search_nonce

MAX_COINS: Final = 50
MAX_SATOSHIS: Final = 10**15
MAX_LINES: Final = 9
CHECKS_SHOWN: Final = ("Merkle root", "proof of work", "target")


def _read_amounts(text: str) -> list[int]:
    return [read_number(digits, 0, MAX_SATOSHIS) for digits in re.findall(r"[0-9]+", text)[:MAX_COINS]]


def read_choice(values: Values) -> CoinChoice:
    """Return the payment in the fields of the playground on fees. Raises InvalidInput."""
    return choose_coins(
        _read_amounts(values["wallet"]),
        _read_amounts(values["inputs"]),
        price=read_number(values["price"], 0, MAX_SATOSHIS),
        change=read_number(values["change"], 0, MAX_SATOSHIS),
    )


def read_script(values: Values) -> OwnScript:
    """Return the run of the scripts in the fields of their playground. Raises InvalidInput."""
    lock_time, sequence = (read_number(values.get(key, "0"), 0, 2**32 - 1) for key in ("height", "sequence"))
    return run_pasted(values["lock"], values["unlock"], lock_time, sequence)


def read_block(values: Values) -> RealBlock:
    """Return the block in the fields of its playground. Raises InvalidInput."""
    nonce = read_number(values["nonce"], 0, 2**32 - 1)
    return edit_genesis(
        headline=values["headline"], root=values["root"].strip(), bits=values["bits"].strip(), nonce=nonce
    )


def _compute_fee(values: Values) -> tuple[OutputLine, ...]:
    choice = read_choice(values)
    shape = f"{plural(len(_read_amounts(values['inputs'])), 'input')}, {plural(choice.outputs, 'output')}"
    return (
        OutputLine("size", f"{choice.virtual_bytes} virtual bytes: {shape}"),
        OutputLine("fee", f"{choice.fee} satoshis", "strong"),
        OutputLine("fee rate", f"{choice.fee * 100 // choice.virtual_bytes / 100} sat/vB", "accent"),
        OutputLine("you keep", " ".join(map(str, choice.left)) or "nothing", "muted"),
    )


def _compute_script(values: Values) -> tuple[OutputLine, ...]:
    trace, labels = read_script(values)
    lines = []
    for step, after in zip(trace.steps, [*trace.steps[1:], None], strict=True):
        for instruction in trace.phases[step.phase].instructions[step.position : step.position + 1]:
            name = name_instruction(instruction, labels).removeprefix("OP_")
            stack = "fails" if after is None else " ".join(name_item(item, labels) for item in after.stack)
            if not step.is_skipped:
                lines.append(OutputLine("", f"{name:<20.20} → {stack or 'empty'}"))
    verdict = OutputLine("verdict", describe_verdict(trace), "bad" if trace.error else "good")
    return verdict, OutputLine("", f"{'step':<20}   stack, top last", "muted"), *lines[-MAX_LINES:]


def _compute_block(values: Values) -> tuple[OutputLine, ...]:
    block = read_block(values)
    lines = [
        OutputLine("hash", block.id.hex(), "strong"),
        OutputLine("target", f"{compute_target(block.block.header):064x}"),
    ]
    for check in block.checks:
        if check.name in CHECKS_SHOWN:
            mark = MARKS[check.finding]
            lines.append(OutputLine(mark.text, check.text, mark.tone))
    return tuple(lines)


def act_on_block(button: str, values: Values) -> dict[str, str]:
    """Return the fields after computing the Merkle root again and, for ``mine``, searching for a nonce."""
    changes = {"root": read_block({**values, "root": "00" * 32}).tree[-1][0].hex()}
    if button == "mine":
        changes["nonce"] = str(search_nonce(read_block({**values, **changes})))
    return changes


COMPUTES: Final = {"fee": _compute_fee, "script": _compute_script, "block": _compute_block}
