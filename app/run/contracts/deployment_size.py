"""Whether a contract fits into a run's blocks, judged by its code alone, before any argument is known."""

from typing import NamedTuple

from app.base.formatting import format_count
from chain.contracts.disassembler import disassemble
from chain.contracts.evm.gas import CODE_BYTE, COLD_SLOT, STORAGE_SET
from chain.ledger.actions import Create
from chain.ledger.fees import compute_intrinsic_gas


class Misfit(NamedTuple):
    """Why a contract can't be deployed, or probably can't."""

    is_certain: bool
    label: str
    """For lists."""
    reason: str


def find_misfit(creation: bytes, runtime: bytes, gas_limit: int) -> Misfit | None:
    """Return a misfit if sending and storing the code exceeds a block's gas, or does with the constructor's writes."""
    least = compute_intrinsic_gas(Create(0, creation)) + CODE_BYTE * len(runtime)
    holds = f"This run's block gas limit is {format_count(gas_limit)}."
    if least > gas_limit:
        reason = f"This contract is too large: it needs at least {format_count(least)} gas. {holds}"
        return Misfit(True, "too large", reason)
    constructor = creation.replace(runtime, b"")
    writes = sum(instruction.name == "SSTORE" for instruction in disassemble(constructor))
    likely = least + (STORAGE_SET + COLD_SLOT) * writes
    if likely > gas_limit:
        reason = f"This contract may not fit: it needs about {format_count(round(likely, -4))} gas. {holds}"
        return Misfit(False, "may not fit", reason)
    return None
