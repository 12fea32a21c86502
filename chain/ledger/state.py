"""The state of all accounts: an immutable Merkle trie.

`put_accounts` returns a new state that shares everything unchanged with the old one, so each branch of the block tree
has its own state at little cost. Equal accounts give an equal root, regardless of the order of writes. Empty accounts
are not stored (EIP-161).

A 20-byte key is an account's address. A contract's code is stored under its address and a zero byte; a storage value
under the address, a byte of one and the 32-byte slot. All data of a contract is therefore a single subtree, with the
same proofs, branches and comparisons as accounts.
"""

from collections.abc import Iterator, Mapping
from typing import Final

import msgspec

from chain.crypto.trie import EMPTY_TRIE, Difference, Trie, TrieProof
from chain.encoding import build_reader, encode
from chain.units import Address, Amount, Hash
from chain.wallet.address import ADDRESS_BYTES


class AccountState(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True, gc=False):
    """An account's nonce and balance."""

    nonce: int = 0
    """Number of transactions sent, and the nonce of the next one."""
    balance: int = 0
    """Units it owns."""


EMPTY_ACCOUNT: Final = AccountState()
CODE_MARK: Final = b"\x00"
STORAGE_MARK: Final = b"\x01"
_read_account: Final = build_reader(AccountState)


def compute_storage_key(address: Address, slot: int) -> bytes:
    """Return the trie key of a contract's storage slot."""
    return address + STORAGE_MARK + slot.to_bytes(32)


def encode_word(word: int) -> bytes | None:
    """Return a word without leading zeros, or None for 0, which is not stored."""
    return word.to_bytes((word.bit_length() + 7) // 8) if word else None


class State:
    """All accounts after a given block."""

    __slots__ = ("_trie",)

    def __init__(self, trie: Trie = EMPTY_TRIE) -> None:
        self._trie = trie

    @property
    def root(self) -> Hash:
        """The Merkle root of the state."""
        return self._trie.root

    def get_account(self, address: Address) -> AccountState:
        """Return an account, or the empty one if the address is unknown."""
        data = self._trie.get(address)
        return EMPTY_ACCOUNT if data is None else _read_account(data)

    def put_accounts(self, accounts: Mapping[Address, AccountState]) -> State:
        """Return a new state with these accounts replaced."""
        changes = ((key, None if account == EMPTY_ACCOUNT else encode(account)) for key, account in accounts.items())
        return State(self._trie.put_many(changes))

    def put_contracts(self, codes: Mapping[Address, bytes], storage: Mapping[tuple[Address, int], int]) -> State:
        """Return a new state with these codes and storage values; a value of 0 removes the slot."""
        changes: list[tuple[bytes, bytes | None]] = [
            (address + CODE_MARK, code or None) for address, code in codes.items()
        ]
        changes += [(compute_storage_key(*location), encode_word(word)) for location, word in storage.items()]
        return State(self._trie.put_many(changes))

    def get_code(self, address: Address) -> bytes:
        """Return a contract's code; empty for other accounts."""
        return self._trie.get(address + CODE_MARK) or b""

    def get_storage(self, address: Address, slot: int) -> int:
        """Return a storage value of a contract, 0 by default."""
        return int.from_bytes(self._trie.get(compute_storage_key(address, slot)) or b"")

    def iterate_storage(self, address: Address) -> Iterator[tuple[int, int]]:
        """Yield the storage slots and values of a contract, in order of slots."""
        prefix = address + STORAGE_MARK
        for key, data in self._trie.items(prefix):
            yield int.from_bytes(key[len(prefix) :]), int.from_bytes(data)

    def iterate_contracts(self) -> Iterator[tuple[Address, bytes]]:
        """Yield all contracts with their code, in order of addresses. Visits every account."""
        for key, data in self._trie.items():
            if len(key) == ADDRESS_BYTES + 1:
                yield Address(key[:ADDRESS_BYTES]), data

    def iterate_accounts(self) -> Iterator[tuple[Address, AccountState]]:
        """Yield all accounts, in order of addresses."""
        for key, data in self._trie.items():
            if len(key) == ADDRESS_BYTES:
                yield Address(key), _read_account(data)

    def iterate_differences(self, other: State) -> Iterator[Difference]:
        """Yield ``(key, value here, value there)`` where two states differ, by key. Equal subtrees are skipped."""
        return self._trie.diff(other._trie)

    def compute_total_balance(self) -> Amount:
        """Return the total balance of all accounts, in units. Visits every account."""
        return Amount(sum(account.balance for _, account in self.iterate_accounts()))

    def prove_account(self, address: Address) -> TrieProof:
        """Return a proof of an account or its absence."""
        return self._trie.prove(address)
