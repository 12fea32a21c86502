"""Parameters of a network: the ``[network]`` table of a scenario. This module does not import numpy."""

from typing import Any, Final, Literal

import msgspec

from chain.errors import InvalidScenario
from chain.network.regions import OUT_DEGREES, REGIONS, SHARES, YEARS

MAX_NODES: Final = 20_000
MAX_COMPLETE: Final = 1_000
MAX_DEGREE: Final = 1_000
MAX_DELAY_US: Final = 86_400_000_000


class NetworkParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True, kw_only=True, repr_omit_defaults=True):
    """The shape and the speed of a network; every field has a key of the same name in a scenario's ``[network]``."""

    nodes: int = 12
    """Number of nodes, up to 20 000."""
    topology: Literal["ring", "complete", "random", "regular", "small-world", "explicit"] = "random"
    """How the nodes are connected."""
    degree: int = 3
    """Connections of each node; in a random topology those it opens, which makes about twice as many in all."""
    degrees: str = ""
    """Random topology: a measured distribution instead of ``degree``: btc2015, ltc or doge."""
    rewire_per_mille: int = 100
    """Small-world topology: the share of links, in thousandths, that lead to a random node instead of a near one."""
    edges: tuple[tuple[int, int], ...] = ()
    """Explicit topology: the links, as pairs of nodes."""
    relay: Literal["push", "announce"] = "push"
    """How blocks travel: sent to all neighbours at once, or announced first and then fetched, one upload at a time."""
    year: int = 2019
    """The year whose measured latency and bandwidth are used: 2015, 2019 or 2021."""
    shares: str = "btc2019"
    """How nodes are distributed over the regions: btc2015, btc2019, btc2021, ltc, doge or even."""
    regions: tuple[str, ...] = ()
    """The regions of the nodes, in turn (NA, EU, SA, AP, JP, AU); replaces ``shares`` when given."""
    delay_model: Literal["regions", "constant", "uniform"] = "regions"
    """Measured latency and bandwidth by region; or a delay of ``delay_us``, or of 0.5 to 1.5 times that."""
    delay_us: int = 100_000
    """The delay of the models constant and uniform, in µs, with nothing added for bandwidth or processing."""
    compact_blocks: bool = False
    """With ``relay = "announce"``: 96.4 % of the nodes exchange compact blocks (BIP 152)."""
    block_bytes: int = 0
    """Block size assumed when computing transfer times; 0 uses each block's real size."""
    dandelion: bool = False
    """Hide where payments come from: they first travel from node to node, and then to all (Dandelion++)."""

    def __post_init__(self) -> None:
        """Check the parameters. Raises InvalidScenario naming the key."""
        rules: dict[str, tuple[bool, dict[str, Any]]] = {
            "nodes": (1 <= self.nodes <= MAX_NODES, {"between": (1, MAX_NODES)}),
            "year": (self.year in YEARS, {"choices": map(str, YEARS)}),
            "shares": (self.shares in SHARES, {"choices": SHARES}),
            "degrees": (self.degrees in ("", *OUT_DEGREES), {"choices": OUT_DEGREES}),
            "regions": (all(name in REGIONS for name in self.regions), {"choices": REGIONS}),
            "delay_us": (1 <= self.delay_us <= MAX_DELAY_US, {"between": (1, MAX_DELAY_US)}),
            "block_bytes": (0 <= self.block_bytes <= 10**10, {"between": (0, 10**10)}),
            "rewire_per_mille": (0 <= self.rewire_per_mille <= 1000, {"between": (0, 1000)}),
        }
        errors = [
            InvalidScenario(f"network.{key}", getattr(self, key), **allowed)
            for key, (fits, allowed) in rules.items()
            if not fits
        ]
        if errors:
            raise InvalidScenario.gather([mistake for error in errors for mistake in error.list_mistakes()])
        self._check_topology()

    def _check_topology(self) -> None:
        nodes = self.nodes
        degree = self.degree
        if self.topology == "complete":
            _check("nodes", nodes, nodes <= MAX_COMPLETE, f"at most {MAX_COMPLETE} in a complete topology")
        elif self.topology == "random" and not self.degrees:
            if not 1 <= degree <= MAX_DEGREE:
                raise InvalidScenario("network.degree", degree, between=(1, MAX_DEGREE))
        elif self.topology == "regular":
            fits = 2 <= degree < nodes and degree * nodes % 2 == 0
            allowed = f"2 to {nodes - 1} with {nodes} nodes, and nodes × degree must be even"
            number = "an even number" if nodes % 2 else "a number"
            _check("degree", degree, fits, allowed, phrase=f"{number} from 2 to {nodes - 1} with {nodes} nodes")
        elif self.topology == "small-world":
            fits = 2 <= degree < nodes and degree % 2 == 0
            _check("degree", degree, fits, f"an even number from 2 to {nodes - 1} with {nodes} nodes")
        elif self.topology == "explicit":
            _check_edges(nodes, self.edges)


def _check(key: str, value: object, fits: bool, allowed: str, phrase: str = "") -> None:
    if not fits:
        raise InvalidScenario(f"network.{key}", value, allowed, phrase=phrase)


def _check_edges(nodes: int, edges: tuple[tuple[int, int], ...]) -> None:
    seen = set()
    for one, other in edges:
        fits = 0 <= one < nodes and 0 <= other < nodes and one != other
        _check("edges", (one, other), fits, f"pairs of two different nodes from 0 to {nodes - 1}")
        pair = (min(one, other), max(one, other))
        _check("edges", (one, other), pair not in seen, "each pair once")
        seen.add(pair)
