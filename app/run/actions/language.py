"""The actions that a lesson's author can write, such as ``partition half for 2m`` or ``mine-block node=3``.

An action is a fault (app/run/faults/syntax.py), an attack (``attack double-spend``, optionally followed by
``defended``), a payment or call, or any other engine command with its fields. ``maker`` stands for the proposer of the
newest block; under Raft, that is the leader.

Payments and calls are ``faucet``, ``pay 5 to Ana``, ``deploy token Gold G 9 1000`` and ``call token burn 5``. The last
person of the run signs. ``with 10`` at the end of a call sends coins along. app/run/actions/payments.py has the
options of payments, and app/run/actions/accounts.py the names of accounts.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from typing import Any, Final

import msgspec

from app.base.formatting import read_amount
from app.run.actions.accounts import LEARNER, describe_accounts, find_lesson_account, read_lesson_account
from app.run.actions.credentials import CERTIFY, write_issue
from app.run.actions.payments import (
    BIDS,
    PAY,
    REPLAY,
    build_bids,
    build_payment,
    build_replay,
    build_transaction_from,
)
from app.run.actions.roles import list_planned_contracts, list_roles
from app.run.actions.signing_requests import get_request
from app.run.actions.swaps import SANDWICH, build_sandwich
from app.run.actions.vouchers import CHANNEL, CONTRACT, REDEEM, build_closing, build_opening, read_voucher
from app.run.address_holders import Holders, is_lesson
from app.run.attacks import NETWORK_ATTACKS
from app.run.contracts import arranged
from app.run.contracts.calls import build_call, build_create
from app.run.contracts.contracts import ContractLibrary, list_deployed
from app.run.contracts.values import parse_value
from app.run.faults.syntax import parse_fault
from app.run.payments.payment import FAUCET_AMOUNT
from app.run.payments.signing import sign_action
from app.run.payments.tokens import get_token
from chain.contracts.abi import Abi, Function, encode_arguments
from chain.contracts.library import iter_names, load_artifact
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidAddress, InvalidInput
from chain.ledger.actions import Action, Transfer
from chain.ledger.transaction import encode_transaction
from chain.randomness import draw_bytes
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, NodeId, TimeUs, parse_span
from chain.wallet.address import decode_address
from chain.wording import quote_value

Plan = Callable[[Simulation], list[c.Command]]
"""Builds the commands for a run in its current state."""
MAKER: Final = "maker"
TERAHASH: Final = 10**12


def parse_timed(text: str) -> tuple[TimeUs, str]:
    """Return the time and the rest of a line such as ``30s stop n03``. Raises InvalidInput."""
    at, _, words = text.strip().partition(" ")
    return TimeUs(parse_span(at)), words.strip()


def parse_actions(texts: Iterable[str]) -> list[tuple[TimeUs, Plan]]:
    """Return the actions with their times. Raises InvalidInput."""
    return [(at_us, _parse_action(words)) for at_us, words in map(parse_timed, texts)]


def _parse_action(text: str) -> Plan:
    name, *rest = text.split() or [""]
    if MAKER in rest:
        _parse_action(text.replace(MAKER, "n00"))
        return lambda run: _parse_action(text.replace(MAKER, f"n{run.world.get_canonical(run.now_us).origin:02d}"))(run)
    if name == "attack":
        attack = next((attack for attack in NETWORK_ATTACKS if rest[:1] == [attack.name]), None)
        if attack is None or rest[1:] not in ([], ["defended"]):
            raise InvalidInput("attack", " ".join(rest), choices=(attack.name for attack in NETWORK_ATTACKS))
        return lambda simulation: attack.build(simulation.world, len(rest) > 1)
    if name in FORMS:
        return parse_ledger_action(text)
    commands = [parse_fault(text)] if name in c.FAULTS else [_parse_command(line) for line in _expand_ranges(text)]
    return lambda _: list(commands)


def _expand_ranges(text: str) -> list[str]:
    """Return a command once for each node in its ranges, such as ``node=0-3``."""
    found = re.search(r"\b(?:node|other)=((\d{1,2})-(\d{1,2}))(?!\S)", text)
    if found is None or int(found[2]) > int(found[3]):
        return [text]
    if len(re.findall(r"=\d+-", text)) > 2:
        raise InvalidInput("command", text, "at most two ranges of nodes")
    head = text[: found.start(1)]
    tail = text[found.end(1) :]
    nodes = range(int(found[2]), int(found[3]) + 1)
    return [line for node in nodes for line in _expand_ranges(f"{head}{node}{tail}")]


def _parse_command(text: str) -> c.Command:
    name, *fields = text.split() or [""]
    table = {"command": name} | {key: value for key, _, value in (field.partition("=") for field in fields)}
    try:
        command: c.Command = msgspec.convert(table, c.Command, strict=False)
    except msgspec.ValidationError as error:
        allowed = "a fault, 'attack NAME', or a command with its fields, such as: mine-block node=3"
        why = "" if str(error).startswith("Invalid value") else f" ({error})"  # an unknown name
        sentence = f"The command can't be {quote_value(text) or 'empty'}. It must be {allowed}{why}."
        raise InvalidInput("command", text, f"{allowed}{why}", sentence=sentence) from None
    return command


NODE: Final = NodeId(0)
FUNDED: Final = "funded"
_EXAMPLES: Final = "'pay 5 to Ana', 'deploy token Gold G 9 1000' or 'call token burn 5'"
ALLOWED: Final = "such as pay 5 to Ana, deploy token Gold G 9 1000, call token burn 5"


def parse_ledger_action(text: str) -> Callable[[Simulation], list[c.Command]]:
    """Return the plan for a text that begins with a key of ``FORMS``. Raises InvalidInput."""
    form, build = FORMS[text.split(maxsplit=1)[0]]
    if (found := re.fullmatch(form, text)) is None:
        raise InvalidInput("action", text, ALLOWED, phrase=f"something like {_EXAMPLES}")
    return lambda simulation: build(simulation.world, *found.groups(""))


def build_contract_action(world: World, sender: Address, text: str) -> Action:
    """Return the action of a text such as ``deploy token Gold G 9 1000`` or ``call token burn 5``.

    Of several contracts with the same name, the sender's latest is called. Raises InvalidInput.
    """
    if found := re.fullmatch(r"deploy (\w+)(.*)", text):
        if found[1] in arranged.list_names():  # the words after its name are edits
            return build_create(arranged.read_arrangement(found[1] + found[2]).load(), [])
        artifact = load_artifact(found[1], world.setup.rules_version)
        return build_create(artifact, parse_arguments(world, artifact.abi.constructor, _split_words(found[2])))
    if (found := re.fullmatch(r"call (\w+) (\w+)(.*?)(?: with (\S+))?", text)) is None:
        raise InvalidInput("action", text, ALLOWED, phrase=f"something like {_EXAMPLES}")
    address, abi = find_account(world, found[1], sender)
    words = _split_words(found[3])
    asked = _find_function(abi, found[2], len(words))
    value = read_amount(found[4] or "0", world.setup.ledger)
    return build_call(address, asked, parse_arguments(world, asked, words), value)


def describe_contract_action(text: str) -> str:
    """Return a text of ``build_contract_action`` as a sentence: ``Call “deposit” of “fixed vault” with 10 coins``."""
    text = re.sub(r"^deploy (\w+)", r"Deploy “\1”:", re.sub(r"^call (\w+) (\w+)", r"Call “\2” of “\1”:", text))
    text = re.sub(r":? with (\S+)$", r" with \1 coins", re.sub(r"'(.*?)'", r"“\1”", text))
    return text.removesuffix(":").replace("_", " ")


def _contract(world: World, text: str) -> list[c.Command]:
    person = get_people(world)[-1]
    action = build_contract_action(world, person.address, text)
    signed = sign_action(world, NODE, action, person, gas=world.setup.ledger.gas_limit // 2)
    return [c.SubmitTransaction(NODE, encode_transaction(signed))]


def _act_as(world: World, name: str, tip: str, text: str) -> list[c.Command]:
    """Deploy, call, commit or reveal as someone else, or with a tip."""
    sender = read_lesson_account(world, name).address
    if found := re.fullmatch(r"commit (\w+) (\w+)(?: for (\S+))?", text):
        text = _write_commit(world, found[1], found[2], find_address(world, found[3]) if found[3] else sender)
    elif found := re.fullmatch(r"reveal (\w+) (\w+)", text):
        text = _write_reveal(world, found[1], found[2])
    return [build_transaction_from(world, name, build_contract_action(world, sender, text), tip)]


def _call_as_each(world: World, names: str, text: str) -> list[c.Command]:
    return [command for name in names.split() for command in _act_as(world, name, "", text)]


def _certify(world: World, holder: str, age: str, issuer: str) -> list[c.Command]:
    return _act_as(world, issuer, "", write_issue(world.setup.seed, holder, int(age)))


def _sign_request(world: World, number: str) -> list[c.Command]:
    text = get_request(world.setup.seed, int(number)).action
    return [build_transaction_from(world, LEARNER, build_own_action(world, text))]


def _exploit_request(world: World, number: str) -> list[c.Command]:
    name, _, call = get_request(world.setup.seed, int(number)).theft.removeprefix("as ").partition(" ")
    return _act_as(world, name, "", call) if call else []


def is_own_action(text: str) -> bool:
    """Return whether a text is a plain payment or a call by the learner."""
    return re.fullmatch(r"pay \S+ to \S+|call \w+ \w+.*", text) is not None


def build_own_action(world: World, text: str) -> Action:
    """Return what the learner would sign for ``pay 5 to Ana`` or a call. Raises InvalidInput."""
    if found := re.fullmatch(r"pay (\S+) to (\S+)", text):
        return Transfer(find_address(world, found[2]), read_amount(found[1], world.setup.ledger))
    return build_contract_action(world, get_people(world)[-1].address, text)


def _sanction(world: World, name: str, behaviour: str, nodes: str) -> list[c.Command]:
    accounts = (bytes(find_address(world, name)),)
    return [c.TurnByzantine(int(node), behaviour, accounts) for node in re.findall(r"[0-9]+", nodes)]


def _spread(world: World, terahashes: str, names: str, first: str, last: str) -> list[c.Command]:
    """Divide a hash rate evenly among the first few of some nodes, and switch off the miners on the others."""
    nodes = range(int(first), min(int(last) + 1, world.node_count))
    if not 1 <= int(names) <= len(nodes):
        raise InvalidInput("names", names, between=(1, len(nodes)))
    each, rest = divmod(int(terahashes) * TERAHASH, int(names))
    rates = [each + rest, *[each] * (int(names) - 1), *[0] * (len(nodes) - int(names))]
    return [c.SetHashRate(NodeId(node), rate) for node, rate in zip(nodes, rates, strict=True)]


def _find_blocks(_: World, blocks: str, node: str) -> list[c.Command]:
    return [c.MineBlock(NodeId(int(node)))] * int(blocks)


def _knock_out(_: World, nodes: str) -> list[c.Command]:
    """Stop some nodes, and close their links by hand, so that their peers find no new ones."""
    return [kind(NodeId(int(node))) for node in re.findall(r"[0-9]+", nodes) for kind in (c.CutNode, c.StopNode)]


def _commit(world: World, contract: str, answer: str) -> list[c.Command]:
    return _contract(world, _write_commit(world, contract, answer, get_people(world)[-1].address))


def _write_commit(world: World, contract: str, answer: str, solver: Address) -> str:
    """Return the call that commits to an answer as sealed_puzzle.vy expects."""
    parameters = load_artifact("sealed_puzzle").abi.get_function("compute_commitment").inputs
    sealed = encode_arguments(parameters, (solver, answer, _draw_salt(world)))
    return f"call {contract} commit 0x{compute_keccak(sealed).hex()}"


def _reveal(world: World, contract: str, answer: str) -> list[c.Command]:
    return _contract(world, _write_reveal(world, contract, answer))


def _write_reveal(world: World, contract: str, answer: str) -> str:
    return f"call {contract} reveal {answer} 0x{_draw_salt(world).hex()}"


def _draw_salt(world: World) -> bytes:
    return draw_bytes(world.setup.seed, 32, "lesson", "salt")


def _request_coins(world: World) -> list[c.Command]:
    return [c.RequestCoins(NODE, get_people(world)[-1].address, FAUCET_AMOUNT * world.setup.ledger.gwei)]


def _pay(world: World, amount: str, name: str, options: str, keys: str) -> list[c.Command]:
    recipient = _find_funded(world) if name == FUNDED else find_address(world, name)
    return [build_payment(world, recipient, amount, options, keys)]


def _find_funded(world: World) -> Address:
    """Return the address that last asked the faucet for coins, which may be in the learner's own wallet."""
    requests = (command for command in reversed(world.history.commands.values()) if isinstance(command, c.RequestCoins))
    return next((Address(request.address) for request in requests), get_people(world)[-1].address)


