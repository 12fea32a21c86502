"""The processor time of drawing Wallet in a run in which the user has deployed 200 contracts.

Usage: python tests/bench/bench_wallet.py [CHECKOUT]

It measures a frame in which nothing has changed, one after an arrow key, and one after a new block. With the folder of
another version, it measures that version instead. It only prints figures; pytest does not collect it.
"""

import asyncio
import os
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(0, sys.argv[1] if len(sys.argv) > 1 else str(Path(__file__).parents[2]))

from app.run.contracts.calls import build_create
from chain.contracts.library import load_artifact
from chain.simulation.commands import MineBlock
from chain.units import SECOND
from tests.helpers.wallet_player import Player, play_with_coins

CONTRACTS = 200
FRAMES = 20


def mine(player: Player) -> None:
    player.session.simulation.submit(MineBlock(0))  # the application would draw at once
    player.session.simulation.run_until(player.session.now_us + 3 * SECOND)
    player.session.go_live()


def deploy_all(player: Player) -> None:
    payments = player.app.payments
    for number in range(1, CONTRACTS + 1):
        action = build_create(load_artifact("token"), (f"Token {number}", f"T{number}", 2, 1000))
        payments.submit(payments.sign(payments.prepare(player.app.account, action, gas_limit=700_000)))
        mine(player)
        mine(player)  # an empty block keeps the base fee down


def measure_ms(player: Player, change: Callable[[], object]) -> float:
    """Return the median time of a frame after a change."""
    times_s = []
    for _ in range(FRAMES):
        change()
        started_s = time.process_time()
        player.wallet.show(player.session)
        player.wallet.history.redraw()
        screen = player.text
        times_s.append(time.process_time() - started_s)
    assert "create" in screen, f"the history is not on the screen:\n{screen}"
    return 1000 * statistics.median(times_s)


async def main(home: Path) -> None:
    async with play_with_coins(home, (120, 36)) as player:
        deploy_all(player)
        await player.advance(1)
        state = player.app.world.ledger.state(player.app.world.view(0).get_head().hash)
        print(f"{len([*state.iterate_contracts()])} contracts")
        history = player.wallet.history

        def move() -> None:
            history.cursor += 1

        for name, change in {"unchanged": lambda: None, "arrow key": move, "new block": lambda: mine(player)}.items():
            print(f"{name:<10} {measure_ms(player, change):6.1f} ms")


if __name__ == "__main__":
    with TemporaryDirectory() as folder:
        os.environ["CHAINROOM_HOME"] = folder
        asyncio.run(main(Path(folder)))
