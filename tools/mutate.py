"""Measure the tests of the code that judges: make one small mistake at a time, and see whether a test fails.

    python tools/mutate.py ledger --sample 50 --seed 1

The mistakes come from Cosmic Ray's operators. Its own runner starts all tests anew for each mutant, and mutmut leaves
out constants and properties. So this collects the tests once, forks for each mutant, and runs only the tests that reach
its statement, the quickest first. It works on a temporary copy of the project, and needs Linux or macOS.
"""

import argparse
import ast
import gc
import json
import os
import re
import resource
import shutil
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from functools import partial
from importlib import import_module
from itertools import pairwise
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from types import CodeType, FunctionType
from typing import NamedTuple

import pytest
from cosmic_ray.ast import ast_nodes, get_ast
from cosmic_ray.mutating import mutate_code
from cosmic_ray.plugins import get_operator, operator_names
from coverage import Coverage, CoverageData


class Subject(NamedTuple):
    """Modules, and the files whose quick tests should guard them."""

    modules: tuple[str, ...]
    tests: tuple[str, ...]


INSPECTOR_RULES = (
    "blocks",
    "checks",
    "ethereum*",
    "merkle",
    "networks",
    "reading",
    "rules",
    "time_locks",
    "transactions",
)
SUBJECTS = {
    "ledger": Subject(("chain/ledger/*.py",), ("tests/chain/ledger",)),
    "warnings": Subject(("app/run/payments/signing_warnings.py",), ("tests/app/run/payments/test_warning_rules.py",)),
    "claims": Subject(("app/course/claims.py", "app/course/checking.py"), ("tests/app/course/test_claim_rules.py",)),
    "grading": Subject(
        ("app/course/homework/grading.py", "app/course/homework/submissions.py", "app/course/points.py"),
        (
            "tests/app/course/homework/test_grading_limits.py",
            "tests/app/course/homework/test_submissions.py",
            "tests/app/course/test_scores.py",
        ),
    ),
    "inspector": Subject(
        tuple(f"app/views/explorer/inspector/{name}.py" for name in INSPECTOR_RULES),
        tuple(
            f"tests/app/views/explorer/inspector/test_{name}.py"
            for name in ("*limits", "networks_and_rules", "ethereum", "forms")
        ),
    ),
    "destroying": Subject(
        ("app/run/destroying.py", "app/run/work.py"),
        ("tests/app/run/test_destroying.py", "tests/app/run/test_work.py", "tests/app/run/saves"),
    ),
    "classes": Subject(("app/run/classes/*.py",), ("tests/app/run/classes",)),
    "locks": Subject(
        ("app/views/explorer/inspector/script_paths.py",), ("tests/app/views/explorer/inspector/test_script_paths.py",)
    ),
}
NEAR_MISSES = re.compile(
    r"core/(ReplaceComparisonOperator_(Lt_LtE|LtE_Lt|Gt_GtE|GtE_Gt|Eq_NotEq|NotEq_Eq|Is_IsNot|IsNot_Is)"
    r"|ReplaceBinaryOperator_(Add_Sub|Sub_Add|Mul_Add|FloorDiv_Mul|Div_FloorDiv|Mod_FloorDiv|RShift_LShift|BitAnd_BitOr)"
    r"|ReplaceUnaryOperator_Delete_\w+|Replace\w+With\w+|AddNot|NumberReplacer|ExceptionReplacer|ZeroIterationForLoop)"
)
"""The other operators, such as ``**`` for ``+``, mostly crash, which would flatter the tests."""
PYTEST_OPTIONS = ("-m", "quick", "-x", "--assert=plain", "--tb=line", "-p", "no:cacheprovider")
DURATIONS = Path("durations.json")
MAX_MEMORY_BYTES = 4 * 2**30


