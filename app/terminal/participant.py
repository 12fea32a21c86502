"""``chainroom join``: take part in a class's run with your own node and wallet.

The server sends its journal; this terminal replays it and compares the digests. Commands go to the server and come back
in the journal. Private keys never leave this terminal.
"""

import sys
import time
from contextlib import ExitStack
from hashlib import blake2b
from pathlib import Path
from threading import Thread
from typing import Any

import msgspec

from app.base.commands import name_key
from app.base.formatting import name_node
from app.base.storage.errors import MissingFile
from app.base.storage.keystore import Keystore
from app.run.attacks.war_game import TEAMS, describe_winner, get_team
from app.run.session import Asked, Session
from app.terminal.audience import Audience
from app.terminal.shell.keys_in_force import describe_way
from app.views.wallet.payments import Payments
from chain.errors import CommandRefused
from chain.simulation.commands import Command, get_node
from chain.simulation.world import World

if sys.platform != "emscripten":  # a browser tab has its own connection (app/tab/pupil.py)
    from websockets.exceptions import ConnectionClosed, InvalidStatus, WebSocketException
    from websockets.sync.client import connect

FIRST_LINE_S = 30.0
"""Timeout for the first line, which contains the whole run."""
LOST = "The class server isn't responding. This terminal will reconnect automatically."
OUT = f"You are no longer in this class. Press {name_key('app.quit')}, and join again with the code on the projector."
RETRY_S = 1.0
"""Delay between attempts to reconnect."""


def get_device(keystore: Keystore) -> str:
    """Return a secret of this device, with which it can join again if the response was lost."""
    return blake2b(keystore.path.read_bytes(), digest_size=16).hexdigest()


class Connection:
    """The connection to the server. Raises OSError and WebSocketException if it can't be reached."""

    def __init__(self, url: str, token: str) -> None:
        self._url = url
        self._headers = {"Authorization": f"Bearer {token}"}
        self.lines = [self._connect()]
        self._first = list[dict[str, Any]]()
        self.is_open = True
        self.is_refused = False

    def _connect(self) -> dict[str, Any]:
        """Return the first line."""
        self._end = ExitStack()  # closes the connection with the program
        limits: Any = {"max_size": None, "max_queue": None}  # the first line contains the whole run
        connection = connect(self._url, additional_headers=self._headers, proxy=None, **limits)
        self._socket = self._end.enter_context(connection)
        first: dict[str, Any] = msgspec.json.decode(self._socket.recv(FIRST_LINE_S))
        return first

    def _return(self) -> None:
        """Reconnect, or give up if the server rejects the token."""
        while not (self.is_open or self.is_refused):
            time.sleep(RETRY_S)
            try:
                self._first = [
                    self._connect()
                ]  # for ``receive``, as only the program's own thread may change ``lines``
                self.is_open = True
            except InvalidStatus as error:
                self.is_refused = error.response.status_code in (401, 403)
            except OSError, WebSocketException:
                continue

    def receive(self) -> list[str]:
        """Read the lines received so far. Return the server's refusals."""
        refusals = []
        if self.is_open:
            self.lines = self.lines + self._first
            self._first = []
        try:
            while self.is_open:
                if isinstance(data := self._socket.recv(0), str):
                    refusals.append(data)
                else:
                    self.lines.append(msgspec.json.decode(data))
        except ConnectionClosed:
            self.is_open = False
            Thread(target=self._return, daemon=True).start()
        except TimeoutError:  # nothing more for now
            pass
        return refusals

    def send(self, command: msgspec.Struct) -> None:
        """Send a command. Raises CommandRefused without a connection."""
        try:
            self._socket.send(msgspec.json.encode(command))
        except ConnectionClosed:
            raise CommandRefused(
                "session/server", "The class server isn't responding. Try again when it is back online."
            ) from None


