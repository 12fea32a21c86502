"""A state on which several messages can be tried in turn, without changing the state beneath it."""

from dataclasses import dataclass, field

from chain.contracts.evm.host import Account, Host
from chain.units import Address, Hash


@dataclass(slots=True)
class ScratchHost:
    """Keeps what is written to it, and reads all else from another host."""

    base: Host
    accounts: dict[Address, Account | None] = field(default_factory=dict)
    codes: dict[Address, bytes] = field(default_factory=dict)
    words: dict[tuple[Address, int], int] = field(default_factory=dict)

    def get_account(self, address: Address) -> Account | None:
        return self.accounts[address] if address in self.accounts else self.base.get_account(address)

    def get_code(self, address: Address) -> bytes:
        return self.codes[address] if address in self.codes else self.base.get_code(address)

    def get_storage(self, address: Address, key: int) -> int:
        return self.words[address, key] if (address, key) in self.words else self.base.get_storage(address, key)

    def has_storage(self, address: Address) -> bool:
        return self.base.has_storage(address) or any(owner == address for owner, _ in self.words)

    def get_block_hash(self, number: int) -> Hash:
        return self.base.get_block_hash(number)

    def set_account(self, address: Address, account: Account | None) -> None:
        self.accounts[address] = account

    def set_code(self, address: Address, code: bytes) -> None:
        self.codes[address] = code

    def set_storage(self, address: Address, key: int, value: int) -> None:
        self.words[address, key] = value
