"""After every move of a term, the reports, the podium, the phones and the coins agree with an independent score sheet.

A failure prints the term so far, which can be added to ``TERMS``.
"""

import os
from random import Random

import pytest

from app.base.storage import encryption
from app.run.saves.last_run import build_document
from app.run.saves.states import list_states
from app.run.work import has_commands
from tests.helpers.class_term import Term
from tests.helpers.term_moves import choose_move

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SEEDS = range(40 if IS_FULL else 2)
MOVES = 120 if IS_FULL else 80
BOTH_RIGHT = "join Ana; join Ben; ask hashes; answer Ana 0; answer Ben 0; reveal 0; close"
TO_STEP = "start_lesson; go_to_step"
TERMS = {
    "a repeat spares the absent": (
        f"{BOTH_RIGHT}; ask shuffled; answer Ben 0; reveal 1; close",
        {"Ana": 1, "Ben": 0},
    ),
    "a repeat by hands changes no points": (
        f"{BOTH_RIGHT}; ask_again 0; hands 1 7; reveal 0; close",
        {"Ana": 1, "Ben": 1},
    ),
    "a correction marks only its own round again, and survives a kill": (
        f"{BOTH_RIGHT}; ask_again 0; answer Ben 0; correct 0 1; kill; reveal 0",
        {"Ana": 0, "Ben": 1},
    ),
    "a quiz that was closed without a right answer can be marked later": (
        "join Ana; ask fees; answer Ana 0; reveal -1; close; restart; correct 0 0",
        {"Ana": 1},
    ),
    "a correction made at home wins in the merge": (
        f"{BOTH_RIGHT}; carry; correct 0 1; switch; ask fees; answer Ben 0; reveal 0; switch; carry here",
        {"Ana": 0, "Ben": 1},
    ),
    "a rehearsed step still scores": (
        f"{TO_STEP}; solve; join Ana; {TO_STEP}; vote Ana 0; solve",
        {"Ana": 1},
    ),
    "a step scores for last week's absentee": (
        f"join Ana; join Ben; {TO_STEP}; vote Ana 1; solve; {TO_STEP}; vote Ana 0; vote Ben 0; solve",
        {"Ana": 0, "Ben": 1},
    ),
    "voting again changes no points": (
        f"join Ana; join Ben; {TO_STEP}; vote Ana 1; vote_again; vote Ana 0; vote Ben 0; solve",
        {"Ana": 0, "Ben": 0},
    ),
    "a leaver stays in the report": (
        f"{BOTH_RIGHT}; leave Ana",
        {"Ana": 1, "Ben": 1},
    ),
    "all who share a tablet score": (
        "join Ana tablet; ask fees; answer Ana 0; leave Ana; join Ben tablet; answer Ben 1; reveal 0; close",
        {"Ana": 1, "Ben": 0},
    ),
    "a drill counts each first answer on a tablet, until a restart resets it": (
        (
            "join Ana tablet; start_drill; sign Ana 0; restart; sign Ana 1; leave Ana; join Ben tablet; sign Ben 0; "
            "leave Ben; join Ana tablet; sign Ana 0; end_drill"
        ),
        {"Ana": 0},
    ),
    "a removed student returns with her points": (
        f"{BOTH_RIGHT}; remove Ana; join Ana",
        {"Ana": 1, "Ben": 1},
    ),
    "the same wording with other choices is another question": (
        f"{BOTH_RIGHT}; ask keys; answer Ana 0; answer Ben 1; reveal 0; close",
        {"Ana": 2, "Ben": 1},
    ),
    "a rehearsed question opens afresh": (
        "go_to_part 1; reveal 0; go_to_part 2; join Ana; go_to_part 1; answer Ana 0; reveal 0; close",
        {"Ana": 1},
    ),
    "points follow a name only when the teacher confirms it": (
        f"{BOTH_RIGHT}; remove Ana; join Ana laptop; ask fees; answer Ana 1; reveal 1; close; confirm Ana",
        {"Ana": 2, "Ben": 1},
    ),
    "a merge keeps the answers, the ban and the rename of both copies": (
        (
            f"{BOTH_RIGHT}; carry; ban Ben; ask keys; answer Ana 0; reveal 0; "
            "switch; rename Ana Eva; ask shuffled; answer Ben 0; reveal 1; close; carry file"
        ),
        {"Eva": 2, "Ben": 0},
    ),
    "points survive a kill and a round trip": (
        f"{BOTH_RIGHT}; kill; carry; rename Ana Eva; ask fees; answer Eva 1; reveal 1; close; carry",
        {"Eva": 2, "Ben": 1},
    ),
    "confirming keeps a vote although the earlier one was dropped": (
        (
            "join Ana; ask fees; answer Ana 0; join Ben; ask keys; answer Ben 0; answer Ana 1; remove Ana; reveal 0; "
            "rename Ben Ana; confirm Ana"
        ),
        {"Ana": 1},
    ),
    "a step that was open on two computers scores the ballots of both": (
        ("join Ana; join Ben; start_lesson; go_to_step; carry; vote Ana 0; switch; vote Ben 0; carry; solve"),
        {"Ana": 1, "Ben": 1},
    ),
    "a step that was closed on two computers stays ahead of the next teaching": (
        f"join Ana; {TO_STEP}; vote Ana 0; carry; solve; {TO_STEP}; vote Ana 1; solve; switch; solve; carry file",
        {"Ana": 1},
    ),
    "an imported removal drops a ballot on the open step": (
        f"{BOTH_RIGHT}; carry; remove Ana; switch; {TO_STEP}; vote Ana 0; vote Ben 0; carry file; solve",
        {"Ana": 1, "Ben": 2},
    ),
    "a removal elsewhere erases no answer to a closed round": (
        ("join Ana; ask fees; answer Ana 0; carry; reveal 0; switch; remove Ana; reveal 0; carry; carry"),
        {"Ana": 1},
    ),
    "a removal elsewhere keeps the latest device": (
        (
            "join Ana; ask fees; answer Ana 0; reveal 0; carry; leave Ana; join_by_code Ana laptop; "
            "switch; remove Ana; carry; join Ana laptop"
        ),
        {"Ana": 1},
    ),
    "two copies come together again after a merge": (
        ("join Ana; leave Ana; carry; ask fees; switch; ask keys; carry; start_lesson; carry"),
        {},
    ),
    "a ban holds for a student who was confirmed in the other copy": (
        f"{BOTH_RIGHT}; carry; ban Ana; switch; remove Ana; join Ana laptop; confirm Ana; carry",
        {"Ana": 1, "Ben": 1},
    ),
    "reconnecting is no change": (
        ("join Ana; carry; switch; ask keys; carry"),
        {"Ana": 0},
    ),
    "confirming keeps a ballot on the open step": (
        f"{BOTH_RIGHT}; remove Ana; join Ana laptop; {TO_STEP}; vote Ana 0; confirm Ana; solve",
        {"Ana": 2, "Ben": 1},
    ),
    "a ban leaves a freed name free": (
        ("join Ana; rename Ana Eva; ban Eva; join Ana tablet"),
        {"Ana": 0},
    ),
}
"""The moves of each term, and the points at its end."""


