"""Work is destroyed in one module, and only if the user has asked for it or something else contains it."""

import ast
from pathlib import Path

import pytest

from app.base.models import ExperimentResult
from app.base.storage.errors import ExistingFile
from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.run.destroying import Remains, Request, WouldLoseWork, remove_journal, remove_save, replace_save, write_file
from app.run.saves.journal import Journal
from app.run.saves.last_run import build_document, continue_run, keep_run, open_source, save_killed
from app.run.saves.run_rows import RunRows
from app.run.saves.saving import save_session
from app.run.saves.starting import LIVE, Source, build_session
from app.run.saves.tidying import delete_runs
from app.run.work import contains, holds_work, is_work
from chain.replay import Bookmark
from chain.simulation.commands import MineBlock, RequestCoins
from chain.units import SECOND

ROOT = Path(__file__).parents[3]
DESTROYING = "app/run/destroying.py"
DESTRUCTIVE = {
    *("unlink", "rmdir", "rmtree", "ftruncate", "write_bytes", "Path.write_text", "open for writing", "os.remove"),
    *("os.replace", "os.rename", "shutil.move", "shutil.copy", "shutil.copy2", "shutil.copyfile", "Path.rename"),
    *("write_whole", "keep_copy", "change_database", "delete_database", "replace_file", "overwrite", "delete"),
    "remove_file",
}
MEANS = {"app/base/storage/atomic.py", "app/base/storage/database.py", "app/base/storage/saves.py"}
"""These offer the means, and use them only when they are called, or to rename."""
LIST = {"change_database"}
"""Changes the entries of a list that the user edits, and keeps a backup."""
NO_WORK = {
    "app/base/storage/keystore.py": {"change_database", "delete_database", "replace_file"},  # for erase_wallet
    "app/base/storage/settings.py": LIST,
    "app/base/storage/throwaway_file.py": {"write_whole", "delete_database", "remove_file"},  # kept or confirmed
    "app/cli/join.py": {"write_whole"},  # a token
    "app/cli/serve.py": {"write_whole"},  # the teacher's link
    "app/cli/streams.py": {"open for writing"},  # the null device
    "app/course/catalogue.py": {"unlink"},  # an empty marker
    "app/course/homework/codes.py": {"write_whole"},  # a list
    "app/course/homework/submissions.py": {"open for writing"},  # temporary copies
    "app/course/sets.py": {"write_whole"},  # which set was open last
    "app/run/classes/poll_voters.py": {"write_whole", "unlink"},  # must not be kept
    "app/run/classes/record.py": LIST,  # changes nothing, but sets a damaged file aside
    "app/run/contracts/own_contracts.py": LIST,
    "app/run/processes.py": {"open for writing"},  # the null device
    "app/run/saves/journal.py": {"ftruncate", "unlink"},  # half a line of its own, and a lock
    "app/run/snapshots/cache_seal.py": {"write_whole"},
    "app/run/snapshots/run_cache.py": {"write_whole", "unlink", "rmtree"},
    "app/server/authentication.py": {"write_whole"},  # a new secret; a damaged one is set aside
    "app/server/classroom/keys.py": LIST,
    "app/tab/merge.py": {"change_database", "write_bytes", "write_whole"},  # lists, temporary files, the open view
    "app/tab/on_demand.py": {"write_bytes"},  # downloaded modules
    "app/tab/program.py": {"write_whole", "unlink"},  # the open view; an export that the browser has downloaded
    "app/tab/pupil.py": {"write_whole"},  # a token
    "app/views/contracts/solidity/toolchain.py": {"write_whole"},  # downloads
    "app/views/explorer/inspector/esplora.py": {"write_whole"},  # downloads
    "app/views/lab/sweep_table.py": {"write_whole"},  # the table that a sweep adds its rows to
    "app/views/wallet/address_book.py": LIST,
    "app/views/wallet/labels.py": LIST,
    "app/views/wallet/scheduled_payments.py": LIST,
    "app/views/wallet/unsent_proposals.py": {"remove_file", "write_whole"},  # more signatures; sent or deleted
    "app/web/desk.py": {"write_bytes", "unlink"},  # temporary copies
}
"""All other code that removes or replaces a file, and how."""


def name_call(call: ast.Call) -> str:
    """Return what a call does, in the words of ``DESTRUCTIVE`` where its name alone doesn't tell."""
    callee = ast.unparse(call.func)
    owner, _, method = callee.rpartition(".")
    is_store = any(word in owner.lower() for word in ("saves", "keystore", "found"))
    modes = [part.value for part in call.args[-1:] if isinstance(part, ast.Constant)]
    is_writing = any(str(mode).startswith(("w", "r+")) for mode in modes) or "devnull" in ast.unparse(call)
    if method == "open" and is_writing:
        return "open for writing"
    if method == "write" and any(keyword.arg == "overwrite" for keyword in call.keywords):
        return "overwrite"
    if method == "delete":
        return method if is_store and owner != "saves.command" else ""
    if method == "write_text" and owner:
        return "Path.write_text"
    if method in ("rename", "replace") and len(call.args) == 1 and not call.keywords and not is_store and owner:
        return "Path.rename"
    return callee


