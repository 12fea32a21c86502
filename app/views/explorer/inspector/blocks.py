"""A Bitcoin block, and what can be checked about it without the rest of the chain."""

from collections import ChainMap, Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final

from btclib.block import Block, BlockHeader
from btclib.consensus import subsidy
from btclib.tx import Tx

from app.base.background import IS_POSSIBLE
from app.base.formatting import format_count, plural
from app.views.explorer.inspector.checks import CheckOutcome, DataCheck, build_check, list_failed, skip_check, try_check
from app.views.explorer.inspector.merkle import build_tree, list_siblings
from app.views.explorer.inspector.networks import Network, compute_target, identify_network
from app.views.explorer.inspector.rules import Rules
from app.views.explorer.inspector.time_locks import iter_lock_checks
from app.views.explorer.inspector.transactions import (
    MATURITY,
    BlockProof,
    KnownTransactions,
    RealTransaction,
    format_bitcoin,
)
from chain.work import WORK_PER_S

HEADER_BYTES: Final = 80
BIP34_YEAR: Final = 2013
"""Blocks of later years state their height."""
SMALL_HEIGHTS: Final = {bytes([0x50 + height]): height for height in range(1, 17)}
"""The first heights are stated as OP_1 to OP_16."""
MAX_WORK: Final = 20 * WORK_PER_S
"""For the scripts of a block, in the units of chain/work.py."""
MAX_INPUTS: Final = 20_000 if IS_POSSIBLE else 8
"""Inputs whose scripts are run when a block is opened. In a browser tab, signatures are slow and hold up the page."""


def compute_work(header: BlockHeader) -> int:
    """Return the number of hashes that finding a header takes on average."""
    return 2**256 // (compute_target(header) + 1)


def check_work(header: BlockHeader, network: Network) -> tuple[DataCheck, DataCheck]:
    """Return whether a header's hash meets its target, and whether a network allows that target."""
    target = compute_target(header)
    work = build_check(
        "proof of work",
        holds=int.from_bytes(header.hash) <= target,
        good=f"The hash meets the target, which takes {compute_work(header):.3g} tries on average.",
        bad="The hash is above the target in the header.",
    )
    limit = build_check(
        "target",
        holds=network.allows_target(header),
        good=f"It is no easier than the easiest that {network.name} allows.",
        bad=f"No block of {network.name} can have this target at this date.",
    )
    return work, limit


