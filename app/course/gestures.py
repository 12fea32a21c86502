"""The figures of the step that a learner is at, and what a gesture on them does."""

import dataclasses
from collections.abc import Sequence
from contextlib import suppress

from msgspec.structs import replace

from app.course.driver import LessonRun
from app.course.lesson import Step, Values
from app.course.probe import Probe
from app.course.records import find_first_entries
from app.course.subjects import read_subject
from app.course.subjects.subject import Moment, Phase
from app.figures.model import Control, Drag, Entries, Figure, Pick
from chain.errors import CommandRefused, InvalidInput


def list_figures(run: LessonRun, entries: Entries | None = None) -> list[Figure]:
    """Return the step's figure, and the small one beside it if it has one; with ``entries``, as those would make it."""
    moment = build_moment(run, entries)
    step = moment.step
    tables = [step.afterwards] if step.afterwards and not moment.is_open else [step.figure, step.beside]
    figures = [read_subject(table).build(moment) for table in tables if table]
    return figures if moment.is_open and not _is_final(run) else [_drop_inputs(figure, step) for figure in figures]


def _is_final(run: LessonRun) -> bool:
    """Return whether the figures keep the learner's first answer, whatever has completed the step."""
    return run.is_missed or run.is_withheld(run.seen)


def list_story_figures(run: LessonRun) -> list[Figure]:
    """Return the picture of a lesson's story, if there is one. It has no controls, and gives no outcome away."""
    assert run.lesson.story is not None
    table = run.lesson.story.figure or run.lesson.step[0].figure
    moment = dataclasses.replace(build_moment(run), is_prediction=True)
    return [replace(read_subject(table).build(moment), controls=(), focus="")] if table else []


def build_moment(run: LessonRun, entries: Entries | None = None) -> Moment:
    """Return what the figures are computed from."""
    progress = run.progress
    index = run.seen
    step = run.lesson.step[index]
    ends = [progress.begin_us, *(record.time_us for record in progress.reached), run.session.now_us]
    at_us = ends[index] if run.is_withheld(index) else ends[index + 1]
    probe = Probe(run.world, ends[index], at_us, progress.begin_us, too_much=progress.too_much)
    starts = progress.build_starts(run.world, index)
    if _is_final(run):
        inputs = {field.key for field in step.input}
        looking_around = {key: value for key, value in run.entries.items() if key not in inputs}
        present = starts | looking_around | find_first_entries(run.records, index + 1)
    else:
        present = starts | _find_committed(run) | run.entries
    entries = present if entries is None else entries
    phase = _find_phase(run)
    return Moment(
        step=step,
        phase="trying" if phase == "refused" and entries != present else phase,  # any gesture ends a refusal
        entries=entries,
        probe=probe._replace(fields=_read_values(step, entries), step=step),
        simulation=run.session.simulation,
        is_prediction=step.predict or run.lesson.kind != "lesson",
        memo=run.memo,
    )


def _find_phase(run: LessonRun) -> Phase:
    progress = run.progress
    if run.is_withheld(run.seen):
        return "trying"
    if run.is_missed and not progress.setback:
        is_judged = run.lesson.step[run.seen].is_asked and find_first_entries(run.records, run.seen + 1)
        return "refused" if is_judged else "trying"
    if run.seen < len(progress.reached):
        return "done"
    if progress.setback:
        return "failed"
    if progress.attempt is not None:
        return "running"
    return "refused" if progress.objection else "trying"


def _find_committed(run: LessonRun) -> Values:
    """Return the entries of an attempt, which may have been begun before a restart or in another front end."""
    records = (record for record in run.records if record.step == run.seen + 1 and record.kind in ("try", "step"))
    return next((record.fields for record in records if record.fields), {})


def _read_values(step: Step, entries: Entries) -> Values:
    """Return what the entries stand for, as far as they are complete."""
    values = dict(entries)
    for field in step.input:
        with suppress(InvalidInput):
            values[field.key] = field.read(entries.get(field.key, ""))
    return values


def _drop_inputs(figure: Figure, step: Step) -> Figure:
    """Return a figure whose entries are committed. The controls for looking around stay."""
    keys = {field.key for field in step.input}
    controls = (control for control in figure.controls if not (control.keys & keys or commits(control)))
    return replace(figure, controls=tuple(controls))


def commits(control: Control) -> bool:
    """Return whether using a control also presses the step's button."""
    return isinstance(control, Pick) and control.commits


def find_control(figures: Sequence[Figure], control_id: str) -> Control | None:
    """Return a control of some figures."""
    return next(filter(None, (figure.find_control(control_id) for figure in figures)), None)


def touch(run: LessonRun, control_id: str, value: str = "") -> None:
    """Use a control. One that has gone, as for the second of a double tap, does nothing.

    Raises InvalidInput for a value that it doesn't take, and the errors of ``LessonRun.commit`` if it commits.
    """
    if run.stage not in ("step", "reached"):
        return
    control = find_control(list_figures(run), control_id)
    if control is not None:
        use(run, control, value)


def use(run: LessonRun, control: Control, value: str = "") -> None:
    """Use a control of the present figures. Raises the errors of ``touch``."""
    run.entries |= control.apply(value)
    run.note_gesture({control.key} if isinstance(control, Drag) else ())
    if not run.is_missed:
        run.progress.objection = ""
    if commits(control):
        commit(run)


def needs_gesture(run: LessonRun) -> bool:
    """Return whether the current step has inputs on its figures, which the learner has yet to touch."""
    step = run.progress.step
    return bool(step.figure and step.input) and not run.is_touched


def list_untouched(run: LessonRun, figures: Sequence[Figure]) -> list[Drag]:
    """Return the sliders that a task of an exam asks about once, if its only try would leave them where they began."""
    keys = {field.key for field in run.progress.step.input} - run.touched_keys if run.lesson.is_task else set()
    controls = (control for figure in figures for control in figure.controls)
    return [control for control in controls if isinstance(control, Drag) and control.key in keys]


def press(run: LessonRun) -> None:
    """Press the step's button as the learner does: too early, it only asks for a gesture."""
    is_in_doubt = not run.is_reminded and list_untouched(run, list_figures(run))
    if needs_gesture(run) or not run.progress.step.is_complete(run.list_entries()) or is_in_doubt:
        run.is_reminded = True
    else:
        commit(run)


def find_leading(figures: Sequence[Figure], step: Step) -> Control | None:
    """Return the control to begin with: where a figure leads, or else one that fills an input."""
    controls = [control for figure in figures for control in figure.controls]
    keys = {field.key for field in step.input}
    focused = {figure.focus for figure in figures}

    def rank(control: Control) -> tuple[bool, ...]:
        is_part = not (isinstance(control, Pick) and (control.is_in_bar or control.commits))
        return control.id in focused, is_part, bool(control.keys & keys), not isinstance(control, Pick)

    return max(controls, key=rank, default=None)


def commit(run: LessonRun) -> None:
    """Commit the entries. A wrong answer is no error here: the figure shows it, with the objection."""
    try:
        run.commit()
    except CommandRefused:
        if not run.progress.objection:
            raise
