"""Tampering with a node's stored copy of a branch. The run itself is never changed.

The copy holds the blocks from the edited one to the head. Other nodes check each block like any other (rules, then
ledger), and reject the descendants of rejected blocks. Mining again gives a block new roots, a new parent and a new
seal, as far as this is possible without other people's keys. Under Clique, signing again with some keys does the same.

Invariants: a copy without edits is fully accepted, no table of the world changes, and the same edits give the same
copy.

Simplification: rules are evaluated at the time of the original block. Contracts that request the hash of an ancestor
get zero.
"""

from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from typing import Any, Final, NamedTuple

import msgspec

from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.consensus.mining import HashingRules
from chain.consensus.proof_of_authority import SEAL_DOMAIN, CliqueRules, CliqueSeal
from chain.consensus.validators import sign_block
from chain.encoding import decode, encode
from chain.errors import ChainroomError, InvalidBlock, InvalidInput
from chain.ledger.actions import Action, Transfer
from chain.ledger.block import Block, Header, compute_receipts_root, compute_transactions_root
from chain.ledger.execution import build_context, compute_next_base_fee, execute, execute_block
from chain.ledger.multisig import KeySignature, Policy
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction
from chain.simulation.world import World
from chain.units import Address, parse_amount
from chain.wallet.address import decode_address

MAX_BLOCKS: Final = 400
"""Maximum number of blocks after the edited one."""
_NUMBERS: Final = ("height", "time_us", "gas_limit", "gas_used", "base_fee_per_gas")
_SIGNED_NUMBERS: Final = ("nonce", "max_fee_per_gas", "max_tip_per_gas", "gas_limit", "chain_id")
_HASHES: Final = ("parent", "state_root", "transactions_root", "receipts_root")
EDITABLE: Final = (*_NUMBERS[:2], *_HASHES[:1], "proposer", *_HASHES[1:], *_NUMBERS[2:], "consensus", "nonce")
"""The editable header fields, in display order."""


class BlockVerdict(NamedTuple):
    """Another node's verdict on a block of the copy."""

    is_linked: bool
    """Whether the block has the hash of the previous one as its parent."""
    rule: str
    """The violated rule; empty if the block is accepted."""
    message: str


