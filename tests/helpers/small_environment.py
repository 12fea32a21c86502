"""An environment with pip and uv that is made in a moment, and offline.

Its uv is the real one, kept offline, behind a wrapper that notes each call and can be told to fail or to wait. The
wrapper itself manages Pythons: it “downloads” the file ``mirror/python`` from beside the clone.
"""

import shutil
import venv
from pathlib import Path

import pip
import uv

from tests.helpers.installing import find_packages
from tests.helpers.small_wheel import write_wheel

UV_WRAPPER = f"""
import json, os, pathlib, shutil, sys, time
with open("../uv-calls.jsonl", "a") as calls:
    print(json.dumps({{"arguments": sys.argv[1:], "variables": dict(os.environ)}}), file=calls)
pythons = pathlib.Path("../pythons").resolve()
match sys.argv[1:3]:
    case "python", "dir":
        sys.exit(print(pythons))
    case "python", "find":
        sys.exit(print(pythons / "python") if (pythons / "python").exists() else 2)
    case "python", "install":
        pythons.mkdir(exist_ok=True)
        for turn, size in enumerate(os.environ.get("DOWNLOADED_BYTES", "").split(), 1):
            (pythons / "part").write_bytes(bytes(int(size)))
            os.utime("../clock", (0, 40 * turn))
            time.sleep(0.3)
        time.sleep(float(os.environ.get("DOWNLOAD_HANGS_S", 0)))
        shutil.copy("../mirror/python", pythons)
        sys.exit()
if os.environ.get("FAILING_UV"):
    sys.exit("error: uv can't do it")
if os.environ.get("WAITING_UV"):
    print("Downloading something", flush=True)
    time.sleep(600)
os.execv({uv.find_uv_bin()!r}, ["uv", *sys.argv[1:], "--offline"])
"""
PIP_LAUNCHER = "#!/bin/sh {python}\nimport runpy\nrunpy.run_module('pip', run_name='__main__')\n"


def create_environment(environment: Path) -> None:
    """Create a clone's .venv. Borrowing the tests' pip is much faster than installing one."""
    outside = environment.parents[1]
    venv.create(environment, symlinks=True, clear=True)
    packages = find_packages(environment)
    shutil.copytree(Path(pip.__file__).parent, packages / "pip")
    link = outside / "python"  # a path with a space can't follow #!
    link.write_text(f'#!/bin/sh\nexec "{environment}/bin/python" "$@"\n')
    link.chmod(0o755)
    launcher = environment / "bin/pip"
    launcher.write_text(PIP_LAUNCHER.format(python=link))
    launcher.chmod(0o755)
    shutil.unpack_archive(write_wheel(outside, "uv", "1", {"uv/__main__.py": UV_WRAPPER}), packages, "zip")
