"""Whoever reads only ``chainroom tell`` learns what happened in a run with a story."""

import re
from importlib.resources import files

import pytest

from app.run.saves.starting import read_shipped_scenario

PLOTS = {
    "attack-access": ("16m", "anyone set its owner", "now owns it", "still belongs to its owner"),
    "attack-front-running": ("14m", "read it in the mempool", "copied the answer", "did not help"),
    "attack-integers": ("16m", "overflow", "owned nothing sent", "reverted"),
    "attack-oracle": ("21m", "spot price", "lent all it had", "reverted"),
    "attack-reentrancy": ("16m", "two banks", "again and again", "reverted"),
    "attack-sandwich": ("22m", "wait in the mempool", "before a careless trade", "minimum output"),
    "auctions": ("8m", "up for sealed bidding", "wins “", "revealed bids was", "unrevealed bids are forfeited"),
    "classroom-hybrid": ("2m", "members-only", "can't prove the entries are true", "is anchored"),
    "classroom-private": ("9m", "members-only", "confidential message", "refused", "can now read", "no longer propose"),
    "crowdfunding": ("13m", "pledged", "is funded", "missed its goal"),
    "dao": ("13m", "proposes", "was rejected", "was accepted", "was executed"),
    "escrow": ("8m", "deposited", "accepted deal", "confirmed deal", "disputes deal"),
    "exchange-pool": ("7m", "pool is open", "worse than the previous price", "arbitrageur swapped"),
    "flash-arbitrage": ("3m", "prices now differ", "with no capital took"),
    "identity": ("8m", "issued a credential", "stayed hidden", "was revoked"),
    "lending-market": ("12m", "supplied", "borrowed", "anyone can liquidate", "the liquidator repaid"),
    "payment-channel": ("18m", "channel is open", "one transaction", "two transactions"),
    "shared-house": ("4m", "1 000 shares", "in rent", "shares to", "collected"),
    "stable-coin": ("14m", "locked", "minted", "the keeper burned"),
    "supply-chain": ("8m", "harvested", "mixed", "sold batch", "recalled batch"),
    "token-launch": ("21m", "sale is open", "bought", "can claim their tokens"),
    "token-market": ("41m", "five tokens", "has performed best", "has minted more"),
    "trading-strategies": ("8m", "swapped", "are ahead of"),
    "vault": ("5m", "nothing leaves it", "approved", "Thief proposes", "the vault paid"),
}
"""How long to tell each scenario, and its turning points in their order."""


def test_every_scenario_with_a_story_has_a_plot() -> None:
    names = [path.name.removesuffix(".toml") for path in (files("chain") / "scenarios").iterdir()]
    scenarios = {name: read_shipped_scenario(name) for name in names if not name.startswith("_")}
    found = {name for name, scenario in scenarios.items() if scenario.application or scenario.access.kind != "public"}
    assert found == PLOTS.keys()


@pytest.mark.slow
@pytest.mark.parametrize("name", PLOTS)
def test_tells_the_turning_points_and_no_routine(chainroom, name: str) -> None:
    until, *plot = PLOTS[name]
    _, _, *lines = chainroom("tell", name, "--until", until).stdout.splitlines()
    text = " ".join(" ".join(lines).split())
    assert "The network has started" in lines[0]
    assert re.search(".*".join(map(re.escape, plot)), text), text
    assert not re.search(r"block \d+ with|has forked:", text)


@pytest.mark.parametrize(
    ("name", "until", "outcome"),
    [
        (
            "dao",
            "6m",
            "“Plant a row of lime trees” was rejected: 10 members voted, with 500 votes for and 500 against.",
        ),
        ("auctions", "8m", "for 110 CR. The highest of 6 revealed bids was 134 CR. 3 bids stayed sealed"),
    ],
)
def test_votes_and_bids_are_folded_into_their_outcome(chainroom, name: str, until: str, outcome: str) -> None:
    text = " ".join(chainroom("tell", name, "--until", until).stdout.split())
    assert text.count(outcome) == 1
    assert not re.search(r"\d\d:\d\d [a-z]", text)
    assert not re.search(r"voted (for|against)|bids \d|submits a|reveals a", text)
