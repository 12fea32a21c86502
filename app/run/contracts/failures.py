"""Explain why a call would fail: the reason, the source line, and how to fix it.

The reason is the contract's revert message, panic or custom error (or that of a contract it calls), or else the
cause that the trace shows. Tracing the message again finds the line.
"""

from typing import Final

from app.base.formatting import format_coins, format_count
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.advice import ADVICE
from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.debugger import Debugger
from app.run.contracts.failure_causes import FailureCause, find_cause
from chain.contracts.abi import Abi
from chain.contracts.evm.host import Account, Context, Host
from chain.contracts.evm.message import Halt, Message, Result
from chain.contracts.tracer import trace_message
from chain.errors import InvalidTransaction
from chain.ledger.parameters import LedgerParameters
from chain.units import Hash

MAX_CODE_BYTES: Final = 24_576
"""EIP-170."""
LARGE_BLOCKS: Final = "token-launch"
"""A scenario whose blocks have room for every contract in the library."""
LARGE_BLOCK_GAS: Final = 30_000_000


Words = tuple[str, str, str]
"""Problem, place and advice."""


def explain_refusal(
    error: InvalidTransaction, account: Account | None, message: Message, ledger: LedgerParameters
) -> Words:
    """Explain why a message can't start executing, and how to fix it."""
    if error.rule == "evm/balance":
        has = account.balance if account is not None else 0
        problem = f"you are sending {format_coins(message.value, ledger)} but have only {format_coins(has, ledger)}"
        return problem, "", f"What to do: {ADVICE['ledger/balance']}."
    if error.rule == "evm/intrinsic-gas" and message.target is None:
        return _explain_size(message)
    if error.rule == "evm/intrinsic-gas":
        return error.message, "", "What to do: send less data; this is too much for one block in this run."
    return error.message, "", ""


def describe_failure(
    result: Result, abi: Abi, library: ContractLibrary | None = None, holders: Holders | None = None
) -> str:
    """Describe why a message failed, with the errors of all contracts in the library."""
    if not result.output:
        return "it reverts without a reason" if result.error is Halt.REVERT else str(result.error or "it failed")
    return clean((library or ContractLibrary()).explain_revert(result.output, abi, holders), 300)


def explain_failure(
    host: Host,
    context: Context,
    message: Message,
    result: Result,
    abi: Abi,
    library: ContractLibrary,
    holders: Holders | None = None,
) -> tuple[str, str, str, Debugger | None]:
    """Explain why and where a message fails, and how to fix it. The debugger, if any, is at that step."""
    if result.error is Halt.OUT_OF_GAS:
        if message.target is None:
            return *_explain_size(message), None
        problem = f"out of gas: it needs more than the {format_count(message.gas)} gas that a block allows in this run"
        return (
            problem,
            "",
            "What to do: split the work into several transactions (a shorter list, fewer rounds).",
            None,
        )
    problem = describe_failure(result, abi, library, holders)
    location = ""
    trace = trace_message(host, context, message, result)
    debugger = Debugger(trace, Hash(bytes(32)), library, message.target is None)
    step = debugger.find_failure()
    if step is not None:
        debugger.go(step)
        location = _describe_location(debugger)
    cause = find_cause(debugger.sources) or FailureCause(problem)
    advice = f"What to do: {cause.advice or 'change your input, or the state, so that this condition holds'}."
    return cause.text, location, advice, debugger if len(trace) else None


def _explain_size(message: Message) -> Words:
    """Explain that a contract is too large for this run's blocks, and where it would fit."""
    problem = f"the contract is too large for this run's blocks, which hold {format_count(message.gas)} gas"
    if message.gas >= LARGE_BLOCK_GAS:
        advice = f"do less in the constructor; the code is limited to {MAX_CODE_BYTES} bytes."
    else:
        advice = f"open {LARGE_BLOCKS}, whose blocks are large enough."
    return problem, "", f"What to do: {advice}"


def _describe_location(debugger: Debugger) -> str:
    """Return the source line of the failure; empty if it is unknown."""
    line = debugger.sources.failed_line
    if line is None:
        return ""
    doubt = " (uncertain)" if line.is_uncertain else ""
    return clean(f"{line.name}, line {line.number}{doubt}: {line.text}", 200)
