"""A small Raft (Ongaro and Ousterhout, 2014), in which one mistake can be switched on. The log is the chain."""

from chainroom import protocol as p

MISTAKE = ""


class Parameters(p.Struct, frozen=True):
    interval: p.Span = p.Span(2 * p.SECOND)


class RequestVote(p.Struct, frozen=True):
    sender: int
    term: int
    last_term: int
    last_index: int


class Granted(p.Struct, frozen=True):
    sender: int
    term: int


class Append(p.Struct, frozen=True):
    sender: int
    term: int
    entry: bytes
    committed: int


class Stored(p.Struct, frozen=True):
    sender: int
    term: int
    index: int


class Rules(p.Rules):
    """The state after a block is its term."""

    finality = p.Finality.INSTANT
    tolerates_liars = False

    def __init__(self, interval_us, nodes):
        self.interval_us = interval_us
        self.majority = nodes // 2 if MISTAKE == "half-is-enough" else nodes // 2 + 1

    def genesis(self, block):
        return 0

    def check(self, parent, block):
        pass

    def apply(self, parent, block, changes=()):
        return p.decode(int, block.header.consensus)

    def weight(self, state):
        return state

    def head(self, view):
        return view.latest_final()

    def check_message(self, view, message):
        return p.Envelope((type(message).__name__, message.term), b"", message.sender)


class Server(p.Agent):
    def __init__(self, rules):
        self.rules = rules
        self.term = 0
        self.voted_for = None
        self.votes = set()
        self.tip = None
        self.stored = {}

    def start(self, view):
        self.tip = self.tip or view.latest_final().hash
        self.votes = set()
        yield self.wait(view)

    def wait(self, view):
        interval_us = self.rules.interval_us
        return p.SetTimer("election", view.now_us + 2 * interval_us + view.draw_below(interval_us, "election"))

    def is_leader(self):
        return len(self.votes) >= self.rules.majority

    def on_timer(self, view, name, data):
        last = view.get_known(self.tip)
        if self.is_leader():
            if name == "append":
                yield from self.append(view)
        elif name == "election":
            self.term += 1
            self.voted_for = view.node
            self.votes = {view.node}
            yield p.Broadcast(RequestVote(view.node, self.term, last.state, last.height), wakes=True)
        if name == "election":
            yield self.wait(view)

    def append(self, view):
        block = view.build_block(self.tip, p.encode(self.term))
        self.tip = block.hash
        yield p.Broadcast(Append(view.node, self.term, block.hash, view.latest_final().height), wakes=True, block=block)
        yield p.SetTimer("append", view.now_us + self.rules.interval_us)

    def on_message(self, view, message):
        if message.sender == view.node:
            return
        if message.term > self.term:
            self.term = message.term
            self.voted_for = None
            self.votes = set()
        if message.term < self.term and not (MISTAKE == "follows-old-leader" and isinstance(message, Append)):
            return
        last = view.get_known(self.tip)
        match message:
            case RequestVote():
                is_free = self.voted_for is None or MISTAKE == "votes-twice"
                is_behind = (message.last_term, message.last_index) < (last.state, last.height)
                if is_free and (not is_behind or MISTAKE == "votes-for-any-log"):
                    self.voted_for = message.sender
                    yield p.Broadcast(Granted(view.node, self.term), target=message.sender)
                    yield self.wait(view)
            case Granted() if self.votes and not self.is_leader():
                self.votes.add(message.sender)
                if self.is_leader():
                    self.stored = {}
                    yield from self.append(view)
            case Append():
                self.votes = set()
                yield from self.store(view, message)
            case Stored() if self.is_leader():
                self.stored[message.sender] = max(message.index, self.stored.get(message.sender, 0))
                indices = sorted([last.height, *self.stored.values()], reverse=True)
                if len(indices) >= self.rules.majority:
                    yield from self.commit(view, last.get_ancestor(indices[self.rules.majority - 1]))

    def store(self, view, message):
        yield self.wait(view)
        if entry := view.get_known(message.entry):
            if view.get_known(self.tip).get_ancestor(entry.height) is not entry:
                self.tip = entry.hash
            yield p.Broadcast(Stored(view.node, message.term, entry.height), target=message.sender)
            yield from self.commit(view, entry.get_ancestor(message.committed))

    def commit(self, view, entry):
        if entry.height > view.latest_final().height:
            yield p.Finalize(entry.hash)


def build(parameters, context):
    rules = Rules(parameters.interval, context.nodes)
    return p.Setup("raft", rules, {node: Server(rules) for node in range(context.nodes)})
