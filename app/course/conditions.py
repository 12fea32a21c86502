"""Conditions on a run, such as ``height >= 2 and share_of_blocks('n00') > 0.4``. Goals and claims use them.

They are a small part of Python's syntax: numbers, texts, arithmetic, comparisons, ``and``, ``or``, ``not``, and the
measurements in app/course/measurements. ``before(x)`` is the value of ``x`` when the step began, ``at_start(x)`` when
the lesson began. Lessons come from other people, so conditions are interpreted here and never executed.
"""

import ast
import operator
import re
from annotationlib import Format
from collections.abc import Callable
from functools import lru_cache, partial
from inspect import signature
from typing import Any, Final, cast

from app.course.measurements import list_measurements
from app.course.probe import Probe
from chain.errors import InvalidInput
from chain.schema import suggest
from chain.wording import offer_nearest, quote_value
from chain.work import WORK_PER_S, is_limited, limit_work

Expression = Callable[[Probe], Any]

MAX_LENGTH: Final = 600
MAX_WORK: Final = 10 * WORK_PER_S
"""The work that one condition of a lesson from a link may take."""
_OPERATORS: Final[dict[type, Callable[..., Any]]] = {
    ast.Add: lambda left, right: _as_number(left) + _as_number(right),
    ast.Sub: operator.sub,
    ast.Mult: lambda left, right: _as_number(left) * _as_number(right),
    ast.Div: lambda left, right: left / right if right else float("nan"),
    ast.Eq: operator.eq,
    ast.NotEq: operator.ne,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
    ast.Not: operator.not_,
    ast.USub: operator.neg,
}
_FUNCTIONS: Final[dict[str, Callable[..., Any]]] = {
    "abs": abs,
    "min": min,
    "max": max,
    "round": lambda number, digits=None: round(number, digits and max(digits, -MAX_LENGTH)),
}
"""The functions that conditions may call. ``round`` is limited, since it computes 10 ** -digits."""
_EARLIER: Final[dict[str, Callable[[Probe], Probe]]] = {
    "before": lambda probe: probe._replace(at_us=probe.since_us),
    "at_start": lambda probe: probe._replace(since_us=probe.begin_us, at_us=probe.begin_us),
}
_FIELD: Final = re.compile(r"\{=([^{}]+)\}")


def evaluate(text: str, probe: Probe) -> Any:
    """Return the value of a condition or another expression. Raises InvalidInput, TooMuchWork."""
    try:
        if probe is None or not probe.too_much or is_limited():  # grading has a limit of its own
            return parse_condition(text)(probe)
        with limit_work(MAX_WORK, probe.too_much):
            return parse_condition(text)(probe)
    except (TypeError, ValueError, LookupError, ArithmeticError) as error:
        raise InvalidInput("condition", text, f"one that can be measured in this run ({error})") from None


def fill_template(text: str, probe: Probe) -> str:
    """Return a sentence with the values of its fields, as in ``The chain has {= height} blocks.``"""
    return _FIELD.sub(lambda field: format_value(evaluate(field[1], probe)), text)


def blank_fields(text: str) -> str:
    """Return a sentence about as long as it will be with the values of its fields."""
    return _FIELD.sub("000", text)


def fill_constants(text: str) -> str:
    """Return a text with the values of fields that need no run, as in ``{= 100 - 7}``. Raises InvalidInput."""
    for field in _FIELD.findall(text):
        parse_condition(field)
        if measured := sorted(list_names(field) - _FUNCTIONS.keys()):
            sentence = (
                f"The name can't be {quote_value(measured[0]) or 'empty'}. "
                f"Use numbers, earlier dice in braces, and {', '.join(_FUNCTIONS)}."
            )
            raise InvalidInput(
                "name", measured[0], f"numbers, earlier dice in braces, and {', '.join(_FUNCTIONS)}", sentence=sentence
            )
    return fill_template(text, cast("Probe", None))


def check_template(text: str) -> None:
    """Check the fields of a sentence. Raises InvalidInput."""
    for field in _FIELD.findall(text):
        parse_condition(field)


def format_value(value: object) -> str:
    """Return a measured value as text, a fraction with three significant digits."""
    if isinstance(value, float):
        return f"{value:.0f}" if abs(value) >= 100 else f"{value:.3g}"
    return str(value)


def list_terms(text: str) -> list[str]:
    """Return the parts of a condition that are compared or tested, so that a report can give their values."""
    terms = []
    pending = [ast.parse(text.strip(), mode="eval").body]
    while pending:
        match node := pending.pop(0):
            case ast.BoolOp():
                pending += node.values
            case ast.Compare():
                pending += [node.left, *node.comparators]
            case ast.UnaryOp():
                pending.append(node.operand)
            case ast.Name() | ast.Call() | ast.BinOp():
                terms.append(ast.unparse(node))
    return list(dict.fromkeys(terms))


