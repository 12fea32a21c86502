"""The trained model: a multinomial logistic regression for each protocol, in ``model.json``.

Each feature enters twice, as it is and as its square root, so that its effect can be a curve. A cause's score is the
logarithm of its odds against "healthy". Since the score is a sum, each feature's part in it is known exactly, and the
largest parts are the reasons. tools/train_diagnosis.py writes the file.

A regression is most certain far from its data. So a cause is named only if one of its reasons is strong by itself, and
each symptom that it does not explain lowers its probability. Other trouble is "something else".
"""

from collections.abc import Mapping, Sequence
from functools import cache
from importlib.resources import files
from typing import Final, NamedTuple

import msgspec
import numpy as np

from chain.analytics.diagnosis.features import FEATURES
from chain.analytics.diagnosis.symptoms.facts import Array

HEALTHY: Final = "healthy"
OUTSIDE: Final = "outside"
SLOW: Final = "slow"
OVERLOAD: Final = "overload"
"""Reported as "slow", but learned apart from slow links. As one cause, full blocks would excuse any number of forks."""
MAX_REASONS: Final = 3
MIN_REASON_SHARE: Final = 0.2
"""A further reason must weigh this much of the first. Smaller ones are mostly noise."""
TOLERANCE: Final = 1.5
"""How many times a cause's ceiling a feature may be, and still be explained by that cause."""
DOUBT: Final = 0.75
"""Each unexplained symptom multiplies the probability of a cause by this."""
MIN_PROBABILITY: Final = 0.4
"""A less probable cause is not named."""
ALARM_BELOW: Final = 0.35
"""A window raises an alarm if health is less probable than this."""


class ModelOutput(NamedTuple):
    """The model's answer, with the features that speak for it, strongest first."""

    cause: str
    probability: float | None
    features: list[str]
    """For "healthy", those of an alarm that is not yet confirmed."""


