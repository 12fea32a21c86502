"""What the user does in a browser tab, with the code that runs there: Export and Import, and a lesson's page."""

from app.base.storage.paths import get_home
from app.course.catalogue import get_own
from app.tab.merge import import_archive
from app.web.web_lesson import WebLesson
from tests.helpers.web_lessons import CLASS_LESSON
from tests.helpers.week.acts import act
from tests.helpers.week.in_class import LESSON
from tests.helpers.week.in_shell import is_alone
from tests.helpers.week.programs import REAL_TICK


def write_lesson(name=LESSON):
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / f"{name}.toml").write_text(CLASS_LESSON, encoding="utf-8")


@act(lambda user: user.saves.is_own("last") and not user.diary.killed, weight=0.5)
async def export_archive(user):
    paths = [*user.saves.directory.glob("*.json"), *user.saves.directory.glob("*.json.bak")]
    user.diary.archive = {path.relative_to(get_home()).as_posix(): path.read_bytes() for path in sorted(paths)}


@act(lambda user: is_alone(user) and user.diary.archive)
async def import_tab_archive(user):
    diary = user.diary
    names = {*user.shelf.read_saves()}
    import_archive(diary.archive)
    automatic = user.shelf.read_automatic()
    for name, state in user.shelf.read_saves().items():
        if name not in names and name not in automatic and not state.is_lesson:
            diary.named[name] = state.copy(id=state.id, is_dev_chain=state.is_dev_chain)
    for name in diary.archive:
        path = user.folder / "unpacked.json"
        path.write_bytes(diary.archive[name])
        if ".class" not in name:
            diary.note_copy(state := user.shelf.read(path))
            diary.copied |= {*state.payments}
    diary.killed = []
    diary.last = []
    diary.own = None


def _play(page, node):
    """Press the button of the first step, and watch what follows."""
    page.act("submit", {"node": node})
    page.session.speed = 1000
    while page.session.is_playing:
        REAL_TICK(page.session, 0.01)
        page.tick(0.0)


def _begin_lesson(user):
    write_lesson(name := f"page-{next(user.numbers)}")
    page = WebLesson(name, user.saves)
    page.act("guess", {"answer": "0"})
    return name, page


def _note_done(user, name):
    user.diary.pages.append(name)
    for begun in user.diary.pages:
        assert WebLesson(begun, user.saves).progress.reached, "a lesson has lost its progress"


@act(lambda user: True, weight=0.2)
async def retry_on_page(user):
    """Miss a step and retry it. Then solve it in a second tab, which a retry in the first one must not undo."""
    name, first = _begin_lesson(user)
    _play(first, "1")
    first.act("retry", {})
    second = WebLesson(name, user.saves)
    assert second.stage == "step", "the lesson has lost her guess"
    _play(second, "2")
    _play(first, "3")
    first.act("retry", {})
    _note_done(user, name)


@act(lambda user: True, weight=0.2)
async def learn_in_two_tabs(user):
    """Take a hint in one tab, and solve the step in another."""
    name, first = _begin_lesson(user)
    second = WebLesson(name, user.saves)
    first.act("hint", {})
    _play(second, "2")
    _note_done(user, name)
    records = WebLesson(name, user.saves).run.records
    assert all(record in records for record in first.run.records), "the lesson has forgotten her hint"
