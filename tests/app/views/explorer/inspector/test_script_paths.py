"""A lock has a path exactly if it may be opened: a lost path would call a weak lock safe."""

from hashlib import sha256

import pytest
from btclib.script.engine import ALL_FLAGS
from btclib.script.engine.script import OPERATIONS

from app.views.explorer.inspector.assembler import Assembler, build_spending
from app.views.explorer.inspector.script_paths import FUNCTIONS, SHUFFLES, iter_paths
from app.views.explorer.inspector.stepper import disassemble, trace_input


class Thief:
    """Can sign for any key but 'owner', and knows the word 'public', but not 'secret'."""

    def count_work(self):
        pass

    def compute(self, opcode, operands):
        if opcode == "CHECKSIG":
            return b"" if operands[1] == b"owner" else None
        if None in operands:
            return None
        stack = list(operands)
        OPERATIONS[f"OP_{opcode}"](stack, [], ALL_FLAGS)
        return stack[-1]

    def find_preimage(self, opcode, digest):
        return {sha256(word).digest(): word for word in (b"public", b"secret")}.get(digest)

    def is_secret(self, item):
        return item == b"secret"


def list_paths(lock):
    return list(iter_paths(disassemble(Assembler().assemble(lock)), Thief()))


def run(script):
    funding, spending = build_spending(Assembler().assemble(script))
    return trace_input(funding.vout, spending, 0)


@pytest.mark.parametrize(
    "code",
    [
        *SHUFFLES,
        *FUNCTIONS,
        "SIZE",
        "NOP",
        "0 SIZE",
        "IFDUP",
        "0 IFDUP",
        "EQUAL",
        "DUP EQUAL",
        "0 PICK",
        "2 PICK",
        "0 ROLL",
        "2 ROLL",
        "IF 8 ELSE 9 ENDIF",
        "NOTIF 8 ELSE 9 ENDIF",
        "0 IF IF 8 ENDIF ELSE 9 ENDIF",
        "0 0 0 CHECKMULTISIG",
    ],
)
def test_known_items_end_up_as_in_the_interpreter(code):
    script = f"2 3 4 5 6 7 8 TOALTSTACK {code} 1"
    (path,) = list_paths(script)
    assert tuple(map(path.find_value, path.stack)) == run(script).steps[-1].stack[:-1]


@pytest.mark.parametrize("code", [*SHUFFLES, *FUNCTIONS, "SIZE", "IFDUP", "VERIFY", "2 PICK", "2 ROLL"])
def test_asks_the_spender_for_as_many_items_as_an_opcode_needs(code):
    lock = f"1 TOALTSTACK {code} 1"
    needed = next(count for count in range(7) if not run("1 " * count + lock).error)
    assert {len(path.inputs) for path in list_paths(lock)} == {needed}


@pytest.mark.parametrize(
    ("weak", "safe"),
    [
        ("1", "0"),
        ("0x81", "0x80"),
        ("0 NOT", "1 NOT"),
        ("0xffffff7f 1ADD 1", "0xffffffff00 1ADD 1"),
        ("0 IF RETURN ENDIF 1", "1 IF RETURN ENDIF 1"),
        ("IF ENDIF 1", "IF 1"),
        ("IF ELSE ENDIF 1", "ENDIF 1"),
        ("TOALTSTACK FROMALTSTACK", "FROMALTSTACK"),
        ("VERIFY NOTIF 1 ELSE 0 ENDIF", "DUP VERIFY NOTIF 1 ELSE 0 ENDIF"),
        ("DUP 2 EQUALVERIFY 2 EQUAL", "DUP 2 EQUALVERIFY 3 EQUAL"),
        ("DUP 2 EQUAL NOT VERIFY 3 EQUAL", "DUP 2 EQUAL NOT VERIFY 2 EQUAL"),
        ("SHA256 sha256(public) EQUAL", "SHA256 sha256(secret) EQUAL"),
        ("SHA256 sha256(unknown) SWAP EQUAL", "SHA256 sha256(secret) SWAP EQUAL"),
        ("1ADD 'secret' EQUAL", "'secret' EQUAL"),
        ("'owner' CHECKSIG NOT", "'owner' CHECKSIG"),
        ("0 PICK", "-1 PICK"),
        ("1 'owner' 'own' 2 CHECKMULTISIG", "2 'owner' 'own' 2 CHECKMULTISIG"),
        ("1 'own' 1 CHECKMULTISIG NOT", "0 'own' 1 CHECKMULTISIG NOT"),
        ("1 'own' 1 CHECKMULTISIG 1", "2 'own' 1 CHECKMULTISIG 1"),
        ("0 0 0 CHECKMULTISIG", "1 0 0 CHECKMULTISIG"),
        ("20 CHECKMULTISIG", "21 CHECKMULTISIG"),
    ],
)
def test_one_word_decides_whether_a_lock_has_a_path(weak, safe):
    assert next(iter_paths(disassemble(Assembler().assemble(weak)), Thief()), None)
    assert list_paths(safe) == []


def test_a_count_that_the_spender_chooses_is_tried_from_0_to_20():
    assert [len(path.inputs) - 2 for path in list_paths("PICK")] == list(range(21))


def test_the_depth_counts_what_the_lock_has_pushed_and_dropped():
    (path,) = list_paths("DROP 7 7 7 DEPTH 1")
    path.chosen[path.depth] = b"\4"
    assert path.find_value(path.stack[-1]) == b"\6"
