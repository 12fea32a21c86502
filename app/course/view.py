"""What a lesson shows at a moment. Front ends only lay it out."""

from dataclasses import dataclass, field
from typing import Final, Literal

from msgspec.structs import replace

from app.base.text import clean
from app.course.conditions import blank_fields
from app.course.driver import LessonRun, Stage
from app.course.editions import MARKED_REVISIONS
from app.course.first_choices import MAX_LETTERS, label_entries
from app.course.forms import StepFormModel, build_form, is_offered
from app.course.gestures import find_leading, list_figures, list_story_figures, list_untouched, needs_gesture
from app.course.hints import count_hints
from app.course.lesson import Question, Step, Values
from app.course.playgrounds.figures import build_output
from app.course.playgrounds.playground import RULES, get_playground
from app.course.points import compute_score, describe_price, describe_rule
from app.course.records import compute_independence, find_choice, find_first, find_first_answer, find_first_entries
from app.course.runs import get_student
from app.course.story import StoryView, describe_story
from app.course.wording import Reader
from app.figures.model import COMMIT, Control, Drag, Figure, Pick, Type
from app.run.lesson_records import Kind
from chain.simulation.double_spend_attack import get_people

Lead = Literal["commit", "go_back", "wait", "by_hand", "program", "teacher", "go_on", "leave", "solution"]
"""What leads on in a step. ``by_hand``: the keys that its task names. ``program``: a page can't offer it.
``leave``: the one try at a task of an exam has failed. ``solution``: that at a step of a longer exam has."""
REMINDERS: Final[dict[type[Control], str]] = {
    Drag: "Move the handle first. You may put it back where it was.",
    Pick: "Make your choice on the figure first.",
    Type: "Type something on the figure first.",
}
"""What a figure says when its button is pressed too early."""
RECORDED: Final = "Your answer is recorded."
WRONG: Final = "This answer is wrong."


@dataclass
class QuestionView:
    """A question, without its right answer."""

    ask: str
    answers: tuple[str, ...]


@dataclass
class ResultView(QuestionView):
    """A question, once its answer is revealed."""

    right: int
    own: int | None
    """The index of the learner's answer."""
    reveal: str


@dataclass
class LineView:
    """A line of a playground's output."""

    label: str
    text: str
    tone: str


@dataclass
class BoxView:
    """A field of a playground."""

    key: str
    label: str
    value: str


@dataclass
class PlaygroundView:
    """The playground in which a step is solved."""

    title: str
    revision: int
    """Changes when the fields have to be set to the values of ``boxes``, which lag behind what the learner types."""
    boxes: list[BoxView]
    buttons: tuple[tuple[str, str], ...]
    lines: list[LineView]
    figures: list[Figure]
    has_reply: bool
    """Whether the answer is read off the lines, and typed into a field of its own."""


@dataclass
class ButtonView:
    """The button below a figure, which commits its entries."""

    label: str
    is_ready: bool
    """Whether all inputs have an entry, and the figure has been touched."""


@dataclass
class StepView:
    """A step, open or complete."""

    text: str
    task: str
    lead: Lead = "go_on"
    answer: str = ""
    """What the learner has answered, if the task stays in view beside it: in a sealed exam, or when opened again."""
    happened: str = ""
    """How it was completed."""
    setback: str = ""
    """Why the attempt has failed."""
    objection: str = ""
    """Why the last answer was wrong."""
    hints: list[str] = field(default_factory=list)
    """Those that were read."""
    has_more_hints: bool = False
    occasion: str = ""
    """What sort of step it is, for its head: “Try it”, “Predict”."""
    is_play: bool = False
    """Whether a setback is only something that the learner has found out, and no failure."""
    needs_gesture: bool = False
    """Whether the button waits for the figures to be touched. They then lead to a control."""
    outcome_letters: int = 0
    """About how long its longest outcome is, so that room can be kept for it."""
    price: str = ""
    """What it costs to be shown the solution."""
    can_show: bool = False
    can_go_back: bool = False
    form: StepFormModel | None = None
    playground: PlaygroundView | None = None
    figures: list[Figure] = field(default_factory=list)
    """What the step is played on, and perhaps a small second figure. They take the place of form and playground."""
    button: ButtonView | None = None


@dataclass
class SummaryView:
    """The end of a lesson."""

    mark: str
    """The points, and how much help was used; empty unless the run is marked."""
    losses: str
    """Where points were lost."""
    guess: ResultView | None
    review: ResultView | None
    background: tuple[str, ...]

    @property
    def verdict(self) -> str:
        """That the lesson is complete, with the mark."""
        return f"Complete: {self.mark}" if self.mark else "The lesson is complete."


