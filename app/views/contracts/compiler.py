"""Compile Vyper in a subprocess with time and memory limits, so that no source can hang the program.

Only the subprocess imports the compiler. Its search path is empty, so a source can't read files.
"""

import importlib.util
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Final

import msgspec

from app.base.background import IS_POSSIBLE
from app.base.storage.installation import find_own_folder, name_install
from app.run.contracts.compiler_problem import CompilerProblem
from app.run.contracts.own_contracts import NewContract
from app.views.contracts.compiler_worker import EXIT_NOT_INSTALLED
from chain.contracts.artifact import Artifact, read_artifact
from chain.errors import ChainroomError, InvalidInput

MAX_SOURCE_BYTES: Final = 100_000
TIMEOUT_S: Final = 30
"""An ERC-20 token compiles in about a second."""
MEMORY_BYTES: Final = 2 << 30
FOLDER: Final = find_own_folder("vyper")
"""Vyper needs older packages than chainroom, so only the subprocess reads them. tools/installer/vyper.py fills it."""
INSTALL: Final = name_install(Path(__file__).with_name("vyper.txt"), FOLDER)
NOT_INSTALLED: Final = (
    "Vyper doesn't run in a browser: install chainroom to use it"
    if sys.platform == "emscripten"
    else f"Vyper is not installed: {INSTALL}"
)
KILLED: Final = "the compiler was killed, perhaps because the system ran out of memory; compile again"
OUT_OF_MEMORY: Final = "the compiler ran out of memory; close other programs, or shorten the source"
_WORKER: Final = Path(__file__).with_name("compiler_worker.py")


class _Remarks(msgspec.Struct):
    problems: tuple[CompilerProblem, ...] = ()
    notes: tuple[str, ...] = ()


class CompileFailed(ChainroomError):
    """Compilation failed. ``problems`` lists the errors with their positions."""

    def __init__(self, problems: tuple[CompilerProblem, ...]) -> None:
        self.problems = problems
        super().__init__("; ".join(problem.describe() for problem in problems))


def fail(message: str) -> CompileFailed:
    """Return the error for a failure without a position."""
    return CompileFailed((CompilerProblem(message),))


def is_compiler_installed() -> bool:
    """Check for Vyper without importing it, which is slow."""
    return (FOLDER / "vyper").is_dir() or importlib.util.find_spec("vyper") is not None


def compile_vyper(source: str, name: str = "contract", python: str = sys.executable) -> Artifact:
    """Return the artifact of ``build_vyper``, without its notes."""
    return build_vyper(source, name, python).artifact


def build_vyper(source: str, name: str, python: str = sys.executable) -> NewContract:
    """Compile a source. Raises CompileFailed, also when a limit is exceeded.

    Raises InvalidInput if the source is too long or the name is not an identifier.
    """
    if len(source.encode()) > MAX_SOURCE_BYTES:
        raise InvalidInput("size of the source", len(source.encode()), f"at most {MAX_SOURCE_BYTES} bytes")
    if not name.isidentifier():
        sentence = "A contract's name must use only letters, digits and underscores, and can't start with a digit."
        raise InvalidInput("name of the contract", name, "letters, digits and _", sentence=sentence)
    answer = _run(source, name, python)
    try:
        remarks = msgspec.json.decode(answer, type=_Remarks)
    except (msgspec.DecodeError, RecursionError) as error:
        raise fail(f"the compiler's output cannot be read: {error}") from None
    if any(problem.message.startswith("MemoryError") for problem in remarks.problems):
        raise fail(OUT_OF_MEMORY)
    if remarks.problems:
        raise CompileFailed((*remarks.problems, *map(CompilerProblem, remarks.notes)))
    return NewContract(read_artifact(answer.encode(), source=source), notes=remarks.notes)


def _run(source: str, name: str, python: str) -> str:
    if not IS_POSSIBLE:
        raise fail(NOT_INSTALLED)
    command = [python, "-I", "-X", "utf8", str(_WORKER), name, str(TIMEOUT_S), str(MEMORY_BYTES), str(FOLDER)]
    with tempfile.TemporaryDirectory() as folder:
        try:
            done = subprocess.run(
                command,
                input=source,
                capture_output=True,
                encoding="utf-8",
                timeout=TIMEOUT_S,
                cwd=folder,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise fail(f"the compiler took more than {TIMEOUT_S} seconds") from None
        except OSError as error:
            raise fail(f"the compiler could not be started: {error.strerror}") from None
    if done.returncode == EXIT_NOT_INSTALLED:
        raise fail(NOT_INSTALLED)
    if done.returncode:
        raise fail(explain_exit(done.returncode, done.stderr))
    return done.stdout


def explain_exit(status: int, errors: str) -> str:
    """Return why a compiler's process has failed."""
    last_line = errors.strip().rpartition("\n")[2]
    if last_line.startswith("MemoryError"):
        return OUT_OF_MEMORY
    if status < 0 or not last_line:  # a signal; on Windows, a killed process has an ordinary status
        return KILLED
    return f"the compiler stopped: {last_line[:200]}"
