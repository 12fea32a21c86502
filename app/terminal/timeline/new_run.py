"""The form for a new run, with scenario, protocol, seed and parameters.

The current run continues until the new one starts, and is saved then.
"""

import re
from contextlib import suppress
from functools import partial
from itertools import groupby
from typing import Final

from msgspec.structs import replace
from textual import on
from textual.widgets import Input, Select, Static

from app.run.new_run import RunParameter, build_scenario, list_parameters, read_seed, set_protocol, warn_of_memory
from app.run.payments.payment import FAUCET_AMOUNT
from app.run.protocols.presentation import find_presentation, rank_protocols
from app.run.saves.starting import (
    DEFAULT_SCENARIO,
    Source,
    find_description,
    list_offered_scenarios,
    list_scenario_titles,
    read_shipped_scenario,
)
from app.terminal.shell.forms import Dialog, Form, Values
from app.terminal.timeline.parameter_form import Heading, ParameterField, ParameterForm
from app.terminal.wallet_dialogs.program import WalletProgram
from app.views.network.consensus import parse_hash_rate
from chain.errors import ChainroomError, InvalidScenario
from chain.scenario import Scenario, get_consensus_parameters
from chain.simulation.commands import RequestCoins

DEFAULT: Final = "classroom"
HASH_RATE: Final = "nodes.hash_rate_per_s"
NODES: Final = "network.nodes"
WIDTH: Final = 96


class NewRunScreen(Dialog):
    """Start a run with a protocol and parameters of your choice."""

    app: WalletProgram

    def __init__(self, protocol: str = "") -> None:
        """``protocol`` replaces that of the default scenario."""
        simulation = self.app.run_shown.simulation
        running = simulation.scenario
        if not isinstance(running, Scenario) or running.name not in list_offered_scenarios():
            running = read_shipped_scenario(DEFAULT)
        self._scenario = _replace_protocol(read_shipped_scenario(DEFAULT_SCENARIO), protocol) if protocol else running
        self._entered: dict[str, str] = {}
        """What the user has typed or chosen for this scenario, by key. It outlasts a change of protocol."""
        super().__init__(self._build_form(str(simulation.seed)))

    def _build_form(self, seed: str) -> Form:
        scenario = self._scenario
        protocol = str(get_consensus_parameters(scenario).protocol)
        protocols = [(find_presentation(name).title, name) for name in rank_protocols()]
        start = f"The nodes, people and rules to start from. On the command line, this one is called {scenario.name}."
        luck = "The seed controls all randomness: the same seed gives the same run."
        presentation = find_presentation(protocol)
        rows: list[ParameterField | Heading] = [
            ParameterField("scenario", "scenario", scenario.name, start, choices=list_scenario_titles()),
            ParameterField("protocol", "protocol", protocol, presentation.suits[1], choices=protocols),
            ParameterField("seed", "seed", seed, luck, check=lambda values: read_seed(values["seed"])),
        ]
        for is_own, parameters in groupby(list_parameters(scenario), lambda found: found.key.startswith("consensus.")):
            rows.append(Heading(presentation.title if is_own else "Network"))
            rows += [_build_field(scenario, parameter, self._entered) for parameter in parameters]
        lead = _describe(scenario)
        return ParameterForm("New run", lead, rows, button="Begin", act=self._begin_run, key="ctrl+s", width=WIDTH)

    @on(Select.Changed, "#scenario, #protocol")
    async def on_chosen(self, event: Select.Changed) -> None:
        """Update the form for the selected scenario or protocol."""
        values = self.form.read()
        common = list[str]()
        name = values["scenario"]
        protocol = values["protocol"]
        shipped = read_shipped_scenario(name)
        if name != self._scenario.name:  # another protocol than the last scenario's was chosen by hand, and stays
            self._entered.clear()
            if protocol == get_consensus_parameters(read_shipped_scenario(self._scenario.name)).protocol:
                protocol = get_consensus_parameters(shipped).protocol
        elif protocol == get_consensus_parameters(self._scenario).protocol:
            return
        else:
            common = [
                parameter.key
                for parameter in list_parameters(self._scenario)
                if parameter.key.startswith(("access.", "network."))
            ]
        self._scenario = _replace_protocol(shipped, protocol)
        with suppress(ChainroomError):  # an invalid value is not kept
            self._scenario = build_scenario(self._scenario, {key: values[key] for key in common})
        await self.show(self._build_form(values["seed"]), instead=True, focus=str(event.select.id))

    @on(Input.Changed)
    @on(Select.Changed)
    def on_entered(self, event: Input.Changed | Select.Changed) -> None:
        """Remember a parameter that the user has changed. A new field also reports its first value."""
        field = event.control.parent
        if field not in self.form.fields:
            return
        for parameter in list_parameters(self._scenario):
            if parameter.key == field.name and (parameter.key in self._entered or event.value != _show(parameter)):
                self._entered[parameter.key] = str(event.value)

    def on_descendant_focus(self) -> None:
        """Show the field's help."""
        assert isinstance(self.form, ParameterForm)
        self.form.explain_focus()

    @on(Input.Changed)
    def on_typed(self) -> None:
        """Keep the description true, and warn of runs that need very much memory."""
        with suppress(ChainroomError):  # the form shows it
            scenario = self._read_scenario(self.form.read())
            self.form.query_one(".lead", Static).update(_describe(scenario))
            self.form.show_message(warn_of_memory(scenario))

    def _read_scenario(self, values: Values) -> Scenario:
        typed = {
            parameter.key: _read(parameter.key, values[parameter.key]) for parameter in list_parameters(self._scenario)
        }
        return build_scenario(self._scenario, typed)

    def _begin_run(self, values: Values) -> None:
        scenario = self._read_scenario(values)
        seed = read_seed(values["seed"])
        self.app.open_run(Source("scenario", self._scenario.name, scenario, seed, self._list_orders(scenario)))

    def _list_orders(self, scenario: Scenario) -> tuple[RequestCoins, ...]:
        """Ask the new network's faucet for coins if the user has some here, so that they can go on paying."""
        account = self.app.wallets.account
        if account is None or not self.app.payments.compute_account(account.address).balance.spendable:
            return ()
        return (RequestCoins(0, account.address, FAUCET_AMOUNT * scenario.ledger.gwei),)