@dataclass
class LessonView:
    """A lesson at one of its stages. The parts that the stage doesn't have are None."""

    name: str
    title: str
    idea: str
    stage: Stage
    number: int
    """Of the step, from 1."""
    count: int
    is_playing: bool
    needs_program: bool
    """Whether a page can't offer some of its steps."""
    rule: str
    """How points are earned; empty if there are none."""
    is_exam: bool
    is_task: bool
    """Whether it is a task of an exam."""
    is_missed: bool
    """Whether the learner is told that its one try has failed."""
    story: StoryView | None = None
    """At every stage, so that it can be read again."""
    question: QuestionView | None = None
    """The story has the one that follows it."""
    step: StepView | None = None
    summary: SummaryView | None = None


def describe(run: LessonRun) -> LessonView:
    """Return what a lesson shows now."""
    lesson = run.lesson
    view = LessonView(
        name=lesson.name,
        title=lesson.title,
        idea=lesson.idea,
        stage="reached" if run.is_task_over and run.is_sealed else run.stage,
        number=run.seen + 1,
        count=len(lesson.step),
        is_playing=run.session.is_playing,
        needs_program=not all(map(is_offered, lesson.step)),
        rule=find_rule(run),
        is_exam=lesson.is_exam,
        is_task=lesson.is_task,
        is_missed=run.is_missed and not run.is_sealed,
    )
    if lesson.story is not None and not lesson.is_exam:
        view.story = describe_story(lesson.story, list_story_figures(run) if view.stage == "story" else ())
    if view.stage in ("step", "reached"):
        view.step = describe_step(run, run.seen)
    elif view.stage == "summary":
        view.summary = describe_summary(run)
    elif view.stage != "rule" and (question := lesson.review if view.stage == "review" else lesson.question):
        view.question = QuestionView(question.ask, question.answers)
    return view


def find_rule(run: LessonRun) -> str:
    """Return how a lesson's points are earned; empty if it has none."""
    return describe_rule(run.lesson) if run.progress.has_points else ""


def is_marked(run: LessonRun) -> bool:
    """Return whether a run earns a mark: by points, or as homework from before there were any."""
    is_earlier_homework = run.lesson.revision in MARKED_REVISIONS and bool(get_student(run.session.simulation))
    return run.progress.has_points or is_earlier_homework


def find_price(run: LessonRun) -> str:
    """Return what follows from being shown the solution of the current step."""
    if is_marked(run):
        return describe_price(run.progress, run.records)
    if get_student(run.session.simulation):
        return "Your teacher will see that it was shown."
    return "You will learn more if you try it yourself first."


def describe_step(run: LessonRun, index: int) -> StepView:
    """Return the current step, or one that is complete."""
    progress = run.progress
    step = run.lesson.step[index]
    view = StepView(
        text=step.text,
        task=step.task,
        occasion=_name_occasion(run, step),
        is_play=step.practice and not progress.has_points,
        outcome_letters=_count_outcome_letters(step),
    )
    if index < len(progress.reached) or run.is_missed or run.is_withheld(index):
        _add_outcome(run, view, index)
        return view
    view.lead = _find_lead(run)
    view.setback = progress.setback
    view.objection = progress.objection
    view.hints = list(run.hints)
    view.has_more_hints = len(run.hints) < count_hints(progress)
    view.price = find_price(run)
    view.can_show = run.can_show
    view.can_go_back = progress.attempt is not None and bool(step.do or step.show) and not run.lesson.is_exam
    if _has_figures(run, index):
        view.figures = list_figures(run)
        if view.lead == "commit":
            _offer_commit(run, view)
    elif progress.playground is not None:
        given = progress.build_boxes(run.world, run.session.now_us) | run.given
        view.playground = _describe_playground(run, step, given, run.list_entries())
    elif view.lead == "commit":
        recipients = _list_recipients(run) if progress.reader.is_on_page else None
        view.form = build_form(progress.fill_step(run.world), recipients)
    return view


def _add_outcome(run: LessonRun, view: StepView, index: int) -> None:
    """Add what was answered in a step, and what the learner may know of its outcome."""
    progress = run.progress
    step = run.lesson.step[index]
    entries = find_first_entries(run.records, index + 1)
    label = f"{label_entries(step, entries)}." if entries else ""
    if run.is_withheld(index):
        view.answer = f"{RECORDED} {label}".strip()
        view.lead = "go_on" if run.is_missed or index < len(progress.reached) else "wait"
    elif run.is_missed:
        first = find_first_answer(run.records, index + 1)
        view.lead = "leave"
        view.setback = progress.setback
        reason = clean(first.text, 2 * MAX_LETTERS) if first and entries else WRONG
        view.objection = "" if view.setback else reason
    else:
        view.happened = progress.reached[index].text
        entries = progress.reached[index].fields
    is_restored = run.lesson.is_task and not label  # a platform keeps the verdict without the answer
    if (run.is_reopened or is_restored) and not view.answer:
        view.answer = f"Answered. {label}".strip()
    view.playground = _describe_playground(run, step, entries, entries)
    view.figures = list_figures(run) if _has_figures(run, index) else []


def _name_occasion(run: LessonRun, step: Step) -> str:
    if run.progress.has_points:
        return "Practice" if step.practice else ""
    if step.practice:
        return "Try it"
    return "Predict" if step.predict or (step.figure and run.lesson.kind == "challenge") else ""


