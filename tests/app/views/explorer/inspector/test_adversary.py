"""The thief opens weak locks with a script that btclib accepts, and sound locks are shown to be safe."""

import pytest
from btclib.script import sig_hash
from btclib.script.engine.script import OPERATIONS

from app.views.explorer.inspector.adversary import find_own_spend, find_theft
from app.views.explorer.inspector.assembler import Assembler, build_spending, sign_ecdsa

OWNERS = "sig(Ana) sig(Ben)"
WAIT = "1000 CHECKLOCKTIMEVERIFY DROP"
WILL = f"IF key(Ana) ELSE {WAIT} key(Ben) ENDIF CHECKSIG"
WORD = "SHA256 sha256(tulip) EQUALVERIFY"
SIGHASH_NONE = 2
OPEN_TO_ALL = [
    "",
    "1",
    "key(Ana)",
    "CHECKSIG",
    "CHECKMULTISIG",
    "CODESEPARATOR CHECKSIG",
    "key(Ana) CHECKSIG NOT",
    "key(Ana) CHECKSIG DROP",
    "key(Ana) CHECKSIG SWAP",
    "key(Ana) CHECKSIG BOOLOR",
    "key(Ana) CHECKSIG EQUAL",
    "key(Ana) CHECKSIG PICK",
    "key(Ana) CHECKSIG SIZE 1ADD",
    "DUP key(Ana) CHECKSIG NOT VERIFY",
    "key(Ana) DROP CHECKSIG",
    "HASH160 keyhash(Ana) EQUALVERIFY 1",
    "HASH160 keyhash(Ana) EQUALVERIFY CHECKSIG",
    "DUP HASH160 keyhash(Ana) EQUAL DROP CHECKSIG",
    "0 key(Ana) key(Ben) 2 CHECKMULTISIG",
    "key(Ana) key(Ben) 2 CHECKMULTISIG",
    "1 SWAP key(Ana) 2 CHECKMULTISIG",
    "1 key(Ana) key(Ben) key(Carl) 3 CHECKMULTISIG",
    "1 key(Ana) key(Ben) 2 CHECKMULTISIG NOT",
    f"IF key(Ana) EQUAL ELSE {WAIT} key(Ben) EQUAL ENDIF",
    f"IF key(Ana) CHECKSIG ELSE {WAIT} key(Ben) ENDIF",
    f"IF key(Ana) CHECKSIG ELSE {WAIT} key(Ben) CHECKSIG 1 ENDIF",
    "IF key(Ana) CHECKSIGVERIFY ENDIF",
    f"IF key(Ana) ELSE {WAIT} ENDIF CHECKSIG",
    f"IF {WILL} ELSE 400000 CHECKLOCKTIMEVERIFY ENDIF",
    f"IF {WILL} ELSE 200000 DUP ADD CHECKLOCKTIMEVERIFY ENDIF",
    f"IF {WILL} ELSE 1700000000 CHECKLOCKTIMEVERIFY ENDIF",
    f"IF {WILL} ELSE 144 CHECKSEQUENCEVERIFY ENDIF",
    f"IF {WILL} ELSE 4194400 CHECKSEQUENCEVERIFY ENDIF",
    f"IF {WILL} ELSE SHA256 sha256(back door) EQUAL ENDIF",
    f"IF {WILL} ELSE HASH256 'x' HASH256 EQUAL ENDIF",
    f"IF {WILL} ELSE SHA1 EQUAL ENDIF",
    f"IF {WILL} ELSE 1234 ADD 98765 EQUAL ENDIF",
    f"IF {WILL} ELSE 2DUP SUB 14 EQUALVERIFY ADD 346 EQUAL ENDIF",
    f"IF {WILL} ELSE DUP DUP ADD ADD 333 EQUAL ENDIF",
    f"IF {WILL} ELSE 500 600 WITHIN ENDIF",
    f"IF {WILL} ELSE SIZE 77 EQUAL ENDIF",
    f"DEPTH 30 EQUAL IF 1 ELSE {WILL} ENDIF",
    f"DUP 7 EQUAL NOTIF {WILL} ENDIF",
    f"IF {WILL} ELSE " + "".join(f"{number} EQUALVERIFY " for number in range(20, 32)) + "1 ENDIF",
    f"TOALTSTACK {WILL} FROMALTSTACK MAX",
]
SOUND_WILLS = [
    WILL,
    f"NOTIF {WAIT} key(Ben) CHECKSIG ELSE key(Ana) CHECKSIGVERIFY 1 ENDIF",
    f"IF DUP HASH160 keyhash(Ana) ELSE {WAIT} DUP HASH160 keyhash(Ben) ENDIF EQUALVERIFY CHECKSIG",
    f"DUP key(Ana) CHECKSIG IF DROP 1 ELSE {WAIT} key(Ben) CHECKSIG ENDIF",
    "key(Ana) CHECKSIG IFDUP NOTIF key(Ben) CHECKSIGVERIFY 1000 CHECKLOCKTIMEVERIFY ENDIF",
    f"IF key(Ana) CHECKSIG ELSE {WAIT} 1 key(Ana) key(Ben) 2 CHECKMULTISIG ENDIF",
    f"DUP key(Ana) EQUAL NOTIF {WAIT} DUP key(Ben) EQUALVERIFY ENDIF CHECKSIG",
    f"DEPTH 1 EQUAL IF key(Ana) ELSE DROP {WAIT} key(Ben) ENDIF CHECKSIG",
    f"TUCK CHECKSIGVERIFY DUP key(Ana) EQUAL SWAP key(Ben) EQUAL DUP IF {WAIT} ENDIF BOOLOR",
]


