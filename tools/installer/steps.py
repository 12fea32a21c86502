"""The steps of an installation: the environment, the packages, and Vyper."""

import time
from dataclasses import replace
from typing import Final

from prepare_venv import ENVIRONMENT, PROGRAMS, PROJECT, is_installed, is_worth_keeping

from installer import environment, interpreter, record, vyper
from installer.damage import list_damaged_packages
from installer.failures import InstallationFailed, explain_failure
from installer.interpreter import OWN, OWN_VERSION, WANTED
from installer.packages import EDITABLE, UNFINISHED, Plan, install_packages
from installer.progress import require_step, say

PROGRAM: Final = PROGRAMS / "chainroom"
FEATURES: Final = {
    "bip_utils": "the wallet doesn't show addresses on real blockchains",
    "py_arkworks_bls12381": "development chains lack the precompiles 10 to 17",
}
"""Packages that a newer Python may not get, and what that changes."""
MAX_NAMED: Final = 12


def install(is_for_tests: bool) -> int:
    """Bring .venv up to date, and return the exit code. Print nothing if it already is."""
    environment.put_back()
    was_interrupted = UNFINISHED.exists()
    was_editable = record.is_editable() or (was_interrupted and UNFINISHED.read_text(encoding="utf-8") == EDITABLE)
    is_editable = is_for_tests or was_editable
    source = record.compute_source_digest(is_editable)  # now, so that a change during the installation is noticed later
    starts = is_installed()
    last = record.read_record()
    is_current = last is not None and record.is_current(last, source) and (last.has_tests or not is_for_tests)
    is_whole = last is not None and set(list_damaged_packages()) <= set(last.incomplete)
    is_ready = is_current and is_whole and starts and not was_interrupted
    if is_ready and not _can_switch():
        vyper.complete()
        return 0

    say(f"Installing chainroom into {ENVIRONMENT.relative_to(PROJECT)}. This may take a minute.")
    started_s = time.monotonic()
    extras = frozenset(["test"] if is_for_tests else [])
    plan = Plan(is_editable, extras, is_repair=was_interrupted or (is_current and not starts))
    try:
        _build(plan, source)
    except (InstallationFailed, OSError) as failure:
        say(f"\n{explain_failure(str(failure)) if isinstance(failure, OSError) else failure}")
        if is_ready:
            say(f"Until then, chainroom stays on Python {environment.read_version()}.")
            return 0
        if is_installed():
            say(f"You can still start the version that was installed before, with {PROGRAM.relative_to(PROJECT)}")
        return 1
    say(f"Installed in {time.monotonic() - started_s:.0f} s.")
    _name_missing_features()
    return 0


def _can_switch() -> bool:
    """Return whether the wanted Python has been installed since the environment was made with another one."""
    return environment.read_version() != WANTED and interpreter.find_installed() is not None


def _build(plan: Plan, source: str) -> None:
    """Install everything. A new environment gets the extras of the old one."""
    old_extras = environment.list_extras()
    added = record.list_added_names()
    with environment.keep_previous():
        is_new = _prepare_environment()
        if is_new:
            plan = replace(plan, extras=plan.extras | old_extras, is_repair=False)
        install_packages(plan)
        require_step("Checking that it starts", [str(PROGRAM), "--version"])
        vyper.complete()
        record.write_record(source, "test" in plan.extras, list_damaged_packages())
    if lost := sorted(added - record.list_names()):
        names = ", ".join(lost[:MAX_NAMED]) + (", …" if len(lost) > MAX_NAMED else "")
        say(f"The old environment also had {names}. Add those that you need with pip.")


def _prepare_environment() -> bool:
    """Give .venv the wanted Python, or else keep its own or take this one. Return whether it is new."""
    is_kept = is_worth_keeping()
    if is_kept and environment.read_version() == WANTED:
        environment.add_pip()
        return False
    python = interpreter.find_installed()
    if python is None:
        if not is_kept:
            environment.create(OWN, OWN_VERSION)
        environment.add_pip()
        python = interpreter.download()
    if python is None:
        return not is_kept
    if OWN_VERSION != WANTED:
        say(f"Using Python {WANTED} ({python}), because some packages have no build for {OWN_VERSION} yet.")
    environment.create(python, WANTED)
    return True


def _name_missing_features() -> None:
    version = environment.read_version()
    if version == WANTED:
        return
    installed = record.list_names()
    effects = [effect for package, effect in FEATURES.items() if package not in installed]
    say(f"Python {WANTED} was neither found nor downloaded, so chainroom runs on {version}.")
    if effects:
        say(f"There, {', and '.join(effects)}.")
    say(f"To switch, install Python {WANTED}, and repeat the command. See “Systems” in docs/installing.md.")
