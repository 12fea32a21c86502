"""Lists the texts that can enter a digest or a grade. As a program, it adds new ones to frozen_texts.json."""

import ast
import json
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from pathlib import Path

import msgspec

import chain
import chainroom
from app.course.editions.answers import find_answer
from app.course.playgrounds.playground import PLAYGROUNDS
from app.views.explorer.tampering import build_cost, open_copy
from chain.errors import InputRefused, InvalidInput, NodeRefused, RuleBroken, format_value
from chain.ledger.parameters import NINE_DECIMALS
from chain.simulation import commands as c
from chain.simulation.fault_base import Fault
from chain.simulation.fault_kinds import FAULTS
from chain.simulation.faults import check_fault
from chain.units import format_time
from tests.released.source_texts import VALUE, Source, concatenate, find_argument, get_called

RECORD = Path(__file__).with_suffix(".json")
INPUT_CHECKS = ("find_target", "check_spans", "read_artifact", "decode_rlp", "read_field")
"""The functions whose errors become the text of a refusal."""
INVALID_COMMANDS = (
    c.Stop(where="middle"),
    c.Stop(where="n99"),
    c.Stop(where="n" * 100_000),
    c.Stop(where="n01", duration="10"),
    c.Stop(where="n01", duration="0s"),
    c.PublishContract(0, b""),
    c.PublishContract(0, b"{1: 2}"),
    c.PublishContract(0, b'{"abi": '),
    c.PublishContract(0, b'{"abi" []}'),
    c.PublishContract(0, b'{"abi": [],}'),
    c.PublishContract(0, b'{"abi": [] []}'),
    c.PublishContract(0, b'{"abi": "\\x"}'),
    c.PublishContract(0, b'{"abi": 01}'),
    c.PublishContract(0, b"{} {}"),
    c.PublishContract(0, b"contract"),
    c.PublishContract(0, b"[]"),
    c.PublishContract(0, b"{}"),
    c.PublishContract(0, b'{"abi": [], "bytecode": "0x"}'),
    c.PublishContract(0, b'{"abi": [], "bytecode": "0xzz"}'),
)


@cache
def read_source() -> Source:
    folders = "chain", "app/run/protocols", "app/course/playgrounds"
    return Source(Path(chain.__file__).parents[1], *folders)


@cache
def build_run() -> chainroom.Simulation:
    run = chainroom.build(chainroom.read_scenario("classroom"), seed=1, rules_version=8)
    run.run_until("2m")
    return run


def read_arguments(calls: Iterable[ast.Call], *names: str, first: int = 0) -> Iterator[str]:
    """Yield the texts of some consecutive arguments of each call."""
    source = read_source()
    for call in calls:
        for position, name in enumerate(names, first):
            yield from source.read(find_argument(call, position, name))


def iter_kinds(kind: type) -> Iterator[type]:
    yield kind
    for subclass in kind.__subclasses__():
        yield from iter_kinds(subclass)


def iter_refusals() -> Iterator[str]:
    for kind in iter_kinds(RuleBroken):
        yield from read_arguments(read_source().calls[kind.__name__], "rule", "message")
    yield str(NodeRefused("rule", "{} and {}", 1, 2))
    yield str(NodeRefused("rule", "{}", 1))


def iter_records() -> Iterator[str]:
    calls = read_source().calls
    yield from read_arguments(calls["record"] + calls["record_broken_rule"], "kind")
    yield from read_arguments(calls["record"], "detail", first=3)
    yield from read_arguments(calls["Record"], "detail", first=4)


def iter_input_errors() -> Iterator[str]:
    for call in read_source().list_reachable_calls(*INPUT_CHECKS):
        if get_called(call) in ("InvalidInput", "InvalidEncoding"):
            yield from read_arguments([call], "thing")
            yield from read_arguments([call], "allowed", first=2)
            if isinstance(ends := find_argument(call, -1, "between"), ast.Tuple):
                least, most = (str(end.value) if isinstance(end, ast.Constant) else VALUE for end in ends.elts)
                yield InvalidInput("", "", between=(least, most)).allowed
            if not isinstance(find_argument(call, 1, "value"), ast.Name):  # a variable holds the user's input
                yield from read_arguments([call], "value", first=1)
        elif get_called(call) == "ValueError":
            yield from read_arguments([call], "message")


def iter_invalid_faults() -> Iterator[Fault]:
    """Yield faults with a value of the wrong type, or with a number beyond a limit."""
    yield c.Stop(where=1)
    yield c.Partition(groups=1)
    for kind in FAULTS.values():
        for field in msgspec.structs.fields(kind):
            if isinstance(field.default, int):
                yield from (kind(**{field.name: value}) for value in (-1, 10**30))


def iter_refused_commands() -> Iterator[str]:
    """Yield what only running shows: the words of msgspec and chain/schema.py, and how values are written."""
    run = build_run()
    for command in INVALID_COMMANDS:
        try:
            run.submit(command)
        except InputRefused as error:
            yield f"{error.rule}: {error.recorded}"
    for fault in iter_invalid_faults():
        try:
            check_fault(fault)
        except InvalidInput as error:
            yield str(error)
    yield from map(format_value, ("a\nb", "a" * 81, b"a", [1, "a"]))
    yield from map(format_time, (0, 1_500_000, 3_723_000_000, 90_000_000_000))
    yield from map(NINE_DECIMALS.format, (0, 1, 1_234_500_000_000))


def iter_events() -> Iterator[str]:
    for kind in ("ProtocolEvent", "MemberEvent"):
        yield from read_arguments(read_source().calls[kind], "text", first=2)


def iter_answers() -> Iterator[str]:
    """Yield the label and the first word of each line that the goal ``answer`` can ask for."""
    source = read_source()
    for call in source.calls["OutputLine"]:
        words = {text.partition(" ")[0] for text in source.read(find_argument(call, 1, "text"))}
        labels = source.read(find_argument(call, 0, "label")) - {""}
        yield from concatenate([labels, {": "}, words])
    run = build_run()
    for playground in PLAYGROUNDS:
        yield from (f"{playground.key}, box {box.key}" for box in playground.boxes)
    copy = open_copy(run.world, 0, run.world.get_canonical(run.now_us), run.now_us)
    copy.edit("time_us", "1")
    for line in build_cost(copy, 0, run.now_us):
        answer = find_answer(run.world, 0, run.now_us, "tamper", {"height": "-1"}, line=line.label)
        yield f"tamper, {line.label}: {answer}"


DIGESTS: dict[str, Callable[[], Iterator[str]]] = {
    "refusals": iter_refusals,
    "records": iter_records,
    "errors of faults and contracts": iter_input_errors,
    "refused commands": iter_refused_commands,
}
GRADES: dict[str, Callable[[], Iterator[str]]] = {"protocol events": iter_events, "answers": iter_answers}


def find_texts(group: str) -> set[str]:
    return set((DIGESTS | GRADES)[group]()) - {VALUE, ""}


def read_record() -> dict[str, list[str]]:
    return json.loads(RECORD.read_text(encoding="utf-8"))


def record_new_texts() -> None:
    """Add to the record. Nothing is ever removed, so that recording can't hide a rewording."""
    recorded = read_record()
    texts = {group: sorted(find_texts(group).union(recorded.get(group, ()))) for group in DIGESTS | GRADES}
    RECORD.write_text(json.dumps(texts, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    record_new_texts()
