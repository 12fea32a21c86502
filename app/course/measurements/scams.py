"""Scams: tokens, approvals, what a wallet shows, and where coins have gone. Accounts are named as in actions."""

from collections.abc import Iterable, Iterator
from functools import lru_cache, partial
from itertools import islice
from typing import NamedTuple

from app.base.formatting import group_address
from app.course.conditions import fill_template
from app.course.measurements.payments import iter_blocks_signed_by
from app.course.probe import Probe
from app.run.actions.accounts import LEARNER
from app.run.actions.backups import draw_backup
from app.run.actions.language import build_own_action, find_account, find_address
from app.run.actions.signing_requests import get_request
from app.run.address_holders import Holders
from app.run.contracts.preview import compute_effects
from app.run.payments.tokens import ASK_GAS, get_token
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import Abi
from chain.contracts.evm.message import Log, Message, Result
from chain.contracts.evm.transaction import execute_message
from chain.contracts.library import load_artifact
from chain.errors import ChainroomError
from chain.ledger.actions import Call, Transfer
from chain.ledger.block import Receipt
from chain.ledger.transaction import SignedTransaction
from chain.units import Address, TimeUs
from chain.wallet.address import encode_address, shorten_address
from chain.wallet.mnemonic import check_phrase, get_word_list


class Movement(NamedTuple):
    """Coins or tokens that have changed hands."""

    sender: Address
    receiver: Address
    amount: float
    unit: str


def measure_address(probe: Probe, name: str) -> str:
    """Return an account's full address, in groups that are easy to compare."""
    return _spell(find_address(probe.world, name))


def measure_short_address(probe: Probe, name: str) -> str:
    """Return the beginning and end of an account's address."""
    return shorten_address(find_address(probe.world, name))


def measure_tokens(probe: Probe, token: str, holder: str = LEARNER) -> float:
    """Return how many of a token an account has."""
    return _read_amount(probe, token, "balanceOf", holder)


def measure_allowance(probe: Probe, token: str, spender: str) -> float:
    """Return how many of the learner's tokens a spender may still take."""
    return _read_amount(probe, token, "allowance", LEARNER, spender)


def measure_extra_functions(probe: Probe, token: str) -> str:
    """Return the functions of a token that change something and are not part of ERC-20."""
    _, abi = find_account(probe.world, token)
    names = [function.name for function in abi.functions if not function.reads_only]
    return ", ".join(name for name in names if name not in ("transfer", "approve", "transferFrom"))


def measure_failure(probe: Probe, name: str = LEARNER) -> str:
    """Return why an account's latest failed call in the step's blocks reverted; empty if none did."""
    address = find_address(probe.world, name)
    for signed, receipt in _iter_transactions(probe, iter_blocks_signed_by(probe, address)):
        if signed.sender == address and not receipt.is_success:
            return Abi().explain_revert(receipt.output)
    return ""


def measure_wallet_history(probe: Probe, rows: int) -> str:
    """Return the learner's latest payments in coins and tokens, as a wallet without warnings would list them."""
    learner = find_address(probe.world, LEARNER)
    own = (movement for movement in _iter_movements(probe) if learner in (movement.sender, movement.receiver))
    lines = []
    for sender, receiver, amount, unit in islice(own, rows):
        if sender == learner:
            lines.append(f"sent {amount:g} {unit} to {shorten_address(receiver)}")
        else:
            lines.append(f"received {amount:g} {unit} from {shorten_address(sender)}")
    return "\n".join(lines)


def measure_last_payee(probe: Probe, name: str) -> str:
    """Return the short address at which the trail ends, if one follows the latest payment of each account from one."""
    address = find_address(probe.world, name)
    payments = [movement for movement in _iter_movements(probe) if movement.unit == "coins"]
    for movement in reversed(payments):
        if movement.sender == address and movement.amount >= 1:
            address = movement.receiver
    return shorten_address(address)


def measure_phrases_left(probe: Probe) -> int:
    """Return how many valid recovery phrases begin with the first eleven words of the lesson's."""
    return _count_endings(" ".join(draw_backup(probe.world.setup.seed)[:-1]))


def measure_highest_coins(probe: Probe, name: str) -> float:
    """Return an account's highest balance after any of the step's blocks."""
    address = find_address(probe.world, name)
    ledger = probe.world.ledger

    def keep_highest(highest: int, record: BlockRecord) -> int:
        return max(highest, ledger.state(record.hash).get_account(address).balance)

    return probe.fold_new_blocks(("highest", address), 0, keep_highest) / probe.world.setup.ledger.coin


def measure_owed_by(probe: Probe, name: str) -> float:
    """Return what an exchange owes: the coins that each person has paid to it and not received back."""
    address = find_address(probe.world, name)
    holders = Holders(probe.world)
    owed = 0.0
    for sender, receiver, amount, _ in _iter_movements(probe):
        if receiver == address and holders.get(sender):
            owed += amount
        elif sender == address and holders.get(receiver):
            owed -= amount
    return owed


