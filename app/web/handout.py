"""A saved run as a page to print: its story in scenes, each with its own screen, or the newest blocks and the map."""

import sys
from collections.abc import Iterator, Mapping
from html import escape
from typing import Any, Final, NamedTuple

from app.base.formatting import format_clock_seconds, plural
from app.base.storage.saves import SaveDocument
from app.base.text import clean_lines
from app.course.catalogue import find_lesson_of
from app.course.lesson import Lesson, Question, format_notes
from app.course.progress import Progress
from app.course.runs import get_lesson_name
from app.course.wording import PHONE, fill_controls
from app.run.caption_labels import read_caption
from app.run.lesson_records import read_record, read_records
from app.run.saves.last_run import continue_document
from app.run.saves.starting import find_description
from app.run.session import Session
from app.timeline.captions import build_caption
from app.timeline.locations import Scene, read_scene
from app.timeline.overview import build_overview
from app.timeline.slides import has_speaker_note, is_caption
from app.web.blocks import HEIGHTS, get_leading_head, list_blocks
from app.web.files import read_colours
from app.web.nodes import BRANCH_LETTERS, HEIGHT, OTHER_BRANCHES, WIDTH, build_map, group_nodes
from app.web.paper_lanes import LANES_STYLE, draw_lanes
from chain.errors import ChainroomError
from chain.simulation.chain_picture import CHAIN_STYLE, draw_chain, draw_key
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs

MAX_COMMAND_MOMENTS: Final = 7
"""Number of commands that become scenes in a run without bookmarks."""
STYLE: Final = """
body { font: 11pt/1.4 sans-serif; margin: 1.5cm auto; padding: 0 .5cm; max-width: 18cm; color: #111 }
h1 { margin-bottom: .1cm } h2 { font-size: 12pt } p { margin: .1cm 0 }
section, figure { margin: .45cm 0; break-inside: avoid } figure { border-top: 1px solid #bbb; padding-top: .15cm }
time, .key { color: #555 } time { margin-right: .2cm }
.pictures { display: grid; grid-template-columns: 2fr 1fr; gap: .1cm .4cm; align-items: center; margin-top: .15cm }
.key { font-size: 8.5pt; align-self: start } .key span { display: inline-block; margin-right: .3cm }
.key svg { width: .9em; margin-right: .3em; vertical-align: -.1em } svg { width: 100% }
.land { stroke: #bbb; stroke-width: .6; stroke-linecap: round } .answers { list-style: "☐  "; margin: .1cm 0 }
.screen { margin-top: .15cm; border: 1px solid #bbb } .screen svg { display: block }
.teacher { break-before: page }
@page { margin: 1.2cm } @media print { body { margin: 0 auto } h1 { margin-top: 0 } }
"""
"""Borders and shapes differ as well as colours, since handouts are copied in black and white."""
SHAPES: Final = ("m-1.3 0a1.3 1.3 0 1 0 2.6 0a1.3 1.3 0 1 0-2.6 0", "m0-1.7l1.7 3h-3.4z", "m-1.2-1.2h2.4v2.4h-2.4z")
"""A circle, a triangle and a square around a point, for the nodes on different branches."""


class _Moment(NamedTuple):
    at_us: TimeUs
    story: str = ""
    lead: str = ""
    """The idea and task of a lesson's step."""
    has_picture: bool = True
    screen: str = ""
    """The screen of its caption, as SVG."""


class Handout(NamedTuple):
    """A page to print."""

    html: str
    has_lesson_notes: bool
    """Whether its lesson has answers or notes for the teacher, even if the page leaves them out."""


def build_handout(
    document: SaveDocument,
    *,
    with_notes: bool = False,
    screens: Mapping[Scene, str] | None = None,
    computed: Simulation | None = None,
) -> Handout:
    """Return a page with a scene for each bookmark and, for a lesson, its questions. Raises ChainroomError.

    ``with_notes`` adds a page for the teacher: the lesson's answers and notes, and the speaker notes.
    A caption that isn't among the ``screens`` gets a drawing of the newest blocks and the map.
    ``computed`` is the run, if drawing them has left one.
    """
    session = continue_document(document, lambda _: None, sys.maxsize, computed)
    scenario: Any = session.simulation.scenario
    progress = _find_progress(session)
    moments = sorted(_iter_moments(session, progress, screens or {}), key=lambda moment: moment.at_us)
    moments = moments or _list_command_moments(session)
    parts = [_draw_moment(session, moment) for moment in moments]
    lesson_notes = []
    if progress is not None:
        lesson = progress.lesson
        guess = _ask(lesson.question, "Guess first") if lesson.question else ""
        review = _ask(lesson.review, "What follows from this?") if lesson.review else ""
        parts = [guess, *parts, review]
        lesson_notes = [*_list_answers(lesson), *format_notes(lesson)]
    if with_notes and (notes := [*lesson_notes, *_list_speaker_notes(session)]):
        parts.append(_build_teachers_page(notes))
    title = _to_html(scenario.title)
    head = f'<meta charset="utf-8"><title>{title}</title><style>{STYLE}{CHAIN_STYLE}{LANES_STYLE}</style>'
    body = f"<h1>{title}</h1><p>{_to_html(find_description(scenario))}</p>{''.join(parts)}"
    html = f'<!doctype html><html lang="en"><head>{head}</head><body>{body}</body></html>\n'
    return Handout(html, has_lesson_notes=bool(lesson_notes))


def _to_html(text: str) -> str:
    return escape(clean_lines(text).strip())


# The story ------------------------------------------------------------------------------------------------------------


