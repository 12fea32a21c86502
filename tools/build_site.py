"""Build the static site that runs chainroom in a browser tab.

usage: python tools/build_site.py FOLDER              then: python -m http.server --directory FOLDER
       python tools/build_site.py FOLDER --url URL    names the site's address, which previews of links need
       python tools/build_site.py FOLDER --zip FILE   also packs the folder into one file, for a release
       python tools/build_site.py --quick FOLDER      compresses less, for tests
       python tools/build_site.py --pin               updates the versions and hashes in tools/site/packages.txt

Needs Node.js, npm and pip. Scripts and packages are in two folders named by content hash, so that browsers can cache
them forever and a second build makes only what has changed. Large files are compressed here, as simple hosts don't.
"""

import argparse
import os
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from zipfile import ZIP_DEFLATED, ZipFile

ROOT = Path(__file__).resolve().parents[1]
sys.path[0] = str(ROOT)  # the site is built from this folder, not from an installed copy

import msgspec

from app.web.files import STATIC, build_colours
from tools.site import packages
from tools.site.licences import describe_chainroom
from tools.site.manual import write_manual
from tools.site.offline import CLASS_FOLDERS, compute_digest, list_needs, write_service_worker
from tools.site.previews import Addresses, build_head, read_repository, write_lesson_pages, write_pictures
from tools.site.story import build_story

TOOLS = ROOT / "tools/site"
PROJECT = ROOT / "pyproject.toml"
OURS = [ROOT / name for name in ("app", "chain", "chainroom", "themes", "saves", "docs")]
FOLDERS = ("components", "site", "worker")
AT_THE_TOP = ("index.html", "offline.js")
"""These are beside the hashed folders: the page, and its service worker, which only covers its own folder."""
STAGING = ".staging-"
"""Begins the name of a folder that is being built. A killed build leaves it behind, and the next one removes it."""
RELOAD = 'document.getElementById("reload").onclick = () => { location.reload(); return false }'
"""Reloading keeps the link. This script is inside the page, as it is needed when no other has arrived."""


def pack_program(target: Path, third_party: Path, work: Path) -> None:
    """Write chainroom as bytecode for the tab, and as source for pip."""
    pyodide = work / "pyodide"
    modules = work / "modules"
    packages.unpack_python(third_party, pyodide)
    for folder in OURS:
        shutil.copytree(folder, modules / folder.name, ignore=shutil.ignore_patterns("__pycache__", "screenshots"))
    for name in ("pyproject.toml", "setup.py", "README.md", "LICENSE", "NOTICE.md", "pytest_chainroom.py"):
        shutil.copy(ROOT / name, modules)
    shutil.make_archive(str(target / "program"), "zip", modules)
    packages.compile_all(pyodide, modules, 0)
    packages.move_to_archive(modules, "app/server", target / "class.dat")
    (target / "chainroom.pack").write_bytes(packages.pack(modules))
    packages.compress_packs(pyodide, target)


def build_ours(target: Path, third_party: Path, work: Path) -> None:
    """Build the folder with chainroom and the page's scripts."""
    pack_program(target, third_party, work)
    pack_bytes = sum(path.stat().st_size for folder in (target, third_party) for path in folder.glob("*.pack"))
    names = {"PACKAGES/": f"../../{third_party.name}/", "OURS/": "../", "PACK_BYTES": str(pack_bytes)}
    for folder in (*FOLDERS, *CLASS_FOLDERS):
        for path in (STATIC / folder).rglob("*"):
            if path.suffix in (".js", ".css") and path.name not in AT_THE_TOP:
                copy_filled(path, target / path.relative_to(STATIC), names)
    story = build_story() | {"repository": read_repository(PROJECT)}
    (target / "story.js").write_bytes(b"export default " + msgspec.json.encode(story))
    (target / "colours.css").write_text(build_colours(), encoding="utf-8")
    write_pictures(target, story)


def copy_filled(source: Path, target: Path, values: dict[str, str]) -> None:
    """Copy a text, with values in place of their names."""
    text = source.read_text(encoding="utf-8")
    for name, value in values.items():
        text = text.replace(name, value)
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_text(text, encoding="utf-8")


@contextmanager
def stage_folder(target: Path) -> Iterator[tuple[Path, Path]]:
    """Yield a folder that becomes the target, and one for scratch files. A failed build leaves nothing behind."""
    with TemporaryDirectory(dir=target.parent, prefix=STAGING) as temporary:
        staged = Path(temporary, "made")
        staged.mkdir()
        yield staged, Path(temporary)
        staged.rename(target)


