"""``chainroom wallet``: balances, history and payments in a saved run."""

import sys
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from functools import cache, partial
from pathlib import Path

import click
from msgspec.structs import replace

from app.base.formatting import MOMENTS, format_clock, format_coins, name_simulated, parse_moment, plural, read_amount
from app.base.storage.accounts import WalletAccount
from app.base.storage.atomic import FILE_MODE
from app.cli.base import TargetFile, encoding_option, json_option, print_result, print_text
from app.cli.secrets import PasswordSource, password_options
from app.cli.sources import run_to
from app.cli.wallet import account_option, find_account, get_fields, open_wallets, suggest_command, wallet
from app.cli.wallet.payment_list import read_payment_list
from app.cli.wallet.preview import print_list, print_preview, yes_option
from app.cli.wallet.saved_run import SavedRun, find_payee, go_on_options, run_options
from app.run.address_holders import Holders
from app.run.blocks.heads import get_node_head
from app.run.csv_export import write_csv
from app.run.payments.fee_estimates import NORMAL_TIP
from app.run.payments.income import Income
from app.run.payments.income_words import describe_income, describe_outcome, name_income
from app.run.payments.payment import Payment, TokenAmount, format_change, format_signed, read_payment
from app.run.payments.transaction_words import (
    AT_RISK,
    describe_risk,
    describe_why,
    get_exported_state,
    name_approval,
    name_state,
)
from app.views.wallet.balances import AccountView
from app.views.wallet.batch_payments import FindAddress, check_fits_block
from app.views.wallet.payment_history import GetLabel, build_csv, describe_other, filter_payments, unfold
from app.views.wallet.payments import Payments, build_action
from app.views.wallet.preview import build_naming_holders
from app.views.wallet.wallet import Wallets
from chain.errors import InvalidInput
from chain.ledger.actions import Transfer, check_memo
from chain.ledger.parameters import LedgerParameters
from chain.units import DAY, SECOND, TimeUs
from chain.wallet.address import encode_address
from chain.wallet.payment_link import check_amount, is_link, parse_link

MAX_WAIT_US = DAY
"""Maximum virtual time to wait for a block height."""


@wallet.command("history")
@click.argument("account", required=False)
@run_options
@click.option("--search", default="", help="Show only payments that contain all these words.")
@click.option("--csv", "target", type=TargetFile(), help="New CSV file for the payments.")
@json_option
def show_history(account: str | None, search: str, target: Path | None, as_json: bool, run: SavedRun) -> None:
    """Show the payments of ACCOUNT [default: the first one] at the end of a saved run. Needs no password."""
    wallets = open_wallets()
    chosen = find_account(wallets.keystore, account or None)
    service = run.open(wallets)
    get_label = wallets.labels.get_transaction_label
    is_export = as_json or target is not None  # those have no names of deployed contracts
    holders = wallets.get_holders(service.world) if is_export else build_naming_holders(service)
    found = service.compute_account(chosen.address, sys.maxsize)
    rows = filter_payments(found.list_history(), search, holders, get_label)
    if target is not None:
        write_csv(target, build_csv(rows, holders, get_label), mode=FILE_MODE)
        print_text(f"{plural(len(unfold(rows)), 'payment')} written to {target}", target)
        return
    views = {row.id: row.view for row in rows if isinstance(row, Payment)}
    income = [row for row in rows if isinstance(row, Income)]
    fields = _list_entries(found, rows, get_label) if as_json else []
    table = [(format_clock(row.time_us), *_describe_row(row, holders)) for row in rows]
    unsettled = (view for view in views.values() if view.trouble or view.is_waiting)
    reasons = [f"{format_clock(view.submission.submitted_us)} {view.state}: {describe_why(view)}" for view in unsettled]
    reasons += (
        f"{format_clock(view.submission.submitted_us)} {AT_RISK}: {describe_risk(view, is_yours=True)}"
        for view in views.values()
        if view.is_at_risk
    )
    reasons += (
        f"{format_clock(row.time_us)} {row.state}: {describe_outcome(row)}" for row in income if not row.is_paid
    )
    print_result(as_json, fields, [("TIME", "STATE", "WHO", "AMOUNT", "MEMO"), *table], *reasons)


def _describe_row(row: Payment | Income, holders: Holders) -> tuple[str, str, str, str]:
    """Return the state, who, the amount and the memo."""
    if isinstance(row, Income):
        return row.state, name_income(row), format_signed(row.amount, holders.ledger, 9), describe_income(row, 9)
    memo = row.memo or name_approval(row.view, holders)
    return name_state(row), describe_other(row, holders), format_change(row, holders.ledger, 9), memo