def _replay(world: World, name: str, options: str) -> list[c.Command]:
    return [build_replay(world, name, options, find_address)]


def find_channel(world: World, payer: str) -> Address:
    """Return the payment channel that an account has opened last. Raises InvalidInput."""
    sender = read_lesson_account(world, payer).address
    for contract in reversed(list_deployed(world, world.now_us, ContractLibrary(), Holders(world))):
        is_own = [call.signed.sender for call in contract.interactions[:1]] == [sender]
        if is_own and contract.artifact and contract.artifact.name == CONTRACT:
            return contract.address
    raise InvalidInput("payer", payer, "an account whose channel is in a block")


def _redeem(world: World, text: str, payer: str, payee: str) -> list[c.Command]:
    channel = find_channel(world, payer)
    return [build_closing(world, payee, channel, read_voucher(world, text, payer, channel, find_address))]


FORMS: Final[dict[str, tuple[str, Callable[..., list[c.Command]]]]] = {
    "faucet": (r"faucet", _request_coins),
    "pay": (PAY, _pay),
    "replay": (REPLAY, _replay),
    "bids": (BIDS, build_bids),
    "as": (r"as (\S+)(?: tip ([0-9]{1,9}))? ((?:deploy|(?:call|commit|reveal) \w+) \w+.*)", _act_as),
    "each": (r"each of((?: \S+){1,15}?) (call \w+ \w+.*)", _call_as_each),
    "sandwich": (SANDWICH, build_sandwich),
    "certify": (CERTIFY, _certify),
    "sign": (r"sign request ([0-9]{1,2})", _sign_request),
    "exploit": (r"exploit request ([0-9]{1,2})", _exploit_request),
    "sanction": (r"sanction (\S+) by (censoring|boycotting) at((?: n[0-9]{1,5})+)", _sanction),
    "spread": (r"spread ([0-9]{1,6}) TH/s over ([0-9]{1,3}) of n([0-9]{1,3})-n([0-9]{1,3})", _spread),
    "find": (r"find ([0-9]{1,2}) blocks? at n([0-9]{1,3})", _find_blocks),
    "knock": (r"knock out((?: n[0-9]{1,5})+)", _knock_out),
    "channel": (CHANNEL, build_opening),
    "redeem": (REDEEM, _redeem),
    "commit": (r"commit (\w+) (\w+)", _commit),
    "reveal": (r"reveal (\w+) (\w+)", _reveal),
    "deploy": (r"(deploy \w+.*)", _contract),
    "call": (r"(call \w+ \w+.*)", _contract),
}


