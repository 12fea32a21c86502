"""Version pragmas are read as solc reads them."""

import pytest

from app.views.contracts.solidity.pragmas import Pragma, list_pragmas


@pytest.mark.parametrize(
    ("versions", "accepted", "refused"),
    [
        ("0.8.19", "0.8.19", "0.8.20"),
        ("= 0.8.2", "0.8.2", "0.8.20"),
        ("^0.8.9", "0.8.10", "0.8.8"),
        ("^0.7.0", "0.7.6", "0.8.0"),
        ("~0.8", "0.8.30", "0.9.0"),
        ("0.8.x", "0.8.30", "0.7.6"),
        (">=0.6.0<0.8.0", "0.7.6", "0.8.0"),
        (">0.7", "0.8.0", "0.7.6"),
        ("0.8.1 - 0.8.4", "0.8.4", "0.8.5"),
        ("^0.6.0 || ^0.8.0", "0.8.1", "0.7.0"),
    ],
)
def test_accepts_only_the_versions_in_its_range(versions: str, accepted: str, refused: str) -> None:
    assert Pragma(versions).accepts(accepted)
    assert not Pragma(versions).accepts(refused)


def test_skips_comments_and_strings() -> None:
    source = '// pragma solidity 0.4.0;\npragma solidity^0.8.0; string constant A = "pragma solidity 0.5.0;";'
    assert [pragma.versions for pragma in list_pragmas("A.sol", source)] == ["^0.8.0"]
