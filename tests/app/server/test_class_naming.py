"""Names that are approved, generated or picked from a list, and names that only look new."""

import operator
import unicodedata
from base64 import b64encode
from collections.abc import AsyncIterator
from itertools import product
from unittest.mock import patch

import pytest
import pytest_asyncio
from confusable_homoglyphs.confusables import confusables_data
from playwright.async_api import expect

from app.base.storage.list_encoding import guess_encoding
from app.server.classroom.names import are_confusable, check_scripts, tidy_name
from app.server.classroom.naming import ANIMALS, MAX_LISTED, MAX_WAITING, WaitingRoom, fit_names
from chain.errors import CommandRefused
from chain.rules_version import RULES_VERSION
from tests.helpers.class_client import SmallClass, open_class, refuse_join

LIST = "First name;Last name;Email\nZoë;Müller;zm@school.example\nMaria del Carmen;Fernández Ruiz;mf@school.example\n"


@pytest_asyncio.fixture
async def room(saves, access, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SmallClass]:
    async with open_class(saves, access, monkeypatch, ("Carla", "Lucas", "Paul")) as opened:
        yield opened


def test_all_pairs_of_the_table_are_confusable() -> None:
    for letter, entries in confusables_data.items():
        for entry in entries:
            pair = [tidy_name(f"x{text}x", RULES_VERSION) for text in (letter, entry["c"])]
            is_reached = all(unicodedata.is_normalized("NFD", text) for text in pair)  # the standard decomposes first
            assert are_confusable(*pair) or not is_reached, ascii(pair)


async def test_refuses_confusables_and_mixed_scripts(room: SmallClass) -> None:
    for name in ("\u03f9arla", "\u03f9ARLA", "Lu\u03f2as", "Paul.", "Paul\ufffc", "Pau\u2800l", "PAUL\U0001d159"):
        assert "has already joined" in await refuse_join(room, name), ascii(name)
    for name in ("M\u0430x", "Pau\u04cf", "M\ufffc\u0430"):
        assert "mixes Cyrillic and Latin" in await refuse_join(room, name), ascii(name)
    for name in ("\ufffc", "\u2800\u200d"):
        assert "Type your name" in await refuse_join(room, name), ascii(name)
    for name in ("J.Иванов", "Ivan Жуков", "山田たろうA", "Kim민준", "Ka\u02bbiulani"):
        check_scripts(name)


async def test_names_that_the_standard_distinguishes_are_different_students(room: SmallClass) -> None:
    names = ["سیما", "شیما", "Hùng", "Hưng", "Dũng", "Dung", "Paul 🐱", "☺", "J.Иванов"]
    for name in names:
        await room.join(name)
    assert [(await room.do(name, "GET", "/class/me"))["name"] for name in names] == names
    assert "has already joined" in await refuse_join(room, unicodedata.normalize("NFD", "HƯNG"))
    names += ["Thúy", "Thủy"]
    assert fit_names(names, RULES_VERSION) == (names, [])


async def test_confusables_of_an_earlier_release_keep_their_own_accounts(room: SmallClass) -> None:
    names = ("Amara", "Amara.")
    with patch("app.server.classroom.members.are_confusable", operator.eq):
        for name in names:
            await room.join(name, device="tablet")
    before = [(await room.do(name, "GET", "/class/me"))["address"] for name in names]
    await room.restart()
    for name in names:
        await room.do(name, "DELETE", "/class/me")
    for name in reversed(names):
        await room.join(name, device="tablet")
    assert [(await room.do(name, "GET", "/class/me"))["address"] for name in names] == before


async def test_a_name_waits_for_approval_and_a_refused_one_is_never_stored(room: SmallClass) -> None:
    await room.do("teacher", "PATCH", "/class/controls", naming="approved")
    for name, device in ("Eve", "phone of Eve"), ("Polite", "other"), ("Insult", "other"):
        assert "Waiting" in await refuse_join(room, name, device=device)
    assert "role teacher" in await room.refuse("Paul", "POST", "/class/approvals", names=["Eve"], is_approved=True)
    controls = await room.do("teacher", "POST", "/class/approvals", names=["Eve", "Polite"], is_approved=True)
    assert controls["waiting"] == ["Insult"]
    await room.do("teacher", "POST", "/class/approvals", names=["Insult"], is_approved=False)
    assert "not accepted" in await refuse_join(room, "Insult", device="other")
    await room.do("teacher", "PATCH", "/class/controls", is_locked=True)
    assert "locked" in await refuse_join(room, "Eve", device="other")
    await room.join("Eve")
    await room.restart()
    await room.join("Eve")
    assert not any(b"Insult" in path.read_bytes() for path in room.saves.directory.iterdir())


