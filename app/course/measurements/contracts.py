"""Contracts: the step's calls and their results. A contract is named as in actions, by its latest deployment."""

from bisect import bisect_left

from app.course.probe import Probe
from app.run.address_holders import Holders
from app.run.contracts.contracts import ContractLibrary, Deployed, Interaction, list_deployed
from chain.contracts.abi import SELECTOR_BYTES
from chain.ledger.actions import Call
from chain.simulation.double_spend_attack import get_people
from chain.units import COIN


def measure_contract_coins(probe: Probe, contract: str) -> float:
    """Return the balance of a contract; -1 if it hasn't been deployed."""
    deployed = _find_contract(probe, contract)
    if deployed is None:
        return -1
    balance = probe.world.ledger.state(probe.head.hash).get_account(deployed.address).balance
    return balance / (COIN * probe.world.setup.ledger.gwei)


def measure_calls(probe: Probe, contract: str, function: str = "") -> int:
    """Return the number of calls of a contract, or of one of its functions, in the step's blocks."""
    return len(_list_calls(probe, contract, function))


def measure_own_successes(probe: Probe, contract: str, function: str = "") -> int:
    """Return how many of those calls came from the person who signs a lesson's actions, and succeeded."""
    learner = get_people(probe.world)[-1].address
    calls = _list_calls(probe, contract, function)
    return sum(call.receipt.is_success and call.signed.sender == learner for call in calls)


def measure_revert_reason(probe: Probe, contract: str) -> str:
    """Return why the step's latest failed call of a contract by that person reverted; empty if none did."""
    deployed = _find_contract(probe, contract)
    learner = get_people(probe.world)[-1].address
    for call in reversed(_list_calls(probe, contract, "")):
        if deployed is not None and call.signed.sender == learner and not call.receipt.is_success:
            return deployed.abi.explain_revert(call.receipt.output)
    return ""


def measure_call_result(probe: Probe, contract: str, function: str) -> int:
    """Return the number that the step's latest successful call of a function returned; -1 if there is none."""
    outputs = [call.receipt.output for call in _list_calls(probe, contract, function) if call.receipt.is_success]
    return int.from_bytes(outputs[-1][:32]) if outputs else -1


def _find_contract(probe: Probe, name: str) -> Deployed | None:
    for deployed in reversed(list_deployed(probe.world, probe.at_us, ContractLibrary(), Holders(probe.world))):
        if name in (deployed.name.replace(" ", "_"), deployed.artifact and deployed.artifact.name):
            return deployed
    return None


def _list_calls(probe: Probe, contract: str, function: str) -> list[Interaction]:
    deployed = _find_contract(probe, contract)
    if deployed is None:
        return []
    selector = deployed.abi.get_function(function).selector if function else None
    calls = []
    first = bisect_left(deployed.interactions, probe.since_us, key=lambda interaction: interaction.block.published_us)
    for interaction in deployed.interactions[first:]:
        action = interaction.signed.transaction.action
        if not isinstance(action, Call):
            continue
        if action.recipient == deployed.address and selector in (None, action.data[:SELECTOR_BYTES]):
            calls.append(interaction)
    return calls
