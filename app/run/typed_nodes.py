"""Names of nodes in what people type. They become IDs before a command is built, so no digest depends on a name."""

import re
from typing import Final

from chain.errors import InvalidInput
from chain.names import NodeNames, fold_name
from chain.simulation.commands import FAULTS
from chain.simulation.world import World
from chain.wording import describe_unknown_node

_NODE_FIELDS: Final = ("node", "other", "host", "newcomer")
_FIELD: Final = re.compile(r"(\S+=\S*)")
_MARKED: Final = re.compile(r"@[^\s,|=-]+")


def write_ids(text: str, names: NodeNames) -> str:
    """Return a command without names: ``stop Ana`` becomes ``stop n03``, and ``node=Ana`` becomes ``node=3``.

    Outside a fault's location and the fields for nodes, a name needs an ``@``: in ``pay 5 to Ana``, it is a person's.
    """
    command, *rest = text.split() or [""]

    def write(part: str) -> str:
        if _FIELD.fullmatch(part):
            return _write_number(part, names)
        if command.lower() in FAULTS:
            return names.write_ids(part)
        return _MARKED.sub(lambda name: names.write_ids(name[0]), part)

    parts = _FIELD.split(" ".join(rest))
    return f"{command} {''.join(map(write, parts))}".rstrip()


def _write_number(field: str, names: NodeNames) -> str:
    key, _, value = field.partition("=")
    is_node = key.lower() in _NODE_FIELDS or value.startswith("@")
    is_name = fold_name(value).removeprefix("@") in map(fold_name, names.names.values())
    return f"{key}={names.find(value)}" if is_node and is_name else field


def list_typed_names(world: World) -> list[NodeNames]:
    """Return the names that can be typed, those that win first: a participant's, if a node has the same."""
    own = world.setup.node_names
    shared = {fold_name(name) for name in own.names.values()}
    namesakes = {node: owner.name for node, owner in world.tables.owners.items() if fold_name(owner.name) in shared}
    return [names for names in (NodeNames(world.node_count, namesakes), own) if names.names]


def write_location_ids(world: World, text: str) -> str:
    """Return a location, such as ``Ana europe``, with IDs for its names."""
    for names in list_typed_names(world):
        text = names.write_ids(text)
    return text


def find_node(world: World, typed: int | str) -> int:
    """Return the node with a name, an ID or a number. Raises InvalidInput."""
    count = world.node_count
    node = typed if isinstance(typed, int) else world.setup.node_names.find(write_location_ids(world, typed))
    if not 0 <= node < count:
        raise InvalidInput("node", node, f"0 to {count - 1}", sentence=describe_unknown_node(node, count))
    return node
