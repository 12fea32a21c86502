"""A Bitcoin transaction, and what can be checked about it with the outputs that are known."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final, NamedTuple

from btclib.block import BlockHeader
from btclib.script.engine import ScriptFlag
from btclib.script.script_pub_key import is_p2sh, is_p2tr, is_p2wsh, is_segwit
from btclib.tx import Tx, TxOut
from btclib.tx.limits import COINBASE_MATURITY

from app.base.formatting import plural
from app.views.explorer.inspector.checks import (
    CheckOutcome,
    DataCheck,
    build_check,
    build_outdated,
    skip_check,
    try_check,
)
from app.views.explorer.inspector.merkle import climb
from app.views.explorer.inspector.mistakes import explain_failure, read_errors
from app.views.explorer.inspector.narration import Labels
from app.views.explorer.inspector.rules import SOFT_FORKS, TODAY, Rules, find_ending_fork
from app.views.explorer.inspector.stepper import (
    ScriptTrace,
    count_signature_checks,
    disassemble,
    judge_input,
    trace_input,
)
from app.views.explorer.inspector.time_locks import iter_lock_checks
from chain.work import WORK_PER_S

SATOSHIS: Final = 10**8
MAX_WORK: Final = 3 * WORK_PER_S
"""For the scripts of a transaction, in the units of chain/work.py."""
SIGNATURE_WORK: Final = 200
BYTES_PER_WORK: Final = 2
EXPLAINING_RUNS: Final = len(SOFT_FORKS) + 2
"""How often the scripts of a failed input may run again, to find out why and since when they fail."""
TOO_MUCH: Final = "The transaction is so large that its scripts would take too long to run."
MATURITY: Final = skip_check("maturity", f"A coinbase's outputs can be spent only after {COINBASE_MATURITY} blocks.")
KnownTransactions = Mapping[bytes, Tx]
"""Transactions by their ID, whose outputs others may spend."""


def format_bitcoin(satoshis: int) -> str:
    """Return an amount in bitcoins."""
    whole, fraction = divmod(abs(satoshis), SATOSHIS)
    sign = "−" if satoshis < 0 else ""
    return f"{sign}{whole}.{fraction:08d}".rstrip("0").rstrip(".") + " BTC"


class BlockProof(NamedTuple):
    """The proof that a transaction is in a block."""

    header: BlockHeader
    position: int
    siblings: tuple[bytes, ...]


@dataclass(frozen=True, eq=False)
class RealTransaction:
    """A transaction's bytes, with what is known about its surroundings."""

    raw: bytes
    transaction: Tx
    known: KnownTransactions = field(default_factory=dict)
    rules: Rules = TODAY
    inclusion: BlockProof | None = None
    labels: Labels = field(default_factory=dict)
    origin: str = ""
    """Where it comes from, as a sentence."""
    gaps: Mapping[bytes, str] = field(default_factory=dict)
    """Why a server's answer is missing: an earlier transaction under its ID, the Merkle proof under this one's."""
    is_copy_doubtful: bool = False
    """Whether only its ID vouches for these bytes. The ID doesn't cover the witnesses."""

    @cached_property
    def id(self) -> bytes:
        """The hash of everything but the witnesses."""
        return self.transaction.id

    @cached_property
    def spent(self) -> tuple[TxOut | None, ...]:
        """The output that each input spends, where it is known."""
        outputs: list[TxOut | None] = []
        for spending in self.transaction.vin:
            source = self.known.get(spending.prev_out.tx_id)
            is_there = source is not None and spending.prev_out.vout < len(source.vout)
            outputs.append(source.vout[spending.prev_out.vout] if source is not None and is_there else None)
        return tuple(outputs)

    @cached_property
    def fee(self) -> int | None:
        """The satoshis that the inputs have beyond the outputs; None unless all spent outputs are known."""
        values = [output.value for output in self.spent if output is not None]
        if len(values) < len(self.spent) or not values:
            return None
        return sum(values) - sum(output.value for output in self.transaction.vout)

    def can_run(self, index: int) -> bool:
        """Return whether an input's scripts can be run. A Taproot signature covers all the spent outputs."""
        output = self.spent[index]
        return output is not None and (self.fee is not None or not is_p2tr(output.script_pub_key.script))

    @cached_property
    def _spent_or_blank(self) -> list[TxOut]:
        return [output or TxOut(0, b"") for output in self.spent]

    def trace(self, index: int) -> ScriptTrace:
        """Run the scripts of an input for which ``can_run`` is true."""
        return trace_input(self._spent_or_blank, self.transaction, index, self.rules.flags)

    def _list_locks(self, index: int) -> list[bytes]:
        """Return the lock of the output that an input spends, and the redeem script behind it, if any."""
        lock = self._spent_or_blank[index].script_pub_key.script
        pushes = disassemble(self.transaction.vin[index].script_sig) if is_p2sh(lock) else ()
        return [lock, *(word.data or b"" for word in pushes[-1:])]

    def estimate_work(self, index: int) -> int:
        """Return what checking an input costs. Each signature in it may cover the whole transaction."""
        if self.spent[index] is None:
            return 0
        spending = self.transaction.vin[index]
        witness = spending.script_witness.stack
        scripts = self._list_locks(index)
        if is_p2wsh(scripts[-1]):
            scripts += witness[-1:]
        elif is_p2tr(scripts[0]):
            scripts += witness[-3:-1]  # before the control block, and perhaps an annex
        scripts.append(spending.script_sig)
        signatures = max(1, sum(map(count_signature_checks, scripts)))
        return sum(map(len, scripts)) + signatures * (SIGNATURE_WORK + len(self.raw) // BYTES_PER_WORK)

    def check_input(self, index: int) -> DataCheck:
        """Return whether an input may spend its output."""
        name = f"input {index}"
        source = self.transaction.vin[index].prev_out
        if self.spent[index] is None and source.tx_id in self.known:
            return DataCheck(
                name, CheckOutcome.FAILED, f"The transaction that it refers to has no output {source.vout}."
            )
        if self.spent[index] is None:
            return skip_check(name, f"The output that it spends is unknown. {self.gaps.get(source.tx_id, '')}".strip())
        if not self.can_run(index):
            return skip_check(name, "Its signature covers all the outputs being spent, and some are unknown.")
        error, code = self._judge(index, self.rules.flags)
        if not error:
            return DataCheck(name, CheckOutcome.OK, "Its scripts unlock the output that it spends.")
        if self.is_copy_doubtful and (code == "WITNESS_UNEXPECTED" or is_segwit(self._list_locks(index)[-1])):
            return skip_check(
                name, "Its witness is missing or wrong in this copy. Another copy with the same ID may pass."
            )
        if EXPLAINING_RUNS * self.estimate_work(index) > MAX_WORK:
            text = f"Invalid under {self.rules.describe()}: {read_errors().get(code, error)}."
            return DataCheck(name, CheckOutcome.FAILED, text)
        return self._explain_input(name, index)

    def _judge(self, index: int, flags: ScriptFlag) -> tuple[str, str]:
        return judge_input(self._spent_or_blank, self.transaction, index, flags)

    def _explain_input(self, name: str, index: int) -> DataCheck:
        """Return why an input fails and, if it may be from mainnet's past, until when it would have passed."""
        problem = explain_failure(self.trace(index))
        fork = None
        if self.inclusion is None and self.rules.network.name == "mainnet":
            has_witness = self.transaction.is_segwit
            fork = find_ending_fork(lambda flags: not self._judge(index, flags)[0], has_witness=has_witness)
        if fork and fork.is_formality:
            return build_outdated(name, fork.describe(), problem)
        history = f" Until {fork.describe()}, nodes didn't check this." if fork else ""
        return DataCheck(name, CheckOutcome.FAILED, f"Invalid: {problem}.{history}")

    @cached_property
    def input_checks(self) -> tuple[DataCheck, ...]:
        """The check of each input, as far as the budget goes. A coinbase spends nothing."""
        checks = []
        work = 0
        for index in range(0 if self.transaction.is_coinbase else len(self.spent)):
            cost = self.estimate_work(index) if work <= MAX_WORK else 0
            work += cost
            is_skipped = work > MAX_WORK and self.can_run(index)
            checks.append(skip_check(f"input {index}", TOO_MUCH) if is_skipped else self.check_input(index))
            if checks[-1].finding is CheckOutcome.FAILED:
                work += EXPLAINING_RUNS * cost
        return tuple(checks)

    def check_amounts(self) -> DataCheck:
        """Return whether the inputs cover the outputs."""
        if self.fee is None:
            unknown = plural(sum(output is None for output in self.spent), "input")
            return DataCheck("amounts", CheckOutcome.UNKNOWN, f"The value of {unknown} is unknown, and so is the fee.")
        good = f"The inputs cover the outputs and leave a fee of {format_bitcoin(self.fee)}."
        bad = f"The outputs exceed the inputs by {format_bitcoin(-self.fee)}."
        return build_check("amounts", holds=self.fee >= 0, good=good, bad=bad)

    @cached_property
    def checks(self) -> tuple[DataCheck, ...]:
        """Everything that can be said about it."""
        return tuple(self._iter_checks())

    def _iter_checks(self) -> Iterator[DataCheck]:
        yield try_check("form", self.transaction.assert_valid, "It follows the rules that apply to all transactions.")
        if self.inclusion is not None:
            header, position, siblings = self.inclusion
            is_proven = climb(self.id, position, siblings)[-1] == header.merkle_root
            good = f"A Merkle proof links its ID to the root of block {header.hash.hex()}."
            bad = "The proof doesn't link its ID to the block's Merkle root."
            yield build_check("in its block", holds=is_proven, good=good, bad=bad)
        if self.transaction.is_coinbase:
            yield skip_check("reward", "The whole block is needed to check a coinbase's reward.")
        else:
            yield self.check_amounts()
            yield from self.input_checks
            yield from self._iter_source_checks()
        yield from iter_lock_checks(self.transaction, self.rules)
        yield skip_check(
            "confirmation", self.gaps.get(self.id, "The chain is needed to check whether the transaction is confirmed.")
        )
        if self.inclusion is None and not self.transaction.is_coinbase:
            yield skip_check(
                "relay policy",
                "Nodes may refuse to relay a valid transaction, for example if it has a low fee or dust outputs.",
            )

    def _iter_source_checks(self) -> Iterator[DataCheck]:
        yield skip_check("no double spend", "The full chain is needed to check that the inputs were unspent.")
        sources = (self.known.get(spending.prev_out.tx_id) for spending in self.transaction.vin)
        if any(source is None or source.is_coinbase for source in sources):
            yield MATURITY
