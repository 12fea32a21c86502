"""Each check of Bitcoin's data, on the last value that passes and the first that doesn't."""

import sys
from dataclasses import replace
from hashlib import sha256
from io import BytesIO, TextIOWrapper

import pytest
from btclib.block import BlockHeader
from btclib.block.genesis import genesis_block
from btclib.hashes import hash160
from btclib.script.engine import ALL_FLAGS, ScriptFlag
from btclib.script.witness import Witness
from btclib.tx import TxOut

from app.views.explorer.inspector import blocks, transactions
from app.views.explorer.inspector.assembler import build_spending
from app.views.explorer.inspector.forms import UnreadableData
from app.views.explorer.inspector.merkle import build_tree
from app.views.explorer.inspector.networks import ASSUMED, compute_target
from app.views.explorer.inspector.reading import flip_bit, parse_block, read_file, read_given, read_specimen
from app.views.explorer.inspector.rules import SOFT_FORKS, Rules
from app.views.explorer.inspector.time_locks import describe_lock_time
from chain.errors import ChainroomError
from tests.app.views.explorer.inspector.builders import Verdict, mine, pay, write

SUBSIDY = 50 * 10**8
CHECKSIG = b"\xac"
P2SH = b"\xa9\x14" + bytes(20) + b"\x87"
P2WSH = b"\0\x20" + bytes(32)
P2TR = b"\x51\x20" + bytes(32)
FIRST = pay()
SECOND = pay(FIRST)
THIRD = pay(SECOND)
OTHER = pay(value=1001)


def read(data, *earlier):
    return read_specimen(bytes.fromhex(write(data)), [read(source) for source in earlier])


def get_findings(specimen):
    return {check.name: check.finding for check in specimen.checks}


def hash_pair(left, right):
    return sha256(sha256((right + left)[::-1]).digest()).digest()[::-1]


# Headers and proofs ---------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("excess", "finding"), [(0, "ok"), (1, "failed")])
def test_a_hash_may_equal_its_target(excess, finding, monkeypatch):
    header = genesis_block("mainnet").header
    assert blocks.compute_work(header) == 0x1_0001_0001
    monkeypatch.setattr(BlockHeader, "hash", ((0xFFFF << 208) + excess).to_bytes(32))
    assert blocks.check_work(header, ASSUMED)[0].finding == finding


@pytest.mark.parametrize(
    ("bits", "target"),
    [("03000001", 1), ("037fffff", 0x7FFFFF), ("03800000", 0), ("2100ffff", 0xFFFF << 240), ("21010000", 0)],
)
def test_a_target_is_neither_negative_nor_wider_than_a_hash(bits, target):
    header = mine(bits=bits).header
    assert compute_target(header) == target
    assert blocks.compute_work(header) == 2**256 // (target + 1)
    assert ASSUMED.allows_target(header) == (0 < target < 2**24)


def test_mainnet_began_at_difficulty_one():
    allowed = [ASSUMED.allows_target(mine(bits=bits, date="2009-06-01").header) for bits in ("1d00ffff", "1d010000")]
    assert allowed == [True, False]


def test_an_odd_last_node_is_paired_with_itself():
    leaves = [FIRST.id, SECOND.id, THIRD.id]
    assert build_tree(leaves)[-1] == [hash_pair(hash_pair(*leaves[:2]), hash_pair(THIRD.id, THIRD.id))]


@pytest.mark.parametrize("count", [1, 2, 3, 6])
def test_a_proof_holds_only_for_its_own_transaction_and_root(count):
    block = mine(*(pay(value=value) for value in range(1, count)))
    for payment in read(block).transactions:
        assert get_findings(payment)["in its block"] == "ok"
        assert get_findings(flip_bit(payment, 0, "version"))["in its block"] == "failed"
    assert Verdict(block).results["Merkle root"] == "ok"
    block.header.merkle_root = bytes(32)
    assert Verdict(block).results["Merkle root"] == "failed"
    assert {get_findings(payment)["in its block"] for payment in read(block).transactions} == {"failed"}


