"""Labels in the exchange format of wallets (BIP-329): one JSON object per line.

Unknown types, addresses on other chains and additional fields are kept and exported unchanged.

``labels.json`` next to the wallet stores them, except for labels of addresses: those are account names or contacts
(``app.views.wallet.label_exchange``). Labels are not encrypted, although they can reveal who pays whom.

If two records label the same thing, the later one counts.
"""

import json
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, Final, NamedTuple

from tinydb.table import Document

from app.base.storage.database import FileKind, Notice, change_database, log_notice, read_entries
from chain.errors import ChainroomError, InvalidInput, describe_error
from chain.units import Hash

LABELS: Final = FileKind("labels", format=1, begins_anew=True)
LABELS_FILE: Final = "labels.json"
LABEL_LIMIT: Final = 255
"""Maximum characters per label. Source: BIP-329, importing."""
MAX_LABELS: Final = 20_000
LIMIT_BYTES: Final = 16 * 1024 * 1024
"""Maximum size of an import."""
_TABLE: Final = "labels"
_TRANSACTION: Final = re.compile("[0-9a-fA-F]{64}")
_LONGEST_REF: Final = 512

Record = Mapping[str, Any]
"""One line: ``type``, ``ref``, usually ``label``, and any other fields."""


class LabelProblem(NamedTuple):
    """Something in an import that was left out or changed."""

    where: str
    """Such as ``line 3``."""
    reason: str

    def __str__(self) -> str:
        return f"{self.where}: {self.reason}"


class ParsedLabels(NamedTuple):
    """The result of parsing labels."""

    records: tuple[Record, ...]
    problems: tuple[LabelProblem, ...]
    """Errors by line. The other lines are still valid."""


def parse_labels(text: str) -> ParsedLabels:
    """Parse a BIP-329 text into records and errors by line. Raises InvalidInput if the text is too long."""
    if len(text) > LIMIT_BYTES:
        raise InvalidInput("length of the labels", len(text), f"at most {LIMIT_BYTES:,} characters")
    records: dict[tuple[str, str, str], Record] = {}
    problems: list[LabelProblem] = []
    for number, line in enumerate(text.removeprefix("\ufeff").split("\n"), 1):
        if not line.strip():
            continue
        try:
            record = _parse_line(line)
        except InvalidInput as error:
            problems.append(LabelProblem(f"line {number}", describe_error(error)))
            continue
        if len(str(record.get("label", ""))) > LABEL_LIMIT:
            problems.append(LabelProblem(f"line {number}", f"the label was cut to {LABEL_LIMIT} characters"))
            record = {**record, "label": record["label"][:LABEL_LIMIT]}
        key = get_key(record)
        earlier = records.get(key, {})
        if earlier.get("label") and record.get("label", earlier["label"]) != earlier["label"]:
            reason = f"it replaces the label '{earlier['label']}' from an earlier line"
            problems.append(LabelProblem(f"line {number}", reason))
        records[key] = {**earlier, **record}
    if len(records) > MAX_LABELS:
        raise InvalidInput("number of labels", len(records), f"at most {MAX_LABELS:,}")
    return ParsedLabels(tuple(records.values()), tuple(problems))


def _parse_line(line: str) -> Record:
    try:
        record = json.loads(line, parse_constant=int)  # refuses NaN, which isn't JSON
    except ValueError, RecursionError:
        record = None
    if not isinstance(record, dict):  # not quoted: it could be a password file
        sentence = "Each line must be one JSON object."
        raise InvalidInput("label", "another text", "one JSON object per line", sentence=sentence)
    for name in ("type", "ref"):
        if not isinstance(record.get(name), str) or not 0 < len(record[name]) <= _LONGEST_REF:
            raise InvalidInput(name, record.get(name), f"a string of 1 to {_LONGEST_REF} characters")
    if not isinstance(record.get("label", ""), str):
        raise InvalidInput("label", record["label"], "a string")
    if not isinstance(record.get("spendable", True), bool):
        raise InvalidInput("spendable", record["spendable"], "true or false, without quotation marks", is_key=True)
    return record


def format_labels(records: Iterable[Record]) -> str:
    """Return records as text, one per line, with control characters escaped for terminals."""
    lines = (json.dumps(record, ensure_ascii=False) for record in records)
    return "".join(_escape_unprintable(line) + "\n" for line in lines)


def _escape_unprintable(text: str) -> str:
    return "".join(char if char.isprintable() else json.dumps(char)[1:-1] for char in text)


def get_key(record: Record) -> tuple[str, str, str]:
    """Return what identifies the labelled thing. Hexadecimal and bech32 references are case-insensitive."""
    ref = str(record.get("ref", ""))
    origin = str(record.get("origin", ""))
    is_case_free = record.get("type") in ("tx", "pubkey", "input", "output") or ref.isupper()
    return str(record.get("type", "")), ref.lower() if is_case_free else ref, origin


class LabelBook:
    """Labels of transactions, and records that are only kept for export."""

    def __init__(self, path: Path, on_notice: Notice = log_notice) -> None:
        self._path = path
        self._on_notice = on_notice
        self.records: tuple[Record, ...] = ()
        self.transactions: Mapping[Hash, str] = {}
        """The user's labels, by transaction id."""
        self.reload()

    def reload(self) -> None:
        """Reload the file. Reports labels that cannot be read, and continues without them."""

        def read(document: Document) -> Record:
            return parse_labels(format_labels([document["record"]])).records[0]

        self.records = tuple(
            read_entries(self._path, kind=LABELS, table=_TABLE, what="labels", read=read, on_notice=self._on_notice)
        )
        self.transactions = {
            Hash(bytes.fromhex(record["ref"])): str(record["label"])
            for record in self.records
            if record["type"] == "tx" and record.get("label") and _TRANSACTION.fullmatch(record["ref"])
        }

    def get_transaction_label(self, transaction: bytes) -> str:
        """Return a transaction's label, or an empty string."""
        return self.transactions.get(Hash(transaction), "")

    def set_transaction_label(self, transaction: bytes, label: str) -> None:
        """Label a transaction; an empty label removes it. Raises InvalidInput, StorageError."""
        if len(label) > LABEL_LIMIT:
            raise InvalidInput(
                "label", label, f"at most {LABEL_LIMIT} characters", phrase=f"at most {LABEL_LIMIT} characters long"
            )
        self.add([{"type": "tx", "ref": transaction.hex(), "label": label.strip()}])

    def pass_on(self, transaction: bytes, successor: bytes) -> None:
        """Give a transaction's label to the one that takes its place. A failure is reported, and stops no payment."""
        label = self.get_transaction_label(transaction)
        if label and not self.get_transaction_label(successor):
            try:
                self.set_transaction_label(successor, label)
            except ChainroomError as error:
                self._on_notice(f"The label could not be moved to the new payment: {describe_error(error)}")

    def add(self, records: Iterable[Record]) -> None:
        """Merge records into those stored, field by field. Raises InvalidInput, StorageError."""
        with change_database(self._path, LABELS, on_notice=self._on_notice) as database:
            table = database.table(_TABLE)
            known = {get_key(row["record"]): row["record"] for row in table if isinstance(row.get("record"), dict)}
            for record in records:
                key = get_key(record)
                known[key] = {**known.get(key, {}), **record}
                if known[key].get("label") == "" and set(known[key]) <= {"type", "ref", "label"}:
                    del known[key]
            if len(known) > MAX_LABELS:
                raise InvalidInput("number of labels", len(known), f"at most {MAX_LABELS:,}")
            table.truncate()
            table.insert_multiple({"record": dict(record)} for record in known.values())
        self.reload()
