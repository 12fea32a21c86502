"""Raft: one vote in a term, and only for a log that is up to date; a majority for each leader and each commit."""

from collections import Counter

from chain.consensus.block_tree import BlockRecord
from chain.consensus.raft_rules import AppendEntries, AppendReply, RequestVote, VoteReply
from chain.lab.chaos.audits.base import Audit, require
from chain.lab.chaos.violation import name_block
from chain.node.message_records import MessageRecord
from chain.node.view import NodeView
from chain.units import Hash


class RaftAudit(Audit):
    """§ refers to Ongaro and Ousterhout. Raft trusts its members, so the audit ends with the first traitor."""

    def begin(self) -> None:
        self._members = [self.accounts.index(account) for account in self.stakes]
        self._terms = Counter[int]()
        self._votes: dict[tuple[int, int], int | None] = {}
        """By term and voter, the candidate."""
        self._claims: dict[tuple[int, int | None], tuple[int, int]] = {}
        """By term and candidate, the term and index of its last entry."""
        self._stored = Counter[tuple[int, int]]()
        """By term and node, up to which index it has said that it has the leader's log."""
        self._entries: set[tuple[int, int]] = set()
        """Term and index of all blocks."""
        self._last: dict[int, tuple[int, int]] = {}
        """By node, an entry that its log must still reach."""

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        self._entries.add((block.state.term, block.height))

    def check_message(self, record: MessageRecord) -> None:
        if self.traitors or not self.has_all_messages:
            return
        message = record.message
        node = message.sender
        term = message.term
        name = f"in term {term}, n{node:02d}"
        require(term >= self._terms[node], f"{name} has gone back from term {self._terms[node]}")  # §5.1
        self._terms[node] = term
        match message:
            case RequestVote():
                self._claims[term, node] = message.last_term, message.last_index
                self._check_vote(name, term, node, node)
            case VoteReply(is_granted=True):
                self._check_vote(name, term, node, record.target)
            case AppendEntries():  # §5.2
                voters = [member for member in self._members if self._votes.get((term, member)) == node]
                require(self._is_majority([node, *voters]), f"{name} leads without a majority")
                for entry in message.entries[-1:]:
                    self._note_stored(term, node, self.world.tree[Hash(entry)].height)
            case AppendReply(is_success=True):
                is_leader = self._votes.get((term, record.target or 0)) == record.target or len(self._members) == 1
                require(is_leader, f"{name} accepts entries from the leader of another term")
                self._note_stored(term, node, message.last_index)

    def _check_vote(self, name: str, term: int, voter: int, candidate: int | None) -> None:
        require(self._votes.setdefault((term, voter), candidate) == candidate, f"{name} votes twice")  # §5.2
        require((term, candidate) in self._claims, f"{name} votes for the candidate of another term")
        is_up_to_date = self._claims[term, candidate] >= self._last.get(voter, (0, 0))  # §5.4.1
        require(is_up_to_date, f"{name} votes for a log that lacks entries which it has stored")

    def _note_stored(self, term: int, node: int, index: int) -> None:
        self._stored[term, node] = max(self._stored[term, node], index)
        entry = term, self._stored[term, node]
        self._last[node] = entry if entry in self._entries else (0, 0)  # a new leader may have cut its log short

    def check_view(self, view: NodeView) -> None:
        self.check_head_is_final(view)
        final = self.world.get_finalized()  # a leader has committed this very entry, and not just a later one
        if final.height and not self.traitors and self.has_all_messages:  # §5.4.2
            holders = [member for member in self._members if self._stored[final.state.term, member] >= final.height]
            require(self._is_majority(holders), f"{name_block(final)} is committed without a majority in its term")

    def _is_majority(self, members: list[int]) -> bool:
        return 2 * len(set(members)) > len(self._members)
