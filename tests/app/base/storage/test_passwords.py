"""Weak passwords are refused, and the error never repeats them."""

import pytest

from app.base.storage.errors import WeakPassword
from app.base.storage.passwords import check_password, encode_password
from chain.wallet.secret import Secret

COMMON = [
    "password",
    "Password123!",
    "passw0rd",
    "chainroom",
    "Wallet123",
    "abababababab",
    "aaaaaaaaaaaa",
    "abcdefgh",
    "87654321",
    "QWERTYUIOP",
    "30051987",
    "12345678a",
    "1234qwer",
    "abcd1234",
    "123qweasd",
    "1q2w3e4r5t!",
    "zaq12wsx!!",
    "qwertyuiop1",
    "passwordpassword",
    "LoveMoney99",
    "charlie1",
    "corvette",
    "samantha",
    "maverick",
    "q1w2e3r4",
    "cocacola",
    "hund1234",
    "iloveyou2",
    "trustno1",
    "Superman1",
    "michael1987",
]


@pytest.mark.parametrize(
    ("password", "reason"),
    [
        ("", "has 0 characters. Use at least 8"),
        ("tr4!kQz", "has 7 characters"),
        ("x7" * 600, "Use at most 1024"),
        *((text, "one of the first that attackers would try. .*word") for text in COMMON),
    ],
)
def test_weak_passwords_are_refused_with_a_reason(password: str, reason: str) -> None:
    with pytest.raises(WeakPassword, match=reason) as caught:
        check_password(Secret(password))
    assert not password or password not in str(caught.value).removeprefix("This password ")


@pytest.mark.parametrize(
    "password",
    ["correct horse", "tr4!kQz9", "наш пароль", "мой-код-7", "491827365018273", "summer in Omsk", "§%&/=?+#*"],
)
def test_accepts_strong_passwords(password: str) -> None:
    check_password(Secret(password))


def test_one_password_has_one_encoding_however_it_was_typed() -> None:
    assert encode_password(Secret("Zu\u0308rich")) == encode_password(Secret("Z\u00fcrich"))
    assert encode_password(Secret("\ud800 half a character"))
