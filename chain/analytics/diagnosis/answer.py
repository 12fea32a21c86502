"""The diagnosis as users get it: a cause, a probability, reasons and a sentence."""

from dataclasses import dataclass
from typing import Final

from chain.access import Right
from chain.analytics.diagnosis.features import FEATURES, measure_features
from chain.analytics.diagnosis.model import HEALTHY, OUTSIDE, ModelOutput, read_models
from chain.analytics.diagnosis.observation import MIN_SPAN, STEP, observe
from chain.analytics.diagnosis.symptoms.facts import Symptom
from chain.consensus.gasper import GasperRules
from chain.consensus.proof_of_work import ProofOfWorkRules
from chain.consensus.tendermint_rules import TendermintRules
from chain.errors import InvalidInput
from chain.simulation.halts import is_on_demand
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs
from chain.wording import describe_unknown_node

TOO_EARLY: Final = "too-early"
NOT_COVERED: Final = "not-covered"
CAUSE_NAMES: Final = {
    HEALTHY: "healthy",
    "slow": "slow or overloaded",
    "censorship": "censorship",
    "partition": "a partition or an outage",
    "selfish-mining": "selfish mining",
    "double-spend": "a double spend",
    OUTSIDE: "something else",
    TOO_EARLY: "too early to say",
    NOT_COVERED: "no diagnosis for this protocol",
}
"""Every value of ``Diagnosis.cause``, with its name in a sentence."""
PROBABLE: Final = 0.7
"""Below this probability, a cause is only called possible."""
_PROTOCOLS: Final[dict[type, str]] = {
    ProofOfWorkRules: "proof-of-work",
    GasperRules: "proof-of-stake",
    TendermintRules: "tendermint",
}


@dataclass(frozen=True, slots=True)
class CitedBlock:
    """A block that a reason speaks of. It may be stale, so its height alone doesn't identify it."""

    height: int
    hash: str
    """In hexadecimal."""


@dataclass(frozen=True, slots=True)
class Reason:
    """A fact that speaks for a cause."""

    sentence: str
    blocks: tuple[CitedBlock, ...]
    feature: str
    """The column of ``chainroom lab dataset`` that measures it."""
    value: float
    usual: float
    """The limit that nine of ten healthy windows keep."""


@dataclass(frozen=True, slots=True)
class Diagnosis:
    """What is probably wrong with a network."""

    cause: str
    """A key of CAUSE_NAMES."""
    probability: float | None
    """None if the model names no cause: it is then outside, too-early or not-covered."""
    reasons: tuple[Reason, ...]
    """The strongest first."""
    sentence: str
    node: int
    """The node whose records were used."""


def diagnose(simulation: Simulation, node: int | None = None, at_us: int | None = None) -> Diagnosis:
    """Return the diagnosis of the last 60 block intervals, now or at an earlier time. Raises InvalidInput.

    It uses only what one node saw: by default, the running node with the highest number.
    """
    world = simulation.world
    time_us = world.now_us if at_us is None else TimeUs(min(max(at_us, 0), world.now_us))
    if node is None:
        node = _choose_node(world, time_us)
    if not 0 <= node < world.node_count:
        raise InvalidInput(
            "node", node, f"0 to {world.node_count - 1}", sentence=describe_unknown_node(node, world.node_count)
        )
    rules = world.consensus.rules
    if type(rules) not in _PROTOCOLS:
        sentence = "The diagnosis covers only proof of work, proof of stake and Tendermint."
        return Diagnosis(NOT_COVERED, None, (), sentence, node)
    if is_on_demand(world):
        return Diagnosis(OUTSIDE, None, (), "There is no diagnosis, because blocks are mined only on request.", node)
    if time_us < MIN_SPAN * rules.interval_us:
        sentence = f"It is too early for a diagnosis, which needs {MIN_SPAN} block intervals."
        return Diagnosis(TOO_EARLY, None, (), sentence, node)
    model = read_models()[_PROTOCOLS[type(rules)]]
    evidence = measure_features(observe(world, node, time_us))
    values = [fact.value for fact in evidence.values()]
    output = model.judge(values)
    if output.cause != HEALTHY:  # only then is the previous window worth reading
        previous = measure_features(observe(world, node, TimeUs(time_us - STEP * rules.interval_us)))
        output = model.judge_in_a_row([fact.value for fact in previous.values()], values)
    usual = dict(zip(FEATURES, model.usual, strict=True))
    reasons = tuple(_build_reason(name, evidence[name], usual[name]) for name in output.features)
    fact = evidence[output.features[0]].sentence if output.features else _summarise(evidence)
    return Diagnosis(
        cause=output.cause,
        probability=None if output.probability is None else round(output.probability, 4),
        reasons=() if output.cause == HEALTHY else reasons,
        sentence=f"{_describe(output)}, as n{node:02d} sees it: {fact}.",
        node=node,
    )


def _choose_node(world: World, at_us: TimeUs) -> int:
    """Return the last node that runs and may read the chain. Scenarios give their attackers the first ones."""
    online = reversed(world.network.links.get_online(at_us).tolist())
    return next((node for node in online if world.access.is_allowed(Right.READ, node, at_us)), world.node_count - 1)


def _build_reason(feature: str, evidence: Symptom, usual: float) -> Reason:
    return Reason(
        sentence=f"{evidence.sentence[0].upper()}{evidence.sentence[1:]}.",
        blocks=tuple(CitedBlock(block.height, block.hash.hex()) for block in evidence.blocks),
        feature=feature,
        value=round(float(evidence.value), 4),
        usual=usual,
    )


def _summarise(evidence: dict[str, Symptom]) -> str:
    """Describe a window without a reason for alarm."""
    growth = evidence["growth"].sentence
    return growth if evidence["traffic"].value else f"{growth}, but censorship can't be detected without payments"


def _describe(output: ModelOutput) -> str:
    cause, probability, features = output
    if probability is None:
        return "Something else is wrong"
    if cause == HEALTHY and (features or probability < 0.5):
        return "No fault is confirmed"
    adverb = "Probably" if probability >= PROBABLE else "Possibly"
    percent = min(99, round(100 * probability))  # the model is never certain
    return f"{adverb} {CAUSE_NAMES[cause]} ({percent} %)"
