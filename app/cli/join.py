"""``chainroom join``: run a node in a class."""

import json
import sys
import time
from contextlib import suppress
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

import click

from app.cli.base import ascii_option, get_state, note
from app.cli.root import cli
from chain.errors import InvalidInput

TIMEOUT_S = 10
RETRY_S = 2


class _NotYetApproved(click.ClickException):
    """The teacher has yet to approve the name."""


@cli.command("join")
@click.argument("address")
@click.argument("code")
@click.option("--name", prompt="Your name", help="Name that others will see.")
@ascii_option
def join(address: str, code: str, name: str) -> None:
    """Run a node in a class with your own wallet. The projector shows ADDRESS and CODE."""
    if not (sys.stdin.isatty() and sys.stdout.isatty()):
        raise click.ClickException("This command needs a terminal.")
    from websockets.exceptions import WebSocketException

    base = address.rstrip("/") if "://" in address else f"http://{address.rstrip('/')}"
    if not base.startswith(("http://", "https://")):
        raise InvalidInput("address", address, "the address on the projector, such as 192.168.1.20:8000")
    from app.base.storage.atomic import write_whole
    from app.base.storage.paths import get_home
    from app.cli.wallet import open_keystore
    from app.cli.wallet.keys import create_wallet
    from app.terminal.participant import Connection, Joined, get_device
    from app.views.wallet.wallet import Wallets

    keystore = open_keystore()
    if not keystore.exists():
        _join(f"{base}/api/v1/join/check", {"code": code, "name": name})  # before the effort of a wallet
        note("You need a wallet first. Its keys stay on this machine.")
        click.get_current_context().invoke(create_wallet)
    account = Wallets(keystore).accounts[0]
    url = f"{base.replace('http', 'ws', 1)}/api/v1/class/run"
    kept = get_home() / "class-token"
    try:  # a returning participant already has a node
        token = kept.read_text("utf-8")
        connection = Connection(url, token)
    except OSError, ValueError, WebSocketException:
        entry = {"code": code, "name": name, "address": account.address_text, "device": get_device(keystore)}
        token = _join_when_approved(f"{base}/api/v1/join", entry)
        connection = Connection(url, token)
        write_whole(kept, token.encode())
    app = Joined(connection, int(token.split(".")[1].partition("-")[0]), ascii_glyphs=get_state().ascii)
    app.run()
    click.get_current_context().exit(app.return_code or 0)


def _join_when_approved(url: str, body: dict[str, str]) -> str:
    try:
        return _join(url, body)
    except _NotYetApproved as waiting:
        note(waiting.message)
    while True:
        time.sleep(RETRY_S)
        with suppress(_NotYetApproved):
            return _join(url, body)


def _join(url: str, body: dict[str, str]) -> str:
    request = Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    try:
        with build_opener(ProxyHandler({})).open(request, timeout=TIMEOUT_S) as answer:
            return str(json.load(answer))
    except HTTPError as error:
        with error, suppress(ValueError, KeyError, TypeError):  # the response isn't from chainroom
            problem = json.load(error)
            kind = _NotYetApproved if problem["rule"] == "command/approval" else click.ClickException
            raise kind(str(problem["detail"])) from None
        raise click.ClickException(f"{url}: This is not a chainroom class. Check the address.") from None
    except (OSError, ValueError) as error:
        raise click.ClickException(
            f"{url}: The class is not responding ({getattr(error, 'reason', error)}). Check the address."
        ) from None
