"""What widgets remember of the open run, which goes when that run is exchanged for another.

An attribute that is declared as ``OfRun[...]`` then returns to the default of its class. What is the user's and not the
run's, such as the open tab or a typed text, is declared as usual, and stays.
"""

from annotationlib import Format, get_annotations
from collections.abc import Iterator
from functools import cache, cached_property
from typing import Final, get_origin

from textual.containers import VerticalScroll
from textual.reactive import Reactive
from textual.widget import Widget
from textual.worker import Worker

from app.terminal.widgets.internals import get_default

type OfRun[T] = T
"""The type of such an attribute, or of what such a cached property returns."""
LASTING: Final = "lasting"
"""The CSS class of a list whose rows have nothing to do with the run."""


def forget_run(widget: Widget) -> None:
    """Drop what a widget remembers of the run, and stop the workers among that."""
    names = () if widget.has_class(LASTING) else _list_remembered(type(widget))
    for name in names:
        declared = getattr(type(widget), name, None)
        if isinstance(declared, Reactive):
            widget.set_reactive(declared, get_default(declared))
        elif isinstance(dropped := vars(widget).pop(name, None), Worker):
            dropped.cancel()
    if names:
        for scrolled in (widget, *widget.query_children(VerticalScroll)):
            scrolled.scroll_to(0, 0, animate=False, immediate=True)
        widget.refresh(layout=True)


@cache
def _list_remembered(kind: type) -> tuple[str, ...]:
    own = [base for base in kind.__mro__ if not base.__module__.startswith("textual.")]
    declared = [pair for base in own for pair in _iter_types(base)]
    return tuple({name: None for name, type_ in declared if get_origin(type_) is OfRun})


def _iter_types(kind: type) -> Iterator[tuple[str, object]]:
    """Yield the declared types. A name that is imported only for type checkers stays unresolved."""
    yield from get_annotations(kind, format=Format.FORWARDREF).items()
    for name, value in vars(kind).items():
        if isinstance(value, cached_property):
            yield name, get_annotations(value.func, format=Format.FORWARDREF).get("return")
