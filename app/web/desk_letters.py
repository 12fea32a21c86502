"""The desk's question about names whose letters are only guessed. site/desk-letters.js draws it."""

from typing import Any

from app.base.storage.errors import StorageError
from app.base.storage.list_encoding import LEGACY
from app.course.homework.class_list import ClassList


def list_encodings() -> list[dict[str, str]]:
    """Return the encodings that the teacher can choose."""
    return [{"encoding": encoding, "label": f"{encoding} ({title})"} for encoding, title in LEGACY.items()]


def ask_letters(class_list: ClassList, file_name: str) -> dict[str, Any] | None:
    """Return the question, with some names in each encoding; None if all names are certain."""
    if not class_list.uncertain:
        return None
    source = class_list.table.source
    encodings = [
        {"encoding": encoding, "label": f"{title} ({encoding}): {examples}"}
        for encoding, title, examples in source.list_choices(class_list.uncertain)
    ]
    cause = source.describe_guess(file_name, class_list.uncertain)
    return {"cause": cause, "guess": source.encoding, "encodings": encodings}


def check_letters(class_list: ClassList | None) -> None:
    """Raise StorageError while the question is open."""
    if class_list and class_list.uncertain:
        raise StorageError("First say in step 2 whether the names are read correctly.")
