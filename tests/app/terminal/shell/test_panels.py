"""Tabs in the frame of a panel."""

import pytest

from app.terminal.shell.panels import build_tabs

TITLES = ("Fields", "History", "When was it safe?", "State changes 9", "Events 1", "Nodes 2/2", "Raw 174 B")


@pytest.mark.parametrize("own", range(len(TITLES)))
def test_no_tab_is_cut_at_80_columns(own):
    text = build_tabs(TITLES, [own], room=74, own=own).plain
    assert len(text) <= 74
    assert f"▸{TITLES[own]}" in text
    assert text.endswith(("  …", TITLES[-1]))
    assert text.lstrip("▸").startswith(("…  ", TITLES[0]))
