"""What a lesson says about the holders and arrows of its flows."""

from collections.abc import Iterator
from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta, field

from app.course.subjects.subject import BaseSubject
from app.figures.flows import (
    MAX_HOLDERS,
)

MAX_SENTENCE: Final = 110
_ARTICLES: Final = ("You", "Your", "The", "A", "An")


class Account(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A holder in the figure."""

    label: Annotated[str, Meta(min_length=1, max_length=24)]
    """Its name in the figure, which must also suit a sentence: “The shop”."""
    name: str = ""
    """Its account or contract, as in actions. Without one, it has no balance."""
    role: Literal["plain", "yours", "hostile"] = field(default="plain", name="is")
    """Or `yours`, or `hostile`."""
    aside: bool = False
    """Whether it stands beside the one before it, instead of next in line."""
    if_involved: bool = False
    """Whether it is left out until it has paid or been paid."""
    choice: str = ""
    """The key of the choice that picking it makes."""
    note: str = ""
    """What its card says until the learner commits; by default, its choice's label. It may contain measurements."""
    about: Annotated[str, Meta(max_length=MAX_SENTENCE)] = ""
    """The sentence when it is picked; by default, what it has, received and paid."""

    @property
    def id(self) -> str:
        return f"holder-{self.name or self.label}"

    @property
    def phrase(self) -> str:
        """The label in the middle of a sentence."""
        is_common = self.label.partition(" ")[0] in _ARTICLES
        return self.label[0].lower() + self.label[1:] if is_common else self.label

    def inflect(self, plain: str, third_person: str) -> str:
        """Return the label with a verb: ``You have``, ``Omar has``."""
        return f"{self.label} {plain if self.label == 'You' else third_person}"


class Arrow(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A payment or allowance that hasn't happened."""

    source: str = field(name="from")
    """The `name` of the holder who pays."""
    target: str = field(name="to")
    """The `name` of the one who is paid."""


class Expected(Arrow, frozen=True):
    """A payment that is due."""

    amount: Annotated[float, Meta(gt=0, le=1e15)]
    """In coins or tokens."""


class Dragged(Arrow, frozen=True):
    """An amount that the learner sets."""

    input: str
    """The input that it fills."""
    allowance: bool = False
    """Whether it is an allowance instead of a payment."""
    piles: bool = False
    """Whether the balance of `to` is cut into piles of that size."""


class Plan(BaseSubject, frozen=True):
    """The keys of the subject ``accounts``."""

    holders: Annotated[tuple[Account, ...], Meta(min_length=1, max_length=MAX_HOLDERS)]
    """Up to six, of which up to four stand in line."""
    by_name: bool = False
    """Whether they take their positions in the order of their labels, so that dice which draw those shuffle them."""
    token: str = ""
    """The symbol of a token, to show it and its allowances instead of coins."""
    since: Literal["step", "lesson"] = "step"
    """`lesson` also shows what has passed in earlier steps."""
    expected: Annotated[tuple[Expected, ...], Meta(max_length=3)] = ()
    """Payments that are due. They are dashed until they come."""
    choice: str = ""
    """The input that picking a holder fills. Its choices without a holder become buttons."""
    drag: Dragged | None = None
    """An amount that the learner drags."""
    opening: Annotated[str, Meta(max_length=MAX_SENTENCE)] = ""
    """The sentence until something is chosen."""
    closing: Annotated[str, Meta(max_length=MAX_SENTENCE)] = ""
    """The sentence once the step is solved."""

    @property
    def ordered_holders(self) -> list[Account]:
        """The holders in the order of their positions."""
        return sorted(self.holders, key=lambda account: account.label) if self.by_name else [*self.holders]

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.choice, self.drag and self.drag.input))
