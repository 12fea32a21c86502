"""Addresses are written as the language of a contract has them."""

from pathlib import Path

import pytest

from app.run.address_holders import Holders
from app.run.contracts.notation import adapt_holders
from app.run.saves.starting import build_session
from chain.contracts.artifact import read_artifact
from chain.contracts.library import load_artifact

STRANGER = bytes.fromhex("5aaeb6053f3e94c9b9a09f33669435e7ef1beaed")
CHECKSUMMED = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
"""Source: EIP-55."""
SOLIDITY = read_artifact((Path(__file__).parents[3] / "chain/contracts/material/Ledger.json").read_bytes())


@pytest.mark.parametrize(("scenario", "beginning"), [("workshop", "0x5aAe"), ("quiet", "cr1q")])
def test_solidity_has_ethereums_addresses_in_every_run(scenario, beginning):
    holders = Holders(build_session(scenario, 1, None).simulation.world)
    assert adapt_holders(holders, SOLIDITY).write(STRANGER) == CHECKSUMMED
    assert adapt_holders(holders, load_artifact("token")).describe(STRANGER).startswith(beginning)
    assert holders.describe(STRANGER).startswith(beginning)
    assert holders.describe(bytes(20)) == "zero address"
