"""Finds contracts and sources in the JSON of compilers and build tools. Any value in it may be of the wrong type."""

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, Final

import msgspec

from chain.contracts.source_map import SourceFile, read_number
from chain.errors import InvalidInput

MAX_ARTIFACT_BYTES: Final = 8 << 20
"""Maximum size of a file with one contract."""
MAX_BUILD_BYTES: Final = 256 << 20
"""Maximum size of a compiler's output for a whole project."""
_INTERFACE_SUFFIX: Final = re.compile(r"\.(?:vyi|vy|json)(?=$|[\[\],])")
_BEFORE_INTERFACE: Final = re.compile(r"(?:, )?(?:HashMap\[(?:\w+(?:\[\d+\])?, )?|DynArray\[)*")
"""What can stand before a path in a Vyper type: from its start, or from a path that is the key of a map."""


class _Source(msgspec.Struct):
    id: Any = None
    ast: msgspec.Raw = msgspec.Raw(b"null")
    """Most of a large file, so it is parsed only when needed."""


class _Output(msgspec.Struct):
    contracts: dict[str, Any]
    sources: dict[str, _Source] = {}


class _Build(msgspec.Struct):
    output: _Output
    input: Any = None
    version: Any = msgspec.field(default="", name="solcLongVersion")


def load_document(data: bytes | Mapping[str, Any]) -> Mapping[str, Any]:
    """Parse a file of compiler output. Raises InvalidInput."""
    if not isinstance(data, bytes):
        return data
    limit = MAX_BUILD_BYTES if b'"contracts"' in data or b'"sources"' in data else MAX_ARTIFACT_BYTES
    if len(data) > limit:
        raise InvalidInput("size of the artifact", len(data), f"at most {limit} bytes")
    with suppress(msgspec.DecodeError, RecursionError, UnicodeDecodeError):
        build = msgspec.json.decode(data, type=_Build)
        sources = {path: msgspec.structs.asdict(source) for path, source in build.output.sources.items()}
        output = {"contracts": build.output.contracts, "sources": sources}
        return {"input": build.input, "output": output, "solcLongVersion": build.version}
    try:
        lines = sorted(line.strip(b' \r"') for line in data.split(b"\n", 3) if line.strip())
        if len(lines) == 2 and lines[0].startswith(b"0x"):  # output of "vyper -f abi,bytecode", in either order
            return {"abi": msgspec.json.decode(lines[1]), "bytecode": lines[0].decode()}
        document = msgspec.json.decode(data)
    except (msgspec.DecodeError, RecursionError, UnicodeDecodeError) as error:
        raise InvalidInput("artifact", data[:40].decode(errors="replace"), f"JSON ({error})") from None
    if not isinstance(document, Mapping):
        sentence = "The artifact must be a JSON object with ABI and bytecode: an ABI alone is not enough."
        raise InvalidInput(
            "artifact", document, "a JSON object with ABI and bytecode: an ABI alone is not enough", sentence=sentence
        )
    return document


def find_contracts(document: Mapping[str, Any]) -> list[tuple[str, Mapping[str, Any]]]:
    """Return each contract in a document with its name, ``file:name`` in compiler output."""
    if "abi" in document:
        target = list_items(dig(get_metadata(document), "settings", "compilationTarget"))
        default_name = target[0][1] if target else "contract"
        return [(str(document.get("contractName") or default_name), document)]
    if isinstance(document.get("output"), Mapping):  # Hardhat build info
        document = document["output"]
    if isinstance(document.get("contracts"), Mapping):
        files = document["contracts"].items()
        entries = [(str(file), names) for file, names in files if "abi" in dict(list_items(names))]  # --combined-json
        entries += [(f"{file}:{name}", entry) for file, names in files for name, entry in list_items(names)]
    else:
        entries = [(_get_file_name(key).rpartition(".")[0] or key, entry) for key, entry in document.items()]
    return [(key, entry) for key, entry in entries if isinstance(entry, Mapping) and "abi" in entry]


def _get_file_name(path: str) -> str:
    return path.replace("\\", "/").rpartition("/")[2]


def name_interfaces(kind: str) -> str:
    """Return a Vyper type with the names of imported interfaces, for which the compiler writes their files' paths.

    A path may contain spaces, commas and brackets, so it is found by what surrounds it.
    """
    *pieces, rest = _INTERFACE_SUFFIX.split(kind)
    named = ""
    for piece in pieces:
        before = _BEFORE_INTERFACE.match(piece)
        start = before.end() if before else 0
        named += piece[:start] + _get_file_name(piece[start:])
    return named + rest


def read_files(document: Mapping[str, Any]) -> dict[int, SourceFile]:
    """Return the sources in a build's input, by the numbers that source maps use for them."""
    texts = get_table(document, "input", "sources")
    files = {}
    for path, entry in list_items(dig(document, "output", "sources")):
        number = read_number(dig(entry, "id"))
        text = dig(texts, path, "content")
        if number is not None and isinstance(text, str):
            files[number] = SourceFile(path, text)
    return files


def find_path(key: str, entry: Mapping[str, Any]) -> str:
    """Return the path of the file that defines a contract, as the compiler knew it. Empty if unknown."""
    targets = get_table(get_metadata(entry), "settings", "compilationTarget")
    return key.rpartition(":")[0] or str(entry.get("sourceName") or next(iter(targets), ""))


def get_codes(entry: Mapping[str, Any]) -> tuple[Any, Any]:
    """Return the initcode and the deployed code as in the document: a string, or a mapping with "object"."""
    evm = get_table(entry, "evm") or get_table(entry, "data")  # Remix's name for it
    created = entry.get("bytecode", entry.get("bin", evm.get("bytecode")))
    deployed = entry.get("deployedBytecode", entry.get("bytecode_runtime", entry.get("bin-runtime")))
    return created, evm.get("deployedBytecode", "") if deployed is None else deployed


def get_hex(code: object) -> object:
    """Return the text of a code that ``get_codes`` returned."""
    return code.get("object", "") if isinstance(code, Mapping) else code or ""


def get_metadata(entry: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return solc's compilation metadata, which may be JSON or a string of it."""
    return get_table(parse_nested(entry.get("metadata")))


def parse_nested(value: object) -> Any:
    """Return a value that some compilers write as a string of JSON."""
    if not isinstance(value, (str, msgspec.Raw)):
        return value
    try:
        return msgspec.json.decode(value)
    except msgspec.DecodeError, RecursionError, UnicodeError:
        return value


def dig(document: object, *keys: str) -> Any:
    """Return the value under nested keys, or None."""
    for key in keys:
        document = document.get(key) if isinstance(document, Mapping) else None
    return document


def get_table(document: object, *keys: str) -> Mapping[str, Any]:
    """Return the object under nested keys, or an empty one."""
    found = dig(document, *keys)
    return found if isinstance(found, Mapping) else {}


def get_list(document: object, *keys: str) -> list[Any]:
    """Return the list under nested keys, or an empty one."""
    found = dig(document, *keys)
    return found if isinstance(found, list) else []


def list_items(value: object) -> list[tuple[str, Any]]:
    """Return the keys and values of an object; nothing for any other value."""
    return [(str(key), entry) for key, entry in get_table(value).items()]
