"""The values of ``--node``: a number, an ID such as ``n03``, or a name."""

import re
from typing import Any

import click


class NodeType(click.types.IntParamType):
    """A node. A name is passed on as text, since only the run knows it."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        number: Any = str(value).removeprefix("n")
        return super().convert(number, param, ctx) if re.match(r"-?[0-9]", number) else value


class NodeRange(NodeType, click.IntRange):
    """A node whose number has limits."""

    name = click.IntRange.name