def _list_entries(
    account: AccountView, rows: Sequence[Payment | Income], get_label: GetLabel
) -> list[dict[str, object]]:
    """Return an entry for each transaction and each reward. Tokens have a key of their own, so that coins add up."""
    with_coins = {payment.id for payment in account.payments}
    whole: dict[bytes, Payment] = {}
    tokens = defaultdict[bytes, list[dict[str, object]]](list)
    for row in rows:
        if isinstance(row, Payment):
            whole[row.id] = read_payment(row.view, account.address) if row.id in with_coins else row
            if row.tokens:
                tokens[row.id].append(_build_token_fields(row, row.tokens))
    income = (row for row in rows if isinstance(row, Income))
    return [_build_fields(row, get_label, tokens) for row in unfold([*whole.values(), *income])]


def _build_token_fields(payment: Payment, tokens: TokenAmount) -> dict[str, object]:
    return {
        "token": tokens.token.unit,
        "token_address": encode_address(tokens.token.address),
        "decimals": tokens.token.decimal_count,
        "state": get_exported_state(payment),
        "outgoing": payment.is_outgoing,
        "amount": tokens.units,
        "address": None if payment.other is None else encode_address(payment.other),
        "is_at_risk": payment.is_at_risk,
    }


def _build_fields(
    row: Payment | Income, get_label: GetLabel, tokens: Mapping[bytes, list[dict[str, object]]]
) -> dict[str, object]:
    if isinstance(row, Income):
        return {
            "transaction": "",
            "time_us": row.time_us,
            "state": row.state,
            "outgoing": row.amount < 0,
            "amount": abs(row.amount),
            "fee": 0,
            "memo": f"{row.source}: {describe_income(row)}",
            "label": "",
            "block": row.block.height if row.is_paid else None,
            "address": None,
            "why": describe_outcome(row),
            "tokens": [],
            "is_at_risk": False,
        }
    return {
        "transaction": row.id.hex(),
        "time_us": row.time_us,
        "state": get_exported_state(row),
        "outgoing": row.is_outgoing,
        "amount": row.amount,
        "fee": row.fee,
        "memo": row.memo,
        "label": get_label(row.id),
        "block": row.view.height,
        "address": None if row.other is None else encode_address(row.other),
        "why": describe_risk(row.view, is_yours=True) if row.is_at_risk else describe_why(row.view),
        "tokens": tokens.get(row.id, []),
        "is_at_risk": row.is_at_risk,
    }


@wallet.command("balance")
@click.argument("account", required=False)
@run_options
@json_option
def show_balance(account: str | None, as_json: bool, run: SavedRun) -> None:
    """Show the balance of ACCOUNT [default: all] at the end of a saved run. Needs no password."""
    wallets = open_wallets()
    accounts = wallets.keystore.get_accounts() if account is None else [find_account(wallets.keystore, account)]
    payments = run.open(wallets)
    world = payments.world
    view = world.view(payments.node)
    head = get_node_head(world, payments.node, world.now_us)
    state = view.get_account_state(head)
    mempool = view.compute_mempool(head)
    waiting = Counter(signed.sender for signed in mempool.pending)
    waiting.update(queued.signed.sender for queued in mempool.queued)
    fields = []
    rows = [("NO", "LABEL", "BALANCE", "SENT", "WAITING")]
    for own in accounts:
        known = state.get_account(own.address)
        count = waiting[own.address]
        fields.append(get_fields(own) | {"balance": known.balance, "nonce": known.nonce, "waiting": count})
        balance = format_coins(known.balance, world.setup.ledger)
        rows.append((str(own.number), own.label, balance, str(known.nonce), str(count)))
    print_result(as_json, fields, rows)


