"""Fields that show addresses by name or shortened, and copy them in full."""

from collections.abc import Callable

from app.base.models import NamedValue, Tone
from app.base.text import clean
from app.run.address_holders import Holders
from chain.units import Address


def build_address_field(key: str, label: str, address: Address, holders: Holders, tone: Tone = "text") -> NamedValue:
    """Return a field that shows an address with its holder."""
    return build_phrase_field(key, label, lambda holders: holders.describe_long(address), holders, tone)


def build_phrase_field(
    key: str, label: str, write: Callable[[Holders], str], holders: Holders, tone: Tone = "text", *, note: str = ""
) -> NamedValue:
    """Return a field whose text mentions addresses. ``write`` is called twice: for the screen, and for copying."""
    return NamedValue(key, label, clean(write(holders), 256), tone, note=note, whole=write(holders.in_full()))
