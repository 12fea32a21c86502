"""A learning platform, for the tests of SCORM packages."""

import json
import subprocess
import tarfile
from collections.abc import Iterator
from threading import Thread

import pytest

from tests.browser.learning_platform import Platform
from tests.conftest import OpenPage, find_program


@pytest.fixture(scope="session")
def scorm_runtime(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> bytes:
    version = json.loads((request.config.rootpath / "package.json").read_bytes())["devDependencies"]["scorm-again"]
    folder = tmp_path_factory.mktemp("scorm-again")
    subprocess.run([find_program("npm"), "pack", "--silent", f"scorm-again@{version}"], cwd=folder, check=True)
    with tarfile.open(next(folder.glob("*.tgz"))) as archive:
        return archive.extractfile("package/dist/scorm12.min.js").read()


@pytest.fixture
def platform(open_page: OpenPage, scorm_runtime: bytes) -> Iterator[Platform]:
    with Platform(open_page, scorm_runtime) as served:
        Thread(target=served.serve_forever, args=(0.02,), daemon=True).start()
        yield served
        served.shutdown()
