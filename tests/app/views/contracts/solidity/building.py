"""Compiles Solidity as the editor does. Needs the fixture ``solidity``."""

from pathlib import Path

from app.views.contracts.solidity.build import SolidityBuild, choose_compiler, compile_solidity
from app.views.contracts.solidity.packages import OPENZEPPELIN, OPENZEPPELIN_4
from app.views.contracts.solidity.sources import SourceOrigin, SourceSet
from app.views.contracts.solidity.toolchain import get_toolchain
from chain.ledger.parameters import LedgerParameters


async def build(folder: Path, source: str, fork="osaka", gas_limit: int = 10_000_000) -> SolidityBuild:
    toolchain = get_toolchain()
    archives = {package: toolchain.read_archive(package) for package in (OPENZEPPELIN, OPENZEPPELIN_4)}
    sources = SourceSet(source, SourceOrigin(folder / "Main.sol"), archives, allowed=[folder.resolve().parent])
    ledger = LedgerParameters(fork=fork, gas_limit=gas_limit)
    return await compile_solidity(sources, ledger, toolchain, await choose_compiler(sources, toolchain))
