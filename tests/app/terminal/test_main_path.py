"""A newcomer makes a key, pays, follows the payment, tries another consensus, saves and replays.

One uses only the arrows, enter, escape and the menu; the other only the mouse. Both type values. They act on what the
terminal shows, with the guard against double presses on.
"""

import json
import os
import re
from abc import ABC, abstractmethod
from contextlib import closing
from pathlib import Path

import pytest

from app.run.protocols.presentation import find_presentation, rank_protocols
from app.timeline.race import name_protocol
from chain.consensus.registry import PROTOCOLS
from tests.helpers.careful_user import CarefulUser
from tests.helpers.real_terminal import Terminal, read_words

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals")]
UP, DOWN, RIGHT, LEFT = (f"\x1b[{letter}" for letter in "ABCD")
ENTER = "\r"
ESCAPE = "\x1b"
PASSWORD = "violet tractor 81"
DEFAULT = "proof-of-work"
NAMES = list(PROTOCOLS)
NO_DIALOG = r"(?s)\A(?!.* esc \w+ ─).*(M|f10) menu"
MINED = re.compile(r"▎ \w+ in block #|Press esc to go back")
"""The caption of the block. A busy machine may paint only the last one."""


class Newcomer(CarefulUser, ABC):
    """The steps that the keyboard and the mouse take differently."""

    @abstractmethod
    def choose_in_menu(self, title: str, expected: str) -> None: ...

    @abstractmethod
    def choose_protocol(self, before: str, after: str) -> None: ...

    @abstractmethod
    def choose_save(self, name: str, expected: str) -> None: ...

    @abstractmethod
    def press_button(self, title: str, expected: str, steps: str = "") -> str:
        """``steps`` are the arrows that lead to the button."""

    @abstractmethod
    def fill(self, values: dict[str, str]) -> None:
        """Type into fields, each known by a text at its beginning."""

    @abstractmethod
    def go_back(self, expected: str) -> None: ...


class Typist(Newcomer):
    def press_enter(self, expected: str) -> str:
        return self.confirm(lambda: self.terminal.press(ENTER), expected)

    def choose_in_menu(self, title: str, expected: str) -> None:
        self.terminal.press("M")
        self.terminal.wait_for("All commands")
        lines = self.locate(f"  {title}")[1] - self.locate("type to search")[1] - 2
        self.terminal.press(DOWN * lines)
        self.press_enter(expected)

    def choose_protocol(self, before: str, after: str) -> None:
        self.choose_in_menu("Try another consensus", "in use now")
        self.terminal.press(DOWN * [name for name in rank_protocols() if name != before].index(after))
        self.press_enter("Go on with")

    def choose_save(self, name: str, expected: str) -> None:
        self.press_enter(expected)

    def press_button(self, title: str, expected: str, steps: str = "") -> str:
        self.terminal.wait_for(title)
        self.terminal.press(steps)
        return self.press_enter(expected)

    def fill(self, values: dict[str, str]) -> None:
        self.terminal.press(ENTER.join(values.values()))

    def go_back(self, expected: str) -> None:
        self.terminal.press(ESCAPE)
        self.terminal.wait_for(expected)


class Clicker(Newcomer):
    def click(self, x: int, y: int, button: int = 0) -> None:
        self.terminal.press("".join(f"\x1b[<{button};{x + 1};{y + 1}{end}" for end in "Mm"))

    def click_text(self, text: str, expected: str) -> str:
        def click() -> None:
            x, y = self.locate(text)
            self.click(x + len(text) // 2, y)

        return self.confirm(click, expected)

    def choose_in_menu(self, title: str, expected: str) -> None:
        self.click(2, 0, button=2)
        self.terminal.wait_for("All commands")
        self.click_text(f"  {title}", expected)

    def choose_protocol(self, before: str, after: str) -> None:
        self.confirm(lambda: self.click(self.terminal.screen.display[0].index("▾") - 2, 0), "in use now")
        row = re.compile(rf"  {find_presentation(after).title}( \(\w+\))?  ")
        shown = self.terminal.wait_until(row.search, f"{after} is not listed")
        self.click_text(row.search(shown)[0], "Go on with")  # the note below the list may begin with the same title

    def choose_save(self, name: str, expected: str) -> None:
        self.click_text(f"│  {name}  ", expected)

    def press_button(self, title: str, expected: str, steps: str = "") -> str:
        return self.click_text(title, expected)

    def fill(self, values: dict[str, str]) -> None:
        for index, (label, value) in enumerate(values.items()):
            if index:  # the first field has the cursor
                x, y = self.locate(label)
                self.click(x + len(label), y)
            self.terminal.press(value)

    def go_back(self, expected: str) -> None:
        self.click_text("esc back", expected)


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
