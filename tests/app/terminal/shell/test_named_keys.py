"""A message names only keys that do what it says on the screen where it appears."""

import re
from pathlib import Path
from typing import Any

from app.base.commands import COMMANDS, GLOBAL, get_command, name_entry
from app.course.catalogue import find_lesson
from app.terminal.course.lesson import open_lesson
from app.terminal.course.welcome import FIRST_LESSON
from app.terminal.course.whole_screen import LessonScreen
from app.terminal.menu import build_menu
from app.terminal.shell.keys_in_force import describe_way, find_bindings, find_key
from app.terminal.shell.menu import find_entries
from tests.helpers.hidden_keys import HIDDEN_KEYS
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play, play_with_coins

ROOT = Path(__file__).parents[4]
AT_HOME = {
    "wallet": ("views/wallet/", "timeline/key_card.py", "wallet_dialogs/watching.py"),
    "contracts": ("terminal/views/contracts/",),
    "debugger": ("terminal/views/contracts/debugger.py",),
    "chain": ("terminal/views/explorer/chain.py",),
    "page": ("explorer/entity.py", "explorer/contract_tables.py"),
    "proof": ("explorer/proof.py",),
    "tamper": ("explorer/tampering.py",),
    "lab": ("views/lab/",),
    "do.fault": ("lab/experiments.py",),
    "go.consensus": ("explorer/mining.py",),
}
"""By scope or command, the modules whose texts appear only where its keys work."""
SAYING_WHERE = {
    ("run/advice.py", "wallet.speed-up"),
    ("run/protocols/proof_of_authority.py", "consensus.change"),
    ("server/rpc/transport.py", "page.debug"),
    ("tab/export.py", "wallet.make"),
    ("terminal/wallet_dialogs/dialogs.py", "wallet.cancel"),
    ("views/contracts/stories/attack_access.py", "debugger.write"),
    ("views/explorer/light_client.py", "page.proof"),
}
"""Texts that name the page together with its key."""


def list_named(function: str) -> set[tuple[str, str]]:
    """Return the modules that call a function, each with the first command that it passes."""
    call = re.compile(rf"""\b{function}\((?:[\w.]+, )?['"]([\w.-]+)['"]""")
    return {
        (path.relative_to(ROOT / "app").as_posix(), command_id)
        for path in ROOT.glob("app/**/*.py")
        for command_id in call.findall(path.read_text(encoding="utf-8"))
    }


def test_a_fixed_text_names_a_key_of_some_pages_only_there() -> None:
    hidden = {command_id for _, command_id in HIDDEN_KEYS}
    astray = set()
    for module, command_id in list_named("name_keys?"):
        spec = get_command(command_id)
        homes = AT_HOME.get(spec.id) or AT_HOME.get(spec.scope, ())
        if (spec.scope not in GLOBAL or spec.id in hidden) and not any(home in module for home in homes):
            astray.add((module, command_id))
    assert astray == SAYING_WHERE, "Use describe_way."


async def test_every_described_way_reaches_its_command_from_every_view(tmp_path: Path) -> None:
    named = {command_id for _, command_id in list_named("(?:describe|name)_way")}
    async with play(tmp_path, views=()) as player:
        app = player.app
        for key in "1234567cs":  # also a page, and a field
            await player.press(key)
            menu = build_menu(app)
            bindings = find_bindings(app.screen)
            for spec in (spec for spec in COMMANDS if spec.id in named and app.offers(spec.id)):
                if describe_way(app, spec.id) == name_entry(spec.title, find_key(app.screen, "app.menu")):
                    entry = find_entries([menu], spec.title)[0]
                    assert entry.title.startswith(spec.title), (key, spec.id)
                else:
                    assert bindings[spec.key.partition(",")[0]][1].id == spec.id, key


async def test_the_way_from_a_lesson_leaves_its_screen_first(start_still: Any) -> None:
    async with start_still((80, 24), seconds=0) as (app, pilot):
        app.call_later(open_lesson, app, find_lesson(FIRST_LESSON))
        await app.wait_until(lambda: isinstance(app.screen, LessonScreen) and app.screen.is_ready)
        assert describe_way(app, "run.new") == "esc, then N"
        await pilot.press("escape", "N")
        await app.wait_until(lambda: "New run" in app.get_text())


async def test_the_caption_after_an_attack_does_not_name_the_key_of_the_faucet(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (140, 36), "classroom", ("network", "wallet")) as player:
        await player.press(*in_menu("Take a payment back"))
        await player.press("3")
        await player.advance_until(lambda: "to end it" in player.text)
        await player.see("or M and type “Cut, stop, slow down” to end it")
        await player.press("1")
        await player.see("or f to end it")


async def test_the_key_that_an_explanation_names_works_in_it(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await player.pay("Omar", "9")
        await player.sign()
        await player.press("question_mark")
        await player.see("x to cancel")
        await player.press("x")
        await player.see("Cancel by replacing")
