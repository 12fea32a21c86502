"""Models for the debugger screen: source position, gas per line, stack, memory, storage and calls."""

import re
from functools import partial
from itertools import islice
from typing import Any, Final

from rich.cells import cell_len

from app.base.formatting import format_coins, format_count
from app.base.models import Cell, CellKind, Column, Marked, NamedValue, Table, Tone
from app.base.text import clean
from app.run.address_fields import build_address_field, build_phrase_field
from app.run.address_holders import Holders
from app.run.contracts.contracts import NO_ABI, describe_data
from app.run.contracts.debugger import Debugger
from app.run.contracts.failure_causes import find_cause
from app.run.contracts.notation import adapt_holders
from app.run.contracts.storage import describe_path, describe_value, get_cell_kind
from app.run.contracts.values import format_integer, shorten_integer, write_value
from app.views.contracts.console_log import is_log, list_logs, read_log
from app.views.contracts.debugger_variables import build_variable_table
from chain.contracts.abi import NO_ENUMS, Abi, Enums
from chain.contracts.artifact import Artifact
from chain.contracts.evm.message import Halt
from chain.contracts.source_map import SourceFile
from chain.contracts.source_steps import StackEntry
from chain.contracts.storage_layout import WORD_BYTES
from chain.contracts.storage_places import StorageValue
from chain.contracts.tracer import StorageChange, TracedCall
from chain.errors import InvalidEncoding
from chain.units import Address

MAX_DIGITS: Final = 14
"""Maximum width of a number in the before and after columns."""
MAX_MARKED_LINES: Final = 6
_MAX_MEASURED_WRITES: Final = 50
_LEAST_ADDRESS: Final = 1 << 64
"""A smaller word is taken for a number."""
UNMAPPED: Final = "unmapped"
_OTHER_BREAKS: Final = re.compile(r"[\r\v\f\x1c-\x1e\x85\u2028\u2029]")
"""Characters that end a line for Python, but not in a source map."""


def find_file(debugger: Debugger) -> SourceFile | None:
    """Return the file that the current step is in, or None if its code has no source."""
    artifact = debugger.get_artifact(debugger.call)
    if artifact is None or not debugger.sources.has_source(debugger.call):
        return None
    file = artifact.sources[debugger.sources.find_file(debugger.index)]
    return file._replace(text=_OTHER_BREAKS.sub(" ", file.text))


def build_marked(debugger: Debugger) -> Marked | None:
    """Return the current range, with its columns as they are drawn."""
    span = debugger.find_span(debugger.index) if len(debugger.trace) else None
    file = find_file(debugger) if span is not None else None
    if span is None or file is None:
        return None
    lines = dict(enumerate(file.text.split("\n"), 1))

    def count_cells(line: int, column: int) -> int:
        return cell_len(lines.get(line, "")[:column].replace("\t", "    "))

    start = count_cells(span.line, span.column)
    if span.end_line - span.line > MAX_MARKED_LINES:  # a whole function or block: mark its first line
        return Marked(span.line, start, span.line, 10**6)
    return Marked(span.line, start, span.end_line, count_cells(span.end_line, span.end_column))


def build_gas_notes(debugger: Debugger) -> dict[int, str]:
    """Return the gas used by each line of the shown file in the running contract, over the whole transaction."""
    file = debugger.sources.find_file(debugger.index)
    gas = debugger.sources.compute_gas(debugger.call.code)
    return {line[1]: format_count(used) for line, used in gas.items() if line is not None and line[0] == file}


def describe_source(debugger: Debugger) -> str:
    """Return the title of the source: its file, and the contract's gas that no line shows."""
    file = find_file(debugger)
    if file is None:
        return "Opcodes · no source available"
    title = f"{clean(file.name, 40)} · gas per line"
    unmapped = debugger.sources.compute_gas(debugger.call.code).get(None)
    return f"{title} · {format_count(unmapped)} {UNMAPPED}" if unmapped else title


