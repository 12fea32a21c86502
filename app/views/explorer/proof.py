"""The page of a transaction or balance proof."""

import json
from typing import Any, NamedTuple, cast

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import format_clock, plural, shorten_hash
from app.base.models import Explanation, Milestone, NamedValue, Tone
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_including_block, get_index, get_submitted
from app.views.explorer.model import NotThere, Page
from chain.anchors import ProofStep, Verdict
from chain.consensus.block_tree import BlockRecord
from chain.crypto.merkle import compute_levels
from chain.ledger.block import Header
from chain.proofs import build_balance_proof, build_transaction_proof, describe_proven, verify
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

MAX_HEADERS = 100
"""Maximum number of later headers included in a proof."""
SHOWN_DIGITS = 4


class Proof(NamedTuple):
    """A proof document with its verdict."""

    name: str
    """Suggested file name."""
    document: dict[str, Any]
    verdict: Verdict
    proven: str
    levels: tuple[tuple[str, ...], ...] = ()
    """Merkle tree of the block's transactions, leaves first; empty for balances."""
    leaf: int = 0


def build_proof(world: World, entity: Entity, at_us: TimeUs) -> Proof | NotThere:
    """Return the proof of a transaction or balance, or the reason that there is none."""
    if entity.kind == "transaction":
        return _prove_transaction(world, Hash(entity.key), at_us)
    return _prove_balance(world, Address(entity.key), at_us)


def _prove_transaction(world: World, digest: Hash, at_us: TimeUs) -> Proof | NotThere:
    record = get_submitted(world, digest, at_us)
    block = get_including_block(world, record, at_us) if record is not None else None
    if record is None or block is None:
        message = (
            f"The transaction is not in a canonical block at {format_clock(at_us)}, so there is nothing to prove yet."
        )
        return NotThere(f"Transaction {shorten_hash(digest)}", message)
    transactions = block.block.transactions
    receipts = world.ledger.receipts(block.hash)
    position = transactions.index(record.signed)
    above = _get_headers_above(world, block, at_us)
    document = build_transaction_proof(
        block.block.header, transactions, receipts, index=position, headers=above, decimals=world.setup.ledger.decimals
    )
    levels = compute_levels([signed.id for signed in transactions])
    texts = tuple(tuple(digest.hex()[:SHOWN_DIGITS] for digest in level) for level in levels)
    return check_proof(f"proof-tx-{digest.hex()[:12]}.json", document)._replace(levels=texts, leaf=position)


def _prove_balance(world: World, address: Address, at_us: TimeUs) -> Proof:
    head = get_canonical(world, at_us)
    state = world.ledger.state(head.hash)
    account = state.get_account(address)
    proof = state.prove_account(address)
    document = build_balance_proof(head.block.header, address, account, proof, decimals=world.setup.ledger.decimals)
    return check_proof(f"proof-balance-{address.hex()[:12]}-{head.height}.json", document)


def _get_headers_above(world: World, block: BlockRecord, at_us: TimeUs) -> tuple[Header, ...]:
    head = get_canonical(world, at_us)
    branch = get_index(world).get_branch(head)
    above = branch[block.height + 1 : min(head.height, block.height + MAX_HEADERS) + 1]
    return tuple(record.block.header for record in above)


def check_proof(name: str, document: dict[str, Any]) -> Proof:
    """Verify a document like ``chainroom verify-proof``."""
    return Proof(name, document, verify(document), describe_proven(document))


def tamper_with(proof: Proof) -> Proof:
    """Return the proof with one digit changed, to demonstrate which step fails."""
    document = dict(proof.document)
    if document["kind"] == "balance":
        account = document["account"]
        document["account"] = {**account, "balance": account["balance"] + 1}
    else:
        text = document["transaction"]
        offset = len(text) - 9
        document["transaction"] = text[:offset] + ("1" if text[offset] == "0" else "0") + text[offset + 1 :]
    return check_proof(proof.name, document)._replace(levels=proof.levels, leaf=proof.leaf)


def build_proof_page(proof: Proof) -> Page:
    """Return a page with the verdict, the trust assumptions and the steps."""
    verdict = proof.verdict
    count = len(proof.verdict.steps)
    if verdict.is_good:
        state = f"✓ Proven: {proof.proven}"
        result = f"✓ all {plural(count, 'step')} pass"
    else:
        state = "✗ Not proven: the changed digit was detected"
        result = f"✗ step {count} fails: {verdict.steps[-1].name}"
    block: str = proof.document["block"]
    tone: Tone = "good" if verdict.is_good else "bad"
    text = (
        "Each step hashes part of the document and checks the result. Anyone with the hash of the block can repeat "
        "this. No other transaction or balance produces the same hashes."
    )
    trusted = "".join(f" Taken on trust: {assumption}." for assumption in verdict.trusted)
    return Page(
        title="Proof",
        state=state,
        tone=tone,
        meaning=(
            "The proof was verified from the document alone, as chainroom verify-proof does. "
            "x: save · k: change a digit"
        ),
        fields=(
            NamedValue("result", "result", result, tone, has_why=True),
            NamedValue("block", "block", block, "accent", entity=Entity("block", bytes.fromhex(block))),
            NamedValue("size", "size", f"{len(encode_document(proof))} B", note="as a file"),
            NamedValue("file", "file", proof.name, note=f"press {name_key('proof.export')} to save"),
            *(_build_trusted(index, assumption) for index, assumption in enumerate(verdict.trusted)),
        ),
        tables=(),
        copy=(proof.proven, "what is proven"),
        explain=lambda: Explanation(proof.proven, "proof/steps", (), text + trusted),
        timeline=tuple(_build_step(number, step) for number, step in enumerate(verdict.steps, 1)),
    )


def _build_trusted(index: int, text: str) -> NamedValue:
    why = Explanation("Trust assumption", "proof/trust", (), f"{text[0].upper()}{text[1:]}.")
    return NamedValue(f"trust-{index}", "on trust", text, "warning", why=why)


def _build_step(number: int, step: ProofStep) -> Milestone:
    mark, tone, word = ("✓", "text", "holds") if step.is_good else ("✗", "bad", "fails")
    why = Explanation(
        f"Step {number}, {step.name}, {word}", "proof/steps", (), f"{step.text[0].upper()}{step.text[1:]}."
    )
    return Milestone(mark, step.name[:12], step.text, cast("Tone", tone), why=why)


def encode_document(proof: Proof) -> bytes:
    """Return the document as JSON."""
    return (json.dumps(proof.document, indent=1) + "\n").encode()
