"""Install this checkout as a stranger would: from its wheel, from its source distribution, or from a git address."""

import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

ROOT = Path(__file__).parents[2]
UV = (sys.executable, "-m", "uv", "--quiet")
NOT_NEEDED = shutil.ignore_patterns(".*", "__pycache__", "*.egg-info", "node_modules", "tests", "tools", "try", "dist")


def read_readme_command(marker: str) -> str:
    """Return the command between two markers in the README."""
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    return readme.partition(f"<!-- {marker} -->\n```sh\n")[2].partition("\n")[0]


def build_wheel(source: Path) -> str:
    subprocess.run([*UV, "build", "--wheel"], cwd=source, check=True)
    return str(next(source.glob("dist/*.whl")))


def build_sdist(source: Path) -> str:
    subprocess.run([*UV, "build", "--sdist"], cwd=source, check=True)
    return str(next(source.glob("dist/*.tar.gz")))


def commit(source: Path) -> str:
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    for arguments in (["init", "--quiet"], ["add", "."], ["commit", "--quiet", "--message=Publish"]):
        subprocess.run([*git, *arguments], cwd=source, check=True)
    return f"git+{source.as_uri()}"


ROUTES = {"wheel": build_wheel, "sdist": build_sdist, "git": commit}
"""Each turns a folder into what follows ``pip install``."""


def install(route: str, folder: Path) -> Path:
    """Return a new virtual environment with chainroom. It borrows the other packages from the tests' own."""
    source = shutil.copytree(ROOT, folder / "source", ignore=NOT_NEEDED)
    environment = folder / "environment"
    subprocess.run([*UV, "venv", "--python", sys.executable, environment], check=True)
    subprocess.run([*UV, "pip", "install", "--python", environment, "--no-deps", ROUTES[route](source)], check=True)
    shutil.rmtree(source)
    (find_packages(environment) / "borrowed.pth").write_text(sysconfig.get_path("purelib"), encoding="utf-8")
    return environment


def find_packages(environment: Path) -> Path:
    return next(environment.glob("lib/*/site-packages"))
