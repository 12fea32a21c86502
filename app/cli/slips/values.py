"""What each option and argument takes: an example, and how to correct a value that is nearly right."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple, get_args, get_origin

import click

from app.cli.base import PROTOCOL_KEY
from app.cli.completion import list_files
from app.cli.scenario_options import SHORT_FOR
from app.cli.slips.nearest import find_nearest
from app.cli.slips.typed import name_parameter
from chain.errors import ChainroomError, InvalidInput
from chain.units import Span, parse_span

Correct = Callable[[str], list[str]]
"""Returns what may have been meant; nothing if the text is right, or far from anything that is."""
_UNITS: Final = {
    "ms": "milli[a-z]*|msecs?",
    "s": "sec[a-z]*",
    "m": "min[a-z]*",
    "h": "hours?|hrs?",
    "d": "days?",
    "w": "weeks?",
}


class Kind(NamedTuple):
    """A kind of value."""

    example: str
    correct: Correct = lambda _: []
    advice: str = ""
    """What to give if the value is missing, where the example doesn't make that clear."""


# Names -----------------------------------------------------------------------------------------------------------


def list_stored(kind: str) -> Iterable[str]:
    """Return the names of all of a ``scenario``, ``save`` or ``lesson``."""
    with suppress(ChainroomError, OSError):  # the first error is the one to report
        return [path.stem for path in list_files(click.get_current_context(), kind)]
    return []


def list_protocols() -> Iterable[str]:
    """Return the names of the protocols."""
    from chain.consensus.registry import PROTOCOLS

    return PROTOCOLS


def _list_metrics() -> Iterable[str]:
    from chain.analytics.analysis import find_metrics

    return find_metrics()


def list_attacks() -> Iterable[str]:
    """Return the names that ``lab attack run`` takes."""
    from app.run.attacks import NETWORK_ATTACKS

    return [attack.name for attack in NETWORK_ATTACKS]


def _list_strategies() -> Iterable[str]:
    from chain.lab.mining_strategies import STRATEGIES

    return STRATEGIES


def _list_presets() -> Iterable[str]:
    from chain.wallet.derivation import PRESETS

    return PRESETS


def _list_examples() -> Iterable[str]:
    from app.views.explorer.inspector.examples import EXAMPLES, GENESIS

    return [GENESIS, *EXAMPLES]


def _list_fault_words() -> Iterable[str]:
    from chain.network.placement import BRIDGE, HALVES, SLUGS
    from chain.simulation.commands import FAULTS

    return [*FAULTS, *SLUGS, *HALVES, BRIDGE, "for"]


# Corrections -----------------------------------------------------------------------------------------------------


def _correct_name(text: str, names: Iterable[str]) -> list[str]:
    names = list(names)
    return [] if text in names else find_nearest(text, names)


def _one_of(list_known: Callable[[], Iterable[str]]) -> Correct:
    return lambda text: _correct_name(text, list_known())


def _stored(kinds: str) -> Correct:
    return _one_of(lambda: [name for kind in kinds.split() for name in list_stored(kind)])


def _several(correct: Correct, separator: str = ",") -> Correct:
    """Return a correction for a list of values."""

    def correct_each(text: str) -> list[str]:
        parts = [part.strip() for part in text.split(separator)]
        corrected = [(correct(part) or [part])[0] for part in parts]
        return [] if corrected == parts else [separator.join(corrected)]

    return correct_each


def is_span(text: str) -> bool:
    """Return whether a text is a span of time."""
    with suppress(InvalidInput):
        return parse_span(text) >= 0
    return False


def _correct_span(text: str) -> list[str]:
    """Add the missing unit, or shorten one that was spelt out."""
    if is_span(text):
        return []
    short = text.strip().lower().replace(",", ".")
    for unit, words in _UNITS.items():
        short = re.sub(rf"(?<=\d)\s*({words}|{unit})(?![a-z])", unit, short)
    candidates = [f"{short}s", f"{short}m"] if short[-1:].isdecimal() else [short]
    return [candidate for candidate in candidates if is_span(candidate)]


