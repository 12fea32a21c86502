"""Command lines that can't be parsed: unknown commands and options; missing, surplus and mistyped values."""

import re
import shlex
from collections.abc import Iterator
from itertools import pairwise
from typing import Final

import click

from app.cli.slips.advice import explain_split_value, explain_thing, give_example, offer, refuse
from app.cli.slips.nearest import find_nearest, is_span
from app.cli.slips.settings import is_key
from app.cli.slips.typed import Given, TypedLine, name_parameter
from app.cli.slips.values import describe_number, get_kind, is_accepted, list_protocols, list_stored
from chain.errors import Mistake, WrongValue, format_value
from chain.wording import join_choices

GROUPS: Final = ("lesson", "saves", "scenario", "wallet", "lab")
"""The commands that have commands. Finding them would import all others."""
_NEW_NAME: Final = "save_as"
"""Examples need this option, since they continue an included run, which can't be replaced."""
_DASHES: Final = ("\N{EN DASH}", "\N{EM DASH}")


def explain_usage(error: click.UsageError, line: TypedLine) -> str:
    """Return the message for an invalid command line."""
    context = line.context if error.ctx is None else error.ctx
    return f"{_explain(error, context, line).rstrip('.')} (see '{context.command_path} --help')"


def _explain(error: click.UsageError, context: click.Context, line: TypedLine) -> str:
    match error:
        case click.NoSuchOption():
            return _explain_unknown_option(error.option_name, context, line)
        case click.BadOptionUsage() if option := _find_option(context, error.option_name):
            return _explain_count(option, context, line, "needs a value")
        case click.MissingParameter(param=click.Parameter() as parameter):
            advice = get_kind(context.command, parameter).advice
            lead = f"{name_parameter(parameter)} is missing. {advice}".rstrip()
            return f"{lead} Example: {_write_example(context)}"
        case click.BadParameter(param=click.Parameter() as parameter):
            return _explain_value(error, parameter, line)
    if line.rest and isinstance(line.context.command, click.Group):
        return explain_split_value(line, 1) or _explain_unknown_command(
            line.rest[0], line.context.command, line.context
        )
    return _explain_surplus(line) if line.rest else error.format_message()


# Commands --------------------------------------------------------------------------------------------------------


def _explain_unknown_command(word: str, group: click.Group, context: click.Context) -> str:
    names = group.list_commands(context)
    near = find_nearest(word, names)
    is_stored = any(word in list_stored(kind) for kind in ("scenario", "save", "lesson"))
    if (is_stored or not near) and (thing := explain_thing(word, context)):  # a mere typo needn't load the engine
        return f"There is no command {word!r}. {thing}"
    flags = [name for option in _list_options(context) if option.is_flag for name in option.opts]
    near = near or find_nearest(word, [*flags, *_iter_nested(group, context)])
    if near:
        return f"There is no command {word!r}. {offer(map(repr, near))}"
    return f"There is no such command. Choose {join_choices(names)}"  # the word may be a password


def _iter_nested(group: click.Group, context: click.Context) -> Iterator[str]:
    for name in group.list_commands(context):
        inner = group.get_command(context, name) if context.parent or name in GROUPS else None
        if isinstance(inner, click.Group):
            yield from (f"{name} {nested}" for nested in inner.list_commands(context))


def _write_example(context: click.Context) -> str:
    """Return a command with its arguments and required options."""
    required = [
        parameter
        for parameter in context.command.params
        if parameter.required or isinstance(parameter, click.Argument) or parameter.name == _NEW_NAME
    ]
    words = [context.command_path]
    for parameter in sorted(required, key=lambda parameter: isinstance(parameter, click.Option)):
        words += [name_parameter(parameter)] if isinstance(parameter, click.Option) else []
        words.append(shlex.quote(get_kind(context.command, parameter).example))
    return " ".join(words)


# Options ---------------------------------------------------------------------------------------------------------


def _list_options(context: click.Context) -> list[click.Option]:
    return [parameter for parameter in context.command.get_params(context) if isinstance(parameter, click.Option)]


def _list_arguments(context: click.Context) -> list[str]:
    return [name_parameter(parameter) for parameter in context.command.params if isinstance(parameter, click.Argument)]


def _find_option(context: click.Context, name: str) -> click.Option | None:
    return next((option for option in _list_options(context) if name in option.opts), None)


def _write_option(name: str, context: click.Context) -> str:
    """Return an option with an example of its value."""
    option = _find_option(context, name)
    if option is None or option.is_flag:
        return name
    return f"{name} {shlex.quote(get_kind(context.command, option).example)}"


