"""``chainroom serve``: serve a run's API or a class."""

import asyncio
import logging
import signal
import sys
from collections.abc import Callable
from contextlib import suppress
from ipaddress import ip_network
from pathlib import Path
from types import FrameType
from typing import TYPE_CHECKING, NamedTuple

import click

from app.base.formatting import plural
from app.base.storage.errors import StorageError
from app.base.storage.paths import get_home
from app.cli.base import allow_closed_output, note, open_saves, print_text, saves_option, seed_option, show_progress
from app.cli.completion import offer
from app.cli.root import cli
from app.cli.scenario_options import scenario_options
from app.server.public_url import PublicUrl, read_public_url

if TYPE_CHECKING:
    from socket import socket

    from app.cli.served_run import ServeRequest
    from app.server.api import Server
    from app.server.classroom.room import Classroom
    from app.server.host import SessionHost

Texts = tuple[str, ...]
HERE = "127.0.0.1"
EVERYWHERE = "0.0.0.0"
PORT = 8000
FILE = click.Path(exists=True, dir_okay=False)


class Endpoint(NamedTuple):
    """Where the server listens, and how clients reach it."""

    address: str
    names: Texts
    """Host names to accept in requests. Links use the first."""
    scheme: str
    public_url: PublicUrl | None

    def build_url(self, port: int) -> str:
        """Return the URL that clients use."""
        return str(self.public_url or f"{self.scheme}://{self.names[0]}:{port}")


def _choose_endpoint(
    address: str | None, names: Texts, public_url: PublicUrl | None, *, is_class: bool, has_tls: bool
) -> Endpoint:
    """Fill in the defaults: the whole network for a class, otherwise only this machine."""
    from app.server.addresses import find_addresses

    address = address or (EVERYWHERE if is_class else HERE)
    if is_class and not names:
        names = find_addresses() if address == EVERYWHERE else (address,)
        if not (names or public_url):
            raise click.UsageError("Use --allow-host to set the address at which others reach this machine")
    own_name = f"[{address}]" if ":" in address else address
    return Endpoint(address, (*names, own_name), scheme="https" if has_tls else "http", public_url=public_url)


def _read_proxy(text: str) -> str:
    try:
        return str(ip_network(text, strict=False))
    except ValueError:
        raise click.BadParameter(
            f"'{text}' is not an IP address or network, such as 127.0.0.1 or 10.0.0.0/24"
        ) from None


def invite(url: str, code: str) -> None:
    """Print the address and code to join, with a QR code that contains both."""
    from app.terminal.widgets.qr_code import get_qr_rows

    light_on_dark = str.maketrans(" ▀▄█", "█▄▀ ")  # for dark terminals
    for row in get_qr_rows(f"{url}/#code={code}"):
        print_text(row.translate(light_on_dark))
    print_text(f"Join at {url} with the code {code}")


def _begin_class(room: Classroom, url: str) -> None:
    """Print how to join. A terminal may be on the projector, so the teacher's link goes into a file."""
    from app.base.storage.atomic import write_whole

    room.url = url
    link = f"{url}/#token={room.members.issue_teacher_token()}"
    if room.controls.name:
        print_text(f"Class: {room.controls.name}")
    invite(url, room.codes.compute())
    print_text("To stop the server, press Ctrl+C. The class will be saved.")
    if room.controls.is_ended:
        print_text("This class has ended. On your page, you can continue it, delete it, or start a new one.")
    elif people := len(room.host.world.tables.owners):
        away = len(room.roster.select("left"))
        who = plural(people, "person", "people") + (f", and {away} more can return" if away else "")
        print_text(f"The class continues with {who}. For a new one, use --class --new.")
    if not sys.stdout.isatty():
        print_text(f"Teacher's link (keep it private): {link}")
        return
    path = get_home() / "teacher.html"
    write_whole(path, f'<meta http-equiv="refresh" content="0; url={link}"><a href="{link}">Your page</a>\n'.encode())
    print_text(f"Teacher's page (keep it private): {path.as_uri()}")


