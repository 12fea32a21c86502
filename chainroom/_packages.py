"""Finds our packages ``chain`` and ``app`` where a user's modules have taken those names.

The names stay the user's: their modules are neither run, changed nor hidden. Ours are then loaded as
``chainroom._chain`` and ``chainroom._app``, with an ``__import__`` of their own that leads there. Worker processes
find pickled functions under these names, since that imports ``chainroom`` first. Without a clash, nothing is installed.

Only import statements are redirected. Code that names a module in a string has to derive it from ``__package__``.
"""

import builtins
import sys
from collections.abc import Mapping, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import find_spec, spec_from_file_location
from pathlib import Path
from types import ModuleType
from typing import Final

_ROOT: Final = Path(__file__).parents[1]
_aliases: dict[str, str] = {}


def install() -> None:
    """Move our packages out of the way of the user's, if there are any."""
    if _is_taken("chain"):
        _aliases["chain"] = "chainroom._chain"
    if _aliases or _is_taken("app"):  # ``app`` imports ``chain``, so it moves too
        _aliases["app"] = "chainroom._app"
        sys.meta_path.insert(0, _Finder())


def resolve(name: str) -> str:
    """Return the name under which one of our modules can be imported."""
    package, dot, rest = name.partition(".")
    return _aliases.get(package, package) + dot + rest


def _get_file(package: str) -> Path:
    return _ROOT / package / "__init__.py"


def _is_taken(package: str) -> bool:
    if package in sys.modules:
        origin = getattr(sys.modules[package], "__file__", None)
    else:
        origin = getattr(find_spec(package), "origin", None)
    return origin is None or Path(origin).resolve() != _get_file(package).resolve()


def _import(
    name: str,
    global_names: Mapping[str, object] | None = None,
    local_names: Mapping[str, object] | None = None,
    fromlist: Sequence[str] | None = None,
    level: int = 0,
) -> ModuleType:
    package = name.partition(".")[0]
    is_statement = not isinstance(fromlist, list)  # C code passes a list, as when pickle looks up a user's function
    if level or package not in _aliases or not is_statement:
        return __import__(name, global_names, local_names, fromlist or (), level)
    module = __import__(resolve(name), fromlist=fromlist or ())
    return module if fromlist else sys.modules[_aliases[package]]


_BUILTINS: Final = vars(builtins) | {"__import__": _import}


class _Loader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__builtins__"] = _BUILTINS
        super().exec_module(module)


class _Finder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if not name.startswith("chainroom."):
            return None
        files = {alias: _get_file(package) for package, alias in _aliases.items()}
        spec = spec_from_file_location(name, files[name]) if name in files else PathFinder.find_spec(name, path)
        if spec is not None and spec.origin is not None:
            spec.loader = _Loader(name, spec.origin)
        return spec
