"""A wrapper for keys, recovery phrases and passphrases that prevents accidental disclosure.

Secret values are passed around in a ``Secret``. Code that needs the content calls ``reveal``, which is easy to search
for.

Invariants: printing, formatting, logging, copying, pickling or encoding a Secret never exposes its content. Comparison
takes constant time.

Simplification: Python cannot wipe memory, so a Secret does not protect against debuggers.
"""

import hmac
from typing import Final, NoReturn

REDACTED: Final = "Secret(…)"


class Secret[S: (bytes, str)]:
    """A secret ``bytes`` or ``str``."""

    __slots__ = ("_value",)

    def __init__(self, value: S) -> None:
        self._value: S = value

    def reveal(self) -> S:
        """Return the content."""
        return self._value

    def __repr__(self) -> str:
        return REDACTED

    def __format__(self, spec: str) -> str:
        return REDACTED

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Secret) and hmac.compare_digest(_get_bytes(self), _get_bytes(other))

    __hash__ = None  # type: ignore[assignment]  # not usable in sets and dicts, whose look-ups compare hashes first

    def __reduce_ex__(self, protocol: object) -> NoReturn:
        raise TypeError("a Secret is never copied, pickled or encoded; keep it encrypted in the keystore")


def _get_bytes(secret: Secret[bytes] | Secret[str]) -> bytes:
    value = secret.reveal()
    return b"b" + value if isinstance(value, bytes) else b"s" + value.encode("utf-8", "surrogatepass")
