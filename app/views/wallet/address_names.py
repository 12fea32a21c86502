"""Finds the address that a typed name means."""

from collections.abc import Callable, Sequence
from difflib import get_close_matches
from functools import partial

from app.base.storage.accounts import WalletAccount
from app.run.contracts.names import suggesting_first
from app.views.wallet.address_book import Contact
from chain.errors import ChainroomError
from chain.names import fold_name
from chain.units import Address
from chain.wallet.address import encode_address


def find_named(
    text: str,
    accounts: Sequence[WalletAccount],
    contacts: Sequence[Contact],
    find_in_run: Callable[[str], Address | None],
) -> Address:
    """Resolve an account's name or number, a contact's name, or else a name in a run. Raises ChainroomError."""
    known = [(account.label, account.address) for account in accounts]
    known += [(contact.label, contact.address) for contact in contacts]
    numbers = [(str(account.number), account.address) for account in accounts]
    for fold in str.strip, partial(fold_name, form="NFC"), fold_name:
        found = {address: name for name, address in (*known, *numbers) if fold(name) == fold(text)}
        if len(found) > 1:
            choices = " or ".join(f"{encode_address(address)} ({name})" for address, name in found.items())
            raise ChainroomError(f"Several addresses have this name. Enter the address instead: {choices}.")
        if found:
            return next(iter(found))
    names = {fold_name(name): name for name, _ in known}
    begun = [name for name in names if name.startswith(fold_name(text))]
    near = [names[name] for name in begun[:5] or get_close_matches(fold_name(text), names)]
    with suggesting_first(near):
        if address := find_in_run(text):
            return address
    advice = "Check the spelling, enter an address, or add the name to the address book."
    hint = f"Did you mean {', '.join(near)}?" if near else advice
    raise ChainroomError(f"There is no recipient with this name. {hint}")
