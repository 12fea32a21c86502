"""Consortium networks: permissions, members and public chain from a scenario's ``[access]`` and ``[public]`` tables.

Each node has a member account, with a key and coins at genesis, which sends the confidential payloads. Simulated users
and the faucet exist in every network. Users send through the node they are assigned to.
"""

import re
from collections.abc import Mapping
from typing import Any, Final

from chain.access import Access, AccessParameters, Right
from chain.errors import InvalidAddress, InvalidScenario
from chain.randomness import draw_bytes
from chain.rules_version import RULES_VERSION, merge_tables, read_earlier_defaults
from chain.simulation.signer import Signer
from chain.units import Address
from chain.wallet.address import decode_address
from chain.wording import describe_unknown_node

MEMBER_COINS: Final = 1_000
"""Coins of each member account at genesis."""
SENDERS: Final = '"people", "members", "faucet", a node such as "n03" (its users), or an address cr1…'
NODE_LISTS: Final = (("join", Right.JOIN), ("read", Right.READ), ("propose", Right.PROPOSE))
PUBLIC_TABLE: Final[dict[str, Any]] = {
    "name": "public",
    "title": "Public chain",
    "network": {"nodes": 8, "topology": "random", "degree": 3, "relay": "push", "shares": "even"},
    "consensus": {"protocol": "proof-of-work", "interval": "10s", "confirmations": 6, "grind_hashes": 256},
    "ledger": {"chain_id": 1_000_003, "gas_limit": 420_000, "initial_subsidy": 5_000_000_000},
    "nodes": {"hash_rate_per_s": 1_000_000_000_000, "hash_rate_deviation_percent": 40},
    "traffic": {"rate_per_s": 0.2, "people": 12},
}
"""Defaults for the public chain of a hybrid network, which ``[public]`` overrides."""


def build_members(seed: int, nodes: int) -> tuple[Signer, ...]:
    """Return each node's member account."""
    return tuple(Signer(draw_bytes(seed, 32, "member-key", node)) for node in range(nodes))


def merge_public_table(table: Mapping[str, Any], rules_version: int = RULES_VERSION) -> dict[str, Any]:
    """Return the settings of a hybrid network's public chain: the defaults, overridden by the scenario's table."""
    return merge_tables(read_earlier_defaults(rules_version).get("public", PUBLIC_TABLE), table)


def check_access(parameters: AccessParameters, nodes: int) -> None:
    """Check the allowlists against the network and each other. Raises InvalidScenario naming the key."""
    lists = {key: getattr(parameters, key) for key, _ in NODE_LISTS}
    if parameters.kind == "public":
        for key, listed in (lists | {"send": parameters.send}).items():
            if listed is not None:
                sentence = "This list can only be used if access.kind is private or hybrid."
                raise InvalidScenario(
                    f"access.{key}", str(list(listed)), "a list under access.kind private or hybrid", sentence=sentence
                )
        return
    resolved = _resolve_nodes(parameters, nodes)
    for key, listed in lists.items():
        for index, node in enumerate(listed or ()):
            if node >= nodes:
                raise InvalidScenario(
                    f"access.{key}[{index}]", node, f"0 to {nodes - 1}", sentence=describe_unknown_node(node, nodes)
                )
    for (lower, _), (upper, _) in (NODE_LISTS[:2], NODE_LISTS[1:]):
        missing = sorted(set(resolved[upper]) - set(resolved[lower]))
        if missing:
            name = f"access.{upper}"
            phrase = f"among the nodes of access.{lower} ({', '.join(map(str, resolved[lower]))})"
            raise InvalidScenario(
                name, missing[0], f"nodes of access.{lower}: {', '.join(map(str, resolved[lower]))}", phrase=phrase
            )
    if not resolved["propose"]:
        allowed = "at least one node, otherwise there would be no blocks"
        sentence = "List at least one node, or there will be no blocks."
        raise InvalidScenario("access.propose", "[]", allowed, sentence=sentence)
    for index, name in enumerate(parameters.send or ()):
        _get_senders(name, f"access.send[{index}]", {"n": ()} | {f"n{node:02d}": () for node in range(nodes)})


def _resolve_nodes(parameters: AccessParameters, nodes: int) -> dict[str, tuple[int, ...]]:
    """Return the nodes on each list. A missing list defaults to that of the required right."""
    resolved = dict[str, tuple[int, ...]]()
    before = tuple(range(nodes))
    for key, _ in NODE_LISTS:
        listed = getattr(parameters, key)
        before = resolved[key] = before if listed is None else tuple(sorted(set(listed)))
    return resolved


def _get_senders(name: str, key: str, groups: Mapping[str, tuple[Address, ...]]) -> tuple[Address, ...]:
    if name in groups or name in ("people", "members", "faucet"):
        return groups.get(name, ())
    if re.fullmatch(r"n\d+", name):
        raise InvalidScenario(key, name, f"n00 to n{len(groups) - 2:02d}")
    try:
        return (decode_address(name),)
    except InvalidAddress:
        phrase = "'people', 'members', 'faucet', a node such as 'n03' (its users) or an address cr1…"
        raise InvalidScenario(key, name, SENDERS, phrase=phrase) from None


def build_access(
    parameters: AccessParameters,
    accounts: tuple[Address, ...],
    people: tuple[Address, ...],
    members: tuple[Address, ...],
    faucet: Address,
    everybody: tuple[Address, ...],
) -> Access:
    """Return the initial permissions. Raises InvalidScenario.

    ``accounts`` are the nodes' reward accounts, ``people`` the users by rank, and ``everybody`` the accounts that may
    send if there is no list of senders.
    """
    if parameters.kind == "public":
        return Access("public", accounts)
    nodes = len(accounts)
    residents = tuple((*people[node::nodes], *members[node : node + 1]) for node in range(nodes))
    groups = {"people": people, "members": members, "faucet": (faucet,)}
    groups |= {f"n{node:02d}": those for node, those in enumerate(residents)}
    senders = [one for name in parameters.send or () for one in _get_senders(name, "access.send", groups)]
    senders = senders if parameters.send is not None else list(everybody)
    resolved = _resolve_nodes(parameters, nodes)
    allowed: dict[Right, tuple[Any, ...]] = {right: resolved[key] for key, right in NODE_LISTS}
    return Access(parameters.kind, accounts, residents, allowed | {Right.SEND: tuple(dict.fromkeys(senders))})
