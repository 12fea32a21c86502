"""Scenarios: reading TOML into typed values and building simulations from them.

``apply_settings(scenario, ["network.nodes=40", …])`` overrides single keys. Errors name the key, the value and what is
allowed. ``[[event]]`` tables are commands with a time: ``at = "30m"``, ``command = "cut-node"``.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from operator import index
from typing import Annotated, Any, Literal

import msgspec
from msgspec import Meta

from chain.access import AccessParameters
from chain.consensus import registry
from chain.consensus.protocol_file import find_file_name
from chain.consensus.validators import ProtocolContext
from chain.consortium import MEMBER_COINS, build_access, build_members, check_access, merge_public_table
from chain.contracts.evm.forks import get_fork_in_version
from chain.economy.application_parameters import ApplicationParameters, build_application_signers
from chain.economy.traffic import People, Sharing, TrafficParameters, build_signers
from chain.errors import InvalidInput, InvalidScenario
from chain.ledger.parameters import LedgerParameters
from chain.names import NodeNames, PersonNames, check_name, fold_name, read_id
from chain.network.parameters import MAX_NODES, NetworkParameters
from chain.network.placement import build_places, check_place
from chain.randomness import draw_below, draw_bytes, draw_normal
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION, merge_tables, read_earlier_defaults
from chain.scenario_nodes import (
    OPTIONAL_KEYS,
    NodeParameters,
    apply_shares,
    check_node,
    check_nodes,
    check_unique,
    iter_joining,
    read_node_names,
)
from chain.scenario_words import read_words
from chain.schema import AlreadyReported, list_keys, read_toml
from chain.simulation.anchoring import Anchoring
from chain.simulation.commands import Command, CutLink, Fault, OpenLink, SetLinkLag
from chain.simulation.fault_base import get_parameters
from chain.simulation.faults import check_fault
from chain.simulation.planned_payment import LAST_PERSON, OWN_NODE, Pay, get_rank
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.simulation.world import Actor, WorldSetup
from chain.toml_reader import TomlReader
from chain.units import COIN, COIN_DECIMALS, Address, NodeId, Span, TimeUs
from chain.wallet.address import is_address
from chain.wording import format_value, quote_value
from chain.work import KEY_WORK, spend

FAUCET_COINS = 10_000_000
ANCHOR_COINS = 100_000
"""Genesis balance of the consortium's account on the public chain of a hybrid network."""
MAX_SEED = (1 << 63) - 1
_WORD_DEFAULTS = {"nodes": NetworkParameters().nodes, "people": TrafficParameters().people, "decimals": COIN_DECIMALS}


class NodesParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True, repr_omit_defaults=True):
    """Defaults for all nodes; a ``[[node]]`` table overrides them."""

    hash_rate_per_s: Annotated[int, Meta(ge=0, le=10**18)] = 10**12
    """Mean hash rate of the miners, in hashes per second."""
    hash_rate_deviation_percent: Annotated[int, Meta(ge=0, le=100)] = 0
    """Standard deviation of the hash rates, in percent of the mean (normal distribution, at least 1 % of the mean)."""
    hash_rates_per_s: tuple[Annotated[int, Meta(ge=0, le=10**18)], ...] = ()
    """Hash rates of the first nodes, in order; the other nodes do not mine. If empty, all nodes mine."""
    stake_coins: Annotated[int, Meta(ge=0, le=10**9)] = 32
    """Stake of each validator, in coins. Ethereum: 32."""
    stakes_coins: tuple[Annotated[int, Meta(ge=0, le=10**9)], ...] = ()
    """Stakes of the first nodes, in order; the other nodes do not validate. If empty, all stakes are equal."""


class AccountParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One ``[[account]]`` table: an account with a balance in the genesis block."""

    address: Annotated[str, Meta(pattern="^0x[0-9a-fA-F]{40}$", description="0x and 40 hexadecimal digits, in quotes")]
    """The account's address: 20 bytes in hexadecimal, with 0x."""
    coins: Annotated[int, Meta(ge=0, le=10**18)]
    """The balance."""
    code: Annotated[
        str, Meta(pattern="^(0x([0-9a-fA-F]{2})*)?$", description="0x and hexadecimal bytes, in quotes")
    ] = ""
    """Bytecode, for a contract that exists from the start."""


