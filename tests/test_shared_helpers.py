"""Nothing imports a test file: what several of them share belongs in tests/helpers."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
TEST_IMPORT = re.compile(
    r"""
      ^\ * (from|import) \  [\w.,\ ]* \btest_\w+            # a statement on one line
    | ^\ * from \  [\w.]+ \  import \ \( [^)]* \btest_\w+   # a list of names in brackets
    | \btests (\.\w+)* \.test_\w+                           # a module's name in a text, as for import_module
    """,
    re.MULTILINE | re.VERBOSE,
)


def test_no_file_imports_a_test_file() -> None:
    paths = {path for folder in ("tests", "tools") for path in (ROOT / folder).rglob("*.py")} - {Path(__file__)}
    sources = {path.relative_to(ROOT).as_posix(): path.read_text(encoding="utf-8") for path in paths}
    assert [name for name, source in sources.items() if "test_" in source and TEST_IMPORT.search(source)] == []


@pytest.mark.parametrize(
    "source",
    [
        "from tests.app.test_fees import pay",
        "from tests.app import helpers, test_fees as fees",
        "from tests.app import (\n    helpers,\n    test_fees,\n)",
        "def pay():\n    import test_fees",
        "from .test_fees import pay",
        "from . import test_fees",
        "import_module('tests.app.test_fees')",
    ],
)
def test_each_form_of_import_is_found(source: str) -> None:
    assert TEST_IMPORT.search(source)
