"""Solidity in a tab. The compiler and OpenZeppelin's contracts come from the site when they are first needed."""

import asyncio
from collections.abc import Sequence
from typing import Any, Final

import js

from app.base.commands import get_command
from app.views.contracts.compiler import fail
from app.views.contracts.solidity.packages import SITE_FILES, SOLC, NpmPackage
from app.views.contracts.solidity.pragmas import Pragma
from app.views.contracts.solidity.toolchain import PINNED, Compiler, use_toolchain

POLL_S: Final = 0.05


class TabToolchain:
    """Drives app/web/static/worker/solidity.js, which runs the compiler in a worker of its own."""

    def __init__(self) -> None:
        self._archives: dict[NpmPackage, bytes] = {}

    def find_hindrance(self) -> str:
        return ""

    async def choose_compiler(self, pragmas: Sequence[Pragma]) -> Compiler:
        return PINNED

    def advise_other_compiler(self) -> str:
        return f"compile it in Remix and paste its artifact under “{get_command('contracts.load').title}” in the menu"

    def get_folder(self) -> None:
        return None

    def is_missing(self, package: NpmPackage) -> bool:
        return not (js.solidity.isRunning() if package is SOLC else package in self._archives)

    async def download(self, package: NpmPackage) -> None:
        job = await _wait_for(js.solidity.start() if package is SOLC else js.solidity.download(SITE_FILES[package]))
        if not job.problem and package is SOLC:
            return
        if job.problem or not package.is_archive(archive := job.result.to_bytes()):
            raise fail(f"This site did not send {package.title}. Check your connection, and compile again.")
        self._archives[package] = archive

    def read_archive(self, package: NpmPackage) -> bytes:
        return self._archives[package]

    async def run(self, request: bytes, compiler: Compiler) -> bytes:
        job = await _wait_for(js.solidity.compile(request.decode()))
        if job.problem:
            raise fail(f"the compiler stopped: {job.problem}")
        return str(job.result).encode()


async def _wait_for(job: Any) -> Any:
    """Return a job when it is done. This event loop can't wait for JavaScript's promises."""
    try:
        while not job.isDone:
            await asyncio.sleep(POLL_S)
    except asyncio.CancelledError:
        job.cancel()
        raise
    return job


def install() -> None:
    """Let the editor use the site's compiler."""
    use_toolchain(TabToolchain())
