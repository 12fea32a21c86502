"""The warnings before a signature. The interface, the command line and phones all show these sentences.

Addresses are compared only with those that the user knows, or the warnings would be noise. A payment received never
makes an address trusted, because anyone can write into a history.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import Final, Literal, NamedTuple, Protocol

from app.run.address_holders import Holder
from app.run.blocks.index import get_index
from app.run.blocks.movements import TRANSFER_CALL
from app.run.lookalikes import are_lookalikes, mark_difference
from app.run.payments.effects import Effects
from app.run.payments.token_approvals import NOBODY
from app.run.payments.transaction_view import TransactionViews
from chain.ledger.actions import Action, Call
from chain.simulation.world import World
from chain.units import Address, TimeUs

WarningKind = Literal["failure", "loss", "look-alike", "unlimited-approval", "first-payment", "outage"]
IRREVERSIBLE: Final = "Once it is final, normally only the recipient can return it."
"""How the data of ``transfer(address,uint256)`` begins; the receiver follows."""
_TOKEN_APPROVAL: Final = bytes.fromhex("095ea7b3") + bytes(12)


class SigningWarning(NamedTuple):
    """A reason to think again before signing."""

    kind: WarningKind
    text: str
    details: tuple[str, ...] = ()
    """Lines to show below the text."""
    is_serious: bool = True
    lookalikes: tuple[str, ...] = ()
    """The two addresses that the details compare, the transaction's first."""


class Preview(NamedTuple):
    """What a review says about a transaction beyond its fields."""

    effects: tuple[str, ...]
    warnings: tuple[SigningWarning, ...]
    gas_used: int | None = None
    """None if no code has run."""


class AddressNames(Protocol):
    """What the warnings need of ``Holders``, which exist only in a run."""

    labels: Mapping[Address, str]

    def get(self, address: Address) -> Holder | None: ...

    def describe(self, address: Address) -> str: ...

    def write(self, address: Address) -> str: ...


class Acquaintances(NamedTuple):
    """The addresses in the history of some accounts."""

    paid: set[Address]
    """Those to which the accounts have sent coins or tokens."""
    approved: set[Address]
    payers: set[Address]


def find_acquaintances(world: World, accounts: Collection[Address], at_us: TimeUs) -> Acquaintances:
    """Return whom the accounts have dealt with. Payments that were replaced or have expired don't count."""
    known = Acquaintances(set(), set(), set())
    views = TransactionViews(world, at_us)
    for account in accounts:
        for record in get_index(world).get_payments(account, at_us):
            signed = record.signed
            action = signed.transaction.action
            if signed.sender != account:
                known.payers.add(signed.sender)
            elif not views.get(record).is_void:
                known.paid.update(payment.recipient for payment in action.get_payments())
                known.paid.update(_read_address_argument(action, TRANSFER_CALL))
                known.approved.update(_read_address_argument(action, _TOKEN_APPROVAL))
                if isinstance(action, Call):
                    known.paid.add(action.contract)
    return known


def find_party(action: Action) -> Address | None:
    """Return whom an action is about: the payee of coins or tokens, the spender of an approval, or the contract."""
    named = (*_read_address_argument(action, TRANSFER_CALL), *_read_address_argument(action, _TOKEN_APPROVAL))
    return next(iter(named), action.recipient)


def is_approval(action: Action) -> bool:
    """Return whether an action sets an allowance."""
    return bool(_read_address_argument(action, _TOKEN_APPROVAL))


def _read_address_argument(action: Action, beginning: bytes) -> list[Address]:
    if not isinstance(action, Call) or not action.data.startswith(beginning):
        return []
    address = action.data[len(beginning) :][:20]
    return [Address(address)] if len(address) == 20 else []


def find_warnings(
    action: Action,
    effects: Effects,
    known: Acquaintances,
    own: Collection[Address],
    holders: AddressNames,
    *,
    failure_details: tuple[str, ...] = (),
) -> tuple[SigningWarning, ...]:
    """Return the warnings about an action of one of the user's ``own`` accounts, the gravest first."""
    payees = [payment.recipient for payment in action.get_payments()]
    payees += _read_address_argument(action, TRANSFER_CALL)
    granted = [permission for permission in effects.permissions if not permission.is_revoked]
    parties = [
        *payees,
        *(flow.receiver for flow in effects.flows if flow.receiver is not None),
        *(permission.spender for permission in granted),
    ]
    warnings = []
    if effects.failure:
        warnings.append(SigningWarning("failure", f"{effects.failure} You would still pay the fee.", failure_details))
    dead_ends = _describe_dead_ends(payees, effects, holders, "coins" if action.get_payments() else "tokens")
    warnings += [SigningWarning("loss", text) for text in dead_ends.values()]
    warnings += _iter_lookalikes([party for party in dict.fromkeys(parties) if party not in own], known, own, holders)
    for permission in granted:
        if permission.is_unlimited or permission.exceeds_supply:
            kind = "Unlimited approval" if permission.is_unlimited else "Approval of more tokens than exist"
            spender = holders.describe(permission.spender)
            text = f"{kind}: {spender} can take all these tokens at any time until you revoke access."
            warnings.append(SigningWarning("unlimited-approval", text))
    needs_no_hint = {*known.paid, *own, *dead_ends}
    if new := [payee for payee in dict.fromkeys(payees) if payee not in needs_no_hint]:
        whom = holders.describe(new[0]) if len(new) == 1 else f"{len(new)} of these addresses"
        has_stranger = any(holders.get(payee) is None for payee in new)
        warnings.append(SigningWarning("first-payment", f"This is your first payment to {whom}.", (), has_stranger))
    return tuple(warnings)


def _describe_dead_ends(
    payees: list[Address], effects: Effects, holders: AddressNames, asset: str
) -> dict[Address, str]:
    """Return a sentence for each recipient from which nothing may ever come back."""
    has_run = effects.gas_used is not None  # a token's transfer runs code, and so does a payment from Ethereum's tools
    outcome = "You get nothing in return for a plain payment"
    if not has_run:
        outcome = "Its code won't run for a plain payment. You get nothing in return"
    texts = {
        contract: f"{holders.describe(contract)} is a contract. {outcome}, and the {asset} may be stuck there for "
        "good. Call one of its functions instead."
        for contract in effects.keepers
    }
    if NOBODY in payees and not effects.failure:
        texts[NOBODY] = "This is the zero address. Nobody has its key, so what you send is lost for good."
    return texts


def _iter_lookalikes(
    parties: list[Address], known: Acquaintances, own: Collection[Address], holders: AddressNames
) -> Iterator[SigningWarning]:
    trusted = {*known.paid, *known.approved, *own, *holders.labels}
    trusted_texts = {holders.write(address): address for address in sorted(trusted)}
    all_texts = trusted_texts | {holders.write(address): address for address in sorted({*known.payers, *parties})}
    for party in parties:
        text = holders.write(party)
        candidates = trusted_texts if party in trusted else all_texts  # a thief's dust must not discredit the original
        other = next((other for other in candidates if are_lookalikes(text, other)), None)
        if other is None:
            continue
        holder = holders.get(candidates[other])
        model = "another one that you have dealt with" if holder is None else f"the address of {holder.name}"
        details = f"this   {mark_difference(text, other)}", f"other  {mark_difference(other, text)}"
        sentence = f"This address resembles {model}, but the part in brackets is different."
        yield SigningWarning("look-alike", sentence, details, lookalikes=(text, other))
