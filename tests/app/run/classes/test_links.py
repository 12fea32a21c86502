"""A run finds its own class, and gives up its notes only once the record has them."""

import pytest

from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.run.classes.links import find_class, join_class, link_class
from app.run.classes.migration import migrate
from app.run.classes.record import hold_class, write_record
from app.run.saves.last_run import build_document
from app.run.work import contains
from chain.units import SECOND
from tests.helpers.class_records import CLASS, OTHER_CLASS, build_noted, build_question, build_record, build_run


@pytest.fixture
def saves(tmp_path):
    return Saves(tmp_path)


def test_a_run_is_a_classs_from_the_first_join_once_the_class_has_begun():
    session = build_run("Ana", "Ben")
    join_class(session, build_record("Ana"))
    assert (session.tag.class_id, session.tag.class_us) == (CLASS, SECOND)
    join_class(session, build_record(id=OTHER_CLASS))
    assert (session.tag.class_id, session.tag.class_us) == (OTHER_CLASS, None)


def test_only_the_run_that_a_class_is_in_has_its_name():
    session = build_run()
    for network, name in ((session.tag.id, "7A"), ("another", "")):
        join_class(session, build_record(network=network, parts={"controls": {"name": "7A"}}))
        assert session.class_name == name


def test_a_run_is_free_once_its_class_has_begun_elsewhere(saves):
    session = build_run()
    join_class(session, build_record())
    write_record(saves, build_record())
    assert find_class(saves, session) == build_record()
    write_record(saves, build_record("Ana"))
    assert (find_class(saves, session), session.tag.class_id) == (None, "")


def test_a_run_of_an_earlier_release_is_known_by_its_seed_and_who_joined_first(saves):
    saves.write(LAST, build_noted(build_run("Ana", "Ben")))
    branch = build_run("Ana", "Cem")
    assert find_class(saves, branch).id == branch.tag.class_id == CLASS
    for stranger in (build_run("Cem", "Ben"), build_run("Ana", "Ben", seed=2), build_run()):
        assert find_class(saves, stranger) is None


def test_a_continued_run_gives_its_notes_to_the_record(saves):
    session = build_run()
    document = build_noted(session, question=build_question())
    link_class(saves, session, document)
    assert [asked.ask for asked in find_class(saves, session).rounds] == ["Why?"]
    assert contains(build_document(session), document)


def test_notes_remain_work_while_another_program_holds_the_class(saves, monkeypatch):
    monkeypatch.setattr("app.run.classes.record._HOLD_WAIT_S", 0)
    session = build_run("Ana")
    migrate(saves, pytest.fail, build_noted(session))
    document = build_noted(session, question=build_question())
    with hold_class(saves, CLASS):
        link_class(saves, session, document)
    assert session.tag.class_id == CLASS
    assert not contains(build_document(session), document)
