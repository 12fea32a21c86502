"""The playground reads scripts as tools print them, and explains why one fails."""

import pytest
from btclib.exceptions import ScriptErrorCode

from app.views.explorer.inspector.assembler import Assembler, run_pasted
from app.views.explorer.inspector.examples import PAY_TO_KEY_HASH
from app.views.explorer.inspector.mistakes import read_errors
from app.views.explorer.inspector.narration import describe_verdict
from chain.errors import InvalidInput

MULTISIG = "2 key(Ana) key(Ben) key(Chen) 3 CHECKMULTISIG"
HASH = Assembler().build_item("keyhash(Ana)").hex()


@pytest.mark.parametrize(
    ("lock", "unlock", "words"),
    [
        (MULTISIG, "0 sig(Ana) sig(Chen)", "Valid"),
        (MULTISIG, "sig(Ana) sig(Chen)", "put a 0 before"),
        (MULTISIG, "0 sig(Ana)", "needs 2 signatures after a 0, and has 1"),
        (MULTISIG, "0 sig(Ben) sig(Ana)", "same order"),
        (f"{MULTISIG}VERIFY 1", "0 sig(Chen) sig(Ben)", "same order"),
        (f"IF {MULTISIG} ELSE 1 ENDIF", "0 sig(Ben) sig(Ana) 1", "same order"),
        (MULTISIG, "0 sig(Ana) sig(Ana)", "twice"),
        (MULTISIG, "0 sig(Ana) sig(Eve)", "signature 2 is not"),
        (MULTISIG, "1 sig(Ana) sig(Ben)", "must be 0"),
        ("3 CHECKMULTISIG", "", "too few items"),
        (PAY_TO_KEY_HASH, "key(Ana) sig(Ana)", "swapped"),
        (PAY_TO_KEY_HASH, "sig(Ben) key(Ben)", "items differ"),
        (PAY_TO_KEY_HASH, "sig(Ben) key(Ana)", "not that of this key"),
        (f"5 CLTV {PAY_TO_KEY_HASH}", "sig(Ana) key(Ana)", "needs a DROP"),
        ("5 CSV key(Ana) CHECKSIG", "sig(Ana)", "needs a DROP"),
        ("0 CSV", "", "is met"),
        ("1 EQUALVERIFY", "1", "leaves nothing"),
        ("0 keyhash(Ana)", "", "needs a witness"),
        ("RETURN", "", "unspendable"),
        (f"OP_DUP OP_HASH160 {HASH} OP_EQUALVERIFY OP_CHECKSIG", "sig(Ana) key(Ana)", "Valid"),
        (f"OP_DUP OP_HASH160 OP_PUSHBYTES_20 {HASH} OP_EQUALVERIFY OP_CHECKSIG", "sig(Ana) key(Ana)", "Valid"),
        (f"76a914{HASH}88ac", "sig(Ana) key(Ana)", "Valid"),
        (f"<{HASH}> EQUAL", HASH, "Valid"),
        (f"<{HASH}> EQUAL", f"14{HASH}", "Valid"),
        ('{"asm": "2 OP_EQUAL"}', "OP_PUSHNUM_2", "Valid"),
        ("144 EQUAL", "OP_PUSHBYTES_2 9000", "Valid"),
        ("OP_PUSHDATA1 304483 EQUAL", "3044[SINGLE|ANYONECANPAY]", "Valid"),
    ],
)
def test_says_what_is_wrong(lock, unlock, words):
    assert words in describe_verdict(run_pasted(lock, unlock, 5, 5).trace)


@pytest.mark.parametrize(
    ("lock", "lock_time", "sequence", "words"),
    [
        ("144 CSV", 0, 144, "Valid"),
        ("144 CSV", 0, 143, "a wait of 144 blocks, and the input's sequence gives 143 blocks"),
        ("1 CSV", 0, 1 << 22 | 1, "gives 512 seconds"),
        ("1 CSV", 0, 1 << 31 | 1, "switches relative time locks off"),
        ("100 CLTV", 99, 0, "at least 100"),
        ("100 CLTV", 100, 2**32 - 1, "switches the lock time off"),
        ("500000000 CLTV", 500_000_000, 0, "Valid"),
        ("500000000 CLTV", 499_999_999, 0, "the other a date"),
        ("499999999 CLTV", 500_000_000, 0, "the other a date"),
    ],
)
def test_says_why_a_time_lock_is_not_met(lock, lock_time, sequence, words):
    assert words in describe_verdict(run_pasted(lock, "", lock_time, sequence).trace)


@pytest.mark.parametrize("lock", ["OP_PUSHBYTES_2 00", "OP_PUSHBYTES_2 000000", "ADDD", '{"hex": 1}'])
def test_refuses_what_only_resembles_a_printed_script(lock):
    with pytest.raises(InvalidInput):
        run_pasted(lock, "")


def test_only_errors_of_relay_policy_have_no_words():
    policy = {"SIG_HASHTYPE", "SIG_HIGH_S", "SIG_NULLFAIL", "SIG_FINDANDDELETE", "OP_CODESEPARATOR"}
    policy |= {"MINIMALDATA", "MINIMALIF", "PUBKEYTYPE", "WITNESS_PUBKEYTYPE"}
    errors = {code.name for code in ScriptErrorCode if not code.name.startswith("DISCOURAGE")}
    assert set(read_errors()) == errors - policy - {"OK", "UNKNOWN_ERROR"}