def _correct_fault(text: str) -> list[str]:
    """Add the missing time, and correct the words and the spans."""
    from chain.simulation.commands import FAULTS

    timed = text.strip() if text.strip()[:1].isdecimal() else f"1m {text.strip()}"
    at, _, rest = timed.partition(" ")
    words, separator, duration = rest.partition(" for ")
    known = list(_list_fault_words())
    correct_words = _several(lambda word: [] if re.search(r"\d", word) else _correct_name(word.lower(), known), " ")
    at = [at, *_correct_span(at)][-1]
    words = [words, *correct_words(words)][-1]
    duration = [duration, *_correct_span(duration)][-1]
    corrected = f"{at} {words}{separator}{duration}".strip()
    is_fault = is_span(at) and words.partition(" ")[0] in FAULTS
    return [corrected] if is_fault and corrected != text.strip() else []


def _correct_lesson(text: str) -> list[str]:
    """Find a lesson by a similar name, or by its number in ``lesson list``."""
    from app.course.catalogue import list_headings
    from app.course.sets import list_groups

    if text.isdecimal():
        return [lesson.name for lesson in list_headings() if str(lesson.number) == text]
    return _correct_name(text, [*list_stored("lesson"), *list_groups()])


def correct_file(text: str) -> list[str]:
    """Return the files beside a missing one whose names are similar. Suffixes don't count, since many are the same."""
    path = Path(text)
    with suppress(OSError, ValueError):
        others = [] if path.exists() else sorted(path.parent.iterdir())
        stems = find_nearest(path.stem, (other.stem for other in others))
        near = [other for stem in stems for other in others if other.stem == stem]
        alike = [other for other in near if other.suffix == path.suffix]
        return list(map(str, alike or near))
    return []


def _correct_number(text: str, kind: "click.ParamType[Any]") -> list[str]:
    """Read commas for thousands or decimals, percentages, and names of nodes."""
    candidates = [text.replace(",", "."), re.sub(r"^n0*(?=\d)", "", text)]
    if re.fullmatch(r"[1-9]\d{0,2}([,. ]\d{3})+", text):
        candidates.insert(0, re.sub(r"\D", "", text))
    if re.fullmatch(r"\d+(\.\d+)? ?%", text):
        candidates.append(f"{float(text[:-1]) / 100:g}")
    for candidate in candidates:
        if candidate != text and is_accepted(candidate, kind):
            return [candidate]
    return []


def is_accepted(text: str, kind: "click.ParamType[Any]") -> bool:
    """Return whether click can convert a text."""
    with suppress(click.BadParameter):
        kind.convert(text, None, None)
        return True
    return False


# Settings --------------------------------------------------------------------------------------------------------


def _iter_fields(struct: type, prefix: str = "") -> Iterator[tuple[str, Any]]:
    import msgspec

    for field in msgspec.structs.fields(struct):
        if isinstance(field.default, msgspec.Struct):
            yield from _iter_fields(type(field.default), f"{prefix}{field.encode_name}.")
        else:
            yield prefix + field.encode_name, field


def _get_fields() -> dict[str, Any]:
    """Return the field of each key that ``--set`` can reach."""
    from chain.consensus.registry import PROTOCOLS
    from chain.scenario import Scenario

    fields = dict(_iter_fields(Scenario))
    for protocol in PROTOCOLS.values():
        fields.update(_iter_fields(protocol.parameters, "consensus."))
    del fields["consensus"]
    return fields


def _get_correction(key: str, field: Any) -> Correct:
    if key == PROTOCOL_KEY:
        return _one_of(list_protocols)
    if get_origin(field.type) is Literal:
        return _one_of(lambda: map(str, get_args(field.type)))
    return _correct_span if field.type is Span else lambda _: []


def _find_keys(typed: str, keys: Collection[str]) -> list[str]:
    """Return the key itself or the nearest ones. Only last parts are compared, since keys share their tables."""
    if typed in keys:
        return [typed]
    if any(key.startswith(f"{typed}.") for key in keys):  # a table, whose error lists its keys
        return []
    table, _, last = typed.rpartition(".")
    near = find_nearest(last, keys)
    siblings = [key for key in keys if key.rpartition(".")[0] == table]
    is_misplaced = any(key.rpartition(".")[2] == last and "." in key for key in near)
    if table and not is_misplaced:
        return find_nearest(last, siblings) or near
    return [key for key in near if key in siblings] or near


