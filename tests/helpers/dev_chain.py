"""Fixtures for a development chain that is asked through JSON-RPC."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import pytest

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from app.server.rpc.caller import Caller, Service
from app.server.rpc.chains import build_dev_chain, list_accounts
from chain.scenario import build
from tests.app.server.rpc.conftest import meet

Call = Callable[..., Awaitable[Any]]


@pytest.fixture
def host(tmp_path: Path) -> SessionHost:
    return SessionHost(
        Session(build(build_dev_chain(read_shipped_scenario("ethereum-dev")))), Saves(tmp_path / "saves")
    )


@pytest.fixture
def dev_user(host: SessionHost) -> Caller:
    teacher = meet(host, role="teacher")  # first, since the latest service determines whether the run is kept
    return Caller(Service(host, teacher.service.access, list_accounts()), 0, teacher.grant, {})


@pytest.fixture
def ask(call: Call, dev_user: Caller) -> Call:
    return lambda method, *parameters: call(method, *parameters, caller=dev_user)