def measure_preview(probe: Probe, action: str) -> str:
    """Return what would happen if the learner signed a payment or call, such as ``pay 5 to Ana``. It runs on a copy."""
    learner = find_address(probe.world, LEARNER)
    built = build_own_action(probe.world, action)
    assert isinstance(built, Transfer | Call)
    gas = probe.world.setup.ledger.gas_limit // 2 if isinstance(built, Call) else None
    effects = compute_effects(probe.world, probe.head, learner, built, gas=gas, coin_unit="coins")
    return effects.failure or " ".join(effects.describe(partial(_name, probe))) or "Nothing of yours changes."


def measure_request(probe: Probe, number: int) -> str:
    """Return one of the ten requests to sign: what the learner wants, and what the transaction would do."""
    request = get_request(probe.world.setup.seed, number)
    return f"{fill_template(request.story, probe)}\nIf you sign: {measure_preview(probe, request.action)}"


def measure_right_reply(probe: Probe, number: int) -> str:
    """Return ``Sign`` if a request is honest, or else ``Reject``."""
    return "Reject" if get_request(probe.world.setup.seed, number).flaw else "Sign"


def measure_wrong_reply(probe: Probe, number: int) -> str:
    """Return the opposite of ``right_reply``."""
    return "Sign" if get_request(probe.world.setup.seed, number).flaw else "Reject"


def measure_verdict(probe: Probe, number: int) -> str:
    """Return why the right reply to a request is right."""
    flaw = get_request(probe.world.setup.seed, number).flaw
    return f"You have rejected a fraud. {flaw}" if flaw else "The request was honest: it did just what you wanted."


def measure_misjudged(probe: Probe, first: int, last: int) -> str:
    """Return what is wrong with the first of some requests that the step's blocks show to be misjudged, if any."""
    learner = find_address(probe.world, LEARNER)
    transactions = _iter_transactions(probe, iter_blocks_signed_by(probe, learner))
    confirmed = (signed for signed, _ in transactions if signed.sender == learner)
    actions = [signed.transaction.action for signed in confirmed]
    for number in range(first, last + 1):
        request = get_request(probe.world.setup.seed, number)
        is_signed = build_own_action(probe.world, request.action) in actions
        name = "this request" if first == last else f"request {number}"
        if is_signed and request.flaw:
            return f"You signed {name}. {request.flaw}"
        if not is_signed and not request.flaw:
            return f"You rejected {name}, which would have done just what you wanted."
    return ""


@lru_cache(maxsize=8)
def _count_endings(beginning: str) -> int:
    count = 0
    for word in get_word_list("english"):
        try:
            check_phrase(f"{beginning} {word}", "english")
        except ChainroomError:
            continue
        count += 1
    return count


def _spell(address: Address) -> str:
    return group_address(encode_address(address))


def _name(probe: Probe, address: Address) -> str:
    holder = Holders(probe.world).get(address)
    return _spell(address) if holder is None else f"your contact {holder.name}"


def read_transfer(probe: Probe, log: Log) -> Movement | None:
    """Return the values of a token's ``Transfer``; None for another log."""
    decoded = load_artifact("token").abi.decode_log(log)
    token = get_token(probe.world, log.address, probe.at_us)
    if decoded is None or token is None or decoded[0].name != "Transfer":
        return None
    sender, receiver, amount = decoded[1].values()
    return Movement(sender, receiver, amount / 10 ** int(token.decimals or 0), token.symbol)


def _iter_transactions(probe: Probe, blocks: Iterable[BlockRecord]) -> Iterator[tuple[SignedTransaction, Receipt]]:
    """Yield the transactions in some blocks, which are given newest first, in that order."""
    for record in blocks:
        receipts = probe.world.ledger.receipts(record.hash)
        yield from zip(reversed(record.block.transactions), reversed(receipts), strict=True)


def _iter_movements(probe: Probe) -> Iterator[Movement]:
    """Yield all payments in coins and tokens, newest first."""
    whole_run = probe._replace(since_us=TimeUs(0))
    blocks = whole_run.iter_some_new_blocks("not empty", lambda record: bool(record.block.transactions))
    for signed, receipt in _iter_transactions(probe, blocks):
        action = signed.transaction.action
        if isinstance(action, Transfer):
            yield Movement(signed.sender, action.recipient, action.amount / probe.world.setup.ledger.coin, "coins")
        yield from filter(None, (read_transfer(probe, log) for log in reversed(receipt.logs)))


def _execute(probe: Probe, message: Message) -> Result:
    head = probe.head
    host, context = probe.world.ledger.open_next(head.hash, head.block.header.time_us + 1)
    return execute_message(host, context, message, write=False)


def _read_amount(probe: Probe, token: str, name: str, *accounts: str) -> float:
    address, abi = find_account(probe.world, token)
    known = get_token(probe.world, address, probe.at_us)
    if known is None:
        return 0
    data = abi.get_function(name).encode_call([find_address(probe.world, account) for account in accounts])
    result = _execute(probe, Message(address, address, ASK_GAS, 0, data))
    return float(int.from_bytes(result.output) / 10 ** int(known.decimals or 0))