# Blocks ---------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("version", "stated", "height"),
    [(2, 1, 1), (1, 1, None), (2, 0, None), (2, 2**31 - 1, 2**31 - 1), (2, 2**31, None)],
)
def test_without_a_height_a_reward_can_only_be_too_high(version, stated, height):
    for reward, finding in (0, "ok" if height else "not checked"), (SUBSIDY + 1, "failed"):
        block = mine(SECOND, height=stated, reward=reward)
        block.header.version = version
        assert (read(block).height, Verdict(block, "--spent", FIRST).results["reward"]) == (height, finding)


def test_a_genesis_block_has_height_zero():
    assert read(genesis_block("mainnet")).height == 0


@pytest.mark.parametrize(("excess", "failed"), [(0, []), (1, ["reward"])])
def test_a_coinbase_may_take_the_subsidy_and_the_fees(excess, failed):
    block = mine(pay(FIRST, value=993), reward=SUBSIDY + 7 + excess)
    assert Verdict(block, "--spent", FIRST).failed == failed
    assert Verdict(block).results["reward"] == "not checked"


@pytest.mark.parametrize(
    ("payments", "check", "words"),
    [
        ([SECOND, THIRD], "spending", "No output is spent twice"),
        ([THIRD, SECOND], "spending", "Transaction 1 spends an output that is not available yet"),
        ([pay(mine().transactions[0])], "spending", "Transaction 1 spends an output that is not available yet"),
        ([SECOND, pay(FIRST, value=1)], "spending", "Transaction 2 spends an output that this block has already spent"),
        ([pay(FIRST, value=1001)], "spending", "Transaction 1 pays out more than its inputs are worth"),
        ([SECOND, SECOND], "form", "a transaction twice"),
        (mine(height=5).transactions, "form", "and no other, must be a coinbase"),
        ([SECOND], "scripts", "its 1 input are valid"),
        ([THIRD], "scripts", "The outputs spent by its transactions are not available"),
        ([SECOND, OTHER], "scripts", "1 of 2 inputs. The others spend unknown outputs"),
        (build_spending(b"\0"), "scripts", "Input 0 of"),
        ([pay(sequence=1), pay(FIRST, sequence=1)], "lock times", "2 time locks"),
    ],
)
def test_judges_the_transactions_of_a_block_together(payments, check, words):
    assert words in Verdict(mine(*payments), "--spent", FIRST).texts[check]


@pytest.mark.parametrize(("satoshis", "finding"), [(21 * 10**14, "ok"), (21 * 10**14 + 1, "failed")])
def test_outputs_hold_at_most_21_million_coins(satoshis, finding):
    payment = pay(value=1)
    payment.vout.append(TxOut(satoshis - 1, b""))
    assert Verdict(payment).results["form"] == Verdict(mine(payment)).results["form"] == finding


@pytest.mark.parametrize(("count", "failed"), [(20_000, []), (20_001, ["form"])])
def test_a_block_has_at_most_20000_signature_checks(count, failed):
    findings = get_findings(read(mine(lock=CHECKSIG * count)))
    assert [name for name in findings if findings[name] == "failed"] == failed


def test_the_coinbase_commits_to_the_witnesses():
    block = mine(commits=True)
    assert Verdict(block).results["witnesses"] == "ok"
    assert read(block).transactions[0].raw.hex() == write(block.transactions[0])
    block.transactions[0].vin[0].script_witness = Witness([b"\1" * 32])
    assert Verdict(block).failed == ["witnesses"]


@pytest.mark.parametrize(("limit", "enough"), [("MAX_INPUTS", 2), ("MAX_WORK", 462)])
def test_a_block_runs_scripts_as_far_as_its_budget_goes(limit, enough, monkeypatch):
    block = mine(FIRST, SECOND, THIRD)
    monkeypatch.setattr(blocks, limit, enough)
    assert "2 of 3 inputs. The others spend" in Verdict(block).texts["scripts"]
    monkeypatch.setattr(blocks, limit, enough - 1)
    assert "1 of 3 inputs. The others were not run" in Verdict(block).texts["scripts"]