def _find_progress(session: Session) -> Progress | None:
    if not get_lesson_name(session.simulation):
        return None
    try:
        progress = Progress(find_lesson_of(session.simulation), session.simulation)
    except ChainroomError:  # the lesson isn't on this computer, but its run can be shown
        return None
    if not progress.is_sealed:  # a completed step is a verdict
        progress.advance(session.simulation.world, read_records(session.bookmarks))
    return progress


def _iter_moments(session: Session, progress: Progress | None, screens: Mapping[Scene, str]) -> Iterator[_Moment]:
    """Yield the completed steps of a lesson, and the bookmarks that are not its records."""
    if progress is not None:
        for index, record in enumerate(progress.reached):
            step = progress.written.step[index]
            task = fill_controls(step.task) if step.button else ""  # otherwise it names keys, which paper lacks
            lead = f"{fill_controls(step.text, PHONE)} {task}"
            yield _Moment(record.time_us, record.text, lead=lead, has_picture=not step.goal.get("page"))
    for bookmark in session.bookmarks:
        if read_record(bookmark) is None:
            story = read_caption(bookmark) if is_caption(bookmark) else ""
            yield _Moment(bookmark.time_us, story, screen=screens.get(read_scene(bookmark), ""))
        elif progress is None and is_caption(bookmark):
            yield _Moment(bookmark.time_us, bookmark.name)


def _list_command_moments(session: Session) -> list[_Moment]:
    """Return the moments of the last commands, and the end."""
    times = [entry.time_us for entry in session.simulation.log][-MAX_COMMAND_MOMENTS:]
    return [_Moment(at_us) for at_us in dict.fromkeys([*times, session.simulation.now_us])]


def _draw_moment(session: Session, moment: _Moment) -> str:
    # bookmarks would be captions
    bare = Session(session.simulation, session.speed, is_playing=False, cursor_us=moment.at_us)
    story = moment.story or build_caption(bare)
    lead = f"<p>{_to_html(moment.lead)}</p>" if moment.lead else ""
    time = ""
    pictures = ""
    if moment.has_picture:
        time = f"<time>{format_clock_seconds(moment.at_us)}</time>"
        screen = moment.screen and f'<div class="screen">{moment.screen}</div>'
        pictures = screen or _draw_pictures(session.simulation.world, moment.at_us)
    return f"<figure><figcaption>{lead}<p>{time}<b>{_to_html(story)}</b></p></figcaption>{pictures}</figure>"


def _ask(question: Question, heading: str) -> str:
    answers = "".join(f"<li>{_to_html(answer)}</li>" for answer in question.answers)
    return (
        f'<section><p><b>{heading}</b></p><p>{_to_html(question.ask)}</p><ul class="answers">{answers}</ul></section>'
    )


def _list_answers(lesson: Lesson) -> list[str]:
    questions = filter(None, (lesson.question, lesson.review))
    return [f"{question.ask} {question.right_answer}. {question.reveal}" for question in questions]


def _list_speaker_notes(session: Session) -> list[str]:
    noted = sorted(filter(has_speaker_note, session.bookmarks), key=lambda bookmark: bookmark.time_us)
    return [f"{format_clock_seconds(bookmark.time_us)}: {bookmark.note}" for bookmark in noted]


def _build_teachers_page(notes: list[str]) -> str:
    lines = "".join(f"<li>{escape(clean_lines(note))}</li>" for note in notes)
    return f'<section class="teacher"><h2>For the teacher</h2><ul>{lines}</ul></section>'


# The pictures ---------------------------------------------------------------------------------------------------------


def _draw_pictures(world: World, at_us: TimeUs) -> str:
    chain, chain_key = _draw_chains(world, at_us)
    groups, legend = group_nodes(world, at_us)
    map_key = "".join(
        f'<span><svg viewBox="-2 -2 4 4">{_draw_nodes(letter, [(0, 0)])}</svg>'
        f"{plural(groups.count(letter), 'node')} {_to_html(text)}</span>"
        for letter, text in legend.items()
    )
    keys = f'<div class="key">{chain_key}</div><div class="key">{map_key}</div>'
    return f'<div class="pictures chainroom">{chain}{_draw_map(world, groups)}{keys}</div>'


def _draw_chains(world: World, at_us: TimeUs) -> tuple[str, str]:
    """Return the newest blocks and their key; or lanes, where those would miss a secret chain or a fork's start."""
    chains, _ = build_overview(world, at_us)
    if chains.columns > HEIGHTS or any(lane.is_secret for lane in chains.lanes):
        return draw_lanes(chains), ""
    blocks = list_blocks(world, at_us, get_leading_head(world, at_us))
    return draw_chain(blocks, HEIGHTS), draw_key(blocks)


def _draw_map(world: World, groups: str) -> str:
    land, positions = build_map(world)
    located = list(zip(positions, groups, strict=True))
    nodes = (_draw_nodes(letter, [point for point, own in located if own == letter]) for letter in sorted(set(groups)))
    ground = f'<path class="land" d="{land}"/>'
    return (
        f'<svg role="img" aria-label="Map of the nodes" viewBox="0 0 {WIDTH} {HEIGHT}">{ground}{"".join(nodes)}</svg>'
    )


def _draw_nodes(letter: str, points: list[tuple[int, int]]) -> str:
    """Draw the nodes that follow one branch. Those that are switched off are hollow."""
    index = (BRANCH_LETTERS + OTHER_BRANCHES).find(letter)
    paint = 'fill="#fff" stroke="#111" stroke-width=".4"'
    if index >= 0:
        paint = f'fill="{read_colours("light")[f"head-{index + 1}"]}"'
    shape = SHAPES[max(index, 0) % len(SHAPES)]
    return f'<path {paint} d="{"".join(f"M{x} {y}{shape}" for x, y in points)}"/>'
