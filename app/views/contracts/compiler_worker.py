"""Compile one Vyper source. compiler.py runs this file as a subprocess; never import it.

Reads the source on standard input and writes one JSON object: Vyper's outputs, or ``{"problems": [...]}`` with line
(1-based), column (0-based) and message. The search path is empty, so a source can import only Vyper's own interfaces.
"""

import json
import re
import sys
from contextlib import suppress
from pathlib import PurePath
from typing import Any

OUTPUTS = ["abi", "bytecode", "bytecode_runtime", "source_map", "source_map_runtime", "layout"]
MAX_MESSAGE = 2000


def limit_resources(seconds: int, memory_bytes: int) -> None:
    """Limit this process's CPU time, memory and file size.

    Not every system supports every limit (macOS rejects RLIMIT_AS), and a limit can't exceed the current hard limit.
    The caller's timeout applies in any case.
    """
    try:
        import resource
    except ImportError:
        return
    for name, limit in (("RLIMIT_CPU", seconds), ("RLIMIT_AS", memory_bytes), ("RLIMIT_FSIZE", 0)):
        with suppress(AttributeError, ValueError, OSError):
            kind = getattr(resource, name)
            _, hard = resource.getrlimit(kind)
            lowest = limit if hard == resource.RLIM_INFINITY else min(limit, hard)
            resource.setrlimit(kind, (lowest, lowest))


def describe(error: BaseException) -> dict[str, Any]:
    """Return the position and message of a compiler error."""
    line = getattr(error, "lineno", None)
    column = getattr(error, "col_offset", None)
    for annotation in getattr(error, "annotations", None) or ():
        node = annotation[1] if isinstance(annotation, tuple) else annotation
        if line is None and getattr(node, "lineno", None) is not None:
            line = node.lineno
            column = node.col_offset
    message = str(getattr(error, "message", None) or error).strip()
    if line is None and (found := re.search(r"line (\d+):(\d+)", message)):  # several errors combined in one message
        line = int(found[1])
        column = int(found[2])
    text = re.sub(r" \(<unknown>, line \d+\)", "", f"{type(error).__name__}: {message}")
    return {"line": line, "column": column, "message": text[:MAX_MESSAGE], "hint": get_hint(error)[:MAX_MESSAGE]}


def get_hint(error: BaseException) -> str:
    """Return the fix that Vyper suggests."""
    try:
        return str(getattr(error, "hint", None) or "")
    except Exception:  # Vyper computes hints lazily, which can fail too
        return ""


def compile_source(source: str, name: str) -> dict[str, Any]:
    """Return Vyper's outputs, or the errors."""
    import vyper
    from vyper.compiler import compile_code
    from vyper.compiler.input_bundle import JSONInputBundle
    from vyper.compiler.settings import Settings

    bundle = JSONInputBundle({}, [PurePath(".")])
    try:
        made = compile_code(
            source,
            f"{name}.vy",
            output_formats=OUTPUTS,
            input_bundle=bundle,
            settings=Settings(evm_version="prague"),
        )
    except Exception as error:
        return {"problems": [describe(error)]}
    return {**made, "compiler": f"vyper {vyper.__version__}", "contractName": name}


if __name__ == "__main__":
    limit_resources(int(sys.argv[2]), int(sys.argv[3]))
    print(json.dumps(compile_source(sys.stdin.read(), sys.argv[1])))
