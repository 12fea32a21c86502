"""Approvals of tokens (ERC-20) and of items in collections (ERC-721): describe them, list them and revoke them."""

from app.run.blocks.index import get_including_block, get_index
from app.run.payments.effects import Permission
from app.run.payments.token_approvals import NOBODY, Approval, read_approval
from app.run.payments.tokens import TokenReader, encode_call
from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Call
from chain.simulation.world import World
from chain.units import Address, TimeUs


def build_revocation(approval: Approval) -> Call:
    """Return the call that ends an approval."""
    if approval.kind == "collection":
        return Call(approval.contract, 0, encode_call("setApprovalForAll(address,bool)", approval.spender, 0))
    arguments = (NOBODY, approval.value) if approval.kind == "item" else (approval.spender, 0)
    return Call(approval.contract, 0, encode_call("approve(address,uint256)", *arguments))


def describe_approval(approval: Approval, reader: TokenReader) -> Permission:
    """Return what an approval lets its spender take."""
    token = reader.read_token(approval.contract)
    spender = approval.spender
    if approval.kind == "item":
        return Permission(spender, f"your {token.unit} #{approval.value}", is_revoked=approval.is_revocation)
    if approval.is_revocation:
        return Permission(spender, f"your {token.unit}", is_revoked=True)
    if approval.kind == "collection":
        return Permission(spender, f"all of your {token.unit}", is_unlimited=True)
    if token.is_unlimited(approval.value):
        return Permission(spender, f"any amount of your {token.unit}", is_unlimited=True)
    supply = reader.read_number(approval.contract, "totalSupply()")
    what = f"up to {token.format_whole(approval.value)} of your {token.unit}"
    return Permission(spender, what, exceeds_supply=supply is not None and approval.value > supply)


def list_approvals(world: World, head: BlockRecord, at_us: TimeUs, owner: Address) -> list[tuple[Approval, Permission]]:
    """Return the approvals that an account's calls have granted and that still hold after a block."""
    granted: dict[Approval, None] = {}
    for record in get_index(world).get_payments(owner, at_us):
        if record.signed.sender != owner or not isinstance(record.signed.transaction.action, Call):
            continue
        block = get_including_block(world, record, at_us, head)
        receipts = () if block is None else world.ledger.receipts(block.hash)
        for log in (log for receipt in receipts if receipt.transaction == record.id for log in receipt.logs):
            if approval := read_approval(log, owner):
                granted[approval] = None
    reader = TokenReader(*world.ledger.open_next(head.hash, head.block.header.time_us + 1))
    current = dict.fromkeys(_refresh(approval, owner, reader) for approval in granted)
    described = ((approval, describe_approval(approval, reader)) for approval in current)
    return [(approval, permission) for approval, permission in described if not permission.is_revoked]


def _refresh(approval: Approval, owner: Address, reader: TokenReader) -> Approval:
    """Return an approval as the contract has it now: spending uses it up, without a log."""
    contract = approval.contract
    if approval.kind == "item":
        is_owned = reader.read_number(contract, "ownerOf(uint256)", approval.value) == int.from_bytes(owner)
        spender = reader.read_number(contract, "getApproved(uint256)", approval.value) if is_owned else None
        return approval._replace(spender=Address((spender or 0).to_bytes(32)[-20:]))
    question = "allowance" if approval.kind == "amount" else "isApprovedForAll"
    value = reader.read_number(contract, f"{question}(address,address)", owner, approval.spender)
    return approval._replace(value=value or 0)
