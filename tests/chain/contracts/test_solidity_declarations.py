"""A storage layout follows from the sources alone, or else it is left out."""

import random

import pytest

from chain.contracts.solidity_declarations import read_declarations
from chain.contracts.solidity_layout import SyntaxTrees

LIBRARY = """
import "src/Shop.sol" as Cycle;
type Price is uint96;
contract Base {
    uint constant SIZE = 0x4;
    enum Kind { A, B }
    struct Node { uint8 a; mapping(uint => Node) kids; }
    uint8 base;
    constructor(uint) {}
}
contract Owned {
    /// @custom:storage-location erc7201:openzeppelin.storage.Ownable
    struct OwnableStorage { address _owner; }
}
"""
SHOP = """
import "parts/Base.sol" as Parts;
import {Base as Other, Price, Owned} from "../lib/Base.sol";
contract Base { uint8 own; }
contract Left is Other(1) { bool left; }
abstract contract Right is Parts.Base { int right; }
contract Shop is Base, Left, Right, Owned {
    uint immutable made = 1;
    uint transient lock;
    Price price;
    address payable public seller;
    function (uint) external returns (uint) hook;
    function sell() external { uint local; }
    event Sold();
    uint16[17][SIZE] grid;
    string note = "a;b{";
    mapping(address who => Kind[] kinds) public kinds;
    Node root;
    bool last;
}
"""


def list_slots(shop: str) -> list[tuple[str, int, int]]:
    trees = SyntaxTrees(read_declarations({"src/Shop.sol": shop, "lib/Base.sol": LIBRARY}, ["parts/=lib/"]))
    rows = trees.compute_layout("src/Shop.sol", "Shop", {}).get("storage", [])
    return [(row["label"], int(row["slot"]), row["offset"]) for row in rows]


def test_follows_imports_inheritance_and_packing() -> None:
    assert list_slots(SHOP) == [
        ("own", 0, 0),
        ("base", 0, 1),
        ("left", 0, 2),
        ("right", 1, 0),
        ("price", 2, 0),
        ("seller", 2, 12),
        ("hook", 3, 0),
        ("grid", 4, 0),
        ("note", 12, 0),
        ("kinds", 13, 0),
        ("root", 14, 0),
        ("last", 16, 0),
        ("_owner", 0x9016D09D72D40FDAE2FD8CEAC6B6234C7706214FD39C1CD1E609A0528C199300, 0),
    ]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("[SIZE]", "[SIZE * 2]"),
        ("Owned {", "Owned layout at 7 {"),
        ("parts/Base", "missing/Base"),
        ("contract Base {", "contract Base is Shop {"),
    ],
)
def test_guesses_no_slots(old: str, new: str) -> None:
    assert list_slots(SHOP.replace(old, new)) == []


def test_reads_damaged_sources_without_an_error() -> None:
    generator = random.Random(1)
    for _ in range(200):
        first, second = (generator.randrange(len(SHOP)) for _ in range(2))
        list_slots(SHOP[:first] + SHOP[second:])
