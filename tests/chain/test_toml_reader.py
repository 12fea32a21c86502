"""TOML that users write: all mistakes at once, with their lines, in words that don't contradict themselves."""

import pickle
from typing import Annotated, Literal

import msgspec
import pytest
from msgspec import Meta

from chain.errors import InvalidInput
from chain.schema import explain
from chain.toml_reader import MAX_MISTAKES, MAX_SHOWN_MISTAKES, TomlReader
from chain.units import Span


class Row(msgspec.Struct, forbid_unknown_fields=True):
    size: int
    names: tuple[str, ...] = ()


class Sample(msgspec.Struct, forbid_unknown_fields=True):
    whole: Annotated[int, Meta(gt=0, le=1000)] = 1
    number: Annotated[float, Meta(ge=0, le=1000)] = 0.0
    flag: bool = False
    text: Annotated[str, Meta(min_length=1, max_length=6)] | None = None
    word: Annotated[str, Meta(pattern="^[a-z]+$", description="lower-case letters in quotes")] = "a"
    choice: Literal["lobby", "chain"] = "chain"
    span: Span = Span(0)
    data: Annotated[bytes, Meta(min_length=2, max_length=2)] = b"ab"
    texts: Annotated[tuple[str, ...], Meta(max_length=2)] = ()
    numbers: tuple[int, ...] = ()
    pair: tuple[int, int] = (0, 0)
    values: dict[str, str] = {}
    either: str | int = 0
    table: Row | None = None
    row: tuple[Row, ...] = ()


def read(text: str) -> Sample:
    with TomlReader(InvalidInput, text, "mine.toml") as reader:
        return reader.convert(reader.parse(), Sample)


def refuse(text: str) -> list[str]:
    with pytest.raises(InvalidInput) as caught:
        read(text)
    return str(caught.value).split("\n")


ALLOWED = {
    "whole": "a whole number of more than 0 and at most 1000",
    "number": "a number from 0 to 1000",
    "flag": "true or false",
    "text": "text in quotes (1 to 6 characters)",
    "word": "lower-case letters in quotes",
    "choice": "chain or lobby",
    "span": ', such as "',
    "data": "bytes, written as base64 in quotes with 2 bytes",
    "texts": "a list with at most 2 entries in which each entry is text in quotes",
    "numbers": "a list in which each entry is a whole number",
    "pair": "a list of 2: a whole number; a whole number",
    "values": "a table",
    "either": "text in quotes or a whole number",
    "table": "a table with the keys size, names",
    "row": "a list of tables. Write [[row]]",
}
VALUES = {
    "5": ("'5'", {"whole": 5, "number": 5.0, "text": "5", "either": 5}),
    '"5"': ("'5'", {"whole": 5, "number": 5.0, "text": "5", "texts": ("5",), "either": "5"}),
    "0": ("'0'", {"number": 0.0, "text": "0", "either": 0}),
    "1e3": ("'1e3'", {"whole": 1000, "number": 1000.0, "text": "1e3", "either": 1000}),
    "1001": ("'1001'", {"text": "1001", "either": 1001}),
    "1.50": ("'1.50'", {"number": 1.5, "text": "1.50", "either": "1.50"}),
    "1.000": ("'1.000'", {"number": 1.0, "text": "1.000", "either": "1.000"}),
    "0xff": ("'0xff'", {"whole": 255, "number": 255.0, "text": "0xff", "either": 255}),
    "-inf": ("'-inf'", {"text": "-inf", "either": "-inf"}),
    "true": ("true", {"flag": True}),
    '"True"': ("'True'", {"flag": True, "text": "True", "texts": ("True",), "either": "True"}),
    '"LOBBY"': ("'LOBBY'", {"choice": "lobby", "text": "LOBBY", "texts": ("LOBBY",), "either": "LOBBY"}),
    '"2s"': ("'2s'", {"span": 2_000_000, "text": "2s", "texts": ("2s",), "either": "2s"}),
    '"AAE="': ("'AAE='", {"data": b"\0\1", "text": "AAE=", "texts": ("AAE=",), "either": "AAE="}),
    '"sixsix"': ("'sixsix'", {"text": "sixsix", "word": "sixsix", "texts": ("sixsix",), "either": "sixsix"}),
    '"[1, 22]"': ("'[1, 22]'", {"texts": ("[1, 22]",), "either": "[1, 22]"}),
    '""': ("''", {"texts": ("",), "either": ""}),
    "2030-01-02": ("2030-01-02", {}),
    "[]": ("a list with 0 entries", {"texts": (), "numbers": (), "row": ()}),
    "{ size = 7 }": ("a table", {"values": {"size": "7"}, "table": Row(7)}),
}
"""Each way to write a value: what a refusal calls it, and what it means to the fields that accept it."""


