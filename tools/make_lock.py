"""Write requirements.lock with the newest versions of all dependencies, including tests and extras.

usage: python tools/make_lock.py           takes a few minutes, since pip resolves every Python and system
       python tools/make_lock.py --keep    only adds and removes packages; the others keep their versions
"""

import sys
from collections import defaultdict
from collections.abc import Iterator
from itertools import product

from check_wheels import LOCK, PYTHONS, SYSTEMS, find_wheels, read_requirements
from packaging.utils import canonicalize_name
from packaging.version import Version

HEAD = """\
# Every package of chainroom, its tests and its extras, for all Pythons and systems: pip install -c requirements.lock …
# Written by tools/make_lock.py, checked by tools/check_wheels.py.
"""
USUAL_SYSTEM = "Linux x86-64"
"""Its versions are everyone's, except where a system needs an older one."""


def find_versions(*options: str) -> dict[str, dict[str, Version]]:
    """Return each package's version on each system. It is the oldest that one of the Pythons needs there."""
    requirements = read_requirements("test", "fast", "cluster")
    versions: dict[str, dict[str, Version]] = defaultdict(dict)
    for python, system in product(PYTHONS, SYSTEMS):
        for name, written in find_wheels(requirements, python, system, *options).items():
            by_system = versions[canonicalize_name(name)]
            version = Version(written)
            by_system[system] = min(version, by_system.get(system, version))
    return versions


def iter_lines(name: str, by_system: dict[str, Version]) -> Iterator[str]:
    """Yield a package's usual version, and one for each system that needs an older one."""
    usual = by_system.get(USUAL_SYSTEM, min(by_system.values()))
    older = {SYSTEMS[system][:2]: version for system, version in by_system.items() if version < usual}
    if not older:
        yield f"{name}=={usual}"
        return
    elsewhere = [f'(sys_platform != "{platform}" or platform_machine != "{machine}")' for platform, machine in older]
    yield f"{name}=={usual}; {' and '.join(elsewhere)}"
    for (platform, machine), version in older.items():
        yield f'{name}=={version}; sys_platform == "{platform}" and platform_machine == "{machine}"'


def main(*options: str) -> None:
    """Resolve the versions for each Python and system, and write them."""
    versions = find_versions(*options)
    lines = [line for name in sorted(versions) for line in iter_lines(name, versions[name])]
    LOCK.write_text(HEAD + "\n".join(lines) + "\n", encoding="utf-8")


if __name__ == "__main__":
    if sys.argv[1:] == ["--keep"]:
        main(f"--constraint={LOCK}")
    elif sys.argv[1:]:
        sys.exit(__doc__)
    else:
        main()