def write_class_page(site: Path, ours: Path) -> None:
    """Write the server's page for a class so that it needs no server, with the front page's security policy."""
    front = (site / "index.html").read_text(encoding="utf-8").splitlines()
    [policy] = (line for line in front if "Content-Security-Policy" in line)
    names = {
        'data-has-site="HAS_SITE"': "data-is-alone",
        "<title>": f"{policy}\n<title>Teach with a projector · ",
        "/* colours */": build_colours(),
        "class/main.js": "alone/main.js",
        '"web/': f'"{ours.name}/',
    }
    copy_filled(STATIC / "class/class.html", site / "class.html", names)


def write_top(site: Path, third_party: Path, ours: Path, url: str) -> None:
    """Write the files whose addresses stay the same."""
    addresses = Addresses(ours.name, url, read_repository(PROJECT))
    scripts = [name for name in list_needs(site, ours)[""] if name.endswith(".js") and "/worker/" not in name]
    preloads = "".join(f'\n<link rel="modulepreload" href="{name}">' for name in scripts if "search" not in name)
    description = "A blockchain network that runs in your browser. Guess, watch, then break it yourself."
    head = build_head(addresses, "What if Europe goes offline?", description) + preloads
    names = {
        "<!-- head -->": head,
        "PACKAGES": third_party.name,
        "OURS": ours.name,
        "<!-- reload -->": f"<script>{RELOAD}</script>",
        "script-src 'self'": f"script-src 'self' 'sha256-{compute_digest(RELOAD.encode())}'",
    }
    copy_filled(STATIC / "site/index.html", site / "index.html", names)
    write_class_page(site, ours)
    write_lesson_pages(site / "lessons", addresses)
    write_manual(site / "manual", addresses)
    write_service_worker(site, third_party, ours)
    text = describe_chainroom(ROOT) + "\n" + (third_party / packages.LICENCES).read_text(encoding="utf-8")
    (site / packages.LICENCES).write_text(text, encoding="utf-8-sig")  # hosts send no charset
    shutil.copy(ours / "program.zip", site)
    (site / ".nojekyll").touch()  # GitHub Pages then publishes the files as they are


def build(site: Path, url: str) -> None:
    """Build missing or changed folders, and remove the old ones."""
    site.mkdir(parents=True, exist_ok=True)
    recipe = [TOOLS / name for name in ("packages.txt", "packages.py", "licences.py", "python.mjs")]
    third_party = site / f"packages-{packages.hash_files(*recipe)[:12]}{packages.QUICK}"
    ours = site / f"chainroom-{packages.hash_files(TOOLS, *OURS, PROJECT, Path(__file__))[:12]}{packages.QUICK}"
    if not third_party.exists():
        with stage_folder(third_party) as (staged, scratch):
            packages.build_packages(staged, scratch)
    if not ours.exists():
        with stage_folder(ours) as (staged, scratch):
            build_ours(staged, third_party, scratch)
    write_top(site, third_party, ours, url)
    built = {*site.glob("packages-*"), *site.glob("chainroom-*"), *site.glob(f"{STAGING}*")}
    for folder in built - {third_party, ours}:
        shutil.rmtree(folder)


def write_zip(site: Path, target: Path) -> None:
    """Pack the site with index.html at the top, where hosts expect it. A failure leaves no half of a file."""
    target.parent.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(dir=target.parent, prefix=".") as temporary:
        staged = Path(temporary, target.name)
        with ZipFile(staged, "w", ZIP_DEFLATED, compresslevel=1 if packages.QUICK else 9) as archive:
            for path in sorted(site.rglob("*")):
                archive.write(path, path.relative_to(site))
        staged.replace(target)


def main() -> None:
    """Read the command line."""
    parser = argparse.ArgumentParser(
        usage=argparse.SUPPRESS, description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    task = parser.add_mutually_exclusive_group(required=True)
    task.add_argument("folder", nargs="?", type=Path)
    task.add_argument("--pin", action="store_true")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--url", default="")
    parser.add_argument("--zip", type=Path, metavar="FILE")
    arguments = parser.parse_args()
    if arguments.pin:
        packages.pin()
        return
    site = arguments.folder.resolve()
    if arguments.zip and (arguments.zip.is_dir() or arguments.zip.resolve().is_relative_to(site)):
        parser.error("--zip needs the name of a file outside the site's folder")
    with TemporaryDirectory() as home:
        os.environ["CHAINROOM_HOME"] = home  # the builder's own lessons don't belong on the site
        build(site, arguments.url)
    if arguments.zip:
        write_zip(site, arguments.zip)


if __name__ == "__main__":
    main()