def _build_line_field(debugger: Debugger) -> NamedValue:
    line = debugger.sources.find_line(debugger.index)
    if line is None:
        note = "no matching source line" if debugger.sources.has_source(debugger.call) else "no source"
        return NamedValue("line", "line", UNMAPPED, "warning", note=note)
    frame = debugger.sources.get(debugger.index).frame
    note = clean(frame.function.name, 60) if frame else ""
    return NamedValue("line", "line", clean(str(line), 60), note=note, whole=str(line))


def describe_position(debugger: Debugger) -> str:
    """Return the number, line, function and opcode of the current step."""
    line = _build_line_field(debugger)
    count = f"step {format_count(debugger.index + 1)} of {format_count(len(debugger.trace))}"
    return " · ".join(filter(None, (count, line.value, line.note, debugger.step.name)))


def build_step_fields(debugger: Debugger, holders: Holders) -> tuple[NamedValue, ...]:
    step = debugger.step
    call = debugger.call
    artifact = debugger.get_artifact(debugger.call)
    reason = artifact.reasons.get(step.pc, "") if artifact and not debugger.creates(call) else ""
    way = "delegate call" if call.kind == "DELEGATECALL" else ""
    tone: Tone = "good" if debugger.trace.result.success else "bad"
    return (
        NamedValue("step", "step", f"{format_count(step.index + 1)} of {format_count(len(debugger.trace))}"),
        _build_line_field(debugger),
        NamedValue("opcode", "opcode", f"{step.name} at {step.pc}", "accent", note=reason),
        NamedValue("gas", "gas left", format_count(step.gas), note=f"costs {format_count(step.cost)}"),
        build_phrase_field("contract", "in", partial(describe_location, call, artifact), holders, "strong", note=way),
        build_address_field("caller", "called by", call.caller, holders),
        NamedValue("value", "with", format_coins(call.value, holders.ledger) if call.value else "no coins", "muted"),
        build_phrase_field("outcome", "result", partial(describe_outcome, debugger), holders, tone),
    )


def _name_contract(call: TracedCall, artifact: Artifact | None, holders: Holders) -> str:
    """Return the name of a call's contract. A delegate call runs other code, which is named by its source."""
    name = "" if call.kind == "DELEGATECALL" else holders.name_contract(call.address)
    is_nameless = not name and holders.get(call.address) is None
    return artifact.name if artifact and is_nameless else holders.describe(call.address)


def describe_location(call: TracedCall, artifact: Artifact | None, holders: Holders) -> str:
    name = _name_contract(call, artifact, holders)
    function = artifact.abi.find_function(call.data) if artifact else None
    return f"{name}.{function.name}" if function else name


def _find_abi(debugger: Debugger, call: TracedCall) -> Abi:
    """Return the ABI of a call's contract, or for a proxy that of the code which gets the call's data."""
    artifact = debugger.get_artifact(call)
    abi = artifact.abi if artifact else NO_ABI
    for inner in islice(debugger.trace.calls, call.index + 1, None):
        if abi.find_function(call.data) is not None or inner.depth <= call.depth:
            break
        if inner.kind == "DELEGATECALL" and inner.data == call.data and (artifact := debugger.get_artifact(inner)):
            abi = artifact.abi
    return abi


def describe_outcome(debugger: Debugger, holders: Holders) -> str:
    """Return what the transaction's call returned, or why it failed."""
    result = debugger.trace.result
    call = debugger.trace.calls[0]
    abi = _find_abi(debugger, call)
    if result.success:
        function = None if debugger.creates(call) else abi.find_function(call.data)
        if function is None or not function.outputs:
            return "succeeded"
        try:
            values = function.decode_output(result.output)
        except InvalidEncoding:  # the artifact may belong to other code
            return "succeeded"
        texts = (
            write_value(output.type, value, holders) for output, value in zip(function.outputs, values, strict=True)
        )
        return f"returned {', '.join(texts)}"
    line = debugger.sources.failed_line
    doubt = " (line uncertain)" if line is not None and line.is_uncertain else ""
    if result.error is not Halt.REVERT:
        return f"{result.error}{doubt}"
    if result.output:
        return f"reverted{doubt}: {debugger.library.explain_revert(result.output, abi, holders)}"
    cause = find_cause(debugger.sources)
    return f"reverted{doubt}: {cause.text if cause else 'no reason given'}"


