"""Runs solc on a set of sources, and reads its answer.

Source: Solidity documentation, "Compiler Input and Output JSON Description".
"""

import asyncio
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, NamedTuple

import msgspec

from app.run.contracts.compiler_problem import CompilerProblem
from app.run.contracts.deployment_size import find_misfit
from app.views.contracts.compiler import CompileFailed, fail
from app.views.contracts.console_log import get_console_sources
from app.views.contracts.linking import list_products
from app.views.contracts.solidity import toolchain as tools
from app.views.contracts.solidity.diagnostics import read_errors, read_warnings
from app.views.contracts.solidity.packages import OPENZEPPELIN_4
from app.views.contracts.solidity.pragmas import CURRENT_SERIES, Pragma, blank_pragmas
from app.views.contracts.solidity.sources import SourceSet
from chain.contracts.artifact import Artifact, read_build
from chain.contracts.compiler_output import dig, get_list
from chain.ledger.parameters import LedgerParameters

_CONSTRUCTOR_GAS: Final = 400_000
"""Left free in a block when deciding whether code needs the optimizer: enough to fill about 18 storage slots."""
_CODE: Final = ("object", "sourceMap", "linkReferences")
_OUTPUTS: Final = (
    *("abi", "metadata", "storageLayout", "evm.deployedBytecode.immutableReferences"),
    *(f"evm.{code}.{part}" for code in ("bytecode", "deployedBytecode") for part in _CODE),
)
_OPTIMIZED: Final = {"optimizer": {"enabled": True, "runs": 200}}
_EARLIER_FORKS: Final = {"osaka": "prague", "prague": "cancun"}
_LICENCE: Final = "SPDX-License-Identifier"


class SolidityBuild(NamedTuple):
    """The contracts that a source yields."""

    offered: tuple[Artifact, ...]
    """Those to choose from, the likeliest first."""
    compiled: tuple[Artifact, ...]
    """All of them, also from imported files."""
    notes: tuple[str, ...] = ()
    """How it was compiled, where that is not what the source asks for."""
    warnings: tuple[CompilerProblem, ...] = ()


async def choose_compiler(sources: SourceSet, toolchain: tools.Toolchain) -> tools.Compiler:
    """Return a compiler of the series that the sources ask for. Raises CompileFailed."""
    pragmas = sources.list_pragmas()
    compiler = await toolchain.choose_compiler(pragmas)
    for pragma in pragmas:
        if not pragma.accepts_series(compiler.version):
            text = f"This source requires Solidity {pragma.versions}, which {compiler} can't compile: "
            text += toolchain.advise_other_compiler()
            if CURRENT_SERIES.accepts(compiler.version):
                text += ", or port it to “pragma solidity ^0.8.0;”, where numbers overflow only in “unchecked { … }”"
            raise CompileFailed((sources.locate_problem(f"{text}.", pragma.file, pragma.start),))
    return compiler


async def compile_solidity(
    sources: SourceSet, ledger: LedgerParameters, toolchain: tools.Toolchain, compiler: tools.Compiler
) -> SolidityBuild:
    """Compile for a ledger's EVM. Raises CompileFailed.

    The optimizer is used only where necessary, because the debugger can't name the variables of its code.
    """
    overruled = [pragma for pragma in sources.list_pragmas() if not pragma.accepts(compiler.version)]
    settings: dict[str, Any] = {"evmVersion": ledger.fork}
    while True:
        answer = await _run(_build_request(sources, overruled, settings), toolchain, compiler)
        errors = [error for error in get_list(answer, "errors") if dig(error, "severity") == "error"]
        build = SolidityBuild((), ()) if errors else _read_answer(sources, answer)
        remedy = _find_remedy(settings, errors, all(_fits(contract, ledger) for contract in build.offered))
        if remedy == settings:
            break
        settings = remedy
    notes = _list_substitutes(sources, overruled, compiler)
    if errors:
        raise CompileFailed((*read_errors(errors, sources), *map(CompilerProblem, notes)))
    if not build.offered:
        raise fail(
            "The source compiles, but there is no contract to deploy. Interfaces and abstract contracts have no code."
        )
    if "optimizer" in settings:
        cause = "the stack was too deep" if "viaIR" in settings else "the code was too large"
        notes.append(f"The optimizer was used because {cause}. The debugger can't show local variable names.")
    return build._replace(notes=tuple(notes), warnings=read_warnings(answer, sources))


def _list_substitutes(sources: SourceSet, overruled: Sequence[Pragma], compiler: tools.Compiler) -> list[str]:
    notes = []
    if overruled:
        asking = "the pragma" if overruled[0].file == sources.main else overruled[0].file
        notes.append(f"Compiled with {compiler}, although {asking} specifies {overruled[0].versions}.")
    if sources.package is OPENZEPPELIN_4:
        notes.append(f"The imports match OpenZeppelin 4, so {OPENZEPPELIN_4.version} was used.")
    return notes


