"""The story of a contract that no application tells: what it is for, and its newest calls."""

from typing import Final

from app.base.entities import Entity
from app.base.formatting import format_clock_seconds
from app.base.models import NamedValue
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.contracts.contracts import Deployed, Interaction, describe_call, describe_source
from app.views.contracts.reader import Story
from chain.simulation.world import World

MAX_CALLS: Final = 50
"""More than a large window shows. The Calls tab has all."""
WITHOUT_NOTICE: Final = "Call this contract in the Use tab, and see its logs in the Events tab."


def build_recent_calls(world: World, contract: Deployed, holders: Holders) -> Story:
    """Return the first sentence of the contract's notice, and its calls in the words of the Calls tab."""

    def build_line(call: Interaction) -> NamedValue:
        is_success = call.receipt.is_success
        return NamedValue(
            key=call.signed.id.hex(),
            label=f"{'✔' if is_success else '✖'} {clean(holders.describe(call.signed.sender), 20)}",
            value=clean(describe_call(world, call, contract, holders), 120),
            tone="text" if is_success else "bad",
            note=format_clock_seconds(call.block.block.header.time_us),
            entity=Entity("transaction", call.signed.id),
        )

    sentence = describe_source(contract.artifact.source) if contract.artifact else ""
    newest = reversed(contract.interactions[-MAX_CALLS:])
    return Story(f"{sentence}." if sentence else WITHOUT_NOTICE, tuple(map(build_line, newest)))
