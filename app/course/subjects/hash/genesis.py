"""Forging Bitcoin's first block."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import count_zeros, format_count, plural
from app.course.measurements.headers import (
    HEADLINE,
    REAL_ZEROS,
    forge_block,
    mine_block,
    passes,
    try_nonces,
)
from app.course.subjects.hash._zeros import locate_hash
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import TARGET, Digest, HashFigure, Input, Scale, Target, Tick, build_mined_digest, mark_flipped
from app.figures.model import Drag, Pick, Type

TYPED: Final = "headline"
ROOTED: Final = "rooted"
ZEROS: Final = "zeros"
DOTS_PER_ZONE: Final = 40


class Subject(BaseSubject, frozen=True):
    """Bitcoin's real first block. The learner edits its headline, and recomputes the Merkle root.

    The text inputs `headline` and `rooted` hold the headline, and the one that the header's root was computed from.

    Tags: `root` and `hash` are `holds` or `broken`, and `hash` has all its `digits=`.
    """

    headline: Annotated[str, Meta(max_length=80)] = ""
    """With a forged headline, the learner instead drags the target, the input `zeros`, and sees 4096 real tries."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (ZEROS,) if self.headline else (TYPED, ROOTED)

    def build(self, moment: Moment) -> HashFigure:
        return self._build_mining(moment) if self.headline else _build_edit(moment)

    def _build_mining(self, moment: Moment) -> HashFigure:
        field = moment.get_input(ZEROS)
        zeros = max(1, min(REAL_ZEROS, moment.read_number(ZEROS, REAL_ZEROS)))
        block = mine_block(self.headline, zeros)
        words = plural(zeros, "zero")
        is_met = passes(block, "proof of work")
        outcome = "Your best hash meets it." if is_met else "Your best hash misses it."
        drag = Drag(id=TARGET, label=field.label, key=ZEROS, value=zeros, least=1, most=REAL_ZEROS, text=words)
        return HashFigure(
            sentence=f"This target takes {format_count(16**zeros)} tries on average. {outcome}",
            controls=(drag,),
            focus=TARGET,
            input=Input("input", "Header", "yours", f"target: {words}, try no. ", str(block.block.header.nonce)),
            digests=(build_mined_digest("Best hash", block.id, zeros),),
            scale=Scale(
                size=REAL_ZEROS + 1,
                has_zones=True,
                ticks=tuple(Tick(count + 0.5, str(count)) for count in range(REAL_ZEROS + 1)),
                label="Your tries, by their zeros",
                dots=moment.remember((self, zeros), lambda: _place_dots(try_nonces(self.headline, zeros))),
                latest=locate_hash(block.id, REAL_ZEROS),
                reading=f"best: {plural(count_zeros(block.id.hex()), 'zero')}",
                state="holds" if is_met else "broken",
                target=Target(TARGET, "", "holds", zeros, REAL_ZEROS + 1),
            ),
        )


def _place_dots(hashes: tuple[bytes, ...]) -> tuple[float, ...]:
    zones: dict[int, list[bytes]] = {}
    for digest in hashes:
        zones.setdefault(count_zeros(digest.hex()), []).append(digest)
    return tuple(locate_hash(digest, REAL_ZEROS) for zone in zones.values() for digest in zone[:DOTS_PER_ZONE])


def _build_edit(moment: Moment) -> HashFigure:
    field = moment.get_input(TYPED)
    typed = moment.entries.get(TYPED, HEADLINE)
    headline = typed.strip()
    block = forge_block(headline, moment.entries.get(ROOTED, HEADLINE).strip())
    root = block.block.header.merkle_root
    fits = passes(block, "Merkle root")
    typing = Type(id=TYPED, label=field.label, key=TYPED, value=typed, letters=field.letters)
    repair = Pick(id=ROOTED, label="Recompute the root", sets={ROOTED: headline}, is_in_bar=True)
    about_root = "fits the transaction" if fits else "doesn't fit the transaction"
    about_hash = "meets its target" if passes(block, "proof of work") else "misses its target"
    bits = mark_flipped(root, block.tree[-1][0])
    return HashFigure(
        sentence=f"The header's root {about_root}, and its hash {about_hash}.",
        controls=(typing,) if fits else (typing, repair),
        focus=TYPED,
        input=Input(TYPED, field.label, "yours", "", typed),
        digests=(
            Digest("root", "Merkle root", "holds" if fits else "broken", root.hex(), bits),
            build_mined_digest("Header's hash", block.id, REAL_ZEROS),
        ),
    )
