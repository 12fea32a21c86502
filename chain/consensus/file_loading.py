"""Executes a protocol file and registers it. The file runs with the user's rights: nothing here is a sandbox."""

import hashlib
import linecache
import sys
from dataclasses import replace
from functools import partial
from types import ModuleType
from typing import Any

import msgspec

from chain.consensus.base import Setup
from chain.consensus.protocol_file import ProtocolFile, describe_file_error
from chain.consensus.registry import PROTOCOLS, ProtocolEntry
from chain.consensus.validators import ProtocolContext
from chain.errors import InvalidProtocol


def register(file: ProtocolFile) -> str:
    """Execute a file once, and return its value for ``consensus.protocol``. Raises InvalidProtocol."""
    if file.protocol not in PROTOCOLS:
        module = _execute(file)
        [own] = [value for name, value in vars(module).items() if name.endswith("Parameters")]
        fields = [("protocol", str, file.protocol)]
        table = msgspec.defstruct("_Table", fields, bases=(own,), module=module.__name__)
        vars(module)["_Table"] = table
        PROTOCOLS[file.protocol] = ProtocolEntry(table, partial(_build, module.build), file)
    return file.protocol


def _execute(file: ProtocolFile) -> ModuleType:
    module = ModuleType(f"{__name__}.file_{hashlib.sha256(file.protocol.encode()).hexdigest()}")
    sys.modules[module.__name__] = module
    linecache.cache[file.protocol] = (len(file.text), None, file.text.splitlines(keepends=True), file.protocol)
    try:
        exec(compile(file.text, file.protocol, "exec"), vars(module))  # noqa: S102  # the user has named the file
    except Exception as error:
        raise InvalidProtocol(describe_file_error(error) or f"{file.name}: {error}") from error
    return module


def _build(build: Any, parameters: Any, context: ProtocolContext) -> Setup[Any]:
    setup: Setup[Any] = build(parameters, context)
    return replace(setup, name=parameters.protocol)
