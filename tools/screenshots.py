"""Take the documentation's screenshots, docs/screenshots/*.svg, reproducibly.

::

    python tools/screenshots.py [name ...]

Each entry of ``SHOTS`` has a scenario, a seed, a size, a theme and keys to press. The clock is stopped, the home folder
is new, and the moment depends on events in the run (``in_flight``: a block has reached half of the nodes), so the
screenshots change only if the program or its rules do.
"""

import argparse
import asyncio
import math
import os
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final, NamedTuple

FOLDER: Final = Path(__file__).resolve().parents[1] / "docs" / "screenshots"


class Shot(NamedTuple):
    """A screenshot."""

    name: str
    size: tuple[int, int] = (120, 36)
    theme: str = "chainroom-dark"
    scenario: str = "classroom"
    seed: int = 7
    after_s: int = 150
    """Earliest virtual time of the screenshot."""
    moment: str = "in_flight"
    """``in_flight``, ``fork``, or ``quiet`` for exactly ``after_s``."""
    keys: tuple[str, ...] = ()
    """Keys to press first."""
    has_wallet: bool = False
    """Whether to create a wallet, with a well-known phrase and coins from the faucet."""
    settings: tuple[str, ...] = ()
    """In the format of ``--set``."""


def build_consensus_shots() -> tuple[Shot, ...]:
    """Return a screenshot of each protocol's page, and one of the form for a new run."""
    protocols = (
        ("proof-of-work", "classroom", 700),
        ("ghost", "classroom", 700),
        ("proof-of-stake", "classroom-pos", 302),
        ("delegated-proof-of-stake", "classroom", 402),
        ("proof-of-authority", "classroom", 402),
        ("tendermint", "classroom", 305),
        ("snowman", "classroom", 303),
        ("raft", "classroom", 301),
    )
    shots = [
        Shot(
            f"consensus-{name}",
            scenario=scenario,
            after_s=after_s,
            moment="quiet",
            keys=("c",),
            settings=(f"consensus.protocol={name}",),
        )
        for name, scenario, after_s in protocols
    ]
    narrow = Shot(
        "consensus-80x24",
        size=(80, 24),
        after_s=305,
        moment="quiet",
        keys=("c",),
        settings=("consensus.protocol=tendermint",),
    )
    return (*shots, narrow, Shot("new-run", moment="quiet", keys=("N",)))


SHOTS: Final = (
    Shot("network"),
    Shot("network-light", theme="chainroom-light", scenario="two-continents", seed=3, moment="fork"),
    Shot("network-80x24", size=(80, 24)),
    Shot("network-projector", theme="projector", scenario="two-continents", seed=3, keys=("M", *"presenter", "enter")),
    Shot("network-fork", theme="aurora", scenario="two-continents", seed=3, moment="fork"),
    Shot("network-bitcoin", size=(150, 44), scenario="bitcoin-2019", after_s=3000),
    Shot("node", keys=("right_square_bracket", "right_square_bracket", "enter")),
    Shot("chain", scenario="two-continents", seed=3, keys=("2",)),
    Shot("mempool", keys=("4",)),
    Shot("wallet", moment="quiet", keys=("3",), has_wallet=True),
    Shot("why", keys=("question_mark",)),
    Shot(
        "access",
        scenario="classroom-hybrid",
        after_s=400,
        moment="quiet",
        keys=("M", *"permissions", "enter", "down", "down", "right"),
    ),
    Shot(
        "tamper",
        moment="quiet",
        keys=("2", "left", "left", "left", "left", "t", "enter", "9", "enter", "r"),
    ),
    Shot("playground", moment="quiet", keys=("p",)),
    Shot("contracts", scenario="exchange-pool", after_s=3600, moment="quiet", keys=("5",)),
    Shot("contracts-80x24", size=(80, 24), scenario="supply-chain", after_s=3600, moment="quiet", keys=("5",)),
    Shot("debugger", scenario="attack-reentrancy", after_s=3600, moment="quiet", keys=("a", "enter")),
    Shot("lab", moment="quiet", keys=("6",)),
    Shot("analytics", scenario="attack-censorship", after_s=420, moment="quiet", keys=("7",)),
    *build_consensus_shots(),
)
"""All screenshots."""