class StoredCopy:
    """An editable copy of a branch. ``get_opinion`` returns the verdict of other nodes."""

    def __init__(self, world: World, first: BlockRecord, branch: list[BlockRecord]) -> None:
        """Copy ``first`` and its descendants in ``branch``, lowest first. Raises InvalidInput for the genesis block."""
        if first.parent is None:
            sentence = "The genesis block can't be edited, because it is agreed on beforehand."
            raise InvalidInput(
                "block to edit", "genesis", "a block with a parent: genesis is agreed on beforehand", sentence=sentence
            )
        self.world = world
        self.records = [first, *branch[:MAX_BLOCKS]]
        self.blocks = [record.block for record in self.records]
        self.mined: dict[int, None] = {}
        """Indices of the blocks that were mined or signed again."""
        self._parent = first.parent
        self._states: dict[int, tuple[Any, State]] = {}
        self._opinions: dict[int, BlockVerdict] = {}

    @property
    def is_changed(self) -> bool:
        """Whether the copy differs from the network's blocks."""
        return any(block is not record.block for block, record in zip(self.blocks, self.records, strict=True))

    def heal(self) -> None:
        """Restore the network's blocks."""
        self.blocks = [record.block for record in self.records]
        self.mined.clear()
        self._forget(0)

    # Editing ---------------------------------------------------------------------------------------------------------

    def edit(self, field: str, text: str) -> None:
        """Change a field of the first block: one of EDITABLE, or part of a transaction (see `get_parts`): ``amount-0``.

        Raises InvalidInput if the text is not valid for that field.
        """
        block = self.blocks[0]
        name, _, number = field.partition("-")
        if number:
            transactions = list(block.transactions)
            decimals = self.world.ledger.parameters.decimals
            transactions[int(number)] = _edit_transaction(transactions[int(number)], name, text, decimals)
            self._set(0, Block(block.header, tuple(transactions)))
            return
        value = _read_value(field, text)
        self._set(0, Block(msgspec.structs.replace(block.header, **{field: value}), block.transactions))

    def drop(self, position: int) -> None:
        """Remove a transaction from the first block."""
        block = self.blocks[0]
        kept = tuple(signed for number, signed in enumerate(block.transactions) if number != position)
        self._set(0, Block(block.header, kept))

    def _set(self, position: int, block: Block) -> None:
        self.blocks[position] = block
        self.mined = {index: None for index in self.mined if index < position}
        self._forget(position)

    def _forget(self, position: int) -> None:
        """Discard cached states and verdicts from a position on."""
        self._states = {index: state for index, state in self._states.items() if index < position}
        self._opinions = {index: opinion for index, opinion in self._opinions.items() if index < position}

    # Verdicts --------------------------------------------------------------------------------------------------------

    def _get_parent(self, position: int) -> Header:
        return self.blocks[position - 1].header if position else self._parent.block.header

    def _get_states(self, position: int) -> tuple[Any, State]:
        """Return the consensus and ledger state before the block at a position."""
        if position - 1 in self._states:
            return self._states[position - 1]
        before = self.records[position - 1] if position else self._parent
        return before.state, self.world.ledger.state(before.hash)

    def get_opinion(self, position: int) -> BlockVerdict:
        """Return another node's verdict on a block, given those before it."""
        for number in range(position + 1):
            if number not in self._opinions:
                self._opinions[number] = self._judge(number)
        return self._opinions[position]

    def _judge(self, position: int) -> BlockVerdict:
        block = self.blocks[position]
        parent = self._get_parent(position)
        if block.header.parent != parent.hash:
            reason = (
                f"the header names {block.header.parent.hex()[:16]}…; the block before has {parent.hash.hex()[:16]}…"
            )
            return BlockVerdict(False, "ledger/parent", reason)
        if position and self._opinions[position - 1].rule:
            return BlockVerdict(True, "consensus/parent", "its parent was refused")
        if block is self.records[position].block and not self.is_changed:
            return BlockVerdict(True, "", "valid")
        try:
            self._check(position, block, parent)
        except InvalidBlock as error:
            return BlockVerdict(True, error.rule, error.message)
        except ChainroomError as error:
            return BlockVerdict(True, "consensus/seal", str(error))
        if block.hash != self.records[position].hash and self._is_final(position):
            reason = f"block {self.records[position].hash.hex()[:16]}… is final at this height, with the votes for it"
            return BlockVerdict(True, "consensus/finality", reason)
        return BlockVerdict(True, "", "valid")

    def _is_final(self, position: int) -> bool:
        """Return whether nodes never give up the original. Finality by depth is a convention, not a rule."""
        if self.world.consensus.rules.finality in (Finality.DEPTH, Finality.NONE):
            return False
        return self.records[position].height <= self.world.get_finalized().height

    def _check(self, position: int, block: Block, parent: Header) -> None:
        """Check a block like every node does, and cache the states after it. Raises InvalidBlock."""
        rules = self.world.consensus.rules
        ledger = self.world.ledger
        before, state = self._get_states(position)
        rules.check(before, block)
        header = block.header
        height = parent.height + 1
        rewards = rules.pay_rewards(before, header.proposer, header.consensus, height, ledger.parameters)
        after, execution = execute_block(parent, state, block, ledger.parameters, rewards)
        self._states[position] = rules.apply(before, block, execution.changes), after

    # Mining again ----------------------------------------------------------------------------------------------------

    def can_mine(self) -> bool:
        """Return whether a new seal can be made without other people's keys."""
        return self.world.consensus.traits.production.is_mined

    def find_broken(self) -> int | None:
        """Return the position of the first rejected block that has not been mined again, or None."""
        for position in range(len(self.blocks)):
            if position not in self.mined and self.get_opinion(position).rule:
                return position
        return None

    def mine_again(self, position: int) -> None:
        """Give a block the correct parent, roots and seal. Raises InvalidInput if this takes more than work."""
        rules = self.world.consensus.rules
        if not isinstance(rules, HashingRules):
            sentence = "Only proof-of-work blocks can be sealed again. This one would need its proposer's key."
            raise InvalidInput(
                "seal",
                self.world.consensus.name,
                "proof of work: here the proposer's key would be needed",
                sentence=sentence,
            )
        self.get_opinion(position)
        self._set(position, rules.seal(self._rebuild(position, self.blocks[position])))
        self.mined[position] = None

    def sign_again(self, position: int, signers: Collection[Address]) -> bool:
        """Seal a block anew with the key of one of some signers, and return whether any of them may sign it.

        Raises InvalidInput unless the protocol is Clique.
        """
        rules = self.world.consensus.rules
        if not isinstance(rules, CliqueRules):
            phrase = "Clique (whose blocks can be signed again)"
            raise InvalidInput(
                "protocol", self.world.consensus.name, "Clique, whose blocks can be signed again", phrase=phrase
            )
        self.get_opinion(position)
        snapshot = self._get_states(position)[0].snapshot
        able = [signer for signer in snapshot.get_able() if signer in signers]
        if not able:
            return False
        signer = max(able, key=snapshot.get_difficulty)
        old = self.blocks[position]
        block = self._rebuild(position, Block(msgspec.structs.replace(old.header, proposer=signer), old.transactions))
        seal = decode(CliqueSeal, old.header.consensus)
        seal = msgspec.structs.replace(seal, difficulty=snapshot.get_difficulty(signer))
        self._set(position, sign_block(block, seal, rules.keyring, rules.indexes[signer], SEAL_DOMAIN))
        self.mined[position] = None
        return True

    def _rebuild(self, position: int, block: Block) -> Block:
        parent = self._get_parent(position)
        changes: dict[str, Any] = {
            "parent": parent.hash,
            "height": parent.height + 1,
            "transactions_root": compute_transactions_root(block.transactions),
        }
        if not position or not self._opinions[position - 1].rule:
            changes |= self._execute_anew(position, block, parent)
        return Block(msgspec.structs.replace(block.header, **changes), block.transactions)

    def _execute_anew(self, position: int, block: Block, parent: Header) -> Mapping[str, Any]:
        """Return the header fields that result from executing the block. Empty if a transaction is rejected."""
        rules = self.world.consensus.rules
        ledger = self.world.ledger
        (before, state) = self._get_states(position)
        base_fee = compute_next_base_fee(parent)
        header = msgspec.structs.replace(block.header, height=parent.height + 1, base_fee_per_gas=base_fee)
        try:
            rewards = rules.pay_rewards(before, header.proposer, header.consensus, header.height, ledger.parameters)
            after, execution = execute(state, build_context(header, ledger.parameters, rewards), block.transactions)
        except ChainroomError:
            return {}
        return {
            "base_fee_per_gas": base_fee,
            "gas_limit": ledger.parameters.gas_limit,
            "gas_used": execution.gas_used,
            "receipts_root": compute_receipts_root(execution.receipts),
            "state_root": after.root,
        }


