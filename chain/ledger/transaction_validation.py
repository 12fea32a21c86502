"""The rules for transactions, one function each. Refusals name the rule and the values that disagree.

`check_validity` checks what never changes for a transaction on a chain (form, chain ID, gas, signature). The other
functions depend on the sender's account and on the block. Sources: Yellow Paper, section 6 (initial tests of intrinsic
validity), EIP-155, EIP-1559. docs/rules.md has a section for each rule.
"""

from collections.abc import Callable

from chain.contracts.evm.forks import FORK_RULES
from chain.contracts.evm.gas import MAX_TRANSACTION_GAS
from chain.contracts.evm.journal import get_delegate
from chain.errors import InvalidTransaction
from chain.ledger.fees import compute_needed_gas
from chain.ledger.multisig import Policy
from chain.ledger.parameters import NINE_DECIMALS, LedgerParameters
from chain.ledger.state import AccountState
from chain.ledger.transaction import SignedTransaction, Transaction, check_form
from chain.units import COIN_SYMBOL, Address, format_time
from chain.wallet.address import ADDRESS_BYTES


def check_validity(signed: SignedTransaction, parameters: LedgerParameters) -> None:
    """Check what does not depend on the state. Raises InvalidTransaction.

    Rules: those of `check_form`, then ledger/chain-id, ledger/gas-limit, ledger/signature.
    """
    transaction = signed.transaction
    check_form(transaction, parameters)
    is_for_any_chain = signed.envelope is not None and transaction.chain_id == 0  # Ethereum transactions before EIP-155
    if transaction.chain_id != parameters.chain_id and not is_for_any_chain:
        raise InvalidTransaction(
            "ledger/chain-id", f"the transaction is for chain {transaction.chain_id}; this is {parameters.chain_id}"
        )
    needed = compute_needed_gas(signed)
    gas_limit = transaction.gas_limit
    block_limit = parameters.gas_limit
    if not needed <= gas_limit <= block_limit:
        raise InvalidTransaction(
            "ledger/gas-limit",
            f"the gas limit is {gas_limit}; the transaction needs {needed}, a block holds {block_limit}",
        )
    fork_rules = FORK_RULES[parameters.fork]
    is_capped = fork_rules.has_gas_cap_in_tests if parameters.is_for_tests else fork_rules.has_gas_cap
    if transaction.is_ethereum and gas_limit > MAX_TRANSACTION_GAS and is_capped:
        raise InvalidTransaction(
            "ledger/gas-limit", f"the gas limit is {gas_limit}; Ethereum allows {MAX_TRANSACTION_GAS} a transaction"
        )
    if signed.envelope and not signed.envelope.s and not parameters.is_for_tests:
        raise InvalidTransaction("ledger/signature", "it is not signed; only chains for tests take it")
    if not signed.is_signature_valid:
        raise InvalidTransaction("ledger/signature", _explain_signature(transaction.authority))


def _explain_signature(authority: bytes | Policy) -> str:
    if isinstance(authority, Policy):
        needed = authority.threshold
        keys = len(authority.public_keys)
        return f"exactly {needed} valid signatures of the policy's {keys} keys are needed, in the order of the keys"
    who = "account 0x" if len(authority) == ADDRESS_BYTES else "public key "
    return f"the signature is not one of {who}{authority.hex()[:16]}…"


def check_no_contract(signed: SignedTransaction, get_code: Callable[[Address], bytes]) -> None:
    """Check that a paying Ethereum account is not a contract. Raises InvalidTransaction, rule ledger/contract.

    Source: EIP-3607. Accounts that delegate to another account's code (EIP-7702) are allowed.
    """
    is_signed = signed.envelope is not None and signed.envelope.s  # otherwise a test suite impersonates an account
    code = get_code(signed.sender) if is_signed else b""
    if code and get_delegate(code) is None:
        raise InvalidTransaction("ledger/contract", f"the sender is a contract with {len(code)} bytes of code")


def check_unlocked(transaction: Transaction, now_us: int) -> None:
    """Check that a time-locked account is unlocked. Raises InvalidTransaction, rule ledger/locked.

    Source: BIP-65, applied to the block's timestamp.
    """
    authority = transaction.authority
    if isinstance(authority, Policy) and now_us < authority.not_before_us:
        raise InvalidTransaction(
            "ledger/locked",
            f"the account is locked until {format_time(authority.not_before_us)}; it is {format_time(now_us)}",
        )


def check_nonce_unused(transaction: Transaction, account: AccountState) -> None:
    """Check that the sender has not used the nonce. Raises InvalidTransaction, rule ledger/nonce."""
    if transaction.nonce < account.nonce:
        raise InvalidTransaction(
            "ledger/nonce", f"nonce {transaction.nonce} is already used; the account's next nonce is {account.nonce}"
        )


def check_nonce(transaction: Transaction, account: AccountState) -> None:
    """Check that the nonce is the sender's next one. Raises InvalidTransaction, rule ledger/nonce."""
    check_nonce_unused(transaction, account)
    if transaction.nonce > account.nonce:
        raise InvalidTransaction(
            "ledger/nonce", f"nonce {transaction.nonce} leaves a gap; the account's next nonce is {account.nonce}"
        )


def check_fee_cap(transaction: Transaction, base_fee_per_gas: int) -> None:
    """Check that the fee cap is at least the base fee. Raises InvalidTransaction, rule ledger/fee-cap."""
    if transaction.max_fee_per_gas < base_fee_per_gas:
        raise InvalidTransaction(
            "ledger/fee-cap",
            f"the fee cap is {transaction.max_fee_per_gas} units per gas; the base fee is {base_fee_per_gas}",
        )


def check_gas_left(transaction: Transaction, gas_used: int, gas_limit: int) -> None:
    """Check that the transaction's gas limit fits into the block. Raises InvalidTransaction, rule ledger/block-gas."""
    if gas_used + transaction.gas_limit > gas_limit:
        raise InvalidTransaction(
            "ledger/block-gas",
            f"the gas limit is {transaction.gas_limit}; {gas_limit - gas_used} of the block's {gas_limit} are left",
        )


def check_balance(
    transaction: Transaction, balance: int, parameters: LedgerParameters = NINE_DECIMALS, *, is_own: bool = False
) -> None:
    """Check that the balance covers amount and maximum fee. Raises InvalidTransaction, rule ledger/balance.

    With ``is_own``, the refusal addresses its reader as the account's owner.
    """
    cost = transaction.compute_max_cost()
    if cost > balance:
        amount = transaction.action.amount
        has, needs, sends, pays = map(parameters.format, (balance, cost, amount, cost - amount))
        recorded = f"the account has {has}, needs {needs}: {sends} to send and at most {pays} of fees"
        sentence = _describe_shortfall(cost, balance, parameters, is_own=is_own)
        raise InvalidTransaction("ledger/balance", recorded, sentence=sentence)


def _describe_shortfall(cost: int, balance: int, parameters: LedgerParameters, *, is_own: bool) -> str:
    """Return the cost, rounded up, and the balance, rounded down. They are exact if they are nearly the same.

    A balance that would be rounded down to 0 is exact too.
    """
    step = parameters.coin // 10**6 if cost - balance >= parameters.coin // 1000 else 1
    needed = f"{parameters.format(-(-cost // step) * step)} {COIN_SYMBOL}"
    rounded = balance // step * step
    held = f"only {parameters.format(rounded or balance)} {COIN_SYMBOL}" if balance > 0 else "no coins"
    if is_own:
        return f"you need {needed} including fees, but have {held}"
    return f"the account needs {needed} including fees, but has {held}"
