"""Fetching blocks and transactions from an Esplora server that the user has named. Nothing is ever sent to the chain.

The routes are those of Esplora's API.md. Only raw data is used, because its hash proves it; the paged lists of a
block's transactions would have to be believed. What has passed is cached by its hash, and checked on every use.
A transaction's ID doesn't cover its witnesses, so a copy is relied on only once its scripts pass.
"""

import re
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial
from http import HTTPStatus
from http.client import HTTPException, responses
from pathlib import Path
from typing import Any, Final, NamedTuple
from urllib.error import HTTPError
from urllib.request import HTTPRedirectHandler, Request, build_opener

import msgspec

from app.base.background import IS_POSSIBLE
from app.base.storage.atomic import make_directory, read_whole, write_whole
from app.base.storage.paths import get_home
from app.base.text import clean
from app.views.explorer.inspector.blocks import RealBlock, check_work
from app.views.explorer.inspector.checks import CheckOutcome, list_failed
from app.views.explorer.inspector.merkle import climb
from app.views.explorer.inspector.networks import ASSUMED, Network, find_by_genesis, identify_network
from app.views.explorer.inspector.reading import MAX_BYTES, parse_block, parse_transaction
from app.views.explorer.inspector.rules import Rules
from app.views.explorer.inspector.transactions import BlockProof, RealTransaction
from chain.errors import ChainroomError, InvalidInput

SUGGESTED_SERVER: Final = "https://blockstream.info/api"
LATEST: Final = "latest"
TIMEOUT_S: Final = 30
PAUSE_S = 0.2
"""Between requests. Esplora's own configuration allows five expensive ones per second."""
ATTEMPTS: Final = 4
MAX_WAIT_S: Final = 20
MAX_SOURCES: Final = 50
"""Earlier transactions that are requested at a time. Public servers allow an address a few hundred requests an hour."""
MAX_FAILURES: Final = 2
"""Routes in a row for which a server is busy or unreachable, after which it is left alone."""
HEADERS: Final = {"User-Agent": "chainroom"}
_PASSING_ERRORS: Final = (429, 500, 502, 503, 504)
_HASH: Final = re.compile(r"[0-9a-f]{64}")


class Landmark(NamedTuple):
    """A famous block or transaction."""

    title: str
    query: str
    note: str


LANDMARKS: Final = (
    Landmark("The latest block", LATEST, "The tip of the server's chain."),
    Landmark(
        "Block 170",
        "00000000d1145790a8694403d4063f323d499e655c83426834d4ce2f8dd4a2ee",
        "It contains the first payment.",
    ),
    Landmark(
        "The first payment", "f4184fc596403b9d638783cf57adfe4c75c605f6356fbc91338530e9831e9e16", "10 BTC, in 2009."
    ),
    Landmark("The pizzas", "a1075db55d416d3ca199f55b6084e2115b9345e16c5cf302fc80e9d5fbf5d48d", "10 000 BTC, in 2010."),
    Landmark("The first halving", "210000", "The subsidy falls from 50 to 25 BTC."),
    Landmark("SegWit begins", "0000000000000000001c8018d9cb3b742ef25114f27563e3fc4a1902167f9893", "Block 481 824."),
    Landmark("Taproot begins", "709632", "Block 709 632."),
)


class ServerProblem(ChainroomError):
    """A server can't be reached, or has sent something that doesn't check out."""


class _NotFound(ServerProblem):
    """The server doesn't know what was asked for."""


class _NoRedirects(HTTPRedirectHandler):
    """The user has agreed to one server, not to those that it names."""

    def redirect_request(self, *_: Any) -> None:
        return None


class _Status(msgspec.Struct):
    confirmed: bool
    block_hash: str | None = None


class _Proof(msgspec.Struct):
    block_height: int
    merkle: list[str]
    pos: int


def is_query(text: str) -> bool:
    """Return whether a text asks a server for something: a height, a hash or the latest block."""
    return re.fullmatch(rf"[0-9]{{1,8}}|[0-9a-f]{{64}}|{LATEST}", text.strip().lower()) is not None


