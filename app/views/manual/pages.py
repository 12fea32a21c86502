"""The manual: the Markdown files in ``docs``, which every installation has, divided into sections."""

import posixpath
import re
from functools import cache
from typing import Final, NamedTuple

from app.base.storage.paths import get_shipped_manual

FIRST: Final = (
    "first-steps",
    "concepts",
    "keys",
    "wallet-guide",
    "saves",
    "explorer",
    "faults",
    "attacks",
    "experiments",
    "analytics",
    "teaching-guide",
    "lessons-guide",
    "troubleshooting",
)
"""The pages that the contents begin with."""
FOR_DEVELOPERS: Final = ("design", "testing", "storage-and-life-cycle", "library", "lessons", "contracts/machine")
GROUPS: Final = ("using chainroom", "protocols", "contracts", "more", "for developers")
_HEADING_OR_CODE: Final = re.compile(r"^```.*?^```|^#+ ([^\n]+)", re.MULTILINE | re.DOTALL)
_PICTURE: Final = re.compile(r"!\[[^\]]*\]\([^)]*\)")
_LINK: Final = re.compile(r"\[([^\]]*)\]\([^)]*\)")
_CODE: Final = re.compile(r"^```[^\n]*(.*?)^```", re.MULTILINE | re.DOTALL)
_COMMENT_OR_TABLE_HEAD: Final = re.compile(r"<!--.*?-->|^\|[^\n]*\n\|[-:| ]+$", re.MULTILINE | re.DOTALL)
_BLOCK_BREAK: Final = re.compile(r"\n\s*\n|\n(?=\|)|\n\s*(?:-|\d+\.) ")
"""What separates paragraphs, rows of tables and items of lists."""
_SENTENCE_BREAK: Final = re.compile(r"(?<=\w[.?]) (?=[A-Z`*\[])")
_BOLD: Final = re.compile(r"\*\*(.+?)\*\*")


class ManualSection(NamedTuple):
    """A heading with the text up to the next one."""

    page: str
    """The file's path in the manual, without suffix: ``protocols/raft``."""
    title: str
    markdown: str
    passages: tuple[str, ...]
    """The sentences and rows of tables below the heading, then the lines of code, all without markup."""

    @property
    def terms(self) -> list[str]:
        """What the section prints in bold."""
        return _BOLD.findall(self.markdown)

    @property
    def anchor(self) -> str:
        """The heading as links name it."""
        return re.sub(r"[^\w\- ]", "", self.title.lower()).replace(" ", "-")


@cache
def read_pages() -> dict[str, tuple[ManualSection, ...]]:
    """Return the sections of every page, in the order of the contents. The first one has the page's title."""
    folder = get_shipped_manual()
    paths = {path.relative_to(folder).with_suffix("").as_posix(): path for path in folder.rglob("*.md")}
    pages = {name: _split(name, paths[name].read_text(encoding="utf-8")) for name in sorted(paths, key=_rank)}
    return {name: sections for name, sections in pages.items() if sections}


def find_group(page: str) -> str:
    """Return the heading under which the contents list a page."""
    if page in FOR_DEVELOPERS or "adding-" in page:
        return "for developers"
    folder = posixpath.dirname(page)
    if folder in GROUPS:
        return folder
    return "using chainroom" if page in FIRST else "more"


def _rank(page: str) -> tuple[int, int, str]:
    return GROUPS.index(find_group(page)), FIRST.index(page) if page in FIRST else len(FIRST), page


def _split(page: str, markdown: str) -> tuple[ManualSection, ...]:
    text = _PICTURE.sub("", markdown)
    headings = [found for found in _HEADING_OR_CODE.finditer(text) if found[1]]
    ends = [*(heading.start() for heading in headings[1:]), len(text)]
    return tuple(
        ManualSection(page, _to_plain(heading[1]), text[heading.start() : end], _read(text[heading.end() : end]))
        for heading, end in zip(headings, ends, strict=False)
    )


def _read(markdown: str) -> tuple[str, ...]:
    """Return the passages of a section. A row of a table begins with what it is about: ``r: Revoke · …``."""
    passages = []
    for block in _BLOCK_BREAK.split(_COMMENT_OR_TABLE_HEAD.sub("", _CODE.sub("", markdown))):
        text = " ".join(block.split()).removeprefix("- ")
        if text.startswith("|"):
            subject, *cells = text.strip("| ").split(" | ")
            passages.append(f"{subject.rstrip('.')}: {' · '.join(cells)}")
        else:
            passages += _SENTENCE_BREAK.split(text)
    passages += [line for code in _CODE.findall(markdown) for line in code.splitlines()]
    return tuple(filter(None, map(_to_plain, passages)))


def _to_plain(markdown: str) -> str:
    return " ".join(re.sub(r"[`*]", "", _LINK.sub(r"\1", markdown)).split())


def follow_link(page: str, link: str) -> ManualSection | None:
    """Return the section that a link on a page leads to; None if that is outside the manual."""
    path, _, anchor = link.partition("#")
    name = posixpath.normpath(posixpath.join(posixpath.dirname(page), path)).removesuffix(".md") if path else page
    sections = read_pages().get(name, ())
    return next((section for section in sections if section.anchor == anchor), sections[0] if sections else None)
