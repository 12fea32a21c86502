"""Check that the modules of the program have no circular imports, not even for types or inside functions.

import-linter checks the same for the engine. Its contract compares whole folders, which the program's aren't held to.
"""

import sys
from graphlib import CycleError, TopologicalSorter

import grimp


def main() -> None:
    """Exit with the first cycle, if there is one."""
    graph = grimp.build_graph("app", cache_dir=None)
    imports = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}
    try:
        TopologicalSorter(imports).prepare()
    except CycleError as error:
        sys.exit(f"These modules import each other: {' → '.join(reversed(error.args[1]))}")


if __name__ == "__main__":
    main()