def test_the_waiting_room_has_a_limit() -> None:
    waiting = WaitingRoom()
    for number in range(MAX_WAITING + 1):
        with pytest.raises(CommandRefused, match="Waiting" if number < MAX_WAITING else "Too many"):
            waiting.admit(f"Student {number}", "")


async def test_a_generated_name_stays_with_its_device_and_its_code(room: SmallClass) -> None:
    async def join(**more: str) -> str:
        await room.join("Insult", **more)
        return (await room.do("Insult", "GET", "/class/me"))["name"]

    await room.do("teacher", "PATCH", "/class/controls", naming="generated")
    name = await join()
    assert name.split()[1] in ANIMALS
    assert await join() == name, "the response was lost"
    code = await room.do("Insult", "DELETE", "/class/me")
    assert await join() != name, "the next student on a shared tablet"
    assert await join(code=code, device="another") == name


async def test_whoever_took_a_listed_name_loses_its_code_on_removal(room: SmallClass) -> None:
    await room.do("teacher", "PUT", "/class/list", name="9b.csv", content=b64encode(LIST.encode("utf-16")).decode())
    assert "no names" in await room.refuse("teacher", "PUT", "/class/list", name="empty.csv", content="")
    equal = b64encode(b"Ana Ruiz\n" * 20_000).decode()
    assert "10,000 rows" in await room.refuse("teacher", "PUT", "/class/list", name="all.csv", content=equal)
    await room.restart()
    assert "school.example" not in str(room.classroom.keeper.record)
    assert "wrong" in await room.refuse("", "POST", "/join/names", code="WRONG1")
    assert "class list" in await refuse_join(room, "Eve")
    await room.join("Zoë Müller", device="impostor")
    assert await room.do("", "POST", "/join/names", code=await room.read_code()) == ["Maria d. C. F. Ruiz"]
    code = await room.do("Zoë Müller", "GET", "/class/me/code")
    await room.do("teacher", "DELETE", f"/class/participants/{room.nodes['Zoë Müller']}")
    await room.join("Zoë Müller")
    assert "wrong" in await refuse_join(room, "Zoë Müller", code=code, device="impostor")


async def test_a_list_with_uncertain_letters_waits_for_its_encoding(room: SmallClass) -> None:
    def build_body(text: str) -> dict[str, str]:
        return {"name": "9b.csv", "content": b64encode(text.encode("mac-roman")).decode()}

    await room.do("teacher", "PUT", "/class/list", **build_body("Name;Größe\nAna Ruiz;1\nBen Ek;2"))
    body = build_body("Name;ID\nRenée Clark;1\nBen Ek;2")
    problem = (await room.send("teacher", "PUT", "/class/list", **body)).json()
    examples = {choice["encoding"]: choice["examples"] for choice in problem["choices"]}
    assert (problem["field"], examples["mac-roman"]) == ("encoding", "“Renée Clark”")
    assert examples[problem["guess"]] in problem["detail"]
    assert "encoding must be" in await room.refuse("teacher", "PUT", "/class/list", **body, encoding="western")
    assert room.classroom.controls.class_list == ["Ana Ruiz", "Ben Ek"]
    await room.do("teacher", "PUT", "/class/list", **body, encoding="mac-roman")
    assert room.classroom.controls.class_list == ["Renée Clark", "Ben Ek"]


async def test_the_teachers_page_asks_for_the_encoding(serve, desktop) -> None:
    await desktop.goto(serve("--class").teacher)
    await desktop.get_by_label("How students are named").select_option("listed")
    file = {"name": "9b.csv", "mimeType": "text/csv", "buffer": "Name;ID\nRenée Clark;1\nBen Ek;2".encode("mac-roman")}
    await desktop.get_by_label("Class list (CSV").set_input_files(file)
    await expect(desktop.get_by_label("Encoding")).to_have_value(guess_encoding(file["buffer"]))
    await expect(desktop.locator("#listed")).to_have_count(0)
    await desktop.get_by_label("Encoding").select_option(label="Western, DOS: “RenÄe Clark”")
    await desktop.get_by_role("button", name="Use this list").click()
    await expect(desktop.locator("#listed")).to_contain_text("RenÄe Clark · Ben Ek")
    await expect(desktop.get_by_label("Encoding")).to_have_count(0)