def _correct_setting(text: str, *, has_several: bool = False) -> list[str]:
    key, _, value = (part.strip() for part in text.partition("="))
    if not value or value.startswith("{") or key.startswith("public."):  # tables have keys of their own
        return []
    fields = _get_fields()
    corrected = []
    for meant in [SHORT_FOR[key]] if key in SHORT_FOR else _find_keys(key, fields):
        correct = _get_correction(meant, fields[meant])
        values = _several(correct)(value) if has_several else correct(value)
        corrected += [f"{meant}={other}" for other in values or [value] if (meant, other) != (key, value)]
    return corrected


def is_key(text: str) -> bool:
    """Return whether a text is a key of scenarios, or the last part of one."""
    return any(text in (key, key.rpartition(".")[2]) for key in (*_get_fields(), *SHORT_FOR))


def find_usual_setting(text: str) -> str:
    """Return a setting with the default of its key, or an empty string if that would be no help."""
    key = text.partition("=")[0].strip()
    default = getattr(_get_fields().get(key), "default", "")
    value = str(default).lower() if isinstance(default, int | float | str) else ""
    return f"{key}={value}" if value else ""


# Kinds -----------------------------------------------------------------------------------------------------------

_SOURCE: Final = Kind("classroom", _stored("scenario save"))
_SAVE: Final = Kind("a-fork", _stored("save"), "Give the name of a saved run, as shown by 'chainroom saves list'.")
_SCENARIO: Final = Kind("classroom", _stored("scenario"))
_LESSON: Final = Kind("forks", _correct_lesson)
_PROTOCOL: Final = Kind("raft", _one_of(list_protocols))
_METRIC: Final = Kind("fees", _one_of(_list_metrics))
_ACCOUNT: Final = Kind("Main")
_ADDRESS: Final = Kind("cr1qrwk93y3tz7xp226ly2hxpzmhk60jr0rznpx8v8")
KINDS: Final = {
    # By the placeholder in the help
    "SCENARIO": _SCENARIO,
    "SAVE": _SAVE,
    "SCENARIO|SAVE": _SOURCE,
    "SCENARIO|SAVE|MOMENT": _SOURCE,
    "NAMES": Kind("forks", _several(_LESSON.correct)),
    "SPAN": Kind("30m", _correct_span),
    "WHEN": Kind("in 10m"),
    "A,B,C": Kind("proof-of-work,raft", _several(_PROTOCOL.correct)),
    "A.B=VALUE": Kind("consensus.interval=5s", _correct_setting),
    "A.B=1,2,4": Kind("network.degree=2,3,4", lambda text: _correct_setting(text, has_several=True)),
    "FILE_OR_HEX": Kind("block.hex"),
    "HASH": Kind("ab" * 32),
    "URL": Kind("https://example.org/chainroom"),
    "PHRASE": Kind("test test test test test test test test test test test junk"),
    "KEY": _ACCOUNT,
    "ACCOUNT": _ACCOUNT,
    "LABEL": Kind("Savings"),
    "TO": _ADDRESS,
    "AMOUNT": Kind("2.5"),
    "MESSAGE": Kind("It was me"),
    "CODE": Kind("K7MP2X"),
    # By the option
    "--consensus": _PROTOCOL,
    "--protocol": Kind("./mine.py"),
    "--nodes": Kind("20"),
    "--node": Kind("3"),
    "--seed": Kind("7"),
    "--fault": Kind("5m partition europe for 2m", _correct_fault),
    "--scenario": _SCENARIO,
    "--save": Kind("my-run"),
    "--metric": _METRIC,
    "--signal": _METRIC,
    "--weights": Kind("weights.toml"),
    "--strategy": Kind("optimal", _one_of(_list_strategies)),
    "--gamma": Kind("0.5"),
    "--attempts": Kind("20000"),
    "--blocks": Kind("500000"),
    "--chaos": Kind("100"),
    "--dask": Kind("tcp://127.0.0.1:8786"),
    "--student": Kind("Ana Ruiz"),
    "--code": Kind("k7m2qx"),
    "--match": Kind("Anna=1001"),
    "--encoding": Kind("windows-1250"),
    "--column": Kind("Homework 1"),
    "--points": Kind("100"),
    "--allow-host": Kind("laptop.local"),
    "--proxy": Kind("10.0.0.0/24"),
    "--resume": Kind("Tuesday"),
    "--derivation-path": Kind("m/44'/60'/0'/0/"),
    "--block-time": Kind("2"),
    "--chain-id": Kind("31337"),
    "--gas-limit": Kind("30000000"),
    "--code-size-limit": Kind("49152"),
    "--timestamp": Kind("1700000000"),
    "--name": Kind("Ana"),
    "--wallet": Kind("Savings"),
    "--choose": Kind("Savings"),
    "--rename": Kind("Savings"),
    "--delete": Kind("Savings"),
    "--label": Kind("Ana"),
    "--memo": Kind("Rent"),
    "--search": Kind("rent"),
    "--amount": Kind("2.5"),
    "--path": Kind("m/44'/1'/5'/0'"),
    "--watch": _ADDRESS,
    # By the command, where the same name means something else
    "join ADDRESS": Kind("192.168.1.20:8000"),
    "serve --address": Kind("127.0.0.1"),
    "analyse --address": _ACCOUNT,
    "check --protocol": _PROTOCOL,
    "check --only": Kind("stale"),
    "restore --preset": Kind("ethereum", _one_of(_list_presets)),
    "futures --at": Kind("1m", _correct_span),
    "inspect FILE_OR_HEX": Kind("genesis", _one_of(_list_examples)),
    "run NAME": Kind("eclipse", _one_of(list_attacks)),
    "check FILE": _LESSON,
    "export NAME": _SAVE,
    "delete NAME": _SAVE,
}
"""Other options have their default as an example, or one from their type."""
FILES: Final = {
    "--saves": "./runs",
    "--csv": "table.csv",
    "--class": "class.csv",
    "--marks": "marks.csv",
    "--many": "payments.csv",
    "--svg": "plot.svg",
    "--out": "package.zip",
    "--starter": "mine.py",
    "--certificate": "certificate.pem",
    "--key": "key.pem",
    "--password-file": "password.txt",
    "--passphrase-file": "passphrase.txt",
    "--words-file": "words.txt",
}
"""Examples of paths that are not JSON files."""


