"""Oracle manipulation: a market that uses the spot price is emptied; one that uses an average is not."""

from typing import Final

from app.base.models import NamedValue
from app.views.contracts.exploits import Breakpoint, Exploit, build_attack_story
from app.views.contracts.reader import Chart, ContractReader, Story, build_series
from chain.economy.applications.attack_oracle import ROBBED_US, THIEF, TRIED_US, UNIT

OPENING: Final = "A pool and three lending markets are deployed and funded."
CAVEAT: Final = "The chain knows only the pool's price for gold, not the true price."
ATTACKS: Final = (
    Exploit(
        title="the price of a moment",
        person=THIEF,
        label="thief",
        function="attack",
        is_success=True,
        stop=Breakpoint("spot_oracle", "price", "return reserve"),
        clue=(
            "During the flash loan, the market reads the price of gold from the pool, which now quotes 25 times the "
            "old price."
        ),
        due_us=ROBBED_US,
        repair="Repaired in average_oracle.vy: `self.average` replaces the spot price.",
    ),
    Exploit(
        title="the average holds",
        person=THIEF,
        label="second_thief",
        function="attack",
        is_success=False,
        stop=Breakpoint("patient_market", "borrow", ""),
        clue="A single block does not move the average, so there is too little collateral.",
        due_us=TRIED_US,
    ),
)
HEADLINES: Final = (
    "Two markets lend cash against gold; one uses the spot price, the other an average.",
    "Gold briefly looked 25 times as valuable, so the market lent all it had against a little gold.",
    "A single block does not move an average, so the same call reverted.",
)


def build_story(reader: ContractReader) -> Story:
    synced = reader.list_events("pool", "Sync")
    price = [(sync.time_us, sync.values["reserve0"] / sync.values["reserve1"]) for sync in synced]
    average = [
        (event.time_us, event.values["price"] / UNIT) for event in reader.list_events("average_oracle", "Updated")
    ]
    loot = reader.read("cash", "balanceOf", reader.get_address(THIEF))
    fields = [NamedValue("loot", "the thief has", f"{loot / UNIT:.2f} cash", "bad" if loot else "muted")]
    for label in ("trusting_market", "patient_market"):
        cash, lent = (reader.read(label, function) for function in ("cash", "borrows"))
        fields.append(
            NamedValue(
                label,
                f"{label.replace('_', ' ')} holds",
                f"{cash / UNIT:.2f}",
                "bad" if lent > cash else "good",
                note=f"lent {lent / UNIT:.2f}",
            )
        )
    top = max((value for _, value in price), default=1.0)
    fields.append(NamedValue("price", "gold in cash", f"{price[-1][1]:.4f}" if price else "–", note=f"peak {top:.2f}"))
    series = (build_series("spot", price), build_series("average", average))
    return build_attack_story(reader, HEADLINES, fields, (Chart("Gold in cash", series, "cash", is_area=False),))
