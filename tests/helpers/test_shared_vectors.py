"""Other people's vectors: read from a folder outside the repository, and visibly skipped without it."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PARAMETRIZED = "tests/chain/ledger/test_fees.py::test_base_fee_matches_known_vectors"
PLAIN = "tests/app/views/wallet/test_labels.py::test_the_whole_vector_of_bip_329_round_trips"


def run_in_ci(folder: Path) -> str:
    """Return pytest's summary of two tests that read vectors."""
    variables = os.environ | {"CI": "true", "CHAINROOM_VECTORS": str(folder)}
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "--color=no", PARAMETRIZED, PLAIN]
    output = subprocess.run(command, cwd=ROOT, env=variables, capture_output=True, encoding="utf-8", check=False).stdout
    return output.splitlines()[-1].partition(" in ")[0]


@pytest.mark.e2e
def test_only_a_missing_folder_is_an_expected_skip(tmp_path: Path) -> None:
    assert run_in_ci(tmp_path / "missing") == "2 passed, 2 skipped"
    assert run_in_ci(tmp_path) == "1 failed, 2 passed, 1 error"

    (tmp_path / "eip1559.json").write_text('{"vectors": [[800, 200, 200, 900]]}')
    (tmp_path / "bip329.jsonl").write_text('{"type": "tx", "ref": "aa"}')
    assert run_in_ci(tmp_path) == "4 passed"
