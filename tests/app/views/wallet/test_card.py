"""The balance on a wallet's card."""

import pytest

from app.views.wallet.balances import Balance
from app.views.wallet.card import list_assets
from tests.helpers.runs import begin


@pytest.mark.parametrize(
    ("units", "shown"), [(0, "0"), (1, "0.000000001"), (99_999, "0.000099999"), (100_001, "0.0001")]
)
def test_only_an_empty_account_has_a_balance_of_zero(units, shown) -> None:
    balance = Balance(units, outgoing=0, incoming=0, committed=0, returning=0, nonce=0, next_nonce=0)
    [coins] = list_assets(begin("quiet", 1, 1).world, balance, ())
    assert coins.whole + coins.fraction == shown
