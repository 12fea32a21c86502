"""The record of a class is found again, also after damage, and only one program writes it."""

import pytest

from app.base.storage.database import write_tables
from app.base.storage.errors import DamagedFile, NewerFile
from app.base.storage.saves import Saves
from app.run.classes.record import (
    RECORD,
    ClassIsOpen,
    check_is_free,
    find_record,
    get_path,
    hold_class,
    list_record_files,
    read_held_record,
    read_record_file,
    read_records,
    write_record,
)
from app.run.tag import RunTag
from tests.helpers.class_records import CLASS, OTHER_CLASS, build_question, build_record, write_version_1


@pytest.fixture
def saves(tmp_path):
    return Saves(tmp_path)


def test_a_class_has_begun_once_anything_differs_from_a_new_one():
    as_new = {"naming": "typed", "has_messages": True, "name": "", "has_own_tokens": True}
    assert not build_record(parts={"controls": as_new}).has_begun
    for change in ({"has_messages": False}, {"name": "7A"}):
        assert build_record(parts={"controls": as_new | change}).has_begun
    for record in (build_record("Ana"), build_record(beginnings=["a"]), build_record(question=build_question())):
        assert record.has_begun


def test_a_class_has_the_runs_that_it_is_in_or_has_worked_in():
    record = build_record(network="network", lesson="lesson")
    assert all(record.has_run(RunTag(run_id, class_id=CLASS)) for run_id in ("network", "lesson"))
    assert record.has_run(RunTag(class_id=CLASS, class_us=0))
    assert not record.has_run(RunTag(class_id=CLASS))
    assert not record.has_run(RunTag("network", class_id=OTHER_CLASS, class_us=0))


def test_a_class_that_is_held_is_refused_by_its_name(saves, monkeypatch):
    monkeypatch.setattr("app.run.classes.record._HOLD_WAIT_S", 0)
    record = build_record(parts={"controls": {"name": "7A"}})
    with hold_class(saves, CLASS), pytest.raises(ClassIsOpen, match="The class 7A is open"):
        check_is_free(saves, record)
    check_is_free(saves, record)


def test_the_class_that_was_open_last_comes_first(saves):
    records = [build_record("Ana", opened_s=2), build_record(id=OTHER_CLASS, opened_s=1)]
    for record in records:
        write_record(saves, record)
    assert read_records(saves) == records


def test_files_with_similar_names_are_no_records(saves):
    for name in ("my.class.json", f"{CLASS}.class.txt"):
        (saves.directory / name).touch()
    assert list_record_files(saves) == []


def test_the_backup_stands_in_for_a_changed_or_missing_record(saves):
    first = build_record("Ana", devices={2: "phone", 10: "tablet"})
    for record in (first, build_record("Ana", "Ben")):
        write_record(saves, record)
    path = get_path(saves, CLASS)
    path.write_bytes(path.read_bytes().replace(b"Ben", b"Bea"))
    assert read_records(saves) == [first]
    path.unlink()
    assert read_records(saves) == [first]


def test_a_damaged_record_without_a_backup_is_set_aside(saves):
    get_path(saves, CLASS).write_bytes(b"half a rec")
    assert find_record(saves, CLASS) is None
    assert read_held_record(saves, CLASS, lambda _: None) is None
    assert [path.read_bytes() for path in saves.directory.glob("*.damaged-*")] == [b"half a rec"]


def test_a_record_of_a_later_format_is_refused_and_left_alone(saves):
    content = write_tables({}, RECORD._replace(format=3))
    get_path(saves, CLASS).write_bytes(content)
    with pytest.raises(NewerFile):
        read_held_record(saves, CLASS, pytest.fail)
    assert get_path(saves, CLASS).read_bytes() == content


@pytest.mark.parametrize("fields", [{"id": "7A"}, {"members": "Ana"}])
def test_a_file_with_other_content_is_damaged(saves, fields):
    write_version_1(get_path(saves, CLASS), **fields)
    with pytest.raises(DamagedFile, match="is not a class record"):
        read_record_file(get_path(saves, CLASS), lambda _: None)


@pytest.mark.parametrize(("stored", "read"), [(1e18, 0), (-1e18, 0), (1.8e9, 1.8e9)])
def test_an_impossible_date_is_ignored(saves, stored, read):
    write_version_1(get_path(saves, CLASS), "Ana", opened_s=stored)
    assert find_record(saves, CLASS).opened_s == read