def test_lists_only_the_checks_that_apply():
    of_payments = get_findings(read(mine(FIRST))).keys() - get_findings(read(mine())).keys()
    assert of_payments == {"scripts", "no double spend", "maturity", "signature limit"}
    coinbase, mined = read(mine(FIRST)).transactions
    assert coinbase.input_checks == ()
    payments = read(FIRST), mined, read(coinbase.raw)
    assert ["relay policy" in get_findings(payment) for payment in payments] == [True, False, False]


# Transactions ---------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("payment", "finding", "words"),
    [
        (pay(FIRST, value=1000), "ok", "a fee of 0 BTC"),
        (pay(FIRST, value=1001), "failed", "by 0.00000001 BTC"),
        (pay(FIRST, value=1000 + 10**8), "failed", "by 1 BTC"),
        (pay(FIRST, SECOND, THIRD), "not checked", "2 inputs"),
    ],
)
def test_inputs_must_cover_outputs(payment, finding, words):
    verdict = Verdict(payment, "--spent", FIRST)
    assert verdict.results["amounts"] == finding
    assert words in verdict.texts["amounts"]


@pytest.mark.parametrize(("output", "finding"), [(0, "ok"), (1, "failed")])
def test_an_input_must_name_an_output_that_exists(output, finding):
    payment = pay(FIRST, OTHER)
    payment.vin[0].prev_out = replace(payment.vin[0].prev_out, vout=output)
    assert [check.finding for check in read(payment, FIRST).input_checks] == [finding, "not checked"]


def test_a_doubtful_copy_excuses_a_witness_behind_a_script_hash():
    funding, spending = build_spending(b"\xa9\x14" + hash160(P2WSH) + b"\x87")
    spending.vin[0].script_sig = b"\x22" + P2WSH
    assert replace(read(spending, funding), is_copy_doubtful=True).check_input(0).finding == "not checked"


def test_taproot_is_judged_only_with_all_spent_outputs():
    funding, _ = build_spending(P2TR)
    payment = pay(funding, FIRST)
    assert read(payment, funding).check_input(0).finding == "not checked"
    assert read(payment, funding, FIRST).check_input(0).finding == "failed"


@pytest.mark.parametrize(
    ("lock", "witness", "finding"),
    [(P2WSH, [], "not checked"), (b"\x51", [b"a"], "not checked"), (b"\0", [], "failed")],
)
def test_a_doubtful_copy_excuses_only_its_witness(lock, witness, finding):
    funding, spending = build_spending(lock)
    spending.vin[0].script_witness = Witness(witness)
    payment = replace(read(spending, funding), is_copy_doubtful=True)
    assert payment.check_input(0).finding == finding
    assert flip_bit(payment, 0, "version").check_input(0).finding == "failed"


