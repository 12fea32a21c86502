"""A newcomer in a real terminal, who uses either the keyboard or the mouse."""

import re
from abc import ABC, abstractmethod

from app.run.protocols.presentation import find_presentation, rank_protocols
from tests.helpers.careful_user import CarefulUser

UP, DOWN, RIGHT, LEFT = (f"\x1b[{letter}" for letter in "ABCD")
ENTER = "\r"
ESCAPE = "\x1b"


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
