"""The actions that a transaction can have, combined in the union ``Action``.

Each action defines what it takes from the sender in addition to the fee (``amount``), its direct payments
(``get_payments``), the size of its data on the chain (``payload_size``) and the checks that do not depend on the state
(``check``). chain/ledger/execution.py applies them.

Money and messages: `Transfer`, `Batch`, `Create`, `Call`. For consensus: `Vote`, `Deposit`, `Exit`. Records without
further effect: `Anchor`, `Commit`. For tests: `SetBalance`.

Sources: Yellow Paper, section 4.2 (transfer, contract creation, message call); EIP-3860 (size of initcode); EOSIO's
voteproducer (up to 30 candidates, each with the full weight); EIP-6110 and EIP-7002 (deposits and exits on the ledger).

Simplification: a `Transfer` to a contract does not run its code, like a block reward on Ethereum. A `Call` without data
does. Transactions signed for Ethereum always do.
"""

import re
from operator import attrgetter
from typing import Annotated, Any, ClassVar, Final

import msgspec
from msgspec import Meta

from chain.errors import InvalidTransaction
from chain.ledger.parameters import MAX_UNITS, NINE_DECIMALS, LedgerParameters
from chain.units import Address, Hash
from chain.wallet.address import ADDRESS_BYTES

MAX_MEMO_BYTES: Final = 256
"""Maximum size of a memo in UTF-8. Bitcoin relays 80 bytes of OP_RETURN; this leaves room for a sentence or two."""
MAX_TRANSFERS: Final = 100
"""Maximum number of transfers in a batch."""
MAX_DATA_BYTES: Final = 131_072
"""Maximum size of call data. Source: go-ethereum legacypool, txMaxSize, 128 KiB."""
MAX_CANDIDATES: Final = 30
"""Maximum number of candidates in a vote. Source: EOSIO system contract, voteproducer."""

# Listed explicitly, because `unicodedata` changes between Python versions: C0 and C1 controls, characters that reverse
# or hide text, line separators and surrogates.
_REFUSED_IN_MEMO: Final = re.compile(
    "[\x00-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\U000e0000-\U000e007f\ud800-\udfff]"
)

_Address = Annotated[Address, Meta(min_length=20, max_length=20)]
_Hash = Annotated[Hash, Meta(min_length=32, max_length=32)]


def _alias(field: str) -> Any:
    """Return a property with the value of a field."""
    return property(attrgetter(field))


class _Action(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True, gc=False):
    """Defaults for all actions: no amount and no payments."""

    amount: ClassVar[int] = 0
    """Units taken from the sender in addition to the fee."""
    recipient: ClassVar[Address | None] = None
    """The other account involved, if there is exactly one."""
    memo: ClassVar[str] = ""

    @property
    def data(self) -> bytes:
        """Initcode or call data for the EVM."""
        return b""

    @property
    def payload_size(self) -> int:
        """Size of the data that the chain must store, beyond a plain transfer."""
        return len(self.data)

    def get_payments(self) -> tuple[Transfer, ...]:
        """Return the direct payments of the action."""
        return ()

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Check what does not depend on the state. Raises InvalidTransaction."""


class Transfer(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True, gc=False, tag=1):
    """Transfers money to another account, with an optional memo."""

    recipient: _Address
    amount: int
    """Units."""
    memo: str = ""

    @property
    def data(self) -> bytes:
        """A transfer gives the EVM no data."""
        return b""

    def get_payments(self) -> tuple[Transfer, ...]:
        """Return the transfer itself."""
        return (self,)

    @property
    def payload_size(self) -> int:
        """Size of the memo."""
        return len(self.memo.encode())

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/recipient, ledger/amount, ledger/memo."""
        _check_address("ledger/recipient", "the recipient", self.recipient)
        _check_amount(self.amount, 1, parameters)
        check_memo(self.memo)


class Batch(_Action, frozen=True, tag=2):
    """Several transfers that succeed or fail together."""

    transfers: tuple[Transfer, ...]

    @property
    def amount(self) -> int:  # type: ignore[override]  # a constant in actions without money
        """Total of all transfers, in units."""
        return sum(transfer.amount for transfer in self.transfers)

    def get_payments(self) -> tuple[Transfer, ...]:
        """Return the transfers."""
        return self.transfers

    @property
    def payload_size(self) -> int:
        """Total size of the memos."""
        return sum(transfer.payload_size for transfer in self.transfers)

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/batch, and those of each transfer."""
        if not 1 <= len(self.transfers) <= MAX_TRANSFERS:
            raise InvalidTransaction(
                "ledger/batch", f"the batch has {len(self.transfers)} transfers; it must have 1 to {MAX_TRANSFERS}"
            )
        for transfer in self.transfers:
            transfer.check(parameters)
        _check_amount(self.amount, 1, parameters)


class Create(_Action, frozen=True, tag=3):
    """Deploys a contract: runs ``code`` (initcode), whose output becomes the contract's code."""

    value: int
    """Initial balance of the contract, in units."""
    code: bytes

    amount = _alias("value")
    data = _alias("code")

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/amount, ledger/code."""
        _check_amount(self.value, 0, parameters)
        _check_size("ledger/code", "the initcode", self.code, 2 * parameters.max_code_bytes)


class Call(_Action, frozen=True, tag=4):
    """Calls a contract with ``data``, and with money if the function accepts it."""

    contract: _Address
    value: int = 0
    """Units to transfer."""
    data: bytes = b""

    recipient = _alias("contract")
    amount = _alias("value")

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/recipient, ledger/amount, ledger/data."""
        _check_address("ledger/recipient", "the contract", self.contract)
        _check_amount(self.value, 0, parameters)
        _check_size("ledger/data", "the call data", self.data, MAX_DATA_BYTES)


