"""What a lesson says about its scripts, and about who tries the lock."""

from collections.abc import Iterator
from typing import Annotated, Literal

import msgspec
from msgspec import Meta

from app.course.measurements.locks import ANY_HEIGHT
from app.course.subjects.subject import BaseSubject

Height = Annotated[int, Meta(ge=0, le=ANY_HEIGHT)]


class Trial(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Somebody who searches for a script that opens the lock."""

    label: Annotated[str, Meta(pattern=r"^\S", max_length=16)]
    """What its tab says: “Ben at 999”."""
    name: Annotated[str, Meta(max_length=16)] = ""
    """Whose script it is; by default, the first word of `label`."""
    owner: str = ""
    """The name of somebody who should be able to spend, as in `can_open`."""
    lacks: str = ""
    """Or the signatures and words without which nobody should, as in `lock_needs`."""
    at: Height | None = None
    """The owner's lock time, or the height until which a thief can wait."""

    @property
    def person(self) -> str:
        """The name of the one who searches. Lessons of release 0.5.0 have no ``name``."""
        return self.name or self.label.split()[0]


class Plan(BaseSubject, frozen=True):
    """The keys of the subject ``script``."""

    words: Annotated[dict[Literal["unlock", "lock"], str], Meta(min_length=1)]
    """For each script that can be changed, the words to pick from. The learner begins with the first."""
    lock: str = ""
    """The lock, unless it can be changed."""
    lock_time: Height = 0
    """That of the learner's transaction."""
    is_test: bool = False
    """Whether the unlocking script only serves to try the lock out, and isn't judged. If it has no `words`
    either, the lock isn't run before the commit."""
    trials: Annotated[tuple[Trial, ...], Meta(max_length=5)] = ()
    """Who tries the lock. The last one who finds fault with it is shown first."""

    def iter_inputs(self) -> Iterator[str]:
        yield from self.words
