"""All that a consensus protocol needs. See docs/adding-a-protocol.md."""

from msgspec import Struct

from chain.consensus.base import (
    Agent,
    Await,
    Broadcast,
    CancelTimer,
    Effect,
    Effects,
    Envelope,
    Finality,
    Finalize,
    Forget,
    LocalView,
    Publish,
    Rules,
    SetTimer,
    Setup,
    Submit,
    Timed,
    Topic,
)
from chain.consensus.block_tree import BlockRecord
from chain.consensus.quorums import Quorum, compute_majority, compute_max_faulty, compute_quorum
from chain.consensus.uptime import Uptime
from chain.consensus.validators import (
    Holdings,
    Keyring,
    ProtocolContext,
    Validator,
    build_keyring,
    choose_by_power,
    is_signed,
    sign_block,
)
from chain.crypto.hashing import digest
from chain.encoding import decode, encode
from chain.errors import CommandRefused, InvalidBlock, InvalidEncoding, InvalidMessage
from chain.ledger.block import Block, Header
from chain.ledger.context import Reward, StakeChange
from chain.randomness import draw_below
from chain.units import MILLISECOND, MINUTE, NEVER, SECOND, Address, Hash, NodeId, Span, TimeUs

__all__ = [
    "MILLISECOND",
    "MINUTE",
    "NEVER",
    "SECOND",
    "Address",
    "Agent",
    "Await",
    "Block",
    "BlockRecord",
    "Broadcast",
    "CancelTimer",
    "CommandRefused",
    "Effect",
    "Effects",
    "Envelope",
    "Finality",
    "Finalize",
    "Forget",
    "Hash",
    "Header",
    "Holdings",
    "InvalidBlock",
    "InvalidEncoding",
    "InvalidMessage",
    "Keyring",
    "LocalView",
    "NodeId",
    "ProtocolContext",
    "Publish",
    "Quorum",
    "Reward",
    "Rules",
    "SetTimer",
    "Setup",
    "Span",
    "StakeChange",
    "Struct",
    "Submit",
    "TimeUs",
    "Timed",
    "Topic",
    "Uptime",
    "Validator",
    "build_keyring",
    "choose_by_power",
    "compute_majority",
    "compute_max_faulty",
    "compute_quorum",
    "decode",
    "digest",
    "draw_below",
    "encode",
    "is_signed",
    "sign_block",
]
