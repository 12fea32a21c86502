"""The parameters of a ledger.

Defaults follow Ethereum (gas, base fee, mempool as in go-ethereum) and Bitcoin (subsidy and halving), scaled to blocks
of about forty transfers, which a class can still read. Simplification: all parameters are fixed for the whole run.
"""

from typing import Annotated, Literal

import msgspec
from msgspec import Meta

from chain.ledger.reward_halving import compute_subsidy
from chain.units import COIN, COIN_DECIMALS, HOUR, Amount, format_amount

MAX_UNITS = (1 << 63) - 1
"""The maximum gas price and, with nine decimals, the maximum amount: what eight signed bytes can hold."""
MAINNET = 1
"""The chain ID of Ethereum's mainnet."""
MAX_WEI = (1 << 127) - 1
"""The maximum amount with eighteen decimals."""
UNLIMITED_CODE_BYTES = 1 << 30
"""A limit for the size of contracts that none can reach."""

TRANSFER_GAS = 21_000
"""Gas of a transaction without a memo. Source: Ethereum Yellow Paper, appendix G, G_transaction."""


class LedgerParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True, gc=False, repr_omit_defaults=True):
    """The parameters of a run's ledger."""

    chain_id: Annotated[int, Meta(ge=1, le=MAX_UNITS)] = 1
    """Identifies the chain, so that transactions cannot be replayed on another. Unless you set it, ``run``, ``play``
    and ``tell`` derive one from the seed. Source: EIP-155."""
    gas_limit: Annotated[int, Meta(ge=TRANSFER_GAS, le=10**12)] = 900_000
    """Maximum gas of a block. The base fee aims at half of it (EIP-1559). The default has room for 42 transfers without
    memo; Ethereum's mainnet had 30 000 000."""
    initial_base_fee_per_gas: Annotated[int, Meta(ge=0, le=10**15)] = 1_000
    """Base fee of the genesis block, in units per gas: 0.021 coins per transfer. High enough that a change by an eighth
    is a whole number even after years of empty blocks. Source: EIP-1559, INITIAL_BASE_FEE, scaled."""
    initial_subsidy: Annotated[int, Meta(ge=0, le=10**6 * COIN)] = 50 * COIN
    """Block subsidy before the first halving, in 10⁻⁹ coins. Source: Bitcoin Core, validation.cpp, GetBlockSubsidy."""
    halving_interval_blocks: Annotated[int, Meta(ge=1, le=10**9)] = 210_000
    """Number of blocks between halvings. Source: Bitcoin Core, chainparams.cpp, nSubsidyHalvingInterval."""
    max_transactions: Annotated[int, Meta(ge=1, le=10**7)] = 5_120
    """Capacity of a node's mempool. Source: go-ethereum 1.13 legacypool, GlobalSlots 4096 + GlobalQueue 1024."""
    expiry_us: Annotated[int, Meta(ge=1, le=MAX_UNITS)] = 3 * HOUR
    """Virtual microseconds after which a pending transaction is dropped. Source: go-ethereum legacypool, Lifetime
    (Bitcoin Core: two weeks)."""
    replacement_bump_percent: Annotated[int, Meta(ge=0, le=1_000)] = 10
    """Minimum increase of both fees in a replacement, in percent. Source: go-ethereum legacypool, PriceBump."""

    decimals: Literal[9, 18] = 9
    """Decimals of a coin. With 9, amounts are in 10⁻⁹ coins. With 18, they are in wei, as Ethereum's contracts and
    tools expect, and a base fee or tip of 1000 is 1 gwei per gas."""
    start_s: Annotated[int, Meta(ge=0, le=10**12)] = 0
    """Unix time of the genesis block, for timestamps in contracts."""

    is_for_tests: bool = False
    """Whether balances can be set, and transactions in replaced blocks are dropped, as test suites expect."""
    fork: Literal["prague", "osaka"] = "osaka"
    """The Ethereum fork whose rules apply to contracts."""
    max_code_bytes: Annotated[int, Meta(ge=1, le=UNLIMITED_CODE_BYTES)] = 24_576
    """Maximum size of a contract. Its initcode may be twice as long. Source: EIP-170 and EIP-3860."""

    @property
    def coin(self) -> int:
        """Units in one coin."""
        return COIN * self.gwei

    @property
    def gwei(self) -> int:
        """Units in 10⁻⁹ coins, in which consensus always counts, as on Ethereum."""
        return 1 if self.decimals == COIN_DECIMALS else COIN

    @property
    def price_step(self) -> int:
        """Factor for fees per gas that are set by scenarios and simulated people."""
        return 1 if self.decimals == COIN_DECIMALS else 10**6

    @property
    def max_units(self) -> int:
        """The maximum amount or balance."""
        return MAX_UNITS if self.decimals == COIN_DECIMALS else MAX_WEI

    def format(self, amount: int) -> str:
        """Format an amount exactly, in coins."""
        return format_amount(amount, coin_decimals=self.decimals)

    def compute_subsidy(self, height: int) -> Amount:
        """Return the subsidy of the block at ``height``, in units."""
        return compute_subsidy(height, self.initial_subsidy * self.gwei, self.halving_interval_blocks)


NINE_DECIMALS = LedgerParameters()
"""Default for functions without a ledger."""
