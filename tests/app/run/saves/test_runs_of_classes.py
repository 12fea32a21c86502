"""A class doesn't go on unasked in an older run, nor in that of another class."""

from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.run.classes.links import join_class
from app.run.classes.record import write_record
from app.run.saves.last_run import build_document
from app.run.saves.saved_classes import find_later, has_other_class
from tests.helpers.class_records import OTHER_CLASS, build_question, build_record, build_run


def test_a_run_that_lacks_a_command_leads_to_the_later_network(tmp_path):
    saves = Saves(tmp_path)
    network = build_run("Ana", "Ben")
    saves.write(LAST, build_document(network))
    record = build_record("Ana", "Ben", network=network.tag.id)
    assert find_later(saves, build_run("Ana"), record).tag.id == network.tag.id
    assert find_later(saves, build_run("Ana", "Ben", "Cem"), record) is None


def test_a_run_with_other_questions_or_other_people_has_another_class(tmp_path):
    saves = Saves(tmp_path)
    served = build_run("Ana")
    join_class(served, build_record("Ana"))
    record = build_record(id=OTHER_CLASS, question=build_question())
    write_record(saves, record)
    asked = build_run()
    join_class(asked, record)
    runs = (asked, build_run("Ben"), build_run(), served)
    assert [has_other_class(saves, run, served) for run in runs] == [True, True, False, False]