@pytest.mark.parametrize("key", Sample.__struct_fields__)
def test_each_kind_of_field_accepts_each_kind_of_value_or_says_how_they_differ(key: str) -> None:
    for written, (name, meanings) in VALUES.items():
        text = f"# comment\n{key} = {written}"
        if key in meanings:
            value = getattr(read(text), key)
            assert value == meanings[key], written
            assert isinstance(value, type(meanings[key])), written
            continue
        given = name
        if written.startswith('"') and ALLOWED[key].startswith(("a list", "a table")):
            given = f"the text {name}"
        if (key, written) == ("text", '"[1, 22]"'):
            given = "7 characters long"
        (message,) = refuse(text)
        assert message.startswith(f"mine.toml, line 2: '{key}' ")
        assert ALLOWED[key] in message
        assert key in ("row", "span") or given.strip("'") in message


def test_takes_the_numbers_in_a_list_of_texts_as_they_are_written() -> None:
    assert read("[[row]]\nsize = 1\n[[row]]\nsize = '2'\nnames = [\n1, # [\n2.50]").row[1] == Row(2, ("1", "2.50"))


def test_reads_a_byte_order_mark_and_any_line_ending() -> None:
    assert read('\ufeffwhole = "2"\r\ntext = 3\rflag = true') == Sample(whole=2, text="3", flag=True)
    assert refuse("\ufeffwhole = 2\r\n\r\nflag = 3\r\n")[0].startswith("mine.toml, line 3: 'flag'")


def test_reports_mistakes_of_every_kind_in_the_order_of_the_file() -> None:
    text = '''texts = ["""
whole = 1
""", "b", "c"]
choice = “lobby”
numbers = [
    1,
    "two",
]
Whole = 3
[[row]]
size = 4
[[row]]
names = "x"
[[row]]
sise = 1
[[row]]
size = 1
size = 2
'''
    with pytest.raises(InvalidInput) as caught, TomlReader(InvalidInput, text, "mine.toml") as reader:  # noqa: PT012
        for index, row in enumerate(reader.convert(reader.parse(), Sample).row):
            with reader.at(f"row[{index}].size"):
                if row.size != 1:
                    reader.refuse(f"row[{index}].size", "it must be 1")
    assert [line.removeprefix("mine.toml, ") for line in str(caught.value).split("\n")] == [
        f"line 1: 'texts' can't be a list with 3 entries. It must be {ALLOWED['texts']}.",
        "line 4: 'choice' has curly quotes. Use straight quotes, \"like this\".",
        "line 7: numbers[1] must be a whole number, not 'two'.",
        "line 9: 'Whole' is not a known key. Did you mean 'whole'?",
        "line 11: row[0].size: it must be 1.",
        "line 12: row[1].size is missing. Set it to a whole number.",
        "line 15: row[2].sise is not a known key. Did you mean 'size'?",
        "line 18: row[3].size is set twice. Remove one of the lines.",
    ]
    assert (caught.value.thing, caught.value.list_mistakes()[0].key) == ("mine.toml, line 4", "texts")
    assert str(pickle.loads(pickle.dumps(caught.value))) == str(caught.value)


