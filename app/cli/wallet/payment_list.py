"""Read the file of ``wallet send --many``, and ask about what is uncertain."""

from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import click

from app.base.storage.errors import StorageError
from app.base.storage.list_encoding import decode_list
from app.base.storage.list_table import check_is_plain
from app.base.storage.texts import read_data, to_plain_lines
from app.cli.base import USE_ENCODING, note
from app.cli.list_questions import ask_choice, ask_encoding, can_ask
from app.cli.wallet import LIMIT_BYTES
from app.cli.wallet.saved_run import find_holder, find_payee
from app.views.wallet.batch_payments import ParsedPayments, parse_payments
from app.views.wallet.column_question import Answer, ColumnQuestion
from app.views.wallet.payments import Payments
from chain.ledger.actions import Transfer


def read_payment_list(
    path: Path, encoding: str, columns: Sequence[str], open_run: Callable[[], Payments]
) -> tuple[Transfer, ...]:
    """Return the payments in a file. Raises ClickException, MissingFile, StorageError."""
    data, name = read_data(path, LIMIT_BYTES)
    try:
        source = decode_list(data, name, encoding, USE_ENCODING)
    except StorageError:
        check_is_plain(data, name)
        raise
    payments = open_run()  # not at the first name, or a failure to open it would pass for a fault of that line
    find_address = partial(find_payee, payments.wallets, open_run)
    find_plain = partial(find_holder, payments.wallets, open_run)
    answers: list[Answer] = [*columns]
    while True:
        text = to_plain_lines(source.text)
        reading = parse_payments(text, find_address, payments.world.setup.ledger, find_plain, answers)
        if reading.problems:
            check_is_plain(data, name)
        if words := source.list_uncertain(reading.words):
            source = decode_list(data, name, ask_encoding(source, name, words))
        elif reading.question and can_ask():
            answers.append(_ask_column(reading.question, name))
        else:
            break
    if source.is_legacy and source.is_guess:
        note(f"{source.describe(name)}.")
    _report(reading, path)
    return reading.payments


def _ask_column(question: ColumnQuestion, file_name: str) -> int:
    choices = {str(column.position + 1): f"{column.name}: {column.first_values}" for column in question.choices}
    return int(ask_choice(f"In {file_name}, {question}", question.title, choices)) - 1


def _report(reading: ParsedPayments, path: Path) -> None:
    """Print the notes. Raises ClickException unless the list can be paid."""
    for text in (*reading.notes, *reading.problems[1:]):
        note(text)
    if reading.question:
        choices = reading.question.choices
        ways = " or ".join(
            f"--column {column.position + 1} for {column.name} ({column.first_values})" for column in choices
        )
        raise click.ClickException(f"{path}: {reading.problems[0]} Nothing was paid. Add {ways}.")
    if reading.is_ambiguous:
        raise click.ClickException(f"{path}: {reading.problems[0]}")
    if reading.problems or not reading.payments:
        problem = reading.problems[0] if reading.problems else "it has no payments"
        raise click.ClickException(
            f"{path}: {problem}{'' if problem[-1] in '.?' else '.'} Write lines such as: Omar, 2.5, lunch"
        )
