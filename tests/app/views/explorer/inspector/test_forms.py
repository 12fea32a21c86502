"""Data is read in the forms that people have at hand, or the form is named."""

import json

import pytest

from tests.app.views.explorer.inspector.builders import Verdict, mine, pay, write

RAW = write(pay())
BLOCK = bytes.fromhex(write(mine()))
RECORD = bytes.fromhex("fabfb5da") + len(BLOCK).to_bytes(4, "little") + BLOCK


@pytest.mark.parametrize(
    "value",
    [
        {"hex": RAW, "fee": 0.1},
        {"result": RAW, "error": None},
        [{"result": {"hex": RAW}}],
        {"psbt": "cHNidP8", "hex": RAW},
    ],
)
def test_reads_a_nodes_json(value, tmp_path):
    (tmp_path / "answer").write_text(json.dumps(value, indent=2), encoding="utf-16")
    assert Verdict(json.dumps(value)).fields["hash"] == Verdict(tmp_path / "answer").fields["hash"] == pay().id.hex()


@pytest.mark.parametrize("padding", [0, 100])
def test_reads_a_record_of_a_block_file(padding):
    assert Verdict(RECORD + bytes(padding)).fields["hash"] == mine().header.hash.hex()


@pytest.mark.parametrize(
    ("given", "name"),
    [
        (RECORD[:-1], "blk*.dat"),
        (RECORD + b"\1", "blk*.dat"),
        (b"psbt\xff\1\0", "PSBT"),
        ("cHNidP8BAH/+AA==", "PSBT"),
        ('{"psbt": "cHNidP8BAH"}', "PSBT"),
        ("https://example.org/tx/" + "ab" * 32, "a link"),
        ("example.org/block/170", "a link"),
        ("0x" + "ab" * 32, "a hash"),
        ("1A1zP1eP5QGefi2DMPTfTL5SLmv7DivfNa", "an address"),
        ("OP_DUP OP_HASH160", "a script"),
        ("0014" + "ab" * 20, "a script"),
        ('{"hash": "00", "tx": []}', "getblock HASH 0"),
        ('{"result": null, "error": {"code": -5}}', "error message"),
        ("[1, 2]", "a list of 2"),
        pytest.param("[" * 100_000, "damaged", id="nested"),
    ],
)
def test_names_a_form_that_it_does_not_read(given, name, tmp_path):
    (tmp_path / "data").write_bytes(given if isinstance(given, bytes) else given.encode())
    assert name in Verdict(given).output
    assert name in Verdict(tmp_path / "data").output


def test_knows_a_scrambled_block_file_by_its_name(tmp_path):
    (tmp_path / "blk00000.dat").write_bytes(b"\x99" * 4_000_001)
    assert "blk*.dat" in Verdict(tmp_path / "blk00000.dat").output
