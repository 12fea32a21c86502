"""Tendermint: validators vote in rounds, and a block is final once more than two thirds of the power precommit it.

A validator prevotes the proposed block if it is valid, otherwise nil. More than two thirds of prevotes for a block lock
a validator on it, and it precommits the block. More than two thirds of precommits decide. A locked validator prevotes
another block only if two thirds have prevoted that one since. So two blocks can be decided at one height only if at
least a third of the power is Byzantine. The votes then identify the culprits.

The agent implements Algorithm 1 of the paper. "line" in comments and quorum names refers to its lines. A rule "upon …
while …" becomes an ``Await``, set when its condition on the step starts to hold, so quorums wake a node, not single
votes. Agreement is first checked once two thirds of any votes are in, because it cannot occur earlier. A proposal
carries its block. See chain/consensus/tendermint_rules.py for messages, evidence and voting power.

Source: Buchman, Kwon & Milosevic, "The latest gossip on BFT consensus", arXiv:1807.04938v3, Algorithm 1. Timeouts and
the start of a height follow CometBFT (``config.go``).

Simplifications. Height h starts ``interval`` after block h − 1 was made, while in CometBFT each node waits from its
own decision. A node that is ``KEPT_HEIGHTS`` or more behind asks a proposer for the newest commit, which also decides
the block's ancestors. It never abandons a block that it has decided. A restarted node keeps its whole state, as if
restored from a write-ahead log. The first node that decides a height drops old messages for all.
"""

from copy import copy
from enum import IntEnum
from typing import Any, Final

from chain.consensus.base import (
    Agent,
    Await,
    Broadcast,
    Effect,
    Effects,
    Finalize,
    Forget,
    LocalView,
    SetTimer,
    Setup,
    Topic,
)
from chain.consensus.block_tree import BlockRecord
from chain.consensus.stake_book import build_book
from chain.consensus.tendermint_messages import (
    EVIDENCE,
    NIL,
    NO_ROUND,
    NOBODY,
    PRECOMMIT,
    PREVOTE,
    PROPOSAL,
    CatchUp,
    CommitCertificate,
    Evidence,
    Proposal,
    Vote,
)
from chain.consensus.tendermint_rules import TendermintParameters, TendermintRules, TendermintSeal, TendermintState
from chain.consensus.uptime import RunningAgent
from chain.consensus.validators import ProtocolContext, build_keyring
from chain.encoding import encode
from chain.errors import InvalidScenario
from chain.units import COIN, SECOND, Hash, NodeId, TimeUs

KEPT_HEIGHTS: Final = 20
"""Number of heights for which messages are kept."""


class RoundStep(IntEnum):
    """A node's step in its round. In NEW_HEIGHT it waits for the height to start."""

    NEW_HEIGHT = 0
    PROPOSE = 1
    PREVOTE = 2
    PRECOMMIT = 3


