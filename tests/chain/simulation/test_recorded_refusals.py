"""The text of a refused command enters the digest, so rewording a message must not change it."""

import copy
import csv
import io
import pickle
from typing import Any

import msgspec
import pytest
from msgspec.structs import asdict, astuple, replace

from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.history import Record
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, TimeUs

REFUSED = {
    "place": c.Stop(where="middle"),
    "duration": c.Stop(where="n01", duration="10"),
    "type": c.Stop(where="n" * 100_000),
    "contract": c.PublishContract(0, b"{}"),
    "empty contract": c.PublishContract(0, b'{"abi": [], "bytecode": "0x"}'),
}
DIGESTS = {
    "place": "5f58d6a2f3265bed",
    "duration": "de15bb63c076e640",
    "type": "98bba1a295daeead",
    "contract": "6b32e5d45cef2e7d",
    "empty contract": "f402f5b5b6a86303",
}
"""As chainroom 0.9.0 computes them."""


def run_with(command: Any) -> Simulation:
    scenario = convert_scenario({"name": "refused", "event": [{"at": "1s", "command": "heal"}]}, 8)
    simulation = build(replace(scenario, event=(replace(scenario.event[0], command=command),)), rules_version=8)
    simulation.run_until(TimeUs(2 * SECOND))
    return simulation


@pytest.mark.parametrize("name", REFUSED)
def test_a_refused_command_keeps_its_digest(name: str) -> None:
    simulation = run_with(REFUSED[name])
    assert any(record.kind == "refused-command" for record in simulation.history.records)
    assert simulation.compute_digest()[:16] == DIGESTS[name]


def test_an_overspending_payment_is_displayed_in_other_words_than_it_is_recorded() -> None:
    simulation = build(convert_scenario({"name": "refused"}, 8), rules_version=8)
    payer = Signer(bytes([7] * 32))
    payment = payer.sign(simulation.world.ledger.parameters.chain_id, 0, Transfer(payer.address, COIN), 1000, 60)
    simulation.submit(c.SubmitTransaction(2, encode_transaction(payment)))
    refusal = simulation.copy().history.records[-1]
    assert refusal.detail.startswith("ledger/balance: the account has 0, needs 1.0")
    assert refusal.reason.startswith("the account needs 1.0")
    assert simulation.compute_digest()[:16] == "ebbba5a30cabac1e"  # as in 0.10.0


def test_a_reworded_refusal_exports_five_fields_and_keeps_its_words_in_copies() -> None:
    records = run_with(REFUSED["place"]).history.records
    [refusal] = [record for record in records if record.kind == "refused-command"]
    assert refusal.reason != refusal.recorded

    csv.DictWriter(io.StringIO(), Record.__struct_fields__).writerows(map(asdict, records))
    assert len(astuple(refusal)) == len(msgspec.json.decode(msgspec.json.encode(refusal))) == 5
    assert {refusal} == {Record(*astuple(refusal))}
    for other in (copy.copy(refusal), copy.deepcopy(refusal), pickle.loads(pickle.dumps(refusal))):
        assert (other, other.reason, other.describe()) == (refusal, refusal.reason, refusal.describe())