class EventParameters(msgspec.Struct, frozen=True):
    """One ``[[event]]`` table: a scheduled command."""

    at: Span
    command: Command | Pay
    amount: str = ""
    """The command's amount as it was written, if that is in coins. Its units depend on the ledger's decimals."""


class ViewParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True, repr_omit_defaults=True):
    """How the interface displays the scenario. Has no effect on the run."""

    speed: Annotated[float, Meta(ge=0.1, le=10_000)] = 10.0
    """Virtual seconds per second."""
    layout: Literal["map", "graph", "ring"] = "map"
    """How the Network page arranges the nodes."""


Kind = Literal["lesson", "attack", ""]


class Scenario(msgspec.Struct, frozen=True, forbid_unknown_fields=True, repr_omit_defaults=True):
    """A complete run except for its seed and the user's commands."""

    name: str
    """Short name of the scenario; by default, that of its file."""
    title: str = ""
    """Title to show."""
    description: str = ""
    """What happens in the run, for lists of scenarios."""
    seed: Annotated[int, Meta(ge=0, le=MAX_SEED)] = 1
    """Seed if none is given."""
    until: Span = Span(2 * 3600 * 10**6)
    """Virtual time that ``chainroom run`` simulates without ``--until``."""
    network: NetworkParameters = NetworkParameters()
    consensus: dict[str, Any] = {}
    ledger: LedgerParameters = LedgerParameters()
    nodes: NodesParameters = NodesParameters()
    node: tuple[NodeParameters, ...] = ()
    traffic: TrafficParameters = TrafficParameters()
    application: tuple[ApplicationParameters, ...] = ()
    """Smart contracts and their simulated users."""
    event: tuple[EventParameters, ...] = ()
    access: AccessParameters = AccessParameters()
    public: dict[str, Any] = {}
    """The public chain of a hybrid network: a scenario with its own defaults."""
    view: ViewParameters = ViewParameters()
    account: tuple[AccountParameters, ...] = ()
    """Accounts with a balance in the genesis block, in addition to those of simulated people."""
    student: str = ""
    """Whose homework the run is. Lessons set it, and it has no effect on the run."""
    course_revision: Annotated[int, Meta(ge=1)] = 1
    """The revision of the course that has the run's lesson. Lessons set it, and it has no effect on the run."""
    seats: Annotated[int, Meta(ge=0, le=MAX_NODES)] = 0
    """How many participants can join, if more than there are nodes, which they then share. A class's lesson sets it."""
    is_own: bool = False
    """Whether it is neither a lesson nor an attack, although its name begins like theirs. Reading a file sets it."""

    @property
    def kind(self) -> Kind:
        """``lesson`` or ``attack`` for the runs of chainroom's lessons and attacks; otherwise empty."""
        return find_kind({"name": self.name, "is_own": self.is_own})


def find_kind(table: Mapping[str, Any]) -> Kind:
    """Return ``Scenario.kind`` for a plain table."""
    name = "" if table.get("is_own") else str(table.get("name"))
    if name.startswith("lesson-"):
        return "lesson"
    return "attack" if name.startswith("attack-") else ""


# Reading ---------------------------------------------------------------------------------------------------------


def load_scenario(text: str, name: str, *, file_name: str = "") -> Scenario:
    """Read a scenario from TOML. Raises InvalidScenario with all mistakes and their lines."""
    with TomlReader(InvalidScenario, text, f"scenario {name}", shown_name=file_name, layout=_list_keys) as reader:
        return _read_table(reader, {"name": name} | reader.parse(), RULES_VERSION)


def convert_scenario(table: dict[str, Any], rules_version: int = RULES_VERSION) -> Scenario:
    """Return the typed scenario of a plain table. Unset keys get the defaults of the rules version.

    Raises InvalidScenario with the names of the keys.
    """
    with TomlReader(InvalidScenario) as reader:
        return _read_table(reader, table, rules_version)