def find_destructive(source: str) -> set[str]:
    found = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call):
            found.add(name_call(node))
        elif isinstance(node, ast.Attribute) and node.attr not in ("delete", "overwrite"):
            found.add(node.attr)
        elif isinstance(node, ast.ImportFrom):
            found.update(alias.name for alias in node.names)
    return found & DESTRUCTIVE


def test_no_other_code_removes_or_replaces_a_file_with_work():
    paths = [*ROOT.glob("app/**/*.py"), *ROOT.glob("chainroom/**/*.py"), ROOT / "pytest_chainroom.py"]
    uses = {path.relative_to(ROOT).as_posix(): find_destructive(path.read_text(encoding="utf-8")) for path in paths}
    assert {name: found for name, found in uses.items() if found and name not in (DESTROYING, *MEANS)} == NO_WORK


@pytest.mark.parametrize(
    "line",
    [
        "saves.write(name, document, overwrite=True)",
        "app.saves.delete(name)",
        "open_saves().delete(name)",
        "path.unlink()",
        "new.replace(old)",
        "os.replace(new, old)",
        "path.open('w')",
        "path.write_text('')",
        "from app.base.storage.atomic import write_whole",
    ],
)
def test_the_test_of_the_structure_sees(line):
    assert find_destructive(line)


@pytest.fixture
def saves(tmp_path):
    return Saves(tmp_path / "saves")


def begin(seed=1, *, pays=True):
    session = build_session("quiet", seed, None)
    if pays:
        pay(session)
    return session


def pay(session, amount=5):
    session.go_live()
    session.submit(RequestCoins(0, bytes(range(20)), amount))
    session.simulation.run_until(session.now_us + 5 * SECOND)
    session.go_live()


def leave(saves, session):
    assert keep_run(saves, build_document(session)) == ""


def list_names(saves):
    return [entry.name for entry in saves.get_own_entries()]


def add_highlight(document, kind):
    return document | {"highlights": [*document["highlights"], {"time_us": 0, "kind": kind, "text": "mine"}]}


WORK = {
    "a caption": lambda document: document | {"bookmarks": [{"time_us": 0, "name": "mine"}]},
    "a scheduled payment": lambda document: add_highlight(document, "scheduled"),
    "a result": lambda document: add_highlight(document, "result"),
    "a class's notes": lambda document: add_highlight(document, "notes"),
    "a part of a later release": lambda document: add_highlight(document, "drawing"),
}


@pytest.mark.parametrize("work", WORK)
def test_a_save_with_more_work_is_neither_replaced_nor_removed(saves, work):
    plain = build_document(begin())
    saves.write("plain", plain)
    before = saves.write("mine", WORK[work](plain)).read_bytes()
    with pytest.raises(WouldLoseWork):
        replace_save(saves, "mine", plain, Remains("plain"))
    for witness in ("", "plain", "mine", "missing"):
        with pytest.raises(WouldLoseWork):
            remove_save(saves, "mine", Remains(witness))
    assert saves.get_entry("mine").path.read_bytes() == before
    remove_save(saves, "plain", Remains("mine"))
    replace_save(saves, "mine", plain, Request.FORCE)


@pytest.mark.parametrize("work", WORK)
def test_a_last_run_with_nothing_but_this_work_is_kept(saves, work):
    saves.write(LAST, WORK[work](build_document(begin(pays=False))))
    leave(saves, begin(2))
    assert len(list_names(saves)) == 2


def test_a_table_of_a_later_release_goes_with_its_run(saves):
    tables = {"later": {"1": {"a": 1}}}
    document = build_document(begin(pays=False))
    saves.write(LAST, document, other_tables=tables)
    saves.write("copy", document)
    with pytest.raises(WouldLoseWork):
        remove_save(saves, LAST, Remains("copy"))
    leave(saves, begin(2))
    assert (saves.read_other_tables("before"), saves.read_other_tables(LAST)) == (tables, {})


def test_what_cannot_be_read_is_never_taken_for_disposable(saves):
    saves.write("odd", {"seed": 1})
    with pytest.raises(WouldLoseWork):
        replace_save(saves, "odd", build_document(begin()), Remains())


def test_a_file_is_only_replaced_on_request(tmp_path):
    path = tmp_path / "export.csv"
    write_file(path, b"first", None)
    with pytest.raises(ExistingFile):
        write_file(path, b"second", None)
    assert path.read_bytes() == b"first"
    write_file(path, b"third", Request.FORCE)
    assert path.read_bytes() == b"third"


