"""The address at which clients reach a server, if that is not its own: behind a proxy, a tunnel or a forwarded port."""

import re
from typing import Final, NamedTuple
from urllib.parse import urlsplit

from chain.errors import InvalidInput

_DEFAULT_PORTS: Final = {"http": 80, "https": 443}
_HOST: Final = r"[a-z0-9._-]+|\[[0-9a-f:.]+\]"
_PATH: Final = r"(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*"
_OWN_FOLDERS: Final = ("api", "web", "try", "rpc", "metrics", "healthz", "readyz")


class PublicUrl(NamedTuple):
    """An address, spelled as browsers spell it in their headers."""

    host: str
    origin: str
    path: str
    """Empty, or such as ``/chainroom``."""

    def __str__(self) -> str:
        return self.origin + self.path

    def to_own_path(self, path: str) -> str:
        """Return a request's path without the sub-path, which some proxies remove and others pass on.

        If the sub-path begins like one of the server's own, the two can't be told apart, and the proxy must remove it.
        """
        if not self.path or self.path.split("/")[1] in _OWN_FOLDERS:
            return path
        return path.removeprefix(self.path) if f"{path}/".startswith(f"{self.path}/") else path


def read_public_url(text: str) -> PublicUrl:
    """Return the address in a text. Raises InvalidInput."""
    mistake = InvalidInput("--public-url", text, "an address such as https://school.example/chainroom", is_key=True)
    try:
        parts = urlsplit(text.strip())
        port = parts.port
        name = (parts.hostname or "").encode("idna").decode()
    except ValueError:
        raise mistake from None
    host = f"[{name}]" if ":" in name else name
    path = parts.path.rstrip("/")
    has_extras = parts.query or parts.fragment or "@" in parts.netloc
    if (
        parts.scheme not in _DEFAULT_PORTS
        or has_extras
        or not (re.fullmatch(_HOST, host) and re.fullmatch(_PATH, path))
    ):
        raise mistake
    suffix = "" if port in (None, _DEFAULT_PORTS[parts.scheme]) else f":{port}"
    return PublicUrl(host, f"{parts.scheme}://{host}{suffix}", path)
