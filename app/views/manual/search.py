"""Search in the manual. A section ranks by whether the words are its subject, and by whom its page is written for."""

import math
import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from app.base.search import begins_with
from app.views.manual.pages import ManualSection, find_group, read_pages

MAX_MATCHES: Final = 60
_REFERENCE: Final = 0.25
_WEIGHTS: Final = {
    **dict.fromkeys(("first-steps", "wallet-guide"), 2),
    **dict.fromkeys(("teaching-guide", "lessons-guide"), 1.5),
    **dict.fromkeys(("wallet", "saves", "faults", "attacks", "glossary"), 1.5),
    **dict.fromkeys(("README", "keys", "commands", "rules", "scenarios", "measurements", "report"), _REFERENCE),
}
"""What a newcomer needs counts more. References list everything of a kind, and so mention most words in passing."""
_FILLERS: Final = frozenset(
    {"a", "an", "the", "i", "my", "is", "are", "do", "does", "can", "to", "of", "how", "what", "where", "why"}
)
_ENDING: Final = re.compile(r"(?<=\w{3})(ing|ed|es|e|(?<!s)s)$")


class Match(NamedTuple):
    """A section that was found."""

    section: ManualSection
    excerpt: str
    """The sentence or row of a table that has most of the words."""


def list_stems(query: str) -> list[str]:
    """Return the words of a query that say something, without their endings: ``revoke`` also finds ``revoking``."""
    words = [word.rstrip("?,.") or word for word in query.casefold().split()]
    meaningful = [word for word in words if word not in _FILLERS]
    return [_ENDING.sub("", word) for word in meaningful or words]


def search(query: str) -> list[Match]:
    """Return the sections that contain all words of a query, the best first. Titles that begin with it lead."""
    stems = list_stems(query)
    patterns = [re.compile(rf"(?<![^\W_]){re.escape(stem)}", re.IGNORECASE) for stem in stems]
    scores = {}
    for sections in read_pages().values():
        for section in sections:
            text = " ".join((sections[0].title, section.title, *section.passages)).casefold()
            is_begun = any(begins_with(title, query) for title in _list_titles(section))
            if is_begun or (all(stem in text for stem in stems) and all(pattern.search(text) for pattern in patterns)):
                is_page = section is sections[0] and begins_with(section.title, query)
                scores[section] = (is_page, is_begun, _score(section, sections[0], patterns))
    best = sorted(scores, key=lambda section: scores[section], reverse=True)[:MAX_MATCHES]
    return [Match(section, _find_excerpt(section, patterns)) for section in best]


def _list_titles(section: ManualSection) -> tuple[str, ...]:
    """Return a section's heading. In the glossary, each term is a title too."""
    return (section.title, *section.terms) if section.page == "glossary" else (section.title,)


def _score(section: ManualSection, opening: ManualSection, patterns: Sequence[re.Pattern[str]]) -> float:
    """Return how much a section is about the words. ``opening`` is the first section of its page."""
    in_heading = _count_found(section.title, patterns)
    share = in_heading / max(1, len(section.title.split()))
    if section is opening and share == 1:
        return math.inf  # the page of this name
    in_page_title = _count_found(opening.title, patterns)
    in_terms = _count_found(" ".join(section.terms), patterns)
    mentions = sum(_count_found(passage, patterns) == len(patterns) for passage in section.passages)
    score = 6 * in_heading + 4 * share + 3 * (in_page_title + in_terms) + min(3, mentions) / 2 + (3 if mentions else 1)
    is_for_developers = find_group(section.page) == "for developers"
    return score * (_REFERENCE if is_for_developers else _WEIGHTS.get(section.page, 1))


def _count_found(text: str, patterns: Sequence[re.Pattern[str]]) -> int:
    return sum(bool(pattern.search(text)) for pattern in patterns)


def _find_excerpt(section: ManualSection, patterns: Sequence[re.Pattern[str]]) -> str:
    """Return the passage with most of the words. One that begins with them usually defines them."""

    def rank(passage: str) -> tuple[int, bool]:
        return _count_found(passage, patterns), any(pattern.match(passage) for pattern in patterns)

    return max(section.passages, key=rank, default="")
