"""Replay a saved run to inspect its accounts, or to continue it with a payment."""

import functools
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import click
import msgspec

from app.base.formatting import format_coins, plural
from app.base.storage.database import Tables
from app.base.storage.errors import ExistingFile, StorageBusy, StorageError
from app.base.storage.save_names import LAST
from app.base.storage.saves import get_other_tables, open_save_file
from app.cli.base import note, open_saves, print_result, saves_option
from app.cli.node_option import NodeRange
from app.cli.run import check_is_free, reopen
from app.cli.scenario_options import protocol_file_option
from app.cli.sources import check_new_name, is_path, open_saves_for, read_save, run_to
from app.run.address_holders import Holders
from app.run.bookmarks import Bookmarks
from app.run.contracts.names import is_whole_name
from app.run.destroying import Request, write_save
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.run.payments.transaction_words import describe_why
from app.run.saves.last_run import extend_document
from app.run.saves.states import find_state, list_states
from app.run.session import Session
from app.run.sharing import is_line
from app.run.snapshots.run_cache import cache_run
from app.run.tag import read_tag
from app.run.typed_nodes import find_node
from app.views.wallet.payments import Payments
from app.views.wallet.preview import build_naming_holders
from app.views.wallet.wallet import Wallets
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.replay import read
from chain.units import Address, TimeUs, parse_span
from chain.wallet.address import encode_address, is_address

WAIT_S = 600
"""Time to wait for another command that is changing the same save, which may have a long run to replay."""


class SavedRun(NamedTuple):
    """The options ``--run``, ``--node``, ``--for`` and ``--save``."""

    name: str
    node: int | str
    span: str
    new_name: str | None

    def read_ledger(self) -> LedgerParameters:
        """Return the run's ledger parameters without replaying it. Raises InvalidReplay, StorageError."""
        scenario = read(read_save(self.name)).scenario
        try:
            return msgspec.convert(scenario.get("ledger", {}), LedgerParameters)
        except msgspec.ValidationError:  # replaying explains the mistake
            return reopen(self.name).simulation.world.setup.ledger

    def open(self, wallets: Wallets) -> Payments:
        """Replay the run and return a wallet's payments at its end, as the node sees them.

        Raises InvalidInput for an unknown node, and the errors of ``reopen``.
        """
        replay = reopen(self.name)
        simulation = replay.simulation
        node = find_node(simulation.world, self.node)
        session = Session(simulation, cursor_us=simulation.now_us, bookmarks=Bookmarks(replay.document.bookmarks))
        self._note_later_work()
        return Payments(session, wallets, node)

    def _note_later_work(self) -> None:
        """On screen, a run keeps the name of its save while it goes on, so the user may expect its later payments."""
        if is_line(self.name) or is_path(self.name):
            return
        document = read_save(self.name)
        automatic = (state for state in list_states(open_saves(), document["seed"]) if state.entry.is_automatic)
        latest = find_state(automatic, read_tag(document).id)
        if latest is not None and len(latest.document["commands"]) > len(document["commands"]):
            note(f"This run went on after “{self.name}” was saved. Your later work is in “{latest.entry.name}”.")

    def check_can_go_on(self) -> None:
        """Check before a long run that its result can be saved, and lock that save until the command ends.

        Raises StorageError, InvalidInput.
        """
        parse_span(self.span)
        if self.new_name is not None:
            check_is_free(self.new_name)
        elif is_path(self.name) or open_saves_for(self.name).get_entry(self.name).is_shipped:
            raise StorageError(
                f"{self.name} is not one of your saved runs. Use --save to save the result under a name."
            )
        context = click.get_current_context()
        target = self._find_target()
        try:
            context.with_resource(open_saves().lock(target, timeout_s=0))
        except StorageBusy:
            note(f"Waiting for another chainroom process to finish changing {target}.")
            context.with_resource(open_saves().lock(target, WAIT_S))

    def _find_target(self) -> str:
        """Return the name of the save to write. That of an alias is the name of the save that it stands for."""
        return self.new_name or open_saves().get_entry(self.name).name

    def _read_other_tables(self) -> Tables:
        if is_line(self.name):
            return {}
        if is_path(self.name):
            return get_other_tables(open_save_file(Path(self.name)))
        return open_saves().read_other_tables(self.name)

    def go_on(self, payments: Payments, sent: SignedTransaction, as_json: bool) -> TransactionView:
        """Continue the run after a payment, save it, and print and return the payment's progress."""
        world = payments.world
        simulation = payments.session.simulation
        run_to(simulation, TimeUs(simulation.now_us + parse_span(self.span)))
        document = extend_document(read_save(self.name), simulation)
        tables = self._read_other_tables()
        request = Request.PAY if self.new_name is None else None
        write_save(open_saves(), self._find_target(), document, request, other_tables=tables)
        cache_run(simulation)
        view = TransactionViews(world, simulation.now_us).find(sent.id)
        assert view is not None
        to = [encode_address(payment.recipient) for payment in sent.transaction.action.get_payments()]
        result = {
            "transaction": sent.id.hex(),
            "from": encode_address(sent.sender),
            "to": to[0] if len(to) == 1 else to,
            "amount": sent.transaction.action.amount,
            "nodes_reached": view.nodes_reached,
            "nodes": world.node_count,
            "block_height": view.height,
            "confirmations": view.confirmations,
            "state": view.state,
            "why": describe_why(view),
            "digest": simulation.compute_digest(),
        }
        waits = "not yet in a block on the best chain"
        lines = [
            f"sent {format_coins(sent.transaction.action.amount, world.setup.ledger)} to {', '.join(to)}",
            f"transaction {sent.id.hex()}, known to {view.nodes_reached} of {world.node_count} nodes",
            waits if view.block is None else f"in block {view.height}, {plural(view.confirmations, 'confirmation')}",
        ]
        if view.trouble or view.is_waiting:
            lines.append(describe_why(view))
        print_result(as_json, result, *lines)
        return view


