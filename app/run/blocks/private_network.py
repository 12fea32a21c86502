"""What a private network puts on a chain: commitments to texts for members, and anchors in a public chain."""

from app.base.commands import name_key
from app.base.formatting import name_node, shorten_hash
from app.base.models import Explanation, NamedValue
from chain.anchors import Verdict, verify_anchor
from chain.ledger.actions import Commit
from chain.ledger.transaction import SignedTransaction
from chain.simulation.anchoring import AnchorRecord, get_anchoring
from chain.simulation.world import World
from chain.units import Hash, TimeUs


def describe_commitment(world: World, commitment: Hash, at_us: TimeUs) -> str:
    """Return the public description: ``members only: commitment abcd…; n03, n05 may read``."""
    record = world.tables.payloads.records.get(commitment)
    members = record.members if record is not None and record.shared_us <= at_us else ()
    who = ", ".join(name_node(world, member) for member in members) or "no one here"
    return f"members only: commitment {shorten_hash(commitment)}; {who} can read it"


def build_commitment_fields(world: World, signed: SignedTransaction, at_us: TimeUs) -> list[NamedValue]:
    """Return the transaction page's fields for a commitment; none for other actions."""
    action = signed.transaction.action
    if not isinstance(action, Commit):
        return []
    return [
        NamedValue(
            "members",
            "members",
            describe_commitment(world, action.commitment, at_us),
            note=f"press {name_key('go.access')} to read",
            whole=action.commitment.hex(),
        )
    ]


def verify(world: World, anchor: AnchorRecord, at_us: TimeUs) -> tuple[Verdict, dict[str, object]] | None:
    """Return the verdict on an anchor and its proof, or None while it is not in a public block.

    The proof is checked against the private chain's current block at that height.
    """
    anchoring = get_anchoring(world)
    document = anchoring.build_proof(world, anchor, at_us) if anchoring is not None else None
    if anchoring is None or document is None:
        return None
    head = world.get_canonical(at_us)
    shown = world.tree.get_ancestor(head, anchor.height).block.header
    return verify_anchor(document, shown, anchoring.signer.address), document


def explain_anchor(world: World, anchor: AnchorRecord, at_us: TimeUs) -> Explanation:
    """Return the steps of the proof and its trust assumptions."""
    checked = verify(world, anchor, at_us)
    title = f"Anchor of private block #{anchor.height}"
    if checked is None:
        return Explanation(title, "access/anchor", (), "This anchor has not been included in the public chain yet.")
    verdict = checked[0]
    last = {step.name: step for step in verdict.steps}  # the last of several steps with the same name
    numbers = tuple((f"{'✓' if step.is_good else '✗'} {step.name}", step.text) for step in last.values())
    word = "All checks passed." if verdict.is_good else f"Step “{verdict.steps[-1].name}” failed."
    return Explanation(title, "access/anchor", numbers, f"{word} Taken on trust: {'; '.join(verdict.trusted)}.")