@pytest.fixture
async def term(tmp_path, monkeypatch):
    monkeypatch.delenv("CHAINROOM_SAVES", raising=False)
    monkeypatch.setattr(encryption, "MODERATE", encryption.CHEAPEST)
    monkeypatch.setattr("app.server.rate_limit.BURST", 10**6)  # a term passes in seconds
    term = Term(tmp_path, monkeypatch)
    yield term
    await term.home.stop()


@pytest.mark.parametrize(("script", "points"), TERMS.values(), ids=TERMS)
async def test_a_scripted_term_agrees_with_the_sheet(term, script, points):
    await term.play(script)
    assert {student.name: term.sheet.count_points(student) for student in term.sheet.list_reported()} == points


@pytest.mark.parametrize("seed", SEEDS)
async def test_a_random_term_agrees_with_the_sheet(term, seed):
    random = Random(seed)
    await term.play("join Ana; join Ben; join Cem tablet")
    for _ in range(MOVES):
        await term.play(choose_move(term, random))


@pytest.mark.parametrize("removal", ["remove Ana", "ban Ana; lift_ban Ana"])
async def test_a_revoked_personal_code_stays_invalid_after_the_student_returns(term, removal):
    await term.play("join Ana")
    code = await term.home.do("Ana", "GET", "/class/me/code")
    await term.play(f"{removal}; join Ana")
    await term.home.refuse("", "POST", "/join", code=code, name="Ana", device="laptop")


