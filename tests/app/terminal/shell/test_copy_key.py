"""ctrl+c copies what the user has selected, and never a secret, a placeholder or an empty text."""

from functools import partial

import pytest
from textual.containers import ScrollableContainer
from textual.geometry import Offset
from textual.widget import Widget
from textual.widgets import Input, OptionList, Static, TextArea

from app.terminal.shell.copying import WRITE_DOWN
from app.terminal.views.manual.manual import ManualReader
from app.terminal.views.manual.page_text import PageText
from app.terminal.wallet_dialogs.steps import WordGrid
from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.keys import Offer
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.source_view import SourceView
from app.views.manual.pages import read_pages
from tests.helpers.mouse import drag, drag_over, encode_paste, find_cell, list_widget_classes, send_bytes, turn_wheel
from tests.helpers.screen_tour import ScreenTour
from tests.helpers.wallet_player import play_with_coins


@pytest.mark.parametrize("kind", list_widget_classes(), ids=lambda kind: kind.__name__)
def test_each_widget_that_can_be_selected_has_a_text(kind):
    is_container = any(base.__module__ == "textual.containers" for base in kind.__mro__)
    is_container &= kind.render_line is ScrollableContainer.render_line
    has_own_text = kind.get_selection not in (Widget.get_selection, PaintedWidget.get_selection)
    is_rendered = kind.render is not Widget.render and kind.render_line is Widget.render_line
    assert not kind.ALLOW_SELECT or is_container or has_own_text or is_rendered or issubclass(kind, Input | TextArea)


KITTY_COPY = ("\x1b[57358;65u", "\x1b[57442;69u", "\x1b[99;69u")
"""Caps Lock, then ctrl by itself, then ctrl+c."""


@pytest.fixture(params=[("\x03",), KITTY_COPY], ids=["plain", "kitty"])
def copy(request):
    return partial(copy_with, request.param)


async def copy_with(keys, player):
    """Press ctrl+c, and return what it has copied."""
    copied = []
    player.app.clear_notifications()
    with pytest.MonkeyPatch.context() as monkeypatch:
        for module in ("shell.copying", "shell.panels", "navigation"):
            monkeypatch.setattr(f"app.terminal.{module}.copy_text", lambda _app, text, _what: copied.append(text))
        await send_bytes(player.pilot, *keys)
    return copied


def read_notices(player):
    return [str(notice.message) for notice in player.app._notifications]


class Dragger(ScreenTour):
    """Drags over one widget of each class, and presses ctrl+c."""

    def __init__(self, player):
        super().__init__(player)
        self.copies = {}

    async def inspect(self, location):
        screen = self.app.screen
        focused = screen.focused
        for widget in screen.query(PaintedWidget):
            if type(widget) in self.copies or widget.has_buttons or not widget.content_region:
                continue
            cells = (Offset(x, y) for y in range(widget.size.height) for x in range(2, widget.size.width - 6, 5))
            cell = next((cell for cell in cells if not isinstance(widget.get_entity(*cell), Offer | None)), None)
            if cell is None and isinstance(widget, LinesWidget):  # a later one will have items
                continue
            start = widget.content_region.offset + (cell or Offset(2, 0))
            await drag(self.player.pilot, start, start + Offset(6, 0))
            self.copies[type(widget)] = await copy_with(KITTY_COPY, self.player)
            assert self.app.screen is screen, f"{location}: a drag in {widget} has opened something"
            assert self.copies[type(widget)] or read_notices(self.player), f"{location}: {widget} says nothing"
        self.app.clear_notifications()
        screen.set_focus(focused)


async def test_no_drag_opens_anything_or_copies_a_placeholder(tmp_path):
    async with play_with_coins(tmp_path, (120, 36), scenario="sandbox", views=()) as player:
        dragger = Dragger(player)
        await dragger.visit_main_screens()
    copies = {kind.__name__: texts for kind, texts in dragger.copies.items()}
    assert all(text.strip() and name not in text for name, texts in copies.items() for text in texts)
    assert {"FieldList", "VirtualTable", "AccountCard"} <= {name for name, texts in copies.items() if texts}