async def test_phones_join_in_each_way(serve, open_page, desktop) -> None:
    served = serve("--class")
    await desktop.goto(served.teacher)

    async def open_phone(naming: str):
        async with desktop.expect_response(lambda response: response.request.method == "PATCH"):
            await desktop.get_by_label("How students are named").select_option(naming)
        phone = await open_page()
        await phone.goto(served.url)
        await phone.get_by_label("Code").fill(served.code)
        return phone

    phone = await open_phone("approved")
    await phone.get_by_label("Your name").fill("W" * 24)
    await phone.get_by_role("button", name="Join").tap()
    await expect(phone.locator("#join")).to_contain_text("Waiting for your teacher")
    await desktop.get_by_role("button", name="Let in WWW").click()
    await expect(phone.locator("#name")).to_have_text("W" * 24)
    for box in (phone.locator("html"), desktop.locator("section:has(#participants td)")):
        assert await box.evaluate("box => box.scrollWidth <= box.clientWidth")

    phone = await open_phone("generated")
    await phone.get_by_role("button", name="Join").tap()
    assert (await phone.locator("#name").inner_text()).split()[1] in ANIMALS

    phone = await open_phone("listed")
    file = {"name": "9b.csv", "mimeType": "text/csv", "buffer": LIST.encode()}
    await desktop.get_by_label("Class list (CSV").set_input_files(file)
    await expect(desktop.locator("#listed")).to_contain_text("2 names")
    await phone.get_by_role("button", name="Join").tap()
    await phone.get_by_label("Your name").select_option("Zoë Müller")
    await phone.get_by_role("button", name="Join").press("Enter")
    await expect(phone.locator("#name")).to_have_text("Zoë Müller")


async def test_renaming_frees_a_name_that_was_picked_by_mistake(room: SmallClass) -> None:
    await room.join("Lea", device="tablet")
    await room.do("teacher", "PATCH", f"/class/participants/{room.nodes['Lea']}", name="Leo")
    leos_address = (await room.do("Lea", "GET", "/class/me"))["address"]
    await room.do("Lea", "DELETE", "/class/me")
    await room.join("Lea", device="tablet")
    await room.join("Leo", device="tablet")
    room.wait(90)
    await room.do("teacher", "PUT", "/class/lesson", name="forks")
    await room.restart()
    await room.do("teacher", "DELETE", "/class/lesson")
    assert (await room.do("Lea", "POST", "/class/me/payments", to="Leo", amount="1"))["address"] == leos_address
    assert (await room.do("Leo", "POST", "/class/me/payments", to="Lea", amount="1"))["address"] != leos_address


async def test_a_removed_name_stays_out_once_names_are_listed_or_generated(room: SmallClass) -> None:
    await room.join("Stinky")
    await room.do("teacher", "DELETE", f"/class/participants/{room.nodes['Stinky']}")
    await room.do("teacher", "PATCH", "/class/controls", naming="listed")
    assert "class list" in await refuse_join(room, "Stinky", device="phone of Stinky")
    await room.do("teacher", "PATCH", "/class/controls", naming="generated")
    await room.join("Stinky")
    assert (await room.do("Stinky", "GET", "/class/me"))["name"] != "Stinky"


async def test_names_from_a_later_unicode_continue_but_are_not_accepted_anew(saves, access, monkeypatch) -> None:
    joined, listed, new = (f"{name}\U00050000" for name in ("Ana", "Ben", "Cem"))
    async with open_class(saves, access, monkeypatch, []) as room:
        with monkeypatch.context() as later_python:
            later_python.setattr("app.server.classroom.names.is_unassigned", lambda _: False)
            await room.join(joined, device="phone")
        await room.restart()
        assert (await room.do(joined, "GET", "/class/me"))["name"] == joined
        assert "Choose a name" in await refuse_join(room, new)

        room.classroom.controls.class_list = [listed]
        await room.do("teacher", "PATCH", "/class/controls", naming="listed")
        await room.join(listed, device="tablet")


def test_numbers_a_full_list_of_confusable_names() -> None:
    spellings = map("".join, product(*((letter, f"{letter}.") for letter in "Anastasia")))
    names, _ = fit_names(list(spellings)[:MAX_LISTED], RULES_VERSION)
    assert [name.partition(" ")[2] for name in names] == ["", *map(str, range(2, MAX_LISTED + 1))]
