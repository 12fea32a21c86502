"""What lists and the names of automatic saves say was done in a run."""

import json

import msgspec
import pytest

from app.base.storage.activity import describe_activity
from app.run.blocks.movements import TRANSFER_CALL
from app.run.commands.command_counts import count_commands
from chain.ledger.actions import Batch, Call, Create, Transfer, Vote
from chain.ledger.transaction import encode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.simulation.signer import Signer

OTHER = bytes(range(20))


def sign(action):
    return encode_transaction(Signer(b"k" * 32).sign(1, 0, action, 10, 1, 100_000))


@pytest.mark.parametrize(
    ("transaction", "noun"),
    [
        (sign(Transfer(OTHER, 2**70, "rent")), "payment"),
        (sign(Batch((Transfer(OTHER, 1), Transfer(OTHER, 2)))), "payment"),
        (sign(Call(OTHER, 0, TRANSFER_CALL + OTHER + bytes(32))), "payment"),
        (sign(Call(OTHER, 0, b"vote")), "transaction"),
        (sign(Create(0, TRANSFER_CALL)), "transaction"),
        (sign(Vote((OTHER,))), "transaction"),
        (b"\x02\xf8 Ethereum's", "transaction"),
        (b"\x05", "transaction"),
    ],
)
def test_only_a_transfer_of_coins_or_tokens_is_called_a_payment(transaction, noun):
    command = json.loads(msgspec.json.encode(SubmitTransaction(0, transaction)))
    assert describe_activity({"commands": [{"command": command}], "bookmarks": []}) == f"1 {noun}"
    assert count_commands([command, {"command": "partition"}, command]) == f"2 {noun}s and a split"
