"""What all figures share: a sentence, parts with a state, and the controls by which people act on them.

A figure is a value. Each of its controls says which entries it changes, and the next figure is computed from those. So
a painter only draws, and reports a gesture as the id of a control, with a value if it takes one. A part can be touched
if a control has its id. Ids are stable, so motion is the difference between two figures.

Words are only for people, and free to change. What they say to a lesson's claims is carried beside them, as tags.

A kind can have several drawings, such as a tally's ``margin``. Each is a field of the kind's data, and has files of
its own name, to which the kind's painters hand over.
"""

from typing import Final, Literal, NamedTuple

import msgspec

from chain.errors import InvalidInput

Entries = dict[str, str]
"""What has been picked, dragged and typed, by key."""
State = Literal["plain", "yours", "holds", "broken", "pending", "faded"]
"""``yours`` is amber, ``holds`` green, ``broken`` red (also for what is hostile), and ``pending`` dashed: it hasn't
happened. ``faded`` no longer counts. Painters add a mark or a word, so that colour never stands alone."""
Tags = tuple[str, ...]
"""Facts under stable names, some with a value: ``pushed-out``, ``offer=80``. Subjects document theirs for teachers."""
COMMIT: Final = "commit"
"""The id of the button that commits the entries."""


class Control(msgspec.Struct, frozen=True, kw_only=True, tag_field="gesture"):
    """A way to act on a figure."""

    id: str
    label: str
    """Says what it does even without the picture, as a screen reader has it: “Bribe n01, 22 votes”."""
    sets: Entries = {}
    """The entries that every use of it sets."""

    @property
    def keys(self) -> set[str]:
        """The keys of all entries that the control can change."""
        return set(self.sets)

    def apply(self, value: str) -> Entries:
        """Return the entries that a gesture changes. Raises InvalidInput."""
        return dict(self.sets)


class Pick(Control, frozen=True, kw_only=True, tag="pick"):
    """A part or a button to tap."""

    is_on: bool | None = None
    """Whether it is chosen; None for one that simply does something."""
    is_in_bar: bool = False
    """Whether it is a button below the figure, such as Undo, rather than one of its parts."""
    commits: bool = False
    """Whether it also commits the entries, as Sign and Reject do."""
    repeats: bool = False
    """Whether holding it picks it again and again."""


class Drag(Control, frozen=True, kw_only=True, tag="drag"):
    """A whole number on a scale, which becomes the entry ``key``."""

    key: str
    value: int
    least: int
    most: int
    text: str
    """The present value in words: “6 confirmations”."""
    stops: tuple[str, ...] = ()
    """The entry for each value from 0 on, if it isn't the number itself."""
    is_vertical: bool = False
    """Whether the scale runs downwards instead of to the right."""

    @property
    def keys(self) -> set[str]:
        return {*self.sets, self.key}

    def apply(self, value: str) -> Entries:
        """Return the entries for a place on the scale. Beyond its ends, the nearer one counts."""
        try:
            number = max(self.least, min(self.most, int(value)))
        except ValueError:
            raise InvalidInput(self.label, value, f"a whole number from {self.least} to {self.most}") from None
        return self.sets | {self.key: self.stops[number] if self.stops else str(number)}


class Type(Control, frozen=True, kw_only=True, tag="type"):
    """A line of text, which becomes the entry ``key``."""

    key: str
    value: str
    letters: int
    """How many fit."""

    @property
    def keys(self) -> set[str]:
        return {*self.sets, self.key}

    def apply(self, value: str) -> Entries:
        """Return the entries for a text, without what doesn't fit or can't be shown."""
        return self.sets | {self.key: "".join(filter(str.isprintable, value[: self.letters]))}


class Tagged(msgspec.Struct, frozen=True, kw_only=True):
    """Something that claims can find. Its tags say only what it shows, so they go whenever its words do."""

    tags: Tags = ()


class Caption(NamedTuple):
    """A figure's sentence, and the tags of what it says."""

    sentence: str
    tags: Tags = ()


class Part(Tagged, frozen=True):
    """Something in a figure. The kinds of figures add what they need."""

    id: str
    label: str
    state: State


class Figure(Tagged, frozen=True, kw_only=True, tag_field="kind"):
    """Each kind is a subclass in the module of its name, which is also its tag and the name of its painters."""

    sentence: str
    """What it shows now: the caption, and what a screen reader announces. The figure's own tags are about this."""
    controls: tuple[Control, ...] = ()
    focus: str = ""
    """The control that leads on, or ``COMMIT``. A keyboard's cursor moves there whenever this changes."""
    has_button: bool = True
    """False while its own controls lead on, and the button that commits would be in the way."""

    @property
    def kind(self) -> str:
        """The name of the figure's painters."""
        return str(self.__struct_config__.tag)

    def find_control(self, part_id: str) -> Control | None:
        """Return the control of a part; None if it can't be touched now."""
        return next((control for control in self.controls if control.id == part_id), None)