def _explain_unknown_option(name: str, context: click.Context, line: TypedLine) -> str:
    bundles = (word for word in line.words if re.match(r"-\w", word) and name[1] in word)  # click reads -help as -h -e
    whole = next(bundles, name).partition("=")[0] if len(name) == 2 else name
    if name[1].isdecimal() and _list_arguments(context):
        return f"This command doesn't accept negative numbers. Example: {_write_example(context)}"
    names = [name for option in _list_options(context) for name in option.opts if name.startswith("--")]
    near = find_nearest(whole, names)
    fact = f"There is no option {format_value(whole if near else name)}"
    if owner := _find_owner(name, context):
        return f"{name} belongs before the command, as in: {owner.command_path} {_write_option(name, owner)} …"
    if any(name.lstrip("-").upper() in argument.split("|") for argument in _list_arguments(context)):
        return f"{fact}. Enter the value on its own. Example: {_write_example(context)}"
    if required := _find_required_use(whole, near, line):
        return f"{fact}. {offer([required])}"
    if near:
        example = _write_option(near[0], context)
        return f"{fact}. {offer(near)}" + (f" Example: {example}" if example != near[0] else "")
    if isinstance(context.command, click.Group):
        return f"{fact} here. Put a command's options after its name"
    return f"{fact}. The options are {', '.join(names)}"


def _find_required_use(unknown: str, near: list[str], line: TypedLine) -> str:
    """Return a missing, required option with the value of an unknown one, if that fits it and no ``near`` name does."""
    words = [part for word in line.words for part in (word.split("=", 1) if word.startswith("--") else [word])]
    value = next((word for before, word in pairwise(words) if before == unknown), "")
    command = line.context.command
    for option in _list_options(line.context):
        is_missing = option.required and not {*option.opts} & {*words, *near}
        if is_missing and (meant := get_kind(command, option).list_meant(value)):
            return f"{name_parameter(option)} {shlex.quote(meant[0])}"
    return ""


def _find_owner(name: str, context: click.Context) -> click.Context | None:
    """Return the group above a command that has an option for itself, and doesn't just pass it on."""
    group = context.parent
    while group is not None:
        option = _find_option(group, name)
        if option is not None and not (group.parent is None and option.expose_value):
            return group
        group = group.parent
    return None


def _explain_count(option: click.Option, context: click.Context, line: TypedLine, need: str) -> str:
    name = line.name_option(option)
    return f"{name} takes no value" if option.is_flag else f"{name} {need}. Example: {_write_option(name, context)}"


# Values ----------------------------------------------------------------------------------------------------------


def _explain_value(error: click.BadParameter, parameter: click.Parameter, line: TypedLine) -> str:
    values = [given for given in line.values if given.parameter is parameter]
    refused = [given for given in values if not is_accepted(given.typed, parameter.type)]
    given = [*refused, *values, Given(line.context, parameter, line.name_option(parameter), "")][0]
    label = given.option or name_parameter(parameter)
    allowed = describe_number(parameter.type)
    choices = tuple(getattr(parameter.type, "choices", ()))
    if refused and (allowed or choices):
        return refuse(given, label, WrongValue(label, "", given.typed, allowed)._replace(choices=choices))
    if refused:
        return refuse(given, label, Mistake(label, error.message))
    return f"{label}: {error.message.rstrip('.')}. {give_example(given)}".rstrip()


def _explain_surplus(line: TypedLine) -> str:
    """Guess where a word belongs that the command has no place for."""
    context = line.context
    word = line.rest[0]
    if word.startswith(_DASHES):
        return "An option begins with two hyphens. A word processor may have turned them into a dash"
    if advice := explain_split_value(line, len(line.rest)) or _explain_missing_name(word, line):
        return advice
    position = len(line.words) - 1 - line.words[::-1].index(word)
    flag, option = (_find_option(context, line.words[max(0, position - back)]) for back in (1, 2))
    if flag is not None and flag.is_flag:
        return f"There are too many arguments, and {_explain_count(flag, context, line, '')}"
    if option is not None and not option.is_flag:
        need = "takes one value"
        if get_kind(context.command, option).accepts is None:
            need += ". If it contains spaces, put it in quotes"
        if option.multiple:
            need += ". For several values, repeat the option"
        return _explain_count(option, context, line, need)
    if arguments := _list_arguments(context):
        advice = 'If a name contains spaces, put it in quotes, as in "Week 3"'
        return f"Too many arguments. This command takes {join_choices(arguments, 'and')}. {advice}"
    return "This command takes no arguments"


def _explain_missing_name(word: str, line: TypedLine) -> str:
    """Name the option that a word is a value for, or return an empty string."""
    key, equals, _ = word.partition("=")
    is_setting = equals and is_key(key)
    fits = {
        "--until": is_span(word),
        "--consensus": word in list_protocols(),
        "--vary": is_setting and "," in word,
        "--set": is_setting,
    }
    for name in (name for name in fits if fits[name]):
        option = _find_option(line.context, name)
        if option is None or (not option.multiple and any(given.parameter is option for given in line.values)):
            continue
        if values := get_kind(line.context.command, option).list_meant(word):
            return f"{word!r} needs an option name before it. Try {name} {shlex.quote(values[0])}"
    return ""
