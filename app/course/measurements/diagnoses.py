"""Hidden faults: the cases of the playground “Case”, and what the learned diagnosis says about them."""

from functools import lru_cache
from itertools import count
from typing import Final

from app.course.playgrounds import mysteries
from app.course.playgrounds.fields import read_number
from app.course.probe import Probe
from chain.analytics.diagnosis import CAUSE_NAMES, diagnose
from chain.errors import InvalidInput
from chain.randomness import draw_below
from chain.simulation.simulation import Simulation
from chain.work import UNLIMITED, limit_work

DISGUISE_SEED: Final = 1
_BEGIN: Final = "100s"
_DISGUISES: Final[dict[str, list[dict[str, object]]]] = {
    "partition": [{"command": "partition", "where": "n00 n01"}],
    "stop": [{"command": "stop", "where": "n00 n01"}],
    "lag": [{"command": "lag", "where": "n00 n01", "by": "10s"}],
    **{
        behaviour: [{"command": "turn-byzantine", "node": node, "behaviour": behaviour} for node in (0, 1)]
        for behaviour in ("censoring", "selfish", "withholding")
    },
}


def measure_case_number(probe: Probe, step: int) -> int:
    """Return the number of the learner's first or second case. The first has a fault, the second another cause."""
    excluded = mysteries.HEALTHY if step <= 1 else mysteries.draw_cause(measure_case_number(probe, 1))
    seed = probe.world.setup.seed
    numbers = (draw_below(seed, mysteries.MAX_NUMBER, "lesson-case", int(step), attempt) for attempt in count())
    return next(number for number in numbers if mysteries.draw_cause(number) != excluded)


def get_mystery(probe: Probe, step: int) -> mysteries.Mystery:
    """Return the learner's first or second case."""
    return mysteries.build_mystery(measure_case_number(probe, step), probe.world.setup.rules_version)


def measure_case_cause(probe: Probe, step: int) -> str:
    """Return the hidden cause of a case: ``censorship``, ``selfish mining``, ``partition`` or ``healthy``."""
    return get_mystery(probe, step).cause


def measure_case_guess(_: Probe, text: str) -> str:
    """Return the cause that a typed text means; empty if none."""
    return mysteries.read_cause(str(text))


def measure_case_clue(probe: Probe, step: int) -> int:
    """Return the first height at which a case's fault shows in its log; 0 if it has none."""
    return min(get_mystery(probe, step).clues, default=0)


def measure_case_shows(probe: Probe, step: int, height: str) -> bool:
    """Return whether a case's fault shows at a height; always true without a fault."""
    clues = get_mystery(probe, step).clues
    return not clues or read_number(str(height), 0, 10**6) in clues


def measure_case_answer(probe: Probe, step: int) -> str:
    """Return the learned diagnosis of a case, as a sentence."""
    return get_mystery(probe, step).diagnose().sentence


def measure_case_verdict(probe: Probe, step: int) -> str:
    """Return the cause that the learned diagnosis names for a case, without its reasons."""
    return CAUSE_NAMES[get_mystery(probe, step).diagnose().cause]


def measure_case_is_named(probe: Probe, step: int) -> bool:
    """Return whether the learned diagnosis names the hidden cause of a case."""
    mystery = get_mystery(probe, step)
    return mystery.cause in CAUSE_NAMES[mystery.diagnose().cause]


@lru_cache(maxsize=len(_DISGUISES))
@limit_work(UNLIMITED, "", is_separate=True)  # these few runs are the same for all
def _run_disguise(fault: str, rules_version: int) -> Simulation:
    if fault not in _DISGUISES:
        raise InvalidInput("fault", fault, choices=_DISGUISES)
    return mysteries.run_network(DISGUISE_SEED, [{"at": _BEGIN, **event} for event in _DISGUISES[fault]], rules_version)


def read_fault_log(probe: Probe, fault: str) -> tuple[mysteries.LogEntry, ...]:
    """Return the log that a lasting fault of two miners leaves another node. Raises InvalidInput."""
    return mysteries.read_log(_run_disguise(fault, probe.world.setup.rules_version))


def measure_same_log(probe: Probe, fault: str, other: str) -> bool:
    """Return whether two lasting faults of the same two miners leave another node the same log.

    A fault is ``partition``, ``stop``, ``lag``, ``censoring``, ``selfish`` or ``withholding``.
    """
    return read_fault_log(probe, fault) == read_fault_log(probe, other)


def measure_fault_answer(probe: Probe, fault: str) -> str:
    """Return that node's learned diagnosis of one of those faults, as a sentence."""
    return diagnose(_run_disguise(fault, probe.world.setup.rules_version), mysteries.OBSERVER).sentence
