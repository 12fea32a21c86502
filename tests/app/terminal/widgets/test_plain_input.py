"""Fields take pasted text once, and pass on what they can't hold."""

from random import Random
from typing import Any

import pytest
from textual import events

from app.terminal.views.contracts.source_area import SourceArea
from app.terminal.wallet_dialogs.send import RecipientInput
from app.terminal.widgets.plain_input import PlainArea, PlainInput


@pytest.mark.parametrize("kind", [PlainInput, RecipientInput])
async def test_a_paste_arrives_once(stage: Any, kind: type[PlainInput]) -> None:
    field = kind()
    async with stage(field).run_test() as pilot:
        field.post_message(events.Paste("Omar"))
        await pilot.pause()
        assert field.value == "Omar"


@pytest.mark.parametrize(
    ("clicks", "is_secret", "selected"), [(2, False, "1,250"), (3, False, "1,250 CR"), (2, True, "1,250 CR")]
)
async def test_further_clicks_select_a_word_and_then_everything(stage, clicks, is_secret, selected):
    field = PlainInput(password=is_secret)
    async with stage(field).run_test() as pilot:
        field.value = "1,250 CR"
        await pilot.click(field, field.gutter.top_left, times=clicks)
        assert field.selected_text == selected


async def test_a_callback_can_intercept_a_paste(stage: Any) -> None:
    taken: list[str] = []
    field = PlainInput(take_paste=lambda text: text.startswith("{") and not taken.append(text))  # type: ignore[func-returns-value]
    async with stage(field).run_test() as pilot:
        for text in ('{"a": 1}', "path"):
            field.post_message(events.Paste(text))
        await pilot.pause()
        assert (taken, field.value) == (['{"a": 1}'], "path")


async def test_keys_typed_in_one_burst_take_effect_in_order(stage: Any) -> None:
    field = PlainInput()
    async with (app := stage(field)).run_test() as pilot:
        field.focus()
        await pilot.pause()
        for key in ("5", "ctrl+a", "a", "b", "backspace", "c", "home", "x", "end", "d", "ctrl+w", "e", "left", "f"):
            app.post_message(events.Key(key, key if len(key) == 1 else None))
        await pilot.pause()
        assert field.value == "fe"


async def test_a_click_selects_the_prefilled_text_and_the_next_moves_the_cursor(stage: Any) -> None:
    field = PlainInput()
    async with stage(field).run_test() as pilot:
        field.value = "5"
        await pilot.click(field)
        await pilot.press("7")
        await pilot.click(field)
        await pilot.press("5")
        assert sorted(field.value) == ["5", "7"]


async def test_a_long_text_indicates_overflow(stage: Any) -> None:
    area = PlainArea("a long line " * 200, soft_wrap=True)
    area.styles.height = 9
    async with (app := stage(area)).run_test(size=(80, 24)) as pilot:
        area.focus()
        await pilot.pause()
        assert "↓ more" in "".join(app.get_lines())
        await pilot.press("end", "ctrl+end")
        area.scroll_end(animate=False, immediate=True)
        await pilot.pause()
        assert "↓ more" not in "".join(app.get_lines())


EDITING_KEYS = (
    *("a", "space", "enter", "backspace", "delete", "ctrl+w", "ctrl+u", "ctrl+k", "ctrl+shift+k", "ctrl+x"),
    *("up", "down", "home", "end", "pageup", "shift+up", "shift+down", "ctrl+a"),
)
PASTES = ("line\n" * 15, "wide " * 60, "two\nlines")


@pytest.mark.parametrize(("kind", "is_wrapped"), [(PlainArea, True), (SourceArea, False)])
async def test_editing_keys_can_be_undone_and_redone_while_the_scrollbar_comes_and_goes(stage, kind, is_wrapped):
    random = Random(1)
    area = kind("first", soft_wrap=is_wrapped)
    area.styles.height = 9
    async with (app := stage(area)).run_test(size=(80, 24)) as pilot:

        async def press(key: str, times: int = 1) -> None:
            for _ in range(times):
                app.post_message(events.Key(key, {"a": "a", "space": " "}.get(key)))
            await pilot.pause()

        area.focus()
        for _ in range(8):
            area.post_message(events.Paste(random.choice(PASTES)))
            await pilot.pause()
            for key in random.choices(EDITING_KEYS, k=3):
                await press(key)
            edited = area.text
            await press("ctrl+z")
            await press("ctrl+y")
            assert area.text == edited
        await press("ctrl+a")
        await press("a")
        await press("ctrl+z", times=40)
        assert area.text == "first"
        await press("ctrl+y", times=40)
        assert area.text == "a"


@pytest.mark.parametrize("kind", [PlainInput, PlainArea, SourceArea])
@pytest.mark.parametrize(
    ("key", "rest"),
    [("shift+backspace", "rent fo june"), ("ctrl+backspace", "rent  june"), ("alt+backspace", "rent  june")],
)
async def test_backspace_with_a_modifier_deletes_before_the_cursor(stage, kind, key, rest):
    field = kind()
    async with stage(field).run_test() as pilot:
        await pilot.press(*"rent for june", *["left"] * 5, key)
        assert (field.value if kind is PlainInput else field.text) == rest


async def test_deleting_a_word_of_a_password_shows_no_words(stage):
    field = PlainInput(password=True)
    async with stage(field).run_test() as pilot:
        await pilot.press(*"two words", "shift+backspace")
        assert field.value == "two word"
        await pilot.press("ctrl+backspace")
        assert not field.value
