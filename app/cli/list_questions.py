"""Questions about how to read a list. A terminal is asked; a script fails, and is told the option that answers."""

import sys
from collections.abc import Mapping, Sequence

import click

from app.base.storage.list_encoding import ListText
from app.cli.base import clean_text


def can_ask() -> bool:
    """Return whether somebody can see a question and answer it."""
    return sys.stdin.isatty() and sys.stderr.isatty()


def ask_choice(introduction: str, question: str, choices: Mapping[str, str], default: str | None = None) -> str:
    """Show each answer with its description, and return the one that is typed."""
    width = max(map(len, choices))
    click.echo(clean_text(introduction), err=True)
    for answer, description in choices.items():
        click.echo(clean_text(f"  {answer:{width}}  {description}"), err=True)
    answers = click.Choice(list(choices), case_sensitive=False)
    chosen: str = click.prompt(question, default, type=answers, show_choices=False, err=True)
    return chosen


def ask_encoding(source: ListText, file_name: str, words: Sequence[str]) -> str:
    """Return the encoding in which to read a file again. ``words`` come from ``source.list_uncertain``.

    In a script, raises ClickException.
    """
    doubt = source.describe_guess(file_name, words)
    if not can_ask():
        raise click.ClickException(
            f"{doubt} If that is right, add --encoding {source.encoding}. If not, name another encoding "
            "(--help has examples), or save the list as UTF-8."
        )
    choices = {str(number): choice for number, choice in enumerate(source.list_choices(words), 1)}
    labels = {number: f"{choice.title} ({choice.encoding})" for number, choice in choices.items()}
    width = max(map(len, labels.values()))
    descriptions = {number: f"{labels[number]:{width}}  {choice.examples}" for number, choice in choices.items()}
    guess = next(number for number, choice in choices.items() if choice.encoding == source.encoding)
    return choices[ask_choice(doubt, "Which one is right?", descriptions, guess)].encoding