def _count_outcome_letters(step: Step) -> int:
    outcomes = [str(step.goal.get("says", "")), *(setback.says for setback in step.setback)]
    return max(len(blank_fields(outcome)) for outcome in outcomes)


def _offer_commit(run: LessonRun, view: StepView) -> None:
    """Add the button, and lead to the control that it waits for."""
    step = run.progress.step
    entries = run.list_entries()
    view.needs_gesture = needs_gesture(run)
    if all(figure.has_button for figure in view.figures):
        view.button = ButtonView(step.fill_button(entries), step.is_complete(entries) and not view.needs_gesture)
    leading = find_leading(view.figures, step)
    if leading is None:
        return
    if view.needs_gesture:
        view.figures = [replace(figure, focus=leading.id) for figure in view.figures]
    elif _invites_more_picks(view, step, entries):
        view.figures = [replace(figure, focus="") if figure.focus == COMMIT else figure for figure in view.figures]
    if not run.is_reminded:
        return
    untouched = list_untouched(run, view.figures) if step.is_complete(entries) and not view.needs_gesture else []
    if untouched:
        question = f"You haven't set “{untouched[0].label}”. Press again to leave it."
        view.figures[0] = replace(view.figures[0], sentence=question, focus=untouched[0].id)
    else:
        view.figures[0] = replace(view.figures[0], sentence=REMINDERS[type(leading)])


def _invites_more_picks(view: StepView, step: Step, entries: Values) -> bool:
    """Return whether the cursor should stay among the choices: to try another in play, or to add one."""
    controls = (control for figure in view.figures for control in figure.controls)
    chosen = [control.is_on for control in controls if isinstance(control, Pick)]
    if not any(chosen) or all(chosen):
        return False
    lists = (field for field in step.input if field.takes_several)
    return view.is_play or any(len(entries.get(field.key, "").split()) < field.most for field in lists)


def _has_figures(run: LessonRun, index: int) -> bool:
    """Return whether a step is shown on its figures. In a class, only the teacher and the projector have them."""
    return (
        bool(run.lesson.step[index].figure) and index == run.seen and run.progress.reader is not Reader.CLASS_TERMINAL
    )


def _find_lead(run: LessonRun) -> Lead:
    progress = run.progress
    step = progress.step
    if run.awaits_solution:
        return "solution"
    if progress.setback:
        return "go_back"
    if progress.reader.is_on_page and not is_offered(step):
        return "program"
    if progress.reader is Reader.CLASS_TERMINAL and step.button and not step.is_personal:
        return "teacher"
    if progress.is_asked or (step.button and progress.attempt is None):
        return "commit"
    is_by_hand = step.is_manual and not progress.reader.is_on_page
    if is_by_hand and progress.count_commands(run.world) < len(step.show):
        return "commit" if step.button else "by_hand"
    return "wait"


def _list_recipients(run: LessonRun) -> list[str]:
    """Return the names of the simulated people. The learner is the last of them."""
    names = map(run.world.setup.person_names.get, range(len(get_people(run.world)) - 1))
    return [name for name in names if " " not in name]


def _describe_playground(run: LessonRun, step: Step, given: Values, entries: Values) -> PlaygroundView | None:
    """Return a step's playground for a page. The terminal has a screen that shows all playgrounds."""
    playground = get_playground(str(step.goal.get("page", "")))
    if playground is None or run.progress.reader is not Reader.PAGE or not is_offered(step):
        return None
    usual = {box.key: box.value for box in playground.boxes}
    values = usual | entries | {RULES: str(run.session.simulation.rules_version)}
    lines, figures = build_output(playground, values)
    return PlaygroundView(
        title=playground.title,
        revision=run.revision,
        boxes=[BoxView(box.key, box.label, given.get(box.key, box.value)) for box in playground.boxes],
        buttons=playground.buttons,
        lines=[LineView(line.label, line.text, line.tone) for line in lines],
        figures=[replace(figure, controls=()) for figure in figures],  # a page has only the fields
        has_reply=not step.is_puzzle,
    )


def describe_summary(run: LessonRun) -> SummaryView:
    """Return the learner's mark, and the answers to the lesson's questions."""
    lesson = run.lesson
    if run.is_sealed:
        mark = "" if lesson.is_task else compute_score(run.progress, run.records).describe()
        return SummaryView(mark, "", None, None, ())

    def reveal(question: Question, kind: Kind) -> ResultView:
        own = find_choice(question, find_first(run.records, kind))
        return ResultView(question.ask, question.answers, question.right - 1, own, question.reveal)

    guess = reveal(lesson.question, "guess") if lesson.question else None
    review = reveal(lesson.review, "review") if lesson.review else None
    independence = compute_independence(run.records)
    if not run.progress.has_points:
        return SummaryView(independence if is_marked(run) else "", "", guess, review, lesson.background)
    score = compute_score(run.progress, run.records)
    return SummaryView(f"{score.describe()}, {independence}", score.describe_losses(), guess, review, lesson.background)
