"""The page that opens a lesson, as front ends get it."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from app.course.lesson import Story
from app.figures.model import Figure


class Piece(NamedTuple):
    """A stretch of a paragraph."""

    words: str
    is_term: bool


@dataclass
class StoryView:
    """A lesson's story."""

    paragraphs: list[list[Piece]]
    figures: Sequence[Figure] = ()
    """At most one, without controls; none where the story is only read again."""


def find_term(term: str, paragraph: str) -> re.Match[str] | None:
    """Return where a term first occurs, in any case and with any ending."""
    return re.search(rf"(?<!\w){re.escape(term)}\w*", paragraph, re.IGNORECASE)


def describe_story(story: Story, figures: Sequence[Figure] = ()) -> StoryView:
    """Return a story in which the first occurrence of each term is marked."""
    unmet = list(story.terms)
    paragraphs = []
    for paragraph in story.says:
        found = {term: match.span() for term in unmet if (match := find_term(term, paragraph))}
        unmet = [term for term in unmet if term not in found]
        paragraphs.append(_split(paragraph, sorted(found.values())))
    return StoryView(paragraphs, figures)


def _split(paragraph: str, spans: Sequence[tuple[int, int]]) -> list[Piece]:
    pieces = []
    done = 0
    for start, end in spans:  # they overlap where one term is part of another
        pieces += [Piece(paragraph[done:start], is_term=False), Piece(paragraph[max(done, start) : end], is_term=True)]
        done = max(done, end)
    return [piece for piece in (*pieces, Piece(paragraph[done:], is_term=False)) if piece.words]
