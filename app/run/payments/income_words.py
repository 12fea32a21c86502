"""The words for rewards and other income, in the Wallet, on an address's page and on the command line."""

from typing import Final

from app.base.formatting import format_amount, format_clock, format_coins, plural
from app.base.models import Explanation, Tone
from app.run.payments.income import Income, IncomeState, Source
from app.run.payments.payment import format_signed
from app.run.payments.transaction_words import STATE_MARKS
from app.run.protocols.finality import get_promise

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
    "uncle reward": "A block that lost a fork still earns part of the subsidy if a later block names it as an uncle.",
    "reward": "The protocol pays this on top of the subsidy.",
    "withdrawal": "Stake returns to its owner some time after it was withdrawn.",
    "set balance": "A test has changed the balance directly, without a transaction.",
}


def name_income(income: Income) -> str:
    """Return what stands in place of a payer: ``block reward``, ``12 rewards``."""
    return income.source if len(income.credits) == 1 else plural(len(income.credits), "reward")


def describe_income(income: Income, decimals: int | None = None) -> str:
    """Return a row's note: ``subsidy 5 + fees 0.02``, or why it is not paid."""
    if not income.is_paid:
        blocks = f"block {income.block.height}" if len(income.credits) == 1 else "blocks"
        return f"not paid · {blocks} {'lost a fork' if income.state == 'lost' else 'off the chain'}"
    if income.source != "block reward":
        return _NOTES[income.source]
    ledger = income.known.world.setup.ledger
    return " + ".join(f"{name} {format_amount(units, ledger, decimals)}" for name, units in _list_parts(income))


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
        risk = " The main chain doesn't have it, so this reward may still be lost." if income.one_sided_count else ""
        return f"{name} is on {chain}: {describe(income.confirmations)}.{risk}"
    times = [format_clock(turn.time_us) for turn in known.list_turns(block)]
    stays = " and ".join(f"from {joined} to {left}" for joined, left in zip(times[::2], times[1::2], strict=True))
    past = f"was on {chain} {stays}, when a rival branch replaced it" if stays else f"has never been on {chain}"
    if income.state == "lost":
        return f"{name} {past}. It has lost the fork, and only blocks on the chain pay."
    return f"{name} {past}. The fork isn't decided yet, and the block pays only if its branch wins."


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
