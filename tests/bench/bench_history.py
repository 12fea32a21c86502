"""The cost of a miner's history after one hour and after ten, in processor time.

::

    python tests/bench/bench_history.py

Ten hours should cost at most about ten times as much as one. It only prints figures, and pytest does not collect it.
"""

import gc
import sys
import time
from collections.abc import Callable

from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.run.payments.income import Income
from app.run.saves.starting import read_shipped_scenario
from app.views.explorer.address import build_address_page
from app.views.wallet.balances import compute_account
from app.views.wallet.payment_history import build_csv, build_income_entry
from chain.scenario import apply_settings, build
from chain.simulation.simulation import Simulation
from chain.units import NodeId

SETTINGS = ["network.nodes=4", "network.shares=even", "consensus.interval=10s", "traffic.rate_per_s=0.05"]
TRIES = 5


def measure_ms(work: Callable[[], object]) -> float:
    """Return the processor time of one call."""
    gc.collect()
    start_s = time.process_time()
    work()
    return 1000 * (time.process_time() - start_s)


def measure_history(run: Simulation) -> dict[str, float]:
    """Return the milliseconds of each use of the history, in a run that nobody has looked at yet."""
    world = run.world
    miner = world.setup.proposers[0]

    def show() -> None:
        for row in compute_account(world, NodeId(0), run.now_us, miner).list_history():
            if isinstance(row, Income):
                build_income_entry(row, world.setup.ledger, is_narrow=False, is_cramped=False)

    def export() -> None:
        history = compute_account(world, NodeId(0), run.now_us, miner, sys.maxsize).list_history()
        build_csv(history, Holders(world), lambda _: "")

    return {
        "index of the run": measure_ms(lambda: get_index(world)),
        "wallet, first frame": measure_ms(show),
        "wallet, next frame": measure_ms(show),
        "address page": measure_ms(lambda: build_address_page(run, Holders(world), miner, run.now_us)),
        "export": measure_ms(export),
    }


def main() -> None:
    """Print the best of several tries."""
    run = build(apply_settings(read_shipped_scenario("sandbox"), SETTINGS), 1)
    results = []
    for span in ("1h", "10h"):
        run.run_until(span)
        tries = [measure_history(run.copy()) for _ in range(TRIES)]
        results.append({name: min(times_ms[name] for times_ms in tries) for name in tries[0]})
        mined = get_index(run.world).get_proposed(run.world.setup.proposers[0], run.now_us)
        print(f"{span}: the miner has {len(mined)} of {len(run.world.tree)} blocks")
    short, long = results
    for name in short:
        print(f"{name:20} {short[name]:8.2f} ms {long[name]:8.2f} ms   × {long[name] / short[name]:.1f}")


if __name__ == "__main__":
    main()
