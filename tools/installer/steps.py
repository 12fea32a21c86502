"""The steps of an installation: the environment, then uv if it may be used, and otherwise pip."""

import os
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from prepare_venv import ENVIRONMENT, PROGRAMS, PROJECT, PYTHON, choose_preparation, is_installed

from installer import pip_settings, record
from installer.damage import list_damaged_packages, remove_damaged_metadata
from installer.failures import explain_failure
from installer.progress import run_step, say

LOCKED: Final = ("--constraint", "requirements.lock")
PIP_INSTALL: Final = (*pip_settings.PIP, "install", *LOCKED, "--no-user", "--progress-bar=off")
GET_UV: Final = (*PIP_INSTALL, "--only-binary=:all:", "--no-input", "--retries=1", "uv")
UV_INSTALL: Final = (PYTHON, "-m", "uv", "pip", "install", *LOCKED, "--python", PYTHON, "--no-config")
HARMLESS_UV_VARIABLES: Final = ("UV_CACHE_DIR", "UV_NO_CACHE", "UV_LINK_MODE", "UV_HTTP_TIMEOUT")
"""Others could choose an index, a version or an environment that pip wouldn't."""
FIRST_MODULES: Final = "app.cli.root, app.terminal.application, app.run.session, app.terminal.views.network.network"
WARM_UP: Final = (PYTHON, "-I", "-c", f"import {FIRST_MODULES}")
"""uv compiles no module. This compiles those that a start needs, in a fraction of the time for all of them."""
PROGRAM: Final = PROGRAMS / "chainroom"
UNFINISHED: Final = ENVIRONMENT / "chainroom-unfinished"
"""Exists while packages are being replaced, so it remains after an interruption. It holds the kind of installation."""
EDITABLE: Final = "editable"


class InstallationFailed(Exception):
    """Its text gives the cause and the next step."""


@dataclass(frozen=True)
class Plan:
    """What is to be installed."""

    is_editable: bool
    has_tests: bool
    is_repair: bool
    """Whether the packages that are there can't be trusted to be complete."""
    damaged: frozenset[str] = frozenset()
    """Packages that are known to be incomplete. They may belong to an extra, so they are asked for by name."""

    @property
    def arguments(self) -> list[str]:
        """The project, as pip and uv expect it."""
        project = ".[test]" if self.has_tests else "."
        repair = ["--force-reinstall", *sorted(self.damaged - {"chainroom"})] if self.is_repair else []
        return [*repair, "--editable", project] if self.is_editable else [*repair, project]


def install(is_for_tests: bool) -> int:
    """Bring .venv up to date, and return the exit code. Print nothing if it already is."""
    was_interrupted = UNFINISHED.exists()
    was_editable = record.is_editable() or (was_interrupted and UNFINISHED.read_text(encoding="utf-8") == EDITABLE)
    is_editable = is_for_tests or was_editable
    source = record.compute_source_digest(is_editable)  # now, so that a change during the installation is noticed later
    starts = is_installed()
    last = record.read_record()
    is_current = last is not None and record.is_current(last, source) and (last.has_tests or not is_for_tests)
    is_whole = last is not None and set(list_damaged_packages()) <= set(last.incomplete)
    if is_current and is_whole and starts and not was_interrupted:
        return 0

    say(f"Installing chainroom into {ENVIRONMENT.relative_to(PROJECT)}. This may take a minute.")
    started_s = time.monotonic()
    try:
        if preparation := choose_preparation():
            _require("Preparing the environment", preparation)
        is_repair = UNFINISHED.exists() or (is_current and not starts)
        _install_packages(Plan(is_editable, is_for_tests, is_repair))
        _require("Checking that it starts", [str(PROGRAM), "--version"])
        record.write_record(source, is_for_tests, list_damaged_packages())
    except (InstallationFailed, OSError) as failure:
        say(f"\n{explain_failure(str(failure)) if isinstance(failure, OSError) else failure}")
        if is_installed():
            say(f"You can still start the version that was installed before, with {PROGRAM.relative_to(PROJECT)}")
        return 1
    say(f"Installed in {time.monotonic() - started_s:.0f} s.")
    return 0


def _install_packages(plan: Plan) -> None:
    settings = pip_settings.read_settings()
    if settings and (name := pip_settings.find_other_destination(settings)):
        raise InstallationFailed(
            f"pip's setting '{name}' would install chainroom outside .venv. Remove it, and repeat the command."
        )
    may_use_uv = settings is not None and pip_settings.reaches_pypi_directly(settings)
    plan = _prepare_repair(plan)
    UNFINISHED.write_text(EDITABLE if plan.is_editable else "copy", encoding="utf-8")
    try:
        if not (may_use_uv and _install_with_uv(plan)):
            command = [*PIP_INSTALL, *_prepare_repair(plan).arguments]  # uv may have left a package half installed
            _require("Installing packages with pip", command, os.environ | pip_settings.NOT_QUIET)
    except InstallationFailed:
        if not plan.is_repair:  # the next attempt finds any damage by itself
            UNFINISHED.unlink()
        raise
    UNFINISHED.unlink()


def _prepare_repair(plan: Plan) -> Plan:
    """Let damaged packages be replaced, and return a plan that does so."""
    damaged = list_damaged_packages()
    if not damaged:
        return plan
    remove_damaged_metadata()
    return replace(plan, is_repair=True, damaged=plan.damaged.union(damaged))


def _install_with_uv(plan: Plan) -> bool:
    if not run_step("Fetching uv, a faster installer", GET_UV).has_succeeded:
        return False
    variables = {name: value for name, value in os.environ.items() if not name.startswith("UV_")}
    variables |= {name: os.environ[name] for name in HARMLESS_UV_VARIABLES if name in os.environ}
    variables["UV_SYSTEM_CERTS"] = "true"
    variables.pop("PYTHONDONTWRITEBYTECODE", None)  # each stage of the build would compile setuptools again
    command = [*UV_INSTALL, "--reinstall-package=chainroom", *plan.arguments]
    if not run_step("Installing packages with uv", command, variables).has_succeeded:
        return False
    run_step("Preparing the first start", WARM_UP)
    return True


def _require(title: str, command: Sequence[str], variables: Mapping[str, str] = os.environ) -> None:
    outcome = run_step(title, command, variables)
    if not outcome.has_succeeded:
        raise InstallationFailed(explain_failure(outcome.output))
