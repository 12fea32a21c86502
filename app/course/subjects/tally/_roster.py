"""What a lesson says about the members and columns of its tally."""

from collections.abc import Iterator
from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta

from app.course.subjects.subject import BaseSubject

MAX_MEMBERS: Final = 14


class Stack(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A column of the figure."""

    label: str
    """Its title. It may contain measurements."""
    has: str = "others"
    """Who counts in it: any of `picked`, `others` (running, not picked), `absent` (the rest), `all`, and members."""
    seen_by: str = ""
    """A node whose chain gives the weights while it runs, for the two sides of a partition."""
    passes: str = ""
    """Its verdict in a word when it passes the line, such as “final”."""
    fails: str = ""
    """Its verdict otherwise."""
    holds: str = ""
    """A condition that gives the verdict instead of the line, once the entries are committed."""
    is_threat: bool = False
    """Whether passing the line is bad."""


class Meter(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A measurement on a scale."""

    label: str
    """What is measured."""
    value: str
    """An expression."""
    most: Annotated[float, Meta(gt=0)]
    """The end of the scale."""
    is_limit: bool = False
    """Whether that is a limit to stay within, rather than a target."""


class Roster(BaseSubject, frozen=True):
    """The keys of the subject ``members``."""

    columns: Annotated[tuple[Stack, ...], Meta(min_length=1, max_length=2)]
    """One or two. A single one also shows who doesn't count, faded."""
    nodes: str = ""
    """The members, such as `n00-n06`, weighed by their hash rate, stake or votes."""
    named: dict[str, float | str] = {}
    """Or members with a weight of their own, as a number or an expression: `{ phone = 1, laptop = 1 }`."""
    weight: Literal["now", "genesis", "one"] = "now"
    """For nodes: their present weight, that at the chain's beginning, or `one` each."""
    unit: str = ""
    """A plural such as “keys”; for nodes, by default that of the protocol."""
    line: str = "half"
    """More than `half` or a `third`, the protocol's `quorum`, or at least an expression such as `number('needed')`."""
    line_label: str = ""
    """What the line means, in a word or two."""
    pick: str = ""
    """The input whose choices are members, by their keys: `n03`, `phone`. Other choices aren't offered."""
    picked: str = "picked"
    """What a picked member is, in a short word: “bribed”."""
    picked_is: Literal["yours", "hostile", "absent"] = "yours"
    """Or `hostile`, or `absent`."""
    yours: str = ""
    """Members that are the learner's anyway."""
    hostile: str = ""
    """Members that are hostile anyway."""
    absent: str = ""
    """Members that are absent anyway."""
    budget: Annotated[float, Meta(ge=0)] = 0
    """The coins to spend on picks. Only the figure keeps to it, so let the goal check it too."""
    prices: dict[str, float] = {}
    """What members cost; by default, their weight."""
    drag: Annotated[tuple[str, ...], Meta(max_length=2)] = ()
    """The inputs that get a slider."""
    meters: Annotated[tuple[Meter, ...], Meta(max_length=2)] = ()
    """Measurements that are shown below the members."""
    says: str = ""
    """The sentence. In it, `field('first')`, `field('second')` and `field('total')` are the sums of the columns and of
    all members. By default, it gives the columns' sums."""
    says_afterwards: str = ""
    """Another sentence once the entries are committed."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, *self.drag))