def _list_keys() -> dict[str, list[str]]:
    """Return the keys of each table. ``[consensus]`` has no type of its own, and takes those of every protocol."""
    consensus = [key for entry in registry.PROTOCOLS.values() for key in entry.parameters.__struct_fields__]
    return list_keys(Scenario) | {"consensus": ["protocol", *consensus]}


def _read_table(reader: TomlReader, table: dict[str, Any], rules_version: int) -> Scenario:
    nested = merge_tables(read_earlier_defaults(rules_version).get("scenario", {}), table)
    scenario = reader.convert(read_words(reader, nested, _WORD_DEFAULTS), Scenario)
    parameters = _check_tables(reader, scenario, rules_version)
    for key in scenario.consensus:  # the table has no types, and so would keep a number's quotes
        if type(value := getattr(parameters, str(key), None)) in (int, str):
            scenario.consensus[key] = value
    return scenario


def to_table(scenario: Scenario) -> dict[str, Any]:
    """Return the scenario as plain values for ``convert_scenario``."""
    table: dict[str, Any] = msgspec.to_builtins(scenario, enc_hook=str)
    table["event"] = [_flatten_event(entry) for entry in table["event"]]
    table["node"] = tuple(map(_leave_out_unset, table["node"]))
    if not scenario.traffic.names:
        del table["traffic"]["names"]
    if not scenario.student:  # earlier releases can then read the run
        del table["student"]
    if scenario.course_revision == 1:
        del table["course_revision"]
    if not scenario.seats:
        del table["seats"]
    if not scenario.is_own:
        del table["is_own"]
    return table


def _flatten_event(entry: dict[str, Any]) -> dict[str, Any]:
    in_coins = {"amount": entry["amount"]} if entry["amount"] else {}
    return {"at": entry["at"], **entry["command"], **in_coins}


def _leave_out_unset(entry: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in entry.items() if key not in OPTIONAL_KEYS or value not in ("", None)}


def apply_settings(scenario: Scenario, settings: Iterable[str] | Mapping[str, Any]) -> Scenario:
    """Return the scenario with settings applied: ``["network.nodes=40"]`` or ``{"network.nodes": 40}``.

    chain/settings.py builds such dictionaries with completion in editors. Raises InvalidScenario.
    """
    table = to_table(scenario)
    given = msgspec.to_builtins(settings, enc_hook=_to_plain) if isinstance(settings, Mapping) else {}
    settings = list(settings)
    with TomlReader(InvalidScenario, "\n".join(settings), layout=_list_keys) as reader:
        for setting in settings:
            with reader.within():
                _apply_setting(table, setting, given)
        scenario = _read_table(reader, table, RULES_VERSION)
    if "event" in given or "network.edges" in given:  # in files, events without a link have no effect
        _check_event_links(scenario)
    return scenario


def _apply_setting(table: dict[str, Any], setting: str, given: dict[str, Any]) -> None:
    """Apply ``key=value`` to a table, or a key whose value is in ``given``."""
    key, equals, text = setting.partition("=")
    value = given.get(setting, text.strip())
    path = [part.strip() for part in key.split(".")]
    if not (equals or given) or not all(path):
        sentence = "Write a setting as key=value, such as network.nodes=40."
        raise InvalidScenario("setting", setting, "key.name=value, such as network.nodes=40", sentence=sentence)
    for part in path[:-1]:
        table = table.setdefault(part, {})
        if not isinstance(table, dict):
            sentence = f"There is no key '{format_value(key)}', because '{format_value(part)}' is not a table."
            raise InvalidScenario("setting", key, f"a key that exists; {part} is not a table", sentence=sentence)
    table[path[-1]] = _parse_value(value) if isinstance(value, str) else value


def _check_event_links(scenario: Scenario) -> None:
    """Raise InvalidScenario if an event concerns a link that an explicit topology lacks."""
    if scenario.network.topology != "explicit":
        return
    links = {frozenset(edge) for edge in scenario.network.edges}
    for number, event in enumerate(scenario.event):
        command = event.command
        if isinstance(command, CutLink | OpenLink | SetLinkLag) and {command.node, command.other} not in links:
            raise InvalidScenario(f"event[{number}]", (command.node, command.other), "a link in network.edges")


