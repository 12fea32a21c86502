"""The base fee as a chart, once full blocks have driven it up."""

from itertools import islice
from typing import Final

from app.base.ticks import get_ticks
from app.figures.chart import Axis, ChartFigure, Point, Sample, Tick
from app.run.blocks.heads import get_canonical
from chain.simulation.world import World
from chain.units import TimeUs

HIGH: Final = 2
"""The multiple of the first base fee from which it is shown."""
MIN_BLOCKS: Final = 50
MAX_BLOCKS: Final = 100
MAX_TICKS: Final = 4


def find_fee_chart(world: World, at_us: TimeUs) -> ChartFigure | None:
    """Return the base fee after each recent block, as a multiple of the first one; None if it isn't high."""
    head = get_canonical(world, at_us)
    first_fee = world.ledger.next_base_fee(world.tree.records[0].hash)
    if not first_fee or world.ledger.next_base_fee(head.hash) < HIGH * first_fee:
        return None
    blocks = [*islice(world.tree.iter_branch(head), MAX_BLOCKS + 1)][::-1]
    multiples = [world.ledger.next_base_fee(record.hash) / first_fee for record in blocks]
    low = blocks[0].height
    span = max(MIN_BLOCKS, head.height - low)
    top = max(multiples)
    curve = tuple(Sample(index / span, multiple / top, is_in_zone=False) for index, multiple in enumerate(multiples))
    heights = (Tick((height - low) / span, f"{height:.0f}") for height in get_ticks(low, low + span, 2 * MAX_TICKS))
    levels = (Tick(level / top, f"{level:g}×") for level in get_ticks(0, top, MAX_TICKS))
    reading = f"{multiples[-1]:.1f}×"
    return ChartFigure(
        sentence=f"The base fee is {multiples[-1]:.1f} times what it was at the start.",
        x_axis=Axis("Blocks", tuple(heights)),
        y_axis=Axis("Base fee, relative to the start", tuple(levels)),
        curve=curve,
        point=Point("fee", str(head.height), "yours", x=curve[-1].x, y=curve[-1].y, reading=reading),
        has_stops=False,
    )
