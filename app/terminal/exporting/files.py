"""The content of an exported file. Each format's modules are imported on first use, since most are slow to import."""

from typing import NamedTuple

from app.base.storage.saves import SaveDocument, encode_save
from app.run.saves.starting import disown
from app.run.tag import NO_LINK, SaveLink, is_lesson
from app.terminal.exporting.formats import CAST, GIF, HANDOUT, PNG, SAVE, TABLE, Format
from app.timeline.locations import read_location
from app.timeline.slides import drop_notes
from chain.replay import read
from chain.snapshot import Report, ignore_progress

DRAWING_SHARE = 0.55
"""The part of a GIF's work in which its frames are drawn as text."""
SCREENS_SHARE = 0.8
"""The part of a handout's work in which its captions' screens are drawn."""


class Export(NamedTuple):
    """What is to be exported."""

    document: SaveDocument
    format: Format
    origin: SaveLink = NO_LINK
    """Names the run in the header of its screens."""
    with_notes: bool = False


class Content(NamedTuple):
    """An exported run."""

    data: bytes
    has_lesson_notes: bool = False
    """Whether it is the handout of a lesson with answers or notes for the teacher, even if it leaves them out."""


def name_after_save(document: SaveDocument, name: str) -> SaveDocument:
    """Return a run with its save's name as the title, since several saves share a scenario. A lesson keeps its own."""
    if is_lesson(document):
        return document
    title = name.replace("-", " ")
    return document | {"scenario": document["scenario"] | {"title": title[:1].upper() + title[1:]}}


def prepare_for_others(document: SaveDocument) -> SaveDocument:
    """Return a saved run without its speaker notes, whose replay doesn't call the viewer its author."""
    return disown(drop_notes(document))


def build_content(export: Export, report: Report = ignore_progress) -> Content:
    """Return the content of an export. Raises ChainroomError."""
    if export.format == SAVE:
        return Content(encode_save(export.document if export.with_notes else prepare_for_others(export.document)))
    if export.format == HANDOUT:
        return _build_handout(export, report)
    if export.format == TABLE:
        return Content(_build_table(export, report))
    if export.format == GIF:
        return Content(_build_gif(export, report))
    return Content(_record(export, report))


def _build_table(export: Export, report: Report) -> bytes:
    from app.run.saves.table import build_table

    return build_table(export.document, report).encode("utf-8-sig")  # Excel needs the byte-order mark


def _build_handout(export: Export, report: Report) -> Content:
    from app.web.handout import build_handout

    document = export.document
    has_screens = any(read_location(bookmark).screen for bookmark in read(document).bookmarks)
    screens = computed = None
    if has_screens and not is_lesson(document):
        from app.terminal.recording import draw_screens

        screens, computed = draw_screens(document, export.origin, lambda share: report(share * SCREENS_SHARE))
    handout = build_handout(document, with_notes=export.with_notes, screens=screens, computed=computed)
    return Content(handout.html.encode(), handout.has_lesson_notes)


def _build_gif(export: Export, report: Report) -> bytes:
    from app.terminal.exporting.gif import build_gif
    from app.terminal.recording import draw_frames

    frames = draw_frames(export.document, export.origin, lambda share: report(share * DRAWING_SHARE))
    return build_gif(frames, lambda share: report(DRAWING_SHARE + share * (1 - DRAWING_SHARE)))


def _record(export: Export, report: Report) -> bytes:
    from app.terminal.recording import build_film, draw_picture
    from app.terminal.widgets.screenshot import build_png

    draw = build_film if export.format == CAST else draw_picture
    text = draw(export.document, export.origin, report)
    return build_png(text) if export.format == PNG else text.encode()