def list_requirements(text: str) -> list[str]:
    """Return the conditions that ``and`` joins into one, or else the condition itself."""
    source = text.strip()
    match ast.parse(source, mode="eval").body:
        case ast.BoolOp(ast.And(), operands):
            joined = (f"({ast.get_source_segment(source, operand)})" for operand in operands)
            return [requirement for operand in joined for requirement in list_requirements(operand)]
    return [source]


def list_names(text: str) -> set[str]:
    """Return the measurements and functions that a condition uses."""
    return {node.id for node in ast.walk(ast.parse(text.strip(), mode="eval")) if isinstance(node, ast.Name)}


@lru_cache(maxsize=1024)
def parse_condition(text: str) -> Expression:
    """Return the function that evaluates a text. Raises InvalidInput."""
    if len(text) > MAX_LENGTH:
        raise InvalidInput(
            "condition", text, f"up to {MAX_LENGTH} characters", phrase=f"up to {MAX_LENGTH} characters long"
        )
    try:
        return _compile(ast.parse(text.strip(), mode="eval").body)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        raise InvalidInput("condition", text, "a comparison such as: height >= 2") from None


def _compile(node: ast.expr) -> Expression:
    match node:
        case ast.Constant(value=int() | float() | str() as value):
            return lambda _: value
        case ast.Name():
            return _compile_call(node.id, [])
        case ast.Call(func=ast.Name(id=name), keywords=[]):
            return _compile_call(name, [_compile(argument) for argument in node.args])
        case ast.BoolOp():
            combine = all if isinstance(node.op, ast.And) else any
            parts = [_compile(part) for part in node.values]
            return lambda probe: combine(part(probe) for part in parts)
        case ast.UnaryOp() if type(node.op) in _OPERATORS:
            return _apply(_OPERATORS[type(node.op)], [_compile(node.operand)])
        case ast.BinOp() if type(node.op) in _OPERATORS:
            return _apply(_OPERATORS[type(node.op)], [_compile(node.left), _compile(node.right)])
        case ast.Compare() if all(type(comparison) in _OPERATORS for comparison in node.ops):
            comparisons = [_OPERATORS[type(comparison)] for comparison in node.ops]
            operands = [_compile(operand) for operand in (node.left, *node.comparators)]
            return _apply(partial(_compare_in_turn, comparisons), operands)
    allowed = "numbers, texts, measurements, + - * /, comparisons, and, or, not"
    sentence = (
        f"A condition can't contain {quote_value(ast.unparse(node))}. "
        "It can have numbers, texts, measurements, + - * /, comparisons, 'and', 'or' and 'not'."
    )
    raise InvalidInput("condition", ast.unparse(node), allowed, sentence=sentence)


def _compare_in_turn(comparisons: list[Callable[..., Any]], *values: Any) -> bool:
    return all(map(operator.call, comparisons, values[:-1], values[1:], strict=True))


def _compile_call(name: str, arguments: list[Expression]) -> Expression:
    if name in _FUNCTIONS and arguments:
        return _apply(_FUNCTIONS[name], arguments)
    if name in _EARLIER and len(arguments) == 1:
        return lambda probe: arguments[0](_EARLIER[name](probe))
    measurements = list_measurements()
    if name not in measurements:
        allowed = f"one on the manual's page of measurements{suggest(name, list(measurements))}"
        offer = offer_nearest(name, [*measurements])
        sentence = f"There is no measurement {quote_value(name)}. {offer}" if offer else ""
        raise InvalidInput("measurement", name, allowed, sentence=sentence)
    measure = measurements[name]
    form = signature(measure, annotation_format=Format.FORWARDREF)
    try:
        form.bind(None, *arguments)
    except TypeError:
        parameters = ", ".join(list(form.parameters)[1:])
        sentence = f"The number of arguments of {name} can't be {len(arguments)}. Write {name}({parameters})."
        raise InvalidInput(
            f"number of arguments of {name}", len(arguments), f"{name}({parameters})", sentence=sentence
        ) from None
    return _apply(measure, [lambda probe: probe, *arguments])


def _apply(function: Callable[..., Any], arguments: list[Expression]) -> Expression:
    return lambda probe: function(*(argument(probe) for argument in arguments))


def _as_number(value: object) -> float:
    """Return a value that is a number. A text is refused, since its repetition could fill the memory."""
    if not isinstance(value, int | float):
        raise TypeError("arithmetic needs numbers")
    return value
