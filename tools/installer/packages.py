"""Installs chainroom and its packages into .venv: with uv if it may be used, and otherwise with pip."""

import os
from dataclasses import dataclass, replace
from typing import Final

from prepare_venv import ENVIRONMENT, PYTHON

from installer import pip_settings
from installer.damage import list_damaged_packages, remove_damaged_metadata
from installer.failures import InstallationFailed
from installer.progress import require_step, run_step

LOCKED: Final = ("--constraint", "requirements.lock")
PIP_INSTALL: Final = (*pip_settings.PIP, "install", *LOCKED, "--no-user", "--progress-bar=off")
GET_UV: Final = (*PIP_INSTALL, "--only-binary=:all:", "--no-input", "--retries=1", "--progress-bar=raw", "uv")
UV: Final = (PYTHON, "-m", "uv")
UV_INSTALL: Final = (*UV, "pip", "install", *LOCKED, "--python", PYTHON, "--no-config")
HARMLESS_UV_VARIABLES: Final = ("UV_CACHE_DIR", "UV_NO_CACHE", "UV_LINK_MODE", "UV_HTTP_TIMEOUT")
"""Others could choose an index, a version or an environment that pip wouldn't."""
FIRST_MODULES: Final = "app.cli.root, app.terminal.application, app.run.session, app.terminal.views.network.network"
WARM_UP: Final = (PYTHON, "-I", "-c", f"import {FIRST_MODULES}")
"""uv compiles no module. This compiles those that a start needs, in a fraction of the time for all of them."""
UNFINISHED: Final = ENVIRONMENT / "chainroom-unfinished"
"""Exists while packages are being replaced, so it remains after an interruption. It holds the kind of installation."""
EDITABLE: Final = "editable"


@dataclass(frozen=True)
class Plan:
    """What is to be installed."""

    is_editable: bool
    extras: frozenset[str]
    is_repair: bool
    """Whether the packages that are there can't be trusted to be complete."""
    damaged: frozenset[str] = frozenset()
    """Packages that are known to be incomplete. They may belong to an extra, so they are asked for by name."""

    @property
    def arguments(self) -> list[str]:
        """The project, as pip and uv expect it."""
        project = f".[{','.join(sorted(self.extras))}]" if self.extras else "."
        repair = ["--force-reinstall", *sorted(self.damaged - {"chainroom"})] if self.is_repair else []
        return [*repair, "--editable", project] if self.is_editable else [*repair, project]


def install_packages(plan: Plan) -> None:
    """Raises InstallationFailed."""
    settings = pip_settings.read_settings()
    if settings and (name := pip_settings.find_other_destination(settings)):
        raise InstallationFailed(
            f"pip's setting '{name}' would install chainroom outside .venv. Remove it, and repeat the command."
        )
    plan = _prepare_repair(plan)
    UNFINISHED.write_text(EDITABLE if plan.is_editable else "copy", encoding="utf-8")
    try:
        if not (pip_settings.may_use_uv(settings) and _install_with_uv(plan)):
            command = [*PIP_INSTALL, *_prepare_repair(plan).arguments]  # uv may have left a package half installed
            require_step("Installing packages with pip", command, os.environ | pip_settings.NOT_QUIET)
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


def fetch_uv() -> bool:
    """Put uv into .venv, and return whether that has succeeded. pip's output is the sign of progress."""
    return run_step("Fetching uv, a faster installer", GET_UV, os.environ | pip_settings.NOT_QUIET, len).has_succeeded


def _install_with_uv(plan: Plan) -> bool:
    if not fetch_uv():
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
