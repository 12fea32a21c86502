"""What a save or a scenario is doesn't depend on what its user has called it."""

import json

import pytest
from click.testing import CliRunner

from app.base.storage.paths import get_saves
from app.base.storage.save_names import LAST, is_automatic_name
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.cli.sources import read_scenario
from app.course.history import read_attempts
from app.run.saves.last_run import build_document, keep_run, open_source
from app.run.saves.run_list import RunList
from app.run.saves.saving import keep_captions, save_session
from app.run.saves.starting import LIVE, Source, build_session
from app.run.sharing import write_line
from app.run.tag import read_tag
from chain.replay import Bookmark, record
from chain.units import SECOND
from tests.helpers.runs import begin

LECTURE = "Lecture 12 Jan, forks"


@pytest.fixture
def saves():
    return Saves(get_saves())


def write_released(saves, name):
    """Write a save as 0.6.2 did, which recorded neither a tag nor whether it was automatic."""
    path = saves.write(name, record(begin("quiet", 1, seconds=5), (Bookmark(0, "old"),)))
    content = json.loads(path.read_text())
    del content["saved"]["1"]["automatic"]
    path.write_text(json.dumps(content))


def list_keys(saves):
    return [line.key for line in RunList(saves, build_session("quiet", 2, None)).choices]


def edit_caption(saves, name):
    replay = open_source(Source("save", name), saves, lambda _: None)
    replay.bookmarks.replace_all([Bookmark(0, "new")])
    assert keep_captions(saves, replay) == name


@pytest.mark.parametrize("name", ["lesson-3", "attack-demo", "attack-double-spend"])
def test_a_scenario_file_is_the_users_own_network(saves, tmp_path, name):
    path = tmp_path / f"{name}.toml"
    path.write_text("[network]\nnodes = 8\n")
    session = build_session(read_scenario(str(path)), 1, None)
    assert (session.tag.is_visit, session.is_lesson, session.explain_no_payee()) == (False, False, "")
    assert not build_session(write_line(session.simulation, 0), None, None).is_lesson
    result = CliRunner().invoke(cli, ["run", str(path), "--until", "5s", "--save", "mine", "--json"])
    assert json.loads(result.stdout)["scenario"] == name
    assert not open_source(Source(LIVE, "mine"), saves, lambda _: None).tag.is_visit
    assert read_attempts(saves) == []


def test_a_shipped_attack_is_a_visit():
    assert build_session(read_scenario("attack-double-spend"), 1, None).tag.is_visit


@pytest.mark.parametrize(
    ("name", "is_automatic"),
    [
        ("quiet 12 Jan, 3 payments", True),
        ("7A-quiet 12 Jan 09.30 2, only watched", True),
        ("quiet 2026-10-12 09.30", True),
        ("quiet future 2", True),
        (LECTURE, False),
        ("quiet 12 Jan, forks", False),
        ("my quiet 12 Jan, 3 payments", False),
        ("my future 2", False),
    ],
)
def test_only_the_names_that_earlier_releases_gave_suggest_an_automatic_save(name, is_automatic):
    assert is_automatic_name(name, "quiet") is is_automatic


def test_a_named_save_of_an_earlier_release_is_listed_by_its_name(saves):
    write_released(saves, LECTURE)
    assert f"save/{LECTURE}" in list_keys(saves)


def test_a_copied_export_is_a_named_save_whatever_it_is_called(saves, tmp_path):
    name = "quiet 12 Jan, 1 bookmark"
    laptop = Saves(tmp_path / "laptop")
    save_session(laptop, build_session("quiet", 1, None), name)
    saves.directory.mkdir(parents=True, exist_ok=True)
    laptop.export(name, saves.directory)
    assert f"save/{name}" in list_keys(saves)


def test_a_save_that_only_seems_automatic_is_never_replaced(saves):
    name = "quiet 12 Jan, 1 bookmark"
    write_released(saves, name)
    edit_caption(saves, name)
    edited = saves.read(name)
    session = open_source(Source(LIVE, name), saves, lambda _: None)
    session.bookmark("more", 5 * SECOND)
    for left in (session, build_session("quiet", 2, None)):
        assert keep_run(saves, build_document(left)) == ""
    assert saves.read(name) == edited


def test_a_changed_save_of_an_earlier_release_keeps_the_id_that_leads_back_to_it(saves):
    write_released(saves, "Tender")
    run_id = read_tag(saves.read("Tender")).id
    edit_caption(saves, "Tender")
    assert read_tag(saves.read("Tender")).id == run_id
    write_released(saves, "Paid")
    run_id = read_tag(saves.read("Paid")).id
    result = CliRunner().invoke(cli, ["wallet", "send", "Omar", "5", "--faucet", "--run", "Paid", "--for", "1s"])
    assert (result.exit_code, read_tag(saves.read("Paid")).id) == (0, run_id), result.output


def test_a_last_run_that_an_earlier_release_has_set_aside_is_listed_again(saves):
    path = saves.write(LAST, record(begin("quiet", 7, seconds=5)))
    path.rename(path.with_name("last.json.unreadable-20261231-234957"))
    path.with_name("last.json.unreadable-20261230-100000").write_text("{")
    [entry] = saves.get_own_entries()
    assert (entry.name, saves.read(entry.name)["seed"]) == ("last set aside 20261231-234957", 7)