def is_in_flight(_world: Any, record: Any) -> int | None:
    """Return the time at which half of the nodes have a block."""
    times = sorted(record.arrival_us.tolist())
    middle = times[len(times) // 2 - 1]
    after = times[len(times) // 2]
    return (middle + after) // 2 if after < 1 << 60 else None


def is_fork(world: Any, record: Any) -> int | None:
    """Return the time at which half of the nodes have a block that competes with the previous one."""
    rival = world.tree.records[record.index - 1]
    return is_in_flight(world, record) if rival.height == record.height else None


MOMENTS: Final[dict[str, Callable[[Any, Any], int | None]]] = {"in_flight": is_in_flight, "fork": is_fork}


def read_scenario(shot: Shot) -> Any:
    """Return a screenshot's scenario with its settings."""
    from app.run.starting import read_shipped_scenario
    from chain.scenario import apply_settings

    return apply_settings(read_shipped_scenario(shot.scenario), shot.settings)


def find_moment(shot: Shot) -> int:
    """Run the scenario once to find the time of the screenshot."""
    from app.run.starting import build_session
    from chain.units import SECOND, TimeUs

    if shot.moment == "quiet":
        return shot.after_s * SECOND
    simulation = build_session(read_scenario(shot), shot.seed, None).simulation
    for minute in range(1, 60):
        simulation.run_until(TimeUs((shot.after_s + 60 * minute) * SECOND))
        for record in simulation.world.tree.records[2:]:
            moment = MOMENTS[shot.moment](simulation.world, record)
            if moment is not None and shot.after_s * SECOND <= record.published_us:
                return moment
    raise SystemExit(f"{shot.name}: no {shot.moment} within an hour of {shot.scenario}")


async def take(shot: Shot) -> str:
    """Return the screenshot as SVG."""
    from app.terminal.application import ChainroomApp
    from app.terminal.views.analytics.analytics import AnalyticsView
    from chain.units import TimeUs

    class StillApp(ChainroomApp):
        def start_clock(self) -> None:
            """Keep the clock stopped."""

    moment_us = find_moment(shot)
    app = StillApp(scenario=read_scenario(shot), seed=shot.seed)
    async with app.run_test(size=shot.size) as pilot:
        while app.life_cycle.is_starting:
            await asyncio.sleep(0.01)
        app.apply_theme(shot.theme, is_kept=False)
        assert app.session is not None
        if shot.has_wallet:
            fund_wallet(app, moment_us)
        app.session.simulation.run_until(TimeUs(moment_us))
        app.session.go_live()
        app.follow_run()
        app.show()
        for key in shot.keys:
            await pilot.press(key)
            app.show()
        for view in (view for view in app.screen.query(AnalyticsView) if view.display):
            view._readings.read(math.inf)  # how much it reads in a frame depends on the machine
        for _ in range(8):  # slow views update only every few frames
            app.show()
            await pilot.pause()
        return app.export_screenshot(title="chainroom")


def fund_wallet(app: Any, moment_us: int) -> None:
    """Create a wallet with a test phrase, and let the faucet pay it, most recently just before the screenshot."""
    from app.base.storage.encryption import CHEAPEST
    from app.base.storage.keystore import Keystore
    from app.base.storage.paths import get_wallet_file
    from chain.simulation.commands import RequestCoins
    from chain.units import COIN, SECOND, TimeUs
    from chain.wallet.secret import Secret

    keystore = Keystore(get_wallet_file(), cost=CHEAPEST)
    account = keystore.create(Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya")
    wallets = app.wallets
    wallets.reload()
    wallets.unlock(Secret("violet tractor 81"))
    wallets.add_account("Savings")
    wallets.chosen = 0
    wallets.address_book.add("Bakery", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
    simulation = app.session.simulation
    for before_us, amount in ((90 * SECOND, 100 * COIN), (60 * SECOND, 20 * COIN), (SECOND // 4, 25 * COIN)):
        simulation.run_until(TimeUs(moment_us - before_us))
        simulation.submit(RequestCoins(0, account.address, amount))


def main() -> None:
    """Run the command line."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("names", nargs="*", help="only these pictures")
    names = parser.parse_args().names
    unknown = set(names) - {shot.name for shot in SHOTS}
    if unknown:
        sys.exit(
            f"no picture is called {', '.join(sorted(unknown))}; there is {', '.join(shot.name for shot in SHOTS)}"
        )
    FOLDER.mkdir(parents=True, exist_ok=True)
    for shot in SHOTS:
        if not names or shot.name in names:
            with tempfile.TemporaryDirectory() as home:
                os.environ["CHAINROOM_HOME"] = home
                os.environ.pop("NO_COLOR", None)
                picture = asyncio.run(take(shot))
            (FOLDER / f"{shot.name}.svg").write_text(picture, encoding="utf-8")
            print(f"docs/screenshots/{shot.name}.svg")


if __name__ == "__main__":
    main()
