"""Fields take pasted text once, and pass on what they can't hold."""

from typing import Any

import pytest
from textual import events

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
