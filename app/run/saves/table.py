"""A saved run as a table."""

from app.base.storage.saves import SaveDocument
from app.run.csv_export import BLOCK_COLUMNS, build_csv, iter_blocks
from app.run.snapshots.run_cache import skip_ahead
from chain.replay import Replay
from chain.snapshot import Report, ignore_progress

SLICE_EVENTS = 2_000


def build_table(document: SaveDocument, report: Report = ignore_progress) -> str:
    """Return the blocks and transactions of a run as CSV. Raises InvalidReplay, ReplayDiverged."""
    replay = Replay(document)
    skip_ahead(replay)
    while not replay.is_finished:
        report(replay.simulation.now_us / max(1, replay.document.end_us))
        replay.advance(SLICE_EVENTS)
    return build_csv(BLOCK_COLUMNS, iter_blocks(replay.simulation.world))
