"""Compiles Solidity for the editor or a file, with the questions that come up: downloads, imports, which contract."""

from collections.abc import Callable
from pathlib import Path

from app.base.formatting import format_count
from app.base.models import Choice
from app.base.text import clean
from app.run.contracts.own_contracts import NewContract
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Form
from app.terminal.shell.program import Program
from app.views.contracts.compiler import fail
from app.views.contracts.linking import list_companions
from app.views.contracts.solidity.build import SolidityBuild, check_size, choose_compiler, compile_solidity
from app.views.contracts.solidity.packages import SOLC, NpmPackage
from app.views.contracts.solidity.sources import LeavesProject, NeedsPackage, SourceOrigin, SourceSet
from app.views.contracts.solidity.toolchain import PINNED, Toolchain, get_toolchain
from chain.contracts.artifact import Artifact
from chain.ledger.parameters import LedgerParameters

Report = Callable[[str], None]
"""Shows what is being done."""


async def compile_and_choose(
    app: Program, text: str, origin: SourceOrigin, name: str, report: Report, *, ledger: LedgerParameters | None
) -> NewContract:
    """Return a contract of a Solidity source, proposing the one with this name. Raises ChainroomError."""
    ledger = ledger or app.ledger
    toolchain = get_toolchain()
    if hindrance := toolchain.find_hindrance():
        raise fail(hindrance)
    sources = await _collect(app, text, origin, toolchain, report)
    compiler = await choose_compiler(sources, toolchain)
    if compiler is PINNED:
        await _download(app, toolchain, (SOLC,), report)
    report("compiling …")
    build = await compile_solidity(sources, ledger, toolchain, compiler)
    report("")
    contract = await _choose(app, build, name)
    check_size(contract, ledger.max_code_bytes)
    return NewContract(contract, list_companions(contract, build.compiled), origin.file, build.notes, build.warnings)


async def _collect(app: Program, text: str, origin: SourceOrigin, toolchain: Toolchain, report: Report) -> SourceSet:
    """Return a source with its imports, asking for what they need."""
    archives = dict[NpmPackage, bytes]()
    allowed = list[Path]()
    while True:
        try:
            return SourceSet(text, origin, archives, allowed)
        except NeedsPackage as need:
            compilers = (SOLC,) if await toolchain.choose_compiler(()) is PINNED else ()  # one question for both
            await _download(app, toolchain, (*compilers, need.package), report)
            archives[need.package] = toolchain.read_archive(need.package)
        except LeavesProject as outside:
            if not await app.push_screen_wait(_build_import_question(outside.file)):
                raise
            allowed.append(outside.file.parent)


def _build_import_question(file: Path) -> Dialog:
    lead = (
        f"This source imports a file from outside its project:\n\n{clean(str(file), 300)}\n\n"
        "Allow imports from that folder? If you deploy the contract, anyone who opens the run can read those files."
    )
    return Dialog(Form(title="Import from another folder", lead=lead, button="Allow", way_back="esc don't allow"))


async def _download(app: Program, toolchain: Toolchain, packages: tuple[NpmPackage, ...], report: Report) -> None:
    missing = [package for package in packages if toolchain.is_missing(package)]
    folder = toolchain.get_folder()
    if missing and folder is not None:
        report("")
        if not await app.push_screen_wait(_build_question(missing, folder)):
            raise fail(f"Nothing was downloaded. This source needs {' and '.join(wanted.title for wanted in missing)}.")
    for package in missing:
        report(f"downloading {package.title} …")
        await toolchain.download(package)


def _build_question(packages: list[NpmPackage], folder: Path) -> Dialog:
    lines = [
        "This source needs:",
        "",
        *(f"  • {package.title} {package.version} ({package.size_mb} MB, {package.licence})" for package in packages),
        "",
        f"npm will download from your usual registry. chainroom verifies the files and stores them in {folder}",
    ]
    return Dialog(Form(title="One-time download", lead="\n".join(lines), button="Download", way_back="esc not now"))


async def _choose(app: Program, build: SolidityBuild, name: str) -> Artifact:
    offered = {contract.name: contract for contract in build.offered}
    if len(offered) == 1:
        return build.offered[0]
    choices = [
        Choice(contract.name, contract.name, f"{format_count(len(contract.runtime))} bytes")
        for contract in build.offered
    ]
    chosen = await app.push_screen_wait(ChoiceDialog(f"Choose one of {len(choices)} contracts", choices, name))
    if chosen is None:
        raise fail("The source compiled, but no contract was selected.")
    return offered[chosen]
