"""Lists in Unicode are never misread, and those in other encodings lose nothing."""

import pytest

from app.base.storage.errors import StorageError
from app.base.storage.list_encoding import ListText, decode_list

SHORT = ("", "A", "é", "Zoë", "王", "Ян", "rent +MAY-", "# coding: cp1251\nZoë")
LIKE_BINARY = ("OTTO MÜLLER", "BMW,5,für", "Ana\x1a", "Name,Group\nZoë Ruiz\0,3b")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-32"])
@pytest.mark.parametrize("text", SHORT + LIKE_BINARY)
def test_reads_a_short_list_in_unicode(text: str, encoding: str) -> None:
    source = decode_list(text.encode(encoding), "list.csv")
    assert source.text == text
    assert not source.is_legacy
    assert source.encode(text) == text.encode(encoding)


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("text", ["Łukasz Nowak\nAna Ruiz\n", "Иван Петров\r\n", "王伟\n李娜"])
def test_reads_utf_16_without_a_mark_whatever_it_begins_with(text: str, encoding: str) -> None:
    source = decode_list(text.encode(encoding), "list.csv")
    assert source.text == text
    assert source.encode(text) == text.encode(encoding)


@pytest.mark.parametrize("encoding", ["utf-8", "cp1252"])
def test_sees_a_late_accent(encoding: str) -> None:
    text = "Ana Ruiz\n" * 40_000 + "José Ruiz\n"
    assert decode_list(text.encode(encoding), "list.csv").is_legacy == (encoding == "cp1252")


@pytest.mark.parametrize("data", [b"\x1f\x8b" + bytes(range(256)), b"Omar,5\n\0\0\0\0"])
def test_refuses_binary_data(data: bytes) -> None:
    with pytest.raises(StorageError, match=r"list\.csv is not text.*save it as UTF-8"):
        decode_list(data, "list.csv")


@pytest.mark.parametrize(
    ("saved_as", "chosen", "uncertain"), [("cp1252", "", ["Zoë"]), ("cp1252", "cp1252", []), ("utf-16", "", [])]
)
def test_only_a_legacy_guess_leaves_words_uncertain(saved_as: str, chosen: str, uncertain: list[str]) -> None:
    source = decode_list("Name;Größe\nZoë;1\nAna;2".encode(saved_as), "list.csv", chosen)
    assert source.list_uncertain(["Zoë", "Ana", "Zoë"]) == uncertain
    assert source.list_uncertain(["Ana"]) == []


def test_each_choice_shows_what_it_gives_and_can_read_the_file() -> None:
    source = ListText(b"cr\xeapes \x9e", "crępes ž", "windows-1250", is_guess=True, remedy="")
    examples = {choice.encoding: choice.examples for choice in source.list_choices(["crępes"])}
    assert (examples["windows-1250"], examples["windows-1252"]) == ("“crępes”", "“crêpes”")
    assert "windows-1254" not in examples


def test_keeps_the_bytes_of_a_letter_that_has_two_spellings() -> None:
    data = "山田 太郎\n佐藤 花子\n鈴木 一郎\n".encode("cp932") + b"\xfb\xfc\n"
    source = decode_list(data, "list.csv")
    assert source.text.encode(source.encoding) != data
    assert source.encode(f"{source.text}5") == data + b"5"


def test_the_note_prefers_names_and_shows_no_lone_line() -> None:
    source = ListText(b"", "geheimes Paßwort\nSchüler;ID\nZoë;1", "cp850", is_guess=True, remedy="choose")
    assert "gives “Zoë”. " in source.describe("list.csv", ["Ana", "Zoë"])
    assert "gives “Schüler”, “Zoë”. " in source.describe("list.csv", ["Ana"])
