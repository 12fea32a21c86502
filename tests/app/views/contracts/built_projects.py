"""The contract Ledger, in the files that Foundry and Hardhat write when they build a project."""

import json
from pathlib import Path
from typing import Any

from chain.contracts.abi import encode_arguments, read_abi
from chain.crypto.keccak import compute_keccak

MATERIAL = Path(__file__).parents[3] / "chain/contracts/material"
COMPILED = json.loads((MATERIAL / "Ledger.json").read_text(encoding="utf-8"))
SOURCE = (MATERIAL / "Ledger.sol").read_text(encoding="utf-8")
PATH = "src/Ledger.sol"
ABI = read_abi(COMPILED["abi"])
INITCODE = bytes.fromhex(COMPILED["evm"]["bytecode"]["object"])
RUNTIME = bytes.fromhex(COMPILED["evm"]["deployedBytecode"]["object"])
CREATION = "0x" + (INITCODE + encode_arguments(ABI.constructor.inputs, ("Books", 7))).hex()
REVERT_LINE = next(number for number, line in enumerate(SOURCE.splitlines(), 1) if "revert Poor" in line)


def encode_call(name: str, *arguments: Any) -> str:
    """Return the data of a call to Ledger."""
    return "0x" + ABI.get_function(name).encode_call(arguments).hex()


def write(path: Path, content: Any) -> None:
    """Write text or JSON, in a folder that may be new."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8", newline="")


def build_with_foundry(root: Path, out: str = "out", name: str = "Ledger") -> Path:
    """Return the artifact's path."""
    write(root / "foundry.toml", f'[profile.default]\nout = "{out}"\n')
    write(root / PATH, SOURCE)
    metadata = {
        "settings": {"compilationTarget": {PATH: name}},
        "sources": {PATH: {"keccak256": "0x" + compute_keccak(SOURCE.encode()).hex()}},
    }
    path = root / out / "Ledger.sol" / "Ledger.json"
    write(path, {"abi": COMPILED["abi"], **COMPILED["evm"], "metadata": metadata, "id": 0})
    write(root / out / "build-info" / "a1.json", {"source_id_to_path": {"0": PATH}})
    return path


def build_with_hardhat(root: Path, version: int) -> None:
    """The sources are only in the build info."""
    write(root / "hardhat.config.ts", 'export default { paths: { artifacts: "./built" } };')
    folder = root / "built" / PATH
    artifact = {"contractName": "Ledger", "sourceName": PATH, "abi": COMPILED["abi"]}
    artifact |= {"bytecode": "0x" + INITCODE.hex(), "deployedBytecode": "0x" + RUNTIME.hex()}
    key = PATH if version == 2 else f"project/{PATH}"
    given = {"input": {"sources": {key: {"content": SOURCE}}}}
    made = {"output": {"sources": {key: {"id": 0}}, "contracts": {key: {"Ledger": COMPILED}}}}
    if version == 2:
        write(folder / "Ledger.json", artifact | {"_format": "hh-sol-artifact-1"})
        write(folder / "Ledger.dbg.json", {"buildInfo": "../../build-info/a1.json"})
        write(root / "built" / "build-info" / "a1.json", given | made)
    else:
        named = {"_format": "hh3-artifact-1", "buildInfoId": "a1", "inputSourceName": key}
        write(folder / "Ledger.json", artifact | named)
        write(root / "built" / "build-info" / "a1.json", given)
        write(root / "built" / "build-info" / "a1.output.json", made)
