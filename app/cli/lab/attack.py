"""``chainroom lab attack``: measure attacks on proof of work and compare them with theory."""

from bisect import bisect
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from runpy import run_path
from typing import Any

import click

from app.base.chart_export import DataPoint, DataSeries, build_csv, build_svg
from app.base.formatting import format_clock, format_count
from app.base.storage.atomic import write_new
from app.cli.base import TargetFile, json_option, print_result, print_text, seed_option, show_progress
from app.cli.lab import lab
from app.cli.lab.selfish_mining import BuildStrategy, SelfishMiningResult, SelfishMiningSetup, compute_selfish_mining
from app.cli.scenario_options import scenario_options
from chain.errors import InvalidInput
from chain.lab import experiments, uncle_race
from chain.lab.attack_races import check_selfish_mining
from chain.lab.experiments import Point, is_within, measure_double_spend
from chain.lab.mining_strategies import STRATEGIES, build_strategy
from chain.theory.double_spend import compute_double_spend
from chain.units import MINUTE, TimeUs, parse_span
from chain.wording import format_value, join_choices

SHARE = "attacker's share of the hash rate"
POINTS = 50
"""Points per theoretical curve."""
STEPS = 20
"""Progress checks per attack."""
STRATEGY = f"Also measure {', '.join(STRATEGIES)}, or a strategy of your own in a Python file."
UNCLES = "Reward stale blocks as Ethereum did, with the difficulty rule of Homestead or of Byzantium."
GAMMA = "Share of honest miners that build on the attacker's block when two compete [default: 0.5]"


@lab.group("attack")
def attack() -> None:
    """Measure attacks on proof of work, and compare them with theory."""


def attack_options(function: Callable[..., None]) -> Callable[..., None]:
    """Add ``--full``, ``--seed``, ``--svg``, ``--csv`` and ``--json`` to a command."""
    function = json_option(function)
    for name, words in (("csv", "table"), ("svg", "picture")):
        kind = TargetFile()
        text = f"New file for a {words} of theory and measurements."
        function = click.option(f"--{name}", name, type=kind, metavar="FILE", help=text)(function)
    help_text = "Simulate the full network with blocks and payments (slower)."
    return click.option("--full", is_flag=True, help=help_text)(seed_option(function))


def get_shares(asked: float) -> list[float]:
    """Return the other attacker shares to measure for a plot."""
    return [step / 20 for step in range(2, 10) if step / 20 != asked]


def write_plots(
    output: dict[str, Any],
    title: str,
    y: str,
    expect: Callable[[float], float],
    points: Sequence[Point],
    more: Sequence[DataSeries] = (),
) -> None:
    """Write the theoretical curve and the measurements to the requested files."""
    curve = tuple(DataPoint(step / 100, expect(step / 100)) for step in range(POINTS))
    measured = tuple(DataPoint(point.x, point.measured, *point.interval) for point in points)
    series = [DataSeries("theory", curve, has_dots=False), DataSeries("measured", measured, has_line=False), *more]
    for name, text in (("svg", build_svg(title, SHARE, y, series)), ("csv", build_csv(SHARE, series))):
        if output[name] is not None:
            write_new(output[name], text.encode())


def print_point(found: dict[str, Any], point: Point, happened: str, as_json: bool, *notes: str) -> None:
    """Print a result as JSON, or as text with a verdict and the convention."""
    verdict = "within" if is_within(point) else "outside"
    text = f"{happened}; theory says {100 * point.expected:.3g} %, {verdict} the 95 % band"
    print_result(as_json, found, text, f"Convention: {found['convention']}.", *notes)


@attack.command(
    "double-spend",
    short_help="Reverse a payment with a longer branch.",
    epilog="Example: chainroom lab attack double-spend --q 0.3 --confirmations 6 --attempts 20000",
)
@click.option("--q", "share", type=float, default=0.3, show_default=True, help="Attacker's share of the hash rate.")
@click.option(
    "--confirmations", type=int, default=6, show_default=True, help="Confirmations that the merchant waits for."
)
@click.option("--attempts", type=int, help="Number of attempts [default: 20000, or 400 with --full]")
@attack_options
def measure_double_spending(
    share: float, confirmations: int, attempts: int | None, full: bool, seed: int | None, **output: Any
) -> None:
    """Pay a merchant, mine a secret branch without the payment, and publish it once it is long enough."""
    from chain.lab import attack_simulations

    seed = 1 if seed is None else seed
    lead = 1 if full else 0
    if attempts is None:
        attempts = 400 if full else 20_000
    measure = attack_simulations.measure_double_spend if full else measure_double_spend
    with show_progress("attacking", attempts) as advance:
        point = measure(seed, attempts, share, confirmations, advance)
    if output["svg"] or output["csv"]:
        others = () if full else get_shares(share)
        measure_other = partial(measure_double_spend, confirmations=confirmations, on_progress=lambda _: None)
        points = [point, *(measure_other(seed, attempts, other) for other in others)]
        title = f"Double spend after {confirmations} confirmations, {format_count(attempts)} attempts per point"
        write_plots(
            output, title, y="success", expect=lambda q: compute_double_spend(q, confirmations, lead), points=points
        )
    hits = round(point.measured * attempts)
    happened = f"{format_count(hits)} of {format_count(attempts)} attempts succeeded, {100 * point.measured:.3g} %"
    convention = experiments.LONGER if full else experiments.TIE
    found = {"attempts": attempts, **point.as_dict(), "convention": convention, "seed": seed}
    print_point(found, point, happened, output["as_json"])


