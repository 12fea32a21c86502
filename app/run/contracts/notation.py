"""How the values of a contract are written: as the language that it is written in would."""

from app.base.storage.file_names import has_suffix
from app.run.address_holders import Holders
from app.run.contracts.values import UNITS
from chain.contracts.abi import Abi
from chain.contracts.artifact import Artifact
from chain.ledger.parameters import LedgerParameters

_SOLC_MARK = b"\x64solc\x43"
"""In the metadata that solc appends to code. It tells the language of an artifact without a source."""


def is_solidity(artifact: Artifact) -> bool:
    """Return whether a contract is written in Solidity."""
    return has_suffix(artifact.path, ".sol") or artifact.compiler.startswith("solc") or _SOLC_MARK in artifact.bytecode


def is_in_ether(ledger: LedgerParameters) -> bool:
    """Return whether a run's coin is one ether."""
    return ledger.coin == UNITS["ether"]


def is_token(abi: Abi) -> bool:
    """Return whether a contract is probably a token. ERC-20 makes ``decimals`` optional."""
    names = {function.name for function in abi.functions}
    return "decimals" in names or names >= {"balanceOf", "transfer", "totalSupply"}


def counts_coins(abi: Abi) -> bool:
    """Return whether a contract's amounts are probably coins: it accepts coins, and is no token."""
    return not is_token(abi) and (abi.receives or any(function.mutability == "payable" for function in abi.functions))


def adapt_holders(holders: Holders, *artifacts: Artifact | None) -> Holders:
    """Return holders that write ``0x…`` if any contract is in Solidity, and ether if the first one deals in it."""
    known = [artifact for artifact in artifacts if artifact is not None]
    counts_ether = bool(known) and is_in_ether(holders.ledger) and counts_coins(known[0].abi)
    return holders.adapt(is_ethereum=any(map(is_solidity, known)), counts_ether=counts_ether)
