"""Mining as a lottery among machines."""

from collections import Counter
from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import HashFigure, Lottery, Miner
from app.figures.model import State
from chain.errors import InvalidInput
from chain.randomness import draw_below

MAX_BLOCKS: Final = 120
MAX_MACHINES: Final = 12
MAX_NAMES: Final = 4
TOUCHED: Final = "lottery-touched"
"""The entry with the ruler that was moved last."""


class Subject(BaseSubject, frozen=True):
    """Miners with equal machines. Each block goes to a machine that is drawn from the seed.

    Tags: with the outcome, the caption has the number of `blocks=`, and how many of them are `expected=` and `won=`.
    """

    rivals: Annotated[dict[str, Annotated[int, Meta(ge=1, le=MAX_MACHINES)]], Meta(min_length=1, max_length=3)]
    """The machines of the other miners, by their names."""
    machines: str
    """The learner's machines, as an expression."""
    names: str = "1"
    """Among how many names they are divided, likewise."""
    blocks: str = "100"
    """How many blocks are found, likewise."""
    label: str = "The next 100 blocks"
    """What those are. It may contain measurements."""
    drag: Annotated[tuple[str, ...], Meta(max_length=2)] = ()
    """The inputs that get a slider."""
    guess: str = ""
    """The input for the number of blocks that the learner expects to win."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (*self.drag, self.guess))

    def build(self, moment: Moment) -> HashFigure:
        machines = _measure(moment, self.machines, MAX_MACHINES)
        miners = [*_divide(machines, _measure(moment, self.names, MAX_NAMES)), *self._list_rivals()]
        owners = [miner for miner in miners for _ in range(miner.machines)]
        count = _measure(moment, self.blocks, MAX_BLOCKS)
        guessed = moment.read_number(self.guess)
        blocks: list[State] = ["pending" if block < guessed else "plain" for block in range(max(count, guessed))]
        reading = f"you expect {guessed}" if self.guess else ""
        sentence = "No block has been mined yet."
        tags: tuple[str, ...] = ()
        if moment.shows_outcome:
            seed = moment.world.setup.seed
            winners = [owners[draw_below(seed, len(owners), "lesson", "lottery", block)] for block in range(count)]
            wins = Counter(winners)
            miners = [replace(miner, note=f"won {wins[miner]}") for miner in miners]
            blocks = [winner.state for winner in winners]
            won = blocks.count("yours")
            expected = round(count * machines / len(owners))
            reading = f"◆ {won} yours"
            share = f"{machines} of {len(owners)} machines"
            sentence = f"With {share}, you can expect {expected} of {plural(count, 'block')}. Luck made it {won}."
            sentence = sentence if won != expected else f"With {share}, you can expect {won} of {count} blocks."
            tags = (f"blocks={count}", f"expected={expected}", f"won={won}")
        sliders = [build_ruler(moment, key) for key in self.iter_inputs()]
        return HashFigure(
            sentence=sentence,
            tags=tags,
            controls=tuple(replace(drag, sets={TOUCHED: drag.id}) for _, drag in sliders),
            focus=moment.entries.get(TOUCHED, next(self.iter_inputs(), "")),
            lottery=Lottery(
                miners=tuple(miners),
                blocks=tuple(blocks),
                label=moment.fill(self.label),
                reading=reading,
                rulers=tuple(ruler for ruler, _ in sliders),
            ),
        )

    def _list_rivals(self) -> list[Miner]:
        return [Miner(f"rival-{name}", name, "plain", machines, "") for name, machines in self.rivals.items()]


def _measure(moment: Moment, expression: str, most: int) -> int:
    number = round(moment.measure(expression))
    if not 1 <= number <= most:
        raise InvalidInput("expression", expression, f"one that gives 1 to {most}")
    return int(number)


def _divide(machines: int, names: int) -> Iterator[Miner]:
    """Yield the learner's names, with their machines dealt out in turn."""
    for index in range(names):
        label = f"You {index + 1}" if names > 1 else "You"
        yield Miner(f"own-{index}", label, "yours", len(range(index, machines, names)), "")
