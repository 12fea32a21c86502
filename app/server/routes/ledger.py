"""Blocks, transactions, addresses and contracts."""

from typing import Annotated

from fastapi import Body, Depends, HTTPException, Path, Query, Request
from pydantic import BaseModel, Field

from app.base.models import BlockState
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_block, get_index, get_parties, get_submitted
from app.run.payments.payment import FAUCET_AMOUNT
from app.run.payments.transaction_view import Standing, TransactionViews
from app.run.payments.transaction_words import describe_reason, describe_why
from app.server.authentication import allow
from app.server.host import SessionHost
from app.server.routes.base import AddressText, Hex, ListPage, NodeNumber, Part, Run, Units, build_router, fill
from app.views.explorer.status import Status, get_block_status
from chain.consensus.block_tree import BlockRecord
from chain.ledger.transaction import encode_transaction
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.units import Address, Hash
from chain.wallet.address import decode_address

blocks = build_router("blocks")
transactions = build_router("transactions")
addresses = build_router("addresses")
contracts = build_router("contracts")
HASH = r"^[0-9a-f]{64}$"
Key = Annotated[str, Path(pattern=HASH)]
may_pay = [Depends(allow("participant"))]


class BlockModel(BaseModel):
    """A block and its status."""

    hash: Hex
    height: int
    parent: Hex
    published_us: int = Field(description="Virtual time, in microseconds.")
    origin: int = Field(description="The node that published it.")
    proposer: AddressText
    state: BlockState
    confirmations: int = Field(description="Blocks from this one to the head of the best chain; 0 if it isn't on it.")
    transactions: int = Field(description="Number of transactions; `/transactions?block=` lists them.")
    base_fee_per_gas: Units


class TransactionModel(BaseModel):
    """A transaction and its status."""

    id: Hex
    sender: AddressText
    nonce: int
    action: str = Field(examples=["transfer"])
    amount: Units = Field(description="Amount sent, without the fee.")
    recipient: AddressText | None
    memo: str = Field(description="Untrusted input. Show it as text, never as HTML.")
    submitted_us: int = Field(description="Virtual time, in microseconds.")
    origin: int = Field(description="The node that it was submitted to.")
    state: Standing = Field(description="How far it has come. Whether its code failed there is in `error`.")
    words: str = Field(examples=["in block #812 · 3 confirmations"])
    why: str = Field(
        description="Why it waits, or has no effect. Lists leave it empty while a transaction only waits its turn.",
        examples=["6 of 12 validators are off, and 9 must vote."],
    )
    block: Hex | None = Field(description="The block on the best chain that includes it.")
    confirmations: int
    fee: Units | None = Field(None, description="Known once a block includes it.")
    error: str | None = Field(None, description="Why the contract reverted; empty if it succeeded.")
    raw: Hex = Field(description="The canonical bytes of the signed transaction.")


class AddressModel(BaseModel):
    """An account at the head of the best chain."""

    address: AddressText
    balance: Units
    nonce: int = Field(description="Number of its transactions on the chain.")
    code: Hex = Field(description="Contract code; empty for other accounts.")


def _describe_block(host: SessionHost, record: BlockRecord) -> BlockModel:
    block = record.block
    status = get_block_status(host.world, record, host.now_us)
    return fill(BlockModel, status, block.header, record, transactions=len(block.transactions))


def _find_block(host: SessionHost, key: str) -> BlockRecord:
    record = get_block(host.world, key, host.now_us)
    if record is None:
        raise HTTPException(404, "There is no such block.")
    return record


def _describe_transaction(host: SessionHost, key: bytes, *, is_listed: bool = False) -> TransactionModel:
    record = get_submitted(host.world, Hash(key), host.now_us)
    if record is None:
        raise HTTPException(404, "There is no such transaction.")
    signed = record.signed
    view = TransactionViews(host.world, host.now_us).get(record)
    return fill(
        TransactionModel,
        *(record, signed, signed.transaction, view.action, view.receipt),
        action=type(view.action).__name__.lower(),
        state=view.standing,
        words=Status(view).words,
        why=describe_reason(view.trouble, host.world) if is_listed else describe_why(view),
        block=None if view.block is None else view.block.hash,
        confirmations=view.confirmations,
        raw=encode_transaction(signed),
    )