async def test_the_card_copies_the_address_and_the_words_nothing(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        await drag_over(player, "spendable")
        assert await copy(player) == [player.app.account.address_text]
        await player.press("w")
        await player.see("12 words")
        await player.press("1")
        await player.see("Reveal or mask")
        await player.press("r")
        start = player.app.screen.query_one(WordGrid).region.offset
        await drag(player.pilot, start, start + Offset(30, 2))
        assert await copy(player) == []
        assert read_notices(player) == [WRITE_DOWN]
        await player.press("enter")
        await player.see("Enter three of the words")
        await player.press("z", "o", "ctrl+a")
        assert await copy(player) == []
        await drag_over(player, "three of the words")
        assert await copy(player) == ["three of the words"]


async def test_scrolled_source_is_highlighted_and_copied_without_its_margin(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        source = SourceView("\n".join(f"line_{number} = 1" for number in range(60)), classes="panel")
        await player.app.screen.mount(source, before=1)
        await player.pause()
        await turn_wheel(player.pilot, source, 5)
        start = find_cell(player.text, "line_11")
        plain = player.app.screen.get_style_at(*start).bgcolor
        await drag(player.pilot, start + Offset(6, 1), (source.region.x, start.y))  # back, and onto the frame
        assert (await copy(player))[0].startswith("line_11 = 1\nline_1")
        assert player.app.screen.get_style_at(*start).bgcolor != plain


async def test_the_manual_copies_its_text(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        player.app.push_screen(ManualReader(next(iter(read_pages().values()))[0]))
        await player.until(lambda: player.app.screen.query(PageText))
        await player.pause()
        page = player.app.screen.query_one(PageText)
        line = next(text for y in range(page.size.height) if len(text := page.render_line(y).text.strip()) > 40)
        await drag_over(player, line[:30].strip())
        assert await copy(player) == [line[:30].strip()]


async def test_a_text_that_changes_loses_its_highlight_and_is_copied_as_it_was(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        screen = player.app.screen
        await screen.mount(news := Static("first line\nblock 12 is final"), before=1)
        await player.pause()
        await drag_over(player, "block 12 is")
        news.update("other")
        await player.until(lambda: not screen.selections)
        assert await copy(player) == ["block 12 is"]
        await player.press("down")
        assert "block 12 is" not in await copy(player)


async def test_text_in_a_dialog_is_copied_while_a_field_has_the_focus(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        await player.press("k")
        await player.see("Add a name for an address")
        await drag_over(player, "name for an address")
        assert await copy(player) == ["name for an address"]


async def test_a_key_ends_the_pointing_at_the_card(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        await player.press("up")
        await drag_over(player, "spendable")
        assert await copy(player) == await copy(player) == [player.app.account.address_text]
        await player.press("down")
        assert await copy(player) == [player.payments[0].view.id.hex()]


async def test_a_drag_that_ends_on_a_list_does_not_highlight_it(tmp_path):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        screen = player.app.screen
        await screen.mount(news := Static("block 12 is final"), options := OptionList("one", "two"), before=1)
        await player.pause()
        await drag(player.pilot, news.region.offset, options.content_region.offset + Offset(2, 1))
        assert list(screen.selections) == [news]


async def test_nothing_in_restore_is_copied_or_cut(tmp_path, copy):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        await player.press("r")
        await player.see("Restore a wallet")
        phrase = "legal winner thank year wave sasugea worth useful legal winner thank yellow"
        await send_bytes(player.pilot, encode_paste(phrase))
        await player.press("ctrl+x")
        assert (player.app.clipboard, player.app.focused.value) == ("", "sasugea")
        await drag_over(player, "'sasugea', is not")
        assert await copy(player) == []
        await drag_over(player, "'sasugea', is not")
        player.app.screen.form.show_message("Another message")
        await player.until(lambda: not player.app.screen.selections)
        assert await copy(player) == []
        assert read_notices(player) == [WRITE_DOWN]