@pytest.mark.parametrize("lock", OPEN_TO_ALL)
def test_opens_a_weak_lock_without_an_owners_signature(lock):
    spend, is_ruled_out = find_theft(lock, "", OWNERS)
    assert not is_ruled_out
    assert spend.run(lock).trace.code == "OK"
    assert not {*OWNERS.split()} & {*spend.unlock.split()}


@pytest.mark.parametrize("lock", SOUND_WILLS)
def test_a_sound_will_serves_its_owners_and_nobody_else(lock):
    ana = find_own_spend(lock, "", "Ana", 0).spend
    assert find_own_spend(lock, "", "Ben", 1000).spend
    assert find_theft(lock, ana.unlock, OWNERS).is_ruled_out
    assert find_theft(lock, ana.unlock, "sig(Ana)", 999).is_ruled_out
    assert find_theft(lock, ana.unlock, "sig(Ana)", 1000).spend.lock_time == 1000


@pytest.mark.parametrize(
    "wait",
    ["", "999 CHECKLOCKTIMEVERIFY DROP", "1000 DROP", "CHECKLOCKTIMEVERIFY DROP", f"IF {WAIT} ENDIF"],
)
def test_the_heir_comes_early(wait):
    assert find_theft(WILL.replace(WAIT, wait), "", "sig(Ana)", 999).spend


def test_a_word_is_secret_until_a_script_or_the_lock_shows_it():
    digest = Assembler().build_item("sha256(tulip)").hex()
    lock = f"SHA256 0x{digest} EQUAL"
    assert find_theft(lock, "", "tulip").is_ruled_out
    assert find_theft(lock, "'tulip'", "sig(Ben)").spend
    assert find_theft("'tulip' EQUALVERIFY key(Ben) CHECKSIG", "", "tulip").spend
    assert find_theft("SHA256 sha256(tulip) EQUAL DROP key(Ben) CHECKSIG", "", "tulip").spend


def test_a_copied_signature_is_useless_unless_it_leaves_out_the_outputs():
    lock = f"{WORD} key(Ben) CHECKSIG"
    assert find_theft(lock, "sig(Ben) 'tulip'", "sig(Ben)").is_ruled_out
    script = Assembler().assemble(lock)
    signature = sign_ecdsa(sig_hash.legacy(script, build_spending(script)[1], 0, SIGHASH_NONE), "Ben")[:-1]
    assert find_theft(lock, f"0x{signature.hex()}{SIGHASH_NONE:02x} 'tulip'", "sig(Ben)").spend


@pytest.mark.parametrize("lock", [f"SHA256 0x{'ab' * 32} EQUAL", f"0x02{'ab' * 32} CHECKSIG", "IF ENDIF " * 30 + "0"])
def test_finding_nothing_is_no_proof(lock):
    assert find_theft(lock, "", OWNERS) == (None, False)


def test_no_opcode_hides_a_path():
    for opcode in OPERATIONS.keys() - {"OP_RETURN"}:
        assert find_theft(f"1 TOALTSTACK {opcode} 1", "", OWNERS).spend, opcode