def find_holder(wallets: Wallets, open_run: Callable[[], Payments], text: str) -> Address:
    """Resolve an address or a name, except that of a contract."""

    def find_in_run(name: str) -> Address | None:
        holders = Holders(open_run().world)
        address = holders.find(name)
        holder = None if address is None else holders.get(address)
        return None if holder and holder.kind == "contract" else address

    return wallets.find_address(text, find_in_run)


def find_payee(wallets: Wallets, open_run: Callable[[], Payments], text: str) -> Address:
    """Resolve an address or a name. The run is opened only for a name that the wallet doesn't know."""

    def find_in_run(name: str) -> Address | None:
        payments = open_run()
        return Holders(payments.world).find(name) or build_naming_holders(payments).contracts.find(name, is_whole=True)

    if is_address(text) and is_whole_name(text):  # a token may be called “0x…”
        return find_in_run(text) or wallets.find_address(text)
    return wallets.find_address(text, find_in_run)


def run_options(function: Callable[..., Any]) -> Callable[..., Any]:
    """Add ``--run``, ``--node`` and ``--saves`` to a command, and pass it a SavedRun as ``run``."""

    @click.option("--run", "save", required=True, metavar="SAVE", help="Saved run: a name or the path of a .json file.")
    @click.option("--node", type=NodeRange(min=0), default=0, show_default=True, help="Node to query.")
    @protocol_file_option
    @saves_option
    @functools.wraps(function)
    def wrapper(
        *args: Any, save: str, node: int | str, span: str = "0s", save_as: str | None = None, **options: Any
    ) -> Any:
        return function(*args, run=SavedRun(save, node, span, save_as), **options)

    return wrapper


def _check_save_as(context: click.Context, option: click.Parameter, name: str | None) -> str | None:
    try:
        return check_new_name(context, option, name)
    except ExistingFile as error:
        raise ExistingFile(f"{error} To continue the last run, use --run {LAST} without --save.") from None


def go_on_options(function: Callable[..., Any]) -> Callable[..., Any]:
    """Add ``--for`` and ``--save`` to the ``run_options``, to continue the run."""
    save_as = click.option(
        "--save",
        "save_as",
        metavar="NAME",
        callback=_check_save_as,
        help="Save the result under this name [default: replace the run]",
    )
    span = click.option(
        "--for",
        "span",
        default="2m",
        show_default=True,
        metavar="SPAN",
        help="How long to continue the run, in virtual time.",
    )
    return run_options(span(save_as(function)))
