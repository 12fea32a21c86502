"""Bitcoin's networks. A block doesn't name its own, but its parent, its target or its work gives it away."""

from functools import cache
from typing import Final, NamedTuple

from btclib.block import Block, BlockHeader
from btclib.block.genesis import genesis_block
from btclib.block.proof_of_work import target_from_bits
from btclib.consensus import CONSENSUS_PARAMS, ConsensusParams

NETWORKS: Final = ("mainnet", "testnet", "testnet4", "signet", "regtest")
LEAST_DIFFICULTIES: Final = {2011: 10**4, 2012: 10**6, 2014: 10**9, 2018: 10**12}
"""Mainnet's difficulty has stayed above these since each year began."""
TESTNET3_HEIGHT: Final = 2_000_000
"""Testnet 3 was beyond this height when testnet 4 began."""
SIGNET_HEADER: Final = bytes.fromhex("ecc7daa2")
"""Marks the block's signature in the output with the witness commitment (BIP 325)."""


class Network(NamedTuple):
    """The network by whose rules some data is judged."""

    name: str
    evidence: str
    """Why this one, as the words that follow its name."""

    @property
    def parameters(self) -> ConsensusParams:
        """Its constants."""
        return CONSENSUS_PARAMS[self.name]

    def describe(self) -> str:
        """Return its name, with the evidence."""
        return f"{self.name}, {self.evidence}"

    def allows_target(self, header: BlockHeader) -> bool:
        """Return whether a block of this network can have a header's target at its date."""
        if self.parameters.pow_no_retargeting:
            return header.bits == self.parameters.pow_limit_bits
        floors = [least for year, least in LEAST_DIFFICULTIES.items() if year <= header.time.year]
        difficulty = max(floors, default=1) if self.name == "mainnet" else 1
        return (
            0 < compute_target(header) * difficulty <= int.from_bytes(target_from_bits(self.parameters.pow_limit_bits))
        )


ASSUMED: Final = Network("mainnet", "assumed: the data doesn't show its network")
_BY_TARGET: Final = (
    Network("mainnet", "judging by its work"),
    Network("testnet", "presumably: too little work for mainnet at that date"),
    Network("signet", "judging by its target, which is too easy for mainnet"),
    Network("regtest", "judging by its target, which takes almost no work"),
)


def compute_target(header: BlockHeader) -> int:
    """Return the number that a header's hash must not exceed; 0 if its bits are not a valid target."""
    size = header.bits[0]
    digits = int.from_bytes(header.bits[1:])
    target = (digits << 8 * size) >> 24
    return 0 if digits >> 23 or target >> 256 else target


@cache
def _get_genesis(name: str) -> BlockHeader:
    return genesis_block(name).header


def find_by_genesis(block_hash: bytes) -> Network | None:
    """Return the network that begins with a block."""
    names = [name for name in NETWORKS if _get_genesis(name).hash == block_hash]
    return Network(names[0], "judging by the hash of its genesis block") if names else None


def identify_network(block: Block, height: int | None) -> Network:
    """Return the network that a block or header fits best."""
    header = block.header
    if network := find_by_genesis(header.hash) or find_by_genesis(header.previous_block_hash):
        return network
    network = next((network for network in _BY_TARGET if network.allows_target(header)), ASSUMED)
    if network.name != "testnet":
        return network
    locks = [output.script_pub_key.script for coinbase in block.transactions[:1] for output in coinbase.vout]
    if any(SIGNET_HEADER in lock for lock in locks):
        return Network("signet", "judging by the signature in its coinbase")
    is_young = height is not None and height < TESTNET3_HEIGHT and header.time >= _get_genesis("testnet4").time
    return network._replace(name="testnet4") if is_young else network
