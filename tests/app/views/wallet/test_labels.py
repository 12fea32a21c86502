"""Labels in the BIP-329 format: read, stored and written again. Unknown entries are preserved."""

import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.views.wallet.labels import LABEL_LIMIT, LabelBook, format_labels, parse_labels
from chain.errors import InvalidInput
from tests.app.views.wallet.published_labels import PUBLISHED_LABELS
from tests.helpers.shared_vectors import find_vectors

TRANSACTION = bytes(range(32))


def check_round_trip(text: str) -> None:
    reading = parse_labels(text)
    assert reading.problems == ()
    assert format_labels(reading.records) == "".join(json.dumps(json.loads(line)) + "\n" for line in text.splitlines())


def test_published_labels_round_trip() -> None:
    check_round_trip(PUBLISHED_LABELS)


def test_the_whole_vector_of_bip_329_round_trips() -> None:
    check_round_trip(find_vectors("bip329.jsonl").read_text(encoding="utf-8"))


def test_unknown_types_and_fields_are_kept(tmp_path: Path) -> None:
    line = '{"type": "invoice", "ref": "7", "label": "ü", "height": 3, "rate": {"USD": 1.5}}\n'
    book = LabelBook(tmp_path / "labels.json")
    book.add(parse_labels(line + PUBLISHED_LABELS).records)
    book = LabelBook(tmp_path / "labels.json")
    assert format_labels(book.records) == line + format_labels(parse_labels(PUBLISHED_LABELS).records)


def test_a_malformed_line_does_not_affect_the_others() -> None:
    reading = parse_labels(
        '\ufeff{"type":"tx","ref":"aa","label":"one"}\r\n\nnonsense\n[1]\n{"type":"tx"}\n' + "[" * 9999
    )
    assert [record["ref"] for record in reading.records] == ["aa"]
    assert [problem.where for problem in reading.problems] == ["line 3", "line 4", "line 5", "line 6"]


@pytest.mark.parametrize(
    "line",
    [
        '{"type":"tx","ref":1}',
        '{"type":"tx","ref":"aa","label":7}',
        '{"type":"output","ref":"a:0","spendable":"false"}',
    ],
)
def test_reports_values_of_the_wrong_type(line: str) -> None:
    reading = parse_labels(line)
    assert reading.records == ()
    assert len(reading.problems) == 1


def test_truncates_long_labels_and_reports_it() -> None:
    (record,), (problem,) = parse_labels(json.dumps({"type": "tx", "ref": "aa", "label": "x" * 10_000}))
    assert len(record["label"]) == LABEL_LIMIT
    assert str(problem) == "line 1: the label was cut to 255 characters"


def test_omitted_fields_keep_their_values(tmp_path: Path) -> None:
    book = LabelBook(tmp_path / "labels.json")
    book.add(parse_labels('{"type":"output","ref":"aa:0","label":"rent"}').records)
    book.add(parse_labels('{"type":"output","ref":"AA:0","spendable":false}').records)
    assert [dict(record) for record in book.records] == [
        {"type": "output", "ref": "AA:0", "label": "rent", "spendable": False}
    ]


def test_sets_and_removes_a_transaction_label(tmp_path: Path) -> None:
    book = LabelBook(tmp_path / "labels.json")
    book.set_transaction_label(TRANSACTION, " rent for May ")
    assert LabelBook(tmp_path / "labels.json").get_transaction_label(TRANSACTION) == "rent for May"
    book.set_transaction_label(TRANSACTION, "")
    assert book.get_transaction_label(TRANSACTION) == ""
    assert book.records == ()
    with pytest.raises(InvalidInput, match="at most 255"):
        book.set_transaction_label(TRANSACTION, "x" * 256)


def test_reports_unreadable_labels_without_losing_other_data(tmp_path: Path) -> None:
    (tmp_path / "labels.json").write_text("{")
    notices: list[str] = []
    assert LabelBook(tmp_path / "labels.json", notices.append).records == ()
    assert "the labels cannot be read" in notices[0]


@given(
    st.lists(st.tuples(st.sampled_from(["tx", "addr", "thing"]), st.text(min_size=1, max_size=9), st.text(max_size=20)))
)
def test_labels_round_trip(rows: list[tuple[str, str, str]]) -> None:
    records = parse_labels(
        format_labels({"type": kind, "ref": ref, "label": label} for kind, ref, label in rows)
    ).records
    assert parse_labels(format_labels(records)).records == records


@given(st.text(max_size=200))
def test_arbitrary_text_is_parsed_or_rejected_with_a_message(text: str) -> None:
    assert all(str(problem).startswith("line ") for problem in parse_labels(text).problems)