@pytest.mark.parametrize(
    ("faulty", "advice", "corrected"),
    [
        ("text = „Hallo“", "straight quotes", 'text = "Hallo"'),
        ("texts = [“a”, ‘b’]", "straight quotes", 'texts = ["a", "b"]'),
        ('text = "cut', "straight quotes", 'text = "cut"'),
        ("text = Hello", "must be text in quotes", 'text = "Hello"'),
        ("whole = 3 min", "must be a whole number", "whole = 3"),
        ("number = 1,5", "Use a decimal point: 1.5", "number = 1.5"),
        ("flag = True", "must be true or false", "flag = true"),
        ("span = 30m", 'in quotes, as in span = "15s"', 'span = "30m"'),
        ("choice = lobby", "must be chain or lobby, in quotes", 'choice = "lobby"'),
        ('texts = ["a" "b"]', "Separate the entries", 'texts = ["a", "b"]'),
        ('texts = ["a"\n"b"]', "Separate the entries", 'texts = ["a",\n"b"]'),
        ('texts = ["a", "b"', "Close each bracket", 'texts = ["a", "b"]'),
        ('texts = ["a", "b",', "Close each bracket", 'texts = ["a", "b",]'),
        ("texts = [a, b]", "each entry is text in quotes", 'texts = ["a", "b"]'),
        ('text = "a "b" c"', 'write each quote as \\"', 'text = "a \\"b\\""'),
        ('text = "C:\\Users"', "each backslash twice", 'text = "C:\\\\U"'),
        ("whole\u00a0= 3", "special space", "whole = 3"),
        ("whole: 3", "Write key = value", "whole = 3"),
        ("[table", "a header such as [name]", "[table]\nsize = 1"),
        ("values = { a: 1 }", "Write a table as in", "values = { a = 1 }"),
        ("values = {\n  a = 1\n  b = 2\n}", "Separate the entries", "values = {\n  a = 1,\n  b = 2,\n}"),
    ],
)
def test_gives_advice_that_works(faulty: str, advice: str, corrected: str) -> None:
    (message,) = refuse(f"either = 1\n{faulty}\nword = 'a'\n")
    assert message.startswith("mine.toml, line 2: ")
    assert advice in message
    assert read(f"either = 1\n{corrected}\n").either == 1


def test_names_the_line_of_a_repeated_table() -> None:
    (message,) = refuse("[table]\nsize = 1\n\n[table]\nsize = 2")
    assert message.startswith("mine.toml, line 4: ")
    assert "[[double brackets]]" in message


def test_does_not_quote_a_file_that_is_not_toml() -> None:
    assert "horse" not in str(refuse("correct horse battery staple\nPASSWORD=horse"))


@pytest.mark.parametrize(
    ("count", "last"),
    [
        (MAX_SHOWN_MISTAKES, f"key{MAX_SHOWN_MISTAKES - 1} is not a known key"),
        (MAX_SHOWN_MISTAKES + 1, "and 1 more"),
        (50_000, f"and at least {MAX_MISTAKES - MAX_SHOWN_MISTAKES} more"),
    ],
)
def test_counts_the_mistakes_that_it_does_not_show(count: int, last: str) -> None:
    lines = refuse("\n".join(f"key{number} = 1" for number in range(count)))
    assert len(lines) == min(count, MAX_SHOWN_MISTAKES + 1)
    assert last in lines[-1]


@pytest.mark.parametrize(
    "value",
    ["[" * 50_000 + "]" * 50_000, "{a = " * 50_000, "{" + "'a b'." * 50_000 + "a = 1}", "9" * 5000, "0x" + "f" * 5000],
    ids=["lists", "tables", "key", "number", "hexadecimal"],
)
def test_refuses_deep_and_huge_values(value: str) -> None:
    (message,) = refuse(f"flag = true\ntext = {value}")
    assert message.startswith("mine.toml, line 2: 'text' ")


def test_a_line_break_in_a_key_does_not_begin_a_line_of_the_message() -> None:
    assert len(refuse('"a\\nb" = 1')) == 1


@pytest.mark.parametrize(
    ("table", "message"),
    [({"size": "x"}, "row.size: 'x' is not allowed; allowed: a whole number"), ({"size": "1"}, "the exact types")],
)
def test_explains_an_error_of_msgspec(table: dict[str, str], message: str) -> None:
    with pytest.raises(msgspec.ValidationError) as caught:
        msgspec.convert(table, Row)
    assert message in str(explain(caught.value, Row, table, "row"))
