"""What each option and argument takes: an example, and how to correct a value that is nearly right."""

import re
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from functools import partial
from os.path import isfile
from pathlib import Path
from typing import Any, Final, NamedTuple

import click

from app.cli.completion import list_files
from app.cli.slips.nearest import correct_name, correct_span, find_nearest, is_span
from app.cli.slips.settings import correct_setting, is_setting, is_variation
from app.cli.slips.typed import name_parameter
from chain.errors import ChainroomError, InvalidInput

Correct = Callable[[str], list[str]]
"""Returns what may have been meant; nothing if the text is right, or far from anything that is."""
Accepts = Callable[[str], bool]


class Kind(NamedTuple):
    """A kind of value."""

    example: str
    correct: Correct = lambda _: []
    advice: str = ""
    """What to give if the value is missing, where the example doesn't make that clear."""
    accepts: Accepts | None = None
    """Whether a value is certainly right. Free text has none, and only free text may simply lack its quotes."""
    is_own_name: bool = False
    """Whether it names something that only the user knows, so that the example can't replace a refused value."""

    def list_meant(self, text: str) -> list[str]:
        """Return the text if it is certainly right, or else the nearest values that are."""
        if self.accepts is None:
            return []
        return [text] if self.accepts(text) else [*filter(self.accepts, self.correct(text))]

    def split(self, text: str) -> list[str]:
        """Return the values in a text that holds several of them, or else nothing."""
        if self.list_meant(text.replace(" ", "-")) == [text.replace(" ", "-")]:  # such as "proof of work"
            return []
        for separator in (r"[\s,;]+", r"[\s;]+", "[,;]"):  # a setting may contain commas or spaces
            meant = [self.list_meant(part.strip()) for part in re.split(separator, text) if part.strip()]
            if len(meant) > 1 and all(meant):
                return [near[0] for near in meant]
        return []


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


def _list_lessons() -> Iterable[str]:
    from app.course.sets import list_groups

    return [*list_stored("lesson"), *list_groups()]


def _is_check(text: str) -> bool:
    from app.cli.chosen_checks import choose_checks

    with suppress(InvalidInput):
        return bool(choose_checks(False, (text,)))
    return False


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

    return [*SLUGS, *HALVES, BRIDGE, "for"]


# Corrections -----------------------------------------------------------------------------------------------------


def _one_of(list_known: Callable[[], Iterable[str]]) -> Correct:
    return lambda text: correct_name(text, list_known())


def _stored(kinds: str) -> Correct:
    return _one_of(lambda: [name for kind in kinds.split() for name in list_stored(kind)])


def _several(correct: Correct, separator: str = ",") -> Correct:
    """Return a correction for a list of values."""

    def correct_each(text: str) -> list[str]:
        parts = [part.strip() for part in text.split(separator)]
        corrected = [(correct(part) or [part])[0] for part in parts]
        return [] if corrected == parts else [separator.join(corrected)]

    return correct_each


def _correct_fault(text: str) -> list[str]:
    """Put the time first, or add it, and correct the words and the spans."""
    from app.run.faults.syntax import list_span_names
    from chain.simulation.commands import FAULTS

    timed = re.sub(r"^(\D.*) at (\d\S*)", r"\2 \1", text.strip())
    timed = timed if timed[:1].isdecimal() else f"1m {timed}"
    at, _, rest = timed.partition(" ")
    name, _, rest = rest.partition(" ")
    name = (correct_name(name.lower(), FAULTS) or [name])[0]
    if name.lower() not in FAULTS:
        return []
    words, separator, duration = f" {rest}".partition(" for ")
    span_names = list_span_names(FAULTS[name.lower()])
    for span_name in span_names:
        words = re.sub(rf"(\b{span_name}[ =]-?)(\d\S*)( [a-z]+\b)?", _correct_named_span, words)
    known = [*_list_fault_words(), *span_names]
    correct_words = _several(lambda word: [] if re.search(r"\d", word) else correct_name(word.lower(), known), " ")
    at = [at, *correct_span(at)][-1]
    words = [words, *correct_words(words)][-1]
    duration = [duration, *correct_span(duration)][-1]
    fault = f"{name}{words}{separator}{duration}".strip()
    corrected = f"{at} {fault}"
    return [corrected] if corrected != text.strip() and is_span(at) and _is_fault(fault) else []


def _correct_named_span(found: re.Match[str]) -> str:
    """Correct the span in ``by 20 seconds`` or ``by 20``. The word after the number may also be a place."""
    name, number, following = found.groups("")
    if with_unit := correct_span(number + following):
        return name + with_unit[0]
    return name + (correct_span(number) or [number])[0] + following


def _is_fault(text: str) -> bool:
    """Return whether a text is a fault in a network that is large enough."""
    from app.run.faults.syntax import parse_fault
    from chain.network.parameters import MAX_NODES, NetworkParameters
    from chain.network.placement import build_places, check_place

    with suppress(InvalidInput):
        check_place(build_places(NetworkParameters(nodes=MAX_NODES), 0), parse_fault(text).get_where() or "all")
        return True
    return False


def _correct_pair(text: str) -> list[str]:
    """Put a comma between two names."""
    names = re.findall(r"\w+", text)
    return [",".join(names)] if len(names) == 2 and ",".join(names) != text else []


def _correct_lesson(text: str) -> list[str]:
    """Find a lesson by a similar name, or by its number in ``lesson list``."""
    from app.course.catalogue import list_headings

    if text.isdecimal():
        return [lesson.name for lesson in list_headings() if str(lesson.number) == text]
    return correct_name(text, _list_lessons())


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


