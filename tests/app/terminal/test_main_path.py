"""A newcomer makes a key, pays, follows the payment, tries another consensus, saves and replays.

One uses only the arrows, enter, escape and the menu; the other only the mouse. Both type values. They act on what the
terminal shows, with the guard against double presses on.
"""

import json
import os
import re
from contextlib import closing
from pathlib import Path

import pytest

from app.run.differences import name_protocol
from chain.consensus.registry import PROTOCOLS
from tests.helpers.newcomer import RIGHT, Clicker, Newcomer, Typist
from tests.helpers.real_terminal import Terminal, read_words

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals")]
PASSWORD = "violet tractor 81"
DEFAULT = "proof-of-work"
NAMES = list(PROTOCOLS)
NO_DIALOG = r"(?s)\A(?!.* esc \w+ ─).*(M|f10) menu"
MINED = re.compile(r"▎ \w+ in block #|Press esc to go back")
"""The caption of the block. A busy machine may paint only the last one."""


def make_wallet(user: Newcomer) -> None:
    """Go through the dialog that is open."""
    terminal = user.terminal
    user.press_button("[1] 12 words", "step 2/4")
    user.press_button("Reveal or mask", r"12 [a-z]+ ")
    words = read_words(terminal.wait_until(lambda shown: len(read_words(shown)) == 12, "the words stayed masked"))
    user.press_button("I have written them down", r"\[↵\] Check")
    asked = terminal.wait_until(lambda shown: len(re.findall(r"word \d+ ", shown)) == 3, "no three words")
    user.fill({f"word {number}".ljust(22): words[int(number)] for number in re.findall(r"word (\d+) ", asked)})
    user.press_button("[↵] Check", "step 4/4")
    user.fill({"password".ljust(22): PASSWORD, "repeat it".ljust(22): PASSWORD})
    user.press_button("Encrypt and save", "Your wallet is ready")
    user.press_button("Get coins, go to my wallet", "spendable")


def pay_and_follow(user: Newcomer) -> None:
    user.choose_in_menu("Send coins", "f10 menu")
    user.fill({"name, address": "Omar", "coins, or": "25"})
    user.terminal.wait_for("+25")
    user.press_button("[↵] Review and sign", "Sign and send")
    user.press_button("Sign and send", "spreading")
    user.terminal.wait_until(lambda shown: MINED.search(shown) is not None, "no block took it")
    assert "Refused" not in user.terminal.read()
    user.go_back("History")


def switch(user: Newcomer, before: str, after: str) -> str:
    """Return the comparison."""
    user.choose_protocol(before, after)
    shown = user.terminal.wait_for("esc close")
    user.press_button(f"Go on with {name_protocol(after)}", NO_DIALOG)
    return shown


def list_cases() -> list[tuple[type[Newcomer], str]]:
    if os.environ.get("CHAINROOM_FULL"):
        return [(kind, protocol) for protocol in NAMES for kind in (Typist, Clicker)]
    return [(Typist, DEFAULT), (Clicker, "tendermint")]


@pytest.mark.parametrize(("kind", "protocol"), list_cases())
def test_a_newcomer_walks_the_main_path(kind: type[Newcomer], protocol: str, tmp_path: Path) -> None:
    other = NAMES[NAMES.index(protocol) - 1]
    with closing(Terminal(tmp_path, columns=80, rows=24)) as terminal:
        user = kind(terminal)
        terminal.wait_for("Welcome to chainroom")
        user.press_button("New wallet", "step 1/4", RIGHT * 2)
        make_wallet(user)
        terminal.wait_for("spendable 100")
        if protocol != DEFAULT:
            switch(user, DEFAULT, protocol)
        pay_and_follow(user)
        assert "25 CR to Omar" in switch(user, protocol, other)
        terminal.wait_for("→ Omar")

        user.choose_in_menu("Save the run", r"\[↵\] Save")
        user.fill({"name": "my first run"})
        user.press_button("[↵] Save", NO_DIALOG)
        user.choose_in_menu("Replay or open a run", "your network")
        user.choose_save("my first run", "replaying")

    run = json.loads((tmp_path / "saves" / "my first run.json").read_bytes())["run"]["1"]
    assert run["scenario"]["consensus"]["protocol"] == other
    assert [entry["command"]["command"] for entry in run["commands"]] == ["request-coins", "submit-transaction"]
