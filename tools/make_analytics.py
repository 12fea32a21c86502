"""Generate the tables in docs/analytics.md from metrics.toml: ``python tools/make_analytics.py``."""

from pathlib import Path
from typing import Final

import tomli

from chain.analytics.analysis import find_metrics

ROOT: Final = Path(__file__).resolve().parents[1]
TARGET: Final = ROOT / "docs" / "analytics.md"
HEADING: Final = "## Metrics\n"


def build_page() -> str:
    """Return the page: the existing text up to the heading, and a table per group."""
    groups = tomli.loads((ROOT / "chain" / "analytics" / "metrics.toml").read_text(encoding="utf-8"))
    parts = [TARGET.read_text(encoding="utf-8").partition(HEADING)[0] + HEADING]
    metrics = find_metrics()
    for group, names in groups.items():
        rows = ["| metric | formula | unit | window | source and ID | note |", "| --- | --- | --- | --- | --- | --- |"]
        for name in names:
            metric = metrics[name]
            source = f"{metric.source}, `{metric.id}`" if metric.id else metric.source
            cells = (f"`{name}`", metric.formula, metric.unit, metric.window, source, metric.caveat)
            rows.append("| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |")
        parts.append(f"### {group.capitalize()}\n\n" + "\n".join(rows) + "\n")
    return "\n".join(parts)


if __name__ == "__main__":
    TARGET.write_text(build_page(), encoding="utf-8")
    print("docs/analytics.md")
