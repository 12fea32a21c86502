"""``chainroom verify-proof``: verify an exported proof offline."""

import json
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import click

from app.base.storage.errors import DamagedFile
from app.base.storage.texts import read_text
from app.cli.base import json_option, print_result
from app.cli.root import cli
from chain.anchors import KIND as ANCHOR_KIND
from chain.anchors import Verdict, verify_anchor
from chain.errors import InvalidInput
from chain.proofs import describe_proven, verify
from chain.units import Hash

LIMIT_BYTES = 16 * 1024 * 1024
KINDS = ("transaction", "balance", ANCHOR_KIND)


@cli.command("verify-proof")
@click.argument("file", type=click.Path(path_type=Path, allow_dash=True))
@click.option("--block", metavar="HASH", help="Hash of a block you trust. The proof must be for this block.")
@json_option
def verify_proof(file: Path, block: str | None, as_json: bool) -> None:
    """Verify the proof in FILE (- for standard input) without the chain. Exits with 1 if it is invalid."""
    trusted_block = _read_block(block)
    document = _read(file)
    if document["kind"] == ANCHOR_KIND:
        if trusted_block is not None:
            sentence = (
                "This option is only for proofs of transactions and balances. An anchor specifies its own blocks."
            )
            raise InvalidInput(
                "--block",
                block,
                "used only for proofs of transactions and balances; an anchor names its own blocks",
                sentence=sentence,
            )
        verdict = verify_anchor(document)
        proven = "The private block was recorded on the public chain."
    else:
        verdict = verify(document, trusted_block)
        proven = describe_proven(document)
    fields = {
        "valid": verdict.is_good,
        "failed_step": None if verdict.is_good else len(verdict.steps),
        "proven": proven if verdict.is_good else None,
        "trusted": list(verdict.trusted),
        "steps": [{"name": step.name, "ok": step.is_good, "text": step.text} for step in verdict.steps],
    }
    print_result(as_json, fields, *_describe(verdict, proven))
    if not verdict.is_good:
        sys.exit(1)


def _describe(verdict: Verdict, proven: str) -> Iterator[str]:
    for number, step in enumerate(verdict.steps, 1):
        yield f"{number:>3}  {'ok    ' if step.is_good else 'FAILED'}  {step.name}: {step.text}"
    if not verdict.is_good:
        yield f"not proven: step {len(verdict.steps)} fails ({verdict.steps[-1].name})"
        return
    yield f"proven: {proven}"
    for text in verdict.trusted:
        yield f"on trust: {text}"


def _read_block(text: str | None) -> Hash | None:
    if text is None:
        return None
    try:
        data = bytes.fromhex(text.removeprefix("0x"))
    except ValueError:
        data = b""
    if len(data) != 32:
        raise InvalidInput("block", text, "a hash: 64 hexadecimal digits", phrase="a hash of 64 hexadecimal digits")
    return Hash(data)


def _read(file: Path) -> dict[str, Any]:
    """Return the document in a file. Raises StorageError, also if it is no proof of any kind."""
    with suppress(ValueError, RecursionError):
        document = json.loads(read_text(file, LIMIT_BYTES))
        if isinstance(document, dict) and document.get("kind") in KINDS:
            return document
    raise DamagedFile("is not a proof. You can export proofs of transactions and balances from the interface", file)
