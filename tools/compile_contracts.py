"""Compile the shipped contracts to artifacts in the same folder.

usage: python tools/compile_contracts.py [NAME ...]        default: all contracts
"""

import argparse
import gzip
import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from typing import Final

from app.run.contracts import arranged
from app.views.contracts import compiler_worker
from app.views.contracts.compiler import FOLDER, CompileFailed, compile_vyper
from chain.contracts.artifact import Artifact, read_artifact
from chain.contracts.library import load_artifact

LIBRARY: Final = Path(__file__).resolve().parents[1] / "chain" / "contracts" / "library"
ARRANGED: Final = Path(arranged.__file__).parent
WORKER: Final = Path(compiler_worker.__file__)
COMPILE_ALL: Final = """
import json, runpy, sys
worker = runpy.run_path(sys.argv[1])
worker["load_vyper"](sys.argv[2])
json.dump([worker["compile_source"](source, name) for name, source in json.load(sys.stdin)], sys.stdout)
"""
SOURCE_HASH: Final = b"\x85\x58\x20"
"""What precedes the hash in the metadata at the end of the initcode: a CBOR list of five, beginning with 32 bytes."""


def keep_source_hash(new: bytes, old: bytes) -> bytes:
    """Return the old initcode if the new one differs only in Vyper's hash of the source.

    Saved runs contain the initcode, so a contract whose comments change must keep it.
    """
    start = new.rfind(SOURCE_HASH) + len(SOURCE_HASH)
    return old if new[:start] + old[start : start + 32] + new[start + 32 :] == old else new


def compile_contract(name: str) -> str:
    """Return a shipped contract's artifact as JSON. Raises CompileFailed."""
    source = (LIBRARY / f"{name}.vy").read_text(encoding="utf-8")
    artifact = compile_vyper(source, name)
    if (LIBRARY / f"{name}.json").exists():
        old = load_artifact(name)
        artifact = replace(artifact, bytecode=keep_source_hash(artifact.bytecode, old.bytecode))
    return json.dumps(artifact.to_json(), indent=None, separators=(",", ":"), ensure_ascii=False) + "\n"


def compile_sources(named: list[tuple[str, str]]) -> list[Artifact]:
    """Return the artifacts for names and their sources. One process compiles them all, since starting it takes long."""
    command = [sys.executable, "-I", "-c", COMPILE_ALL, str(WORKER), str(FOLDER)]
    done = subprocess.run(command, input=json.dumps(named), capture_output=True, encoding="utf-8", check=True)
    made = zip(json.loads(done.stdout), named, strict=True)
    return [read_artifact(document, source=source) for document, (_, source) in made]


def write_arrangements(name: str) -> None:
    """Write the artifacts of all arrangements of a contract to one file. They are alike, so it compresses well."""
    named = [(name, arrangement.source) for arrangement in arranged.iter_arrangements(name)]
    documents = [artifact.to_json() for artifact in compile_sources(named)]
    packed = gzip.compress(json.dumps(documents, separators=(",", ":")).encode(), mtime=0)
    (ARRANGED / f"{name}.dat").write_bytes(packed)
    print(f"{name}.dat: {len(documents)} arrangements, {len(packed)} bytes")


def main() -> int:
    """Write the artifacts. Return the number of failures."""
    parser = argparse.ArgumentParser(description="Compile the shipped contracts.")
    parser.add_argument("names", nargs="*")
    arguments = parser.parse_args()
    failed = 0
    for name in arguments.names or [*sorted(path.stem for path in LIBRARY.glob("*.vy")), *arranged.list_names()]:
        if name in arranged.list_names():
            write_arrangements(name)
            continue
        try:
            text = compile_contract(name)
        except CompileFailed as error:
            failed += 1
            print(f"{name}.vy: {error}", file=sys.stderr)
        else:
            (LIBRARY / f"{name}.json").write_text(text, encoding="utf-8")
            print(f"{name}.json: {len(text)} bytes")
    return failed


if __name__ == "__main__":
    sys.exit(main())
