"""Nothing searches or edits the program's own sentences. Kinds and numbers are carried beside them instead."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
PROSE = re.compile(r"[A-Za-z]{2,} [a-z]{2,}")
TEXTS = {"text", "message", "verdict", "caption", "sentence", "detail"}
SEARCHES = {"startswith", "endswith", "removeprefix", "removesuffix", "replace", "partition", "rpartition"}
JAVASCRIPT = re.compile(rf"\.(includes|startsWith|endsWith|replace|replaceAll|split)\([\"`][^\"`]*{PROSE.pattern}")
EXCEPTIONS = {
    "app/views/contracts/compiler.py": "reads Vyper's messages",
    "app/views/contracts/solidity/build.py": "reads solc's messages",
    "app/base/storage/database.py": "reads the messages of json",
    "chain/schema.py": "reads msgspec's messages",
    "chain/toml_reader.py": "reads the messages of tomllib",
    "app/run/actions/language.py": "reads msgspec's messages",
    "app/course/homework/gradebook.py": "reads the columns of Moodle",
    "app/course/editions/answers.py": "the first edition of the course takes its answers from pages",
    "chain/simulation/history.py": "the digest covers a refusal's rule and message as one text",
}


def is_prose(node):
    return isinstance(node, ast.Constant) and isinstance(node.value, str) and PROSE.search(node.value) is not None


def is_sentence(node):
    return (isinstance(node, ast.Attribute) and node.attr in TEXTS) or ast.unparse(node) == "str(error)"


def reads_sentence(node):
    match node:
        case ast.Compare(left, [ast.In() | ast.NotIn()], [searched]):
            return is_prose(left) or (isinstance(left, ast.Constant) and is_sentence(searched))
        case ast.Call(ast.Attribute(searched, method), [needle, *_]) if method in SEARCHES:
            return is_prose(needle) or is_sentence(searched)
    return False


def list_lines(source):
    return [node.lineno for node in ast.walk(ast.parse(source)) if reads_sentence(node)]


@pytest.mark.parametrize(
    "source",
    ['"voted out" in event', '"behind" in story.text', 'line.startswith("Not tested")', 'str(error).partition(": ")'],
)
def test_finds_a_sentence_that_is_used_as_data(source):
    assert list_lines(source) == [1]


def test_no_python_reads_a_sentence():
    paths = {path.relative_to(ROOT).as_posix(): path for top in ("app", "chain") for path in (ROOT / top).rglob("*.py")}
    checked = {name: path.read_text("utf-8") for name, path in paths.items() if name not in EXCEPTIONS}
    assert [f"{name}:{line}" for name, source in checked.items() for line in list_lines(source)] == []


def test_no_javascript_reads_a_sentence():
    scripts = (ROOT / "app/web/static").rglob("*.js")
    assert [path.name for path in scripts if JAVASCRIPT.search(path.read_text("utf-8"))] == []
