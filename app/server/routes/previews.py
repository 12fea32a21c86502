"""What a participant's payment or call would do, with the wallet's warnings. Nothing is sent."""

from typing import Annotated

from fastapi import Body
from pydantic import BaseModel, Field

from app.base.formatting import read_amount
from app.run.actions.language import build_contract_action
from app.run.address_holders import Holders
from app.run.contracts.preview import build_preview
from app.run.payments.fee_estimates import compute_fees
from app.run.payments.outlook import compute_outlook
from app.run.payments.signing_warnings import WarningKind
from app.run.payments.transaction_words import describe_reason
from app.server.classroom.recipients import Recipients
from app.server.classroom.steps import GONE_ON
from app.server.errors import Refusal
from app.server.routes.base import build_router
from app.server.routes.classroom import Own, Room, see_network
from chain.ledger.actions import Action, Transfer

previews = build_router("class")
Text = Annotated[str, Body(max_length=200)]


class WarningModel(BaseModel):
    """A reason to think again before signing."""

    kind: WarningKind
    text: str
    details: list[str] = Field(description="Lines to show below the text.")
    is_serious: bool = Field(description="Whether to ask before sending.")


class PreviewModel(BaseModel):
    """What a transaction would do."""

    effects: list[str] = Field(description="What leaves, what arrives and what is permitted, in sentences.")
    warnings: list[WarningModel]


@previews.post("/me/previews")
async def preview(room: Room, node: Own, to: Text = "", amount: Text = "", text: Text = "") -> PreviewModel:
    """Say what a payment (`to`, `amount`) or one of the lesson's `calls` (`text`) would do. Nothing is sent."""
    await room.host.settle()
    world = room.host.world
    signer = room.members.accounts.get_owner_signer(node)
    holders = Holders(world)
    action: Action
    if text:
        calls = room.lessons.list_calls(node)
        if text not in calls:
            raise Refusal("", GONE_ON)
        action = build_contract_action(world, signer.address, calls[text])
    else:
        units = read_amount(amount, world.setup.ledger) if amount.strip() else 0
        action = Transfer(Recipients(room, node).find(to), units)
    used = world.get_used_node(node)
    fee = compute_fees(world, used, world.now_us, world.setup.ledger.gas_limit // 2)[1]
    transaction = fee.build_transaction(world, signer.public_key, 0, action)
    found = build_preview(world, used, world.now_us, transaction, sender=signer.address, holders=holders)
    warnings = [WarningModel.model_validate(warning._asdict()) for warning in found.warnings]
    if outage := compute_outlook(world, used, world.now_us, room.share(see_network)).outage:
        warnings.append(WarningModel(kind="outage", text=describe_reason(outage, world), details=[], is_serious=False))
    return PreviewModel(effects=list(found.effects), warnings=warnings)
