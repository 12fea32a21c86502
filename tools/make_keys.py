"""Generate docs/keys.md from the command registry: ``python tools/make_keys.py``."""

from pathlib import Path
from textwrap import fill
from typing import Final

from app.base.commands import COMMANDS, EVERYWHERE, RUN, CommandSpec, format_key, get_key

TARGET: Final = Path(__file__).resolve().parents[1] / "docs" / "keys.md"
TITLES: Final = {
    EVERYWHERE: "Everywhere",
    RUN: "On every screen that shows a run",
    "page": "On the page of a block, transaction or address",
    "access": "On the page Permissions",
    "node": "On a node's page",
}
INTRODUCTION: Final = """# Keys

To find the key for something, press `h` in the program, or look in the tables below. You needn't learn any of them.

You need only the arrows, `enter`, `esc` and the menu. `M` or a right click opens it; while you type in a field, `f10`
does. It lists what can be done now, beginning with the selected item. Choose an entry with its digit, or with the
arrows and `enter`. Everything else is under **All commands**, including the commands without a key (–). Or type what
you want in your own words, such as "bump" or "back up": that also finds lessons, terms, faults and scenarios. An entry
that can't be chosen says why. In forms, the arrows move between fields and buttons, and typing filters any list.

Take your time: the run goes on, but a menu or a dialog acts on the item that it named, or says why it no longer can. In
a live list, the cursor keeps its row until you choose one, and then stays with that item.

The bottom line shows keys that work at the moment: on the left those of the focused panel, as far as they fit, and on
the right those of the run, each in its own place. A click presses one. Before `space` stands the way back: `0 now` in
the past, `0 newest` if a list has newer items, and in a recording `O my network`. `h` lists all keys, and `ctrl+p` all
commands.

Outside fields, `ctrl+z` suspends the program, and `fg` brings it back. An `enter` that comes before you can have read a
question is dropped, and so is one that you are still holding. The program says so. The click that gives the window its
focus does nothing else, if your terminal reports the focus. The wheel scrolls hidden rows, and with `shift` hidden
columns. It never changes a value.

On a Russian, Ukrainian, Greek, Hebrew, Arabic or Korean keyboard, press the key in the place of the Latin letter.

## Typing

In every field, search and editor, `ctrl+w`, `ctrl+backspace` and `alt+backspace` delete the word before the cursor. In
a password, they delete everything before it, since a password shows no words. `shift+backspace` deletes a letter. Some
terminals send `ctrl+backspace` as a plain `backspace`.

## Copying and pasting

Drag over prose, source code or the manual to select text. Elsewhere, a drag selects an item without opening it.
`ctrl+c` copies the selected text, or else the selected item, as `y` does. It never copies recovery words or private
keys: write them down. `ctrl+v` pastes. On Linux, install `xclip`, or `wl-clipboard` on Wayland.

| where chainroom runs | copying | `ctrl+v` |
| --- | --- | --- |
| on your own desktop | uses its clipboard, and says "Copied" | pastes its clipboard |
| in tmux or screen | uses the clipboard of the computer that they run on | can't read it |
| over SSH, or without such a tool | only asks the terminal, which may ignore that | can't read it |

If a copy may have failed, press `y` again to see the text, or to write it to a file. Where chainroom can't read the
clipboard, paste with your terminal's key: usually `ctrl+shift+v`, or `cmd+v` on a Mac. There, `ctrl+v` gives an editor
what you last copied in chainroom. A one-line field gets that only if you haven't left the window since, and a password
never does. chainroom reads the clipboard only when you paste.

## On a figure

| key | what it does |
| --- | --- |
| arrows, `tab` | Move between the parts and the buttons. |
| arrows along a scale | Change its number: faster while held, and in ten steps with `shift`. Digits type it. |
| `enter` | Pick the part, or else press the button marked ↵. Some parts repeat while `enter` is held. |
| `i` | Get a hint or the solution, or undo a step. While you type a text, `f2` does this. |
| `esc` | Show the rest of the program, from which `i` leads back. |

The mouse picks, drags and holds, too. The keys that change a run do nothing on a lesson's own screen.
"""
NOTES: Final = {
    "wallet": (
        "`e` opens **More**, and `j` follows the selected payment's [journey](wallet.md#following-a-payment). `u` and "
        "`x` work there too, as long as your payment waits in the present."
    ),
    "contracts": "`u` opens the lists or the selected contract's form, and `C` shows [the cards](contracts/cards.md).",
}
"""What follows a scope's table."""


def build_row(spec: CommandSpec) -> str:
    """Return a command's row of a table."""
    back = f" `{format_key(spec.back_key)}` goes the other way." if spec.back_key else ""
    return f"| `{get_key(spec) or '–'}` | {spec.title} | {spec.help}{back} |"


def build_page() -> str:
    """Return the page."""
    scopes = list(dict.fromkeys([EVERYWHERE, RUN, *(spec.scope for spec in COMMANDS)]))
    parts = [INTRODUCTION]
    for scope in scopes:
        rows = [build_row(spec) for spec in COMMANDS if spec.scope == scope]
        title = TITLES.get(scope, f"On the {scope} screen")
        parts.append(
            "\n".join([f"## {title}", "", "| key | command | what it does |", "| --- | --- | --- |", *rows, ""])
        )
        if scope in NOTES:
            parts.append(f"{fill(NOTES[scope], 120)}\n")
    return "\n".join(parts)


if __name__ == "__main__":
    TARGET.write_text(build_page(), encoding="utf-8")
    print("docs/keys.md")