def _describe(scenario: Scenario) -> str:
    return find_description(scenario) or scenario.title


def _replace_protocol(scenario: Scenario, protocol: str) -> Scenario:
    """Return the scenario with a protocol. If it is another one, the description says so."""
    if protocol == get_consensus_parameters(scenario).protocol:
        return scenario
    text = f"“{scenario.title}” with another protocol: {find_presentation(protocol).title}."
    return replace(set_protocol(scenario, protocol), description=text)


def _check(scenario: Scenario, key: str, values: Values) -> None:
    try:
        build_scenario(scenario, {key: _read(key, values[key])})
    except InvalidScenario as error:
        if key != NODES or error.thing == NODES:
            raise
        raise ChainroomError(f"this scenario needs more nodes; for a smaller network, choose {DEFAULT}") from error


def _read(key: str, text: str) -> str:
    if key == HASH_RATE:
        return str(parse_hash_rate(text))
    return re.sub(r"(?<=\d) +(?=[a-z]+$)", "", text)  # screens write a space before the unit


def _show(parameter: RunParameter) -> str:
    """Return a value as people write it: 1T instead of twelve zeros."""
    units = {"T": "0" * 12, "G": "0" * 9, "M": "0" * 6} if parameter.key == HASH_RATE else {}
    unit = next((unit for unit, zeros in units.items() if parameter.value.endswith(zeros)), "")
    return parameter.value.removesuffix(units.get(unit, "")) + unit


def _build_field(scenario: Scenario, parameter: RunParameter, entered: dict[str, str]) -> ParameterField:
    value = entered.get(parameter.key)
    if value is None or (parameter.choices and value not in parameter.choices):
        value = _show(parameter)
    return ParameterField(
        parameter.key,
        parameter.label,
        value,
        parameter.help or parameter.allowed,
        choices=[(choice, choice) for choice in parameter.choices],
        check=partial(_check, scenario, parameter.key),
    )