class Mutant(NamedTuple):
    """One mistake in a module."""

    path: Path
    operator: str
    occurrence: int
    line: int

    def build_source(self) -> str:
        return mutate_code(self.path.read_text(), get_operator(self.operator)(), self.occurrence)

    def describe(self) -> str:
        return f"{self.path}:{self.line}: {self.build_source().splitlines()[self.line - 1].strip()}"

    def compiles(self) -> bool:
        try:
            ast.parse(self.build_source())
        except SyntaxError:
            return False
        return True

    def find_statement(self) -> range | None:
        """Return the lines of its statement in a function, or None if it takes effect on import."""
        functions = [node for node in ast.walk(ast.parse(self.path.read_text())) if isinstance(node, ast.FunctionDef)]
        nodes = [node for function in functions for statement in function.body for node in ast.walk(statement)]
        spans = [range(node.lineno, node.end_lineno + 1) for node in nodes if isinstance(node, ast.stmt)]
        return min((span for span in spans if self.line in span), key=len, default=None)


def iter_mutants(path: Path) -> Iterator[Mutant]:
    """Yield a module's mutants. The options of classes and caches are left alone: they are there for speed."""
    source = path.read_text()
    lines = source.splitlines()
    nodes = list(ast_nodes(get_ast(source)))
    for name in sorted(filter(NEAR_MISSES.fullmatch, operator_names())):
        operator = get_operator(name)()
        starts = [start for node in nodes for start, _ in operator.mutation_positions(node)]
        for occurrence, (line, _) in enumerate(starts):
            if not re.search(r"frozen=True|@lru_cache", lines[line - 1]):
                yield Mutant(path, name, occurrence, line)


def iter_codes(code: CodeType) -> Iterator[CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from iter_codes(constant)


def succeeds_in_fork(work: Callable[[], bool]) -> bool:
    sys.stdout.flush()
    if child := os.fork():
        return os.waitpid(child, 0)[1] == 0
    try:
        os._exit(0 if work() else 1)
    except BaseException:
        traceback.print_exc()
        os._exit(1)


def limit_process(seconds: float) -> None:
    """A mutant may loop or allocate for ever. It then counts as caught."""
    resource.setrlimit(resource.RLIMIT_CPU, (round(seconds), round(seconds)))
    if sys.platform == "linux":
        resource.setrlimit(resource.RLIMIT_DATA, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))


class Trial:
    """A pytest plugin that runs the collected tests against each mutant."""

    def __init__(self, paths: list[Path], mutants: list[Mutant]) -> None:
        self.paths = paths
        self.mutants = mutants
        self.functions: list[FunctionType] = []
        self.durations_s: dict[str, float] = {}
        self.survivors = 0

    def pytest_report_teststatus(self) -> tuple[str, str, str]:
        return "", "", ""  # no dots

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        for path in self.paths:
            import_module(".".join(path.with_suffix("").parts))
        gc.unfreeze()
        self.functions = [found for found in gc.get_objects() if type(found) is FunctionType]
        gc.freeze()
        if session.testsfailed or not succeeds_in_fork(partial(self.record_coverage, session.items)):
            pytest.exit("the tests fail without any mutation", 1)
        self.durations_s = json.loads(DURATIONS.read_text())
        tests = sorted(session.items, key=lambda test: self.durations_s[test.nodeid])
        if not self.survives_import(self.paths[0], self.paths[0].read_text(), tests):
            pytest.exit("the tests fail in another order, or within the limits of time and memory", 1)
        for mutant in self.mutants:
            if self.survives(mutant, mutant.build_source(), tests):
                self.survivors += 1
                print(mutant.describe())
        return True

    def record_coverage(self, tests: list[pytest.Item]) -> bool:
        coverage = Coverage(include=[str(path) for path in self.paths])
        coverage.set_option("run:core", "ctrace")  # the default of newer Pythons has no contexts
        with coverage.collect():
            for test, following in pairwise([*tests, None]):
                coverage.switch_context(test.nodeid)
                start_s = time.process_time()
                if not passes(test, following):
                    print(test.nodeid, flush=True)
                    return False
                self.durations_s[test.nodeid] = time.process_time() - start_s
        coverage.save()
        DURATIONS.write_text(json.dumps(self.durations_s))
        return True

    def survives(self, mutant: Mutant, source: str, tests: list[pytest.Item]) -> bool:
        statement = mutant.find_statement()
        if statement is None:
            return self.survives_import(mutant.path, source, tests)
        coverage = CoverageData()
        coverage.read()
        names_by_line = coverage.contexts_by_lineno(str(mutant.path.resolve()))
        names = {name for line in statement for name in names_by_line.get(line, ())}
        return self.survives_swap(mutant.path, source, [test for test in tests if test.nodeid in names])

    def survives_swap(self, path: Path, source: str, tests: list[pytest.Item]) -> bool:
        """Give the loaded functions the mutant's code, in a fork."""
        file = str(path.resolve())
        codes = {(code.co_qualname, code.co_firstlineno): code for code in iter_codes(compile(source, file, "exec"))}
        functions = [function for function in self.functions if function.__code__.co_filename == file]

        def run() -> bool:
            limit_process(self.compute_limit_s(tests))
            for function in functions:
                function.__code__ = codes[function.__code__.co_qualname, function.__code__.co_firstlineno]
            return all(passes(test, following) for test, following in pairwise([*tests, None]))

        return succeeds_in_fork(run)

    def survives_import(self, path: Path, source: str, tests: list[pytest.Item]) -> bool:
        """Write the mutant to its file and start pytest anew, since other modules copy constants on import."""
        original = path.read_text()
        write_module(path, source)
        run = subprocess.run(
            [sys.executable, "-m", "pytest", *PYTEST_OPTIONS, *(test.nodeid for test in tests)],
            preexec_fn=partial(limit_process, 20 + self.compute_limit_s(tests)),
            capture_output=True,
            check=False,
        )
        write_module(path, original)
        return run.returncode == 0

    def compute_limit_s(self, tests: list[pytest.Item]) -> float:
        return 5 + 2 * sum(self.durations_s[test.nodeid] for test in tests)


