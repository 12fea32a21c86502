"""The Lab's experiments with the open run, and their latest results."""

import re
from collections import Counter
from collections.abc import Callable, Sequence
from itertools import islice
from statistics import fmean
from typing import Any, Final, NamedTuple

from app.base.commands import name_key
from app.base.formatting import format_bytes, format_clock_seconds, join_names, name_node, plural
from app.base.models import Bar, ComparedBar, ExperimentResult
from app.run.attacks import describe_attack, get_beginning
from app.run.attacks.base import AttackStatus, get_share
from app.run.commands.given_commands import iter_commands
from app.run.faults.byzantine import list_dishonest
from app.run.faults.healing import find_cure
from app.run.faults.liveness import is_halted
from app.run.faults.sides import list_sides
from app.run.session import Session
from app.views.lab.captions import join_sentences, name_fault
from app.views.lab.scoreboard import Score, describe_failed_runs, describe_noted_runs, has_failed, name_protocol
from chain.consensus.base import Finality
from chain.lab.fault_plan import begins_fault, ends_fault
from chain.lab.futures import PAYMENT_FACTS
from chain.simulation.commands import Command, CutLink, CutNode, DoubleSpend, Heal, HoldMessages
from chain.simulation.facts import compute_reward_shares, find_final_conflict, get_online_heads
from chain.simulation.world import World
from chain.units import NEVER, SECOND, TimeUs

MAX_BARS: Final = 8
RECENT_BLOCKS: Final = 100


class Experiment(NamedTuple):
    """An experiment with a run."""

    title: str
    key: str
    """Key that starts it on any screen."""
    page: str
    """Page or function that starts it; empty for the comparison, which is part of the Lab."""
    unit: str
    """Unit of the bars."""
    measure: Callable[[World, TimeUs], ExperimentResult | None] = lambda *_: None
    """Reads the latest result from the run, if it is recorded there."""
    why: str = ""
    """What it shows, for ``?``."""


def measure_attack(world: World, at_us: TimeUs) -> ExperimentResult | None:
    """Return the status of the latest attack, or how it was when it was ended, and a chart of its effect."""
    for moment_us in (at_us, *_list_attack_ends(world, at_us)):
        attack = describe_attack(world, moment_us)
        if not attack.text:
            continue
        if attack.censors:
            bars = _build_payment_bars(world, attack, moment_us)
            scope = f"The bars cover up to {RECENT_BLOCKS} of the latest blocks."
        else:
            bars = _build_reward_bars(world, attack.since_us, moment_us)
            scope = (
                f"The bars show {len(bars)} of {world.node_count} nodes." if 0 < len(bars) < world.node_count else ""
            )
        caption = join_sentences(
            _describe_conflict(world, attack.since_us, moment_us),
            _describe_halt(world, attack.since_us, moment_us),
            f"Measured in this run, where the attack began at {format_clock_seconds(attack.since_us)}.",
            scope,
        )
        return ExperimentResult(f"{attack.text}\n{caption}", bars, "payments per block" if attack.censors else "")
    return None


