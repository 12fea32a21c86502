"""Compile one Vyper source. compiler.py runs this file as a subprocess.

Reads the source on standard input and writes one JSON object: Vyper's outputs, or ``{"problems": [...]}`` with line
(1-based), column (0-based) and message. The search path is empty, so a source can import only Vyper's own interfaces.
Either may have ``notes``, which say where the compiler is not the one that the source asks for.
"""

import io
import json
import re
import sys
import tokenize
from contextlib import suppress
from importlib.util import find_spec
from pathlib import PurePath
from types import SimpleNamespace
from typing import Any, NamedTuple, Self

OUTPUTS = ["abi", "bytecode", "bytecode_runtime", "source_map", "source_map_runtime", "layout"]
EXIT_NOT_INSTALLED = 3
MAX_MESSAGE = 2000
EVM_VERSION = "prague"
PRAGMA = re.compile(r"#\s*(?:pragma \s*(?P<evm>evm-)?|@)version (?P<wanted>.*)")
PATCHES = range(100)
BUILT_IN = "ethereum.ercs"
MAX_NAME = 60
ONE_FILE = "chainroom compiles only one file of Vyper, so it can't import"
WAYS_ROUND = "Put that code into this file, or open an artifact made with “vyper -f combined_json”."


class Pragma(NamedTuple):
    """A comment that names a version of Vyper or of the EVM."""

    is_for_evm: bool
    wanted: str
    line: int
    column: int


class Map(dict[Any, Any]):
    """Stands in for ``immutables.Map``, which has no wheels. Only Vyper's experimental back end calls it."""

    def mutate(self) -> Map:
        """Return a copy to change."""
        return Map(self)

    def finish(self) -> Self:
        """Return the changed copy."""
        return self

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        pass


def load_vyper(folder: str) -> None:
    """Import Vyper, from its own folder if it is there. Raises ImportError."""
    sys.path.insert(0, folder)
    if find_spec("immutables") is None:
        sys.modules["immutables"] = SimpleNamespace(Map=Map)  # type: ignore[assignment]
    import vyper.compiler  # noqa: F401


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
    if type(error).__name__ == "ModuleNotFound" and not message.startswith(BUILT_IN):
        text = f"{ONE_FILE} “{message[:MAX_NAME]}”. {WAYS_ROUND}"
    return {"line": line, "column": column, "message": text[:MAX_MESSAGE], "hint": get_hint(error)[:MAX_MESSAGE]}


def get_hint(error: BaseException) -> str:
    """Return the fix that Vyper suggests."""
    try:
        return str(getattr(error, "hint", None) or "")
    except Exception:  # Vyper computes hints lazily, which can fail too
        return ""


def list_pragmas(source: str) -> list[Pragma]:
    """Return the pragmas about versions, up to the first syntax error."""
    pragmas = []
    with suppress(tokenize.TokenError, SyntaxError):
        for token in tokenize.generate_tokens(io.StringIO(source).readline):
            found = PRAGMA.match(token.string)
            if found and token.type == tokenize.COMMENT:
                pragmas.append(Pragma(bool(found["evm"]), found["wanted"].strip(), *token.start))
    return pragmas


def accepts(wanted: str, version: str) -> bool:
    """Return whether a pragma allows a version of Vyper, which reads it by PEP 440 but also knows npm's ``^``."""
    from vyper.ast.pre_parser import SpecifierSet

    specifier = re.sub(r"^(?=[v\d])", "==", re.sub(r"^\^", "~=", wanted))
    try:
        return bool(SpecifierSet(specifier).contains(version, prereleases=True))
    except ValueError:
        return False


def accepts_series(wanted: str, series: str) -> bool:
    """Return whether a pragma allows any version of a series, such as 0.4. Breaking changes begin a new one."""
    named = re.findall(rf"\b{re.escape(series)}\.\w+", wanted)  # this finds previews, such as 0.4.0rc6
    return any(accepts(wanted, version) for version in (*named, *(f"{series}.{patch}" for patch in PATCHES)))


def refuse(pragma: Pragma, message: str) -> dict[str, Any]:
    """Return the answer for a pragma that can't be followed."""
    return {"problems": [{"line": pragma.line, "column": pragma.column, "message": message[:MAX_MESSAGE]}]}


def compile_source(source: str, name: str) -> dict[str, Any]:
    """Return Vyper's outputs, or the errors. A pragma that names another version of the same series is overruled."""
    from vyper import __version__ as version

    answer = run_vyper(source, name)
    if "problems" not in answer:
        return answer
    series = ".".join(version.split(".")[:2])
    lines = source.split("\n")
    overruled = []
    for pragma in list_pragmas(source):
        if pragma.is_for_evm and pragma.wanted != EVM_VERSION:
            problem = f"This source requires the EVM version {pragma.wanted}, but chainroom compiles for {EVM_VERSION}."
            return refuse(pragma, f"{problem} Change this line to “# pragma evm-version {EVM_VERSION}”, or delete it.")
        if pragma.is_for_evm or accepts(pragma.wanted, version):
            continue
        if not accepts_series(pragma.wanted, series):
            problem = f"This source requires Vyper {pragma.wanted}, but chainroom has {version}."
            advice = f"Change this line to “# pragma version ^{series}.0”, then correct what the compiler reports."
            return refuse(pragma, f"{problem} {advice}")
        lines[pragma.line - 1] = lines[pragma.line - 1][: pragma.column]  # source maps count lines and columns
        overruled.append(pragma.wanted)
    if not overruled:
        return answer
    answer = run_vyper("\n".join(lines), name)
    used = "chainroom has" if "problems" in answer else "Compiled with"
    notes = [f"{used} vyper {version}, although the pragma specifies {wanted}." for wanted in overruled]
    return {**answer, "notes": notes}


def run_vyper(source: str, name: str) -> dict[str, Any]:
    """Return Vyper's outputs, or its error."""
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
            settings=Settings(evm_version=EVM_VERSION),
        )
    except Exception as error:
        return {"problems": [describe(error)]}
    return {**made, "compiler": f"vyper {vyper.__version__}", "contractName": name}


if __name__ == "__main__":
    try:
        load_vyper(sys.argv[4])  # before the limit on files, so that Python can keep its bytecode
    except ImportError:
        sys.exit(EXIT_NOT_INSTALLED)
    limit_resources(int(sys.argv[2]), int(sys.argv[3]))
    print(json.dumps(compile_source(sys.stdin.read(), sys.argv[1])))
