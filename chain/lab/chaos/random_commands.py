"""Random commands. Values follow from each field's type, so new faults and behaviours join by being registered."""

from collections.abc import Callable, Sequence
from functools import cache
from importlib.resources import files
from typing import Any, Final, get_args

import msgspec
from msgspec import inspect

from chain.contracts import library
from chain.encoding import encode
from chain.errors import InvalidInput
from chain.lab.chaos.steps import HASH_RATE_PER_S, Dice
from chain.lab.chaos.transactions import STRANGER, Payer
from chain.ledger.actions import Transfer
from chain.ledger.parameters import LedgerParameters
from chain.network.placement import BRIDGE, HALVES
from chain.simulation import commands as c
from chain.simulation.faults import check_fault
from chain.units import COIN, MILLISECOND, SECOND

DRAWN_KINDS: Final = tuple(kind for kind in get_args(c.Command) if kind is not c.SetPayee)
"""One more kind would give every seed another plan than it has in released versions."""
_SPANS: Final = ("300ms", "2s", "5s", "15s", "40s")
_VALUES: Final[dict[str, Sequence[Any]]] = {
    "by": (*_SPANS, "-300ms", "-5s", "-40s"),
    "duration": ("", *_SPANS),
    "eclipse_us": (0, 0, 10 * SECOND),
    "every": _SPANS[:3],
    "extra_us": (0, 300 * MILLISECOND, 5 * SECOND),
    "gas_limit": (21_000, 1_000_000),
    "hash_rate_per_s": (0, HASH_RATE_PER_S // 2, 4 * HASH_RATE_PER_S),
    "per_1000_s": (0, 1000),
    "per_s": (0, 2),
    "percent": (1, 30, 60, 95, 200),
    "release_us": (5 * SECOND, 20 * SECOND),
    "span_us": (0, 2 * SECOND, 5 * SECOND),
    "team": (0,),
}
"""Choices for the fields of commands, by name. Others get small values of their type."""


@cache
def get_fields(kind: type) -> tuple[inspect.Field, ...]:
    """Return the fields of a struct, with their types."""
    described = inspect.type_info(kind)
    assert isinstance(described, inspect.StructType)
    return described.fields


class RandomCommands:
    """Draws the commands of one plan."""

    def __init__(self, dice: Dice, nodes: int, ledger: LedgerParameters) -> None:
        self._dice = dice
        self._nodes = nodes
        self._ledger = ledger
        self._by_name: dict[str, Callable[[], Any]] = {
            "node": self._draw_node,
            "other": self._draw_node,
            "victim": self._draw_node,
            "where": self._draw_location,
            "groups": lambda: ((self._draw_node(),), (self._draw_node(),)),
            "senders": lambda: (self._draw_node(),),
            "receivers": lambda: (self._draw_node(),),
            "transaction": self._draw_transaction,
            "amount": lambda: dice.choose((0, 1, COIN, 32 * COIN, 100 * COIN)) * ledger.gwei,
            "artifact": self._draw_artifact,
            "accounts": tuple,  # a random sanctions list would name nobody who pays
        }

    def draw(self) -> c.Command:
        """Return a command. Faults and Byzantine behaviours are likelier than the rest."""
        kinds = self._dice.choose((DRAWN_KINDS, DRAWN_KINDS, get_args(c.AnyFault), get_args(c.AnyFault), _ATTACKS))
        return self.draw_kind(self._dice.choose(kinds))

    def draw_series(self, kind: type[c.Command]) -> list[c.Command]:
        """Return three commands of a kind, two of them for one node. Many are refused only after one of their own."""
        first, second, third = (self.draw_kind(kind) for _ in range(3))
        if "node" in kind.__struct_fields__:
            second = msgspec.structs.replace(second, node=c.get_node(first))
        return [first, second, third]

    def draw_kind(self, kind: type[c.Command]) -> c.Command:
        """Return a command of a kind."""
        while True:
            command: c.Command = kind(**{field.name: self._draw_field(field) for field in get_fields(kind)})
            if _fits_its_types(command):
                return command

    def _draw_field(self, field: inspect.Field) -> Any:
        if field.name in self._by_name:
            return self._by_name[field.name]()
        if isinstance(field.type, inspect.IntType) and self._dice.is_one_in(12):
            return -1
        if field.name in _VALUES and not self._dice.is_one_in(20):
            return self._dice.choose(_VALUES[field.name])
        if field.default is not msgspec.NODEFAULT and self._dice.is_one_in(2):
            return field.default
        return self._draw_value(field.type)

    def _draw_value(self, kind: inspect.Type) -> Any:
        dice = self._dice
        match kind:
            case inspect.LiteralType():
                return dice.choose(kind.values)
            case inspect.BoolType():
                return dice.is_one_in(2)
            case inspect.IntType():
                return (kind.ge or 0) + dice.below(4)
            case inspect.StrType():
                return dice.choose(_SPANS)
            case inspect.BytesType():
                return bytes([dice.below(4)]) * (kind.min_length or 20)
            case inspect.UnionType():
                return self._draw_value(dice.choose(kind.types))
            case inspect.VarTupleType():
                return tuple(self._draw_value(kind.item_type) for _ in range(dice.below(2)))
            case inspect.TupleType():
                return tuple(self._draw_value(item) for item in kind.item_types)
            case inspect.NoneType():
                return None
        raise NotImplementedError(f"random values of {kind}")

    def _draw_node(self) -> int:
        return self._dice.below(self._nodes)

    def _draw_location(self) -> str:
        one, other = (f"n{self._draw_node():02d}" for _ in range(2))
        return self._dice.choose((*HALVES, "half", BRIDGE, "", one, one, f"{one} {other}", f"{one}-{other}"))

    def _draw_transaction(self) -> bytes:
        payment = Transfer(STRANGER, 1 + self._dice.below(COIN))
        tip = self._dice.below(400) * self._ledger.price_step
        return encode(Payer(self._dice.seed, self._ledger).sign(self._dice.below(3), payment, max_tip_per_gas=tip))

    def _draw_artifact(self) -> bytes:
        return self._dice.choose((b"{}", files(library).joinpath("puzzle.json").read_bytes()))


_ATTACKS: Final = (c.TurnByzantine, c.TurnByzantine, c.TurnByzantine, c.DoubleSpend)


def _fits_its_types(command: c.Command) -> bool:
    """Return whether a scenario, a save or a request could contain the command."""
    try:
        msgspec.convert(msgspec.to_builtins(command), type(command))
        if isinstance(command, c.Fault):
            check_fault(command)
    except msgspec.ValidationError, InvalidInput:
        return False
    return True
