"""Charts have readable labels and round ticks."""

import re

from app.base.chart_export import DataPoint, DataSeries, build_svg


def test_a_chart_has_labels_and_round_ticks() -> None:
    series = [DataSeries("fast", (DataPoint(3.5, 0, 0, 0), DataPoint(266, 0.19, 0.15, 0.23)))]
    drawn = re.findall(r">([^<]+)</text>", build_svg("Blocks", "capacity_per_s", "stale_rate", series))
    assert drawn[:3] == ["Blocks", "stale rate", "capacity, payments per second"]
    assert [line.strip() for line in drawn[3:]] == [
        *("0", "0.05", "0.1", "0.15", "0.2", "0.25"),
        *("0", "50", "100", "150", "200", "250", "300", "fast"),
    ]
    assert "network.block_bytes" in build_svg("", "network.block_bytes", "", [DataSeries("", (DataPoint(0, 0),))])
