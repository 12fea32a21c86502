"""The words for rewards and other income, in the Wallet, on an address's page and on the command line."""

from typing import Final

from app.base.formatting import format_amount, format_clock, format_coins, plural
from app.base.models import Explanation, Tone
from app.run.blocks.earnings import describe_earning, find_earning
from app.run.payments.income import Income, IncomeState, Source
from app.run.payments.payment import format_signed
from app.run.payments.transaction_words import STATE_MARKS
from app.run.protocols.finality import get_promise
from chain.consensus.block_tree import BlockRecord

INCOME_MARKS: Final[dict[IncomeState, tuple[str, Tone]]] = {
    "final": STATE_MARKS["final"],
    "confirmed": STATE_MARKS["confirmed"],
    "undecided": STATE_MARKS["queued"],
    "lost": STATE_MARKS["replaced"],
}
_NOTES: Final[dict[Source, str]] = {
    "genesis": "held from the start",
    "uncle reward": "for mining uncles",
    "reward": "paid by the protocol",
    "withdrawal": "stake paid back",
    "set balance": "set by a test",
}
_MEANINGS: Final[dict[Source, str]] = {
    "genesis": "The account held these coins when the network began.",
    "block reward": "",  # its rule says it
    "uncle reward": "A block on a losing branch still earns part of the subsidy if it is later included as an uncle.",
    "reward": "The protocol pays this reward on top of the subsidy.",
    "withdrawal": "Stake is returned to its owner some time after it is withdrawn.",
    "set balance": "A test changed the balance directly, without a transaction.",
}


def name_income(income: Income) -> str:
    """Return what stands in place of a payer: ``block reward``, ``12 rewards``."""
    return income.source if len(income.credits) == 1 else plural(len(income.credits), "reward")


def describe_income(income: Income, decimals: int | None = None) -> str:
    """Return a row's note: ``subsidy 5 + fees 0.02``, or why it is not paid."""
    if not income.is_paid:
        return _describe_unpaid(income, decimals)
    if income.source == "uncle reward" and len(income.credits) == 1:
        return f"for uncle {_get_earner(income).height}"
    if income.source != "block reward":
        return _NOTES[income.source]
    ledger = income.known.world.setup.ledger
    return " + ".join(f"{name} {format_amount(units, ledger, decimals)}" for name, units in _list_parts(income))


def _get_earner(income: Income) -> BlockRecord:
    return income.credits[-1].earner or income.block


def _describe_unpaid(income: Income, decimals: int | None) -> str:
    """Return what was paid instead, if anything, and then the cause. A narrow row has room only for the first."""
    is_single = len(income.credits) == 1
    blocks = f"block {income.block.height}" if is_single else "blocks"
    if income.source == "uncle reward":
        blocks = f"a block that named {_get_earner(income).height}" if is_single else "blocks that named uncles"
    cause = f"{blocks} {'lost a fork' if income.state == 'lost' else 'off the chain'}"
    if income.instead == "unpaid":
        return f"not paid · {cause}"
    if income.instead == "possible uncle":
        return f"may be paid as {'an uncle' if is_single else 'uncles'} · {cause}"
    earners = {credit.earner for credit in income.credits if credit.earner is not None}
    earnings = [earning for earner in earners if (earning := find_earning(income.known, earner))]
    coins = format_amount(sum(earning.amount for earning in earnings), income.known.world.setup.ledger, decimals)
    if len(earnings) > 1:
        return f"paid {coins} {'as uncles' if income.instead == 'uncle' else 'on the chain'} · {cause}"
    role = " as an uncle" if income.instead == "uncle" else ""
    return f"paid {coins}{role} in block {earnings[0].block.height} · {cause}"


def _list_parts(income: Income) -> list[tuple[str, int]]:
    subsidy = sum(credit.subsidy for credit in income.credits)
    fees = sum(credit.fees for credit in income.credits)
    parts = [("subsidy", subsidy), ("fees", fees)]
    for_uncles = income.amount - subsidy - fees
    return [*parts, ("uncles", for_uncles)] if for_uncles else parts


def describe_outcome(income: Income) -> str:
    """Return what has become of the block of a row's latest credit, as the observer lived it."""
    known = income.known
    block = income.block
    if block.parent is None:
        return ""
    name = f"Block {block.height}" if len(income.credits) == 1 else f"The latest is from block {block.height}, which"
    chain = "the chain" if known.node is None else "your node's chain"
    if income.is_paid:
        promise = get_promise(known.world)
        describe = promise.describe_final if income.state == "final" else promise.describe_progress
        return f"{name} is on {chain}: {describe(income.confirmations)}. {_describe_risk(income)}".rstrip()
    times = [format_clock(turn.time_us) for turn in known.list_turns(block)]
    stays = " and ".join(f"from {joined} to {left}" for joined, left in zip(times[::2], times[1::2], strict=True))
    past = f"was on {chain} {stays}, when a rival branch replaced it" if stays else f"has never been on {chain}"
    fork = "The block is on the losing branch." if income.state == "lost" else "The fork isn't resolved yet."
    earner = income.credits[-1].earner
    if earner is None:
        return f"{name} {past}. {fork} Only blocks on the chain earn a reward."
    if earner is not block:
        fork += f" Its uncle was block {earner.height}, whose reward depends on which branch wins."
    return f"{name} {past}. {fork} {describe_earning(known, earner, 'It' if earner is block else 'That block')}"


def _describe_risk(income: Income) -> str:
    side = income.views.find_side(income.block)
    if side is None:
        return ""
    lack = "Nodes on the other side don't have it" if side == "split" else "The main chain doesn't have it"
    is_for_good = side == "split" and income.state == "final" and not get_promise(income.known.world).depth
    return f"{lack}." if is_for_good else f"{lack}, so this reward may still be lost."


def explain_income(income: Income) -> Explanation:
    """Explain a row, for the ``?`` key."""
    ledger = income.known.world.setup.ledger
    is_for_blocks = income.source == "block reward"
    parts = _list_parts(income) if is_for_blocks else []
    return Explanation(
        f"{format_signed(income.amount, ledger, None)} · {name_income(income)}: {income.state}",
        "ledger/subsidy" if is_for_blocks else "",
        tuple((name, format_coins(units, ledger)) for name, units in parts),
        f"{describe_outcome(income)} {_MEANINGS[income.source]}".strip(),
    )
