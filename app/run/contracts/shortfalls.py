"""Finds out whether a message fails for lack of an allowance or of tokens (ERC-20), and which calls would help.

Every token words its refusals differently, so none is read. The trace shows the ``transferFrom`` that failed, and the
token tells the allowance and the balance. Each remedy is tried on a copy of the state, which reveals the next lack.

Simplification: allowances and balances are read before the message. So a balance counts as too small only once the
transfer has also failed with a sufficient allowance: the message may itself provide the tokens.
"""

from typing import Final, NamedTuple

from app.run.contracts.scratch_host import ScratchHost
from app.run.payments.tokens import Token, TokenReader, encode_call
from chain.contracts.abi import SELECTOR_BYTES
from chain.contracts.evm.host import Host
from chain.contracts.evm.message import Message, Result
from chain.contracts.evm.transaction import execute_message
from chain.contracts.source_steps import list_failed_calls
from chain.contracts.tracer import Trace, TracedCall, trace_message
from chain.errors import InvalidTransaction
from chain.units import Address

MAX_TRIALS: Final = 8
_REMEDY_GAS: Final = 500_000
_WORD_BYTES: Final = 32
_FALSE: Final = bytes(_WORD_BYTES)
_TRANSFER_FROM: Final = encode_call("transferFrom(address,address,uint256)")


class Need(NamedTuple):
    """All that a message takes of an owner's token through one spender, and what there is."""

    token: Token
    owner: Address
    spender: Address
    amount: int
    allowance: int
    balance: int
    lacks_tokens: bool = False

    @property
    def lacks_allowance(self) -> bool:
        return self.allowance < self.amount


class Approve(NamedTuple):
    """A call of ``approve``."""

    token: Token
    spender: Address
    amount: int


class Wrap(NamedTuple):
    """A call of ``deposit``, which gives a unit of the token for each unit of the coin."""

    token: Token
    amount: int


class Shortfall(NamedTuple):
    """What a message lacks, and what its sender can do about it."""

    sender: Address
    needs: list[Need]
    remedies: list[Approve | Wrap]
    later_failure: Result | None = None
    """How the message fails once it has the tokens that it needs, if it still does."""


class _Pull(NamedTuple):
    """A call of ``transferFrom``."""

    token: Address
    owner: Address
    spender: Address
    amount: int


def find_shortfall(trace: Trace) -> Shortfall | None:
    """Return what a failed message lacks; None if it fails for another reason."""
    sender = trace.message.sender
    needs: dict[_Pull, Need] = {}  # by allowance: a later trial may find that more is taken from the same one
    before = TokenReader(trace.host, trace.context)
    remedied = before
    shortfall = None
    tried = trace
    for _ in range(MAX_TRIALS):
        pull = _find_failed_pull(tried)
        unmet = None if pull is None else _find_unmet(pull, remedied)
        if pull is None or unmet is None:
            if shortfall is None or _locate_failure(tried) == _locate_failure(trace):
                return None
            return shortfall._replace(later_failure=None if tried.result.success else tried.result)
        key = pull._replace(amount=0)
        lacks_tokens = unmet.lacks_tokens or (key in needs and needs[key].lacks_tokens)
        needs[key] = (_read_need(pull, before) or unmet)._replace(lacks_tokens=lacks_tokens)
        remedied = TokenReader(ScratchHost(trace.host), trace.context)
        own = [need for need in needs.values() if need.owner == sender and _has_spender(need, trace.host)]
        remedies = [remedy for need in own for remedy in _apply_remedies(need, remedied)]
        shortfall = Shortfall(sender, [*needs.values()], remedies)
        if _find_unmet(pull, remedied) == unmet:
            break
        try:
            tried = trace_message(remedied.host, trace.context, trace.message)
        except InvalidTransaction:  # wrapping has used the coins that the message sends
            break
    return shortfall


def _has_spender(need: Need, host: Host) -> bool:
    """A contract that is being deployed can't be approved: sending the approval first would change its address."""
    return need.spender == need.owner or bool(host.get_code(need.spender))


def _locate_failure(trace: Trace) -> object:
    """Return a value that is the same for messages that fail in the same way."""
    return trace.result.output, [(call.address, trace.pcs[call.last_step]) for call in list_failed_calls(trace)]