@dataclass(frozen=True, eq=False)
class RealBlock:
    """A block's bytes. Without transactions, it is only a header."""

    raw: bytes
    block: Block
    known: KnownTransactions = field(default_factory=dict)
    origin: str = ""
    """Where it comes from, as a sentence."""
    network: Network | None = None
    """The network to judge it for, instead of the one that it fits."""

    @cached_property
    def id(self) -> bytes:
        """The hash of its header."""
        return self.block.header.hash

    @cached_property
    def tree(self) -> list[list[bytes]]:
        """The levels of its Merkle tree, beginning with the IDs of its transactions."""
        return build_tree([transaction.id for transaction in self.block.transactions])

    @cached_property
    def height(self) -> int | None:
        """The height that its coinbase states (BIP 34); None for the blocks of the first years."""
        if not any(self.block.header.previous_block_hash):
            return 0
        try:
            opcode = self.block.transactions[0].vin[0].script_sig[:1]
            is_small = self.block.header.version > 1 and opcode in SMALL_HEIGHTS
            height = SMALL_HEIGHTS[opcode] if is_small else self.block.height
        except ValueError, RuntimeError, IndexError:
            return None
        return height if height is not None and 0 < height < 2**31 else None

    @cached_property
    def rules(self) -> Rules:
        """Those of its network at the height that it states, or else at its date."""
        network = self.network or identify_network(self.block, self.height)
        if self.height is not None:
            return Rules.at(network, self.height, self.id)
        if self.block.header.time.year > BIP34_YEAR:
            return Rules(network)
        return Rules.at(network, 1, self.id)._replace(height=None)

    @cached_property
    def _is_stripped(self) -> bool:
        """Whether its witnesses were taken out. Before SegWit, miners already made commitments without any."""
        is_due = (self.height or 0) >= self.rules.network.parameters.segwit_height
        return is_due and self.block.witness_commitment is not None and not self.block.is_segwit

    @cached_property
    def transactions(self) -> list[RealTransaction]:
        """Its transactions, each with its proof. They know each other's outputs."""
        own: dict[bytes, Tx] = dict(zip(self.tree[0], self.block.transactions, strict=True))
        known = ChainMap(own, dict(self.known))
        transactions = []
        for position, transaction in enumerate(self.block.transactions):
            inclusion = BlockProof(self.block.header, position, list_siblings(self.tree, position))
            raw = transaction.serialize(include_witness=True, check_validity=False)
            transactions.append(
                RealTransaction(raw, transaction, known, self.rules, inclusion, is_copy_doubtful=self._is_stripped)
            )
        return transactions

    @cached_property
    def checks(self) -> tuple[DataCheck, ...]:
        """Everything that can be said about it."""
        contents = self._iter_content_checks() if self.block.transactions else ()
        return (*check_work(self.block.header, self.rules.network), *contents, *self._iter_skipped_checks())

    def _iter_skipped_checks(self) -> Iterator[DataCheck]:
        if not self.block.transactions:
            yield skip_check("transactions", "The data contains only a header.")
        if self.rules.network.name == "signet":
            yield skip_check("signet signature", "A signet's blocks must also be signed by its operators (BIP 325).")
        if len(self.block.transactions) > 1:
            yield skip_check("no double spend", "The full chain is needed to check that the inputs were unspent.")
            yield MATURITY
            yield skip_check("signature limit", "Signature checks in redeem scripts and witnesses were not counted.")
        yield skip_check("place in the chain", "The chain is needed to check the target, time, height and version.")

    def _iter_content_checks(self) -> Iterator[DataCheck]:
        count = plural(len(self.block.transactions), "transaction")
        yield build_check(
            "Merkle root",
            holds=self.tree[-1] == [self.block.header.merkle_root],
            good=f"The header's root is that of its {count}.",
            bad=f"The header's root is not that of its {count}.",
        )
        yield try_check("form", self._assert_form, "Its size, coinbase and transactions follow the rules.")
        if self.block.is_segwit:
            good = "The coinbase commits to exactly these witnesses."
            yield try_check("witnesses", self._assert_witnesses, good)
        elif self._is_stripped:
            text = "This copy is missing the witnesses that its coinbase commits to. The complete block may be valid."
            yield DataCheck("witnesses", CheckOutcome.FAILED, text)
        yield self._check_spending()
        if len(self.transactions) > 1:
            yield self._check_scripts()
        yield self._check_reward()
        yield from self._iter_lock_checks()

    def _iter_lock_checks(self) -> Iterator[DataCheck]:
        """Yield one check for all time locks, if there are any."""
        findings = Counter[CheckOutcome]()
        for position, transaction in enumerate(self.block.transactions):
            for check in iter_lock_checks(transaction, self.rules):
                if check.finding is CheckOutcome.FAILED:
                    yield DataCheck("lock times", check.finding, f"Transaction {position}: {check.text}")
                    return
                findings[check.finding] += 1
        if unknown := findings[CheckOutcome.UNKNOWN]:
            yield skip_check("lock times", f"The chain is needed to check the block's {plural(unknown, 'time lock')}.")
        elif findings:
            yield DataCheck("lock times", CheckOutcome.OK, "Its transactions can be mined at its stated height.")

    def _assert_form(self) -> None:
        block = self.block
        if [transaction.is_coinbase for transaction in block.transactions] != [
            True,
            *[False] * (len(self.tree[0]) - 1),
        ]:
            raise ValueError("the first transaction, and no other, must be a coinbase")
        if len(set(self.tree[0])) < len(self.tree[0]):
            raise ValueError("it contains a transaction twice")
        for transaction in block.transactions:
            transaction.assert_valid()
        block.assert_valid_length()
        block.assert_valid_sig_op_count()
        block.assert_valid_weight()

    def _assert_witnesses(self) -> None:
        if not self.block.transactions[0].vin:
            raise ValueError("the coinbase has no input")
        self.block.assert_valid_witness_commitment()

    def _check_spending(self) -> DataCheck:
        """Return whether outputs are spent once, after they were made, and cover what they pay."""
        positions = {transaction_id: position for position, transaction_id in enumerate(self.tree[0])}
        sources = Counter[tuple[bytes, int]]()
        problem = ""
        for position, payment in enumerate(self.transactions[1:], 1):
            for spending in payment.transaction.vin:
                source = spending.prev_out
                sources[source.tx_id, source.vout] += 1
                if sources[source.tx_id, source.vout] > 1:
                    problem = f"Transaction {position} spends an output that this block has already spent."
                elif source.tx_id in positions and not 0 < positions[source.tx_id] < position:
                    problem = f"Transaction {position} spends an output that is not available yet."
            if (payment.fee or 0) < 0:
                problem = f"Transaction {position} pays out more than its inputs are worth."
        return build_check(
            "spending", holds=not problem, good="No output is spent twice within the block.", bad=problem
        )

    def _check_scripts(self) -> DataCheck:
        inputs = [(payment, index) for payment in self.transactions[1:] for index in range(len(payment.spent))]
        known = [
            (payment, index)
            for payment, index in inputs
            if payment.transaction.vin[index].prev_out.tx_id in payment.known
        ]
        passed = 0
        work = 0
        for payment, index in known[:MAX_INPUTS]:
            work += payment.estimate_work(index)
            if work > MAX_WORK:
                break
            check = payment.check_input(index)
            if list_failed([check]):
                return check._replace(name="scripts", text=f"Input {index} of {payment.id.hex()}: {check.text}")
            passed += check.finding is CheckOutcome.OK
        if passed == len(inputs):
            return DataCheck("scripts", CheckOutcome.OK, f"The scripts of its {plural(passed, 'input')} are valid.")
        has_run_all = len(known) <= MAX_INPUTS and work <= MAX_WORK
        lacking = "are missing their witnesses or spent outputs" if self._is_stripped else "spend unknown outputs"
        reason = lacking if has_run_all else "were not run"
        text = f"The scripts pass for {format_count(passed)} of {plural(len(inputs), 'input')}. The others {reason}."
        if not known:
            text = "The outputs spent by its transactions are not available."
        return DataCheck("scripts", CheckOutcome.UNKNOWN, text)

    @cached_property
    def reward(self) -> int:
        """The satoshis that its coinbase pays."""
        return sum(output.value for output in self.block.transactions[0].vout)

    def _check_reward(self) -> DataCheck:
        fees = [payment.fee for payment in self.transactions[1:]]
        paid = f"The coinbase pays {format_bitcoin(self.reward)}"
        if None in fees:
            return DataCheck(
                "reward", CheckOutcome.UNKNOWN, f"{paid}. The maximum reward depends on the fees, which are unknown."
            )
        limit = subsidy(self.height or 0, self.rules.network.parameters.subsidy_halving_interval) + sum(
            filter(None, fees)
        )
        if self.reward > limit:
            return DataCheck("reward", CheckOutcome.FAILED, f"{paid}, but the maximum is {format_bitcoin(limit)}.")
        if self.height is None:
            return DataCheck(
                "reward", CheckOutcome.UNKNOWN, f"{paid}. The maximum reward depends on the block's height."
            )
        return DataCheck(
            "reward", CheckOutcome.OK, f"{paid}. The maximum at its stated height is {format_bitcoin(limit)}."
        )