def test_the_cursor_the_speed_and_time_are_disposable(saves):
    session = build_session("classroom", 1, None)
    first = build_document(session)
    session.simulation.run_until(60 * SECOND)
    session.seek(SECOND)
    session.speed = 100
    session.is_playing = False
    watched = build_document(session)
    assert (holds_work(watched), contains(first, watched)) == (False, True)
    leave(saves, session)
    leave(saves, begin())
    assert list_names(saves) == [LAST]


def test_every_event_of_the_shipped_recordings_is_disposable():
    shipped = Saves(ROOT / "saves")
    kinds = {part["kind"] for name in list_names(shipped) for part in shipped.read(name)["highlights"]}
    assert {"block", "anchor"} <= kinds
    assert not [*filter(is_work, kinds)]


def test_editing_and_removing_captions_leaves_one_save(saves):
    session = begin()
    for name in ("first", "second"):
        session.bookmarks.replace_all([Bookmark(0, name)])
        session.results["futures"] = ExperimentResult(name)
        leave(saves, session)
        session = continue_run(saves, lambda _: None)
    session.bookmarks.replace_all([])
    leave(saves, session)
    assert (list_names(saves), saves.read(LAST)["bookmarks"]) == ([LAST], [])


@pytest.mark.parametrize("does", [lambda session: session.bookmark("hers"), lambda session: pay(session, 7)])
def test_one_program_never_overwrites_what_another_has_done_in_the_same_run(saves, does):
    leave(saves, begin())
    hers, his = (continue_run(saves, lambda _: None) for _ in range(2))
    does(hers)
    leave(saves, hers)
    kept = saves.read(LAST)
    his.submit(MineBlock(1))
    for _ in range(2):  # so that his revision is the higher one
        leave(saves, his)
    assert saves.read("before") == kept


def test_a_run_that_two_programs_have_continued_differently_is_listed_twice(saves):
    leave(saves, begin())
    for amount, session in enumerate([continue_run(saves, lambda _: None) for _ in range(2)], 7):
        pay(session, amount)
        leave(saves, session)
    listed = RunRows(saves, None, "")
    assert ([row.name for row in listed.rows], listed.earlier) == (["quiet (2)", "quiet"], [])


def test_a_result_survives_a_kill(saves):
    session = begin()
    session.results["futures"] = ExperimentResult("found")
    journal = Journal(saves.directory)
    for _ in range(2):
        journal.write(journal.build_line(session))
        pay(session)
    journal.close(is_saved=False)
    save_killed(saves)
    assert continue_run(saves, lambda _: None).results == session.results


def test_a_journal_stays_if_the_save_lacks_some_of_it(saves):
    session = begin()
    leave(saves, session)
    pay(session)
    journal = Journal(saves.directory)
    journal.write(journal.build_line(session))
    journal.close()
    assert [len(document["commands"]) for document in save_killed(saves)] == [2]
    assert not [*saves.directory.glob("*.journal")]


def test_deleting_a_run_takes_its_earlier_states_along(saves):
    session = begin()
    leave(saves, session)
    leave(saves, begin(2, pays=False))
    pay(session)
    leave(saves, session)
    assert len(list_names(saves)) == 2
    delete_runs(saves, [saves.get_entry(LAST)], [begin(3)])
    assert list_names(saves) == []


def test_going_on_from_an_earlier_save_begins_another_run(saves):
    session = begin()
    save_session(saves, session, "Monday")
    pay(session)
    leave(saves, session)
    assert open_source(Source(LIVE, "Monday"), saves, lambda _: None).tag.id != session.tag.id


def test_a_backup_that_is_left_over_only_takes_its_name(saves):
    first = begin(1)
    second = begin(2)
    for session in (first, second, first, second):
        pay(session)
        leave(saves, session)
    for path in saves.directory.glob("quiet*.json"):
        path.rename(path.with_suffix(".json.bak"))
    backups = {path: path.read_bytes() for path in saves.directory.glob("quiet*.bak")}
    leave(saves, begin(3))
    assert len(list_names(saves)) == 2
    assert {path: path.read_bytes() for path in backups} == backups


def test_a_journal_stays_until_a_save_has_its_caption(saves):
    session = begin()
    saves.write("plain", build_document(session))
    session.bookmark("mine", SECOND)
    captioned = build_document(session)
    journal = saves.directory / "killed.journal"
    journal.touch()
    remove_journal(journal, captioned)
    assert journal.exists()
    saves.write("captioned", captioned)
    remove_journal(journal, captioned)
    assert not journal.exists()


def test_a_run_has_gone_on_from_its_save_after_an_action_at_the_same_moment(saves):
    session = begin()
    save_session(saves, session, "Monday")
    assert [row.has_gone_on for row in RunRows(saves, build_document(session), "").rows] == [False]
    session.submit(MineBlock(1))
    assert [row.has_gone_on for row in RunRows(saves, build_document(session), "").rows] == [True]
