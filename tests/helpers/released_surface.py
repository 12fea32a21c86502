"""Lists what the program offers, in the form in which tests/released/surface.json has what the releases offered."""

import inspect
import json
import re
import tomllib
from collections.abc import Iterator, Mapping
from enum import Enum
from functools import cache, partial
from importlib import import_module
from importlib.resources import files
from pathlib import Path
from pkgutil import walk_packages
from typing import Any

import click
import msgspec
from fastapi import FastAPI
from msgspec import inspect as types
from starlette.routing import Match

import chain
import chainroom
from app.app import ChainroomApp
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course.catalogue import find_names
from app.course.lesson import Lesson
from app.run.session import Session
from app.server.api import build_api
from app.server.authentication import Authenticator
from app.server.classroom.plans import ClassPlan
from app.server.host import SessionHost
from app.server.rpc.transport import METHODS
from chain.consensus.registry import PROTOCOLS
from chain.scenario import Scenario, build

FILE = Path(__file__).parents[1] / "released/surface.json"
SURFACE: dict[str, Any] = json.loads(FILE.read_text(encoding="utf-8"))
PLAIN = (
    *("GET /", "POST /", "POST /rpc", "POST /rpc/3", "WebSocket /", "WebSocket /rpc", "WebSocket /rpc/3"),
    *("WebSocket /api/v1/live", "WebSocket /api/v1/class/run"),
)
"""Routes that are not in the OpenAPI document."""


def read_commands() -> dict[str, Any]:
    """Return what each command takes: arguments by place, options with their values and defaults."""
    return dict(iter_commands(cli.to_info_dict(click.Context(cli, **cli.context_settings)), "chainroom"))


def iter_commands(command: dict[str, Any], path: str) -> Iterator[tuple[str, Any]]:
    takes: dict[str, Any] = {"required": sum(parameter["required"] for parameter in command["params"])}
    arguments = [parameter for parameter in command["params"] if parameter["param_type_name"] == "argument"]
    for parameter in command["params"]:
        names = (
            [f"argument {arguments.index(parameter) + 1}"]
            if parameter in arguments
            else [*parameter["opts"], *parameter["secondary_opts"]]
        )
        if (
            "--help" in parameter["opts"]
        ):  # click keeps the names under which a command was first called, here by other tests
            names = cli.context_settings["help_option_names"]
        kind = (
            "flag"
            if parameter.get("is_flag")
            else parameter["type"]["name"] + " …" * (parameter["multiple"] or parameter["nargs"] != 1)
        )
        default = parameter["default"] if parameter["default"] not in (None, False, (), []) else ""
        takes |= {name: f"{kind} {default}".strip() for name in names}
        takes |= {f"{names[0]} {choice}": "choice" for choice in parameter["type"].get("choices", ())}
    yield path, takes
    for name, inner in command.get("commands", {}).items():
        yield from iter_commands(inner, f"{path} {name}")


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


def read_library() -> dict[str, Any]:
    """Return the names of ``import chainroom``, with the parameters they take."""
    return {name: read_parameters(getattr(chainroom, name)) for name in chainroom.__all__}


def read_scenarios() -> dict[str, Any]:
    """Return the values of the shipped scenarios."""
    paths = [path for path in (files("chain") / "scenarios").iterdir() if path.name.endswith(".toml")]
    return {path.name: tomllib.loads(path.read_text(encoding="utf-8")) for path in paths}


@cache
def read_names() -> dict[str, Any]:
    """Return the public names of every module of ``chain``, and of its classes, with the parameters they take."""
    now = {found.name: import_module(found.name) for found in walk_packages(chain.__path__, "chain.")}
    return {name: dict(iter_names(vars(module))) for name, module in now.items()} | {
        name: dict(
            iter_names(
                {member: getattr(module, member) for member in {*vars(module), *former} if hasattr(module, member)}
            )
        )
        for name, former in SURFACE["chain"].items()
        for module in [import_module(name)]
    }


def read_promised() -> dict[str, list[str]]:
    """Return the entry points of ``chain`` listed in docs/library.md, by module; ``all`` means every name."""
    page = (Path(__file__).parents[2] / "docs/library.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| `(chain\.[\w.]+)` \| (.+) \|$", page, re.MULTILINE)
    return {module: re.findall(r"`([\w.]+)`", names) or ["all"] for module, names in rows}


def is_promised(name: str, promised: list[str]) -> bool:
    """Return whether a name, or a member of a class, is an entry point."""
    return promised == ["all"] or name in promised or name.partition(".")[0] in promised


