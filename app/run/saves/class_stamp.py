"""What the notes of a saved run say about its class. app/server/classroom/notes.py describes all of them."""

import msgspec


class _Controls(msgspec.Struct, frozen=True):
    name: str = ""
    class_list: tuple[str, ...] = ()


class _Parts(msgspec.Struct, frozen=True):
    controls: _Controls = _Controls()


class ClassStamp(msgspec.Struct, frozen=True):
    """Identifies and orders the runs of a class."""

    id: str = ""
    opened_s: float = 0.0
    parts: _Parts = _Parts()

    @property
    def name(self) -> str:
        """What the teacher calls the class, or an empty string."""
        return self.parts.controls.name

    @property
    def is_prepared(self) -> bool:
        """Whether the class is worth keeping even before anyone has joined."""
        return bool(self.name or self.parts.controls.class_list)


def read_stamp(notes: str) -> ClassStamp:
    """Return the stamp in a run's notes, or an empty one if there are none or they are damaged."""
    try:
        return msgspec.json.decode(notes, type=ClassStamp)
    except msgspec.DecodeError:
        return ClassStamp()
