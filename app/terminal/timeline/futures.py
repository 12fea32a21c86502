"""Experiments that run many networks on all cores: a hundred futures of the run, and several block sizes."""

import json
from collections.abc import Iterable, Iterator
from itertools import product
from typing import Any, Final, TypeVar

from app.base.background import run_beside
from app.base.entities import Entity
from app.base.formatting import format_clock, format_span, plural
from app.base.models import Bar, ExperimentResult
from app.run.protocols.presentation import get_presentation
from app.run.session import Session
from app.terminal.shell.dialogs import TextDialog
from app.terminal.shell.program import Program
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.explorer.safety import SafetyChart
from app.views.explorer.transaction_safety import get_samples, list_steps
from app.views.lab.cluster import WorkInterrupted
from app.views.lab.experiments import FUTURES, SIZE_KEY, SIZES, SPIES, summarize_futures, summarize_sizes
from app.views.lab.workers import work_on
from chain.errors import InvalidScenario
from chain.lab.deanonymization import measure_who_paid
from chain.lab.futures import QUESTIONS, Future, find_payment, open_run, run_future, run_sample, summarize
from chain.lab.sweep import build_trials, run_trial
from chain.replay import record
from chain.scenario import Scenario
from chain.units import DAY, SECOND, TimeUs

R = TypeVar("R")
COUNT: Final = 100
BLOCKS: Final = 30
"""Duration of each future, in average block intervals of this run."""
SAMPLED: Final = (1, 3, 6)
"""Numbers of confirmations from which a payment's futures are simulated."""
BAR: Final = 24


async def sample_futures(app: Program) -> None:
    """Continue the run a hundred times from the moment on screen, on all cores, while the run itself continues.

    On a payment's page, start from several stages of its confirmation.
    """
    session = app.run_shown
    page = app.screen
    session.settle()
    document = json.dumps(record(session.simulation)).encode()
    at_us = session.cursor_us
    span_us = BLOCKS * at_us // max(1, session.simulation.world.get_canonical(at_us).height)
    if isinstance(page, EntityPage) and (payment := page.focus_safety()) is not None:
        steps = list_steps(session.simulation.world, payment, at_us)
        if moments := [TimeUs(step.time_us) for step in steps if step.reached in SAMPLED]:
            app.show_notice(f"Running {COUNT} futures from each of {plural(len(moments), 'moment')}.")
            tasks = (
                Future(document=document, at_us=moment, until_us=TimeUs(moment + span_us), number=n, payment=payment.id)
                for moment in moments
                for n in range(COUNT)
            )
            samples = get_samples(session.simulation.world)[payment.id] = {}
            await _sample_payment(samples, page.query_one(SafetyChart), tasks)
            return
    until_us = TimeUs(at_us + span_us)
    app.show_notice(f"Simulating {COUNT} futures up to {format_clock(until_us)[:-4]}.")
    results = work_on([Future(document, at_us, until_us, number) for number in range(COUNT)], run_future)
    found = []
    session.results[FUTURES] = ExperimentResult(f"Simulating {COUNT} futures. None has ended yet.")
    app.show()
    while (facts := await _wait_for_next(results, session, FUTURES)) is not None:
        found.append(facts)
        session.results[FUTURES] = ExperimentResult(f"Simulated {len(found)} of {COUNT} futures.")
    simulation = await run_beside(open_run(document, at_us))
    summary = summarize(simulation, found, until_us)
    session.results[FUTURES] = summarize_futures(summary)
    answer = f"{summary['answer'].capitalize()}."
    fan = draw_fan(summary)
    if session is not app.run_shown or page is not app.screen:  # a dialog would take what is typed there
        app.show_notice(f"{answer} The Lab has the picture of that run.")
        return
    asked = app.explain_entity(Entity("transaction", latest)) if (latest := find_payment(simulation)) else None
    lead = f"{answer} The payment is the latest one made by hand: {asked.title}." if asked else answer
    app.push_screen(TextDialog("A hundred futures", lead, fan, file_name="futures.txt"))


