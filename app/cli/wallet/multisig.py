"""``chainroom wallet multisig``: multisig and time-locked accounts."""

from contextlib import nullcontext, suppress
from pathlib import Path

import click

from app.base.formatting import format_coins, parse_time, read_amount
from app.base.storage.atomic import write_new
from app.base.storage.save_names import LAST
from app.base.storage.texts import read_text
from app.cli.base import TargetFile, json_option, note, print_result, print_text
from app.cli.secrets import PasswordSource, password_options
from app.cli.wallet import LIMIT_BYTES, find_account, get_fields, name_account, open_wallets, suggest_command, wallet
from app.cli.wallet.preview import print_preview, yes_option
from app.cli.wallet.saved_run import SavedRun, find_payee, go_on_options, run_options
from app.run.contracts.calls import describe_call
from app.run.contracts.contracts import get_library
from app.run.payments.fee_estimates import NORMAL_TIP
from app.views.wallet.multisig_proposals import (
    MultisigProposal,
    build_proposal,
    combine,
    describe_proposal,
    finish,
    format_proposal,
    parse_proposal,
)
from app.views.wallet.paper_backup import NEEDS_BACKUP
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import Call, Create, Transfer, check_memo
from chain.ledger.parameters import NINE_DECIMALS
from chain.wallet.address import encode_address


@wallet.group("multisig")
def multisig() -> None:
    """Use multisig and time-locked accounts. Their payments are files that collect signatures."""


_run_option = click.option(
    "--run", "save", metavar="SAVE", help="Saved run that supplies the payment's unit and contracts [default: last]"
)


def _read_proposal(source: Path, save: str | None) -> tuple[MultisigProposal, str]:
    """Read a partially signed payment from a file, or from standard input (-), and describe it.

    The last run is only used if the payment belongs to it. Raises InvalidInput, MissingFile, …
    """
    text = read_text(source, LIMIT_BYTES)
    run = SavedRun(save or LAST, 0, "0s", None)
    with nullcontext() if save else suppress(ChainroomError):
        proposal = parse_proposal(text, run.read_ledger())
        action = proposal.transaction.action
        if proposal.transaction.chain_id != proposal.ledger.chain_id:
            raise InvalidInput("run", run.name, "the one that this payment was made in")
        if not isinstance(action, Call | Create):
            return proposal, describe_proposal(proposal)
        payments = run.open(open_wallets())
        holders = payments.wallets.get_holders(payments.world)
        rows = describe_call(
            action, payments.world, at_us=payments.session.now_us, library=get_library(), holders=holders
        )
        lines = (f"{row.label.strip():<10} {row.text}" for row in rows)
        return proposal, "\n".join((f"{format_coins(action.amount, proposal.ledger)} for a call", *lines))
    proposal = parse_proposal(text, NINE_DECIMALS)
    return proposal, describe_proposal(proposal)


def _write_proposal(proposal: MultisigProposal, target: Path) -> None:
    write_new(target, format_proposal(proposal).encode())
    print_text(f"Written to {target}. Missing signatures: {proposal.missing_count}.", target)


@multisig.command("create", short_help="Add a multisig or time-locked account.")
@click.argument("label")
@click.option(
    "--key",
    "keys",
    multiple=True,
    required=True,
    metavar="KEY",
    help="Public key, or one of your accounts. May be repeated.",
)
@click.option(
    "--threshold", type=click.IntRange(min=1), default=1, show_default=True, help="Number of signatures needed."
)
@click.option(
    "--not-before", default="0s", metavar="SPAN", help="Virtual time at which the account unlocks: 2h, 02:00:00."
)
@json_option
def _create(label: str, keys: tuple[str, ...], threshold: int, not_before: str, as_json: bool) -> None:
    """Add the account LABEL. Its payments need signatures from THRESHOLD of its keys. Needs no password.

    The same keys, threshold and time always give the same address. The order of the keys does not matter. To
    restore an account, take all three from the paper backup.
    """
    wallets = open_wallets(must_exist=True)
    policy = wallets.build_policy(threshold, keys, parse_time(not_before, 0))
    account = wallets.add_policy(policy, label)
    print_result(as_json, get_fields(account), name_account(account))
    if not as_json:
        note(NEEDS_BACKUP)


