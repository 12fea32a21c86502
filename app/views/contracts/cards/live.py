"""Reads a deployed contract as it is after the last block of a moment."""

from collections.abc import Iterator
from typing import Any

from app.run.blocks.heads import get_canonical
from app.run.cache import Latest
from app.run.contracts.calls import read_function
from app.run.contracts.contracts import Deployed
from chain.contracts.library import iter_matching
from chain.simulation.world import World
from chain.units import Address, TimeUs

_known = Latest[dict[object, Any]]()
"""What has been read of the contract on screen. A scene is built several times for each block."""


class LiveContract:
    """A contract's state. Only functions that don't depend on the time may be read."""

    def __init__(self, world: World, contract: Deployed, at_us: TimeUs) -> None:
        head = get_canonical(world, at_us)
        self.contract = contract
        self._abi = next(iter_matching(contract.code)).abi  # a user's copy may name things differently
        self._host, self._context = world.ledger.open_next(head.hash, head.block.header.time_us + 1)
        self._state = world.ledger.state(head.hash)
        self._known = _known.get(world, (head.hash, contract.address), dict)

    def read(self, name: str, *arguments: object) -> Any:
        """Return the result of a view function, as a tuple if it has several values."""
        if (name, arguments) not in self._known:
            abi = self._abi
            function = abi.get_function(name)
            values = read_function(self._host, self._context, self.contract.address, function, arguments, abi)
            self._known[name, arguments] = values[0] if len(values) == 1 else values
        return self._known[name, arguments]

    def get_balance(self, address: Address) -> int:
        return self._state.get_account(address).balance

    def list_events(self, name: str) -> list[tuple[Any, ...]]:
        """Return the values of the contract's events with a name, oldest first."""
        if name not in self._known:
            self._known[name] = list(self._iter_events(name))
        events: list[tuple[Any, ...]] = self._known[name]
        return events

    def _iter_events(self, name: str) -> Iterator[tuple[Any, ...]]:
        contract = self.contract
        for interaction in contract.interactions:
            for log in interaction.receipt.logs:
                found = self._abi.decode_log(log) if log.address == contract.address else None
                if found is not None and found[0].name == name:
                    yield tuple(found[1].values())
