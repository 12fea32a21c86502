"""The measurements that goals and claims can use (app/course/conditions.py).

Each public function ``measure_NAME`` in a module of this folder is the measurement ``NAME``. It takes a ``Probe``, then
the arguments of the condition. The first paragraph of its docstring is its entry in docs/measurements.md.
"""

from collections.abc import Callable, Mapping
from functools import cache
from importlib import import_module
from pkgutil import iter_modules
from typing import Final

PREFIX: Final = "measure_"
Measurement = Callable[..., float | str]


@cache
def list_measurements() -> Mapping[str, Measurement]:
    """Return all measurements by name."""
    measurements: dict[str, Measurement] = {}
    for found in iter_modules(__path__):
        module = import_module(f"{__name__}.{found.name}")
        for name, function in vars(module).items():
            if name.startswith(PREFIX) and function.__module__ == module.__name__:
                assert name.removeprefix(PREFIX) not in measurements, f"{name} is defined twice"
                measurements[name.removeprefix(PREFIX)] = function
    return measurements