def _describe_address(host: SessionHost, address: Address) -> AddressModel:
    state = host.world.ledger.state(get_canonical(host.world, host.now_us).hash)
    return fill(AddressModel, state.get_account(address), address=address, code=state.get_code(address))


async def _send(request: Request, host: SessionHost, command: SubmitTransaction | RequestCoins) -> TransactionModel:
    """Submit a transaction. A development chain mines it as it does those of JSON-RPC."""
    key = await host.submit(command)
    await request.app.state.service.automine(command.node)
    return _describe_transaction(host, key)


@blocks.get("")
async def list_blocks(host: Run, part: Part, height: Annotated[int | None, Query(ge=0)] = None) -> ListPage[BlockModel]:
    """List blocks, newest first. `height` selects all blocks at a height."""
    records = host.world.tree.records if height is None else get_index(host.world).get_at_height(height, host.now_us)
    return part.cut(records, lambda record: _describe_block(host, record))


@blocks.get("/{block}")
async def get_one_block(host: Run, block: Key) -> BlockModel:
    """Return a block by its hash."""
    return _describe_block(host, _find_block(host, block))


@transactions.get("")
async def list_transactions(
    host: Run, part: Part, address: str | None = None, block: Annotated[str | None, Query(pattern=HASH)] = None
) -> ListPage[TransactionModel]:
    """List transactions, newest first, optionally only those of an address or a block."""
    key = None if address is None else decode_address(address)
    if block is not None:
        found = [
            transaction
            for transaction in _find_block(host, block).block.transactions
            if key in (None, *get_parties(transaction))
        ]
        return part.cut(found, lambda record: _describe_transaction(host, record.id, is_listed=True))
    records = host.world.transactions.records if key is None else get_index(host.world).get_payments(key, host.now_us)
    return part.cut(records, lambda record: _describe_transaction(host, record.id, is_listed=True))


@transactions.get("/{transaction}")
async def get_transaction(host: Run, transaction: Key) -> TransactionModel:
    """Return a transaction by its id."""
    return _describe_transaction(host, bytes.fromhex(transaction))


@transactions.post("", status_code=201, dependencies=may_pay)
async def submit_transaction(
    request: Request, host: Run, node: NodeNumber, raw: Annotated[str, Body(pattern="^([0-9a-f]{2})+$")]
) -> TransactionModel:
    """Submit a signed transaction. It is stored on disk before the response.

    “Signing a transaction”, in the introduction, explains `raw`.
    """
    return await _send(request, host, SubmitTransaction(node, bytes.fromhex(raw)))


@addresses.get("/{address}")
async def get_address(host: Run, address: str) -> AddressModel:
    """Return an account. Unused ones are empty."""
    return _describe_address(host, decode_address(address))


@addresses.post("/{address}/coins", status_code=201, dependencies=may_pay)
async def request_coins(
    request: Request,
    host: Run,
    address: str,
    node: NodeNumber,
    amount: Annotated[int | None, Body(ge=1, lt=2**127, description="In units [default: 100 coins]")] = None,
) -> TransactionModel:
    """Request coins from the faucet for an address, and return the transaction."""
    amount = amount or FAUCET_AMOUNT * host.world.setup.ledger.gwei
    return await _send(request, host, RequestCoins(node, decode_address(address), amount))


@contracts.get("")
async def list_contracts(host: Run, part: Part) -> ListPage[AddressModel]:
    """List contracts, newest first. Those without code exist only on another branch."""
    return part.cut(list(get_index(host.world).contracts), lambda address: _describe_address(host, address))
