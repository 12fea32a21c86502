"""The EVM, checked against Ethereum's executable specification in every mode, and against py-evm. The default run uses
recorded results (tests/chain/contracts/oracle/record.py). With CHAINROOM_FULL=1 and the oracle's environment
(tools/make_oracle.sh) it compares tens of thousands of new random transactions.
"""

import json
import os
from random import Random
from typing import Any

import pytest
from cases import (
    ENV,
    VECTORS,
    ask_py_evm,
    ask_specification,
    compare,
    digest,
    get_oracle,
    move_to_osaka,
    run_case,
    shorten,
)
from directed import make_directed_cases, make_osaka_cases
from precompile_inputs import make_precompile_case
from programs import CONTRACTS, Writer, make_delegating_case, make_random_case, make_raw_case

from chain.contracts.evm import Mode

FULL = bool(os.environ.get("CHAINROOM_FULL"))
MODES = pytest.mark.parametrize(
    "mode", list(Mode) if FULL else [Mode.AUTO, Mode.EAGER], ids=lambda mode: mode.name.lower()
)
"""Short programs are only interpreted in the automatic mode, as in the plain one."""


@pytest.fixture(scope="module")
def directed() -> list[tuple[dict, list]]:
    """The cases of Prague, then those of Osaka, with their recorded results."""
    prague, osaka = (json.loads((VECTORS / name).read_text()) for name in ("directed.json", "osaka.json"))
    return list(zip(make_directed_cases() + make_osaka_cases(), prague + osaka, strict=True))


@MODES
def test_every_opcode_and_rule_matches_the_recording(directed: list[tuple[dict, list]], mode: Mode) -> None:
    """More than a thousand cases: every opcode on edge values, calls, creations, storage, precompiles, delegations."""
    for case, (name, *expected) in directed:
        assert digest(case) == name, "directed.py has changed: run tests/chain/contracts/oracle/record.py"
        assert shorten(run_case(case, mode)) == expected, case


@MODES
def test_random_transactions_match_the_recording(mode: Mode) -> None:
    """Gas, refund, output, logs, error and every account afterwards match exactly."""
    for line in json.loads((VECTORS / "random.json").read_text()):
        case = {**line["case"], "env": ENV}
        kept = {name: state for name, state in case["pre"].items() if name not in line["gone"]}
        expected = {**line["result"], "post": {**kept, **line["result"]["post"]}}
        assert compare(run_case(case, mode), expected) is None, case


@pytest.mark.parametrize("first", range(0, 400, 100))
def test_a_translated_program_agrees_with_the_plain_loop(first: int) -> None:
    """This needs no oracle: the three modes must agree for any program."""
    for seed in range(first, first + 100):
        case = (make_raw_case if seed % 4 else make_random_case)(5_000_000 + seed)
        plain = run_case(case, Mode.PLAIN)
        assert run_case(case, Mode.EAGER) == plain, seed
        assert run_case(case, Mode.AUTO) == plain, seed


def test_hot_programs_agree_with_the_plain_loop() -> None:
    """Long-running programs are translated while they run, part by part."""
    for seed in range(30):
        case = make_random_case(6_000_000 + seed)
        for index, name in enumerate(CONTRACTS):
            case["pre"][name][2] = Writer(Random(seed * 10 + index)).write_endless(1 + seed % 5).hex()
        case["tx"] |= {"to": CONTRACTS[0], "gas": 150_000, "data": ""}
        plain = run_case(case, Mode.PLAIN)
        assert run_case(case, Mode.AUTO) == plain, seed
        assert run_case(case, Mode.AUTO) == plain, seed


def _find_difference(cases: list[dict[str, Any]]) -> str | None:
    for case, theirs in zip(cases, ask_specification(cases), strict=True):
        for mode in Mode:
            difference = compare(run_case(case, mode), theirs)
            if difference:
                return f"{mode}: {difference}\n{json.dumps(case)}"
    return None


@pytest.mark.slow
@pytest.mark.skipif(get_oracle() is None, reason="needs tools/make_oracle.sh")
@pytest.mark.parametrize("first", range(0, 30_000 if FULL else 300, 1000 if FULL else 300))
def test_fresh_random_transactions_agree_with_the_specification(first: int) -> None:
    """The same comparison with new transactions."""
    seeds = range(10_000_000 + first, 10_000_000 + first + (1000 if FULL else 300))
    makers = (make_raw_case, make_random_case, make_random_case, make_delegating_case, make_precompile_case)
    cases = [makers[seed % 5](seed) for seed in seeds]
    assert _find_difference(cases) is None
    assert _find_difference(move_to_osaka(cases)) is None


@pytest.mark.slow
@pytest.mark.skipif(get_oracle() is None, reason="needs tools/make_oracle.sh")
@pytest.mark.parametrize("first", range(0, 5000 if FULL else 200, 1000 if FULL else 200))
def test_fresh_random_transactions_agree_with_py_evm(first: int) -> None:
    """An independent EVM: success, output, logs and all accounts match. The balances also reflect gas and refund."""
    seeds = range(20_000_000 + first, 20_000_000 + first + (1000 if FULL else 200))
    cases = [(make_random_case if seed % 3 else make_raw_case)(seed) for seed in seeds]
    pairs = [(case, result) for case in cases if "invalid" not in (result := run_case(case))]
    assert len(pairs) > len(cases) // 2
    theirs = ask_py_evm([case for case, _ in pairs], [result for _, result in pairs])
    for (case, mine), other in zip(pairs, theirs, strict=True):
        shown = {"success": mine["error"] is None, **{key: mine[key] for key in ("output", "logs", "post")}}
        assert shown == other, json.dumps(case)


@pytest.mark.slow
@pytest.mark.skipif(get_oracle() is None or not FULL, reason="needs CHAINROOM_FULL=1 and tools/make_oracle.sh")
def test_the_directed_cases_still_agree_with_the_specification() -> None:
    """The recorded results match the installed specification."""
    assert _find_difference(make_directed_cases()) is None
    assert _find_difference(make_osaka_cases()) is None