def passes(test: pytest.Item, following: pytest.Item | None) -> bool:
    test.ihook.pytest_runtest_protocol(item=test, nextitem=following)
    return not test.session.testsfailed


def write_module(path: Path, source: str) -> None:
    path.write_text(source)
    for compiled in path.parent.glob(f"__pycache__/{path.stem}.*"):  # size and second may both be unchanged
        compiled.unlink()


def expand(patterns: tuple[str, ...]) -> list[Path]:
    return sorted(path for pattern in patterns for path in Path().glob(pattern))


def list_survivors(mutants: list[Mutant], output: str) -> list[Mutant]:
    """Return the mutants that an earlier trial has printed, unless their lines have changed or moved since."""
    near = (mutant for mutant in mutants if f"{mutant.path}:{mutant.line}: " in output)  # describing all is slow
    return [mutant for mutant in near if mutant.describe() in output.splitlines()]


def main() -> int:
    parser = argparse.ArgumentParser(description="Print the random mutants of a subject that pass its tests.")
    parser.add_argument("subject", choices=SUBJECTS)
    parser.add_argument("--sample", type=int, default=50, help="number of mutants")
    parser.add_argument("--seed", type=int, default=1, help="shuffles the mutants")
    parser.add_argument("--skip", type=int, default=0, help="leave out the first ones, for a sample you haven't seen")
    parser.add_argument("--again", type=Path, metavar="FILE", help="try only the survivors in this earlier output")
    options = parser.parse_args()
    earlier = options.again.read_text() if options.again else None
    subject = SUBJECTS[options.subject]
    root = Path(__file__).resolve().parents[1]
    os.environ.setdefault("CHAINROOM_VECTORS", str(root.parent / "shared" / "vectors"))  # they aren't beside the copy
    with TemporaryDirectory() as folder:
        copy = Path(folder).resolve() / "project"
        shutil.copytree(root, copy, ignore=shutil.ignore_patterns(".*", "node_modules", "try"))
        os.chdir(copy)
        sys.path[0] = str(copy)
        paths = expand(subject.modules)
        mutants = [mutant for path in paths for mutant in iter_mutants(path)]
        Random(options.seed).shuffle(mutants)
        drawn = mutants[options.skip :][: options.sample] if earlier is None else list_survivors(mutants, earlier)
        sample = sorted(filter(Mutant.compiles, drawn), key=lambda mutant: (mutant.path, mutant.line))
        trial = Trial(paths, sample)
        tests = map(str, expand(subject.tests))
        status = pytest.main([*tests, *PYTEST_OPTIONS, "-q", "--capture=sys", f"--basetemp={folder}/tests"], [trial])
    if status == 0:
        print(f"Caught {len(sample) - trial.survivors} of {len(sample)}, drawn from {len(mutants)} mutants.")
    return status


if __name__ == "__main__":
    sys.exit(main())