def describe_word(word: int, holders: Holders) -> str:
    """Format a word by its most likely type: a known address, a small number, or 32 bytes."""
    if word < _LEAST_ADDRESS:
        return f"{format_integer(word)}"
    if word < 1 << 160 and (known := holders.get(Address(word.to_bytes(20)))) is not None:
        return clean(known.name, 40)
    return f"{word:#x}"


def _get_word_kind(word: int) -> CellKind:
    return "integer" if word < _LEAST_ADDRESS else "text"


def _build_stack_row(depth: int, word: int, holders: Holders) -> tuple[Cell, ...]:
    return Cell(str(depth), "muted"), Cell(describe_word(word, holders), kind=_get_word_kind(word))


def _build_write_row(debugger: Debugger, change: StorageChange, holders: Holders) -> tuple[Cell, ...]:
    *_, call = debugger.sources.iter_delegating(debugger.trace.calls[change.call])
    owner = _name_contract(call, debugger.get_artifact(call), holders)
    variables = debugger.sources.find_values(change)
    running = debugger.get_artifact(debugger.trace.calls[change.call])
    enums = running.enums if running else NO_ENUMS
    holders = adapt_holders(holders, running)
    shown = [
        (describe_path(variable.path, holders, enums), *describe_change(variable, change, holders, enums))
        for variable in variables
    ]
    changed = [row for row in shown if row[1] != row[2]]
    before_kind = after_kind = get_cell_kind(variables[0]) if len(variables) == 1 else None
    if not changed:
        before_kind, after_kind = map(_get_word_kind, (change.old, change.new))
        word = f"{change.key:#x}"
        words = (describe_word(change.old, holders), describe_word(change.new, holders))
        slot = word if len(word) < 12 else f"{word[:12]}…"
        changed = [(debugger.sources.get(change.step).target or slot, *words)]
    names, befores, afters = (", ".join(column) for column in zip(*changed, strict=True))
    tone: Tone = "text" if change.step < debugger.index else "muted"
    mark = Cell("✔", "good") if change.step < debugger.index else Cell(" ")
    if change.step == debugger.index:
        tone = "warning"
        mark = Cell("▸", "warning")
    where = Cell(clean(f"{names} · {owner}", 100), tone)
    return mark, where, Cell(befores, "muted", before_kind), Cell(afters, tone, after_kind)


def _build_write_table(debugger: Debugger, holders: Holders) -> Table[StorageChange]:
    """The values take only the room that they need, which leaves more for the names."""
    writes = debugger.trace.storage_changes
    build_row = partial(_build_write_row, debugger, holders=holders)
    rows = list(map(build_row, writes)) if len(writes) <= _MAX_MEASURED_WRITES else []

    def fit(title: str, column: int) -> Column:
        cells = max((cell_len(row[column].text) for row in rows), default=MAX_DIGITS)
        return Column(title, min(max(cells, len(title)), MAX_DIGITS), "right", kind="integer")

    columns = Column("", 1), Column("where", 14, is_flexible=True, kind="sentence"), fit("before", 2), fit("after", 3)
    return Table(f"Storage {len(writes)}", columns, writes, build_row, empty="No writes")


def _build_log_row(debugger: Debugger, call: TracedCall, holders: Holders) -> tuple[Cell, ...]:
    text = clean(read_log(call.data, holders.describe), 300)
    is_printed = call.first_step <= debugger.index
    return (Cell("✔", "good"), Cell(text)) if is_printed else (Cell(" "), Cell(text, "muted"))


