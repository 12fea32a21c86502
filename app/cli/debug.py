"""``chainroom debug``: step through a transaction of the development chain that runs in another terminal."""

import re
import sys
from typing import TYPE_CHECKING, Final

import click

from app.base.storage.installation import name_command
from app.cli.base import ascii_option, get_state
from app.cli.dev import PORT
from app.cli.root import cli

if TYPE_CHECKING:
    from app.views.contracts.captured_call import CapturedCall

TIMEOUT_S: Final = 70
"""A little more than the node allows itself."""
_UNKNOWN_METHOD: Final = -32601


def _check_transaction(_context: click.Context, _parameter: click.Parameter, text: str) -> str | None:
    if text == "last":
        return None
    if not re.fullmatch("(0x)?[0-9a-f]{64}", text.lower()):
        raise click.BadParameter('Use "last" or a transaction hash (0x followed by 64 hexadecimal digits)')
    return "0x" + text[-64:]


def _post(port: int, body: bytes) -> bytes:
    """Return the response of this machine's node. Raises ClickException."""
    from contextlib import closing
    from http.client import HTTPConnection, HTTPException

    try:
        with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)) as connection:
            connection.request("POST", "/", body, {"Content-Type": "application/json"})
            return connection.getresponse().read()
    except ConnectionRefusedError:
        advice = f"Start one with '{name_command('dev')}' in another terminal, or specify its port with --port."
        raise click.ClickException(f"No node is running on port {port}. {advice}") from None
    except OSError, HTTPException:
        raise click.ClickException(f"The program on port {port} does not respond like a node.") from None


def fetch_call(port: int, key: str | None) -> CapturedCall:
    """Ask the node for a transaction; without a hash, for its last one or failure. Raises ClickException."""
    import msgspec

    from app.base.text import clean
    from app.views.contracts.captured_call import CapturedCall

    request = {"jsonrpc": "2.0", "id": 1, "method": "chainroom_debug", "params": [key]}
    body = _post(port, msgspec.json.encode(request))
    foreign = f"The program on port {port} is not chainroom's development chain, or is a different version."
    try:
        response = msgspec.json.decode(body, type=dict[str, msgspec.Raw])
        if "result" in response:
            return msgspec.json.decode(response["result"], type=CapturedCall)
        error = msgspec.json.decode(response.get("error", b""), type=dict)
    except msgspec.DecodeError, UnicodeError, RecursionError:
        raise click.ClickException(foreign) from None
    if error.get("code") == _UNKNOWN_METHOD:
        raise click.ClickException(foreign)
    raise click.ClickException(clean(str(error.get("message")), 300))


@cli.command("debug")
@click.argument("key", metavar="[last|HASH]", default="last", callback=_check_transaction)
@click.option("-p", "--port", type=click.IntRange(1, 65535), default=PORT, show_default=True, help="The node's port.")
@ascii_option
def debug(key: str | None, port: int) -> None:
    """Step through a transaction of 'chainroom dev', with the sources of its project.

    "last" is the latest transaction that ran a contract, or a later estimate or call that failed. The debugger opens
    where it failed, or else at the first line of its function.
    """
    captured = fetch_call(port, key)
    if not (sys.stdin.isatty() and sys.stdout.isatty()):
        raise click.ClickException("This command needs a terminal.")
    from app.terminal.debug_app import DebugApp

    app = DebugApp(captured, captured.open_debugger(), ascii_glyphs=get_state().ascii)
    app.run()
    click.get_current_context().exit(app.return_code or 0)
