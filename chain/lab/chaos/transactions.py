"""The transactions of a plan: payments, stake and contracts, and invalid ones that no block may contain."""

from collections.abc import Iterator
from typing import Any, Final

from msgspec.structs import replace

from chain.contracts.addresses import compute_create_address
from chain.crypto.signatures import get_public_key
from chain.lab.chaos.steps import Dice
from chain.ledger.actions import Action, Batch, Call, Create, Deposit, Exit, Transfer, Vote
from chain.ledger.multisig import Policy, build_policy, get_address
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters
from chain.ledger.signing import join_signatures, sign_for_policy, sign_transaction
from chain.ledger.state import AccountState
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.randomness import draw_bytes
from chain.units import Address

STRANGER: Final = Address(bytes([1]) * 20)
CONTRACT: Final = bytes.fromhex(
    "345f55"  # store the amount received; 0 clears the slot, which refunds gas
    "36600d57"  # with call data, jump to 13
    "000000000000"  # stop
    "5b36600114601657"  # 13: with one byte of data, jump to 22
    "fe"  # use up all gas
    "5b5f5ffd"  # 22: revert
)
"""A contract that keeps what it is paid, and fails if it is given data."""
INITCODE: Final = bytes.fromhex(f"60{len(CONTRACT):02x}8060095f395ff3") + CONTRACT
GAS_LIMIT: Final = 100_000


class Payer:
    """An account of plans. The first one is in every plan's genesis block."""

    def __init__(self, seed: int, ledger: LedgerParameters, *number: int) -> None:
        self._key = draw_bytes(seed, 32, "chaos-payer", *number)
        self._ledger = ledger
        self._authority: bytes | Policy = get_public_key(self._key)

    @property
    def address(self) -> Address:
        """The account's address."""
        return get_address(self._authority)

    def sign(self, nonce: int, action: Action, **changes: Any) -> SignedTransaction:
        """Return a transaction with ample gas and fees, unless ``changes`` set these fields."""
        transaction = Transaction(
            chain_id=self._ledger.chain_id,
            authority=self._authority,
            nonce=nonce,
            gas_limit=GAS_LIMIT,
            max_fee_per_gas=3000 * self._ledger.price_step,
            max_tip_per_gas=0,
            action=action,
        )
        return self._add_signature(replace(transaction, **changes))

    def _add_signature(self, transaction: Transaction) -> SignedTransaction:
        return sign_transaction(transaction, self._key)

    def iter_valid(self, dice: Dice, validators: tuple[Address, ...]) -> Iterator[SignedTransaction]:
        """Yield the deployment of ``CONTRACT``, and then other transactions in order of their nonces."""
        coin = self._ledger.coin
        contract = compute_create_address(self.address, 0)
        amount = 1 + dice.below(coin)
        actions: list[Action] = [
            Transfer(dice.choose((self.address, contract, *validators[:1])), amount, "chaos"),
            Batch((Transfer(STRANGER, amount), Transfer(self.address, 2), Transfer(STRANGER, 1))),
            Call(contract, amount),
            Call(contract),
            Call(contract, amount, bytes(1)),
            Call(contract, amount, bytes(2)),
            Create(amount, b"\xfe"),
        ]
        actions = dice.shuffle(actions)[:4]
        if validators:
            validator = dice.choose(validators)
            deposit = Deposit(dice.choose((1, 32)) * coin, validator)
            actions += dice.shuffle((deposit, deposit, Vote((validator,)), Exit(validator), Exit(validators[0])))
        for nonce, action in enumerate([Create(amount, INITCODE), *dice.shuffle(actions)]):
            tip = dice.choose((0, 7, 400, 3000))  # the fee cap cuts the highest one short
            yield self.sign(nonce, action, max_tip_per_gas=tip * self._ledger.price_step)

    def build_invalid(self, account: AccountState, base_fee: int) -> dict[str, tuple[SignedTransaction, ...]]:
        """Return bodies of blocks that each break one rule by as little as possible, by what is wrong."""
        nonce = account.nonce
        payment = Transfer(STRANGER, 1)
        valid = self.sign(nonce, payment)
        fees = GAS_LIMIT * valid.transaction.max_fee_per_gas
        too_much_gas = self._ledger.gas_limit - TRANSFER_GAS + 1
        return {
            "the same transaction twice": (valid, valid),
            "a gap between nonces": (self.sign(nonce + 1, payment),),
            "a transaction for another chain": (self.sign(nonce, payment, chain_id=self._ledger.chain_id + 1),),
            "a forged signature": (SignedTransaction(replace(valid.transaction, max_tip_per_gas=1), valid.signature),),
            "an overdraft": (self.sign(nonce, Transfer(STRANGER, account.balance - fees + 1)),),
            "a negative amount": (self.sign(nonce, Transfer(self.address, -1)),),
            "a fee cap below the base fee": (self.sign(nonce, payment, max_fee_per_gas=base_fee - 1),),
            "too little gas for a payment": (self.sign(nonce, payment, gas_limit=TRANSFER_GAS - 1),),
            "more gas than its limit": (valid, self.sign(nonce + 1, payment, gas_limit=too_much_gas)),
        }


class LockedPayer(Payer):
    """An account that needs two of three keys, and may not pay before a time."""

    def __init__(self, seed: int, ledger: LedgerParameters, not_before_us: int) -> None:
        super().__init__(seed, ledger)
        self.not_before_us = not_before_us
        self._keys = [draw_bytes(seed, 32, "chaos-policy", number) for number in range(3)]
        self._authority = build_policy(2, tuple(map(get_public_key, self._keys)), not_before_us)

    def _add_signature(self, transaction: Transaction) -> SignedTransaction:
        return join_signatures(transaction, [sign_for_policy(transaction, key) for key in self._keys[:2]])
