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


def sign(action, nonce=0, key=b"k", tip=1):
    return encode_transaction(Signer(key * 32).sign(1, nonce, action, 10, tip, 100_000))


def build_command(transaction):
    return json.loads(msgspec.json.encode(SubmitTransaction(0, transaction)))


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
    command = build_command(transaction)
    assert describe_activity({"commands": [{"command": command}], "bookmarks": []}) == f"1 {noun}"
    assert count_commands([command, {"command": "partition"}]) == f"a {noun} and a split"


@pytest.mark.parametrize(("change", "count"), [({"tip": 2}, 2), ({"nonce": 2}, 3), ({"key": b"j"}, 3)])
def test_payments_with_the_same_sender_and_nonce_count_once(change, count):
    rent = Transfer(OTHER, 5)
    commands = [*map(build_command, (sign(rent), sign(rent, nonce=1), sign(rent, **change)))]
    document = {"commands": [{"command": command} for command in commands], "bookmarks": []}
    assert describe_activity(document) == count_commands(commands) == f"{count} payments"


def test_a_cartel_counts_as_one_attack_until_it_has_ended():
    def turn(behaviour):
        return [{"command": "turn-byzantine", "node": node, "behaviour": behaviour} for node in range(3)]

    assert count_commands(turn("censoring")) == "an attack"
    commands = [*turn("censoring"), *turn("honest"), *turn("censoring"), *turn("selfish")]
    document = {"commands": [{"command": command} for command in commands], "bookmarks": []}
    assert describe_activity(document) == "3 attacks, 1 change"
