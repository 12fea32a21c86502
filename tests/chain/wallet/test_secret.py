"""A Secret tells its content only to who asks for it."""

import copy
import json
import pickle
import traceback

import msgspec
import pytest

from chain.encoding import encode
from chain.wallet.secret import Secret


def test_is_redacted_in_all_string_forms() -> None:
    secret = Secret("hunter2")
    shown = [str(secret), repr(secret), f"{secret}", f"{secret!r:>20}", f"{secret:s}", "%s" % secret, f"{[secret]}"]  # noqa: UP031
    assert not any("hunter2" in text for text in shown)
    assert secret.reveal() == "hunter2"


def test_is_redacted_in_tracebacks_with_locals() -> None:
    def crash(_secret: Secret[str]) -> None:
        raise RuntimeError

    try:
        crash(Secret("hunter2"))
    except RuntimeError as error:
        report = traceback.TracebackException.from_exception(error, capture_locals=True)
    assert "Secret(…)" in "".join(report.format())
    assert all("hunter2" not in (frame.locals or {}).get("_secret", "") for frame in report.stack)


@pytest.mark.parametrize(
    "leak", [pickle.dumps, copy.copy, copy.deepcopy, json.dumps, encode, msgspec.json.encode, vars]
)
def test_cannot_be_copied_or_serialized(leak: object) -> None:
    with pytest.raises(TypeError):
        leak(Secret(b"key"))  # type: ignore[operator]


def test_compares_by_value() -> None:
    assert Secret(b"key") == Secret(b"key")
    assert Secret("schlüssel") == Secret("schlüssel")
    assert Secret(b"key") != Secret(b"kex")
    assert Secret(b"key") != Secret("key")
    assert Secret(b"key") != b"key"


def test_is_not_hashable() -> None:
    with pytest.raises(TypeError):
        hash(Secret(b"key"))
