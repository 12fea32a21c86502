"""Payment channels with signed vouchers (voucher_channel.vy), and the actions ``channel`` and ``redeem``.

Vouchers never touch the chain, so they are signed when they are needed. The contract judges the one that is redeemed.
"""

import re
from typing import Final, NamedTuple

from app.base.formatting import read_amount
from app.run.actions.accounts import read_lesson_account
from app.run.actions.payments import FindAddress, build_transaction_from
from app.run.contracts.calls import build_call, build_create
from chain.contracts.library import load_artifact
from chain.crypto import secp256k1
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidInput
from chain.randomness import draw_bytes
from chain.simulation.commands import Command
from chain.simulation.world import World
from chain.units import SECOND, Address, parse_span
from chain.wallet.address import ADDRESS_BYTES

CONTRACT: Final = "voucher_channel"
VOUCHER: Final = r"([0-9.]{1,12})(?: signed ([0-9.]{1,12}))?(?: for (\w+))?"
"""Its total, then the total and the channel that were really signed, if those are others."""
CHANNEL: Final = r"channel from (\S+) to (\S+) with (\S+) for (\S+)"
REDEEM: Final = r"redeem ([0-9][\w. ]*) from (\S+) to (\S+)"
_WORD_BYTES: Final = 32
_FIRST_V: Final = 27
"""What Ethereum adds to a signature's parity."""


class Voucher(NamedTuple):
    """A promise that a channel owes a total."""

    channel: Address
    total: int
    signature: bytes
    """r, s and the parity."""

    @property
    def parts(self) -> tuple[int, bytes, bytes]:
        """The parity, r and s."""
        return self.signature[-1], self.signature[:_WORD_BYTES], self.signature[_WORD_BYTES:-1]

    def recover_signer(self) -> bytes:
        """Return the address of the key that would make this signature. After a change, it is nobody's."""
        parity, r, s = self.parts
        key = secp256k1.recover_key(_hash(self.channel, self.total), parity, int.from_bytes(r), int.from_bytes(s))
        return compute_keccak(key or b"")[-ADDRESS_BYTES:]


def compute_signer(world: World, payer: str) -> bytes:
    """Return the address of an account's key for vouchers. Raises InvalidInput."""
    return secp256k1.compute_address(_draw_key(world, payer))


def read_voucher(world: World, text: str, payer: str, channel: Address, find_address: FindAddress) -> Voucher:
    """Return a voucher such as ``12``, ``12 signed 2`` or ``12 for voucher_channel_1``. Raises InvalidInput."""
    found = re.fullmatch(VOUCHER, text)
    if found is None:
        phrase = "something like 12, 12 signed 2, or 12 for voucher_channel_1"
        raise InvalidInput("voucher", text, "such as 12, 12 signed 2, or 12 for voucher_channel_1", phrase=phrase)
    total, signed = (read_amount(amount, world.setup.ledger) for amount in (found[1], found[2] or found[1]))
    channel = find_address(world, found[3]) if found[3] else channel
    return Voucher(channel, total, secp256k1.sign(_draw_key(world, payer), _hash(channel, signed)))


def build_opening(world: World, payer: str, payee: str, deposit: str, duration: str) -> list[Command]:
    """Return the command for ``channel from Ana to you with 20 for 1h``."""
    recipient = read_lesson_account(world, payee).address
    arguments = (recipient, compute_signer(world, payer), parse_span(duration) // SECOND)
    artifact = load_artifact(CONTRACT, world.setup.rules_version)
    action = build_create(artifact, arguments, read_amount(deposit, world.setup.ledger))
    return [build_transaction_from(world, payer, action)]


def build_closing(world: World, payee: str, channel: Address, voucher: Voucher) -> Command:
    """Return the command in which an account tries to close a channel with a voucher."""
    parity, r, s = voucher.parts
    close = load_artifact(CONTRACT).abi.get_function("close")
    return build_transaction_from(world, payee, build_call(channel, close, (voucher.total, _FIRST_V + parity, r, s)))


def _hash(channel: Address, total: int) -> bytes:
    return compute_keccak(channel.rjust(_WORD_BYTES, b"\0") + total.to_bytes(_WORD_BYTES))


def _draw_key(world: World, payer: str) -> int:
    drawn = draw_bytes(world.setup.seed, _WORD_BYTES, "lesson", "voucher", read_lesson_account(world, payer).address)
    return 1 + int.from_bytes(drawn) % (secp256k1.N - 1)
