"""Raft: leader, term, replication progress and latest heartbeats.

Everything is derived from the messages sent so far: AppendEntries names the leader, and replies contain the match
index. Old messages are discarded. Each side of a split network has its own term, and perhaps its own leader.
"""

from bisect import bisect_right
from typing import Final

from app.base.entities import Entity
from app.base.formatting import format_span, name_node, plural
from app.base.models import Cell, GridCell, Tone
from app.run.faults.sides import Side
from app.run.protocols.board import Board, Member, Votes
from app.run.protocols.presentation import Presentation, ProtocolEvent, Wording
from chain.consensus.block_tree import BlockRecord
from chain.consensus.raft_rules import AppendEntries, AppendReply, RequestVote, VoteReply
from chain.node.message_records import MessageRecord
from chain.simulation.world import World

MAX_ENTRIES: Final = 24
RECENT_PER_NODE: Final = 40
"""Messages read per node."""
NOBODY: Final = -1


class _ClusterState:
    """The state of one side, reconstructed from its latest messages."""

    def __init__(self, board: Board, recent: list[MessageRecord], side: Side | None) -> None:
        self.nodes = frozenset(side.nodes if side else ())
        self.has_majority = side is not None and side.turnout.present >= side.turnout.needed
        self.head = side.head if side else board.head
        self.messages = [record for record in recent if record.message.sender in self.nodes]
        self.term = max((record.message.term for record in self.messages), default=self.head.state.term)
        latest = self.messages[::-1]
        self.beat = next((record for record in latest if isinstance(record.message, AppendEntries)), None)
        """The latest AppendEntries from any leader."""
        self.leader: int = NOBODY
        if self.beat is not None and self.beat.message.term == self.term:
            self.leader = self.beat.message.sender
        said = [record.message for record in latest if record.message.term == self.term]
        self.asked = sorted({message.sender for message in said if isinstance(message, RequestVote)})
        """Candidates of the latest term."""
        self.voters = sorted(
            message.sender for message in said if isinstance(message, VoteReply) and message.is_granted
        )
        self.terms = dict[int, int]()
        self.matches = dict[int, int]()
        self.heard_us = dict[int, int]()
        """By node: highest known term, match index, and time of the last message from the leader."""
        for record in latest:
            self._read(board, record)
        if not recent and self.head.parent is not None and self.head.origin in self.nodes:
            self.leader = int(self.head.origin)  # the messages are discarded, but the blocks remain
            self.terms = dict.fromkeys(self.nodes, self.term)

    def _read(self, board: Board, record: MessageRecord) -> None:
        """Apply a message. Must be called with the newest message first."""
        message = record.message
        sender = record.message.sender
        self.terms.setdefault(sender, message.term)
        if self.leader == NOBODY:
            return
        if isinstance(message, AppendReply) and message.is_success and message.term == self.term:
            if record.spread.arrival_us(self.leader) <= board.at_us:
                self.matches.setdefault(sender, message.last_index)
        elif isinstance(message, AppendEntries) and sender == self.leader:
            for node in self.nodes if record.target is None else (int(record.target),):
                if node not in self.heard_us and record.spread.arrival_us(node) <= board.at_us:
                    self.heard_us[node] = record.spread.arrival_us(node)
                    self.terms[node] = max(self.terms.get(node, 0), message.term)


def _get_recent(board: Board) -> list[MessageRecord]:
    """Return the latest messages, oldest first: enough to include the last ones of every node."""
    messages: list[MessageRecord] = []
    room = RECENT_PER_NODE * board.world.node_count
    tallies = board.world.messages.tallies
    for topic in sorted((tally for tally in tallies if tally[0] == "raft"), reverse=True):
        said = tallies[topic].records
        stop = bisect_right(said, board.at_us, key=lambda record: record.published_us)
        messages = [*said[max(0, stop - room + len(messages)) : stop], *messages]
        if len(messages) >= room:
            break
    return messages


