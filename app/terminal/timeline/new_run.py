"""The form for a setup: scenario, protocol, seed and parameters. It begins a new run, or replays the open one.

The current run continues until the new one starts, and is saved then.
"""

import re
from contextlib import suppress
from functools import partial
from itertools import groupby
from typing import Final, NamedTuple

from msgspec.structs import replace
from textual import on
from textual.widgets import Input, Select, Static

from app.base.text import clean
from app.run.commands.caveats import describe_network
from app.run.differences import read_setup
from app.run.futures.what_if import describe_idle_value, describe_replay, find_obstacle
from app.run.new_run import (
    HASH_RATE,
    OTHER,
    RunParameter,
    build_scenario,
    get_key,
    list_other_settings,
    list_parameters,
    read_seed,
    set_protocol,
    warn_of_memory,
)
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
from app.terminal.shell.forms import Act, Dialog, Form, FormButton, Refused, Values
from app.terminal.timeline.nodes_and_plan import RENUMBERED, Draft, PlanDialog
from app.terminal.timeline.parameter_form import Heading, ParameterField, ParameterForm
from app.terminal.timeline.switching import check_own, find_refusal, find_selected_payment, replay_with
from app.terminal.wallet_dialogs.program import WalletProgram
from app.views.network.consensus import parse_hash_rate
from chain.errors import ChainroomError, InvalidScenario
from chain.scenario import Scenario, get_consensus_parameters
from chain.simulation.commands import RequestCoins

DEFAULT: Final = "classroom"
NODES: Final = "network.nodes"
INTERVAL_ID: Final = "consensus-interval"
PLAN_KEY: Final = "f2"
WIDTH: Final = 96


class _Action(NamedTuple):
    title: str
    act: Act
    key: str


def ask_what_if(app: WalletProgram) -> None:
    """Open the form for replaying the run under a changed setup."""
    check_own(app)
    app.push_screen(NewRunScreen(is_what_if=True))


def ask_nodes_and_plan(app: WalletProgram) -> None:
    """Open the form with the list of its nodes and events on top."""
    app.push_screen(NewRunScreen(is_what_if=not find_refusal(app), opens_plan=True))