@multisig.command("propose", short_help="Write an unsigned multisig payment to a file.")
@click.argument("account")
@click.argument("to")
@click.argument("amount")
@click.argument("target", type=TargetFile())
@run_options
@click.option("--memo", default="", help="Public note.")
@click.option("--tip", type=click.IntRange(0, 10**9), default=NORMAL_TIP, help="Tip in units per gas.")
@yes_option
def _propose(account: str, to: str, amount: str, target: Path, memo: str, tip: int, yes: bool, run: SavedRun) -> None:
    """Write an unsigned payment of AMOUNT coins from ACCOUNT to TO into the new file TARGET. Needs no password."""
    wallets = open_wallets()
    chosen = find_account(wallets.keystore, account)
    if chosen.policy is None:
        command = suggest_command(wallets.keystore, "send", "--help")
        raise click.ClickException(
            f"“{chosen.label}” is not a multisig or time-locked account. For ordinary payments, run: {command}"
        )
    check_memo(memo)
    ledger = run.read_ledger()
    units = read_amount(amount, ledger)
    payments = run.open(wallets)
    action = Transfer(find_payee(wallets, lambda: payments, to), units, memo)
    (fee,) = payments.get_fees(chosen, action, tips={"own": tip})
    draft = payments.prepare(chosen, action, fee)
    print_preview(payments, draft, accepts_loss=yes)
    _write_proposal(build_proposal(draft.transaction, ledger), target)


@multisig.command("show", short_help="Show a payment and its signatures.")
@click.argument("file", type=click.Path(path_type=Path, allow_dash=True))
@_run_option
@json_option
def _show(file: Path, save: str | None, as_json: bool) -> None:
    """Show the payment in FILE and which keys have signed it, after verifying the signatures."""
    proposal, described = _read_proposal(file, save)
    policy = proposal.policy
    signed = proposal.signed_keys
    fields = {
        "from": encode_address(policy.address),
        "pays": described,
        "amount": proposal.transaction.action.amount,
        "threshold": policy.threshold,
        "signed": [key.hex() for key in signed],
        "missing": proposal.missing_count,
    }
    keys = (f"{'signed ' if key in signed else 'missing'}  {key.hex()}" for key in policy.public_keys)
    missing = f"{proposal.missing_count} of {policy.threshold} signatures are missing"
    lines = [f"from {fields['from']}", f"pays {described}", *keys, missing]
    print_result(as_json, fields, *lines)


@multisig.command("sign", short_help="Sign a payment with your keys.")
@click.argument("file", type=click.Path(path_type=Path))
@click.argument("target", type=TargetFile())
@_run_option
@password_options
def _sign(file: Path, target: Path, save: str | None, password: PasswordSource) -> None:
    """Sign the payment in FILE with this wallet's keys, and write it to the new file TARGET."""
    (proposal, described) = _read_proposal(file, save)
    wallets = open_wallets(must_exist=True)
    if not wallets.get_missing_signers(proposal):
        own = len(wallets.get_signers(proposal.policy))
        sentence = "This wallet has none of the keys that still need to sign this payment."
        raise InvalidInput("keys", own, "at least one whose signature is still missing", sentence=sentence)
    print_text(f"pays {described}", target)
    wallets.unlock(password.read())
    _write_proposal(wallets.sign_proposal(proposal), target)


@multisig.command("combine", short_help="Merge the signatures from several files.")
@click.argument("files", nargs=-1, required=True, type=click.Path(path_type=Path))
@click.option("--to", "target", required=True, type=TargetFile(), help="New file to write the payment to.")
@_run_option
def _combine(files: tuple[Path, ...], target: Path, save: str | None) -> None:
    """Merge the signatures in FILES, which must contain the same payment."""
    _write_proposal(combine([_read_proposal(file, save)[0] for file in files]), target)


@multisig.command("send", short_help="Send a fully signed payment.")
@click.argument("file", type=click.Path(path_type=Path, allow_dash=True))
@go_on_options
@json_option
def _send(file: Path, as_json: bool, run: SavedRun) -> None:
    """Submit the fully signed payment in FILE at the end of a saved run. Needs no password."""
    signed = finish(parse_proposal(read_text(file, LIMIT_BYTES), run.read_ledger()))
    run.check_can_go_on()
    payments = run.open(open_wallets())
    payments.submit(signed)
    run.go_on(payments, signed, as_json)
