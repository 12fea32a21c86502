"""The keys, defaults and names that users' scenarios, lessons and plans rely on.

vocabulary.json has those of all releases. tools/record_release.py adds to it, and nothing is ever taken out.
"""

import json
from importlib.resources import files
from pathlib import Path
from typing import Any

import msgspec
import tomli
from msgspec import inspect as types

from app.course.catalogue import find_names
from app.course.lesson import Lesson
from app.server.classroom.plans import ClassPlan
from chain.consensus.registry import PROTOCOLS
from chain.scenario import Scenario

FILE = Path(__file__).with_name("vocabulary.json")


def read_keys(kind: types.Type, path: str = "") -> dict[str, Any]:
    """Return every key of a table with its default and allowed words."""
    match kind:
        case types.Metadata():
            return read_keys(kind.type, path)
        case types.UnionType():
            return {key: value for member in kind.types for key, value in read_keys(member, path).items()}
        case types.VarTupleType():
            return read_keys(kind.item_type, path)
        case types.LiteralType():
            return {f"{path} = {value}": "allowed" for value in kind.values}
        case types.StructType():
            found: dict[str, Any] = {f"{path} = {kind.tag}": "allowed"} if kind.tag else {}
            for field in kind.fields:
                field_path = f"{path}.{field.encode_name}".strip(".")
                default = "*"
                inner = read_keys(field.type, field_path)
                if field.default is not msgspec.NODEFAULT and not isinstance(field.default, msgspec.Struct):
                    default = json.loads(msgspec.json.encode(field.default, enc_hook=str))
                found |= {field_path: default, **inner}
            return found
    return {}


def read_scenario_keys() -> dict[str, Any]:
    """Return the keys of a scenario, and those of ``[consensus]`` by protocol."""
    protocols = {
        f"consensus, {name}": read_keys(types.type_info(protocol.parameters)) for name, protocol in PROTOCOLS.items()
    }
    return {"scenario": read_keys(types.type_info(Scenario)), **protocols}


def read_lessons() -> dict[str, Any]:
    """Return the keys of a lesson file, and the names of the lessons."""
    return {"keys": read_keys(types.type_info(Lesson)), "names": dict.fromkeys(find_names(), "*")}


def read_plan_keys() -> dict[str, Any]:
    """Return the keys of a plan for a class."""
    return {"keys": read_keys(types.type_info(ClassPlan))}


def read_scenarios() -> dict[str, Any]:
    """Return the values of the shipped scenarios."""
    paths = [path for path in (files("chain") / "scenarios").iterdir() if path.name.endswith(".toml")]
    return {path.name: tomli.loads(path.read_text(encoding="utf-8")) for path in paths}


READERS = {
    "lessons": read_lessons,
    "plans": read_plan_keys,
    "scenario keys": read_scenario_keys,
    "scenarios": read_scenarios,
}
