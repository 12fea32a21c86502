"""Shortened names keep the part that distinguishes them."""

from random import Random

import pytest
from rich.cells import cell_len

from app.base.short_names import shorten_name


@pytest.mark.parametrize(
    ("name", "width", "short"),
    [
        ("without the payment to Omar", 27, "without the payment to Omar"),
        ("without the payment to Omar", 26, "without…payment to Omar"),
        ("without the payment to Omar", 17, "without…to Omar"),
        ("without the payment to Omar", 7, "…Omar"),
        ("without the payment to Omar (2)", 17, "without…Omar (2)"),
        ("without the payment to Ana Ruiz", 17, "without…Ana Ruiz"),
        ("without the payment to Mei and 2 others", 17, "…Mei…2 others"),
        ("branch at 1:04:03", 15, "branch…1:04:03"),
        ("attack-selfish-mining", 17, "attack…mining"),
        ("mondayexperiment12", 9, "monda…t12"),
    ],
)
def test_keeps_proper_names_and_numbers(name, width, short):
    assert shorten_name(name, width) == short


def test_keeps_the_words_in_which_similar_names_differ():
    names = [f"a {speed} network with {count} miners today" for speed in ("slow", "fast") for count in ("few", "many")]
    for width in range(11, 40):
        assert len({shorten_name(name, width, names) for name in names}) == len(names)


def test_any_name_fits_any_width():
    random = Random(1)
    parts = ["without", "Omar", " ", " ", "-", "_", " (2)", "実験", "e\u0301", "…", "4:03"]
    for _ in range(1000):
        names = ["".join(random.choices(parts, k=random.randrange(12))) for _ in range(3)]
        width = random.randrange(-1, 25)
        assert cell_len(shorten_name(names[0], width, names)) <= max(0, width)