def _to_plain(value: Any) -> Any:
    """Convert spans to text, and NumPy's values and other collections to Python's."""
    if isinstance(value, int):
        return str(value)
    return value.tolist() if hasattr(value, "tolist") else list(value)


def _parse_value(text: str) -> Any:
    """Parse a value as TOML. Unquoted words and durations are strings."""
    try:
        parsed = read_toml(f"value = {text}")
    except ValueError:
        return text
    return parsed["value"] if len(parsed) == 1 else text


def check_scenario(scenario: Scenario, rules_version: int = RULES_VERSION) -> None:
    """Check the constraints that the types cannot express. Raises InvalidScenario."""
    with TomlReader(InvalidScenario) as reader:
        _check_tables(reader, scenario, rules_version)


def _check_tables(reader: TomlReader, scenario: Scenario, rules_version: int) -> Any:
    """Check the tables against each other. Return the typed parameters of the protocol, unless they have a mistake."""
    with reader.within():
        check_nodes(reader, scenario.node, scenario.network.nodes)
    with reader.within():
        _check_people(reader, scenario)
    with reader.within():
        for number, event in enumerate(scenario.event):
            _check_event(reader, f"event[{number}]", event, scenario)
    with reader.within():
        if (count := len(scenario.nodes.hash_rates_per_s)) > (nodes := scenario.network.nodes):
            sentence = f"The list has {count} rates, but it can have at most {nodes}, one per node."
            allowed = f"at most {nodes}, one per node"
            raise InvalidScenario("nodes.hash_rates_per_s", f"{count} rates", allowed, sentence=sentence)
    parameters = None
    with suppress(AlreadyReported):
        parameters = _read_consensus(reader, scenario.consensus, rules_version)
    with reader.within():
        if scenario.application and scenario.ledger.decimals != COIN_DECIMALS:
            raise InvalidScenario("ledger.decimals", scenario.ledger.decimals, "9 in scenarios with applications")
    with reader.within():
        for number, application in enumerate(scenario.application):
            from chain.economy.applications import check_application  # slow import that most scenarios do not need

            with reader.within():
                check_application(application, f"application[{number}].name")
    with reader.within():
        check_access(scenario.access, scenario.network.nodes)
    with reader.within():
        if scenario.access.kind == "hybrid":
            get_public_scenario(scenario, rules_version)
        elif scenario.public:
            sentence = "The table [public] can only be used if access.kind is hybrid."
            raise InvalidScenario(
                "public", ", ".join(scenario.public), "nothing, unless access.kind is hybrid", sentence=sentence
            )
    return parameters


def _check_people(reader: TomlReader, scenario: Scenario) -> None:
    names = scenario.traffic.names
    if not names:
        return
    if len(names) > scenario.traffic.people:
        reader.refuse("traffic.names", f"There are {len(names)} names. Raise traffic.people to at least that number")
    nodes = {fold_name(entry.name): entry.index for entry in scenario.node}
    ranks: dict[str, int] = {}
    for rank, name in enumerate(names):
        with reader.at("traffic.names"):
            if name:
                check_name(name, is_node=False)
                check_unique(name, ranks.setdefault(fold_name(name), rank) == rank, "Another person")
                check_unique(name, nodes.get(fold_name(name), rank) == rank, "A node other than this person's")


def _check_event(reader: TomlReader, key: str, event: EventParameters, scenario: Scenario) -> None:
    for name in ("node", "other"):
        with reader.within(key):
            node = getattr(event.command, name, 0)
            is_payers_own = node == OWN_NODE and hasattr(event.command, "payer")  # one with a mistake is no ``Pay``
            if not is_payers_own:
                check_node(name, node, scenario.network.nodes)
    with reader.within(key):
        _check_fault(event.command, scenario)
        if isinstance(event.command, Pay):
            _check_party("from", event.command.payer, scenario.traffic.people)
            if (miner := read_id(event.command.to)) is None:
                _check_party("to", event.command.to, scenario.traffic.people)
            else:
                check_node("to", miner, scenario.network.nodes)


def _check_party(key: str, party: int | str, people: int) -> None:
    is_known = is_address(party) if isinstance(party, str) else LAST_PERSON <= party < people
    if not is_known:
        sentence = f"There is no person number {party}, since traffic.people is {people}. Raise it, or use a name."
        raise InvalidScenario(key, party, "the name of a simulated person", sentence=sentence)