def describe_change(
    variable: StorageValue, change: StorageChange, holders: Holders, enums: Enums = NO_ENUMS
) -> tuple[str, str]:
    """Return a value before and after. For numbers too long to compare, the second is the difference."""
    before, after = (describe_value(variable, word, holders, enums) for word in (change.old, change.new))
    is_number = variable.kind.startswith("uint") and variable.size == WORD_BYTES
    if not is_number or max(len(before), len(after)) <= MAX_DIGITS or before == after:
        return before, after
    delta = change.new - change.old
    sign = "+" if delta > 0 else "−"
    return shorten_integer(change.old, MAX_DIGITS), sign + shorten_integer(abs(delta), MAX_DIGITS - 1)


def _build_call_row(debugger: Debugger, call: TracedCall, holders: Holders) -> tuple[Cell, ...]:
    """Return a row of the call tree, with the current call marked."""
    artifact = debugger.get_artifact(call)
    is_here = call is debugger.call
    name = _name_contract(call, artifact, holders)
    text = describe_data(call.data, _find_abi(debugger, call), adapt_holders(holders, artifact))
    what = "created" if debugger.creates(call) else text
    tone: Tone
    if is_here:
        mark = "▸"
        tone = "strong"
    elif call.error:
        mark = "✖"
        tone = "bad"
    else:
        mark = " "
        tone = "text"
    return (
        Cell(f"{mark} {'  ' * call.depth}{clean(name, 30)} · {clean(what, 100)}", tone),
        Cell(format_coins(call.value, holders.ledger, 2) if call.value else "", "muted"),
        Cell(format_count(call.gas_used), "muted"),
    )


def _build_function_row(debugger: Debugger, entry: StackEntry, holders: Holders) -> tuple[Cell, ...]:
    """Return a row of the call stack: a function, and the line at which it is or waits."""
    artifact = debugger.get_artifact(entry.call)
    name = describe_location(entry.call, artifact, holders) if entry.function is None else str(entry.function)
    line = artifact.find_line(entry.span) if artifact is not None else None
    return Cell(clean(name, 80)), Cell(UNMAPPED if line is None else clean(str(line), 60), "muted")


def build_tables(debugger: Debugger, holders: Holders) -> dict[str, Table[Any]]:
    """Return variables, console and storage writes (future ones dimmed), call stack, stack, call tree and memory."""
    step, changes = debugger.inspect_step()
    changed = {at for at, _, _ in changes}
    logs = list_logs(debugger.trace)
    calls = [call for call in debugger.trace.calls if not is_log(call)]
    return {
        "variables": build_variable_table(debugger, holders),
        "console": Table(
            f"Console {len(logs)}",
            (Column("", 1), Column("console.log", 20, is_flexible=True)),
            logs,
            lambda call: _build_log_row(debugger, call, holders),
        ),
        "writes": _build_write_table(debugger, holders),
        "functions": Table(
            "Call stack",
            (Column("function, innermost first", 20, is_flexible=True), Column("line", 22, kind="sentence")),
            list(debugger.sources.iter_stack(debugger.index)),
            lambda entry: _build_function_row(debugger, entry, holders),
        ),
        "stack": Table(
            "Stack",
            (Column("", 3, "right", kind="quantity"), Column("stack, top first", 20, is_flexible=True)),
            range(len(step.stack)),
            lambda depth: _build_stack_row(depth, step.stack[-1 - depth], holders),
            empty="Empty",
        ),
        "calls": Table(
            f"Calls {len(calls)}",
            (
                Column("calls", 30, is_flexible=True, kind="sentence"),
                Column("coins", 10, "right", kind="quantity"),
                Column("gas", 9, "right", kind="quantity"),
            ),
            calls,
            lambda call: _build_call_row(debugger, call, holders),
        ),
        "memory": Table(
            "Memory",
            (Column("at", 6, "right", kind="sentence"), Column("memory", 64, is_flexible=True)),
            range(0, len(step.memory), WORD_BYTES),
            lambda at: (
                Cell(f"{at:#x}", "muted"),
                Cell(step.memory[at : at + WORD_BYTES].hex(), "warning" if at in changed else "text"),
            ),
            empty="Empty",
        ),
    }
