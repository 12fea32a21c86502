"""Where the compiler and OpenZeppelin's contracts come from, and how the compiler runs.

In a terminal, that is ``solc`` from the path if it fits the source, or else the pinned package with Node.js. npm
downloads the packages, so its settings for registries, proxies and certificates apply. A browser tab has its own way
(app/tab/solidity.py).
"""

import asyncio
import re
import shutil
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, NamedTuple, Protocol

from app.base.storage.atomic import write_whole
from app.base.storage.paths import get_cache
from app.views.contracts.compiler import CompileFailed, explain_exit, fail
from app.views.contracts.solidity.packages import SOLC, NpmPackage, read_members
from app.views.contracts.solidity.pragmas import CURRENT_SERIES, Pragma

TIMEOUT_S: Final = 120
"""A token compiles in about a second, but the optimizer can take a hundred times as long."""
VERSION_TIMEOUT_S: Final = 20
NO_COMPILER: Final = "To compile Solidity, install Node.js with npm (nodejs.org), or put solc on your path."
_RUN_SOLC: Final = """
process.on("uncaughtException", (error) => { console.error(String(error)); process.exit(1); });
const compile = require(process.argv[1]).cwrap("solidity_compile", "string", ["string", "number", "number"]);
const chunks = [];
process.stdin.on("data", (chunk) => chunks.push(chunk));
process.stdin.on("end", () => process.stdout.write(compile(Buffer.concat(chunks).toString(), 0, 0)));
"""
"""Without a callback for imports, the compiler can read no file."""
_NPM_PACK: Final = ("pack", "--ignore-scripts", "--loglevel=error", "--fetch-retries=0", "--no-update-notifier")


class Compiler(NamedTuple):
    """A solc."""

    version: str
    program: str = ""
    """Its file, if it is on the path."""

    def __str__(self) -> str:
        return f"solc {self.version} from your path" if self.program else f"solc {self.version}"


PINNED: Final = Compiler(SOLC.version)


class Toolchain(Protocol):
    """The compiler and the packages of a platform. Its methods raise CompileFailed."""

    def find_hindrance(self) -> str:
        """Return how to get a compiler, if there is none and none can be downloaded."""

    async def choose_compiler(self, pragmas: Sequence[Pragma]) -> Compiler:
        """Return the compiler that suits some sources best. It may not fit their pragmas."""

    def advise_other_compiler(self) -> str:
        """Return how to use another version, as a clause."""

    def get_folder(self) -> Path | None:
        """Return where downloads are kept. None if they are part of the program, so that nobody has to be asked."""

    def is_missing(self, package: NpmPackage) -> bool:
        """Return whether a package has to be downloaded before it can be used."""

    async def download(self, package: NpmPackage) -> None:
        """Get a package."""

    def read_archive(self, package: NpmPackage) -> bytes:
        """Return the archive of OpenZeppelin's contracts, once it is downloaded."""

    async def run(self, request: bytes, compiler: Compiler) -> bytes:
        """Return solc's answer to a request in its standard JSON."""