class ProtocolModel(msgspec.Struct, frozen=True):
    """The model of one protocol. Its lists are in the order of FEATURES."""

    biases: dict[str, float]
    weights: dict[str, list[float]]
    """For each cause but "healthy": the weights of the features, then those of their square roots."""
    typical: list[float]
    """The median of healthy windows."""
    usual: list[float]
    """What nine of ten healthy windows stay below, or above if a low value is bad."""
    rare: list[float]
    """The same for 49 of 50 healthy windows. A value beyond it is a strong reason."""
    ceilings: dict[str, list[float]]
    """For "healthy" and each named cause, what nearly all of its windows stay below."""
    trained_max: list[float]
    """The largest value in any window. Larger ones are cut off, since the model knows nothing about them."""

    def compute_probabilities(self, values: Sequence[float]) -> dict[str, float]:
        """Return the probability of each cause."""
        inputs = expand(np.minimum(values, self.trained_max))
        scores = np.array([0, *(self.biases[cause] + inputs @ self.weights[cause] for cause in self.biases)])
        odds = np.exp(scores - scores.max())
        return dict(zip((HEALTHY, *self.biases), (odds / odds.sum()).tolist(), strict=True))

    def judge_in_a_row(self, previous: Sequence[float], values: Sequence[float]) -> ModelOutput:
        """Return the answer for a window. An alarm counts only if the previous window raised one too."""
        output = self.judge(values)
        if output.cause == HEALTHY:
            return output
        before = self.judge(previous)
        if before.cause == HEALTHY:
            return before._replace(features=output.features)
        if output.probability is None:
            return output
        earlier = (before.probability or 0) if before.cause == output.cause else MIN_PROBABILITY
        return output._replace(probability=(earlier + output.probability) / 2)

    def judge(self, values: Sequence[float]) -> ModelOutput:
        """Return the answer for a single window."""
        if proofs := [name for name, value in zip(FEATURES, values, strict=True) if value and FEATURES[name].is_proof]:
            return ModelOutput(OUTSIDE, None, proofs)
        probabilities = self.compute_probabilities(values)
        # Features that are always 0 in health are left to the weights: one stray block is no new kind of trouble.
        extreme = self._list_above(values, [ceiling or np.inf for ceiling in self.ceilings[HEALTHY]])
        if extreme or probabilities[HEALTHY] < ALARM_BELOW:
            cause = max(self.biases, key=probabilities.__getitem__)
            doubts = [] if cause == OUTSIDE else self._list_unexplained(values, cause)
            probability = probabilities[cause] * DOUBT ** len(doubts)
            if cause != OUTSIDE and probability >= MIN_PROBABILITY and (reasons := self._list_reasons(values, cause)):
                return ModelOutput(SLOW if cause == OVERLOAD else cause, probability, reasons)
            if reasons := doubts or self._list_reasons(values, OUTSIDE) or extreme:
                return ModelOutput(OUTSIDE, None, reasons[:MAX_REASONS])
        return ModelOutput(HEALTHY, probabilities[HEALTHY], [])

    def _list_unexplained(self, values: Sequence[float], cause: str) -> list[str]:
        """Return the strong signs of something else, and other symptoms that exceed what a cause showed in training."""
        signs = [name for name in self._list_beyond(values, self.rare) if OUTSIDE in FEATURES[name].causes]
        names = signs + self._list_above(values, self.ceilings[cause])
        unexplained = _drop_repetitions([name for name in names if cause not in FEATURES[name].causes])
        # Any fault can strike a slow network, whose many symptoms are then only one reason for doubt.
        of_slowness = [name for name in unexplained if SLOW in FEATURES[name].causes]
        return [name for name in unexplained if name not in of_slowness[1:]]

    def _list_above(self, values: Sequence[float], ceilings: Sequence[float]) -> list[str]:
        return [
            name
            for (name, feature), value, ceiling in zip(FEATURES.items(), values, ceilings, strict=True)
            if feature.causes and value > TOLERANCE * ceiling and value >= feature.notable
        ]

    def _list_beyond(self, values: Sequence[float], limits: Sequence[float]) -> list[str]:
        rows = zip(FEATURES.items(), values, limits, strict=True)
        return [name for (name, feature), value, limit in rows if feature.causes and feature.is_unusual(value, limit)]

    def _list_reasons(self, values: Sequence[float], cause: str) -> list[str]:
        """Return the unusual features that add most to a cause's score; none unless one of them is strong."""
        change = expand(np.minimum(values, self.trained_max)) - expand(np.array(self.typical))
        parts = dict(zip(FEATURES, (change * self.weights[cause]).reshape(2, -1).sum(axis=0), strict=True))
        strong = self._list_beyond(values, self.rare)
        unusual = [
            name
            for name in self._list_beyond(values, self.usual)
            if cause in (OUTSIDE, *FEATURES[name].causes) and parts[name] > 0
        ]
        unusual.sort(key=lambda name: (name in strong, cause in FEATURES[name].causes, parts[name]), reverse=True)
        if not unusual or unusual[0] not in strong:
            return []
        weighty = [name for name in unusual if parts[name] >= MIN_REASON_SHARE * parts[unusual[0]]]
        return _drop_repetitions(weighty)[:MAX_REASONS]


def _drop_repetitions(names: list[str]) -> list[str]:
    """Keep the first feature of each subject."""
    by_subject: dict[str, str] = {}
    for name in names:
        by_subject.setdefault(FEATURES[name].subject or name, name)
    return list(by_subject.values())


class ModelFile(msgspec.Struct, frozen=True):
    """The content of ``model.json``."""

    features: list[str]
    protocols: dict[str, ProtocolModel]


def expand(values: Array) -> Array:
    """Return the inputs of the regression: the features along the last axis, then their square roots."""
    return np.concatenate([values, np.sqrt(values)], axis=-1)


@cache
def read_models() -> Mapping[str, ProtocolModel]:
    """Return the shipped model of each protocol."""
    content = msgspec.json.decode((files(__package__) / "model.json").read_bytes(), type=ModelFile)
    assert content.features == list(FEATURES), "the features have changed: run tools/train_diagnosis.py"
    return content.protocols
