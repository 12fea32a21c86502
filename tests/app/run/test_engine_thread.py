"""Long contract code takes turns with the interface, with the same result as without interruptions."""

import pytest

from app.run.engine_thread import Job
from app.run.session import Session
from app.run.workload import HEAVY_GAS
from chain.contracts.evm import Account, Context, MemoryHost, Message, execute_message
from chain.contracts.evm.blake2 import compress_plainly
from chain.errors import CommandRefused
from chain.ledger.actions import Create
from chain.scenario import build, load_scenario
from chain.simulation.commands import Heal
from chain.simulation.simulation import Simulation
from chain.units import SECOND, Address, NodeId, TimeUs

ALICE = Address(b"\x0a" * 20)
LOOPS = Address(b"\x0b" * 20)
ENDLESS = bytes.fromhex("5b60205f20505f56")  # JUMPDEST, hash 32 bytes and forget it, JUMP to 0
TEXT = """
[network]
nodes = 4
[consensus]
interval = "5s"
grind_hashes = 0
[ledger]
gas_limit = 30000000
initial_base_fee_per_gas = 10
[[application]]
name = "token"
people = 2
rate_per_s = 0
"""


def run_endless(gas: int, code: bytes = ENDLESS) -> tuple[bool, int]:
    host = MemoryHost()
    host.set_account(ALICE, Account(0, 10**9))
    host.set_account(LOOPS, Account(1, 0))
    host.set_code(LOOPS, code)
    result = execute_message(host, Context(), Message(ALICE, LOOPS, gas))
    return result.success, result.gas_used


def test_a_job_yields_control_and_gives_the_same_result() -> None:
    """With turns of zero length, it yields at every opportunity."""
    job = Job(lambda: run_endless(10_000_000))
    turns = 0
    while not job.go_on(0):
        turns += 1
    assert turns > 100
    assert job.get() == run_endless(10_000_000) == (False, 10_000_000)
    assert job.go_on(0)


def test_operations_on_many_bytes_yield_control() -> None:
    """This also works if no jump interrupts the code: PUSH2 0x4000, PUSH0, KECCAK256, POP, a hundred times."""
    code = bytes.fromhex("6140005f2050") * 100
    job = Job(lambda: run_endless(1_000_000, code))
    turns = 0
    while not job.go_on(0):
        turns += 1
    assert turns >= 100
    assert job.get() == run_endless(1_000_000, code)


def run_rounds(rounds: int) -> tuple[bytes, int]:
    """Call BLAKE2F once."""
    host = MemoryHost({ALICE: Account(0, 0)})
    data = rounds.to_bytes(4) + bytes(208) + b"\x01"
    message = Message(ALICE, Address(bytes(19) + b"\x09"), rounds + 40_000, data=data)
    result = execute_message(host, Context(), message)
    return result.output, result.gas_used


def test_a_pure_python_hash_yields_control(monkeypatch: pytest.MonkeyPatch) -> None:
    """Without the fast package, only the speed differs."""
    monkeypatch.setattr("chain.contracts.evm.blake2.load_compress", lambda: compress_plainly)
    job = Job(lambda: run_rounds(5_000))
    turns = 0
    while not job.go_on(0):
        turns += 1
    assert turns > 15
    monkeypatch.undo()
    assert job.get() == run_rounds(5_000)


def test_only_one_thread_runs_at_a_time() -> None:
    """Between two turns, the caller may run EVM messages of its own, which do not yield."""
    job = Job(lambda: run_endless(50_000))
    while not job.go_on(0):
        assert run_endless(30_000) == (False, 30_000)
    assert job.get() == (False, 50_000)


def test_propagates_an_exception_of_the_job() -> None:
    def fail() -> None:
        raise ValueError("so it is")

    job = Job(fail)
    with pytest.raises(ValueError, match="so it is"):
        job.go_on(1)


def test_a_cancelled_job_ends() -> None:
    job = Job(lambda: run_endless(100_000))
    assert not job.go_on(0)
    job.drop()
    assert job.go_on(0)
    with pytest.raises(ValueError, match="not enough values"):
        job.get()


def start_hostile(gas: int) -> Simulation:
    """Return a run in which an endless transaction is about to be executed."""
    simulation = build(load_scenario(TEXT, "hostile"), 3)
    simulation.run_until(TimeUs(120 * SECOND))
    world = simulation.world
    signer = world.actors[1].signers[1]  # type: ignore[attr-defined]
    signed = world.sign_action(signer, NodeId(1), Create(0, ENDLESS), 100, 4, gas)
    assert signed is not None
    assert world.submit_transaction(NodeId(1), signed) is not None
    return simulation


def test_a_session_stays_responsive_while_a_block_is_executed(monkeypatch: pytest.MonkeyPatch) -> None:
    """With turns of zero length, their number doesn't depend on the machine's speed."""
    go_on = Job.go_on
    monkeypatch.setattr(Job, "go_on", lambda job, _seconds: go_on(job, 0))
    gas = 3 * HEAVY_GAS
    session = Session(start_hostile(gas), speed=1)
    other = start_hostile(gas)
    session.go_live()
    busy = 0
    for _ in range(100_000):
        session.tick(0.25)
        if session.is_busy:
            busy += 1
            assert session.is_live
            assert session.simulation.world.get_canonical(session.cursor_us).height >= 0  # it can be read
            with pytest.raises(CommandRefused, match="try again in a moment"):
                session.submit(Heal())
        elif session.now_us > 150 * SECOND:
            break
    assert busy > 30
    other.run_until(session.now_us)
    assert session.simulation.compute_digest() == other.compute_digest()
    used = [
        session.simulation.world.ledger.execution(record.hash).gas_used
        for record in session.simulation.world.tree.records
    ]
    assert gas in used


def test_finishes_the_current_event_before_copying() -> None:
    session = Session(start_hostile(3 * HEAVY_GAS), speed=1)
    session.go_live()
    while not session.is_busy:
        session.tick(0.25)
    session.is_playing = False
    session.settle()
    assert not session.is_busy
    other = start_hostile(3 * HEAVY_GAS)
    while other.world.kernel.steps < session.simulation.world.kernel.steps:
        other.run_until(TimeUs(session.now_us), max_events=1)
    assert other.compute_digest() == session.simulation.compute_digest()
    session.submit(Heal())
