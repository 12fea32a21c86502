"""A contract's functions as lines of a figure, with what a call did in them."""

from collections.abc import Iterator, Sequence
from typing import Final

from app.course.subjects.subject import Moment
from app.figures.code import CodeLine, Token
from app.run.address_holders import Holders
from app.run.contracts.contracts import ContractLibrary, Deployed, Interaction, list_deployed
from app.run.contracts.debugger import Debugger, open_debugger
from app.views.contracts.function_calls import NEVER_REACHED, Note, Statement, Stop, read_stops, split_tokens
from chain.contracts.tracer import TracedCall
from chain.errors import InvalidInput
from chain.ledger.actions import Call
from chain.simulation.double_spend_attack import get_people
from chain.units import Address

INDENT: Final = "  "
"""Half of the source's, since a phone is narrow."""
LOCK: Final = "@nonreentrant"


def list_function(lines: Sequence[str], function: str) -> list[Statement]:
    """Return a Vyper function from its decorators to the next empty line. Raises InvalidInput."""
    start = next((index for index, line in enumerate(lines) if line.startswith(f"def {function}(")), None)
    if start is None:
        raise InvalidInput("function", function, "one in the contract's source")
    end = next((index for index in range(start, len(lines)) if not lines[index]), len(lines))
    while lines[start - 1].startswith("@") and lines[start - 1] != "@external":
        start -= 1
    return [Statement(index + 1, split_tokens(lines[index].replace("    ", INDENT))) for index in range(start, end)]


def build_heading(contract: str) -> tuple[Token, ...]:
    """Return the title of a contract's card."""
    return (Token("title", contract),)


def build_line(function: str, statement: Statement, note: Note | None = None) -> CodeLine:
    """Return a line, whose id stays when it moves."""
    text, state, tags = note or Note("")
    return CodeLine(f"line {function} {statement.text}", statement.text, state, statement.tokens, text, tags=tags)


def iter_lines(function: str, statements: Sequence[Statement], stop: Stop | None) -> Iterator[CodeLine]:
    """Yield a function's lines, with what they have done at a stop."""
    notes = dict(stop.notes) if stop else {}
    if stop and stop.has_failed and not notes:  # the compiler's own check, before the first line
        is_locked = statements[0].text == LOCK and stop.waiting
        notes[statements[0].number] = Note("fails: locked" if is_locked else "fails", "broken", ("fails",))
    for statement in statements:
        note = notes.get(statement.number)
        if stop and not note and _is_in_body(statement) and statement.number > max(notes, default=0):
            note = NEVER_REACHED if stop.has_ended else Note("not reached yet", "pending")
        yield build_line(function, statement, note)


def _is_in_body(statement: Statement) -> bool:
    return statement.text[:1].isspace()


def find_deployed(moment: Moment, name: str) -> Deployed | None:
    """Return the latest contract of a name."""
    deployed = list_deployed(moment.world, moment.probe.at_us, ContractLibrary(), Holders(moment.world))
    return next((found for found in reversed(deployed) if found.artifact and found.artifact.name == name), None)


def list_own_calls(moment: Moment, contract: Deployed | None) -> list[Interaction]:
    """Return the learner's calls of a contract in this step."""
    learner = get_people(moment.world)[-1].address
    return [
        call
        for call in (contract.interactions if contract else ())
        if call.block.published_us >= moment.probe.since_us
        and call.signed.sender == learner
        and isinstance(call.signed.transaction.action, Call)
    ]


def trace(moment: Moment, call: Interaction) -> Debugger:
    """Return the trace of a transaction."""
    return open_debugger(moment.world, call.block.hash, call.position, ContractLibrary())


def list_stops(moment: Moment, debugger: Debugger, calls: Sequence[TracedCall], lines: list[Statement]) -> list[Stop]:
    """Return the stops of some calls, with notes on the bodies of some functions."""
    bodies = [line for line in lines if _is_in_body(line)]
    return read_stops(debugger, calls, bodies, moment.world.setup.ledger, lambda address: name_holder(moment, address))


def name_holder(moment: Moment, address: Address) -> str:
    """Return whose an address is."""
    if not any(address):
        return "nobody"
    return "you" if address == get_people(moment.world)[-1].address else Holders(moment.world).describe(address)
