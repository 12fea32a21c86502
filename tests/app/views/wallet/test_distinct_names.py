"""Shortened names stay distinct."""

import pytest
from rich.cells import cell_len

from app.views.wallet.distinct_names import cut_apart

FAMILIES = [
    ("Main", "Main (Wallet)", "Main (Wallet 2)", "Main (Wallet 3)", "Main (Wallet 23)"),
    ("Household savings", "Household savings (Club)", "Household savings (Choir)"),
    ("Main (Chess club of the north)", "Main (Chess club of the south)"),
    ("家族の貯金口座 (一番目)", "家族の貯金口座 (二番目)"),
]


@pytest.mark.parametrize("cells", [6, 13, 16, 24])
@pytest.mark.parametrize("names", FAMILIES)
def test_similar_names_differ_and_fit(names, cells):
    short = [cut_apart(name, names, cells) for name in names]
    assert len(set(short)) == len(names), short
    assert max(map(cell_len, short)) <= cells


def test_a_name_unlike_the_others_loses_its_end():
    assert cut_apart("Household savings", ["Main", "Household savings"], 13) == "Household sa…"


def test_the_name_of_a_wallet_can_be_kept():
    assert cut_apart("Household savings (Club)", [], 13, keeps_end=True) == "Househ…(Club)"
