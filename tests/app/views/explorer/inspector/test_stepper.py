"""The stepper sees every opcode that btclib executes, and has a sentence for each."""

import pytest
from btclib.script.script import OP_CODE_NAME_FROM_INT

from app.views.explorer.inspector.assembler import run_own
from app.views.explorer.inspector.examples import build_example
from app.views.explorer.inspector.narration import explain_instruction
from app.views.explorer.inspector.stepper import ScriptWord
from chain.errors import InvalidInput


def test_records_the_stack_before_each_opcode() -> None:
    trace = run_own("ADD 5 EQUAL", "2 3").trace
    stacks = [[item[0] for item in step.stack] for step in trace.steps]
    assert stacks == [[], [2], [2, 3], [2, 3], [5], [5, 5], [1]]
    assert trace.code == "OK"


def test_marks_the_branch_that_is_not_taken() -> None:
    trace = run_own("IF RETURN ELSE 1 ENDIF", "0").trace
    assert [step.position for step in trace.steps if step.is_skipped] == [1]


@pytest.mark.parametrize(
    ("name", "last"),
    [
        ("payment", "locking script"),
        ("multisig", "redeem script"),
        ("segwit", "witness script"),
        ("taproot", "key path"),
        ("tapscript", "tapscript"),
    ],
)
def test_follows_an_input_into_its_last_script(name: str, last: str) -> None:
    trace = build_example(name).trace(0)
    assert (trace.phases[-1].title, trace.steps[-1].stack, trace.error) == (last, (b"\x01",), "")


@pytest.mark.parametrize(
    ("lock", "unlock", "height", "code"),
    [
        ("key(Ana) CHECKSIG", "sig(Ben)", 0, "EVAL_FALSE"),
        ("100 CHECKLOCKTIMEVERIFY", "", 99, "UNSATISFIED_LOCKTIME"),
        ("100 CHECKLOCKTIMEVERIFY", "", 100, "OK"),
        ("2 key(Ana) key(Ben) 2 CHECKMULTISIG", "0 sig(Ben) sig(Ana)", 0, "EVAL_FALSE"),
        ("DUP", "", 0, "INVALID_STACK_OPERATION"),
    ],
)
def test_judges_scripts_of_ones_own(lock: str, unlock: str, height: int, code: str) -> None:
    assert run_own(lock, unlock, height).trace.code == code


def test_suggests_the_opcode_that_was_meant() -> None:
    with pytest.raises(InvalidInput, match="did you mean CHECKSIG"):
        run_own("OP_CHEKSIG", "")


def test_only_reserved_opcodes_have_no_meaning() -> None:
    names = {name for name in OP_CODE_NAME_FROM_INT.values() if "no meaning" in explain_instruction(ScriptWord(name))}
    assert {name for name in names if not name.startswith(("OP_RESERVED", "OP_VER", "OP_PUSHDATA"))} <= {
        "OP_INVALIDOPCODE"
    }
