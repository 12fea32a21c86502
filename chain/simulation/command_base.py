"""The base of all commands: all that the world and its history know about them."""

import re

import msgspec


def _get_tag(name: str) -> str:
    return re.sub(r"(?<!^)(?=[A-Z])", "-", name).lower()


class BaseCommand(msgspec.Struct, frozen=True, forbid_unknown_fields=True, tag_field="command", tag=_get_tag):
    """Base of all commands. In saved runs, a command is named after its class, such as ``stop-node``."""


class AtNode(BaseCommand, frozen=True):
    """Base of commands for a node."""

    node: int


def get_node(command: BaseCommand) -> int:
    """Return the node that a command is given to; -1 if it concerns the whole run."""
    return command.node if isinstance(command, AtNode) else -1