class TendermintAgent(RunningAgent):
    """One node. Those without stake follow the protocol but do not vote."""

    def __init__(self, parameters: TendermintParameters, rules: TendermintRules, index: int) -> None:
        self.parameters = parameters
        self.rules = rules
        self.index = index
        super().__init__(parameters.watts_per_node)
        self.parent: Hash | None = None
        """The last decided block; None before the node first starts."""
        self.state: TendermintState
        self.rounds: tuple[int, ...] = ()
        """The last rounds of the latest heights."""
        self.decision: tuple[Topic, bytes] = ((), NIL)
        """The topic of the last deciding precommits, and the decided block."""
        self.votes: tuple[Vote, ...] = ()
        """Its latest prevote and precommit."""
        self.checkpoint: tuple[int, Hash] | None = None
        """Height and hash of a block that any history must contain to be taken over."""

    def build_twin(self) -> TendermintAgent:
        """Return a copy that has forgotten its round and its lock."""
        twin = copy(self)
        twin.parent = None
        twin.votes = ()
        return twin

    def start(self, view: LocalView) -> Effects:
        super().start(view)
        if self.parent is None:
            return self._enter_height(view, view.latest_final())
        return self._resume(view)

    def _enter_height(self, view: LocalView, decided: BlockRecord) -> list[Effect]:
        self.parent = decided.hash
        self.state = decided.state
        self.height = decided.height + 1  # lines 2 and 51
        self.round = 0
        self.step = RoundStep.NEW_HEIGHT  # lines 3 and 4
        self.has_prevotes = self.has_precommits = False
        self.locked_value = NIL
        self.locked_round = NO_ROUND  # lines 6, 7 and 52
        self.valid_value = NIL
        self.valid_round = NO_ROUND  # lines 8, 9 and 52
        self.begin_us = view.get_made_us(decided) + self.parameters.interval
        return self._resume(view) if self.begin_us > view.now_us else self._start_round(view, 0)  # lines 10 and 54

    def _start_round(self, view: LocalView, round_: int) -> list[Effect]:
        self.round = round_
        self.step = RoundStep.PROPOSE  # lines 12 and 13
        self.has_prevotes = self.has_precommits = False
        is_proposer = self.rules.get_proposer(self.state, round_) == self.index
        return [*self._resume(view), *(self._propose(view) if is_proposer else ())]

    def _resume(self, view: LocalView) -> list[Effect]:
        """Return the timers and quorums for the current round and step."""
        effects: list[Effect] = []
        if self.step is RoundStep.NEW_HEIGHT:
            effects.append(SetTimer("height", TimeUs(max(self.begin_us, view.now_us))))
        else:
            effects += [
                self._await("line 47", PRECOMMIT, self.round, None),
                self._await(
                    name="line 55", kind=PREVOTE, round_=self.round + 1, value=None, threshold=self.state.witness
                ),
                self._await(
                    name="line 55", kind=PRECOMMIT, round_=self.round + 1, value=None, threshold=self.state.witness
                ),
            ]
        if self.step is RoundStep.PROPOSE and self.rules.get_proposer(self.state, self.round) != self.index:
            effects.append(self._set_timeout(view, "propose", self.parameters.timeout_propose))  # line 21
        if self.step is RoundStep.PREVOTE:
            effects.append(self._await("line 34", PREVOTE, self.round, None))
        return effects + [effect for proposal in self._get_proposals(view) for effect in self._consider(view, proposal)]

    def _propose(self, view: LocalView) -> list[Effect]:
        assert self.parent is not None
        value = self.valid_value
        block = None  # line 16
        if self.valid_round == NO_ROUND:
            evidence = self.rules.choose_evidence(self.state, view.get_messages(EVIDENCE))
            seal = TendermintSeal(self.index, evidence)
            block = view.build_block(self.parent, encode(seal))  # line 18: getValue()
            value = block.hash
        proposal = self.rules.sign(
            Proposal(
                height=self.height,
                round=self.round,
                block=value,
                valid_round=self.valid_round,
                validator=self.index,
                signature=b"",
            )
        )
        return [Broadcast(proposal, wakes=True, block=block)]  # line 19

    def on_message(self, view: LocalView, message: Any) -> Effects:
        match message:
            case Proposal() if message.height == self.height:
                same = [proposal for proposal in self._get_proposals(view) if proposal.block == message.block]
                known = [effect for proposal in same for effect in self._consider(view, proposal)]
                return [*known, self._pass_on(message)]
            case Proposal() if message.height >= self.height + KEPT_HEIGHTS:
                return self._ask(view, message)
            case Proposal() | Vote() if message.height <= self.height:
                return [self._pass_on(message)]
            case CatchUp():
                return self._answer(view, message)
            case CommitCertificate() if message.node == NOBODY:
                return self._consider_offers(view)
            case CommitCertificate():
                return self._take_over(view, [message])
        return ()

    def _pass_on(self, message: Proposal | Vote) -> Effect:
        """Return a broadcast that relays a message to nodes that may lack it (gossip, section 2.1)."""
        return Broadcast(message, wakes=isinstance(message, Proposal))

    def _consider(self, view: LocalView, proposal: Proposal) -> list[Effect]:
        """Handle a proposal for this height (lines 22 to 33), and await the quorums of lines 36 and 49."""
        if not self._is_valid(view, proposal):
            return []
        round_ = proposal.round
        value = proposal.block
        effects: list[Effect] = []
        is_current = round_ == self.round and self.step is not RoundStep.NEW_HEIGHT
        if self.has_precommits or not is_current:
            effects.append(self._await("line 49", PRECOMMIT, round_, value))
        if is_current and self.has_prevotes:
            effects.append(self._await("line 36", PREVOTE, round_, value))
        if is_current and self.step is RoundStep.PROPOSE and proposal.valid_round == NO_ROUND:  # line 22
            is_free = self.locked_round == NO_ROUND or self.locked_value == value  # line 23
            effects += self._prevote(value if is_free else NIL)  # lines 24 and 26
        elif is_current and self.step is RoundStep.PROPOSE and proposal.valid_round < round_:
            effects.append(self._await("line 28", PREVOTE, proposal.valid_round, value))
        return effects

    def on_quorum(self, view: LocalView, quorum: Await) -> Effects:
        _, height, round_ = quorum.topic
        assert isinstance(round_, int)
        value = quorum.value or NIL
        is_current = round_ == self.round
        if height != self.height:
            return ()
        match quorum.name:
            case "line 28" if self.step is RoundStep.PROPOSE and self._is_proposed(view, value, round_):
                is_free = self.locked_round <= round_ or self.locked_value == value  # line 29
                return self._prevote(value if is_free else NIL)  # lines 30 and 32
            case "line 34" if is_current and self.step is RoundStep.PREVOTE:
                return self._on_prevotes(view)
            case "line 36" if is_current:
                return self._on_polka(value)
            case "line 44" if is_current and self.step is RoundStep.PREVOTE:
                return self._precommit(NIL)  # line 45
            case "line 47" if is_current:
                return self._on_precommits(view)
            case "line 49":
                return self._decide(view, value, quorum.topic)
            case "line 55" if round_ > self.round:
                return self._start_round(view, self.rules.find_latest_round(view, self.state, round_))  # line 56
        return ()

    def on_refused(self, view: LocalView) -> Effects:
        return (
            self._prevote(NIL) if self.step is RoundStep.PROPOSE else ()
        )  # otherwise it would wait for its own proposal

    def on_resume(self, view: LocalView) -> Effects:
        """Repeat the latest votes, which a silent node has never sent. No round ends without two thirds of them."""
        effects: list[Effect] = [Broadcast(vote) for vote in self.votes]
        if self.step is RoundStep.NEW_HEIGHT:
            effects += self._resume(view)
        if self.step is RoundStep.PROPOSE:  # its own proposal may be lost, too
            effects.append(self._set_timeout(view, "propose", self.parameters.timeout_propose))
        return effects

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        if name == "height" and self.step is RoundStep.NEW_HEIGHT:
            return self._start_round(view, 0)
        if name == "offers":
            return self._consider_offers(view)
        if data != self._get_stamp():
            return ()
        match name:
            case "propose" if self.step is RoundStep.PROPOSE:
                return self._prevote(NIL)  # lines 57 to 60
            case "prevote" if self.step is RoundStep.PREVOTE:
                return self._precommit(NIL)  # lines 61 to 64
            case "precommit":
                return self._start_round(view, self.round + 1)  # lines 65 to 67
        return ()

    def _on_prevotes(self, view: LocalView) -> list[Effect]:
        """Handle two thirds of prevotes of any kind: lines 34, 36 and 44."""
        self.has_prevotes = True
        blocks = self._get_blocks(view)
        agreed = self._find_agreed(view, PREVOTE, blocks)
        effects = [self._await("line 36", PREVOTE, self.round, block) for block in blocks if block != agreed]
        if agreed is not None:
            return [*effects, *(self._on_polka(agreed) if agreed != NIL else self._precommit(NIL))]  # line 45
        timeout = self._set_timeout(view, "prevote", self.parameters.timeout_prevote)  # line 35
        return [*effects, self._await("line 44", PREVOTE, self.round, NIL), timeout]

    def _on_polka(self, value: bytes) -> list[Effect]:
        """Handle two thirds of prevotes for a proposal of this round: line 36."""
        self.valid_value = value  # lines 42 and 43
        self.valid_round = self.round
        if self.step is not RoundStep.PREVOTE:  # line 37
            return []
        self.locked_value = value  # lines 38 and 39
        self.locked_round = self.round
        return self._precommit(value)  # line 40

    def _on_precommits(self, view: LocalView) -> list[Effect]:
        """Handle two thirds of precommits of any kind: lines 47 and 49."""
        self.has_precommits = True
        blocks = self._get_blocks(view)
        agreed = self._find_agreed(view, PRECOMMIT, blocks)
        if agreed:
            return self._decide(view, agreed, (PRECOMMIT, self.height, self.round))
        awaited = [self._await("line 49", PRECOMMIT, self.round, block) for block in blocks]
        return [*awaited, self._set_timeout(view, "precommit", self.parameters.timeout_precommit)]  # line 48

    def _find_agreed(self, view: LocalView, kind: str, blocks: list[bytes]) -> bytes | None:
        """Return the block, or NIL, that two thirds voted for in this round; None if there is none yet."""
        topic = (kind, self.height, self.round)
        quorum = self.state.quorum
        return next((value for value in (*blocks, NIL) if view.get_weight(topic, value) >= quorum), None)

    def _get_blocks(self, view: LocalView) -> list[bytes]:
        """Return the known blocks with a valid proposal in this round."""
        return [
            proposal.block
            for proposal in self._get_proposals(view)
            if proposal.round == self.round and self._is_valid(view, proposal)
        ]

    def _is_valid(self, view: LocalView, proposal: Proposal) -> bool:
        record = view.get_known(Hash(proposal.block))
        is_from_proposer = self.rules.get_proposer(self.state, proposal.round) == proposal.validator
        return is_from_proposer and record is not None and record.block.header.parent == self.parent  # valid(v)

    def _prevote(self, value: bytes) -> list[Effect]:
        self.step = RoundStep.PREVOTE  # lines 27, 33 and 60
        return [self._await("line 34", PREVOTE, self.round, None), *self._vote(PREVOTE, value)]

    def _precommit(self, value: bytes) -> list[Effect]:
        self.step = RoundStep.PRECOMMIT  # lines 41, 46 and 64
        return self._vote(PRECOMMIT, value)

    def _vote(self, kind: str, value: bytes) -> list[Effect]:
        if not self.state.powers[self.index]:
            return []
        vote = self.rules.sign(
            Vote(kind=kind, height=self.height, round=self.round, block=value, validator=self.index, signature=b"")
        )
        self.votes = (*self.votes[-1:], vote)
        return [Broadcast(vote)]

    def _decide(self, view: LocalView, value: bytes, topic: Topic) -> list[Effect]:
        decided = view.get_known(Hash(value))
        assert decided is not None  # line 49 is awaited only for known blocks
        accusations = self._accuse(view)
        self.decision = (topic, value)
        self.rounds = (*self.rounds, self.round)[-KEPT_HEIGHTS - 1 :]
        forgotten = self._forget(view, self.height - KEPT_HEIGHTS, self.rounds[0] + 2)
        return [Finalize(decided.hash), *accusations, *forgotten, *self._enter_height(view, decided)]  # line 51

    def _forget(self, view: LocalView, height: int, last_round: int) -> list[Effect]:
        """Return the effect that drops a height's messages, unless another node has already dropped them."""
        if not view.get_messages((PROPOSAL, height)):
            return []
        topics = [(kind, height, round_) for kind in (PREVOTE, PRECOMMIT) for round_ in range(last_round + 1)]
        return [Forget(((PROPOSAL, height), *topics))]

    def _accuse(self, view: LocalView) -> list[Effect]:
        """Return broadcasts of the evidence found in messages of this height and the previous one."""
        previous_round = self.rounds[-1] if self.rounds else 0
        last_rounds = {self.height - 1: previous_round, self.height: self.round}
        steps = [(height, round_) for height, last in last_rounds.items() for round_ in range(last + 1)]
        topics = [(kind, *step) for kind in (PREVOTE, PRECOMMIT) for step in steps]
        return [Broadcast(Evidence(*pair)) for topic in topics for pair in view.get_conflicts(topic)]

    def _ask(self, view: LocalView, proposal: Proposal) -> list[Effect]:
        target = self.rules.keyring.validators[proposal.validator].node
        return [Broadcast(CatchUp(view.node, self.height, proposal.height), wakes=True, target=target)]

    def _answer(self, view: LocalView, message: CatchUp) -> list[Effect]:
        topic, value = self.decision
        votes = tuple(message for message in view.get_messages(topic) if message.block == value)
        commit = CommitCertificate(message.node, votes)
        target = NodeId(message.node)
        return [Broadcast(commit, wakes=True, target=target)] if votes else []

    def _consider_offers(self, view: LocalView) -> list[Effect]:
        """Handle the commits that were sent to all. They may overtake the ancestors of their blocks."""
        commits = view.get_messages(("commit", NOBODY))
        effects = self._take_over(view, commits)
        if any(view.get_known(Hash(commit.votes[0].block)) is None for commit in commits):
            effects.append(SetTimer("offers", TimeUs(view.now_us + SECOND)))
        return effects

    def _take_over(self, view: LocalView, commits: list[CommitCertificate]) -> list[Effect]:
        found = (self.rules.find_decided(view, commit) for commit in reversed(commits))
        decided = next((record for record in found if record is not None and self._is_acceptable(record)), None)
        if decided is None:
            return []
        forget = Forget((("catch-up", view.node), ("commit", view.node)))
        return [Finalize(decided.hash), forget, *self._enter_height(view, decided)]

    def _is_acceptable(self, decided: BlockRecord) -> bool:
        """Return whether a block extends what the node has decided, and its checkpoint."""
        if decided.height < self.height or decided.get_ancestor(self.height - 1).hash != self.parent:
            return False
        if self.checkpoint is None:
            return True
        height, trusted = self.checkpoint
        return decided.get_ancestor(height).hash == trusted

    def _get_proposals(self, view: LocalView) -> list[Proposal]:
        return view.get_messages((PROPOSAL, self.height))

    def _is_proposed(self, view: LocalView, value: bytes, valid_round: int) -> bool:
        wanted = (self.round, value, valid_round)
        return any(
            (proposal.round, proposal.block, proposal.valid_round) == wanted for proposal in self._get_proposals(view)
        )

    def _await(self, name: str, kind: str, round_: int, value: bytes | None, threshold: int = 0) -> Await:
        return Await(name, (kind, self.height, round_), value, threshold or self.state.quorum)

    def _set_timeout(self, view: LocalView, name: str, initial_us: int) -> SetTimer:
        span_us = initial_us + self.round * self.parameters.timeout_delta  # section 3: timeouts grow with rounds
        return SetTimer(name, TimeUs(view.now_us + span_us), self._get_stamp())

    def _get_stamp(self) -> int:
        return self.height << 20 | self.round


def build(parameters: TendermintParameters, context: ProtocolContext) -> Setup[TendermintState]:
    """Return the rules and an agent for every node. Nodes with stake validate, with a power of one per coin."""
    staked = [NodeId(node) for node, stake in enumerate(context.stakes) if stake >= COIN]
    if not staked:
        sentence = "At least one node needs a stake of one coin or more."
        raise InvalidScenario("nodes.stake_coins", 0, "a stake of at least one coin for some node", sentence=sentence)
    nodes = [*staked, *(NodeId(node) for node, stake in enumerate(context.stakes) if stake < COIN)]
    keyring = build_keyring(context, nodes, [context.stakes[node] // COIN for node in nodes])
    book = build_book({context.accounts[node]: context.stakes[node] for node in staked}, context.sponsor)
    rules = TendermintRules(parameters, keyring, book)
    agents: dict[NodeId, Agent] = {
        validator.node: TendermintAgent(parameters, rules, validator.index) for validator in keyring.validators
    }
    return Setup(parameters.protocol, rules, dict(sorted(agents.items())), 0)
