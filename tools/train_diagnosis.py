"""Train the model of the diagnosis on tables of `chainroom lab dataset`, and measure it on others.

usage: python tools/train_diagnosis.py --train FILE ... [--test FILE ...] [--keep-model]

Writes chain/analytics/diagnosis/model.json and, with --test, the figures in docs/diagnosis.md. Needs scikit-learn:
pip install --group train. Released lessons are graded with the model's answers, so after a change of rules only
measure it again, with --keep-model. These commands made the shipped model, under rules version 8 or earlier:

    chainroom lab dataset --protocol proof-of-work --runs 1400 --csv train-1.csv
    chainroom lab dataset --protocol proof-of-work --runs 210 --seed 1000000 --csv train-2.csv
    chainroom lab dataset --protocol proof-of-stake --runs 425 --csv train-3.csv
    chainroom lab dataset --protocol proof-of-stake --runs 140 --seed 1000000 --csv train-4.csv
    chainroom lab dataset --protocol tendermint --runs 212 --csv train-5.csv
    chainroom lab dataset --protocol tendermint --runs 70 --seed 1000000 --csv train-6.csv
    chainroom lab dataset --protocol proof-of-work --balanced --runs 30 --seed 2000000 --csv test-1.csv
    chainroom lab dataset --protocol proof-of-stake --protocol tendermint \\
        --balanced --runs 15 --seed 2000000 --csv test-2.csv
    python tools/train_diagnosis.py --train train-*.csv --test test-*.csv
"""

import argparse
import csv
import re
import sys
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Final, NamedTuple

import msgspec
import numpy as np

from chain.analytics.diagnosis.cases import RECIPES
from chain.analytics.diagnosis.dataset import COLUMNS, PREVIOUS_COLUMNS
from chain.analytics.diagnosis.features import FEATURES
from chain.analytics.diagnosis.model import HEALTHY, OUTSIDE, OVERLOAD, ModelFile, ProtocolModel, expand, read_models
from chain.analytics.diagnosis.symptoms.facts import Array

ROOT: Final = Path(__file__).resolve().parents[1]
MODEL: Final = ROOT / "chain/analytics/diagnosis/model.json"
MANUAL: Final = ROOT / "docs/diagnosis.md"
REGULARISATION: Final = 0.2
"""scikit-learn's C: smaller values keep the weights smaller."""
SETTLED: Final = 30
"""The age, in block intervals, from which a fault counts in the main figures."""
CONFIDENT: Final = 0.8
CEILING: Final = 0.95
"""The quantile of a cause's windows that is its ceiling."""
ALSO_TRUE: Final = {"collude": "partition", "long-range": "partition"}
"""These attacks do cut links, so that answer is incomplete but not wrong."""


class Windows(NamedTuple):
    """The rows of one protocol, by column."""

    seeds: Array
    faults: Array
    ages: Array
    causes: Array
    values: Array
    previous: Array

    def select(self, is_chosen: Array) -> Windows:
        return Windows(*(column[is_chosen] for column in self))


def read_windows(paths: Sequence[Path]) -> dict[str, Windows]:
    """Return the rows of some tables, by protocol."""
    by_protocol: dict[str, list[dict[str, str]]] = {}
    for path in paths:
        with path.open(encoding="utf-8", newline="") as file:
            reader = csv.DictReader(file)
            if reader.fieldnames != list(COLUMNS):
                sys.exit(f"{path} has other columns than `chainroom lab dataset` writes now.")
            for row in reader:
                by_protocol.setdefault(row["protocol"], []).append(row)
    return {
        protocol: Windows(
            seeds=np.array([int(row["seed"]) for row in rows]),
            faults=np.array([row["fault"] for row in rows]),
            ages=np.array([float(row["fault_age"]) for row in rows]),
            causes=np.array([row["cause"] for row in rows]),
            values=np.array([[float(row[name]) for name in FEATURES] for row in rows]),
            previous=np.array([[float(row[name]) for name in PREVIOUS_COLUMNS] for row in rows]),
        )
        for protocol, rows in by_protocol.items()
    }


def shorten(values: Array) -> list[float]:
    """Round to three significant digits, which keeps the file small."""
    return [float(f"{value:.3g}") for value in values]


def fit(windows: Windows) -> ProtocolModel:
    """Return the model of a protocol, with the scaling of its inputs folded into the weights."""
    from sklearn.linear_model import LogisticRegression

    is_proof = [feature.is_proof for feature in FEATURES.values()]
    windows = windows.select(~windows.values[:, is_proof].any(axis=1))  # these never reach the regression
    labels = np.where(windows.faults == OVERLOAD, OVERLOAD, windows.causes)
    inputs = expand(windows.values)
    mean = inputs.mean(axis=0)
    scale = np.maximum(inputs.std(axis=0), 0.02)  # a feature that hardly varies must not get a huge weight
    regression = LogisticRegression(C=REGULARISATION, max_iter=2000).fit((inputs - mean) / scale, labels)
    causes = regression.classes_.tolist()
    weights = (regression.coef_ - regression.coef_[causes.index(HEALTHY)]) / scale
    biases = regression.intercept_ - regression.intercept_[causes.index(HEALTHY)] - weights @ mean
    healthy = windows.values[labels == HEALTHY]
    is_low_bad = [feature.is_low_bad for feature in FEATURES.values()]
    ceilings = {cause: np.quantile(windows.values[labels == cause], CEILING, axis=0) for cause in causes}
    ceilings[HEALTHY] = healthy.max(axis=0)
    harmless = np.quantile(healthy, 0.995, axis=0)
    return ProtocolModel(
        biases={cause: round(float(bias), 2) for cause, bias in zip(causes, biases, strict=True) if cause != HEALTHY},
        weights={cause: shorten(row.round(3)) for cause, row in zip(causes, weights, strict=True) if cause != HEALTHY},
        typical=shorten(np.median(healthy, axis=0)),
        usual=shorten(np.where(is_low_bad, *np.quantile(healthy, [0.1, 0.9], axis=0))),
        rare=shorten(np.where(is_low_bad, *np.quantile(healthy, [0.02, 0.98], axis=0))),
        ceilings={cause: shorten(np.maximum(row, harmless)) for cause, row in ceilings.items() if cause != OUTSIDE},
        trained_max=shorten(windows.values.max(axis=0)),
    )