def _fits(contract: Artifact, ledger: LedgerParameters) -> bool:
    misfit = find_misfit(contract.bytecode, contract.runtime, ledger.gas_limit - _CONSTRUCTOR_GAS)
    is_allowed = len(contract.runtime) <= ledger.max_code_bytes and len(contract.bytecode) <= 2 * ledger.max_code_bytes
    return is_allowed and misfit is None


def check_size(contract: Artifact, max_code_bytes: int) -> None:
    """Raise CompileFailed if the chain would not accept the contract."""
    if len(contract.runtime) > max_code_bytes:
        size = f"{len(contract.runtime)} bytes of code, but this chain allows only {max_code_bytes}"
        raise fail(f"{contract.name} has {size}. Move some code into a library or another contract.")


def _build_request(sources: SourceSet, overruled: Sequence[Pragma], settings: Mapping[str, Any]) -> dict[str, Any]:
    def prepare(name: str, text: str) -> str:
        if text.count(_LICENCE) > 1:  # files that were pasted into one; solc would refuse the second licence
            text = re.sub(rf"(?m)^[ \t]*// *{_LICENCE}", lambda comment: comment[0].lower(), text)
        return blank_pragmas(text, (pragma for pragma in overruled if pragma.file == name))

    selection = {"*": {"*": _OUTPUTS, "": ["ast"]}}
    return {
        "language": "Solidity",
        "sources": {name: {"content": prepare(name, text)} for name, text in sources.get_texts().items()},
        "settings": {**settings, "remappings": sources.remappings, "outputSelection": selection},
    }


async def _run(request: Mapping[str, Any], toolchain: tools.Toolchain, compiler: tools.Compiler) -> dict[str, Any]:
    try:
        async with asyncio.timeout(tools.TIMEOUT_S):
            answer = await toolchain.run(msgspec.json.encode(request), compiler)
        return msgspec.json.decode(answer, type=dict[str, Any])
    except TimeoutError:
        raise fail(f"the compiler took more than {tools.TIMEOUT_S} seconds") from None
    except (msgspec.DecodeError, RecursionError, UnicodeDecodeError) as error:
        raise fail(f"the compiler's output cannot be read: {error}") from None


def _find_remedy(settings: dict[str, Any], errors: list[Any], fits: bool) -> dict[str, Any]:
    """Return the settings to try next, or the same if others would not help."""
    messages = " ".join(str(dig(error, "message")) for error in errors)
    if "Invalid EVM version" in messages:  # a compiler from before the fork
        if earlier := _EARLIER_FORKS.get(settings.get("evmVersion", "")):
            return settings | {"evmVersion": earlier}
        return {name: value for name, value in settings.items() if name != "evmVersion"}
    if "Stack too deep" in messages:
        return settings | _OPTIMIZED | {"viaIR": True}
    return settings if fits else settings | _OPTIMIZED


def _read_answer(sources: SourceSet, answer: Mapping[str, Any]) -> SolidityBuild:
    """Offer the main source's contracts, or else its libraries, or else the contracts that it imports.

    The console's text is left out, so that the debugger steps over it, and runs don't carry it.
    """
    texts = {name: {"content": text} for name, text in sources.get_texts().items() if name not in get_console_sources()}
    compiled = read_build({"sources": texts}, answer)
    own = _list_definitions(answer, sources.main, compiled)
    imported = [found for path in texts for found in _list_definitions(answer, path, compiled)]
    contracts = [artifact for kind, artifact in own or imported if kind == "contract"]
    products = {product.name for contract in contracts for product in list_products(contract, contracts)}
    contracts.sort(key=lambda contract: contract.name in products)
    return SolidityBuild(tuple(contracts or [library for _, library in own]), compiled)


def _list_definitions(answer: Mapping[str, Any], path: str, compiled: Iterable[Artifact]) -> list[tuple[str, Artifact]]:
    """Return kind and code of what a file defines: from the last to the first, and bases of the others at the end."""
    nodes = get_list(answer, "sources", path, "ast", "nodes")
    definitions = [node for node in reversed(nodes) if dig(node, "nodeType") == "ContractDefinition"]
    bases = {base for node in definitions for base in get_list(node, "linearizedBaseContracts")[1:]}
    definitions.sort(key=lambda node: node["id"] in bases)
    artifacts = {artifact.name: artifact for artifact in compiled if artifact.path == path}
    return [(node["contractKind"], artifacts[node["name"]]) for node in definitions if node["name"] in artifacts]
