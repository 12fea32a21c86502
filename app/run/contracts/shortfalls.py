"""Finds out whether a message fails for lack of an allowance, tokens (ERC-20) or a deed's approval (ERC-721).

Every token words its refusals differently, so none is read. The trace shows the ``transferFrom`` that failed, and the
token tells the allowance and the balance, or the deed's owner and approval. Each call that would help is tried on a
copy of the state, which reveals the next lack.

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
_PULLS: Final = (
    encode_call("transferFrom(address,address,uint256)"),
    encode_call("safeTransferFrom(address,address,uint256)"),
    encode_call("safeTransferFrom(address,address,uint256,bytes)"),
)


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


class DeedNeed(NamedTuple):
    """A deed that a message takes from an owner, through a spender that may not move it."""

    token: Token
    owner: Address
    spender: Address
    number: int
    holder: Address
    """Who really owns it."""


class ApproveDeed(NamedTuple):
    """A call of a collection's ``approve``."""

    token: Token
    spender: Address
    number: int


class Approve(NamedTuple):
    """A call of ``approve``."""

    token: Token
    spender: Address
    amount: int


class Wrap(NamedTuple):
    """A call of ``deposit``, which gives a unit of the token for each unit of the coin."""

    token: Token
    amount: int


Remedy = Approve | ApproveDeed | Wrap


class Shortfall(NamedTuple):
    """What a message lacks, and what its sender can do about it."""

    sender: Address
    needs: list[Need | DeedNeed]
    remedies: list[Remedy]
    arguments: frozenset[int]
    """The words of the message's data. An amount that is not among them may not be the sender's to choose."""
    later_failure: Result | None = None
    """How the message fails once it has the tokens that it needs, if it still does."""


class _Pull(NamedTuple):
    """A call of ``transferFrom``."""

    token: Address
    owner: Address
    spender: Address
    amount: int
    """Or the number of a deed."""
    earlier: int = 0
    """What the message has already taken of the same allowance."""


def find_shortfall(trace: Trace) -> Shortfall | None:
    """Return what a failed message lacks; None if it fails for another reason."""
    sender = trace.message.sender
    needs: dict[_Pull, Need | DeedNeed] = {}  # by allowance, of which a later trial may take more, or by deed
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
        if isinstance(unmet, DeedNeed):
            needs[pull._replace(earlier=0)] = unmet
        else:
            key = pull._replace(amount=0, earlier=0)
            known = needs.get(key)
            lacks_tokens = unmet.lacks_tokens or (isinstance(known, Need) and known.lacks_tokens)
            needs[key] = (_read_need(pull, before) or unmet)._replace(lacks_tokens=lacks_tokens)
        remedied = TokenReader(ScratchHost(trace.host), trace.context)
        own = [need for need in needs.values() if need.owner == sender and _has_spender(need, trace.host)]
        remedies = [remedy for need in own for remedy in _apply_remedies(need, remedied)]
        shortfall = Shortfall(sender, [*needs.values()], remedies, _read_words(trace.message.data))
        if _find_unmet(pull, remedied) == unmet:
            break
        try:
            tried = trace_message(remedied.host, trace.context, trace.message)
        except InvalidTransaction:  # wrapping has used the coins that the message sends
            break
    return shortfall


def _read_words(data: bytes) -> frozenset[int]:
    """Count from the end, because a selector or an initcode comes before the arguments."""
    ends = range(len(data), _WORD_BYTES - 1, -_WORD_BYTES)
    return frozenset(int.from_bytes(data[end - _WORD_BYTES : end]) for end in ends)


def _has_spender(need: Need | DeedNeed, host: Host) -> bool:
    """A contract that is being deployed can't be approved: sending the approval first would change its address."""
    return need.spender == need.owner or bool(host.get_code(need.spender))


def _locate_failure(trace: Trace) -> object:
    """Return a value that is the same for messages that fail in the same way."""
    return trace.result.output, [(call.address, trace.pcs[call.last_step]) for call in list_failed_calls(trace)]


def _read_pull(call: TracedCall) -> _Pull | None:
    """Return what a call asks a token for. What a proxy delegates is still the same request."""
    arguments = call.data[SELECTOR_BYTES:]
    if not call.data.startswith(_PULLS) or len(arguments) < 3 * _WORD_BYTES or call.kind == "DELEGATECALL":
        return None
    owner = Address(arguments[12:_WORD_BYTES])
    return _Pull(call.address, owner, call.caller, int.from_bytes(arguments[2 * _WORD_BYTES : 3 * _WORD_BYTES]))


def _has_failed(call: TracedCall) -> bool:
    """ERC-20 lets a token revert or return false."""
    return call.error is not None or call.output == _FALSE


