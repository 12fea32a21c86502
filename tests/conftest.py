"""Fixtures for all tests: the program as a server, pages in Chromium at two sizes, and npm packages.

Property tests have no deadline, because the machine may be busy. They use the same few examples every time, or many
with ``CHAINROOM_FULL=1``. With ``CHAINROOM_SEARCH=1`` the examples are new, and a failure prints how to repeat it.
Where an example is a whole run or a long sequence, the profile ``stories`` has fewer.
"""

import asyncio
import gc
import os
import pickle
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Generator, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from functools import lru_cache
from itertools import count, groupby
from multiprocessing.process import BaseProcess
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING

import httpx2
import pytest
import pytest_asyncio
import tomli
import websockets.asyncio.client
import websockets.sync.client
from filelock import FileLock
from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers
from packaging.requirements import Requirement

from app.run.contracts.contracts import ContractLibrary, get_library
from chain.consensus import mining
from chain.consensus.registry import PROTOCOLS
from chain.crypto import signatures
from tests.helpers import watchdog
from tests.helpers.forked import fork_command
from tests.helpers.tiers import TIERS, find_tier, is_tier_only
from tests.released.releases import FILES

if TYPE_CHECKING:
    from playwright.async_api import Browser, Page

HELPERS = {f"tests.helpers.{path.stem}" for path in Path(__file__).with_name("helpers").glob("*.py")}
pytest.register_assert_rewrite(*HELPERS - sys.modules.keys())  # so that their failed assertions show the values

os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # otherwise each program that a test starts compiles all modules again
sys.dont_write_bytecode = False
os.environ["SSH_CONNECTION"] = "tests"  # over SSH, the program leaves this computer's clipboard alone
if signal.getsignal(signal.SIGINT) == signal.SIG_IGN:  # as in a background job; every program would inherit that
    signal.signal(signal.SIGINT, signal.default_int_handler)
gc.set_threshold(8_000_000, 10, 10)  # hardly ever during a test; see ``collect_garbage``
COLLECT_ABOVE = 1_000_000
"""New objects above which garbage is collected before the next test."""

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
IS_SEARCH = bool(os.environ.get("CHAINROOM_SEARCH"))
settings.register_profile(
    "chainroom",
    max_examples=200 if IS_FULL else 15,
    derandomize=not IS_SEARCH,
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow],
    print_blob=True,
)
settings.register_profile("stories", settings.get_profile("chainroom"), max_examples=40 if IS_FULL else 5)
settings.load_profile("chainroom")
if not IS_SEARCH:  # Hypothesis would read all imported source for numbers and texts to try, so examples would vary
    providers._get_local_constants = lambda: providers._local_constants

