"""View models of the widgets that show the journey of a transaction."""

from typing import Literal, NamedTuple

from app.base.models import Tone


class Heading(NamedTuple):
    """What a transaction does."""

    sender: str = ""
    target: str = ""
    amount: str = ""
    memo: str = ""
    digest: str = ""


class RailStop(NamedTuple):
    """A stage on the rail."""

    name: str
    state: Literal["done", "current", "ahead", "failed", "final"]
    time: str = ""


class Gauge(NamedTuple):
    """A value that changes during a stage."""

    label: str
    value: str
    fraction: float | None = None
    """If set, a bar shows it."""


class Caption(NamedTuple):
    """What is happening."""

    title: str = ""
    tone: Tone = "text"
    news: str = ""
    """What has happened to this transaction."""
    lesson: str = ""
    """The rule behind it, of which as many sentences are shown as fit."""
    gauges: tuple[Gauge, ...] = ()
