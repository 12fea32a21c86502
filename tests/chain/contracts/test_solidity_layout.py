"""A storage layout that is computed from syntax trees equals the compiler's."""

from builds import read_bank

from chain.contracts.artifact import read_artifact
from chain.contracts.storage_layout import read_layout


def test_computes_the_layout_that_solc_reports():
    reported = read_layout(read_artifact(read_bank("plain"), "Bank"))
    assert len(reported.members) == 7
    assert read_layout(read_artifact(read_bank("ir"), "Bank")) == reported


def test_adds_the_variables_of_a_namespace():
    """The slot is the example of ERC-7201."""
    build = read_bank("ir")
    units = build["output"]["sources"]["src/Books.sol"]["ast"]["nodes"]
    books = next(node for node in units if node["name"] == "Books")
    counter = next(node for node in units if node["name"] == "Tally")["nodes"][0]
    books["nodes"].append(counter | {"documentation": {"text": "@custom:storage-location erc7201:example.main"}})
    slot = 0x183A6125C38840424C4A85FA12BAB2AB606C4B6D0E7CC73C0C06BA5300EAB500
    variables = read_artifact(build, "Bank").variables[-2:]
    assert [(variable.name, variable.slot, variable.offset) for variable in variables] == [
        ("count", slot, 0),
        ("sum", slot, 16),
    ]


def test_names_nothing_if_a_base_contract_is_missing():
    build = read_bank("ir")
    del build["output"]["sources"]["src/Owned.sol"]["ast"]
    assert read_artifact(build, "Bank").variables == ()