MANY_CASES = 50
"""A file with so many slow cases starts early in its tier. At the end, the other workers would wait for it."""
TIMES = os.environ.pop("CHAINROOM_TIMES", None)
"""The file in which ``.ci/run`` collects the tests' times. Workers don't inherit it, or each would count twice."""
LACKING = {
    "/dev/fd": {"win32"},
    "/dev/full": {"win32", "darwin"},
    "deletion of open files": {"win32"},
    "file modes": {"win32"},
    "limits for other processes": {"win32", "darwin"},
    "named pipes": {"win32"},
    "pseudo-terminals": {"win32"},
    "signals": {"win32"},
    "symbolic links": {"win32"},  # there, they need privileges
    "Unix shells": {"win32"},
}
"""What a test can ask for with ``pytest.mark.needs``, and the systems on which it is then skipped."""
PROJECT = tomli.loads((Path(__file__).parents[1] / "pyproject.toml").read_text(encoding="utf-8"))["project"]
LEFT_OUT = [
    package.name.replace("-", "_")
    for package in map(Requirement, PROJECT["dependencies"])
    if package.marker and not package.marker.evaluate()
]
"""The packages that chainroom doesn't install with this Python, or on this system."""
SET_UP_APART = r"CHAINROOM_(FULL|REAL_BLOCKS|VECTORS)|tools/make_oracle\.sh|tools/fetch_originals\.sh"
EXPECTED_SKIP = re.compile("|".join([SET_UP_APART, "this system has no ", *LEFT_OUT]), re.IGNORECASE)
"""The reasons for which a test may be skipped in CI: it needs what only ``.ci/run --full`` sets up, a missing folder of
real blocks or of other people's vectors, or something in ``LACKING`` or ``LEFT_OUT``."""
if sys.platform == "darwin":
    import fcntl

    fcntl.F_FULLFSYNC = -1  # the program then falls back on os.fsync, which tests replace to fill the disk


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    """Mark each test with its tier and event loop, and start with the files of the slow tiers.

    With a number in ``CHAINROOM_ORDER``, files and their tests are shuffled; the same number repeats their order.
    """
    order = os.environ.get("CHAINROOM_ORDER")
    draw = Random(order).random if order else lambda: 0.0
    items.sort(key=lambda test: test.path)
    file_order = {}
    for path, tests in groupby(items, lambda test: test.path):
        tiers = []
        for test in tests:
            tiers.append(find_tier(test))
            test.add_marker(tiers[-1])
            if is_tier_only(test.nodeid):
                test.add_marker("tier_only")
            if "chromium" in test.fixturenames:
                test.add_marker(pytest.mark.asyncio(loop_scope="module"), append=False)
        is_short = tiers.count("slow") < MANY_CASES
        file_order[path] = (min(map(TIERS.index, tiers)), is_short, draw())
    items.sort(key=lambda test: (*file_order[test.path], draw()))


def pytest_itemcollected(item: pytest.Item) -> None:
    """Skip a test that needs what this system lacks."""
    for marker in list(item.iter_markers("needs")):
        [feature] = marker.args
        if sys.platform in LACKING[feature]:
            item.add_marker(pytest.mark.skip(reason=f"this system has no {feature}"))


def fail_unexpected_skip(report: pytest.TestReport | pytest.CollectReport) -> None:
    """In CI, turn a skip into a failure, so that a missing package can't hide tests."""
    if os.environ.get("CI") and report.skipped and not hasattr(report, "wasxfail"):
        _, _, reason = report.longrepr
        if not EXPECTED_SKIP.search(reason):
            report.outcome = "failed"
            report.longrepr = f"unexpected skip in CI: {reason}"


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    fail_unexpected_skip(report)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    report = yield
    fail_unexpected_skip(report)
    return report


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Note the milliseconds of each phase of a test, with its file."""
    if TIMES:
        with open(TIMES, "a", encoding="utf-8") as times:
            print(round(1000 * report.duration), report.fspath, file=times)


STDERR = pytest.StashKey[int]()


def pytest_configure(config: pytest.Config) -> None:
    """Declare the marker ``needs``, and keep a way to the terminal that pytest doesn't capture."""
    config.addinivalue_line("markers", "needs(feature): skipped on the systems that tests/conftest.py lists for it")
    config.stash[STDERR] = os.dup(sys.__stderr__.fileno())


def collect_garbage() -> None:
    """Collect between tests. A collection takes seconds, which the program and its pilot would take for work."""
    if gc.get_count()[0] > COLLECT_ABOVE:
        gc.collect()  # all generations, since a fixture or a cache often keeps a closed program for a while


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    collect_garbage()
    with watchdog.watch(item.nodeid, item.config.stash[STDERR]):
        return (yield)


def pytest_collection_finish() -> None:
    """Exempt permanent objects from Python's garbage collector."""
    gc.collect()
    gc.freeze()


def pytest_sessionfinish() -> None:
    """Spare a process that ends its last garbage collection, which would take seconds."""
    gc.freeze()


