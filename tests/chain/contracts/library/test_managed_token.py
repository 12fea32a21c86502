"""The owner of a managed token has exactly the powers chosen at deployment, until renouncing them."""

import pytest
from stage import ALICE, BOB, CAROL, Contract, Reverted, Stage

CALLS = (("mint", CAROL, 7), ("freeze", BOB), ("pause",))


def deploy(*powers: bool) -> Contract:
    """Alice is the owner and has 100 tokens; Bob and Carol have 10 each."""
    return Stage().deploy("managed_token", ALICE, "Arcade", "GAME", 100, [BOB, CAROL], 10, *powers)


@pytest.mark.parametrize("allowed", range(3))
def test_only_the_owner_has_only_the_chosen_power(allowed: int) -> None:
    token = deploy(*(index == allowed for index in range(3)))
    for index, call in enumerate(CALLS):
        for sender in (BOB,) if index == allowed else (BOB, ALICE):
            with pytest.raises(Reverted, match="not allowed"):
                token.send(sender, *call)
    token.send(ALICE, *CALLS[allowed])
    token.send(ALICE, "renounceOwnership")
    with pytest.raises(Reverted, match="not allowed"):
        token.send(ALICE, *CALLS[allowed])


def test_the_powers_change_supply_and_stop_transfers() -> None:
    token = deploy(True, True, True)
    token.send(ALICE, "mint", CAROL, 7)
    assert (token.get("totalSupply"), token.get("balanceOf", CAROL)) == (127, 17)
    token.send(ALICE, "freeze", BOB)
    with pytest.raises(Reverted, match="frozen"):
        token.send(BOB, "transfer", CAROL, 1)
    token.send(ALICE, "pause")
    with pytest.raises(Reverted, match="paused"):
        token.send(CAROL, "transfer", BOB, 1)
    token.send(ALICE, "unpause")
    token.send(CAROL, "transfer", BOB, 1)
    assert token.get("balanceOf", BOB) == 11
