"""Access: a stranger takes over a purse that does not check the caller; the safe purse does."""

from typing import Final

from app.base.commands import name_key
from app.base.formatting import format_count
from app.base.models import NamedValue, Tone
from app.views.contracts.exploits import Breakpoint, Exploit, build_attack_story
from app.views.contracts.reader import Chart, ContractReader, Story, build_series
from chain.economy.applications.attack_access import PURSES, STRANGER, TAKEN_US, TRIED_US

OPENING: Final = "An owner deploys two purses that people pay into."
ATTACKS: Final = (
    Exploit(
        title="the purse is taken",
        person=STRANGER,
        label="open_purse",
        function="set_up",
        is_success=True,
        stop=Breakpoint("open_purse", "set_up", "self.owner = owner"),
        clue=(
            "The function does not check the caller. "
            f"In the debugger, press {name_key('debugger.write')} to see the write that makes a stranger the owner."
        ),
        due_us=TAKEN_US,
        repair="Repaired in access_fix.vy: `def __init__():` sets the owner once and for all.",
    ),
    Exploit(
        title="the safe purse holds",
        person=STRANGER,
        label="safe_purse",
        function="take_over",
        is_success=False,
        stop=Breakpoint("safe_purse", "take_over", '"not offered to you"'),
        clue="The caller is not the account that the purse was offered to, so the call reverts.",
        due_us=TRIED_US,
    ),
)
HEADLINES: Final = (
    "Customers pay into two purses; one of them lets anyone set its owner.",
    "Anyone can call set_up on the open purse. A stranger did, and now owns it.",
    "The safe purse checked the caller and still belongs to its owner.",
)


def build_story(reader: ContractReader) -> Story:
    fields = list[NamedValue]()
    lines = []
    for purse in PURSES:
        name = purse.replace("_", " ")
        owner = reader.read(purse, "owner")
        coins = reader.get_coins(purse)
        tone: Tone = "good" if owner == reader.get_address(0) else "bad"
        fields.append(reader.build_holder_field(f"{purse}-owner", f"{name} of", owner, tone))
        fields.append(NamedValue(f"{purse}-coins", "holds", reader.coins(coins, 2)))
        lines.append(build_series(name, reader.add_up(reader.list_amounts(purse, Received=1, Paid=-1), coins)))
    fields.append(NamedValue("refused", "refused calls", format_count(len(reader.list_failures("safe_purse")))))
    return build_attack_story(reader, HEADLINES, fields, (Chart("Coins in the purses", tuple(lines), "CR"),))