def draw(board: Board) -> None:
    """Show the leader, the log and the latest election."""
    recent = _get_recent(board)
    clusters = [_ClusterState(board, recent, side) for side in board.sides] or [_ClusterState(board, recent, None)]
    at = clusters[board.sides.index(board.side) if board.side else 0]
    board.side_notes = [
        "no leader" if cluster.leader == NOBODY else f"leader {name_node(board.world, cluster.leader)}"
        for cluster in clusters
    ]
    rules = board.rules
    stop = board.world.tree.count_published(board.at_us)
    entries = board.world.tree.records[max(1, stop - MAX_ENTRIES) : stop]
    last = _find_last(entries, at)
    leader = name_node(board.world, at.leader)
    lack = "election under way" if at.has_majority else "too few to elect one"
    said = f"{leader} in term {at.term}" if at.leader != NOBODY else f"none: {lack}"
    note = ""
    entity = Entity("node", max(0, at.leader))
    if at.beat is not None:
        note = f"heartbeat {format_span(board.at_us - at.beat.published_us)} ago"
    board.add("leader", said, tone="strong" if at.leader != NOBODY else "warning", note=note, entity=entity)
    pending = last - board.head.height
    value = f"{last} written · {board.head.height} committed"
    note = f"{pending} under way" if pending > 0 else ""
    board.add("log", value, ("majority", rules.majority), note=note)
    board.add_running()
    parameters = next(iter(board.world.consensus.agents.values())).parameters  # type: ignore[attr-defined]
    value = whole = f"term {at.term}"
    if at.messages:
        outcome = f"asked · {plural(len(at.voters), 'vote')} given"
        value += f": {board.list_nodes(at.asked)} {outcome}"
        whole += f": {board.list_all_nodes(at.asked)} {outcome}"
    numbers = ("voters", board.list_nodes(at.voters)), ("needed", f"{rules.majority}, including the candidate")
    beat = ("heartbeat", format_span(parameters.heartbeat))
    timeout = format_span(parameters.election_timeout)
    board.add("election", value, *numbers, beat, note=f"timeout {timeout}", whole=whole)
    _draw_logs(board, entries, at.leader)
    _add_nodes(board, clusters, entries)
    if board.head.height:
        holding = [node for node in rules.members if board.head.known_us.item(node) <= board.at_us]
        board.votes = Votes(f"Who has stored block {board.head.height}", holding)


def _find_last(entries: list[BlockRecord], at: _ClusterState) -> int:
    """Return the index of the last entry that was written on a side."""
    own = [entry for entry in entries if entry.origin in at.nodes]
    return max([at.head.height, *(entry.height for entry in own if entry.state.term == own[-1].state.term)])


def _draw_logs(board: Board, entries: list[BlockRecord], leader: int) -> None:
    def build_spot(node: int, final: BlockRecord, record: BlockRecord) -> GridCell:
        name = name_node(board.world, node)
        what = f"entry #{record.height} of term {record.state.term}"
        entity = Entity("block", record.hash)
        if record.height <= final.height and board.world.tree.get_ancestor(final, record.height) is record:
            return GridCell("✔", "final", f"{name} has committed {what}.", entity)
        if record.known_us.item(node) <= board.at_us:
            tone: Tone = "good" if record.origin == node else "text"
            return GridCell("■", tone, f"{name} has {what}, but does not know that it is committed.", entity)
        return GridCell("◌", "pending", f"{name} does not have {what} yet.", entity)

    def build_cells(node: int) -> list[GridCell]:
        final = board.world.view(node, board.at_us).get_finalized()
        return [build_spot(node, final, record) for record in entries]

    headings = [str(record.height % 10) for record in entries]
    legend = "✔ committed  ■ written  ◌ not yet  ▸ leader  one column per entry: last digit of its index"
    board.draw(
        "raft/term",
        "Each node's log",
        range(board.world.node_count),
        build_cells,
        legend=legend,
        headings=headings,
        current=leader,
        column_names=[record.hash for record in entries],
    )