def _announce_class(room: Classroom, url: str) -> None:
    """Print how to join the class that the teacher's page has begun. The page must get its token in any case."""
    with suppress(OSError, StorageError):
        print_text("A new class has started.")
        _begin_class(room, url)


def _print_welcome(request: ServeRequest, room: Classroom, url: str) -> None:
    """Print how to reach the server."""
    from app.server.routes.base import PREFIX
    from app.server.rpc.chains import describe_chain

    if missing := room.members.accounts.explain_missing_keys():
        note(missing)
    room.on_new_class = lambda: _announce_class(room, url)
    if request.is_class:
        _begin_class(room, url)
    else:
        token = room.members.issue_teacher_token()
        print_text(f"Teacher's link (keep it private): {url}{PREFIX}/run?token={token}")
    if request.is_dev:
        for line in describe_chain(room.host, url):
            print_text(line)


def _print_farewell(request: ServeRequest, room: Classroom, problem: str) -> None:
    """Print how to continue. Raises ClickException if a problem has kept the run from being saved."""
    from app.cli.protocol_files import name_file_option
    from app.run.saves.saved_classes import name_serve

    protocol = name_file_option(room.host.world.consensus.name)
    if request.is_class:
        command = room.name_command(*protocol)
    elif request.is_dev:
        command = name_serve(room.host.saves, "--dev", "last", *room.options, *protocol)
    else:
        command = name_serve(room.host.saves, *room.options, *protocol)
    if problem:
        raise click.ClickException(f"{problem} Its journal has been kept. To continue it, run: {command}")
    subject = "class" if request.is_class else "run"
    print_text(f"The {subject} is saved. To continue it, run: {command}")


def write_log() -> None:
    """Log requests and errors to standard error."""
    from app.server.monitor import log, write_line

    log.addHandler(handler := logging.StreamHandler())
    log.setLevel(logging.INFO)
    handler.format = write_line  # type: ignore[method-assign]


def _list_options(port: int) -> list[str]:
    """Return the options that start a server at the same address, so that open pages reconnect."""
    given = click.get_current_context().params
    words = [] if port == PORT else ["--port", str(port)]
    for option, key in (("--address", "address"), ("--public-url", "url")):
        if given[key]:
            words += [option, given[key]]
    for option, key in (("--allow-host", "names"), ("--proxy", "proxies")):
        for value in given[key]:
            words += [option, value]
    for option, key in (("--certificate", "ssl_certfile"), ("--key", "ssl_keyfile")):
        if given[key]:
            words += [option, str(Path(given[key]).absolute())]
    return words + [option for option, key in (("--quiet", "is_quiet"), ("--log", "has_log")) if given[key]]


def _stop_on_signals(server: Server) -> None:
    """Let Ctrl+C, Ctrl+Break, SIGTERM and closing the terminal stop the server. None of them interrupts the saving."""

    def hang_up(number: int, frame: FrameType | None) -> None:
        signal.signal(number, signal.SIG_IGN)  # both the system and the shell send it, even while Python is exiting
        server.handle_exit(number, frame)

    for name in ("SIGINT", "SIGBREAK", "SIGTERM"):
        if hasattr(signal, name):  # only Windows has SIGBREAK
            signal.signal(getattr(signal, name), server.handle_exit)
    hangup = getattr(signal, "SIGHUP", None)  # Windows has none
    if hangup is not None and signal.getsignal(hangup) != signal.SIG_IGN:  # nohup ignores it
        signal.signal(hangup, hang_up)


async def serve_until_signal(
    server: Server, host: SessionHost, listeners: list[socket], on_stop: Callable[[], None] = lambda: None
) -> str:
    """Serve until a signal stops the server. Return why the run could not be saved, or an empty string."""
    _stop_on_signals(server)
    clock = asyncio.create_task(host.run())
    await server.serve(listeners)
    on_stop()
    clock.cancel()
    return await host.close()