def find_strategy(name: str) -> BuildStrategy:
    """Return how to build a strategy for a share and gamma, with what it should earn, if known. Raises InvalidInput."""
    if name in STRATEGIES:
        return partial(build_strategy, name)
    allowed = "a Python file with a function choose(own, public, is_new)"
    try:
        run_path(name)["choose"](1, 0, False)
    except KeyError, FileNotFoundError:
        raise InvalidInput("--strategy", name, f"{', '.join(STRATEGIES)}, or {allowed}", is_key=True) from None
    except MemoryError, OSError:  # not a mistake in the file
        raise
    except Exception as error:
        raise InvalidInput("--strategy", name, f"{allowed} ({type(error).__name__}: {error})", is_key=True) from None
    return lambda *_: (run_path(name)["choose"], None)


def compute_least_share(expect: Callable[[float], float]) -> float:
    """Return the share of the hash rate from which an attack pays off, given what is earned with a share."""
    return (bisect(range(50_000), False, key=lambda step: expect(step / 10**5) > step / 10**5) - 1) / 10**5


@attack.command(
    "selfish-mining",
    short_help="Withhold blocks to earn more than a fair share.",
    epilog="Example: chainroom lab attack selfish-mining --share 0.35 --gamma 0.5 --blocks 500000",
)
@click.option("--share", type=float, default=0.35, show_default=True, help="Attacker's share of the hash rate.")
@click.option("--gamma", type=float, help=GAMMA)
@click.option("--blocks", type=int, help="Blocks by all miners [default: 500000; --uncles: 100000; --full: 5000]")
@click.option("--strategy", metavar="NAME|FILE", help=STRATEGY)
@click.option("--uncles", type=click.Choice(["homestead", "byzantium"]), help=UNCLES)
@attack_options
def measure_selfishness(
    share: float,
    gamma: float | None,
    blocks: int | None,
    strategy: str | None,
    uncles: str | None,
    full: bool,
    seed: int | None,
    **output: Any,
) -> None:
    """Withhold blocks, and publish them when the honest miners have nearly caught up."""
    build = find_strategy(strategy) if strategy else None
    if full and (gamma is not None or uncles):
        raise click.UsageError("With --full, omit --gamma, which the network determines, and --uncles")
    setup = SelfishMiningSetup(
        share=share,
        gamma=0.5 if gamma is None else gamma,
        blocks=_get_default_blocks(full, uncles) if blocks is None else blocks,
        uncles=uncles,
        is_full=full,
        seed=1 if seed is None else seed,
    )
    check_selfish_mining(setup.blocks, share, setup.gamma)
    has_plots = bool(output["svg"] or output["csv"])
    others = get_shares(share) if has_plots and not full else []
    with show_progress("mining", setup.blocks) as advance:
        result = compute_selfish_mining(setup, others, build, on_progress=advance)
    if has_plots:
        _write_selfish_plots(output, setup, result, strategy)
    _print_selfish_mining(setup, result, strategy, as_json=output["as_json"])


def _get_default_blocks(is_full: bool, uncles: str | None) -> int:
    if is_full:
        return 5_000
    return 100_000 if uncles else 500_000


def _write_selfish_plots(
    output: dict[str, Any], setup: SelfishMiningSetup, result: SelfishMiningResult, strategy: str | None
) -> None:
    title = f"Selfish mining with gamma = {result.gamma:.3g}, {format_count(setup.blocks)} blocks per point"
    diagonal = (DataPoint(0, 0), DataPoint(POINTS / 100, POINTS / 100))
    more = [DataSeries("honest mining", diagonal, has_dots=False)]
    if strategy:
        marks = tuple(DataPoint(point.x, point.measured, *point.interval) for point in result.strategy_points)
        more.append(DataSeries(Path(strategy).stem, marks, has_line=False))
    y = "rewards per block" if setup.uncles else "share of the rewards"
    write_plots(output, title, y=y, expect=result.expect, points=result.points, more=more)