@wallet.command("send")
@click.argument("to", required=False)
@click.argument("amount", required=False)
@go_on_options
@click.option(
    "--many",
    type=click.Path(path_type=Path),
    help="File of payments to send at once, one per line: recipient, amount, memo.",
)
@click.option(
    "--column",
    "columns",
    multiple=True,
    metavar="NAME",
    help="Heading or number of the list's column with the amounts, or with the recipients if that is unclear. "
    "Repeat it for both.",
)
@encoding_option
@account_option(help="Account that pays, by number or label.")
@click.option("--faucet", is_flag=True, help="Pay from the faucet instead. Needs no password.")
@click.option("--memo", default="", help="Public note. With --many, it is used for lines that have no memo.")
@click.option("--tip", type=click.IntRange(0, 10**9), default=NORMAL_TIP, help="Tip in units per gas.")
@click.option("--at", "moment", metavar="WHEN", help=f"First continue the run until this moment: {MOMENTS}.")
@yes_option
@password_options
@json_option
def send_coins(
    to: str | None,
    amount: str | None,
    many: Path | None,
    columns: Sequence[str],
    encoding: str,
    account: str | None,
    faucet: bool,
    memo: str,
    tip: int,
    moment: str | None,
    yes: bool,
    password: PasswordSource,
    as_json: bool,
    run: SavedRun,
) -> None:
    """Send AMOUNT coins to TO, at the end of a saved run.

    TO is an address, a payment link, or the name of an account, a contact or a person in the run. AMOUNT
    may be max, which sends the whole balance minus the fee.

    The run is replayed and verified, continues after the payment, and is saved again. If the node refuses the payment,
    nothing changes.
    """
    wallets = open_wallets()
    lock_save = cache(run.check_can_go_on)

    @cache
    def open_run() -> Payments:
        lock_save()  # first, so that no other command changes it after it is read
        return run.open(wallets)

    is_max = not faucet and str(amount).strip().lower() == "max"
    amount = "1" if is_max else amount  # until the fee is known
    if many is not None:
        if to is not None:
            raise click.UsageError("Use either TO and AMOUNT, or --many FILE")
        check_memo(memo)
        listed = read_payment_list(many, encoding, columns, open_run)
        transfers = [replace(payment, memo=payment.memo or memo) for payment in listed]
        check_fits_block(transfers, run.read_ledger())
        print_list(transfers, build_naming_holders(open_run()))
        action = build_action(transfers)
    elif columns:
        raise click.UsageError("--column needs --many FILE")
    else:
        action = _build_transfer(to, amount, memo, run.read_ledger(), partial(find_payee, wallets, open_run))
    lock_save()
    payer = None if faucet else find_account(wallets.keystore, account)
    if payer is not None:
        _check_can_sign(wallets, payer)
        wallets.unlock(password.read())
    payments = open_run()
    if moment is not None:
        _wait_for(payments, moment)
    if payer is not None:
        (fee,) = payments.get_fees(payer, action, tips={"own": tip})
        draft = payments.prepare(payer, action, fee)
        if is_max:
            draft = payments.renew(draft._replace(is_max=True))
        print_preview(payments, draft, accepts_loss=yes)
        sent = payments.sign(draft)
        payments.submit(sent)
    elif isinstance(action, Transfer):
        sent = payments.request_coins(action.recipient, action.amount)
    else:
        raise click.UsageError("The faucet can pay only one account at a time")
    view = run.go_on(payments, sent, as_json)
    holders = wallets.get_holders(payments.world)
    names = [holder.name for payment in action.get_payments() if (holder := holders.get(payment.recipient))]
    if names and not as_json:
        is_paid = view.block is not None and not view.has_failed
        print_text(f"{'paid' if is_paid else 'addressed'} to {', '.join(names)}")


def _check_can_sign(wallets: Wallets, payer: WalletAccount) -> None:
    if payer.is_watch_only:
        raise click.ClickException(f"“{payer.label}” is watch-only: this wallet doesn't have its key.")
    if wallets.get_signer(payer) is None:
        command = suggest_command(wallets.keystore, "multisig", "propose", "--help")
        raise click.ClickException(
            f"One signature from this wallet is not enough for “{payer.label}”. For instructions, run: {command}"
        )


def _wait_for(payments: Payments, text: str) -> None:
    """Run until a time or height as typed. Raises InvalidInput if it is in the past, or takes too long."""
    simulation = payments.session.simulation
    node = payments.node
    start_us = simulation.now_us
    at_us, height = parse_moment(text, start_us)
    if at_us is not None and at_us <= start_us:
        raise InvalidInput("moment", text, "in the future")
    if at_us is not None:
        run_to(simulation, at_us)
    while height is not None and (reached := get_node_head(simulation.world, node, simulation.now_us).height) < height:
        if simulation.now_us >= start_us + MAX_WAIT_US:
            name = name_simulated(simulation.world, node)
            allowed = f"a height reached within a day; {name} is at {reached}"
            sentence = f"Block {height} was not reached within a day. Node {name} is at block {reached}."
            raise InvalidInput("moment", text, allowed, sentence=sentence)
        simulation.run_until(TimeUs(simulation.now_us + SECOND))
    payments.session.go_live()


def _build_transfer(
    to: str | None, amount: str | None, memo: str, ledger: LedgerParameters, find_address: FindAddress
) -> Transfer:
    """Return the payment to send. Raises UsageError and ChainroomError."""
    if to is None:
        raise click.UsageError("Enter TO and AMOUNT, a payment link, or --many FILE")
    units = None if amount is None else read_amount(amount, ledger)
    if is_link(to):
        link = parse_link(to, ledger.decimals)
        recipient = link.recipient
        memo = memo or link.memo
        if amount is None:
            units = link.amount
        else:
            check_amount(link, units, amount, ledger.decimals)
    else:
        recipient = find_address(to)
    if units is None:
        raise click.UsageError("Enter an AMOUNT too")
    check_memo(memo)
    return Transfer(recipient, units, memo)
