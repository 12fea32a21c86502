"""The Ethereum Virtual Machine on its own (docs/contracts/machine.md)."""

from chain.contracts.evm import *