@cli.command("serve")
@click.argument("source", metavar="[SCENARIO|SAVE]", required=False, shell_complete=offer("scenario save"))
@click.option(
    "--port", type=click.IntRange(0, 65535), default=PORT, show_default=True, help="Port, or 0 for any free one."
)
@click.option("--address", help="Address to listen on [default: this machine only; with --class, the network]")
@click.option(
    "--allow-host", "names", multiple=True, metavar="NAME", help="Host name to accept in requests. May be repeated."
)
@click.option("--public-url", "url", metavar="URL", help="Address for links and the QR code, such as that of a proxy.")
@click.option(
    "--proxy",
    "proxies",
    type=_read_proxy,
    multiple=True,
    metavar="ADDRESS",
    help="IP address or network of a proxy whose forwarded headers are trusted. May be repeated.",
)
@click.option("--certificate", "ssl_certfile", type=FILE, metavar="FILE", help="Certificate for HTTPS; needs --key.")
@click.option("--key", "ssl_keyfile", type=FILE, metavar="FILE", help="Key of the certificate.")
@click.option("--class", "is_class", is_flag=True, help="Let a class use a code to join from other machines.")
@click.option(
    "--new", "is_new", is_flag=True, help="With --class: start a new class. The previous class remains saved."
)
@click.option(
    "--resume", "class_id", default="", metavar="ID", help="With --class: continue the class with this id or name."
)
@click.option("--dev", "is_dev", is_flag=True, help="Run a development chain, as a replacement for Anvil.")
@click.option("--quiet", "is_quiet", is_flag=True, help="With --dev: don't print transactions and calls.")
@click.option("--log", "has_log", is_flag=True, help="Log requests and errors to standard error as JSON lines.")
@seed_option
@scenario_options
@saves_option
def serve(
    source: str | None,
    port: int,
    address: str | None,
    names: Texts,
    url: str | None,
    proxies: Texts,
    is_class: bool,
    is_new: bool,
    class_id: str,
    is_dev: bool,
    is_quiet: bool,
    has_log: bool,
    seed: int | None,
    settings: Texts,
    **tls: str | None,
) -> None:
    """Serve a run over HTTP. Without SCENARIO or SAVE, resume the last run (with --class, the last class).

    With --consensus or --nodes, start the default scenario instead of resuming.
    """
    if None in tls.values() and any(tls.values()):
        raise click.UsageError("--certificate and --key need each other")
    from app.cli.served_run import ServeRequest, open_served
    from app.server.api import LOOPBACK, Server, build_api, listen
    from app.server.authentication import open_authenticator
    from app.server.classroom.lifecycle import invite_class
    from app.server.classroom.room import Classroom
    from app.server.host import SessionHost

    if has_log:
        write_log()
    if is_dev:
        if is_class or names or url or proxies or address not in (None, HERE, "::1"):
            raise click.UsageError("--dev signs for any client, so it can listen only on this machine")
        source = source or "ethereum-dev"
    request = ServeRequest(source, seed, settings, is_class=is_class, is_new=is_new, class_id=class_id, is_dev=is_dev)
    request.check()
    public_url = None if url is None else read_public_url(url)
    endpoint = _choose_endpoint(address, names, public_url, is_class=is_class, has_tls=any(tls.values()))
    saves = open_saves()
    access = open_authenticator(note)
    with listen(endpoint.address, port) as listener:
        port = listener.getsockname()[1]
        with show_progress("opening the run", 100) as advance:
            host = SessionHost(open_served(request, saves, advance), saves)
            advance(100)  # a new run has nothing to report
        room = Classroom(host, access)
        room.options = _list_options(port)
        room.is_offered = is_class
        if is_class:
            invite_class(room, is_resumed=bool(class_id))
        print_line = print_text if is_dev and not is_quiet else None
        api = build_api(
            host,
            access,
            {*LOOPBACK, *endpoint.names},
            room=room,
            is_dev=is_dev,
            print_line=print_line,
            public_url=public_url,
        )
        server = Server(api, proxies, is_dev=is_dev, **tls)
        if public_url is not None:
            print_text(f"Listening on {endpoint.scheme}://{endpoint.names[-1]}:{port}")
        _print_welcome(request, room, endpoint.build_url(port))
        with allow_closed_output():
            problem = asyncio.run(serve_until_signal(server, host, [listener]))
            _print_farewell(request, room, problem)
