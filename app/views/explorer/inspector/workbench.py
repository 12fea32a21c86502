"""What the lessons on Bitcoin build from a few typed values: a payment from coins, and a copy of the genesis block."""

from collections import Counter
from collections.abc import Sequence
from copy import deepcopy
from functools import cache
from typing import Final, NamedTuple

from btclib.block import Block
from btclib.block.genesis import genesis_block
from btclib.hashes import hash256
from btclib.script.script import serialize
from btclib.script.witness import Witness
from btclib.tx import OutPoint, Tx, TxIn, TxOut

from app.views.explorer.inspector.blocks import RealBlock
from app.views.explorer.inspector.networks import ASSUMED, compute_target
from chain.errors import InvalidInput

DUST: Final = 294
"""Satoshis below which Bitcoin Core doesn't relay a P2WPKH output."""
SIGNATURE_BYTES: Final = 72
"""The most that a signature with a low s takes, as wallets assume."""
KEY_BYTES: Final = 33
NONCE_TRIES: Final = 100_000


def compute_virtual_size(inputs: int, outputs: int) -> int:
    """Return the size of a transaction between P2WPKH addresses, in virtual bytes."""
    witness = Witness([bytes(SIGNATURE_BYTES), bytes(KEY_BYTES)])
    spending = TxIn(OutPoint(b"\x01" * 32, 0), b"", 0, witness)
    return Tx(2, 0, [spending] * inputs, [TxOut(DUST, b"\x00\x14" + bytes(20))] * outputs, check_validity=False).vsize


class CoinChoice(NamedTuple):
    """A payment in satoshis, and the coins that the wallet has afterwards."""

    outputs: int
    virtual_bytes: int
    fee: int
    left: tuple[int, ...]

    @property
    def rate(self) -> float:
        """The fee per virtual byte."""
        return self.fee / self.virtual_bytes


def choose_coins(wallet: Sequence[int], inputs: Sequence[int], *, price: int, change: int) -> CoinChoice:
    """Return the payment that spends some of a wallet's coins. Raises InvalidInput."""
    outputs = [amount for amount in (price, change) if amount]
    if not inputs or Counter(inputs) - Counter(wallet):
        raise InvalidInput(
            "inputs",
            " ".join(map(str, inputs)),
            "whole coins of yours, each once",
            sentence="Choose one or more whole coins from your wallet as inputs, and use each coin only once.",
        )
    if not outputs or min(outputs) < DUST:
        raise InvalidInput(
            "output",
            min(outputs, default=0),
            f"{DUST} or more: nodes don't relay dust",
            sentence=f"Each output must be at least {DUST} satoshis, because nodes don't relay dust.",
        )
    if sum(outputs) > sum(inputs):
        raise InvalidInput(
            "outputs",
            sum(outputs),
            f"at most the {sum(inputs)} of the inputs",
            sentence=f"The outputs add up to {sum(outputs)} satoshis, but the inputs are worth only {sum(inputs)}.",
        )
    left = (*(Counter(wallet) - Counter(inputs)).elements(), *filter(None, [change]))
    size = compute_virtual_size(len(inputs), len(outputs))
    return CoinChoice(len(outputs), size, sum(inputs) - sum(outputs), left)


_get_genesis: Final = cache(genesis_block)


def _read_hex(name: str, text: str, size: int) -> bytes:
    try:
        data = bytes.fromhex(text)
    except ValueError:
        data = b""
    if len(data) != size:
        raise InvalidInput(name, text, f"{2 * size} hexadecimal digits")
    return data


def edit_genesis(*, headline: str, root: str, bits: str, nonce: int) -> RealBlock:
    """Return the genesis block with other values. Raises InvalidInput."""
    block: Block = deepcopy(_get_genesis())
    block.transactions[0].vin[0].script_sig = serialize(["FFFF001D", b"\x04", headline.encode("utf-8", "replace")])
    block.header.merkle_root = _read_hex("Merkle root", root, 32)
    block.header.bits = _read_hex("bits", bits, 4)
    block.header.nonce = nonce
    return RealBlock(block.serialize(check_validity=False), block, network=ASSUMED)


def search_nonce(block: RealBlock) -> int:
    """Return the first nonce after the block's own that meets its target, or else the last one that was tried."""
    target = compute_target(block.block.header)
    nonce = block.block.header.nonce
    for _ in range(NONCE_TRIES):
        nonce = (nonce + 1) % 2**32
        if int.from_bytes(hash256(block.raw[:76] + nonce.to_bytes(4, "little")), "little") <= target:
            break
    return nonce