class SystemToolchain:
    """The programs on the path, and the packages in the user's cache."""

    def find_hindrance(self) -> str:
        return "" if shutil.which("solc") or self._can_run_pinned() else NO_COMPILER

    def _can_run_pinned(self) -> bool:
        return bool(shutil.which("node") and (not self.is_missing(SOLC) or shutil.which("npm")))

    async def choose_compiler(self, pragmas: Sequence[Pragma]) -> Compiler:
        program = shutil.which("solc")
        if program is None:
            return PINNED
        if not self._can_run_pinned():
            return await _identify(program)
        with suppress(CompileFailed):
            installed = await _identify(program)
            if all(pragma.accepts(installed.version) for pragma in pragmas or [CURRENT_SERIES]):
                return installed
        return PINNED

    def advise_other_compiler(self) -> str:
        return "put that version of solc on your path"

    def get_folder(self) -> Path:
        return get_cache() / "solidity"

    def _get_file(self, package: NpmPackage) -> Path:
        name = f"soljson-{SOLC.version}.cjs" if package is SOLC else f"openzeppelin-{package.version}.tgz"
        return self.get_folder() / name

    def is_missing(self, package: NpmPackage) -> bool:
        with suppress(OSError):
            if package is SOLC:
                return not self._get_file(SOLC).is_file()
            return not package.is_archive(self._get_file(package).read_bytes())
        return True

    async def download(self, package: NpmPackage) -> None:
        npm = shutil.which("npm")
        if npm is None:
            raise fail(f"To get {package.title}, install Node.js with npm (nodejs.org).")
        with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
            status, _, errors = await _run_program([npm, *_NPM_PACK, package.spec], b"", folder)
            archives = list(Path(folder).glob("*.tgz"))
            if status or not archives:
                code = re.search(r"\bcode (\w+)", errors)  # the rest may show a registry's password
                reason = f" ({code[1]})" if code else ""
                raise fail(f"npm could not download {package.spec}{reason}. Check your connection and compile again.")
            archive = archives[0].read_bytes()
        if not package.is_archive(archive):
            raise fail(f"The copy of {package.spec} from your npm registry had the wrong hash, so it was not used.")
        await asyncio.to_thread(self._store, package, archive)

    def _store(self, package: NpmPackage, archive: bytes) -> None:
        content = read_members(archive, "soljson.js".__eq__)["soljson.js"] if package is SOLC else archive
        write_whole(self._get_file(package), content)

    def read_archive(self, package: NpmPackage) -> bytes:
        return self._get_file(package).read_bytes()

    async def run(self, request: bytes, compiler: Compiler) -> bytes:
        solc = compiler.program
        script = self._get_file(SOLC)
        node = shutil.which("node") or "node"
        command = [solc, "--standard-json"] if solc else [node, "-e", " ".join(_RUN_SOLC.splitlines()), str(script)]
        with TemporaryDirectory(ignore_cleanup_errors=True) as folder:  # solc may read files where it is started
            status, answer, errors = await _run_program(command, request, folder)
        if status:
            advice = "" if solc or status < 0 else f". If that happens with every source, delete {script}"
            raise fail(explain_exit(status, errors) + advice)
        return answer


async def _identify(program: str) -> Compiler:
    """Ask a solc for its version. A version manager may answer differently each time."""
    try:
        with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
            async with asyncio.timeout(VERSION_TIMEOUT_S):
                status, output, errors = await _run_program([program, "--version"], b"", folder)
    except TimeoutError:
        raise fail(f"{program} took more than {VERSION_TIMEOUT_S} seconds to report its version") from None
    version = re.search(rb"\b0\.\d{1,3}\.\d{1,3}", output)
    if status or version is None:
        raise fail(explain_exit(status, errors) if status else f"the version of {program} cannot be read")
    return Compiler(version[0].decode(), program)


async def _run_program(command: list[str], given: bytes, folder: str) -> tuple[int, bytes, str]:
    """Return a program's exit status, output and errors. If the task is cancelled, the program ends too."""
    pipe = asyncio.subprocess.PIPE
    program = Path(command[0]).absolute()  # the path may have relative folders
    try:
        process = await asyncio.create_subprocess_exec(
            program, *command[1:], stdin=pipe, stdout=pipe, stderr=pipe, cwd=folder
        )
    except OSError as error:
        raise fail(f"{program.name} could not be started: {error.strerror}") from None
    try:
        output, errors = await process.communicate(given)
    except asyncio.CancelledError:
        with suppress(ProcessLookupError):
            process.kill()
        await process.wait()
        raise
    return await process.wait(), output, errors.decode(errors="replace")


_toolchains: list[Toolchain] = [SystemToolchain()]


def get_toolchain() -> Toolchain:
    """Return the toolchain of this platform."""
    return _toolchains[-1]


def use_toolchain(toolchain: Toolchain) -> None:
    """Replace the programs on the path."""
    _toolchains.append(toolchain)