async def _wait_for_next(results: Iterator[R], session: Session, experiment: str) -> R | None:
    """Return the next result; None after the last. An interruption replaces the progress that the Lab shows."""
    try:
        return await run_beside(next, results, None)
    except WorkInterrupted as error:
        session.results[experiment] = ExperimentResult(f"{error} Start the experiment again.")
        raise


async def _sample_payment(samples: dict[int, tuple[int, int]], chart: SafetyChart, tasks: Iterable[Future]) -> None:
    """Update the payment's chart with the number of futures that reverse it."""
    results = work_on(tasks, run_sample)
    while (result := await run_beside(next, results, None)) is not None:
        time_us, is_lost = result
        lost, count = samples.get(time_us, (0, 0))
        samples[time_us] = lost + is_lost, count + 1
        chart.renew()


def draw_fan(summary: dict[str, Any]) -> str:
    """Return a text diagram of two outcomes, with lengths in proportion to their probability."""
    asked, hits = next(iter(summary["facts"].items()))
    start = f"{format_clock(round(summary['at_seconds'] * 10**6))[:-4]} ●━"
    ways = (("┳", hits, QUESTIONS[asked]), ("┗", summary["count"] - hits, "it does not happen"))
    lines = [f"{fork}{'━' * (BAR * count // summary['count'])} {count}  {words}" for fork, count, words in ways]
    return f"{start}{lines[0]}\n{' ' * len(start)}{lines[1]}"


SIZES_BYTES: Final = (1_000_000, 4_000_000, 16_000_000, 64_000_000)
SIZE_BLOCKS: Final = 150
"""Duration of each run, in average block intervals of this one."""


async def enlarge_blocks(app: Program) -> None:
    """Run the scenario once per size and store the results. Raises InvalidScenario."""
    session = app.run_shown
    world = session.simulation.world
    scenario = session.simulation.scenario
    if not isinstance(scenario, Scenario):
        raise InvalidScenario("run", "this one", "a run created from a scenario")
    interval_us = world.now_us // world.get_canonical().height if world.get_canonical().height else 10 * SECOND
    until_us = TimeUs(min(DAY, SIZE_BLOCKS * interval_us))
    trials = build_trials(scenario, {SIZE_KEY: [str(size) for size in SIZES_BYTES]}, 1, until_us)
    app.show_notice(f"Running {plural(len(trials), 'network')} for {format_span(until_us)} of virtual time each.")
    network = f"{get_presentation(world).title} with {world.node_count} nodes"
    results = work_on(trials, run_trial)
    rows = []
    session.results[SIZES] = ExperimentResult(f"Running {plural(len(trials), 'network')}. None has ended yet.")
    app.show()
    while (row := await _wait_for_next(results, session, SIZES)) is not None:
        rows.append(row)
        session.results[SIZES] = summarize_sizes(rows, network)
        app.show()


PAYMENTS: Final = 1_000  # per bar


async def trace_payers(app: Program) -> None:
    """Measure how many senders of payments spies find, with and without Dandelion++, and store the results."""
    session = app.run_shown
    bars = list[Bar]()
    app.show_notice(f"Tracing {PAYMENTS} payments for each bar.")
    for share, is_hidden in product((0.05, 0.1, 0.2), (False, True)):
        given = session.simulation.seed, PAYMENTS, share, is_hidden
        found = 100 * (await run_beside(measure_who_paid, *given, lambda _: None)).measured
        bars.append(Bar("Dandelion" if is_hidden else f"{100 * share:.0f} % spies", (found,), f"{found:.0f} %"))
        session.results[SPIES] = ExperimentResult(
            "Dandelion++ sends payments on a detour, so spies find fewer payers.", tuple(bars)
        )
        app.show()
