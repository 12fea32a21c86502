"""The playground models: the lines that each input produces."""

import pytest

from app.base.formatting import count_zeros
from app.course.playgrounds.figures import build_output
from app.course.playgrounds.playground import PLAYGROUNDS, Playground, act, count_flipped, hash_text, hunt
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas
from chain.crypto.merkle import compute_root

BY_KEY = {playground.key: playground for playground in PLAYGROUNDS}
HOSTILE = ("", "[/x]", "\x1b[31m", "\u202eabc", "\ud800", "9" * 400, "a" * 10_000, ",,,,", "-1", "½", "٣")


def answer(key: str, **typed: str) -> dict[str, str]:
    playground = BY_KEY[key]
    values = {box.key: box.value for box in playground.boxes} | typed
    return {line.label: line.text for line in playground.compute(values)}


def test_one_letter_flips_about_half_of_the_bits() -> None:
    flipped = [count_flipped(hash_text(f"text {n}"), hash_text(f"text {n + 1}")) for n in range(200)]
    assert 120 < sum(flipped) / 200 < 136
    assert answer("hash", text="a", other="a")["differ in"].startswith("0 of 256")


def test_the_search_stops_at_the_first_valid_nonce() -> None:
    found = hunt("block", 0, 100_000, 2)
    assert count_zeros(hash_text(f"block{found}").hex()) >= 2
    assert all(count_zeros(hash_text(f"block{nonce}").hex()) < 2 for nonce in range(found))
    assert "✓" in answer("nonce", text="block", nonce=str(found), zeros="2")["verdict"]
    assert "✗" in answer("nonce", text="block", nonce=str(found), zeros="8")["verdict"]


def test_a_signature_is_valid_only_for_the_signed_message() -> None:
    assert "✓" in answer("sign")["verdict"]
    assert "✗" in answer("sign", shown="pay Omar 50 CR")["verdict"]


def test_every_leaf_has_a_valid_merkle_proof() -> None:
    leaves = [b"a", b"b", b"c", b"d", b"e"]
    for position in range(1, 6):
        lines = answer("merkle", leaves="a,b,c,d,e", place=str(position))
        assert lines["root"] == compute_root(leaves).hex()
        assert "✓" in lines["verdict"]


def test_entropy_becomes_the_words_of_bip_39() -> None:
    lines = answer("keys", entropy="00" * 16)
    assert lines["2 words"] == "abandon " * 11 + "about"
    assert lines["6 address"].startswith("cr1q")
    assert "problem" in answer("keys", entropy="00" * 15)
    assert "problem" in answer("keys", path="m/x")


def test_spends_whole_coins_until_the_price_is_covered() -> None:
    lines = answer("coins", coins="5, 3, 8", price="6")
    assert (lines["spent"], lines["change"][:2], lines["you have"]) == ("5 + 3", "2 ", "8 + 2 = 10")
    assert answer("coins", coins="5 3 8", price="6")["spent"] == "5 + 3"
    assert answer("coins", coins="5", price="5")["change"].startswith("none")
    assert "problem" in answer("coins", coins="5", price="6")


@pytest.mark.parametrize("playground", PLAYGROUNDS, ids=lambda playground: playground.key)
@pytest.mark.parametrize("text", HOSTILE)
def test_playgrounds_handle_any_input(playground: Playground, text: str) -> None:
    assert any(build_output(playground, {box.key: text for box in playground.boxes}))


@pytest.mark.parametrize("key", ["hash", "nonce", "sign", "merkle", "keys"])
def test_a_figure_shows_the_lines_that_it_replaces_since_lessons_ask_for_them(key: str) -> None:
    playground = BY_KEY[key]
    lines, [figure] = build_output(playground, {box.key: box.value for box in playground.boxes})
    canvas = Canvas(78, 12)
    paint_figure(canvas, figure)
    seen = "\n".join([*map("".join, canvas.rows), *(line.text for line in lines)])
    for label, text in answer(key).items():
        is_elsewhere = (key, label) in (("keys", "1 entropy"), ("merkle", "verdict"))
        assert is_elsewhere or text[:4] in seen, label


def test_buttons_change_their_fields() -> None:
    assert act("keys", "roll-long", {}, lambda size: b"\x07" * size) == {"entropy": "07" * 32}
    values = {"text": "x", "nonce": "4", "zeros": "1"}
    assert act("nonce", "next", values, bytes)["nonce"] == "5"
    assert int(act("nonce", "hunt", values, bytes)["nonce"]) >= 5


@pytest.mark.parametrize(
    ("message", "signature", "sender", "mark"),
    [
        ("pay Omar 50", "1", "Maya", "✗"),
        ("pay Omar 50", "own", "Maya", "✗"),
        ("pay Omar 5", "1", "Omar", "✗"),
        ("Pay omar 5 ", "1", "maya", "✓"),
        ("pay Omar 50", "Own", "Omar", "✓"),
    ],
)
def test_a_signature_fits_one_message_and_one_key(message: str, signature: str, sender: str, mark: str) -> None:
    assert answer("forge", message=message, signature=signature, sender=sender)["verdict"][0] == mark


def test_restores_the_address_that_the_entropy_led_to() -> None:
    assert answer("restore")["address"] == answer("keys")["6 address"]
    other = answer("keys", passphrase="otter", path="m/44'/1'/2'/0'")["6 address"]
    assert answer("restore", passphrase="otter", account="2")["address"] == other


def test_lists_the_words_for_a_smudge_and_rejects_a_wrong_one() -> None:
    assert answer("restore", last="cru")["word 12"] == "could be: crucial, cruel, cruise, crumble, crunch, crush"
    assert "checksum" in answer("restore", last="cruel")["problem"]


@pytest.mark.parametrize(
    ("typed", "mark"),
    [
        ({}, "✓"),
        ({"amount": "50"}, "✗"),
        ({"siblings": "CD B EFGH"}, "✗"),
        ({"siblings": "B CD"}, "✗"),
        ({"block": "1 2 3 4 5", "leaf": "e", "siblings": "abcd"}, "✓"),
    ],
)
def test_a_proof_needs_the_true_leaf_and_its_siblings_in_order(typed: dict[str, str], mark: str) -> None:
    assert answer("prove", **typed)["verdict"][0] == mark


def test_the_miner_keeps_what_the_outputs_leave_over() -> None:
    assert answer("spend", inputs="8", change="0")["fee"] == "2 to the miner"
    assert answer("spend", inputs="8", change="1")["your UTXOs"] == "5 3 1"
    for inputs in ("5 5", "7", "5"):
        assert "✗" in answer("spend", inputs=inputs)["verdict"]