def _split_words(text: str) -> list[str]:
    return [word.strip("'") for word in re.findall(r"'[^']*'|\S+", text)]


def _find_function(abi: Abi, name: str, argument_count: int) -> Function:
    """Return a function by its name. The number of arguments tells overloaded ones apart. Raises InvalidInput."""
    fitting = [
        function for function in abi.functions if (function.name, len(function.inputs)) == (name, argument_count)
    ]
    return fitting[0] if len(fitting) == 1 else abi.get_function(name)


def parse_arguments(world: World, function: Function, words: Sequence[str]) -> list[Any]:
    """Return the arguments of a function. Addresses may be given by name. Raises InvalidInput."""
    if len(words) != len(function.inputs):
        names = ", ".join(parameter.name for parameter in function.inputs) or "nothing"
        sentence = (
            f"{function.name or 'deploy'}({names if function.inputs else ''}) takes "
            f"{len(function.inputs)} argument{'' if len(function.inputs) == 1 else 's'}, not {len(words)}."
        )
        raise InvalidInput(f"arguments of {function.name or 'deploy'}", " ".join(words), names, sentence=sentence)
    values = zip(function.inputs, words, strict=True)
    return [
        parse_value(parameter.type, word, world.setup.ledger, lambda name: find_address(world, name))
        for parameter, word in values
    ]