@pytest.fixture(autouse=True, scope="session")
def repeated_work() -> Iterator[None]:
    """Many tests read the same files and run the same seeds, so they need the same keys, signatures and nonces."""
    parse_toml = tomli.loads

    @lru_cache(1 << 10)
    def pickle_toml(text: str) -> bytes:  # each caller may change its own table
        return pickle.dumps(parse_toml(text))

    with pytest.MonkeyPatch.context() as monkeypatch:
        for module, name in (signatures, "crypto_sign"), (signatures, "crypto_sign_seed_keypair"), (mining, "grind"):
            monkeypatch.setattr(module, name, lru_cache(1 << 17)(getattr(module, name)))
        monkeypatch.setattr(tomli, "loads", lambda text: pickle.loads(pickle_toml(text)))
        yield


@pytest.fixture(autouse=True)
def protocol_files() -> Iterator[None]:
    """Forget the protocol files that a test has loaded, which other tests would find in every list."""
    before = set(PROTOCOLS)
    yield
    for protocol in PROTOCOLS.keys() - before:
        if PROTOCOLS[protocol].file is not None:
            del PROTOCOLS[protocol]


HOME = os.environ.get("CHAINROOM_HOME")
NUMBERS = count()


@pytest.fixture(autouse=True)
def environment(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Keep a test out of the user's home and other tests' homes, and restore what sweeps set for their processes."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setenv("PYTHONSAFEPATH", "")
        if os.environ.get("CHAINROOM_HOME") == HOME:  # no module has its own
            monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path_factory.getbasetemp() / f"home-{next(NUMBERS)}"))
        yield


@pytest.fixture(autouse=True)
def library(environment: None) -> Iterator[ContractLibrary]:
    """The contract library, which all programs in a process share. It forgets the contracts that a test has added."""
    library = get_library()
    yield library
    if library.own:
        library.own.clear()
        library._found.clear()


PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True}
DESKTOP = {"viewport": {"width": 1280, "height": 800}}
PATIENCE_MS = 1000 * int(os.environ.get("CHAINROOM_PATIENCE", "120"))
"""Maximum time for a step on a page, on a busy machine."""
CHROMIUM = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
"""The first one builds no windows around its pages, which saves a third of the time of a class."""
QUIET = (
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-quic",
    "--disable-sync",
    "--no-first-run",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
)
QUICK_COMPILER = (
    "--js-flags=--no-wasm-inlining --no-wasm-loop-peeling --no-wasm-loop-unrolling"
    " --wasm-lazy-validation --wasm-tiering-budget=100000000"
)
"""Each visitor's tab compiles Python anew, and is closed before thorough optimisation pays. Benchmarks go without."""


@pytest.fixture(autouse=True, scope="session")
def patient_clients() -> Iterator[None]:
    """By default, clients of HTTP and WebSockets give up after 5 to 20 seconds, which a busy machine can exceed."""
    patience_s = PATIENCE_MS / 1000
    with pytest.MonkeyPatch.context() as monkeypatch:
        for phase in ("connect", "read", "write", "pool"):
            monkeypatch.setattr(f"httpx2._config.DEFAULT_TIMEOUT_CONFIG.{phase}", patience_s)
        for connect in (websockets.asyncio.client.connect.__init__, websockets.sync.client.connect):
            for limit in ("open_timeout", "ping_timeout"):
                monkeypatch.setitem(connect.__kwdefaults__, limit, patience_s)
        yield


def find_program(*names: str) -> str:
    """Return the path of the first one installed. If there is none, the test is skipped."""
    found = next(filter(None, map(shutil.which, names)), None)
    if found is None:
        pytest.skip(f"{names[0]} is not installed")
    return found


@dataclass
class Served:
    """A running ``chainroom serve``."""

    process: BaseProcess
    output: Path
    """What it prints, errors included."""
    url: str

    @property
    def teacher(self) -> str:
        """The teacher's link, as printed."""
        return re.search(r"private\): (\S+)", self.output.read_text())[1]

    @property
    def code(self) -> str:
        """The code for joining the class."""
        return re.search(r"with the code (\w+)", self.output.read_text())[1]


Serve = Callable[..., Served]
OpenPage = Callable[..., Awaitable["Page"]]