def iter_names(names: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield names without an underscore, including those in classes."""
    for name, value in names.items():
        if not name.startswith("_"):
            yield name, read_parameters(value)
            if inspect.isclass(value) and value.__module__.startswith("chain"):
                inner = {member: getattr(value, member, None) for member in (*dir(value), *iter_attributes(value))}
                yield from ((f"{name}.{member}", takes) for member, takes in iter_names(inner))


def iter_attributes(kind: type) -> Iterator[str]:
    """Yield the attributes that a class's constructors can set."""
    for base in kind.__mro__:
        yield from getattr(getattr(vars(base).get("__init__"), "__code__", None), "co_names", ())


def read_parameters(value: Any) -> dict[str, int]:
    """Return the position of each parameter of the callables in ``chain``, and the number of required ones."""
    is_ours = str(getattr(value, "__module__", "")).startswith("chain")
    is_built = inspect.isclass(value) and not issubclass(value, Enum | BaseException)
    if not is_ours or not callable(value) or not (is_built or inspect.isroutine(inspect.unwrap(value))):
        return {}
    try:
        return read_signature(value)
    except ValueError:  # based on a C type, such as int
        return {}


def read_signature(function: Any) -> dict[str, int]:
    """Return the position of each parameter, and the number of required ones."""
    parameters = inspect.signature(function).parameters.values()
    required = sum(
        parameter.default is parameter.empty and parameter.kind is not parameter.VAR_POSITIONAL
        for parameter in parameters
    )
    return {"required": required} | {parameter.name: position for position, parameter in enumerate(parameters, 1)}


def read_application() -> dict[str, Any]:
    """Return the parameters of the application's constructor."""
    return {"app.app.ChainroomApp": read_signature(ChainroomApp)}


def read_routes() -> dict[str, Any]:
    """Return the parameters and response fields of each HTTP request; of WebSockets, only the path."""
    host = SessionHost(Session(build(Scenario(name="plain"))), Saves(Path()))
    api: Any = build_api(host, Authenticator(b"s" * 32))
    while not isinstance(api, FastAPI):
        api = getattr(api, "_app", None) or api.app
    found: dict[str, Any] = {}
    for kind, path in (request.split() for request in PLAIN):
        scope = {"type": "http", "method": kind, "path": path, "headers": []}
        scope |= {"type": "websocket"} if kind == "WebSocket" else {}
        found |= {f"{kind} {path}": {}} if any(route.matches(scope)[0] is Match.FULL for route in api.routes) else {}
    document = api.openapi()
    for path, methods in document["paths"].items():
        for method, about in methods.items():
            parameters = about.get("parameters", [])
            [body] = list_schemas(about.get("requestBody"), document) or [{}]
            answers = [answer for status, answer in about["responses"].items() if status.startswith("2")]
            found[f"{method.upper()} {path}"] = {
                "required": sum(parameter["required"] for parameter in parameters) + len(body.get("required", ())),
                **{
                    f"{parameter['in']} {parameter['name']}": read_fields(parameter["schema"], document)
                    for parameter in parameters
                },
                "body": read_fields(body, document),
                "answer": read_fields(answers, document),
            }
    return found


def list_schemas(part: Any, document: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the schemas used by a part of an OpenAPI document, directly or indirectly."""
    if isinstance(part, list):
        return [schema for element in part for schema in list_schemas(element, document)]
    if not part:
        return []
    if "$ref" in part:
        return [document["components"]["schemas"][part["$ref"].rpartition("/")[2]]]
    inner = [*part["content"].values()] if "content" in part else part.get("anyOf") or part.get("schema")
    if inner:
        return list_schemas(inner, document)
    return [part] if "type" in part else []


def read_fields(part: Any, document: dict[str, Any]) -> dict[str, Any]:
    """Return the types and fields that a part of an OpenAPI document describes."""
    found: dict[str, Any] = {}
    for schema in list_schemas(part, document):
        found[f"type {schema['type']}"] = read_fields(schema.get("items"), document)
        found |= {name: read_fields(field, document) for name, field in schema.get("properties", {}).items()}
    return found


def read_methods() -> dict[str, Any]:
    """Return the JSON-RPC methods with the positions of their parameters, and the required role."""
    found = {}
    for role, methods in METHODS.items():
        for name, function in methods.items():
            takes = read_signature(partial(function, None))
            was = SURFACE["JSON-RPC"].get(name, {})
            renamed = {
                old_name: position for old_name, position in was.items() if position in takes.values()
            }  # params must be an array
            found[name] = {f"for a {role}": {}, **renamed, **takes}
    return found


WALKERS = {
    "commands": read_commands,
    "scenario keys": read_scenario_keys,
    "scenarios": read_scenarios,
    "lessons": read_lessons,
    "plans": read_plan_keys,
    "library": read_library,
    "chain": read_names,
    "application": read_application,
    "HTTP": read_routes,
    "JSON-RPC": read_methods,
}
