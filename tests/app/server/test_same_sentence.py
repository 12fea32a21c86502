"""Terminal, ``tell``, the page and the projector say the same about a payment."""

import re

from app.course.catalogue import get_own
from app.run.actions.language import parse_actions
from app.run.saves.starting import build_session
from app.timeline.narrator import Narrator
from app.web.web_lesson import WebLesson
from chain.units import SECOND, TimeUs
from tests.helpers.class_client import SmallClass
from tests.helpers.quiet_pilot import in_menu

ACTIONS = ("pay 5 to Ana from Omar", "mine-block node=0")
SENTENCE = r"Omar paid Ana 5 CR\. It is in block \d+\."
LESSON = """
title = "Sample"
idea = "Coins move."
begin = "1s"
notes = ["0m Begin."]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }

[[step]]
text = "Omar owes Ana coins."
task = "Remind him."
button = "Remind him"
do = ["0s pay 5 to Ana from Omar", "0s mine-block node=0"]
goal = { is = "condition", holds = "paid_by('Omar') >= 5", says = "He has paid." }
hints = ["He has forgotten.", "He will pay."]
"""


async def test_all_front_ends_give_the_same_sentence(start_still, saves, access):
    async with start_still(size=(80, 24), seconds=1) as (app, pilot):
        await pilot.press(*in_menu("Presenter mode"))
        for _, plan in parse_actions(f"0s {action}" for action in ACTIONS):
            app.submit(*plan(app.run_shown.simulation))
        app.play(1)
        await pilot.pause()
        terminal = app.get_text()

    narrator = Narrator(build_session("classroom", 7, None))
    for action in ACTIONS:
        narrator.plan(action)
    narration = " ".join(text for _, text in narrator.iter_sentences(TimeUs(3 * SECOND)))

    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "sample.toml").write_text(LESSON, encoding="utf-8")
    lesson = WebLesson("sample", saves)
    lesson.act("guess", {"answer": "0"})
    lesson.act("submit", {})
    lesson.tick(0.1)
    page = lesson.describe()["caption"]

    room = SmallClass(saves, access)
    room.serve(build_session("classroom", 7, None))
    for action in ACTIONS:
        await room.do("teacher", "POST", "/run/actions", text=action)
    room.wait(1)
    projector = (await room.do("teacher", "GET", "/class/screen"))["caption"]
    await room.host.close()

    for text in (terminal, narration, page, projector):
        assert re.search(SENTENCE, text), text