@pytest.mark.parametrize(
    ("lock", "unlock", "script_bytes", "signatures"),
    [
        (b"\x51", b"", 1, 1),
        (P2SH, b"\1\xac\1\xac\3\xac\xac\xac", 34, 3),
        (P2WSH, b"", 42, 8),
        (P2SH, b"\x22" + P2WSH, 100, 8),
        (P2TR, b"", 40, 6),
    ],
    ids=["bare", "P2SH", "P2WSH", "nested", "P2TR"],
)
def test_the_cost_of_an_input_counts_the_scripts_that_may_run(lock, unlock, script_bytes, signatures):
    funding, spending = build_spending(lock)
    spending.vin[0].script_sig = unlock
    spending.vin[0].script_witness = Witness([CHECKSIG * count for count in (1, 2, 4, 8)])
    payment = read(spending, funding)
    assert payment.estimate_work(0) == script_bytes + signatures * (200 + len(payment.raw) // 2)
    assert read(spending).estimate_work(0) == 0


@pytest.mark.parametrize(("lock", "runs", "first"), [(b"\x51", 1, "ok"), (b"\0", 10, "failed")])
def test_a_transaction_runs_scripts_as_far_as_its_budget_goes(lock, runs, first, monkeypatch):
    sources = build_spending(lock)[0], FIRST, OTHER
    enough = (runs + 1) * read(pay(*sources), *sources).estimate_work(0)
    for budget, second in (enough, "ok"), (enough - 1, "not checked"):
        monkeypatch.setattr(transactions, "MAX_WORK", budget)
        assert [check.finding for check in read(pay(*sources), *sources).input_checks] == [first, second, "not checked"]


def test_a_failure_is_explained_only_if_that_is_affordable(monkeypatch):
    funding, spending = build_spending(b"\0")
    payment = read(spending, funding)
    for lacking, beginning in (0, "Invalid: "), (1, "Invalid under today's"):
        monkeypatch.setattr(transactions, "MAX_WORK", 9 * payment.estimate_work(0) - lacking)
        assert payment.check_input(0).text.startswith(beginning)


def test_time_locks_count_blocks_or_seconds():
    assert describe_lock_time(499_999_999) == "block 499999999"
    assert describe_lock_time(500_000_000) == "1985-11-05 00:53:20 UTC"
    assert Verdict(pay(sequence=3)).texts["relative lock time"].endswith("input 0 has waited 3 blocks.")
    text = Verdict(pay(FIRST, OTHER, sequence=1 << 22 | 3)).texts["relative lock time"]
    assert text.endswith("536 seconds. The same goes for 1 other input.")
    assert "input 0" in text


def test_rules_are_named_after_the_first_soft_fork_that_they_lack():
    years = {16: 2012, 66: 2015, 65: 2015, 112: 2016, 141: 2017, 147: 2017, 341: 2021}
    assert [(fork.bip, fork.year) for fork in SOFT_FORKS] == list(years.items())
    rules = Rules(flags=ALL_FLAGS & ~ScriptFlag.WITNESS & ~ScriptFlag.TAPROOT, height=5)
    assert rules.describe() == "the consensus rules at height 5, before BIP 141"


# Reading --------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("size", "words"), [(0, "no data"), (4_000_000, "not a complete"), (4_000_001, "can't exceed")]
)
def test_data_has_at_most_the_size_of_a_block(size, words):
    with pytest.raises(UnreadableData, match=words):
        read_specimen(b"\xaa" * size)


@pytest.mark.parametrize("data", [FIRST, mine()])
def test_refuses_a_byte_too_few_or_too_many(data):
    for text in write(data)[:-2], write(data) + "00":
        with pytest.raises(UnreadableData):
            read(text)


def test_80_bytes_are_a_header_only_with_a_plausible_target():
    sizes = [size for size in range(256) if parse_block(bytes(75) + bytes([size]) + bytes(4))]
    assert sizes == list(range(16, 33))


def test_reads_bytes_and_text_from_files_and_standard_input(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    raw = read(FIRST).raw
    for content in raw, raw.hex().encode(), raw.hex().encode("utf-16"):
        (tmp_path / "data").write_bytes(content)
        monkeypatch.setattr(sys, "stdin", TextIOWrapper(BytesIO(content)))
        assert read_given("data") == read_given("-") == raw
    with pytest.raises(ChainroomError, match=r"missing\.bin"):
        read_given("missing.bin")


def test_a_block_file_may_be_as_large_as_one_block(tmp_path):
    path = tmp_path / "blk00000.dat"
    path.write_bytes(bytes(4_000_000))
    assert len(read_file(path)) == 4_000_000


def test_a_changed_bit_may_leave_nothing_to_read():
    assert flip_bit(read(FIRST), 0, "version").transaction.version == 3
    with pytest.raises(UnreadableData, match="can't even be parsed"):
        flip_bit(read(FIRST), 4, "inputs")
