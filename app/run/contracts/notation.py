"""How the values of a contract are written: as the language that it is written in would."""

from collections.abc import Callable
from functools import partial

from app.base.formatting import format_coins
from app.base.storage.file_names import has_suffix
from app.run.address_holders import Holders
from app.run.contracts.values import UNITS
from app.run.payments.token_units import distinguish_from_coin
from app.run.payments.tokens import Token
from chain.contracts.abi import Abi, Function, Parameter
from chain.contracts.artifact import Artifact
from chain.contracts.library import iter_matching
from chain.ledger.parameters import LedgerParameters

_SOLC_MARK = b"\x64solc\x43"
"""In the metadata that solc appends to code. It tells the language of an artifact without a source."""
_AMOUNTS = ("amount", "value", "wad", "supply")
"""Parameter names that contracts use for amounts of coins or tokens."""
_TOKEN_AMOUNTS = ("balanceOf(address)", "totalSupply()", "allowance(address,address)")
_IN_COINS = ("crowdfunding", "vault")
"""The cards' contracts whose amounts are all coins."""

AmountWriter = Callable[[int], str]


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


def is_amount(parameter: Parameter) -> bool:
    """Return whether a parameter's name says that it is an amount."""
    return str(parameter.type) == "uint256" and parameter.name.strip("_") in _AMOUNTS


def returns_amount(function: Function) -> bool:
    """Return whether a function of a token returns an amount of it, according to ERC-20."""
    return function.signature in _TOKEN_AMOUNTS and [str(output.type) for output in function.outputs] == ["uint256"]


def write_tokens(token: Token, amount: int) -> str:
    """Return ``2.5 PZZ``. The largest number stands for an allowance without a limit."""
    shown = distinguish_from_coin(token)
    return f"unlimited {shown.unit}" if amount == 2**256 - 1 else shown.write(amount)


def find_amount_writer(token: Token | None, artifact: Artifact | None, holders: Holders) -> AmountWriter | None:
    """Return how to write a contract's amounts with their unit; None if that is unknown, or the text is for copying."""
    if holders.is_in_full or artifact is None:
        return None
    if token is not None and token.decimals:
        return partial(write_tokens, token)
    is_in_coins = any(known.name in _IN_COINS for known in iter_matching(artifact.runtime))
    return partial(format_coins, ledger=holders.ledger) if is_in_coins else None


def adapt_holders(holders: Holders, *artifacts: Artifact | None) -> Holders:
    """Return holders that write ``0x…`` if any contract is in Solidity, and ether if the first one deals in it."""
    known = [artifact for artifact in artifacts if artifact is not None]
    counts_ether = bool(known) and is_in_ether(holders.ledger) and counts_coins(known[0].abi)
    return holders.adapt(is_ethereum=any(map(is_solidity, known)), counts_ether=counts_ether)
