"""The wallet's review of a raw Ethereum transaction.

There is no chain to run it on, so its effects are those that the token standards give to its call.
"""

from collections.abc import Iterator, Mapping
from typing import Final

from app.base.formatting import plural
from app.run.payments.effects import Effects, Flow, Permission
from app.run.payments.signing_warnings import Acquaintances, Preview, SigningWarning, find_warnings
from app.run.payments.tokens import UNLIMITED, encode_call
from app.views.explorer.inspector.ethereum import MAX_LISTED, RealEthereumTransaction
from chain.contracts.evm.gas import BLOB_GAS
from chain.ledger.actions import Action, Call, Create, Transfer
from chain.units import Address, format_amount

DECIMALS: Final = 18
"""Of ether, and assumed for a token when deciding whether an allowance is a limit."""
_SIGNATURES: Final = (
    "transfer(address,uint256)",
    "transferFrom(address,address,uint256)",
    "safeTransferFrom(address,address,uint256)",
    "approve(address,uint256)",
    "increaseAllowance(address,uint256)",
    "setApprovalForAll(address,bool)",
)
_FUNCTIONS: Final = {encode_call(signature): signature for signature in _SIGNATURES}


class _Strangers:
    """Outside a run no address has a name, so each is written in full."""

    labels: Mapping[Address, str] = {}

    def get(self, address: Address) -> None:
        return None

    def write(self, address: Address) -> str:
        return f"0x{address.hex()}"

    describe = write


def build_review(payment: RealEthereumTransaction) -> Preview:
    """Return what a transaction asks for, and the warnings, both addressed to its signer."""
    names = _Strangers()
    signer = Address(payment.signer or b"")
    action = _read_action(payment)
    tokens = _read_token_call(action, signer) if isinstance(action, Call) else Effects()
    coins = [Flow(_write_coins(payment, action.amount), True, action.recipient)] if action.amount else []
    effects = tokens._replace(flows=(*coins, *tokens.flows))
    sentences = [*effects.describe(names.write)]
    if isinstance(action, Create):
        sentences.append(f"You create a contract from {plural(len(action.code), 'byte')} of code.")
    elif isinstance(action, Call) and tokens == Effects():
        sentences.append(f"You call 0x{action.data[:4].hex()} on {names.write(action.contract)}, with unknown effects.")
    sentences.append(f"You pay a fee of up to {_write_coins(payment, _compute_max_fee(payment))}.")
    found = find_warnings(action, effects, Acquaintances(set(), set(), set()), [signer], names)
    warnings = [warning for warning in found if warning.kind != "first-payment"]  # the history is unknown
    return Preview(tuple(sentences), (*_iter_delegations(payment), *warnings))


def _read_action(payment: RealEthereumTransaction) -> Action:
    recipient = payment.items["to"]
    data = payment.items["data"]
    value = payment.get_number("value")
    if not recipient:
        return Create(code=data, value=value)
    return Call(recipient, value, data) if data and any(recipient) else Transfer(recipient, value)


def _write_coins(payment: RealEthereumTransaction, wei: int) -> str:
    return f"{format_amount(wei, None, DECIMALS)} {payment.chain.coin}"


def _compute_max_fee(payment: RealEthereumTransaction) -> int:
    fee = payment.get_number("gas_limit") * payment.get_number("max_fee_per_gas")
    blobs = len(payment.items.get("blob_hashes", ()))
    return fee + blobs * BLOB_GAS * payment.get_number("max_fee_per_blob_gas")


def _read_token_call(call: Call, signer: Address) -> Effects:
    """Return the effects of a function of ERC-20 or ERC-721. Each takes addresses, and then one number."""
    function, _, parameters = _FUNCTIONS.get(call.data[:4], "").partition("(")
    end = 4 + 32 * len(parameters.split(","))
    if not function or len(call.data) < end:
        return Effects()
    party = Address(call.data[end - 52 : end - 32])
    number = int.from_bytes(call.data[end - 32 : end])
    is_own = call.data[16:36] == signer
    tokens = f"tokens at 0x{call.contract.hex()}"
    units = f"{plural(number, 'unit')} of your {tokens}"
    or_item = f"(or item #{number}, if they are NFTs)"
    match function:
        case "transfer":
            return Effects((Flow(units, True, party),))
        case "transferFrom" if is_own:
            return Effects((Flow(f"{units} {or_item}", True, party),))
        case "safeTransferFrom" if is_own:
            return Effects((Flow(f"item #{number} of your {tokens}", True, party, is_item=True),))
        case "setApprovalForAll" if number:
            permission = Permission(party, f"all of your {tokens}", is_unlimited=True)
        case "setApprovalForAll":
            permission = Permission(party, f"your {tokens}", is_revoked=True)
        case "approve" | "increaseAllowance" if number >= UNLIMITED * 10**DECIMALS:
            permission = Permission(party, f"any amount of your {tokens}", is_unlimited=True)
        case "approve" if not number:
            permission = Permission(party, f"your {tokens} (but can take item #0, if they are NFTs)", is_revoked=True)
        case "approve":
            permission = Permission(party, f"up to {units} {or_item}")
        case "increaseAllowance":
            permission = Permission(party, f"another {units}")
        case _:
            return Effects()
    return Effects(permissions=(permission,))


def _iter_delegations(payment: RealEthereumTransaction) -> Iterator[SigningWarning]:
    delegates = dict.fromkeys(item[1] for item in payment.items.get("authorizations", ()) if any(item[1]))
    for delegate in [*delegates][:MAX_LISTED]:
        text = (
            f"Delegation: the code at 0x{delegate.hex()} gets full control of the account that authorised it. "
            "It can take everything in the account until the delegation is revoked."
        )
        yield SigningWarning("unlimited-approval", text)