def _list_moments(since_us: int, until_us: int) -> list[TimeUs]:
    """Return evenly spaced moments of a period, one for each bar."""
    return [TimeUs(since_us + (until_us - since_us) * number // MAX_BARS) for number in range(1, MAX_BARS + 1)]


def _list_critical_moments(world: World, since_us: int, until_us: int) -> list[TimeUs]:
    """Return the moments at which to look for harm in a period. However brief it is, it shows before its fault ends."""
    ends_us = {fault.until_us for fault in world.faults}
    ends_us |= {time_us for time_us, command in iter_commands(world, since_us, until_us) if ends_fault(command)}
    moments = _list_moments(since_us, until_us)
    moments += [TimeUs(end_us - 1) for end_us in sorted(ends_us) if since_us < end_us <= until_us]
    return moments


def _describe_conflict(world: World, since_us: int, until_us: int) -> str:
    """Return whether honest nodes held conflicting blocks final in a period. Finality by depth allows that."""
    if world.consensus.rules.finality in (Finality.NONE, Finality.DEPTH):
        return ""
    for moment_us in sorted(_list_critical_moments(world, since_us, until_us), reverse=True):
        honest = sorted({*range(world.node_count)} - {*list_dishonest(world, moment_us)})
        if conflict := find_final_conflict(world, moment_us, honest):
            verb = "conflict" if moment_us == until_us else "conflicted"
            return f"Final blocks {verb} from height {conflict.height}."
    return ""


def _describe_halt(world: World, since_us: int, until_us: int) -> str:
    """Return whether the open run stood still in a period."""
    moments = _list_critical_moments(world, since_us, until_us)
    if any(is_halted(world, moment_us) for moment_us in moments):
        return "The chain halted."
    strongest_sides = (side for moment_us in moments for side in list_sides(world, moment_us)[:1])
    if any(side.course == "unfinal" for side in strongest_sides):
        return "Finality halted for lack of a quorum."
    return ""


def _list_attack_ends(world: World, at_us: TimeUs) -> list[TimeUs]:
    """Return the last moment of each attack that has been ended, latest first."""
    moments = []
    for index, command in reversed(world.history.commands.items()):
        if get_beginning(command) != "honest":
            continue
        end_us = world.history.records[index].time_us
        if end_us <= at_us:
            moments.append(TimeUs(end_us - 1))
    return moments


def _build_payment_bars(world: World, attack: AttackStatus, at_us: TimeUs) -> tuple[Bar, ...]:
    """Return the mean number of payments in the latest blocks: before the attack, by censors, and by the others."""
    groups: dict[str, list[int]] = {"before": [], "censors": [], "others": []}
    for record in islice(world.tree.iter_branch(world.get_canonical(at_us)), RECENT_BLOCKS):
        count = len(record.block.transactions)
        if record.published_us > attack.since_us:
            groups["censors" if record.origin in attack.censors else "others"].append(count)
        elif record.height:
            groups["before"].append(count)
    return tuple(Bar(name, (fmean(counts),), f"{fmean(counts):.1f}") for name, counts in groups.items() if counts)


def _build_reward_bars(world: World, since_us: TimeUs, at_us: TimeUs) -> tuple[Bar, ...]:
    """Return each node's share of the rewards, starting with the nodes that are involved in the attack."""
    earned = compute_reward_shares(world, at_us, since_us)
    commands = reversed(world.history.commands.values())
    spent = next((command for command in commands if isinstance(command, DoubleSpend)), None)
    people = []
    if spent is not None:
        people = [spent.node] if spent.account else [spent.node, spent.victim]
    notes = {person % world.node_count: world.setup.person_names.get(person) for person in people}
    attackers = sorted(map(int, {*list_dishonest(world, since_us), *list_dishonest(world, at_us)}))
    notes |= dict.fromkeys(attackers, "attacker")
    shares = sorted(earned.items(), key=lambda entry: (entry[0] not in notes, -entry[1], entry[0]))[:MAX_BARS]
    bars = []
    for node, share in shares:
        bar = Bar(name_node(world, node), (100 * share,), notes.get(node, ""))
        if attackers == [node] and (power := 100 * get_share(world, node, at_us)):
            meaning = f"the attacker's {power:.0f} % of the hash rate"
            bar = ComparedBar(bar.label, bar.parts, bar.note, reference=power, meaning=meaning)
        if share or node in notes:
            bars.append(bar)
    return tuple(bars)


def measure_fault(world: World, at_us: TimeUs) -> ExperimentResult | None:
    """Return how many running nodes have agreed on a head since the latest fault began."""
    faults = ((time_us, command) for time_us, command in iter_commands(world, 0, at_us) if begins_fault(command))
    if (latest := next(faults, None)) is None:
        return None
    since_us, fault = latest
    end_us = _find_end_us(world, fault, since_us)
    if end_us == since_us:
        return ExperimentResult(f"The last fault was: {name_fault(world, fault)}. It ended before any time had passed.")
    moments = _list_moments(since_us, min(at_us, 2 * end_us - since_us))
    bars = []
    for moment_us in moments:
        most = max(Counter(get_online_heads(world, moment_us).values()).values(), default=0)
        bars.append(Bar(f"{(moment_us - since_us) / SECOND:.0f} s", (most,), str(most)))
    others = [name_fault(world, other) for began_us, other in faults if _find_end_us(world, other, began_us) > since_us]
    text = join_sentences(
        f"The last fault was: {name_fault(world, fault)}.",
        f"It ended at {format_clock_seconds(end_us)}." if end_us <= at_us else "",
        f"Faults already active when it began: {'; '.join(others)}." if others else "",
        _describe_halt(world, since_us, max(since_us, min(at_us, end_us - 1))),
        f"Measured in this run, at {MAX_BARS} moments between {format_clock_seconds(since_us)} "
        f"and {format_clock_seconds(moments[-1])}.",
    )
    return ExperimentResult(text, tuple(bars))


def _find_end_us(world: World, fault: Command, since_us: TimeUs) -> int:
    """Return when a fault of the run ended, or NEVER."""
    for known in reversed(world.faults):
        if known.since_us == since_us and known.command == fault:
            return known.until_us
    end_us = since_us + fault.release_us if isinstance(fault, HoldMessages) else NEVER
    cure = find_cure(fault)
    for time_us, command in iter_commands(world, since_us, NEVER):
        if time_us == since_us and command == fault:
            break
        is_cured = cure is not None and ends_fault(command) and find_cure(command) == cure
        is_healed = command == Heal() and isinstance(fault, CutNode | CutLink | HoldMessages)
        if is_cured or is_healed:
            end_us = min(end_us, time_us)
    return end_us


_FACT_LABELS: Final = {"split": "diverged"}
"""Elsewhere a split is a partition. This fact is about the nodes' chains, which a partition may leave in agreement."""
STOPPED: Final = ExperimentResult("The experiment was stopped before it produced a result.")
_SAVED_PROGRESS: Final = re.compile(r"Simulating .*|Simulated \d+ of \d+ futures\.")
"""What releases up to 0.10.0 saved as the result of an experiment that was still running."""


def find_result(session: Session, title: str) -> ExperimentResult | None:
    """Return an experiment's progress while it runs, and otherwise its latest result."""
    if title in session.progress:
        return ExperimentResult(session.progress[title])
    kept = session.results.get(title)
    return STOPPED if kept and not kept.bars and _SAVED_PROGRESS.fullmatch(kept.text) else kept


def summarize_futures(summary: dict[str, Any], text: str) -> ExperimentResult:
    """Return the result of simulated futures, with the frequency of each event. The text covers a partition."""
    asked = next(iter(summary["facts"]))
    hidden = ("unhealed",) if asked in PAYMENT_FACTS else ("unhealed", *PAYMENT_FACTS)
    counts = {_FACT_LABELS.get(name, name): count for name, count in summary["facts"].items() if name not in hidden}
    bars = tuple(Bar(label, (count,), str(count)) for label, count in counts.items())
    return ExperimentResult(text, bars)


BAR_CELLS: Final = 10
"""Room for the name below a bar."""


def summarize_scores(scores: Sequence[Score], caption: str = "") -> ExperimentResult:
    """Return the time to finality under each protocol."""
    failures = describe_failed_runs(scores)
    text = f"{plural(len(scores), 'protocol')} compared. Press enter to see all the figures."
    if len(failures) > 1:
        failures = [f"Safety or liveness failed under {len(failures)} protocols."]
    return ExperimentResult(
        join_sentences(*failures, text, caption, *describe_noted_runs(scores)), tuple(map(_build_wait_bar, scores))
    )


def _build_wait_bar(score: Score) -> Bar:
    name = name_protocol(score["protocol"], BAR_CELLS)
    if has_failed(score):
        return Bar(name, (0,), "halted" if score["halted_seconds"] else "failed")
    wait = score["finality_seconds_mean"]
    return Bar(name, (wait or 0,), f"{wait:.3g} s" if wait else "not yet")


def summarize_sizes(rows: list[dict[str, Any]], network: str, caption: str) -> ExperimentResult:
    """Return the share of stale blocks by block size. Runs that stood still are marked instead."""
    bars = []
    failed_sizes: dict[str, list[str]] = {}
    finding = "every run stalled."
    for row in sorted(rows, key=lambda row: int(row[SIZE_KEY])):
        size = format_bytes(int(row[SIZE_KEY]))
        stale = 100 * row["stale_rate"]
        failure = _name_standstill(row)
        bars.append(Bar(size, (stale,), failure or f"{stale:.2g} %"))
        if failure:
            failed_sizes.setdefault(failure, []).append(size)
        else:
            room = f"{row['capacity_per_s']:.0f} payments per second"
            finding = f"blocks of {size} have room for {room}, and {stale:.2g} % of them go stale."
    failures = (f"{_STANDSTILLS[failure]} at {join_names(sizes)}." for failure, sizes in failed_sizes.items())
    return ExperimentResult(join_sentences(f"{network}: {finding}", *failures, caption), tuple(bars))


_STANDSTILLS: Final = {"halted": "The chain halted", "stuck": "Finality was stuck", "no blocks": "No block was made"}


def _name_standstill(row: dict[str, Any]) -> str:
    if row["has_halted"]:
        return "halted" if row["halted_seconds"] else "stuck"
    return "" if row["blocks"] else "no blocks"


SIZE_KEY: Final = "network.block_bytes"
COMPARE = "Compare protocols"
FUTURES = "See its futures"
SIZES = "Make blocks larger"
SPIES: Final = "Find out who paid"
EXPERIMENTS: Final = (
    Experiment(
        title="Attack it",
        key=name_key("go.attack"),
        page="views.lab.attack_picker:ask_attack",
        unit="share of the rewards since it began, %",
        measure=measure_attack,
        why=(
            "One miner secretly gains most of the hash rate or cheats in some other way. The bars show who earns the "
            "new coins or, under censorship, whose blocks contain payments."
        ),
    ),
    Experiment(
        title="Break it",
        key=name_key("do.fault"),
        page="views.network.strikes:ask_fault",
        unit="nodes that agreed on a block",
        measure=measure_fault,
        why="Networks fail: cables break, and computers are switched off. The bars show how many running nodes had the "
        "same latest block while the fault lasted and afterwards.",
    ),
    Experiment(
        title=FUTURES,
        key=name_key("run.ahead"),
        page="timeline.futures:sample_futures",
        unit="number of futures with each outcome",
        why=(
            "Each future continues from the same past with different random events. Counting the futures in which "
            "something happens shows how likely it is. The run itself doesn't change."
        ),
    ),
    Experiment(
        title=COMPARE,
        key=name_key("lab.compare"),
        page="",
        unit="seconds until a payment is final",
        why=(
            "The scenario runs from the beginning under each protocol, with the same seed. "
            "The faults you added begin and end "
            "at the same times as in this run."
        ),
    ),
    Experiment(
        title=SIZES,
        key="",
        page="timeline.futures:enlarge_blocks",
        unit="stale blocks, %",
        why=(
            "Larger blocks have room for more payments, but take longer to reach everyone. In the meantime, another "
            "miner may find a competing block, and one of the two goes stale."
        ),
    ),
    Experiment(
        title=SPIES,
        key="",
        page="timeline.futures:trace_payers",
        unit="payments traced to their sender, %",
        why=(
            "A payment identifies an address, not a person, but it originates from the payer's computer. In a "
            "network of 200 nodes, spies guess that the first node to send them a payment is that computer, and they "
            "often know who owns it. (The names on the other screens belong to simulated people; a real chain has "
            "none.)"
        ),
    ),
)
