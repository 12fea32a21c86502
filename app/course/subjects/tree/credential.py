"""Uncovering and altering the claims of an identity card."""

from collections.abc import Iterator, Sequence
from typing import Final, Literal

from msgspec.structs import replace

from app.base.formatting import join_names
from app.course.measurements.credentials import PRETENCE, alter, find_registration
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Caption, Pick, State
from app.figures.tree import Node, TreeFigure
from app.run.actions.credentials import ADULT, ADULT_AGE, build_card
from chain.contracts.selective_disclosure import Credential, compute_levels
from chain.errors import InvalidInput

SHOWN_DIGITS: Final = 4
FORGERIES: Final = PRETENCE | {"age": str(ADULT_AGE + 1), "name": "Alex", "street": "High St"}


class Subject(BaseSubject, frozen=True):
    """A card from the action `certify`: four salted claims, whose hashes climb to the root that the chain holds.

    The learner picks claims to uncover, or to alter. A verifier gets the uncovered ones, and the hashes marked ■.

    Tags: `header` is `broken` if the claims lead to another root. Otherwise, the caption has the numbers of `claims=`
    and `hashes=` that the verifier gets, and the uncovered ones of `name=`, `age=`, `street=` and `over 18=`.
    """

    holder: str
    """Whose card it is."""
    age: int
    """The age that was certified."""
    pick: str
    """The input for several claims. Its choices stand for `name`, `age`, `street` or `over 18`."""
    picking: Literal["uncovers", "alters"] = "uncovers"
    """What picking a claim does: it `uncovers` it, or `alters` it while only “over 18” is uncovered."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        if not field.choices or not {*field.meanings.values()} <= {*FORGERIES}:
            raise InvalidInput(
                "pick", self.pick, f"an input whose choices stand for {', '.join(FORGERIES)}", is_key=True
            )
        root = moment.remember(("root", self.holder), lambda: find_registration(moment.probe, self.holder).root)
        chosen = list_picked(moment, self.pick)
        picked = [field.meanings[choice] for choice in chosen]
        altered = picked if self.picking == "alters" else []
        shown = [ADULT] if self.picking == "alters" else picked
        card = build_card(moment.world.setup.seed, self.holder, self.age)
        card = alter(card, {name: FORGERIES[name] for name in altered})
        levels = _build_levels(card, shown, altered)
        if self.picking == "alters":  # the holder sees all that can be altered
            levels[0] = [_uncover(leaf, claim.value) for leaf, claim in zip(levels[0], card.claims, strict=True)]
        verdict: State = "holds" if card.root == root else "broken"
        is_checked = bool(shown) and moment.shows_outcome
        verb = "Alter" if self.picking == "alters" else "Uncover"
        picks = [
            Pick(
                id=_identify(name),
                label=f"{verb} “{name}”",
                sets={self.pick: " ".join(toggle(field, chosen, choice))},
                is_on=choice in chosen,
            )
            for choice, name in field.meanings.items()
            if len(toggle(field, chosen, choice)) <= field.most
        ]
        caption = _describe(card, shown, levels, is_refuted=is_checked and verdict == "broken")
        return TreeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=tuple(picks),
            focus=COMMIT if picked else picks[0].id,
            levels=tuple(tuple(level) for level in reversed(levels)),
            climbs=True,
            header=Node("header", "On the chain", verdict if is_checked else "plain", value=abbreviate(root)),
        )


def abbreviate(digest: bytes) -> str:
    """Return the beginning of a hash."""
    return f"{digest.hex()[:SHOWN_DIGITS]}…"


def _identify(name: str) -> str:
    return f"claim-{name.replace(' ', '-')}"


def _uncover(leaf: Node, value: str) -> Node:
    return replace(leaf, value=value, is_verbatim=False)


def _build_levels(card: Credential, shown: Sequence[str], altered: Sequence[str]) -> list[list[Node]]:
    """Return the tree, leaves first."""
    hashes = compute_levels(card.claims)

    def has_any(names: Sequence[str], level: int, index: int) -> bool:
        return any(claim.name in names for claim in card.claims[index << level : (index + 1) << level])

    def build_node(level: int, index: int) -> Node:
        is_root = level == len(hashes) - 1
        is_computed = has_any(shown, level, index)
        state: State = "yours" if is_computed else "plain"
        state = "broken" if has_any(altered, level, index) else state
        node = Node(
            f"hash-{level}-{index}",
            "root" if is_root else "hash",
            state,
            value=abbreviate(hashes[level][index]),
            is_sibling=state == "plain" and not is_root and has_any(shown, level + 1, index // 2),
            start=index / len(hashes[level]),
            end=(index + 1) / len(hashes[level]),
            parent="" if is_root else f"hash-{level + 1}-{index // 2}",
            link=state,
        )
        if level:
            return node
        claim = card.claims[index]
        leaf = replace(node, id=_identify(claim.name), label=claim.name, note="not shown")
        return _uncover(replace(leaf, note="shown"), claim.value) if is_computed else leaf

    return [[build_node(level, index) for index in range(len(row))] for level, row in enumerate(hashes)]


def _describe(card: Credential, shown: Sequence[str], levels: list[list[Node]], *, is_refuted: bool) -> Caption:
    if not shown:
        return Caption("Each claim is hashed with a secret salt. The chain holds only the root.")
    if is_refuted:
        return Caption(f"These claims lead to the root {abbreviate(card.root)}, which is not the one on the chain.")
    uncovered = [claim for claim in card.claims if claim.name in shown]
    claims = [f"“{claim.name}: {claim.value}”" for claim in uncovered]
    count = len(card.claims)
    siblings = [node for level in levels for node in level if node.is_sibling]
    covered = [card.claims[round(node.start * count) : round(node.end * count)] for node in siblings]
    hashes = [f"the hash of {' + '.join(claim.name for claim in group)}" for group in covered]
    values = (f"{claim.name}={claim.value}" for claim in uncovered)
    tags = (*values, f"claims={len(claims)}", f"hashes={len(hashes)}")
    return Caption(f"The bar gets {join_names([*claims, *hashes])}.", tags)
