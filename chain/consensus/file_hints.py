"""Reads a protocol file for handlers that nothing will ever call. Such a file still runs, so these are only hints."""

import ast
from collections.abc import Iterator
from difflib import get_close_matches
from typing import Final

from chain.consensus.base import Agent, Rules
from chain.consensus.protocol_file import ProtocolFile, describe_location

CAUSES: Final = {"on_timer": "SetTimer", "on_quorum": "Await", "on_message": "Broadcast"}
"""The effect that leads to each handler."""
ALIKE: Final = 0.75
"""From this likeness on, an unused method's name is taken for a slip."""


def list_hints(file: ProtocolFile) -> list[str]:
    """Return a sentence for each such handler in a file that compiles."""
    tree = ast.parse(file.text)
    used = _collect_used_names(tree)
    hints = []
    for base, method in _iter_methods(tree):
        if reason := _explain_name(base, method.name, used) or _explain_handler(tree, method, used):
            hints.append(f"{describe_location(file.name, method.lineno, method.name)}: {reason}")
    return hints


def _iter_methods(tree: ast.Module) -> Iterator[tuple[type, ast.FunctionDef]]:
    """Yield the methods of agents and rules. Those that extend a class from elsewhere may be called from there."""
    bases: dict[str, type] = {"Agent": Agent, "Rules": Rules}
    for node in ast.walk(tree):
        if isinstance(node, ast.ClassDef) and node.bases and all(_name(base) in bases for base in node.bases):
            base = bases[node.name] = bases[_name(node.bases[0])]
            yield from ((base, member) for member in node.body if isinstance(member, ast.FunctionDef))


def _name(node: ast.AST) -> str:
    """Return the last name in ``Rules``, ``p.Rules`` or ``p.Rules[int]``."""
    match node:
        case ast.Name(id=name) | ast.Attribute(attr=name):
            return name
        case ast.Subscript(value=value):
            return _name(value)
    return ""


def _collect_used_names(tree: ast.AST) -> set[str]:
    nodes = list(ast.walk(tree))
    renamed = {node.name for node in nodes if isinstance(node, ast.alias) and node.asname}
    return renamed | {_name(node) for node in nodes}


def _explain_name(base: type, name: str, used: set[str]) -> str:
    if hasattr(base, name) or name in used or name.startswith("_"):
        return ""
    offered = [known for known in vars(base) if not known.startswith("_") and callable(getattr(base, known))]
    if nearest := get_close_matches(name, offered, 1, ALIKE):
        return f"this is never called. Did you mean {nearest[0]}?"
    if base is Agent and name.startswith("on_") and "getattr" not in used:
        handlers = ", ".join(known for known in offered if known.startswith("on_"))
        return f"this is never called. The handlers are start, {handlers}."
    return ""


def _explain_handler(tree: ast.Module, method: ast.FunctionDef, used: set[str]) -> str:
    cause = CAUSES.get(method.name)
    if cause and cause not in used:
        return f"this is never called, since the file has no {cause}."
    return _explain_silence(tree, method) if method.name == "on_message" else ""


def _explain_silence(tree: ast.Module, handler: ast.FunctionDef) -> str:
    calls = [node for node in ast.walk(tree) if isinstance(node, ast.Call) and _name(node.func) == "Broadcast"]
    waking = [_name_message(call) for call in calls if _may_wake(call)]
    if calls and not waking:
        return "this is never called, since no Broadcast has wakes=True or a target."
    classes = {node.name: node for node in ast.walk(tree) if isinstance(node, ast.ClassDef)}
    if not all(name in classes for name in waking):
        return ""
    heard = {*waking, *(_name(base) for name in waking for base in classes[name].bases)}
    expected = _collect_tested_classes(handler) & classes.keys()
    for call in calls:
        if (name := _name_message(call)) in expected - heard:
            return f"no {name} ever arrives here, since its Broadcast in line {call.lineno} lacks wakes=True."
    return ""


def _may_wake(call: ast.Call) -> bool:
    given = [*call.args[1:], *(option.value for option in call.keywords if option.arg in ("wakes", "target", None))]
    is_unpacked = any(isinstance(argument, ast.Starred) for argument in call.args)
    return is_unpacked or any(not isinstance(value, ast.Constant) or _is_given(value.value) for value in given)


def _is_given(constant: object) -> bool:
    return constant is not None and constant is not False  # node 0 is a target


def _name_message(call: ast.Call) -> str:
    """Return what a Broadcast calls to make its message; empty if it doesn't make it there."""
    message = call.args[0] if call.args else None
    return _name(message.func) if isinstance(message, ast.Call) else ""


def _collect_tested_classes(handler: ast.FunctionDef) -> set[str]:
    """Return the names that a handler uses other than by calling them, as in ``isinstance`` or a ``case``."""
    nodes = list(ast.walk(handler))
    called = [node.func for node in nodes if isinstance(node, ast.Call)]
    return {node.id for node in nodes if isinstance(node, ast.Name) and node not in called}
