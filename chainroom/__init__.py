"""A blockchain network as a library: ``run = build(load_scenario("", "mine"), seed=7)``, then ``run.run_until("1h")``.

docs/library.md is the manual. ``__init__.pyi`` lists the names, and each is imported when it is first used.
"""

from chainroom import _exports, _packages

_packages.install()

__all__ = list(_exports.SOURCES)
__getattr__ = _exports.load


def __dir__() -> list[str]:
    return __all__
