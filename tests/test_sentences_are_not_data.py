"""Nothing searches or edits the program's own sentences. Kinds and numbers are carried beside them instead."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
PROSE = re.compile(r"[A-Za-z]{2,} [a-z]{2,}")
TEXTS = {"text", "message", "verdict", "caption", "sentence", "detail"}
SEARCHES = {"startswith", "endswith", "removeprefix", "removesuffix", "replace", "partition", "rpartition"}
LABELS = {"label", "note", "sentence", "content", "title", "reading"}
MAKERS_OF_FIGURES = ("app/figures", "app/course/subjects", "app/course/measurements", "app/course/playgrounds")
LABELS_OF_AUTHORS = [
    "app/course/subjects/code/_plan.py: self.label.split()",  # the default of a key
    "app/course/subjects/flows/_plan.py: self.label.partition(' ')",  # grammar: “to the shop”, but “to Omar”
    "app/course/subjects/flows/_plan.py: self.label == 'You'",
    "app/course/subjects/flows/cast.py: change.note is None",
    "app/course/subjects/tree/batches.py: self.label.split()",  # the default of a key
    "app/course/subjects/tree/layers.py: line.label is None",
]
"""What is read from the words of a lesson's own file, to put them into a sentence."""
JAVASCRIPT = re.compile(rf"\.(includes|startsWith|endsWith|replace|replaceAll|split)\([\"`][^\"`]*{PROSE.pattern}")
EXCEPTIONS = {
    "app/views/contracts/compiler.py": "reads Vyper's messages",
    "app/views/contracts/solidity/build.py": "reads solc's messages",
    "app/base/storage/database.py": "reads the messages of json",
    "chain/schema.py": "reads msgspec's messages",
    "chain/toml_reader.py": "reads the messages of tomli",
    "app/run/actions/language.py": "reads msgspec's messages",
    "app/course/homework/platforms.py": "reads the columns of Moodle",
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


def is_label(node):
    return isinstance(node, ast.Attribute) and node.attr in LABELS


def reads_label(node):
    match node:
        case ast.Compare(left, _, others):
            return any(map(is_label, (left, *others)))
        case ast.Call(ast.Attribute(searched, method)) if method in {*SEARCHES, "split", "rsplit"}:
            return is_label(searched)
        case ast.Call(ast.Name("int" | "float"), [converted]):
            return is_label(converted)
    return False


def list_label_readings(source):
    return [ast.unparse(node) for node in ast.walk(ast.parse(source)) if reads_label(node)]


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


@pytest.mark.parametrize("source", ["branch.label.partition(' · ')", "card.label in clues", "int(wagon.label)"])
def test_finds_a_label_that_is_used_as_data(source):
    assert list_label_readings(source) == [source]


def test_no_maker_of_figures_reads_a_label():
    paths = sorted(path for folder in MAKERS_OF_FIGURES for path in (ROOT / folder).rglob("*.py"))
    sources = {path.relative_to(ROOT).as_posix(): path.read_text("utf-8") for path in paths}
    readings = [f"{name}: {reading}" for name, source in sources.items() for reading in list_label_readings(source)]
    assert sorted(readings) == sorted(LABELS_OF_AUTHORS)


def list_compared_sentences(sources):
    """Return the comparisons with a constant that is a sentence, in whichever of the sources it is defined."""
    nodes = [node for source in sources for node in ast.walk(ast.parse(source))]
    sentences = {ast.unparse(node.target) for node in nodes if isinstance(node, ast.AnnAssign) and is_long(node.value)}
    comparisons = (node for node in nodes if isinstance(node, ast.Compare))
    return [
        ast.unparse(node) for node in comparisons if sentences & {*map(ast.unparse, (node.left, *node.comparators))}
    ]


def is_long(node):
    return is_prose(node) and len(node.value.split()) > 5


def test_grading_compares_no_named_sentence():
    assert list_compared_sentences(['LATE: Final = "it came after the last day"', "reason == LATE"])
    paths = [*(ROOT / "app/course/homework").glob("*.py"), *(ROOT / "app/web").glob("desk*.py")]
    assert list_compared_sentences(path.read_text("utf-8") for path in paths) == []


def test_no_javascript_reads_a_sentence():
    scripts = (ROOT / "app/web/static").rglob("*.js")
    assert [path.name for path in scripts if JAVASCRIPT.search(path.read_text("utf-8"))] == []
