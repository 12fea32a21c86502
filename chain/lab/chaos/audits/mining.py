"""Proof of work and GHOST: difficulty, work, uncles, fork choice and confirmations."""

from itertools import islice

from msgspec.structs import replace

from chain.consensus.block_tree import BlockRecord
from chain.consensus.ghost import GhostSeal, Uncle, describe_uncle
from chain.consensus.mining import decode_seal, grind_nonce, is_free
from chain.consensus.proof_of_work import WorkSeal
from chain.encoding import encode
from chain.lab.chaos.audits.base import Audit, Forgeries, Payments, check_final_height, expect, require
from chain.lab.chaos.violation import name_block
from chain.ledger.block import Block, set_nonce
from chain.node.view import NodeView
from chain.units import SECOND


class WorkAudit(Audit):
    """Bitcoin's rules."""

    def begin(self) -> None:
        self.tolerance_us = 12 * self.parameters.interval
        self._work = {self.genesis: 0}

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        target = _expand(decode_seal(WorkSeal, block.block.header.consensus).bits)
        self._work[block.hash] = self._work[parent.hash] + 2**256 // (target + 1)
        expect(block, "total work", block.weight, self._work[block.hash])
        due = _expand(parent.state.bits)
        window = self.parameters.retarget_window
        if window and block.height % window == 0:
            blocks = [earlier.block for earlier in islice(self.world.tree.iter_branch(parent), window)]
            planned_us = window * self.parameters.interval
            taken_us = blocks[0].header.time_us - blocks[-1].header.time_us
            taken_us += sum(map(is_free, blocks)) * self.parameters.interval
            due = due * min(max(taken_us, planned_us // 4), 4 * planned_us) // planned_us
            due = min(due, self.rules.pow_limit)
        is_rounded = 0 <= due - target <= due >> 15  # a compact target keeps at least 16 bits
        require(is_rounded, f"{name_block(block)} has the target {target:.5g}, not {due:.5g}")

    def check_view(self, view: NodeView) -> None:
        self.check_heaviest(view, lambda block: self._work[block.hash])
        check_final_height(view, view.get_head().height + 1 - self.parameters.confirmations)

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        yield from _iter_without_work(block, self.rules.get_ground_target(block.state.bits))
        yield "an easier target", self.rules.seal(_reseal(block, WorkSeal(block.state.bits + 1)))


class GhostAudit(Audit):
    """The Yellow Paper's sections 4.3.4, 11.1 and 11.3, and the heaviest subtree."""

    tolerance_us = 15 * SECOND

    def begin(self) -> None:
        self._work = {self.genesis: 0}

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        tree = self.world.tree
        ancestors = list(islice(tree.iter_branch(parent), 7))
        taken = {earlier.hash for earlier in ancestors}
        taken.update(uncle.hash for earlier in ancestors for uncle in _get_uncles(earlier))
        work = block.state.difficulty
        for position, uncle in enumerate(_get_uncles(block)):
            is_kin = any(tree[uncle.hash].parent is earlier for earlier in ancestors[1:])
            is_allowed = is_kin and uncle.hash not in taken and position < 2
            require(is_allowed, f"{name_block(block)} may not have {name_block(tree[uncle.hash])} as an uncle")
            taken.add(uncle.hash)
            if self.parameters.fork_choice == "total-difficulty":
                work += tree[uncle.hash].state.difficulty
        self._work[block.hash] = self._work[parent.hash] + work
        expect(block, "total difficulty", block.weight, self._work[block.hash])
        if not is_free(block.block) and not is_free(parent.block):
            expect(block, "difficulty", block.state.difficulty, self._compute_difficulty(parent, block))

    def _compute_difficulty(self, parent: BlockRecord, block: BlockRecord) -> int:
        is_byzantium = self.parameters.difficulty_rule == "byzantium"
        step_us = self.parameters.interval * (9 if is_byzantium else 10) // 13
        steps = 2 if is_byzantium and _get_uncles(parent) else 1
        steps -= (block.block.header.time_us - parent.block.header.time_us) // step_us
        return int(max(131_072, parent.state.difficulty + parent.state.difficulty // 2048 * max(steps, -99)))

    def list_rewards(self, parent: BlockRecord, block: BlockRecord, subsidy: int) -> Payments:
        uncles = [self.world.tree[uncle.hash].block.header for uncle in _get_uncles(block)]
        rewards = [(uncle.proposer, subsidy * (8 + uncle.height - block.height) // 8) for uncle in uncles]
        return [*rewards, (block.block.header.proposer, subsidy // 32 * len(uncles))]

    def check_view(self, view: NodeView) -> None:
        head = view.get_head()
        check_final_height(view, head.height + 1 - self.parameters.confirmations)
        if self.parameters.fork_choice != "ghost":
            self.check_heaviest(view, lambda block: self._work[block.hash])
            return
        known = self.list_known(view)
        subtrees = {block.hash: block.state.difficulty for block in known}
        for block in reversed(known[1:]):
            subtrees[block.block.header.parent] += subtrees[block.hash]
        if head.hash not in subtrees:
            require(False, f"n{view.node:02d} builds on {name_block(head)}, which has not reached it")
        chosen = {block.block.header.parent: subtrees[block.hash] for block in self.world.tree.iter_branch(head)}
        chosen[head.hash] = 0
        for block in known:
            weight = subtrees[block.hash]
            if weight > chosen.get(block.block.header.parent, weight):
                require(False, f"n{view.node:02d} passes over the heavier subtree of {name_block(block)}")

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        target = self.rules.get_ground_target(block.state.difficulty)
        yield from _iter_without_work(block, target)
        seal = decode_seal(GhostSeal, block.block.header.consensus)
        seals = {"too low a difficulty": replace(seal, difficulty=b"\1")}
        if parent.height:
            uncle = describe_uncle(parent)
            stale = [replace(uncle, hash=bytes([number]) * 32) for number in range(3)]
            seals["its parent as an uncle"] = replace(seal, uncles=(uncle,))
            seals["its sibling as an uncle"] = replace(seal, uncles=(describe_uncle(block),))
            seals["the same uncle twice"] = replace(seal, uncles=(stale[0], stale[0]))
            seals["three uncles"] = replace(seal, uncles=tuple(stale))
        for flaw, forged in seals.items():
            yield flaw, grind_nonce(_reseal(block, forged), target)


def _expand(bits: int) -> int:
    return (bits & 0xFFFFFF) << 8 * ((bits >> 24) - 3)


def _get_uncles(block: BlockRecord) -> tuple[Uncle, ...]:
    return decode_seal(GhostSeal, block.block.header.consensus).uncles if block.height else ()


def _reseal(block: BlockRecord, seal: object) -> Block:
    return Block(replace(block.block.header, consensus=encode(seal)), block.block.transactions)


def _iter_without_work(block: BlockRecord, target: int) -> Forgeries:
    for nonce in range(16):
        forged = set_nonce(block.block, nonce.to_bytes(8))
        if int.from_bytes(forged.hash) > target:
            yield "a hash above its target", forged