def _check_fault(command: Command, scenario: Scenario) -> None:
    """Check the durations and location of a fault. Raises InvalidInput."""
    if isinstance(command, Fault):
        try:
            check_fault(command)
        except InvalidInput as error:
            raise _name_span_key(error, command) from None
        if location := getattr(command, "where", ""):
            names = [entry.name for entry in scenario.node if entry.name]
            check_place(build_places(scenario.network, scenario.seed), location, names)


def _name_span_key(error: InvalidInput, fault: Fault) -> InvalidInput:
    """Return an error about a span under the key that has it. A fault's own names for spans enter digests."""
    spans = {field.encode_name: getattr(fault, field.name) for field in get_parameters(type(fault))}
    spans["for"] = getattr(fault, "duration", None)
    keys = [key for key, text in spans.items() if text in (error.value, f"-{error.value}")]
    if error.thing not in ("span", "duration") or not keys:
        return error
    named = InvalidInput.gather([mistake._replace(key=keys[0]) for mistake in error.list_mistakes()])
    named.thing = error.thing
    return named


def get_public_scenario(scenario: Scenario, rules_version: int = RULES_VERSION) -> Scenario:
    """Return the scenario of a hybrid network's public chain. Raises InvalidScenario with keys under ``public``."""
    table = merge_tables({"ledger": {"decimals": scenario.ledger.decimals}}, scenario.public)
    with TomlReader(InvalidScenario) as reader, reader.within("public"):
        public = convert_scenario(merge_public_table(table, rules_version), rules_version)
    if public.access.kind != "public":
        raise InvalidScenario("public.access.kind", public.access.kind, "public")
    if public.ledger.decimals != scenario.ledger.decimals:
        raise InvalidScenario("public.ledger.decimals", public.ledger.decimals, "the number of ledger.decimals")
    if public.ledger.chain_id == scenario.ledger.chain_id:
        raise InvalidScenario("public.ledger.chain_id", public.ledger.chain_id, "a number other than ledger.chain_id")
    return public


def get_consensus_parameters(scenario: Scenario, rules_version: int = RULES_VERSION) -> Any:
    """Return the typed parameters of the scenario's consensus protocol. Raises InvalidScenario."""
    with TomlReader(InvalidScenario) as reader:
        return _read_consensus(reader, scenario.consensus, rules_version)


def _read_consensus(reader: TomlReader, table: dict[str, Any], rules_version: int) -> Any:
    names: Any = Literal[*registry.PROTOCOLS]
    protocol = table.get("protocol", "proof-of-work")
    if isinstance(protocol, str) and find_file_name(protocol):
        protocol = registry.find_loaded(protocol)
    elif isinstance(protocol, str) and protocol.endswith(".py"):
        allowed = "a protocol's name. Files are loaded only by --protocol, --set or chainroom.load_protocol"
        sentence = (
            f"Give a protocol's name, not the file {quote_value(protocol)}. "
            "Files are loaded only by --protocol, --set or chainroom.load_protocol."
        )
        raise InvalidScenario("consensus.protocol", protocol, allowed, sentence=sentence)
    protocol = reader.convert(protocol, names, "consensus.protocol")
    kind = registry.PROTOCOLS[protocol].parameters
    defaults = read_earlier_defaults(rules_version).get("consensus", {}).get(protocol, {})
    own = _leave_out_other_protocols(table, kind) | {"protocol": protocol}
    return reader.convert(defaults | own, kind, "consensus")


def _leave_out_other_protocols(table: dict[str, Any], kind: type[Any]) -> dict[str, Any]:
    """Drop keys that only other protocols have, so that a scenario runs under each of them."""
    others = {key for entry in registry.PROTOCOLS.values() for key in entry.parameters.__struct_fields__}
    return {key: value for key, value in table.items() if key in kind.__struct_fields__ or key not in others}


# Building --------------------------------------------------------------------------------------------------------