def get_kind(command: click.Command, parameter: click.Parameter) -> Kind:
    """Return what a parameter takes."""
    name = name_parameter(parameter)
    kind: Any = parameter.type
    if isinstance(kind, click.Choice):
        choices: Sequence[str] = kind.choices
        return Kind(choices[0], _one_of(lambda: choices))
    known = [KINDS[key] for key in (f"{command.name} {name}", parameter.metavar, name) if key in KINDS]
    default = parameter.default[0] if isinstance(parameter.default, list | tuple) else parameter.default
    example = str(default) if isinstance(default, str | int | float) else ""
    if describe_number(kind):
        example = known[0].example if known else example or "10"
        return Kind(example, lambda text: _correct_number(text, kind))
    if known:
        return known[0]
    if isinstance(kind, click.Path):
        return Kind(FILES.get(name, "file.json"), correct_file)
    return Kind(example)


def describe_number(kind: Any) -> str:
    """Return which numbers a type allows, or an empty string for other types."""
    if not isinstance(kind, click.types.IntParamType | click.types.FloatParamType):
        return ""
    words = "a whole number" if isinstance(kind, click.types.IntParamType) else "a number"
    least = getattr(kind, "min", None)
    most = getattr(kind, "max", None)
    if least is None:
        return words
    if getattr(kind, "min_open", False):
        return f"{words} above {least}, up to {most}"
    return f"{words} of at least {least}" if most is None else f"{words} from {least} to {most}"