async def test_only_the_teacher_corrects_and_only_a_revealed_quiz(term):
    await term.play(f"{BOTH_RIGHT}; ask poll; answer Ana 0; reveal 0; ask fees; answer Ana 0")
    revealed, poll, still_open = (asked["id"] for asked in (await term.home.teach("GET", ""))["asked"])
    for round_id, right in (revealed, 3), (revealed, -2), (poll, 1), (still_open, 0), ("1", 1):
        await term.home.refuse("teacher", "PUT", f"/class/rounds/{round_id}/answer", right=right)
    await term.home.refuse("Ana", "PUT", f"/class/rounds/{revealed}/answer", right=1)
    await term.play("answer Ben 0")


async def test_a_correction_never_turns_a_quiz_into_a_poll(term):
    await term.play("join Ana")
    await term.home.teach("PUT", "/question", ask="Who gets the fee?", answers=["The miner", "The payee"])
    await term.home.do("Ana", "POST", "/class/me/vote", answer=0)
    await term.home.teach("POST", "/question/answer", right=0)
    [asked] = (await term.home.teach("GET", ""))["asked"]
    await term.home.refuse("teacher", "PUT", f"/class/rounds/{asked['id']}/answer", right=-1)
    assert '"Ana","1"' in (await term.home.send("teacher", "GET", "/class/report.csv")).text


async def read_address(term):
    [person] = (person for person in (await term.home.teach("GET", ""))["participants"] if person["name"] == "Eva")
    return person["address"]


@pytest.mark.parametrize("ending", ["carry file; confirm Eva", "carry; confirm Eva; import_file file"])
async def test_a_student_who_joined_two_copies_keeps_her_account_in_the_network_that_continues(term, ending):
    await term.play("join Ana; carry; switch; join Eva; ask fees; answer Eva 0; reveal 0")
    at_school = await read_address(term)
    await term.play("switch; join Eva laptop; ask keys; answer Eva 0; reveal 0")
    at_home = await read_address(term)
    await term.play(ending)
    assert await read_address(term) == at_home != at_school


JOURNEYS = {
    "the newer copy": ("pay Ana 30; switch; linger; switch; carry", 31),
    "a closed terminal": ("end_by hang_up; pay Ana 30; switch; linger; switch; carry", 31),
    "both changed": ("pay Ana 30; linger; switch; pay Ana 5; switch; carry", 6),
    "the file is chosen": ("pay Ana 30; export; switch; pay Ana 5; linger; import_file file", 31),
    "this computer is chosen": ("pay Ana 30; linger; export; switch; pay Ana 5; import_file here", 6),
    "the file is chosen afterwards": ("pay Ana 30; export; switch; pay Ana 5; import_file; import_file file", 31),
    "a file without new payments": ("ask fees; export; switch; pay Ana 5; linger; import_file file; carry", 1),
    "a computer without new payments": ("pay Ana 30; linger; export; switch; ask fees; import_file", 1),
}
"""What happens after a class has moved to a second computer, and the coins that the shop has in the end."""


@pytest.mark.parametrize(("script", "paid"), JOURNEYS.values(), ids=JOURNEYS)
async def test_the_right_network_continues_after_kills(term, script, paid):
    await term.play(f"join Ana; pay Ana 1; carry; end_by kill; {script}; restart")
    assert term.sheet.network.paid == paid


async def test_the_rejected_network_stays_saved(term):
    await term.play("join Ana; carry; end_by kill; ask fees; export; switch; pay Ana 5")
    rejected = build_document(term.home.host.session)
    await term.play("import_file file; pay Ana 1; restart")
    assert any(has_commands(state.document, rejected) for state in list_states(term.home.saves))


async def test_a_plans_question_is_asked_again_with_its_corrected_answer(term):
    await term.play("join Ana; go_to_part 1; answer Ana 1; reveal 0; correct 0 1; ask_again 0; answer Ana 1")
    await term.home.teach("POST", "/next", key=(await term.home.teach("GET", ""))["next"]["key"])
    assert (await term.home.do("Ana", "GET", "/class/me"))["question"]["right"] == 1