def compute_hash_rates(scenario: Scenario, seed: int) -> dict[NodeId, int]:
    """Return the hash rate of each node, in hashes per second."""
    nodes = scenario.nodes
    count = scenario.network.nodes
    if nodes.hash_rates_per_s:
        rates = list(nodes.hash_rates_per_s) + [0] * (count - len(nodes.hash_rates_per_s))
    elif nodes.hash_rate_deviation_percent:
        deviation = nodes.hash_rate_per_s * nodes.hash_rate_deviation_percent // 100
        least = max(1, nodes.hash_rate_per_s // 100)
        rates = [
            max(least, draw_normal(seed, nodes.hash_rate_per_s, deviation, "hash-rate", node)) for node in range(count)
        ]
    else:
        rates = [nodes.hash_rate_per_s] * count
    for entry in scenario.node:
        if entry.hash_rate_per_s is not None:
            rates[entry.index] = entry.hash_rate_per_s
    rates = apply_shares(rates, scenario.node, nodes.hash_rate_per_s)
    return {NodeId(node): rate for node, rate in enumerate(rates)}


def compute_stakes(scenario: Scenario) -> tuple[int, ...]:
    """Return the stake of each node, in units. Stakes beyond the last node are left out."""
    nodes = scenario.nodes
    count = scenario.network.nodes
    coins = [*nodes.stakes_coins, *[0] * count][:count] if nodes.stakes_coins else [nodes.stake_coins] * count
    return tuple(apply_shares([stake * COIN for stake in coins], scenario.node, nodes.stake_coins * COIN))


def read_names(scenario: Scenario) -> tuple[NodeNames, PersonNames]:
    """Return the names of a scenario's nodes and people."""
    nodes = read_node_names(scenario.node, scenario.network.nodes)
    return nodes, PersonNames(scenario.traffic.people, scenario.traffic.names, nodes.names)


def read_locations(scenario: Scenario) -> dict[int, str]:
    """Return the cities and regions that a scenario has chosen, by node."""
    return {entry.index: entry.place for entry in scenario.node if entry.place}


def iter_events(scenario: Scenario) -> Iterator[tuple[TimeUs, Command]]:
    """Yield what the run does by itself. Each planned payment gets the ranks and the node that it has here."""
    yield from iter_joining(scenario.node)
    people = scenario.traffic.people
    for entry in scenario.event:
        command = entry.command
        if isinstance(command, Pay):
            payer = get_rank(command.payer, people)
            to = command.to if isinstance(command.to, str) else get_rank(command.to, people)
            node = payer % scenario.network.nodes if command.node == OWN_NODE else command.node
            command = Pay(node=node, payer=payer, to=to, coins=command.coins)
        yield TimeUs(int(entry.at)), command


def build(
    scenario: Scenario,
    seed: int | None = None,
    more: Mapping[Address, int] | None = None,
    rules_version: int = RULES_VERSION,
) -> Simulation:
    """Return a simulation at its start. ``more`` adds genesis balances in units. Raises InvalidScenario."""
    seed = scenario.seed if seed is None else index(seed)
    if not 0 <= seed <= MAX_SEED:
        raise InvalidScenario("seed", seed, is_key=False, between=(0, MAX_SEED))
    if not OLDEST_RULES_VERSION <= rules_version <= RULES_VERSION:
        raise InvalidScenario(
            "rules version", rules_version, is_key=False, between=(OLDEST_RULES_VERSION, RULES_VERSION)
        )
    people_count = scenario.traffic.people + sum(application.people for application in scenario.application)
    spend(KEY_WORK * (scenario.network.nodes + people_count))
    parameters = get_consensus_parameters(scenario, rules_version)
    rates = compute_hash_rates(scenario, seed)
    protocol = registry.PROTOCOLS[parameters.protocol]
    signers = build_signers(seed, scenario.traffic)
    coin = scenario.ledger.coin
    faucet_seed = draw_bytes(seed, 32, "faucet-key")
    faucet = Signer(faucet_seed).address
    allocations = {signer.address: scenario.traffic.savings_coins * coin for signer in signers}
    allocations[faucet] = FAUCET_COINS * coin
    for number, application in enumerate(scenario.application):
        users = build_application_signers(seed, application, number)
        allocations |= {user.address: application.savings_coins * coin for user in users}
    accounts = tuple(Address(draw_bytes(seed, 20, "proposer", node)) for node in range(scenario.network.nodes))
    members = build_members(seed, scenario.network.nodes) if scenario.access.kind != "public" else ()
    allocations |= {member.address: MEMBER_COINS * coin for member in members}
    allocations |= {Address(bytes.fromhex(entry.address[2:])): entry.coins * coin for entry in scenario.account}
    allocations |= more or {}
    people, staff = (tuple(signer.address for signer in group) for group in (signers, members))
    access = build_access(
        parameters=scenario.access,
        accounts=accounts,
        people=people,
        members=staff,
        faucet=faucet,
        everybody=tuple(allocations),
    )
    nodes = scenario.network.nodes
    stakes = compute_stakes(scenario)
    context = ProtocolContext(
        seed=seed,
        nodes=nodes,
        hash_rates_per_s=rates,
        stakes=stakes,
        accounts=accounts,
        sponsor=faucet,
        rules_version=rules_version,
    )
    node_names, person_names = read_names(scenario)
    setup = WorldSetup(
        seed=seed,
        network=scenario.network,
        # the caller may have read the scenario with the current defaults
        ledger=_get_ledger(scenario, rules_version),
        allocations=allocations,
        is_lesson=scenario.kind == "lesson",
        seats=scenario.seats,
        proposers=accounts,
        build_consensus=partial(protocol.build, parameters, context),
        build_actors=partial(_build_actors, scenario, seed, signers, members, rules_version),
        faucet_seed=faucet_seed,
        events=tuple(iter_events(scenario)),
        access=access,
        node_names=node_names,
        person_names=person_names,
        locations=read_locations(scenario),
        rules_version=rules_version,
        codes={
            Address(bytes.fromhex(account.address[2:])): bytes.fromhex(account.code[2:])
            for account in scenario.account
            if account.code
        },
    )
    return Simulation(setup, _leave_out_other_files(scenario, protocol))


def _leave_out_other_files(scenario: Scenario, protocol: registry.ProtocolEntry) -> Scenario:
    """Drop the keys of protocol files that the run doesn't use, so that its save opens without them."""
    entries = [entry for entry in registry.PROTOCOLS.values() if entry.file is None or entry is protocol]
    known = {key for entry in entries for key in entry.parameters.__struct_fields__}
    table = {key: value for key, value in scenario.consensus.items() if key in known}
    return scenario if table == scenario.consensus else msgspec.structs.replace(scenario, consensus=table)


def _build_actors(
    scenario: Scenario, seed: int, signers: tuple[Signer, ...], members: tuple[Signer, ...], rules_version: int
) -> tuple[Actor, ...]:
    """Return the actors of a run. An actor's index is its position."""
    actors: list[Actor] = [People(seed, scenario.traffic, tuple(signer.copy() for signer in signers), 0)]
    for number, application in enumerate(scenario.application):
        from chain.economy.applications import build_application

        actors.append(build_application(seed, application, number, len(actors)))
    if scenario.access.payloads_per_1000_s and members:
        copies = tuple(member.copy() for member in members)
        actors.append(Sharing(seed, scenario.access.payloads_per_1000_s, copies, len(actors)))
    if scenario.access.kind == "hybrid":
        actors.append(_build_anchoring(scenario, seed, len(actors), rules_version))
    return tuple(actors)


def _get_ledger(scenario: Scenario, rules_version: int) -> LedgerParameters:
    fork = get_fork_in_version(scenario.ledger.fork, rules_version)
    return msgspec.structs.replace(scenario.ledger, fork=fork)


def _build_anchoring(scenario: Scenario, seed: int, index: int, rules_version: int) -> Anchoring:
    """Return the public chain of a hybrid network, under the same rules, and the account that anchors in it."""
    signer = Signer(draw_bytes(seed, 32, "anchor-key"))
    public_seed = draw_below(seed, MAX_SEED, "public-chain")
    described = get_public_scenario(scenario, rules_version)
    public = build(described, public_seed, {signer.address: ANCHOR_COINS * described.ledger.coin}, rules_version)
    return Anchoring(public, signer, scenario.access.anchor_every, index)
