"""Whether new processes can do a caller's work where they can't be forked (Windows, macOS).

Such a process first imports the caller's script, and then finds functions by their names.
"""

import ast
import linecache
import pickle
import sys
import traceback
from typing import Final

NEEDS_GUARD: Final = 'put the call of run_sweep, and what follows it, under `if __name__ == "__main__":`'
NEEDS_FILE: Final = "define `measure` with `def` at the top level of a file"


def find_spawning_problem(measure: object) -> str:
    """Return what the caller has to change before new processes can be used; empty if nothing."""
    is_script = hasattr(sys.modules["__main__"], "__file__")
    if is_script and not _is_call_guarded():
        return NEEDS_GUARD
    try:
        pickled = pickle.dumps(measure)
    except pickle.PicklingError, AttributeError, TypeError:
        return NEEDS_FILE
    if b"__main__" not in pickled:
        return ""
    code = getattr(measure, "__code__", None)
    is_hidden = code is not None and _is_guarded(code.co_filename, code.co_firstlineno)
    return NEEDS_FILE if is_hidden or not is_script else ""


def _is_call_guarded() -> bool:
    """Return whether importing the script would leave out the statement that it is executing now."""
    script = vars(sys.modules["__main__"])
    return all(
        _is_guarded(frame.f_code.co_filename, line)
        for frame, line in traceback.walk_stack(sys._getframe())
        if frame.f_globals is script and frame.f_code.co_name == "<module>"
    )


def _is_guarded(file_name: str, line: int) -> bool:
    """Return whether a line is part of an ``if`` that asks for ``__name__``."""
    try:
        tree = ast.parse("".join(linecache.getlines(file_name)))
    except SyntaxError:  # edited since it was started
        return False
    guards = [node for node in ast.walk(tree) if isinstance(node, ast.If) and "__name__" in ast.unparse(node.test)]
    return any(guard.lineno <= line <= (guard.end_lineno or guard.lineno) for guard in guards)
