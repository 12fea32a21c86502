"""Selection lists: each line can be read in full, found by its words, and reached with the usual keys."""

from typing import Any

from app.base.models import Choice
from app.course.catalogue import iter_lessons
from app.terminal.course.questions import GuessDialog, OptionsForm
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog
from app.terminal.views.contracts.source_area import SourceArea


async def test_the_selected_line_is_shown_in_full_and_searchable(start_still: Any) -> None:
    note = "Words that go on for longer than a narrow window has room for, until the very last of them: [/b] zebra."
    choices = [Choice(f"k{index}", f"Line {index}", "short") for index in range(60)]
    choices[40] = Choice("k40", "Line 40", note)
    async with start_still((80, 24)) as (app, pilot):
        answers = []
        app.push_screen(ChoiceDialog("Many", choices), answers.append)
        await pilot.press("end")
        assert "Line 59: short" in app.get_text()
        await pilot.press("home", "pagedown")
        assert "Line 0: short" not in app.get_text()
        await pilot.press(*"zebrx")  # misspelt
        assert "[/b] zebra." in app.get_text()
        await pilot.press(*"yz qq")
        assert "Nothing found" in app.get_text()
        assert "[/b] zebra." not in app.get_text()
        await pilot.press("ctrl+backspace", "backspace", "shift+backspace", *["backspace"] * 2, "a")
        assert "[/b] zebra." in app.get_text()
        await pilot.press("enter")
        assert answers == ["k40"]


async def test_a_short_list_filters_and_enter_takes_no_other_line_for_an_impossible_one(start_still: Any) -> None:
    async with start_still((80, 24), seconds=0, views=("network",)) as (app, pilot):
        chosen = []
        choices = [Choice("raft", "Raft"), Choice("work", "Proof of Work", "too large", is_possible=False)]
        app.push_screen(ChoiceDialog("Which?", choices), chosen.append)
        await pilot.pause()
        await pilot.type("proof of work")
        await pilot.press("enter")
        assert "too large" in app.get_text()
        await pilot.press("ctrl+u", *"raft", "enter")
        await app.wait_until(lambda: chosen == ["raft"])


async def test_drop_downs_and_answers_filter(start_still: Any) -> None:
    async with start_still((80, 24), seconds=0, views=("network",)) as (app, pilot):
        await pilot.press("N", "tab", *"rafx")
        assert ("search: rafx" in app.get_text(), "Tendermint" in app.get_text()) == (True, False)
        await pilot.press("x", "x", "enter")
        assert "Nothing found" in app.get_text()
        await pilot.press("escape")
        assert "Tendermint" in app.get_text()
        await pilot.press(*"raft", "enter")
        assert app.screen.form.read()["protocol"] == "raft"

        answers = []
        app.push_screen(Dialog(OptionsForm("Who?", "", ["Ada", "Ben", "Cleo"], lambda index: index)), answers.append)
        await pilot.pause()
        await pilot.press("c", "enter")
        assert answers == [2]


async def test_everyday_words_find_lessons(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        for word, title in {
            "mining": "Proof of work",
            "transaction fee": "Transaction fees",
            "interent": "Gossip and the mempool",
        }.items():
            await pilot.press("i", *word)
            assert title in app.get_text()
            await pilot.press("escape")


async def test_searches_the_library_and_starts_an_empty_contract(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("5", "F", *"nft", "enter")
        assert "deed (not deployed)" in app.get_text()
        await pilot.press("n")
        area = app.screen.query_one(SourceArea)
        assert "counted: public(uint256)" in area.text
        area.move_cursor(area.document.end)
        await pilot.press(*"cou", "right")
        assert area.text.endswith("\ncounted")  # → completes the word
        await pilot.press("enter", *"cou", "up", "right")
        assert area.text.endswith("\ncounted\ncou")  # not another word, after the cursor has moved
        await pilot.press("ctrl+home", "ctrl+end", "enter", *"def f():", "enter", *"pass", "enter", *"pass")
        assert area.text.endswith("\ndef f():\n    pass\n    pass")
        assert "pass" in app.get_text()
        colours = {segment.style.color for segment in area.render_line(2) if segment.style}
        assert len(colours) > 2
        await pilot.press("escape")


async def test_touch_screens_get_taller_lines(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        app.set_class(True, "-touched")
        app.push_screen(ChoiceDialog("Some", [Choice("a", "Ada"), Choice("b", "Ben")]))
        await pilot.pause()
        lines = app.get_text().splitlines()
        first, second = (next(row for row, line in enumerate(lines) if name in line) for name in ("Ada", "Ben"))
        assert second == first + 2
        question = next(iter_lessons()).question
        app.push_screen(GuessDialog(question))
        await pilot.pause()
        lines = app.get_text().splitlines()
        rows = [next(row for row, line in enumerate(lines) if answer in line) for answer in question.answers]
        assert rows == [rows[0] + 2 * index for index in range(len(rows))]
        await pilot.press("enter")
        assert not isinstance(app.screen, GuessDialog)