def _correct_number(text: str, kind: click.ParamType[Any]) -> list[str]:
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


def is_accepted(text: str, kind: click.ParamType[Any]) -> bool:
    """Return whether click can convert a text."""
    with suppress(click.BadParameter):
        kind.convert(text, None, None)
        return True
    return False


# Kinds -----------------------------------------------------------------------------------------------------------


def _name_from(example: str, list_known: Callable[[], Iterable[str]]) -> Kind:
    """Return the kind of a name from a fixed list."""
    return Kind(example, _one_of(list_known), accepts=lambda text: text in list_known())


def _span(example: str) -> Kind:
    return Kind(example, correct_span, accepts=is_span)


def _list_of(example: str, kind: Kind) -> Kind:
    """Return the kind of a list with commas."""

    def correct(text: str) -> list[str]:
        names = ",".join(kind.split(text)) or text
        return _several(kind.correct)(names) or ([] if names == text else [names])

    def accepts(text: str) -> bool:
        return all(kind.list_meant(name) == [name] for name in text.split(","))

    return Kind(example, correct, accepts=accepts)


_SOURCE: Final = Kind("classroom", _stored("scenario save"))
_SAVE: Final = Kind("a-fork", _stored("save"), "Give the name of a saved run, as shown by 'chainroom saves list'.")
_SCENARIO: Final = Kind("classroom", _stored("scenario"))
_LESSON: Final = Kind("forks", _correct_lesson, accepts=lambda text: text in _list_lessons())
_PROTOCOL: Final = Kind("raft", _one_of(list_protocols), accepts=lambda text: text in list_protocols() or isfile(text))
_METRIC: Final = _name_from("fees", _list_metrics)
_ACCOUNT: Final = Kind("Main")
_WALLET: Final = Kind("Savings", is_own_name=True)
_ADDRESS: Final = Kind("cr1qrwk93y3tz7xp226ly2hxpzmhk60jr0rznpx8v8")
KINDS: Final = {
    # By the placeholder in the help
    "SCENARIO": _SCENARIO,
    "SAVE": _SAVE,
    "SCENARIO|SAVE": _SOURCE,
    "SCENARIO|SAVE|MOMENT": _SOURCE,
    "NAMES": _LESSON,
    "SPAN": _span("30m"),
    "WHEN": Kind("in 10m"),
    "TIME": Kind("2030-06-28 14:00"),
    "A,B,C": _list_of("proof-of-work,raft", _PROTOCOL),
    "A.B=VALUE": Kind("consensus.interval=5s", correct_setting, accepts=is_setting),
    "A.B=1,2,4": Kind("network.degree=2,3,4", partial(correct_setting, has_several=True), accepts=is_variation),
    "X,Y": Kind("capacity_per_s,stale_rate", _correct_pair, accepts=lambda text: bool(re.fullmatch(r"\w+,\w+", text))),
    "FILE_OR_HEX": Kind("block.hex"),
    "HASH": Kind("ab" * 32),
    "URL": Kind("https://example.org/chainroom"),
    "PHRASE": Kind("test test test test test test test test test test test junk"),
    "KEY": _ACCOUNT,
    "ACCOUNT": _ACCOUNT,
    "LABEL": Kind("Savings"),
    "TO": _ADDRESS._replace(is_own_name=True),
    "AMOUNT": Kind("2.5"),
    "MESSAGE": Kind("It was me"),
    "CODE": Kind("K7MP2X"),
    # By the option
    "--consensus": _PROTOCOL,
    "--protocol": Kind("./mine.py"),
    "--nodes": Kind("20"),
    "--node": Kind("0"),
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
    "--wallet": _WALLET,
    "--choose": _WALLET,
    "--rename": Kind("Savings"),
    "--delete": _WALLET,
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
    "check --only": Kind("stale", accepts=_is_check),
    "grade --set": _list_of("forks", _LESSON),
    "send --column": Kind("Amount"),
    "run --since": _span("0s"),
    "replay --since": _span("0s"),
    "propose ACCOUNT": Kind("Savings"),
    "inspect --esplora": Kind("https://blockstream.info/api"),
    "restore --preset": Kind("ethereum", _one_of(_list_presets)),
    "futures --at": _span("1m"),
    "inspect FILE_OR_HEX": Kind("genesis", _one_of(_list_examples)),
    "run NAME": Kind("eclipse", _one_of(list_attacks)),
    "check FILE": _LESSON,
    "export NAME": _SAVE,
    "delete NAME": _SAVE._replace(example="my-run"),  # an included run can't be deleted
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
    "--to": "combined.json",
    "TARGET": "new.json",
    "--starter": "mine.py",
    "--certificate": "certificate.pem",
    "--key": "key.pem",
    "--password-file": "password.txt",
    "--passphrase-file": "passphrase.txt",
    "--words-file": "words.txt",
}
"""Examples of paths other than that of a JSON file to read."""


def get_kind(command: click.Command, parameter: click.Parameter) -> Kind:
    """Return what a parameter takes."""
    name = name_parameter(parameter)
    kind: Any = parameter.type
    if isinstance(kind, click.Choice):
        choices: Sequence[str] = kind.choices
        return _name_from(choices[0], lambda: choices)
    known = [KINDS[key] for key in (f"{command.name} {name}", parameter.metavar, name) if key in KINDS]
    default = parameter.default[0] if isinstance(parameter.default, list | tuple) else parameter.default
    example = str(default) if isinstance(default, str | int | float) else ""
    if describe_number(kind):
        example = known[0].example if known else example or "10"
        return Kind(example, partial(_correct_number, kind=kind), accepts=partial(is_accepted, kind=kind))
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
