"""Sandwich attack: buying before a careless trade and selling after it. A minimum output prevents it."""

from typing import Final

from app.base.formatting import format_count, plural
from app.base.models import NamedValue
from app.views.contracts.exploits import Breakpoint, Exploit, build_attack_story
from app.views.contracts.reader import Chart, ContractReader, EmittedEvent, Story, build_series
from chain.economy.applications import attack_sandwich as people
from chain.theory.amm import compute_amount_out
from chain.units import COIN

_CHECK: Final = Breakpoint("router", "swap_exact_in", '"less than the least"')
ATTACKS: Final = (
    Exploit(
        title="the sandwiched trade",
        person=people.CARELESS,
        label="router",
        function="swap_exact_in",
        is_success=True,
        stop=_CHECK,
        clue="The attacker bought earlier in this block. The minimum output is 0, so the trade accepts any price.",
        due_us=people.CARELESS_US[0],
        repair="Repaired by setting `least_out` just below the quote: router.vy enforces it.",
        beside=people.SANDWICHER,
    ),
    Exploit(
        title="the limit holds",
        person=people.CAREFUL,
        label="router",
        function="swap_exact_in",
        is_success=False,
        stop=_CHECK,
        clue="This is the same sandwich, but the output is below the minimum, so the trade reverts.",
        due_us=people.CAREFUL_US[0],
        beside=people.SANDWICHER,
    ),
)
HEADLINES: Final = (
    "Traders swap gold and silver; their trades wait in the mempool first.",
    "An attacker bought before a careless trade and sold after it, all in one block.",
    "The careful trade sets a minimum output, so a sandwich attack either causes a revert or earns nothing.",
)


def build_story(reader: ContractReader) -> Story:
    if not reader.is_deployed() or not (synced := reader.list_events("pool", "Sync")):
        return Story("A pool of gold and silver is funded, and all traders approve the router.")
    price = [
        (sync.time_us, sync.values["reserve1"] / sync.values["reserve0"]) for sync in synced if sync.values["reserve0"]
    ]
    swaps = reader.list_events("pool", "Swap")
    sandwicher, careless = (
        [swap for swap in swaps if swap.interaction.signed.sender == reader.get_address(who)]
        for who in (people.SANDWICHER, people.CARELESS)
    )
    gain = sum(  # gold and silver are worth about the same, so they can be added
        sign * swap.values[f"amount{token}{way}"]
        for swap in sandwicher
        for token in (0, 1)
        for way, sign in (("Out", 1), ("In", -1))
    )
    fields = (
        NamedValue("price", "gold in silver", f"{price[-1][1]:.4f}", "strong"),
        NamedValue(
            "gain", "stolen", f"{gain / COIN:.2f} tokens", "bad" if gain > 0 else "good", note="gold and silver"
        ),
        NamedValue("victims", "victims", plural(len(careless), "trade")),
        *(
            NamedValue(
                f"victim-{index}",
                f"trade {index + 1} got",
                f"{swap.values['amount1Out'] / COIN:.2f} silver",
                "warning",
                note=_describe_unsandwiched(swap, synced),
            )
            for index, swap in enumerate(careless[-3:])
        ),
        NamedValue("undone", "reverted", format_count(len(reader.list_failures("router"))), "muted"),
    )
    chart = Chart("Gold in silver", (build_series("price", price),), is_area=False)
    drawing = _draw(reader, careless[-1], swaps, synced) if careless else ()
    return build_attack_story(reader, HEADLINES, fields, (chart,), drawing)


def _describe_unsandwiched(swap: EmittedEvent, synced: list[EmittedEvent]) -> str:
    """Return the silver that a swap of gold would have yielded alone in its block."""
    before = [sync.values for sync in synced if sync.time_us < swap.time_us][-1]
    return f"alone {compute_amount_out(swap.values['amount0In'], before['reserve0'], before['reserve1']) / COIN:.2f}"


def _draw(
    reader: ContractReader, victim: EmittedEvent, swaps: list[EmittedEvent], synced: list[EmittedEvent]
) -> list[str]:
    """List the swaps of the victim's block in execution order."""
    lines = [f"block #{victim.interaction.block.height}, in this order:"]
    for swap in (swap for swap in swaps if swap.interaction.block is victim.interaction.block):
        given, taken = (0, 1) if swap.values["amount0In"] else (1, 0)
        amounts = swap.values[f"amount{given}In"] / COIN, swap.values[f"amount{taken}Out"] / COIN
        note = f"  {_describe_unsandwiched(swap, synced)}" if swap is victim else ""
        who = reader.name(swap.interaction.signed.sender)
        lines.append(
            f"  {who:10} {amounts[0]:8.2f} {people.TOKENS[given]:6} → {amounts[1]:8.2f} {people.TOKENS[taken]:6}{note}"
        )
    return lines
