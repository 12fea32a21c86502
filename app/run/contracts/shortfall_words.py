"""Says which approvals and tokens a call lacks, and which calls provide them, as they are typed into the form."""

from contextlib import suppress

from app.base.formatting import format_coins
from app.run.address_holders import Holders
from app.run.contracts.failures import describe_failure
from app.run.contracts.shortfalls import ApproveDeed, DeedNeed, Need, Remedy, Shortfall, Wrap
from app.run.contracts.values import parse_value
from app.run.payments.tokens import Token
from chain.contracts.abi import Abi
from chain.contracts.abi_types import Elementary
from chain.errors import InvalidInput
from chain.units import Address


def explain_shortfall(shortfall: Shortfall, holders: Holders) -> list[str]:
    """Return a sentence for each lack, and for a failure that would remain."""
    sentences = [_explain_need(need, shortfall.sender, holders) for need in shortfall.needs]
    if shortfall.later_failure is not None:
        reason = describe_failure(shortfall.later_failure, Abi(), holders=holders).rstrip(".")
        sentences.append(f"Even with that, the call would fail: {reason}.")
    return sentences


def advise_on_shortfall(shortfall: Shortfall, holders: Holders) -> list[str]:
    """Return what the sender can do, a line for each step."""
    wrapped = {remedy.token for remedy in shortfall.remedies if isinstance(remedy, Wrap)}
    steps = [
        _advise_on_balance(need, shortfall)
        for need in shortfall.needs
        if isinstance(need, Need) and need.owner == shortfall.sender and need.lacks_tokens and need.token not in wrapped
    ]
    steps += [_describe_remedy(remedy, holders) for remedy in shortfall.remedies]
    if not steps:
        return []
    again = ["Once that is in a block, try this call again."] if shortfall.remedies else []
    if len(steps) == 1:
        return [f"What to do: {steps[0]}", *again]
    return ["What to do:", *(f"{number}. {step[0].upper()}{step[1:]}" for number, step in enumerate(steps, 1)), *again]


def _advise_on_balance(need: Need, shortfall: Shortfall) -> str:
    can_be_smaller = need.balance > 0 and need.amount in shortfall.arguments
    alternative = ", or use a smaller amount" if can_be_smaller else ""
    return f"get {need.token.write(need.amount - need.balance)} more{alternative}."


def _explain_need(need: Need | DeedNeed, sender: Address, holders: Holders) -> str:
    token = need.token
    is_own = need.owner == sender
    owner = "you" if is_own else holders.describe(need.owner)
    spender = "you" if need.spender == sender else holders.describe(need.spender)
    if isinstance(need, DeedNeed):
        takes = f"The call takes {token.unit} #{need.number} from {owner}"
        if need.holder != need.owner:
            return f"{takes}, but it belongs to {'you' if need.holder == sender else holders.describe(need.holder)}."
        sentence = f"{takes}, but there is no approval for {spender}."
        return sentence if is_own else f"{sentence} Only {owner} can approve that."
    lacks = []
    if need.lacks_allowance:
        lacks.append(f"the allowance for {spender} is {_write_too_few(token, need.allowance)}")
    if need.lacks_tokens:
        lacks.append(f"{owner} {'have' if is_own else 'has'} {_write_too_few(token, need.balance)}")
    sentence = f"The call takes {token.write(need.amount)} from {owner}, but {', and '.join(lacks)}."
    if not is_own and need.lacks_allowance:
        return f"{sentence} Only {owner} can approve that."
    return sentence


def _write_too_few(token: Token, amount: int) -> str:
    return f"only {token.write(amount)}" if amount else token.write(amount)


def _describe_remedy(remedy: Remedy, holders: Holders) -> str:
    token = remedy.token
    contract = _name_contract(token, holders)
    if isinstance(remedy, Wrap):
        coins = format_coins(remedy.amount, holders.ledger)
        return f"on {contract}, call deposit with {coins} to get {token.write(remedy.amount)}."
    spender = holders.describe(remedy.spender)
    if isinstance(remedy, ApproveDeed):
        call = f"approve({_write_address(remedy.spender, holders)}, {remedy.number})"
        return (
            f"on {contract}, call {call}. This lets {spender} take {token.unit} #{remedy.number} from you at any time."
        )
    call = f"approve({_write_address(remedy.spender, holders)}, {_write_amount(token, remedy.amount, holders)})"
    if not remedy.amount:
        return f"on {contract}, call {call}, because this token changes an allowance only from zero."
    return f"on {contract}, call {call}. This lets {spender} take {token.write(remedy.amount)} from you at any time."


def _name_contract(token: Token, holders: Holders) -> str:
    """Return a token's name in the list of contracts. One that it gives itself proves nothing without the address."""
    if holder := holders.get(token.address):
        return holder.name
    if name := holders.name_contract(token.address):
        return name
    address = holders.shorten(token.address)
    return f"{token.name or token.symbol} ({address})" if token.title else address


def _write_address(address: Address, holders: Holders) -> str:
    """Return a name if the form takes it for this address, or else the address in full."""
    if name := holders.name_contract(address):
        return name
    name = holders.describe(address)
    with suppress(InvalidInput):
        if holders.find(name) == address:
            return name
    return holders.write(address)


def _write_amount(token: Token, amount: int, holders: Holders) -> str:
    """Return whole tokens, unless the form would take the symbol for another unit, such as ETH or CR."""
    if not token.symbol.isalpha() or not token.decimals or not amount:
        return str(amount)
    try:
        parse_value(Elementary("uint", 256), f"0 {token.symbol}", holders.ledger, holders.find)
    except InvalidInput:
        return token.write(amount)
    return str(amount)