def find_account(world: World, name: str, sender: Address | None = None) -> tuple[Address, Abi]:
    """Return the address and ABI of a person, the latest contract of a name, or an account of accounts.py.

    Contracts deployed by ``sender`` come first. Raises InvalidInput.
    """
    contracts = _list_contracts(world, world.now_us, sender)
    if name in contracts:
        return contracts[name]
    if address := list_planned_contracts(world).get(name):
        return address, Abi()
    if role := list_roles(world).get(name):
        return role.signer.address, Abi()
    holders = Holders(world)
    if not is_lesson(world) and (address := holders.find(name)):
        return address, Abi()
    if address := holders.find_simulated(name):
        return address, Abi()
    if contract := _list_aliases(world, world.now_us).get(name):
        return contract
    if account := find_lesson_account(world, name):
        return account.address, Abi()
    if address := holders.find(name):  # in a lesson, students come last
        return address, Abi()
    with suppress(InvalidAddress):
        return decode_address(name.replace(" ", "")), Abi()
    raise InvalidInput("name", name, f"{_describe_contracts(world)}, {describe_accounts(world)}")


def find_contract(world: World, name: str, at_us: TimeUs) -> tuple[Address, Abi] | None:
    """Return the contract that had a name at some time; None if it was yet to be deployed. Raises InvalidInput."""
    if contract := _list_contracts(world, at_us).get(name) or _list_aliases(world, at_us).get(name):
        return contract
    if name in (*_list_contract_names(world), *iter_names(), *arranged.list_names()):
        return None
    raise InvalidInput("contract", name, _describe_contracts(world))


