"""What contracts answer after the newest block. Contracts and accounts are named as in actions."""

from collections.abc import Sequence
from decimal import Decimal
from typing import Any, Final

from app.base.formatting import group_address
from app.course.probe import Probe
from app.run.actions.accounts import LEARNER
from app.run.actions.language import find_address, find_contract, parse_arguments
from app.run.address_holders import MARK, Holders
from app.run.contracts.calls import read_function
from chain.contracts.abi import Abi, Function, Parameter
from chain.contracts.abi_types import Array, Elementary, Tuple
from chain.errors import InvalidAddress, InvalidInput, InvalidTransaction
from chain.units import Address
from chain.wallet.address import decode_address, encode_address
from chain.wording import quote_value

NO_ANSWER: Final = -1
LENGTH: Final = "length"


def measure_read(probe: Probe, contract: str, function: str, *arguments: float | str) -> float | str:
    """Return what a [view function](lessons.md#contracts) answers; -1 if it reverts, or its contract isn't deployed."""
    name, *path = str(function).split(".")
    answer = read_view(probe, contract, name, *arguments)
    return NO_ANSWER if answer is None else _select(*answer, path, name)


def measure_name_of(probe: Probe, address: float | str) -> str:
    """Return whose an address is, for a sentence: `you`, `Ana`, `farm 2`, `nobody`, or else its short form."""
    if address == NO_ANSWER:
        return "nobody"
    try:
        return name_account(probe, decode_address(str(address).replace(" ", "")))
    except InvalidAddress:
        raise InvalidInput("address", address, "one that read or address has returned") from None


def measure_made_from(probe: Probe, batch: int, source: int) -> bool:
    """Return whether a batch of `supply_chain` contains another one, according to its records."""
    answer = read_view(probe, "supply_chain", "get_lineage", batch)
    return answer is not None and source in answer[1]


def name_account(probe: Probe, address: Address) -> str:
    """Return an account's name, the same in a class as alone."""
    if not any(address):
        return "nobody"
    if address == find_address(probe.world, LEARNER):
        return LEARNER
    return Holders(probe.world).describe(address).removesuffix(MARK)


def read_view(probe: Probe, contract: str, name: str, *arguments: float | str) -> tuple[Parameter, Any] | None:
    """Return the type and the value of a view function's answer; None if there is none. Raises InvalidInput."""
    found = find_contract(probe.world, str(contract), probe.at_us)
    if found is None:
        return None
    address, abi = found
    function = _find_view(abi, contract, name)
    values = parse_arguments(probe.world, function, [str(argument) for argument in arguments])
    head = probe.head
    host, context = probe.world.ledger.open_next(head.hash, head.block.header.time_us + 1)
    try:
        results = read_function(host, context, address, function, values, abi)
    except InvalidTransaction:
        return None
    if len(results) == 1:
        return function.outputs[0], results[0]
    kinds = Tuple(tuple(output.type for output in function.outputs))
    return Parameter("", kinds, parts=function.outputs), results


def _find_view(abi: Abi, contract: str, name: str) -> Function:
    views = {function.name: function for function in abi.functions if function.reads_only}
    if name not in views:
        raise InvalidInput(
            f"view function of {contract}", name, ", ".join(sorted(views)) or "none", choices=sorted(views)
        )
    return views[name]


def _select(answer: Parameter, value: Any, path: Sequence[str], where: str) -> float | str:
    """Return the part of an answer that the words after the function's name lead to."""
    kind = answer.type
    part, *rest = path or [""]
    if isinstance(kind, Elementary):
        if path:
            sentence = f"{where} is a single value, so it has no part {quote_value(part)}."
            raise InvalidInput(f"part of {where}", part, "none, as it is a single value", sentence=sentence)
        return _convert(kind, value)
    if isinstance(kind, Array):
        if part == LENGTH and not rest:
            return len(value)
        if not part.isdecimal():
            raise InvalidInput(f"part of {where}", part, f"{where}.{LENGTH}, or a position such as {where}.0")
        item = Parameter("", kind.item, parts=answer.parts)
        return _select(item, value[int(part)], rest, f"{where}.{part}") if int(part) < len(value) else NO_ANSWER
    names = [field.name or str(index) for index, field in enumerate(answer.parts)]
    if part not in names:
        raise InvalidInput(f"part of {where}", part, choices=(f"{where}.{name}" for name in names))
    index = names.index(part)
    return _select(answer.parts[index], value[index], rest, f"{where}.{part}")


def _convert(kind: Elementary, value: Any) -> float | str:
    if kind.kind == "address":
        return group_address(encode_address(value))
    if isinstance(value, bytes):
        return f"0x{value.hex()}"
    if isinstance(value, Decimal):
        return float(value)
    return value if isinstance(value, str) else int(value)
