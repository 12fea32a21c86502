"""What a class has besides its run. It is saved with the run, as its notes, so a class continues after a restart."""

from typing import Any

from pydantic import BaseModel

from app.server.classroom.questions import ClassQuestion


class Notes(BaseModel):
    """What a class has besides its run."""

    question: ClassQuestion | None = None
    closed_questions: list[ClassQuestion] = []
    devices: dict[int, str] = {}
    speed: float | None = None
    """The speed that the teacher has set."""
    id: str = ""
    """Identifies the class in all its runs. Empty in saves of earlier releases."""
    salt: str = ""
    """Makes codes and tickets differ from those of other classes. Empty if the class began in an earlier release."""
    opened_s: float = 0.0
    """When the class last opened this run, in seconds since 1970."""
    wallets: list[str] | None = None
    """The addresses whose keys are in participants' own wallets, in hex. None if that is unknown."""
    parts: dict[str, Any] = {}
    """The models of ``Classroom.keep``, by name."""


def read_notes(text: str) -> Notes:
    """Return the notes in a JSON text, or empty ones if there are none or they are damaged."""
    try:
        return Notes.model_validate_json(text)
    except ValueError:
        return Notes()


def list_asked(text: str) -> set[tuple[int, str]]:
    """Return the number and the words of each question in some notes."""
    notes = read_notes(text)
    return {(question.number, question.ask) for question in (notes.question, *notes.closed_questions) if question}