@pytest.fixture
def serve(tmp_path: Path) -> Iterator[Serve]:
    """``serve("classroom", "--class")`` returns once the server answers on 127.0.0.1; it stops with the test. All
    servers of a test share one home, so a second call after ``served.process.kill()`` is a restart.
    """
    with ExitStack() as stack:

        def start(*arguments: str, **environment: str) -> Served:
            command = ("serve", "--address", "127.0.0.1", "--port", "0", *arguments)
            home = tmp_path / "home"
            output = tmp_path / f"serve-{time.monotonic_ns()}.txt"
            process = fork_command(command, {**os.environ, "CHAINROOM_HOME": str(home), **environment}, output)
            stack.callback(process.join)
            stack.callback(process.kill)
            until_s = time.monotonic() + 300
            while process.is_alive() and time.monotonic() < until_s:
                link = re.search(r"(?:Listening on|private\):) (https?://127\.0\.0\.1:\d+)", output.read_text())
                with suppress(httpx2.TransportError):
                    if link and httpx2.get(link[1], verify=False):
                        return Served(process, output, link[1])
                time.sleep(0.05)
            raise AssertionError(f"{' '.join(command)} doesn't answer:\n{output.read_text()}")

        yield start


page_fixture = pytest_asyncio.fixture(loop_scope="module")
"""Declares an asynchronous fixture for tests with pages. These run in the event loop of their file's browser."""


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def chromium() -> AsyncIterator[Browser]:
    """The browser that the tests of a file share."""
    from playwright.async_api import async_playwright, expect

    expect.set_options(timeout=PATIENCE_MS)
    program = find_program(*CHROMIUM)
    is_root = hasattr(os, "geteuid") and os.geteuid() == 0
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(
            executable_path=program, args=(*QUIET, QUICK_COMPILER), chromium_sandbox=not is_root, timeout=PATIENCE_MS
        )
        yield browser
        async with asyncio.timeout(PATIENCE_MS / 1000):
            await browser.close()


@page_fixture
async def open_page(chromium: Browser) -> AsyncIterator[OpenPage]:
    """``await open_page(PHONE)`` opens an empty page for another visitor, who shares no storage, cookies or cache with
    any other. An error in a script fails the test.
    """
    mistakes = []

    async def open_as(device: dict[str, object] = PHONE) -> Page:
        page = await (await chromium.new_context(reduced_motion="reduce", **device)).new_page()
        page.set_default_timeout(PATIENCE_MS)
        page.on("pageerror", mistakes.append)
        page.context.on("console", lambda message: print(message.text))  # for the report of a failed test
        return page

    yield open_as
    async with asyncio.timeout(PATIENCE_MS / 1000):  # a page that is stuck could keep its context open
        for context in chromium.contexts:
            await context.close()
    assert not mistakes


@page_fixture
async def phone(open_page: OpenPage) -> Page:
    """An empty page of 390×844 with touch input."""
    return await open_page(PHONE)


@page_fixture
async def desktop(open_page: OpenPage) -> Page:
    """An empty page of 1280×800."""
    return await open_page(DESKTOP)


@pytest.fixture(scope="session")
def run_node(tmp_path_factory: pytest.TempPathFactory) -> Callable[..., str]:
    """``run_node(script, "ws@8.23.4", arguments=(url,))`` runs a module with npm packages and returns its output.

    Name their dependencies too. Without types and source maps, unpacking takes a tenth of npm's time.
    """
    node = find_program("node")
    npm = find_program("npm")
    tar = find_program("tar")

    def run(script: str, *packages: str, arguments: tuple[str, ...] = ()) -> str:
        folder = tmp_path_factory.mktemp("node")
        if packages:
            subprocess.run([npm, "pack", "--silent", *packages], cwd=folder, check=True)
        for name, _, version in (package.rpartition("@") for package in packages):
            (folder / "node_modules" / name).mkdir(parents=True)
            archive = f"{name.lstrip('@').replace('/', '-')}-{version}.tgz"
            unpack = [tar, "--strip-components=1", "--exclude=*.ts", "--exclude=*.map", "-xzf", archive]
            subprocess.run([*unpack, "-C", f"node_modules/{name}"], cwd=folder, check=True)
        (folder / "script.mjs").write_text(script, encoding="utf-8")
        return subprocess.check_output([node, "script.mjs", *arguments], cwd=folder, text=True)

    return run


