"""The state that a transaction reads and changes, on top of a host that is not written to until the end.

All state is in dictionaries whose entries are only set or removed. Each change first appends the old entry to an undo
list. A snapshot is the length of that list, and a rollback pops down to it. Values read from the host are also cached
separately (``_loaded``), so they survive rollbacks.

Inside the EVM, an address is a 160-bit integer, as on the stack.

Invariants: ``slots[address]`` holds exactly the warm keys of an account with their current values (EIP-2929: a key
accessed only in a reverted frame is cold again), ``warm`` exactly the warm addresses. An empty account (EIP-161: nonce
0, balance 0, no code) is equivalent to none.
"""

from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from chain.contracts.evm.host import Account, Host
from chain.contracts.evm.message import Log
from chain.crypto.keccak import compute_keccak_word
from chain.units import Address

DELEGATION_PREFIX: Final = b"\xef\x01\x00"
"""Code prefix of an account that delegates to another account's code (EIP-7702)."""
_DELEGATION_BYTES: Final = 23


class JournaledAccount(NamedTuple):
    """An account in the EVM."""

    nonce: int
    balance: int
    code: bytes


EMPTY: Final = JournaledAccount(0, 0, b"")


def get_delegate(code: bytes) -> int | None:
    """Return the address that an account delegates to, or None for ordinary code."""
    if len(code) == _DELEGATION_BYTES and code.startswith(DELEGATION_PREFIX):
        return int.from_bytes(code[len(DELEGATION_PREFIX) :])
    return None


class Reads(NamedTuple):
    """The code and storage that a message has read."""

    codes: dict[Address, bytes]
    storage: dict[tuple[Address, int], int]

    def are_like(self, host: Host) -> bool:
        """Return whether another host has the same values."""
        return all(host.get_storage(*location) == value for location, value in self.storage.items()) and all(
            host.get_code(name) == code for name, code in self.codes.items()
        )