class Joined(Audience):
    """A participant's terminal."""

    is_for_audience = False
    has_throwaway_file = False  # the class knows a participant by a wallet's account

    def __init__(self, connection: Connection, node: int, ascii_glyphs: bool = False) -> None:
        super().__init__(Path(), ascii_glyphs)
        self._connection = connection
        self.seat = self.own_node = node
        """The participant's number. In a lesson with fewer nodes, ``own_node`` is one that several people share."""
        self._theirs = bytearray()
        self._compared = 0
        self._games: tuple[Any, ...] = ()

    def _open(self) -> None:
        if not self._connection.is_open and not self._connection.lines:
            raise MissingFile("the server is not responding")

    def _has_ended(self) -> bool:
        """Return whether the server has switched to another run, such as a lesson or a branch."""
        header_indices = [index for index, line in enumerate(self._connection.lines) if "format" in line]
        if header_indices:
            del self._connection.lines[: header_indices[-1]]
            self._theirs = bytearray()
            self._compared = 0
            is_back = self.session is not None and self.session.away
            back = "The class is back online, and this terminal has reconnected."
            self.show_notice(back if is_back else "Another run has been opened, or this one was rewound.")
        return bool(header_indices)

    def _read_lines(self) -> list[dict[str, Any]]:
        lines = self._connection.lines
        self._connection.lines = []
        for line in lines:
            self._theirs += bytes.fromhex(line["short"])
        return lines

    def _follow(self, session: Session, line: dict[str, Any]) -> None:
        super()._follow(session, line)
        page = line["view"]["page"]
        before = session.asked
        session.asked = msgspec.json.decode(page, type=Asked) if page else None
        asked = session.asked
        if asked is None or asked.is_counted:
            return
        if before is None or (before.ask, before.answers) != (asked.ask, asked.answers):
            self.show_notice(f"Your teacher has asked a question. Press {describe_way(self, 'go.lesson')} to answer.")

    def _build_session(self) -> Session:
        session = super()._build_session()
        session.send = self._connection.send
        session.own_node = self.seat
        self.own_node = session.simulation.world.get_used_node(self.seat)
        return session

    def _poll(self) -> None:
        for refusal in self._connection.receive():
            self.show_notice(refusal, "information" if refusal.startswith("✓") else "warning")
        super()._poll()
        if self.session is not None and self.session.catch_up_us is None:
            self._compare(self.session)
            self._show_game_notice(self.session.simulation.world)
        if not self._connection.is_open and self.session is not None:
            self.session.is_playing = False  # also if someone has pressed play since
            self.session.away = OUT if self._connection.is_refused else LOST

    def _show_game_notice(self, world: World) -> None:
        """Announce the beginning and the result of a war game."""
        before = self._games
        self._games = world.tables.games
        if not self._games or before == self._games:
            return
        time_us, game = self._games[-1]
        if game.teams:
            team = TEAMS[get_team(world, game.teams, self.seat) - 1]
            way = describe_way(self, "do.fault")
            self.show_notice(f"A war game has begun, and you are {team}. Press {way} to strike.")
        elif before:  # otherwise it ended before this terminal joined
            self.show_notice(describe_winner(world, time_us))

    def _compare(self, session: Session) -> None:
        """Compare the digests computed here with the server's."""
        ours = session.simulation.history.short_digests
        end = min(len(ours), len(self._theirs))
        if ours[self._compared : end] != self._theirs[self._compared : end]:
            self.show_notice(
                "This terminal and the server have computed different runs. "
                f"Press {name_key('app.quit')} to quit, then join again.",
                "error",
            )
            end = sys.maxsize  # once is enough
        self._compared = max(self._compared, end)

    @property
    def payments(self) -> Payments:
        """The user's payments, sent through their own node."""
        assert self.session is not None
        if self._payments is None or self._payments.session is not self.session:
            self._payments = Payments(self.session, self.wallets, self.own_node)
        return self._payments

    def submit(self, command: Command) -> bool:
        """Send a command to the server."""
        if get_node(command) not in (-1, self.own_node):
            self.show_notice(
                f"You can only control {name_node(self.world, self.own_node)}. Select that node on the map.", "warning"
            )
            return False
        return super(Audience, self).submit(command)
