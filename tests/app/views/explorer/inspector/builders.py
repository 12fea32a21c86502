"""Blocks and payments that are made for a test, and what ``chainroom inspect`` says about them."""

import json
from datetime import UTC, datetime

from btclib.block import Block, BlockHeader
from btclib.block.block import bip34_commitment, witness_commitment_output
from btclib.script.witness import Witness
from btclib.tx import OutPoint, Tx, TxIn, TxOut
from click.testing import CliRunner

from app.cli.root import cli
from app.views.explorer.inspector.merkle import build_tree

REGTEST_BITS = "207fffff"
ANYONE = b"\x51"


def write(data: object) -> str:
    if isinstance(data, Tx | Block):
        return data.serialize(include_witness=True, check_validity=False).hex()
    return data.hex() if isinstance(data, bytes) else str(data)


class Verdict:
    def __init__(self, *arguments: object) -> None:
        result = CliRunner().invoke(cli, ["inspect", *map(write, arguments), "--json"], catch_exceptions=False)
        self.output = result.output
        self.fields = json.loads(result.stdout or "{}")
        self.results = {check["name"]: check["result"] for check in self.fields.get("checks", ())}
        self.texts = {check["name"]: check["text"] for check in self.fields.get("checks", ())}
        self.failed = [name for name, found in self.results.items() if found == "failed"]
        assert result.exit_code == bool(self.failed or not self.results)


def pay(*sources: Tx, lock_time: int = 0, sequence: int = 0, version: int = 2, value: int = 1000) -> Tx:
    origins = [source.id for source in sources] or [b"\1" * 32]
    inputs = [TxIn(OutPoint(origin, 0), b"", sequence) for origin in origins]
    return Tx(version, lock_time, inputs, [TxOut(value, ANYONE)])


def mine(
    *payments: Tx,
    height: int = 101,
    bits: str = REGTEST_BITS,
    date: str = "2023-06-01",
    reward: int = 1000,
    lock: bytes = ANYONE,
    commits: bool = False,
) -> Block:
    """Return a block with the work that regtest needs."""
    coinbase = Tx(2, 0, [TxIn(OutPoint(), bip34_commitment(height) + b"\0", 0)], [TxOut(reward, lock)])
    transactions = [coinbase, *payments]
    if commits:
        coinbase.vin[0].script_witness = Witness([bytes(32)])
        coinbase.vout.append(witness_commitment_output(transactions, bytes(32)))
    [root] = build_tree([transaction.id for transaction in transactions])[-1]
    time = datetime.fromisoformat(date).replace(tzinfo=UTC)
    header = BlockHeader(4, b"\2" * 32, root, time, bytes.fromhex(bits), 0, check_validity=False)
    while header.hash[0] >= 0x7F:
        header.nonce += 1
    return Block(header, transactions, check_validity=False)
