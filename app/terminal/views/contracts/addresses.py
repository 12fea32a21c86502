"""The list of names for a form's address field."""

from contextlib import suppress
from typing import Final

from app.base.models import Choice
from app.run.contracts.names import NamingHolders
from app.terminal.shell.dialogs import ChoiceDialog
from chain.errors import InvalidInput
from chain.units import Address

MAX_HOLDERS: Final = 300
_SEPARATORS: Final = frozenset(',"()[]')


def build_address_dialog(holders: NamingHolders) -> ChoiceDialog:
    """Return a dialog whose keys are addresses in hexadecimal. What the user has deployed or named comes first."""
    contracts = holders.contracts
    kinds = {
        name.address: "your contract" if contracts.is_own(name.address) else "contract" for name in contracts.list_all()
    }
    known = sorted(holders.search("", MAX_HOLDERS), key=lambda entry: entry[1].kind != "contract")
    kinds |= {address: holder.kind for address, holder in known}
    addresses = sorted(kinds, key=lambda address: (not contracts.is_own(address), address not in holders.labels))
    choices = [
        Choice(address.hex(), holders.describe(address), f"{kinds[address]:<16}{holders.shorten(address)}")
        for address in addresses
    ]
    return ChoiceDialog("Select an address", choices, hint="type part of a name")


def enter_address(typed: str, address: Address, holders: NamingHolders, *, is_list: bool) -> str:
    """Return a field's text once an address is selected. A list gets it as its last item."""
    text = holders.write(address)
    name = holders.describe(address)
    may_split = is_list and not holders.name_contract(address) and not _SEPARATORS.isdisjoint(name)
    with suppress(InvalidInput):
        if holders.find_argument(name) == address and not may_split:
            text = name
    if not is_list:
        return text
    items = typed.strip().removeprefix("[").removesuffix("]").strip(" ,")
    return f"[{items}, {text}]" if items else f"[{text}]"