def _add_nodes(board: Board, clusters: list[_ClusterState], entries: list[BlockRecord]) -> None:
    def build_member(node: int) -> Member:
        at = next((cluster for cluster in clusters if node in cluster.nodes), clusters[0])
        never = "not yet" if at.messages and node in at.nodes else "–"
        state: tuple[str, Tone] = ("● follower", "text")
        if node not in board.rules.members:
            state = "○ learner", "muted"
        elif node == at.leader:
            state = "★ leader", "good"
        elif at.leader == NOBODY and node in at.asked:
            state = "◆ candidate", "pending"
        heard = f"{format_span(board.at_us - at.heard_us[node])} ago" if node in at.heard_us else never
        cells = {
            "term": at.terms.get(node, "–"),
            "match": _find_last(entries, at) if node == at.leader else at.matches.get(node, "–"),
            "final": Cell(str(board.world.view(node, board.at_us).get_finalized().height), "final"),
            board.made_title: board.made[node],
            "heard leader": Cell("leads" if node == at.leader else heard, "muted"),
        }
        return Member(*state, cells)

    board.list_members(range(board.world.node_count), build_member)


def _describe_majority(world: World, _record: BlockRecord, _head: BlockRecord) -> str:
    rules = world.consensus.rules
    return f"A majority is {rules.majority} of {plural(len(rules.members), 'member')}."  # type: ignore[attr-defined]


PRESENTATION: Final = Presentation(
    title="Raft",
    short="Raft",
    brief="a trusted leader · final at once",
    idea=(
        "The nodes elect a leader, and trust it to make all blocks. A block is final once more than half of them "
        "have stored it. With fewer, payments wait."
    ),
    rank=5,
    wording=Wording(made="appended", confirming="replicating", final="committed", turn=("leader",), progress=("log",)),
    suits=(
        "one company",
        "It suits one company, or several that trust each other. Raft tolerates crashes, but not dishonest members.",
    ),
    summary="survives crashes, trusts its members",
    final=("by majority", "final at once"),
    role="member",
    trusts_members=True,
    has_leader=True,
    beginning="The members are about to elect a leader.",
    seal="term and leader's signature; the majority cannot be verified",
    describe_weight=lambda record: ("term, index", f"{record.state.term}, {record.state.index}"),
    describe_cost=_describe_majority,
    find_events=lambda _world, parent, record: (  # old lessons' goals read this text, so don't reword it
        [ProtocolEvent(int(record.origin), "leader", f"leads, in term {record.state.term}")]
        if parent.state.term != record.state.term
        else []
    ),
    draw=draw,
    has_fixed_coinbase=True,
    texts="""
head: consensus/fork-choice
A node builds on the last committed entry of the leader's log. Entries that are not committed do not count.

proposer: raft/leader
The leader proposes every block until a majority elects a new leader.

final: consensus/finality
A majority stored this entry or a later one during that entry's own term, so crashes can't undo this one. Raft does not
tolerate Byzantine faults: one dishonest leader could undo the entry.

not final: consensus/finality
This entry is not committed yet. A majority must first store it, or a later entry, during the term in which that entry
was written.

leader: raft/leader
Each term has one leader, which orders the blocks and sends heartbeats. A member that hears no heartbeat within the
election timeout asks for votes in a new term, and becomes the leader if it wins a majority.

log: raft/term
The chain is the log, and each block is an entry. Once a majority has stored an entry from the leader's own term, that
entry and all earlier ones are committed and final. Until then, another leader may replace the entry.

running: raft/leader
A majority of the members must be running and able to reach each other. Raft tolerates crashes and partitions, but not
dishonest members.

election: raft/term
A follower waits for a random time of one to two election timeouts, so two followers rarely start an election together.
A member votes once per term, and only for a candidate whose log is at least as up to date as its own.

members: raft/leader
The leader tracks each member's match index, which shows how far that member's log agrees with its own. An entry from
the leader's term is committed once a majority has stored it.
""",
)