@dataclass(slots=True, eq=False, repr=False)
class StateJournal:
    """Accounts, storage, transient storage, logs, refund counter and access sets of a transaction."""

    host: Host
    _loaded: dict[int, JournaledAccount] = field(init=False, default_factory=dict)
    _originals: dict[int, dict[int, int]] = field(init=False, default_factory=dict)
    _code_hashes: dict[bytes, int] = field(init=False, default_factory=dict)
    accounts: dict[int, JournaledAccount] = field(init=False, default_factory=dict)
    slots: dict[int, dict[int, int]] = field(init=False, default_factory=dict)
    transient: dict[tuple[int, int], int] = field(init=False, default_factory=dict)
    """Storage that lasts for one transaction (EIP-1153), by address and key."""
    warm: dict[int, bool] = field(init=False, default_factory=dict)
    named: dict[int, set[int]] | None = field(init=False, default=None)
    """If set, it collects the accounts and storage keys that opcodes name, also in frames that revert."""
    created: dict[int, bool] = field(init=False, default_factory=dict)
    """Accounts created in this transaction, including reverted creations, as in the specification."""
    doomed: dict[int, bool] = field(init=False, default_factory=dict)
    """Accounts to remove at the end (EIP-6780)."""
    logs: list[Log] = field(init=False, default_factory=list)
    refund: int = field(init=False, default=0)
    undo: list[tuple[dict[Any, Any], Any, Any]] = field(init=False, default_factory=list)

    def take_snapshot(self) -> tuple[int, int, int]:
        """Return a mark for ``roll_back``."""
        return len(self.undo), len(self.logs), self.refund

    def roll_back(self, mark: tuple[int, int, int]) -> None:
        """Undo all changes since a mark."""
        undo = self.undo
        length, logs, self.refund = mark
        del self.logs[logs:]
        while len(undo) > length:
            entries, key, old = undo.pop()
            if old is None:
                del entries[key]
            else:
                entries[key] = old

    def put(self, entries: dict[Any, Any], key: object, value: object) -> None:
        """Set an entry of a dictionary in a way that can be rolled back."""
        self.undo.append((entries, key, entries.get(key)))
        entries[key] = value

    def get(self, address: int) -> JournaledAccount:
        """Return an account, or EMPTY if it does not exist."""
        state = self.accounts.get(address)
        if state is None:
            name = Address(address.to_bytes(20))
            account = self.host.get_account(name)
            state = EMPTY if account is None else JournaledAccount(*account, self.host.get_code(name))
            self._loaded[address] = self.accounts[address] = state
        return state

    def get_reads(self) -> Reads:
        """Return the code and storage that were read from the host."""
        names = {address: Address(address.to_bytes(20)) for address in (*self._loaded, *self._originals)}
        codes = {names[address]: state.code for address, state in self._loaded.items()}
        slots = self._originals.items()
        return Reads(codes, {(names[address], key): value for address, them in slots for key, value in them.items()})

    def get_code_hash(self, code: bytes) -> int:
        """Return the hash of a code. Cached, because the gas cost does not depend on its length."""
        found = self._code_hashes.get(code)
        if found is None:
            found = self._code_hashes[code] = compute_keccak_word(code)
        return found

    def put_account(self, address: int, nonce: int, balance: int, code: bytes) -> None:
        """Set an account. It must have been read before."""
        self.undo.append((self.accounts, address, self.accounts[address]))
        self.accounts[address] = JournaledAccount(nonce, balance, code)

    def add_balance(self, address: int, amount: int) -> None:
        """Change a balance. The caller must check that it is sufficient."""
        nonce, balance, code = self.get(address)
        self.put_account(address, nonce, balance + amount, code)

    def move(self, source: int, target: int, amount: int) -> None:
        """Transfer money. The caller must check the balance."""
        self.add_balance(source, -amount)
        self.add_balance(target, amount)

    def increment_nonce(self, address: int) -> None:
        """Increment the nonce of an account."""
        nonce, balance, code = self.get(address)
        self.put_account(address, nonce + 1, balance, code)

    def is_taken(self, address: int) -> bool:
        """Return whether an address is unavailable for a new contract (EIP-684, EIP-7610)."""
        state = self.get(address)
        return bool(state.nonce or state.code) or self.host.has_storage(Address(address.to_bytes(20)))

    def touch(self, address: int) -> bool:
        """Warm an address, and return whether it was cold."""
        if address in self.warm:
            return False
        self.undo.append((self.warm, address, None))
        self.warm[address] = True
        return True

    def touch_named(self, address: int) -> bool:
        """Like ``touch``, for an opcode's operand."""
        if self.named is not None:
            self.named.setdefault(address, set())
        return self.touch(address)

    def get_slots(self, address: int) -> dict[int, int]:
        """Return the warm keys of an account with their values. Returns the same dictionary each time."""
        slots = self.slots.get(address)
        if slots is None:
            slots = self.slots[address] = {}
            self._originals[address] = {}
        return slots

    def get_original(self, address: int, key: int) -> int:
        """Return a storage value from before the transaction, or 0 for an account created in it."""
        if address in self.created:
            return 0
        originals = self._originals[address]
        value = originals.get(key)
        if value is None:
            value = originals[key] = self.host.get_storage(Address(address.to_bytes(20)), key)
        return value

    def name_slot(self, address: int, key: int) -> None:
        """Note an opcode's key for the access list, if one is being made."""
        if self.named is not None:
            self.named.setdefault(address, set()).add(key)

    def warm_slot(self, address: int, key: int) -> int:
        """Warm a cold key, and return its value."""
        self.name_slot(address, key)
        slots = self.get_slots(address)
        value = self.get_original(address, key)
        self.undo.append((slots, key, None))
        slots[key] = value
        return value

    def write(self) -> None:
        """Write all changes to the host: first removed accounts, then accounts, code and storage."""
        for address in self.doomed:
            self.accounts[address] = EMPTY
        for address, state in self.accounts.items():
            if state != self._loaded[address]:
                self._write_account(Address(address.to_bytes(20)), state, self._loaded[address])
        for address, slots in self.slots.items():
            if address not in self.doomed:
                name = Address(address.to_bytes(20))
                for key, value in slots.items():
                    if value != self.get_original(address, key):
                        self.host.set_storage(name, key, value)

    def _write_account(self, name: Address, state: JournaledAccount, old: JournaledAccount) -> None:
        if state == EMPTY:
            self.host.set_account(name, None)
            return
        self.host.set_account(name, Account(state.nonce, state.balance))
        if state.code != old.code:
            self.host.set_code(name, state.code)