def _find_failed_pull(trace: Trace) -> _Pull | None:
    """Return a message's last failed ``transferFrom``."""
    if trace.result.success or trace.truncated:
        return None
    taken: list[_Pull] = []
    failed = None
    for call in trace.calls:
        pull = _read_pull(call)
        if pull is not None and _has_failed(call):
            earlier = sum(other.amount for other in taken if other._replace(amount=pull.amount) == pull)
            failed = pull._replace(earlier=earlier)
        elif pull is not None:
            taken.append(pull)
    return failed


def _read_need(pull: _Pull, reader: TokenReader) -> Need | None:
    """Return None for a contract without allowances, such as a collection, whose ``transferFrom`` looks the same."""
    allowance = reader.read_number(pull.token, "allowance(address,address)", pull.owner, pull.spender)
    balance = reader.read_number(pull.token, "balanceOf(address)", pull.owner)
    amount = pull.earlier + pull.amount
    if allowance is None or balance is None or amount.bit_length() > 8 * _WORD_BYTES:
        return None
    token = reader.read_token(pull.token)
    return Need(token, pull.owner, pull.spender, amount=amount, allowance=allowance, balance=balance)


def _find_unmet_deed(pull: _Pull, reader: TokenReader) -> DeedNeed | None:
    """Return the need of a failed transfer if the deed is somebody else's, or the spender is not approved for it."""
    holder = reader.read_number(pull.token, "ownerOf(uint256)", pull.amount)
    approved = reader.read_number(pull.token, "getApproved(uint256)", pull.amount)
    if not holder or approved is None:
        return None
    is_operator = reader.read_number(pull.token, "isApprovedForAll(address,address)", pull.owner, pull.spender)
    is_allowed = is_operator or int.from_bytes(pull.spender) in (holder, approved)
    if is_allowed and holder == int.from_bytes(pull.owner):
        return None
    token = reader.read_token(pull.token)
    return DeedNeed(token, pull.owner, pull.spender, pull.amount, Address(holder.to_bytes(_WORD_BYTES)[12:]))


def _find_unmet(pull: _Pull, reader: TokenReader) -> Need | DeedNeed | None:
    """Return the need of a failed transfer if the allowance is too small, or else if the balance is."""
    need = _read_need(pull, reader)
    if need is None:
        return _find_unmet_deed(pull, reader)
    if need.lacks_allowance:
        return need
    return need._replace(lacks_tokens=True) if need.balance < need.amount else None


def _apply_remedies(need: Need | DeedNeed, reader: TokenReader) -> list[Remedy]:
    """Execute the owner's calls that meet a need, as far as there are any, and return them."""
    token = need.token
    if isinstance(need, DeedNeed):
        return _try_remedies([ApproveDeed(token, need.spender, need.number)], need, reader)
    applied: list[Remedy] = []
    if need.lacks_tokens:
        wrap = Wrap(token, need.amount - need.balance)
        applied += _try_remedies([wrap], need, reader)
    if need.lacks_allowance:
        approve = Approve(token, need.spender, need.amount)
        reset = approve._replace(amount=0)  # some tokens, such as USDT, change an allowance only from or to zero
        applied += _try_remedies([approve], need, reader) or _try_remedies([reset, approve], need, reader)
    return applied


def _try_remedies(remedies: list[Remedy], need: Need | DeedNeed, reader: TokenReader) -> list[Remedy]:
    """Execute and return some calls if the last one has the effect that its name promises, or else none."""
    messages = [_build_message(remedy, need.owner) for remedy in remedies]
    trial = TokenReader(ScratchHost(reader.host), reader.context)
    try:
        if not all(execute_message(trial.host, trial.context, message).success for message in messages):
            return []
    except InvalidTransaction:  # too few coins to wrap
        return []
    if not _has_effect(remedies[-1], need, trial):
        return []
    for message in messages:
        execute_message(reader.host, reader.context, message)
    return remedies


def _has_effect(remedy: Remedy, need: Need | DeedNeed, reader: TokenReader) -> bool:
    if isinstance(need, DeedNeed):
        return _find_unmet_deed(_Pull(need.token.address, need.owner, need.spender, need.number), reader) is None
    after = _read_need(_Pull(need.token.address, need.owner, need.spender, need.amount), reader)
    return after is not None and need.amount == (after.balance if isinstance(remedy, Wrap) else after.allowance)


def _build_message(remedy: Remedy, sender: Address) -> Message:
    if isinstance(remedy, Wrap):
        return Message(sender, remedy.token.address, _REMEDY_GAS, remedy.amount, encode_call("deposit()"))
    approved = remedy.number if isinstance(remedy, ApproveDeed) else remedy.amount
    data = encode_call("approve(address,uint256)", remedy.spender, approved)
    return Message(sender, remedy.token.address, _REMEDY_GAS, 0, data)