def _read_pull(call: TracedCall) -> _Pull | None:
    """Return what a call asks a token for. What a proxy delegates is still the same request."""
    arguments = call.data[SELECTOR_BYTES:]
    if not call.data.startswith(_TRANSFER_FROM) or len(arguments) < 3 * _WORD_BYTES or call.kind == "DELEGATECALL":
        return None
    owner = Address(arguments[12:_WORD_BYTES])
    return _Pull(call.address, owner, call.caller, int.from_bytes(arguments[2 * _WORD_BYTES : 3 * _WORD_BYTES]))


def _has_failed(call: TracedCall) -> bool:
    """ERC-20 lets a token revert or return false."""
    return call.error is not None or call.output == _FALSE


def _find_failed_pull(trace: Trace) -> _Pull | None:
    """Return a message's last failed ``transferFrom``. Its amount includes earlier ones of the same allowance."""
    if trace.result.success or trace.truncated:
        return None
    taken: list[_Pull] = []
    failed = None
    for call in trace.calls:
        pull = _read_pull(call)
        if pull is not None and _has_failed(call):
            earlier = sum(other.amount for other in taken if other._replace(amount=pull.amount) == pull)
            failed = pull._replace(amount=earlier + pull.amount)
        elif pull is not None:
            taken.append(pull)
    return failed


def _read_need(pull: _Pull, reader: TokenReader) -> Need | None:
    """Return None for a contract without allowances, such as a collection, whose ``transferFrom`` looks the same."""
    allowance = reader.read_number(pull.token, "allowance(address,address)", pull.owner, pull.spender)
    balance = reader.read_number(pull.token, "balanceOf(address)", pull.owner)
    if allowance is None or balance is None or pull.amount.bit_length() > 8 * _WORD_BYTES:
        return None
    token = reader.read_token(pull.token)
    return Need(token, pull.owner, pull.spender, amount=pull.amount, allowance=allowance, balance=balance)


def _find_unmet(pull: _Pull, reader: TokenReader) -> Need | None:
    """Return the need of a failed transfer if the allowance is too small, or else if the balance is."""
    need = _read_need(pull, reader)
    if need is None or need.lacks_allowance:
        return need
    return need._replace(lacks_tokens=True) if need.balance < need.amount else None


def _apply_remedies(need: Need, reader: TokenReader) -> list[Approve | Wrap]:
    """Execute the owner's calls that meet a need, as far as there are any, and return them."""
    token = need.token
    applied: list[Approve | Wrap] = []
    if need.lacks_tokens:
        wrap = Wrap(token, need.amount - need.balance)
        applied += _try_remedies([wrap], need, reader)
    if need.lacks_allowance:
        approve = Approve(token, need.spender, need.amount)
        reset = approve._replace(amount=0)  # some tokens, such as USDT, change an allowance only from or to zero
        applied += _try_remedies([approve], need, reader) or _try_remedies([reset, approve], need, reader)
    return applied


def _try_remedies(remedies: list[Approve | Wrap], need: Need, reader: TokenReader) -> list[Approve | Wrap]:
    """Execute and return some calls if the last one has the effect that its name promises, or else none."""
    messages = [_build_message(remedy, need.owner) for remedy in remedies]
    trial = TokenReader(ScratchHost(reader.host), reader.context)
    try:
        if not all(execute_message(trial.host, trial.context, message).success for message in messages):
            return []
    except InvalidTransaction:  # too few coins to wrap
        return []
    after = _read_need(_Pull(need.token.address, need.owner, need.spender, need.amount), trial)
    if after is None or need.amount != (after.balance if isinstance(remedies[-1], Wrap) else after.allowance):
        return []
    for message in messages:
        execute_message(reader.host, reader.context, message)
    return remedies


def _build_message(remedy: Approve | Wrap, sender: Address) -> Message:
    if isinstance(remedy, Wrap):
        return Message(sender, remedy.token.address, _REMEDY_GAS, remedy.amount, encode_call("deposit()"))
    data = encode_call("approve(address,uint256)", remedy.spender, remedy.amount)
    return Message(sender, remedy.token.address, _REMEDY_GAS, 0, data)
