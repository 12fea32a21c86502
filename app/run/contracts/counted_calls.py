"""The amounts in a confirmed call of the router, the auction or the token sale, with the units that they count."""

from collections.abc import Mapping

from app.run.cache import per_world
from app.run.contracts.call_units import CallUnits
from app.run.contracts.quantities import find_counted
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import Abi
from chain.errors import InvalidEncoding
from chain.ledger.actions import Action
from chain.simulation.world import World

_get_known = per_world(dict[tuple[Action, bytes], Mapping[int, str]])
"""Finding a token runs code, and Story lists its calls several times a second."""


def write_amounts(world: World, block: BlockRecord, call: Action, code: bytes, abi: Abi) -> Mapping[int, str]:
    """Return the arguments that are known amounts, by their positions."""
    known = _get_known(world)
    key = (call, block.hash)
    if key not in known:
        known[key] = _write_amounts(world, block, call, code, abi)
    return known[key]


def _write_amounts(world: World, block: BlockRecord, call: Action, code: bytes, abi: Abi) -> dict[int, str]:
    function = abi.find_function(call.data)
    counted = None if function is None else find_counted(code, function)
    if counted is None:
        return {}
    try:
        values = counted.function.decode_call(call.data)
    except InvalidEncoding:
        return {}
    units = CallUnits(counted, call.recipient, values, world, block.published_us)
    quantities = ((position, counted.get_argument(position)) for position in range(len(values)))
    return {
        position: units.write(quantity, values[position])
        for position, quantity in quantities
        if quantity is not None and (quantity.measure == "coins" or units.find_token(quantity))
    }