def _read_value(field: str, text: str) -> Any:
    """Parse the input for a header field. Raises InvalidInput."""
    text = text.strip()
    if field in _NUMBERS:
        return _read_number(field, text)
    if field == "proposer":
        return decode_address(text)
    return _read_bytes(field, text, bytes, {"nonce": 8, "consensus": 0}.get(field, 32))


def _read_number(name: str, text: str) -> int:
    text = text.strip()
    if not text.isascii() or not text.isdecimal() or len(text) > 19 or int(text) >= 1 << 63:
        raise InvalidInput(name, text, "a whole number below 2^63")
    return int(text)


def get_parts(signed: SignedTransaction) -> dict[str, Any]:
    """Return the editable parts of a transaction by name. Complex values are given as canonical bytes."""
    transaction = signed.transaction
    action = signed.transaction.action
    if isinstance(action, Transfer):
        parts: dict[str, Any] = {"amount": action.amount, "recipient": action.recipient, "memo": action.memo}
    else:
        parts = {"action": encode(action)}
    parts |= {name: getattr(transaction, name) for name in _SIGNED_NUMBERS}
    for name, value in (("authority", transaction.authority), ("signature", signed.signature)):
        parts[name] = value if isinstance(value, bytes) else encode(value)
    return parts


def _edit_transaction(signed: SignedTransaction, name: str, text: str, coin_decimals: int) -> SignedTransaction:
    """Return a transaction with one part changed and the old signature. Raises InvalidInput."""
    transaction = signed.transaction
    action = signed.transaction.action
    if name not in get_parts(signed):
        raise InvalidInput("part of the transaction", name, choices=get_parts(signed))
    kind: Any
    if name == "signature":
        kind = bytes if isinstance(signed.signature, bytes) else tuple[KeySignature, ...]
        return SignedTransaction(transaction, _read_bytes(name, text, kind, len(signed.signature)))
    if name == "authority":
        kind, size = (bytes, len(transaction.authority)) if isinstance(transaction.authority, bytes) else (Policy, 0)
        changes: dict[str, Any] = {name: _read_bytes(name, text, kind, size)}
    elif name == "action":
        changes = {name: _read_bytes(name, text, Action)}
    elif name in _SIGNED_NUMBERS:
        changes = {name: _read_number(name, text)}
    else:
        readers: dict[str, Callable[[str], object]] = {
            "amount": lambda text: parse_amount(text, coin_decimals),
            "recipient": decode_address,
            "memo": _read_memo,
        }
        changes = {"action": msgspec.structs.replace(action, **{name: readers[name](text)})}
    return SignedTransaction(msgspec.structs.replace(transaction, **changes), signed.signature)


def _read_memo(text: str) -> str:
    try:
        text.encode()
    except UnicodeEncodeError:
        raise InvalidInput("memo", text, "whole characters") from None
    return text


def _read_bytes(name: str, text: str, kind: Any, size: int = 0) -> Any:
    """Parse hexadecimal digits as ``size`` bytes (0: any number), or as the canonical encoding of ``kind``."""
    data = b""
    with suppress(InvalidInput, ValueError):
        data = bytes.fromhex(text)
        if kind is not bytes:
            return decode(kind, data)
    if kind is bytes and data and len(data) == (size or len(data)):
        return data
    digits = f"{size * 2} hexadecimal digits" if size else "hexadecimal digits"
    raise InvalidInput(name, text, digits if kind is bytes else "the canonical bytes, in hexadecimal digits")
