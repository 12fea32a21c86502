"""The grades and metrics after every block, as a CSV file. The charts only sample them."""

from collections.abc import Iterator

from app.run.csv_export import build_csv
from app.views.analytics.history import Sample, measure
from chain.analytics.analysis import Analysis
from chain.analytics.grades import Weight
from chain.simulation.simulation import Simulation


class BlockTable:
    """The table of a run that no longer changes. Its last row describes the run's end, as the screen does."""

    def __init__(self, simulation: Simulation, weights: dict[str, Weight]) -> None:
        self._analysis = Analysis(simulation, is_read=False)
        self._weights = weights
        self._head = self._analysis.joining.get_head()
        self._rows: list[Sample] = []

    @property
    def share(self) -> float:
        """How much has been computed, from 0 to 1."""
        return len(self._rows) / (self._head.height + 1)

    def iter_steps(self) -> Iterator[bool]:
        """Compute all rows, in small steps."""
        analysis = self._analysis
        while (height := analysis.advance()) is not None:
            if analysis.head is not self._head.get_ancestor(height):  # it first reads the last abandoned branch
                yield True
                continue
            if analysis.head is self._head:
                analysis.update()
            sample = yield from measure(analysis, self._weights)
            self._rows.append({name: value for name, value in sample.items() if not isinstance(value, str)})

    def build_csv(self) -> str:
        """Return the rows, oldest first. Metrics that have a value only at earlier blocks get the last columns."""
        names = dict.fromkeys(name for row in reversed(self._rows) for name in row)
        rows = ([str(height), *(str(row.get(name, "")) for name in names)] for height, row in enumerate(self._rows))
        return build_csv(["block", *names], rows)