def _print_selfish_mining(
    setup: SelfishMiningSetup, result: SelfishMiningResult, strategy: str | None, *, as_json: bool
) -> None:
    point = result.points[0]
    convention = uncle_race.REWARDS if setup.uncles else experiments.REWARDS
    found = {
        "blocks": setup.blocks,
        "gamma": result.gamma,
        **point.as_dict(),
        "convention": convention,
        "seed": setup.seed,
    }
    threshold = compute_least_share(result.expect)
    notes = [f"With gamma = {result.gamma:.3g}, it pays off above {100 * threshold:.3g} % of the hash rate."]
    if result.growth is not None:
        found["growth"] = result.growth.as_dict()
        notes.append(f"{100 * result.growth.measured:.3g} % of all blocks stay in the chain.")
    if strategy:
        earned = result.strategy_points[0]
        low, high = earned.interval
        found["strategy"] = {"file": strategy, "measured": earned.measured, "interval": [low, high]}
        text = f"With {strategy}, it earned {100 * earned.measured:.3g} % ({100 * low:.3g} to {100 * high:.3g} %)"
        if result.strategy_expected is not None:
            found["strategy"]["expected"] = result.strategy_expected
            text += f"; theory says {100 * result.strategy_expected:.3g} %"
        notes.insert(0, f"{text}.")
    unit = "of a subsidy per block" if setup.uncles else "of the rewards"
    happened = f"{100 * setup.share:.3g} % of the hash rate earned {100 * point.measured:.3g} % {unit}"
    print_point(found, point, happened, as_json, *notes)


@attack.command(
    "who-paid",
    short_help="Trace payments to the nodes that sent them.",
    epilog="Example: chainroom lab attack who-paid --spies 0.2 --dandelion",
)
@click.option(
    "--spies", type=click.FloatRange(0, 1), default=0.1, show_default=True, help="Share of nodes that are spies."
)
@click.option("--dandelion", is_flag=True, help="Hide the origin of payments with Dandelion++.")
@click.option("--payments", type=click.IntRange(1), default=5_000, show_default=True, help="Number of payments.")
@seed_option
@json_option
def trace_payments(spies: float, dandelion: bool, payments: int, seed: int | None, as_json: bool) -> None:
    """Trace payments with spy nodes, which assume that the first node to relay a payment is its sender."""
    from chain.lab.deanonymization import measure_who_paid

    with show_progress("paying", payments) as advance:
        point = measure_who_paid(1 if seed is None else seed, payments, spies, dandelion, advance)
    happened = f"the spies found the sender of {100 * point.measured:.3g} % of the payments"
    found = {"payments": payments, **point.as_dict(), "convention": "200 nodes, eight neighbours each, equal delays"}
    print_point(found, point, happened, as_json)


@attack.command(
    "run",
    short_help="Run any attack, with or without its defence.",
    epilog="Examples: chainroom lab attack run    chainroom lab attack run double-spend --defended",
)
@click.argument("name", required=False)
@click.option("--scenario", default="classroom", show_default=True, help="Network to attack.")
@click.option("--defended", is_flag=True, help="Enable the defence.")
@click.option(
    "--until", metavar="SPAN", default="30m", show_default=True, help="Virtual time at which the attack is judged."
)
@seed_option
@scenario_options
@json_option
def run_attack(
    name: str | None,
    scenario: str,
    defended: bool,
    until: str,
    seed: int | None,
    settings: tuple[str, ...],
    as_json: bool,
) -> None:
    """Start the attack NAME after one minute and print its progress. Without NAME, list all attacks."""
    from app.cli.sources import read_scenario
    from app.run.attacks import NETWORK_ATTACKS, describe_attack, list_attacks
    from chain.scenario import build

    if name is None:
        listed = list_attacks()
        rows = [(attack.name, f"chainroom play {attack.scenario}", attack.summary) for attack in listed]
        fields = [{"name": attack.name, "scenario": attack.scenario, "summary": attack.summary} for attack in listed]
        print_result(as_json, fields, [("ATTACK", "TO WATCH IT", "WHAT HAPPENS"), *rows])
        return
    attacks = {attack.name: attack for attack in NETWORK_ATTACKS}
    if name not in attacks:
        sentence = (
            f"There is no network attack '{format_value(name)}'. Choose {join_choices([*attacks])}. "
            "Attacks on contracts have their own scenarios."
        )
        allowed = f"one of {', '.join(attacks)}; attacks on contracts have scenarios"
        raise InvalidInput("attack", name, allowed, sentence=sentence)
    attack = attacks[name]
    simulation = build(read_scenario(scenario, settings), seed)
    simulation.run_until(TimeUs(MINUTE))
    refusal = attack.refuse(simulation)
    if refusal:
        sentence = f"This scenario can't be used: {refusal}"
        raise InvalidInput("scenario", scenario, f"another one ({refusal})", sentence=sentence)
    if defended and not as_json and attack.build(simulation.world, True) == attack.build(simulation.world, False):
        print_text("There is no defence to add in this scenario, so the attack runs without one.")
    elif defended and not as_json:
        print_text(f"Defence: {attack.describe_defence(simulation.world)}.")
    attack.start(simulation, simulation, defended)
    end_us = parse_span(until)
    words = ""
    for step in range(1, STEPS + 1):
        simulation.run_until(TimeUs(max(simulation.now_us, end_us * step // STEPS)))
        status = describe_attack(simulation.world, simulation.now_us)
        before = words
        words = status.text.rstrip(".")
        if words != before and not as_json:
            print_text(f"{format_clock(simulation.now_us)}  {words}.")
    found = {"attack": name, "defended": defended, "succeeded": status.has_succeeded, "words": words}
    print_result(as_json, found, f"The attack has {'succeeded' if found['succeeded'] else 'failed'}.")