@pytest.fixture(scope="session")
def site_zip(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Path:
    """Build the page that runs chainroom in a browser tab, and return it as the zip of a release.

    All workers share the folder, so only the first one builds it. Later test runs rebuild only changed parts.
    """
    for program in ("node", "npm"):
        find_program(program)
    own = tmp_path_factory.getbasetemp()
    shared = own if worker_id == "master" else own.parent
    packed = shared / "chainroom-page.zip"
    with FileLock(shared / "site.lock"):
        if not packed.exists():
            command = [sys.executable, "tools/build_site.py", "--quick", "try", "--zip", packed]
            subprocess.run(command, cwd=request.config.rootpath, check=True)
    return packed


@pytest.fixture(scope="session")
def site(site_zip: Path) -> None:
    """The page is in the folder ``try``, which ``serve`` offers under ``/try``."""


@pytest.fixture(scope="session")
def solidity_cache(tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Path:
    """A cache with the Solidity compiler and OpenZeppelin's contracts. The first worker downloads them for all."""
    from app.views.contracts.solidity.packages import OPENZEPPELIN, OPENZEPPELIN_4, SOLC
    from app.views.contracts.solidity.toolchain import SystemToolchain

    own = tmp_path_factory.getbasetemp()
    shared = own if worker_id == "master" else own.parent
    toolchain = SystemToolchain()
    for program in ("node", "npm"):
        find_program(program)
    with FileLock(shared / "solidity.lock"), pytest.MonkeyPatch.context() as monkeypatch, ThreadPoolExecutor() as pool:
        monkeypatch.setenv("CHAINROOM_HOME", str(shared / "solidity"))
        if toolchain.is_missing(OPENZEPPELIN):
            for package in (SOLC, OPENZEPPELIN_4, OPENZEPPELIN):
                pool.submit(asyncio.run, toolchain.download(package)).result()  # this thread's loop belongs to a test
        return toolchain.get_folder().parent


@pytest.fixture
def without_solc(monkeypatch: pytest.MonkeyPatch) -> None:
    """Take the folders with a solc of the developer's off the path, so that the pinned compiler is used."""
    folders = [folder for folder in os.get_exec_path() if not shutil.which("solc", path=folder)]
    monkeypatch.setenv("PATH", os.pathsep.join(folders))


@pytest.fixture
def solidity(without_solc: None, solidity_cache: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Solidity compiles in this process without a download."""
    find_program("node")
    monkeypatch.setattr("app.views.contracts.solidity.toolchain.get_cache", lambda: solidity_cache)


@pytest.fixture
def first_edition(monkeypatch: pytest.MonkeyPatch) -> None:
    """Offer the frozen lessons instead of today's, so that a test of the machinery doesn't depend on their wording.

    They are also in the format without buttons, in which users have written lessons of their own.
    """
    from app.course import catalogue, editions

    monkeypatch.setattr(catalogue, "COURSE", editions.FOLDER / "first")


@pytest.fixture
def third_edition(monkeypatch: pytest.MonkeyPatch) -> None:
    """Offer the course of 0.5.0, whose lessons are played on figures, have no story, and earn points."""
    from app.course import catalogue, editions, syllabus

    released = FILES / "0.5.0"
    monkeypatch.setattr(catalogue, "COURSE", released / "lessons")
    monkeypatch.setattr(syllabus, "UNITS", released / "units")
    monkeypatch.setattr(editions, "get_frozen_folder", lambda revision: released / f"revision_{revision}")  # none


@pytest.fixture
def second_edition(monkeypatch: pytest.MonkeyPatch) -> None:
    """Offer the frozen lessons with buttons and forms, but without figures."""
    from app.course import catalogue, editions

    monkeypatch.setattr(catalogue, "COURSE", editions.FOLDER / "second")