def apply_model(model: ProtocolModel, windows: Windows) -> tuple[Array, Array]:
    """Return the model's cause for each row, and whether it is confidently wrong."""
    outputs = list(map(model.judge_in_a_row, windows.previous.tolist(), windows.values.tolist(), strict=True))
    is_wrong = [
        output.cause not in (HEALTHY, cause, ALSO_TRUE.get(fault)) and (output.probability or 0) > CONFIDENT
        for output, cause, fault in zip(outputs, windows.causes, windows.faults, strict=True)
    ]
    return np.array([output.cause for output in outputs]), np.array(is_wrong, dtype=np.bool_)


def count_results(fault: str, model: ProtocolModel, training: Windows, test: Windows) -> Counter[str]:
    """Count the answers to one fault's test runs, also those of a model that was trained without this fault."""
    windows = test.select((test.faults == fault) & ((test.ages >= SETTLED) | (fault == "none")))
    if not len(windows.seeds):
        return Counter()
    causes, is_wrong = apply_model(model, windows)
    counts = Counter(
        runs=len(set(windows.seeds)),
        windows=len(causes),
        alarm=int((causes != HEALTHY).sum()),
        named=int((causes == windows.causes).sum()),
        wrong=len(set(windows.seeds[is_wrong])),
    )
    if fault != "none":
        ignorant = fit(training.select(~np.isin(training.seeds, training.seeds[training.faults == fault])))
        counts["left_out"] = len(set(windows.seeds[apply_model(ignorant, windows)[1]]))
    return counts


def format_figures(models: dict[str, ProtocolModel], training: dict[str, Windows], tests: dict[str, Windows]) -> str:
    """Return a table of the results on the test rows, of all protocols together."""

    def format_row(name: str, cause: str, counts: Counter[str]) -> str:
        shares = " | ".join(f"{100 * counts[key] / counts['windows']:.1f} %" for key in ("alarm", "named"))
        left_out = "" if cause == HEALTHY else counts["left_out"]
        return f"| {name} | {cause} | {counts['runs']} | {shares} | {counts['wrong']} | {left_out} |"

    lines = [
        "| fault | label | runs | alarm | named | wrong | wrong if left out |",
        "| --- | --- | ---: | ---: | ---: | ---: | ---: |",
    ]
    total = Counter[str]()
    for fault, recipe in RECIPES.items():
        counts = Counter[str]()
        for protocol, test in tests.items():
            counts += count_results(fault, models[protocol], training[protocol], test)
        if counts:
            lines.append(format_row(fault, recipe.cause, counts))
        if fault != "none":
            total += counts
    return "\n".join([*lines, format_row("**all faults**", "", total)])


def train(training: dict[str, Windows]) -> dict[str, ProtocolModel]:
    """Fit the model of each protocol, and write them."""
    models = {protocol: fit(windows) for protocol, windows in training.items()}
    content = msgspec.json.encode(ModelFile(list(FEATURES), models))
    MODEL.write_bytes(re.sub(rb"\.0\b", b"", content) + b"\n")
    print(f"{MODEL.name}: {MODEL.stat().st_size} bytes")
    return models


def main() -> None:
    parser = argparse.ArgumentParser(description="Train the model of the diagnosis, and measure it.")
    parser.add_argument("--train", nargs="+", type=Path, required=True, metavar="FILE")
    parser.add_argument("--test", nargs="+", type=Path, default=[], metavar="FILE")
    parser.add_argument("--keep-model", action="store_true", help="measure the shipped model instead of a new one")
    arguments = parser.parse_args()
    training = read_windows(arguments.train)
    tests = read_windows(arguments.test)
    for protocol, test in tests.items():
        if protocol not in training or set(test.seeds) & set(training[protocol].seeds):
            sys.exit(f"{protocol} needs rows to train on, with other seeds than those of the test.")
    models = dict(read_models()) if arguments.keep_model else train(training)
    if tests:
        tables = format_figures(models, training, tests)
        print(tables)
        manual = re.sub(r"(?s)(<!-- figures -->\n).*(<!-- end -->)", rf"\1{tables}\n\2", MANUAL.read_text("utf-8"))
        MANUAL.write_text(manual, encoding="utf-8")


if __name__ == "__main__":
    main()
