"""Chains that a server starts with: one with a unique chain ID, or a dev chain that replaces Anvil."""

import secrets
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Final

from msgspec.structs import replace

from app.run.saves.starting import name_chain
from app.server.host import SessionHost
from chain.errors import InvalidInput
from chain.ledger.parameters import MAINNET
from chain.scenario import AccountParameters, Scenario
from chain.units import Address
from chain.wallet.address import encode_ethereum_address
from chain.wallet.derivation import derive_key, is_ethereum_path
from chain.wallet.mnemonic import check_phrase, to_seed

DEV_CHAIN_ID: Final = 31_337
ACCOUNTS: Final = 10
COINS: Final = 10_000
CREATE2: Final = AccountParameters(
    "0x4e59b44847b379578588920cA78FbF26c0B4956C",
    0,
    "0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe0"
    "3601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3",
)
"""The deterministic deployment proxy, at the address where Foundry expects it."""
NEVER_US: Final = 10**17
"""Test suites skip years, during which pending transactions must not expire."""
PHRASE: Final = "test test test test test test test test test test test junk"
"""The public recovery phrase of Anvil and Hardhat."""
PATH: Final = "m/44'/60'/0'/0/"


@dataclass(frozen=True)
class Startup:
    """How a dev chain's node begins, apart from what its scenario says."""

    keys: Mapping[Address, int] = field(default_factory=dict, repr=False)
    automine: bool = True
    block_time_s: float = 0
    base_fee: int | None = None
    """Of the first block, in wei. Without it, that block's fee follows from the empty genesis block."""
    gas_price: int | None = None
    """The price to suggest, in wei."""
    impersonates_all: bool = False


@cache
def list_accounts(phrase: str = PHRASE, count: int = ACCOUNTS, path: str = PATH) -> dict[Address, int]:
    """Return the private keys of a dev chain by account. Raises InvalidInput for a wrong phrase or path."""
    prefix = path.rstrip("/")
    if not is_ethereum_path(f"{prefix}/0"):
        raise InvalidInput("derivation path", path, f"an Ethereum path without the account's number, such as {PATH}")
    seed = to_seed(check_phrase(phrase))
    keys = [derive_key(seed, f"{prefix}/{number}") for number in range(count)]
    return {key.address: int.from_bytes(key.private_key.reveal()) for key in keys}


def fund_accounts(scenario: Scenario, addresses: Iterable[Address], coins: int = COINS) -> Scenario:
    """Return the scenario with these accounts in place of Anvil's. It keeps its other accounts."""
    funded = [AccountParameters(encode_ethereum_address(address), coins) for address in addresses]
    replaced = {account.address.lower() for account in funded} | {f"0x{address.hex()}" for address in list_accounts()}
    others = [account for account in scenario.account if account.address.lower() not in replaced]
    return replace(scenario, account=(*funded, *others))


def give_chain_id(scenario: Scenario) -> Scenario:
    """Return the scenario with a unique chain ID, unless it sets one.

    Wallets cache nonces by chain ID, so a reused ID would make them continue from the previous run's nonces.
    """
    return name_chain(scenario, secrets.randbits(64))


def build_dev_chain(scenario: Scenario) -> Scenario:
    """Return the scenario as a dev chain: with amounts in wei, today's date, and Anvil's accounts and chain ID.

    It keeps the accounts and the chain ID that it sets itself.
    """
    accounts = scenario.account or fund_accounts(scenario, list_accounts()).account
    chain_id = DEV_CHAIN_ID if scenario.ledger.chain_id == MAINNET else scenario.ledger.chain_id
    own = {"chain_id": chain_id, "decimals": 18, "is_for_tests": True, "start_s": int(time.time())}
    ledger = replace(scenario.ledger, **own, expiry_us=NEVER_US)
    return replace(scenario, ledger=ledger, account=(*accounts, CREATE2))


def describe_chain(host: SessionHost, url: str) -> Iterator[str]:
    """Yield the connection details that Anvil prints at startup."""
    yield "Accounts (the private keys are public, so never send them real funds):"
    for number, (address, key) in enumerate(list_accounts().items()):
        yield f"({number}) {encode_ethereum_address(address)} 0x{key:064x}"
    yield f"Chain ID: {host.world.setup.ledger.chain_id}"
    yield "If your wallet uses a wrong nonce, clear its activity data for this network."
    yield f"Listening on {url}; for another node's view of the chain, use {url}/rpc/NODE"
