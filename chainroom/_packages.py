"""Finds our packages ``chain`` and ``app`` where a user's modules have taken those names.

The names stay the user's: their modules are neither run, changed nor hidden. Ours are then loaded as
``chainroom._chain`` and ``chainroom._app``, with an ``__import__`` of their own that leads there. Worker processes
find pickled functions under these names, since that imports ``chainroom`` first. Without a clash, nothing moves.

Only import statements are redirected. Code that names a module in a string has to derive it from ``__package__``.
"""

import builtins
import os
import sys
from collections.abc import Mapping, Sequence
from functools import cache
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import find_spec, spec_from_file_location
from pathlib import Path
from types import ModuleType
from typing import Final

_ROOT: Final = Path(__file__).parents[1]
_ALIASES: Final = {"chain": "chainroom._chain", "app": "chainroom._app"}


def install() -> None:
    """Redirect the imports of all modules within ``chainroom``."""
    sys.meta_path.insert(0, _Finder())


def put_ours_first() -> None:
    """Take the two names back, in a process that runs only our command, and in those that it starts."""
    if any(map(_is_taken, _ALIASES)):
        sys.path.insert(0, str(_ROOT))
        os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(_ROOT), os.environ.get("PYTHONPATH")]))


def resolve(name: str) -> str:
    """Return the name under which one of our modules can be imported."""
    package, dot, rest = name.partition(".")
    return _ALIASES[package] + dot + rest if package in _ALIASES and _must_move(package) else name


@cache
def _must_move(package: str) -> bool:
    """Decide at a package's first use, since a notebook may write files after its imports."""
    return _is_taken(package) or (package == "app" and _must_move("chain"))  # ``app`` imports ``chain``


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
    if level or not is_statement or resolve(name) == name:
        return __import__(name, global_names, local_names, fromlist or (), level)
    module = __import__(resolve(name), fromlist=fromlist or ())
    return module if fromlist else sys.modules[_ALIASES[package]]


_BUILTINS: Final = vars(builtins) | {"__import__": _import}


class _Loader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__builtins__"] = _BUILTINS
        super().exec_module(module)


class _Finder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if not name.startswith("chainroom."):
            return None
        files = {alias: _get_file(package) for package, alias in _ALIASES.items()}
        spec = spec_from_file_location(name, files[name]) if name in files else PathFinder.find_spec(name, path)
        if spec is not None and isinstance(spec.loader, SourceFileLoader):
            spec.loader = _Loader(name, spec.loader.path)
        return spec