def _list_contract_names(world: World) -> list[str]:
    names = {*_list_contracts(world, world.now_us), *_list_aliases(world, world.now_us), *list_planned_contracts(world)}
    return sorted(name for name in names if re.fullmatch(r"\w+", name))


def _describe_contracts(world: World) -> str:
    names = _list_contract_names(world)
    return f"a contract in this run ({', '.join(names) or 'none so far'})"


def _list_contracts(world: World, at_us: TimeUs, sender: Address | None = None) -> dict[str, tuple[Address, Abi]]:
    """Return contracts under their names and those of their code. Those deployed by ``sender`` come first."""
    deployed = list_deployed(world, at_us, ContractLibrary(), Holders(world))
    own_last = sorted(
        deployed, key=lambda contract: [call.signed.sender for call in contract.interactions[:1]] == [sender]
    )
    found: dict[str, tuple[Address, Abi]] = {}
    for contract in own_last:
        names = (contract.name.replace(" ", "_"), contract.artifact.name if contract.artifact else "")
        found |= dict.fromkeys(names, (contract.address, contract.abi))
    return found


def _list_aliases(world: World, at_us: TimeUs) -> dict[str, tuple[Address, Abi]]:
    """Return contracts under their numbers, such as ``token_shop_2``, and tokens under their symbols."""
    found: dict[str, tuple[Address, Abi]] = {}
    counts = Counter[str]()
    for contract in list_deployed(world, at_us, ContractLibrary(), Holders(world)):
        if contract.artifact is not None:
            counts[contract.artifact.name] += 1
            found[f"{contract.artifact.name}_{counts[contract.artifact.name]}"] = contract.address, contract.abi
        if token := get_token(world, contract.address, at_us):
            found[token.symbol] = contract.address, contract.abi
    return found


def find_address(world: World, name: str) -> Address:
    """Return the address of an account or a contract. Raises InvalidInput."""
    return find_account(world, name)[0]