class Vote(_Action, frozen=True, tag=5):
    """Votes for block producers, each with the sender's full stake. Replaces the previous vote; may be empty."""

    candidates: tuple[_Address, ...]
    """The producers' accounts, without duplicates."""

    @property
    def payload_size(self) -> int:
        """Size of the candidates' addresses."""
        return ADDRESS_BYTES * len(self.candidates)

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/candidates, ledger/recipient."""
        count = len(self.candidates)
        if count > MAX_CANDIDATES or len(set(self.candidates)) < count:
            raise InvalidTransaction(
                "ledger/candidates", f"{count} candidates; at most {MAX_CANDIDATES} are allowed, each once"
            )
        for candidate in self.candidates:
            _check_address("ledger/recipient", "a candidate", candidate)


class Deposit(_Action, frozen=True, tag=6):
    """Deposits stake for a validator. The money leaves the ledger's balances and is managed by consensus."""

    units: int
    """The stake."""
    validator: _Address
    """The validator's account. Under delegated proof of stake, the account whose votes gain weight."""

    recipient = _alias("validator")
    amount = _alias("units")
    payload_size = ADDRESS_BYTES

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/amount, ledger/recipient."""
        _check_amount(self.units, 1, parameters)
        if self.units % parameters.gwei:
            given = parameters.format(self.units)
            raise InvalidTransaction("ledger/amount", f"the stake is {given}; it must have at most 9 decimals")
        _check_address("ledger/recipient", "the validator", self.validator)


class Exit(_Action, frozen=True, tag=7):
    """Requests the return of stake that the sender deposited for a validator. The protocol decides on it."""

    validator: _Address
    """The account of the validator."""

    recipient = _alias("validator")
    payload_size = ADDRESS_BYTES

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction, rule ledger/recipient."""
        _check_address("ledger/recipient", "the validator", self.validator)


class Anchor(_Action, frozen=True, tag=8):
    """Records the hash of another chain's block, so that rewriting that chain can be detected."""

    chain_id: Annotated[int, Meta(ge=0, le=MAX_UNITS)]
    """The other chain."""
    height: Annotated[int, Meta(ge=0, le=MAX_UNITS)]
    block: _Hash

    payload_size = 48


class Commit(_Action, frozen=True, tag=9):
    """Records a commitment: the salted hash of data that only its members can read."""

    commitment: _Hash

    payload_size = 32


class SetBalance(_Action, frozen=True, tag=10):
    """Sets the balance of an account. For test suites, on chains that allow it."""

    account: _Address
    units: int

    recipient = _alias("account")

    def check(self, parameters: LedgerParameters = NINE_DECIMALS) -> None:
        """Raises InvalidTransaction. Rules: ledger/set-balance, ledger/recipient, ledger/amount."""
        if not parameters.is_for_tests:
            raise InvalidTransaction("ledger/set-balance", "only chains for tests (ledger.is_for_tests) allow this")
        _check_address("ledger/recipient", "the account", self.account)
        _check_amount(self.units, 0, parameters)


Action = Transfer | Batch | Create | Call | Vote | Deposit | Exit | Anchor | Commit | SetBalance
"""All actions, as a tagged union."""
Notice = Vote | Deposit | Exit
"""Actions that are passed on to consensus."""


def _check_address(rule: str, what: str, address: bytes) -> None:
    if len(address) != ADDRESS_BYTES:
        raise InvalidTransaction(rule, f"{what} has {len(address)} bytes; an address has {ADDRESS_BYTES}")


def _check_size(rule: str, what: str, data: bytes, most: int) -> None:
    if len(data) > most:
        raise InvalidTransaction(rule, f"{what} has {len(data)} bytes; at most {most} are allowed")


def _check_amount(amount: int, least: int, parameters: LedgerParameters) -> None:
    if not least <= amount <= parameters.max_units:
        given, lowest, highest = map(parameters.format, (amount, least, parameters.max_units))
        raise InvalidTransaction("ledger/amount", f"the amount is {given}; it must be {lowest} to {highest}")


def check_memo(memo: str) -> None:
    """Check a memo: at most 256 bytes of UTF-8, no control characters. Raises InvalidTransaction, rule ledger/memo."""
    refused = _REFUSED_IN_MEMO.search(memo)
    if refused:
        raise InvalidTransaction(
            "ledger/memo", f"the memo has U+{ord(refused[0]):04X} at position {refused.start()}, a control character"
        )
    _check_size("ledger/memo", "the memo", memo.encode(), MAX_MEMO_BYTES)