class Esplora:
    """A server."""

    def __init__(self, url: str, network: Network | None = None) -> None:
        """Contacts nothing yet. With a ``network``, the blocks of others are refused. Raises ChainroomError."""
        if not IS_POSSIBLE:
            raise ServerProblem("chainroom doesn't contact servers from a browser tab. Paste the data instead.")
        self.url = url.strip().rstrip("/")
        if not re.fullmatch(r"https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~/-]*)?", self.url):
            raise InvalidInput(
                "server",
                url,
                f"an address such as {SUGGESTED_SERVER}",
                sentence=f"The server address is not valid. Enter a URL such as {SUGGESTED_SERVER}.",
            )
        self._host = self.url.split("/")[2]
        self._next_s = 0.0
        self._network = network
        self._failures = 0

    def find(self, query: str) -> RealBlock | RealTransaction:
        """Return the block or transaction for a height, a hash or ``latest``. Raises ChainroomError."""
        query = query.strip().lower()
        if not is_query(query):
            raise InvalidInput(
                "query",
                query,
                f"a height, a hash of 64 digits, or {LATEST}",
                sentence=f"Enter a block height, a 64-digit hash or the word “{LATEST}”.",
            )
        if query == LATEST:
            return self.fetch_block(self._get_hash("blocks/tip/hash"))
        if not _HASH.fullmatch(query):
            return self._fetch_height(int(query))
        is_block = query.startswith("0" * 5)  # every block's hash does except on regtest, and hardly any transaction's
        with suppress(_NotFound):
            return self.fetch_block(query) if is_block else self._fetch_payment(query)
        return self._fetch_payment(query) if is_block else self.fetch_block(query)

    def _fetch_height(self, height: int) -> RealBlock:
        block = self.fetch_block(self._get_hash(f"block-height/{height}"))
        if height >= block.rules.network.parameters.bip34_height and block.height != height:
            raise ServerProblem(f"{self._host} sent a block that doesn't state its height as {height}.")
        return replace(block, origin=f"{block.origin} The server lists this block at height {height}.")

    def fetch_block(self, block_hash: str) -> RealBlock:
        """Return a block that has this hash, its work, and the transactions that it commits to."""

        def verify(raw: bytes) -> RealBlock | None:
            parsed = parse_block(raw)
            if parsed is None or not parsed.transactions or parsed.header.hash.hex() != block_hash:
                return None
            block = RealBlock(raw, parsed, origin=f"Fetched from {self._host}.", network=self._network)
            return None if list_failed(block.checks) else block

        return verify(_read_cache(block_hash)) or _keep(self._download(block_hash, self._get_block, verify))

    def _fetch_payment(self, name: str) -> RealTransaction:
        """Return a transaction with its proof and sources. Unless all its inputs pass, a second copy is tried."""
        payment = _verify_transaction(name, _read_cache(name)) or self._download_transaction(name)
        rules = Rules(self._network or ASSUMED)
        payment = replace(payment, rules=rules, origin=f"Fetched from {self._host}.", is_copy_doubtful=True)
        try:
            payment = self._add_proof(payment)
        except ServerProblem as problem:
            payment = replace(payment, gaps={payment.id: str(problem)})
        payment = self.fetch_sources(payment)
        if _count_passed(payment) < len(payment.spent):
            with suppress(ServerProblem):
                copy = self._download_transaction(name)
                payment = max(replace(payment, raw=copy.raw, transaction=copy.transaction), payment, key=_count_passed)
        return _keep(payment) if _count_passed(payment) == len(payment.spent) else payment

    def _download_transaction(self, name: str) -> RealTransaction:
        return self._download(name, self._get_transaction, partial(_verify_transaction, name))

    def fetch_sources(self, payment: RealTransaction) -> RealTransaction:
        """Return a transaction that knows the outputs it spends, or why it doesn't."""
        if payment.transaction.is_coinbase:
            return payment
        known = dict(payment.known)
        gaps = dict(payment.gaps)
        sources = dict.fromkeys(spending.prev_out.tx_id for spending in payment.transaction.vin)
        for source in sources:
            if source not in known and (cached := _verify_transaction(source.hex(), _read_cache(source.hex()))):
                known[source] = cached.transaction
        missing = [source for source in sources if source not in known]
        for source in missing[:MAX_SOURCES]:
            try:
                known[source] = _keep(self._download_transaction(source.hex())).transaction
            except ServerProblem as problem:
                gaps[source] = str(problem)
        gaps |= dict.fromkeys(missing[MAX_SOURCES:], f"Fetch again to get the next {MAX_SOURCES} earlier transactions.")
        rules = Rules(self._ask_network()) if payment.rules.network == ASSUMED else payment.rules
        return replace(payment, known=known, gaps=gaps, rules=rules)

    def _ask_network(self) -> Network:
        with suppress(ServerProblem):
            if network := find_by_genesis(bytes.fromhex(self._get_hash("block-height/0"))):
                return Network(network.name, "according to the server")
        return ASSUMED

    def _add_proof(self, payment: RealTransaction) -> RealTransaction:
        """Return a transaction with the proof that it is in a block, if it is confirmed."""
        route = f"tx/{payment.id.hex()}"
        try:
            status = msgspec.json.decode(self._get(f"{route}/status"), type=_Status)
            if not status.confirmed:
                return replace(payment, origin=f"{payment.origin} The server says it isn't in a block yet.")
            block_hash = bytes.fromhex(status.block_hash or "")
            proof = msgspec.json.decode(self._get(f"{route}/merkle-proof"), type=_Proof)
            siblings = tuple(map(bytes.fromhex, proof.merkle))
            block = parse_block(bytes.fromhex(self._get(f"block/{block_hash.hex()}/header").decode()))
        except ValueError, RecursionError, msgspec.DecodeError:
            raise ServerProblem(f"{self._host} doesn't respond like an Esplora server.") from None
        false_proof = ServerProblem(f"{self._host} sent an invalid proof that this transaction is in a block.")
        if block is None or block.header.hash != block_hash:
            raise false_proof
        header = block.header
        network = self._network or identify_network(block, proof.block_height)
        if list_failed(check_work(header, network)) or climb(payment.id, proof.pos, siblings)[-1] != header.merkle_root:
            raise false_proof
        return replace(
            payment,
            inclusion=BlockProof(header, proof.pos, siblings),
            rules=Rules.at(network, proof.block_height, block_hash),
            origin=f"{payment.origin} The server lists its block at height {proof.block_height}.",
        )

    def _download[T: (RealBlock, RealTransaction)](
        self, name: str, get: Callable[[str], bytes], verify: Callable[[bytes], T | None]
    ) -> T:
        """Return verified raw data. One bad answer is forgiven."""
        found = verify(get(name)) or verify(get(name))
        if found is None:
            raise ServerProblem(f"The data that {self._host} sent for {name} failed its checks and was discarded.")
        return found

    def _get_block(self, block_hash: str) -> bytes:
        return self._get(f"block/{block_hash}/raw")

    def _get_transaction(self, name: str) -> bytes:
        """Return no bytes if the answer isn't hex. A mempool server without Esplora behind it has no ``/raw`` here."""
        digits = self._get(f"tx/{name}/hex", 2 * MAX_BYTES)
        with suppress(ValueError):
            return bytes.fromhex(digits.decode())
        return b""

    def _get_hash(self, route: str) -> str:
        text = self._get(route).decode("ascii", "replace").strip()
        if not _HASH.fullmatch(text):
            raise ServerProblem(
                f"{self._host} doesn't respond like an Esplora server. The address usually ends with /api."
            )
        return text

    def _get(self, route: str, max_bytes: int = MAX_BYTES) -> bytes:
        """Return the body of an answer. A busy server is asked again after the time that it names, or a growing one."""
        if self._failures >= MAX_FAILURES:
            raise ServerProblem(f"{self._host} is not responding. Try again later.")
        self._failures += 1
        request = Request(f"{self.url}/{route}", headers=HEADERS)
        for attempt in range(ATTEMPTS):
            time.sleep(max(0.0, self._next_s - time.monotonic()))
            self._next_s = time.monotonic() + PAUSE_S
            try:
                with build_opener(_NoRedirects).open(request, timeout=TIMEOUT_S) as answer:
                    body = bytes(answer.read(max_bytes + 1))
                self._failures = 0
                return body
            except HTTPError as error:
                with error:
                    status = error.code
                    self._next_s = time.monotonic() + self._compute_wait(error, attempt)
            except (OSError, HTTPException, ValueError) as error:
                raise ServerProblem(f"{self._host} can't be reached: {getattr(error, 'reason', error)}") from None
        raise ServerProblem(f"{self._host} is busy or is limiting requests (status {status}). Try again later.")

    def _compute_wait(self, error: HTTPError, attempt: int) -> float:
        """Return how long to wait after an error. Raises ServerProblem if asking again is of no use."""
        if error.code == HTTPStatus.NOT_FOUND:
            self._failures = 0
            raise _NotFound(f"{self._host} has no such block or transaction.")
        if error.code not in _PASSING_ERRORS:
            target = clean(error.headers.get("Location", ""), 100)
            reason = f"it redirects to {target}" if target else responses.get(error.code, "an unknown error")
            raise ServerProblem(f"{self._host} responded with status {error.code}: {reason}.")
        asked = error.headers.get("Retry-After", "")
        wait_s = int(asked) if re.fullmatch(r"[0-9]{1,6}", asked) else 5 * PAUSE_S * 2**attempt
        if wait_s > MAX_WAIT_S:
            self._failures = MAX_FAILURES
            raise ServerProblem(f"{self._host} asked you to wait. Try again in {wait_s} seconds.")
        return wait_s


def _verify_transaction(name: str, raw: bytes) -> RealTransaction | None:
    parsed = parse_transaction(raw)
    return RealTransaction(raw, parsed) if parsed is not None and parsed.id.hex() == name else None


def _count_passed(payment: RealTransaction) -> int:
    return sum(check.finding is CheckOutcome.OK for check in payment.input_checks)


def _get_cache_path(name: str) -> Path:
    return get_home() / "bitcoin" / f"{name}.bin"


def _read_cache(name: str) -> bytes:
    with suppress(ChainroomError):
        return read_whole(_get_cache_path(name), MAX_BYTES)
    return b""


def _keep[T: (RealBlock, RealTransaction)](found: T) -> T:
    """Put a block or transaction into the cache, and return it."""
    path = _get_cache_path(found.id.hex())
    with suppress(ChainroomError):  # it can be fetched again
        make_directory(path.parent)
        write_whole(path, found.raw)
    return found