class NewRunScreen(Dialog):
    """Start a run with a protocol and parameters of your choice, or replay this run with them."""

    app: WalletProgram

    def __init__(self, protocol: str = "", *, is_what_if: bool = False, opens_plan: bool = False) -> None:
        """``protocol`` replaces that of the default scenario. ``is_what_if`` makes replaying the main action."""
        session = self.app.run_shown
        self._is_what_if = is_what_if
        self._selected = find_selected_payment(self.app)
        self._present = read_shipped_scenario(DEFAULT) if session.is_lesson else read_setup(session.simulation)
        self._base = read_shipped_scenario(DEFAULT_SCENARIO) if protocol else self._present
        """The scenario as it was chosen, with its own protocol."""
        self._scenario = _replace_protocol(self._base, protocol) if protocol else self._base
        self._to_replay: Scenario | None = None
        self._opens_plan = opens_plan
        self._drafts: dict[str, Draft] = {}
        """The scenarios whose nodes or plan have been edited, by name."""
        self._entered: dict[str, str] = {}
        """What the user has typed or chosen for this scenario, by key. It outlasts a change of protocol."""
        super().__init__(self._build_form(str(session.simulation.seed)))

    def on_mount(self) -> None:
        """Go on to the nodes and the plan, if they were asked for."""
        if self._opens_plan:
            self.call_after_refresh(self.form.do, self._open_plan)

    def _begin(self, name: str = "") -> None:
        """Begin a question with what is changed most."""
        super()._begin(name or (INTERVAL_ID if self._is_what_if else ""))

    def _list_scenarios(self) -> list[tuple[str, str]]:
        running = self._present
        own = [] if running.name in list_offered_scenarios() else [(clean(running.title or running.name), running.name)]
        return [*own, *list_scenario_titles()]

    def _build_form(self, seed: str) -> Form:
        scenario = self._scenario
        protocol = str(get_consensus_parameters(scenario).protocol)
        protocols = [(find_presentation(name).title, name) for name in rank_protocols()]
        start = f"The nodes, people and rules to start from. On the command line, this one is called {scenario.name}."
        luck = "The seed controls all randomness: the same seed gives the same run."
        presentation = find_presentation(protocol)
        rows: list[ParameterField | Heading] = [
            ParameterField("scenario", "scenario", scenario.name, start, choices=self._list_scenarios()),
            ParameterField("protocol", "protocol", protocol, presentation.suits[1], choices=protocols),
            ParameterField("seed", "seed", seed, luck, check=lambda values: read_seed(values["seed"])),
        ]
        for is_own, parameters in groupby(list_parameters(scenario), lambda found: found.key.startswith("consensus.")):
            rows.append(Heading(presentation.title if is_own else "Network"))
            rows += [_build_field(scenario, parameter, self._entered) for parameter in parameters]
        *others, main = self._list_actions()
        return ParameterForm(
            "What if…" if self._is_what_if else "New run",
            self._describe(scenario),
            rows,
            button=main.title,
            act=main.act,
            key=main.key,
            others=[FormButton("Nodes and plan…", self._open_plan, PLAN_KEY), *(FormButton(*one) for one in others)],
            width=WIDTH,
        )

    def _list_actions(self) -> list[_Action]:
        """Return what can be done with the setup. The main action is the last."""
        begin = _Action("Begin", self._begin_run, "ctrl+s")
        what_if = _Action("What if", self._replay_run, "f3")
        if find_refusal(self.app):
            return [begin]
        return [begin, what_if] if self._is_what_if else [what_if, begin]

    def _open_plan(self, values: Values) -> None:
        scenario = self._read_scenario(values)
        draft = self._get_draft()._replace(scenario=scenario)
        ways = [(action.title, action.key) for action in self._list_actions()]
        kept = self._present.network.nodes if self._base is self._present else 0
        dialog = PlanDialog(draft, read_seed(values["seed"]), ways, kept)

        async def go_on(key: str | None) -> None:
            if dialog.draft != draft:
                self._drafts[self._base.name] = dialog.draft
                self._scenario = dialog.draft.scenario
                self._entered.clear()
                await self.show(self._build_form(values["seed"]), instead=True)
            for button in self.form.buttons:
                if button.key == key:
                    button.press()

        self.app.push_screen(dialog, go_on)

    def _get_draft(self) -> Draft:
        return self._drafts.get(self._base.name, Draft(self._base))

    def action_back(self) -> None:
        """Close, but ask before changes to nodes or the plan are lost."""
        if not self._drafts:
            super().action_back()
            return
        lead = "Your changes to the nodes and the plan haven't been used yet. Go back to begin a run with them."
        question = Dialog(Form("Discard your changes?", lead, button="Discard", variant="error"))
        self.app.push_screen(question, self._discard)

    def _discard(self, is_confirmed: object) -> None:
        if is_confirmed:
            self.dismiss()

    def _describe(self, scenario: Scenario) -> str:
        if self._get_draft().is_renumbered:  # nodes with the same number can't be compared
            return RENUMBERED
        if self._is_what_if and self._base is self._present:
            return describe_replay(self.app.run_shown.simulation, scenario)
        return find_description(scenario) or scenario.title

    @on(Select.Changed, "#scenario, #protocol")
    async def on_chosen(self, event: Select.Changed) -> None:
        """Update the form for the selected scenario or protocol."""
        values = self.form.read()
        common = list[str]()
        name = values["scenario"]
        protocol = values["protocol"]
        if name != self._base.name:  # another protocol than the last scenario's was chosen by hand, and stays
            self._entered.clear()
            is_usual = protocol == get_consensus_parameters(self._base).protocol
            self._base = self._present if name == self._present.name else read_shipped_scenario(name)
            if is_usual:
                protocol = get_consensus_parameters(self._base).protocol
        elif protocol == get_consensus_parameters(self._scenario).protocol:
            return
        else:
            common = [
                parameter.key
                for parameter in list_parameters(self._scenario)
                if parameter.key.startswith(("access.", "network."))
            ]
        self._scenario = _replace_protocol(self._get_draft().scenario, protocol)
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
    @on(Select.Changed)
    def on_typed(self) -> None:
        """Keep the description true, and warn of values without effect and of runs that need very much memory."""
        with suppress(ChainroomError):  # the form shows it
            values = self.form.read()
            scenario = self._read_scenario(values)
            self.form.query_one(".lead", Static).update(self._describe(scenario))
            warning = warn_of_memory(scenario) or describe_network(scenario, read_seed(values["seed"]))
            self.form.show_message(self._describe_idle(scenario, values) or warning)

    def _describe_idle(self, scenario: Scenario, values: Values) -> str:
        return describe_idle_value(self._base, scenario, map(get_key, list_other_settings(values[OTHER])))

    def _read_scenario(self, values: Values) -> Scenario:
        _check(self._scenario, NODES, values)
        typed = {
            parameter.key: _read(parameter.key, values[parameter.key]) for parameter in list_parameters(self._scenario)
        }
        return build_scenario(self._scenario, typed)

    def _begin_run(self, values: Values) -> None:
        scenario = self._read_scenario(values)
        seed = read_seed(values["seed"])
        self.app.open_run(Source("scenario", self._scenario.name, scenario, seed, self._list_orders(scenario)))

    def _replay_run(self, values: Values) -> bool:
        scenario = self._read_scenario(values)
        if self._base is not self._present:
            raise Refused("Another scenario needs a new run. Choose Begin.", "scenario")
        if self._get_draft().is_renumbered:
            raise Refused(f"{RENUMBERED} Choose Begin.")
        obstacle = find_obstacle(self.app.run_shown.simulation, scenario, read_seed(values["seed"]))
        if problem := obstacle or self._describe_idle(scenario, values):
            raise Refused(problem, OTHER if values[OTHER] else "")
        self._to_replay = scenario
        return True

    def on_unmount(self) -> None:
        """Start a replay only now, since this dialog would take the replay's own with it as it closes."""
        if self._to_replay is not None:
            self.app.start(replay_with, self.app, self._to_replay, self._selected)

    def _list_orders(self, scenario: Scenario) -> tuple[RequestCoins, ...]:
        """Ask the new network's faucet for coins if the user has some here, so that they can go on paying."""
        account = self.app.wallets.account
        if account is None or not self.app.payments.compute_account(account.address).balance.spendable:
            return ()
        return (RequestCoins(0, account.address, FAUCET_AMOUNT * scenario.ledger.gwei),)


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
        advice = f"keep {scenario.network.nodes} here and remove some with {PLAN_KEY}, or choose {DEFAULT}"
        raise Refused(f"this scenario needs more nodes; for a smaller network, {advice}", NODES) from error


def _read(key: str, text: str) -> str:
    if key == HASH_RATE:
        return str(parse_hash_rate(text))
    if key == OTHER:
        return text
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
