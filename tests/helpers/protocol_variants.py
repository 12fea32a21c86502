"""The protocols, shipped and from files, under which tests check a law, and their settings."""

from tests.chain.trace.schedules import read_source
from tests.protocol_files import VOTING, edit

DERIVED = """def finalized(self, view):
        voted = (block for block in view.iter_known_back() if view.get_weight(("vote", block.hash), block.hash) >= 5)
        return next(voted, view.heaviest().get_ancestor(0))

    def head(self, view):"""
FILES = {
    "pbft.py": read_source("pbft"),
    "heaviest-head.py": VOTING,
    "derived-finality.py": edit("def head(self, view):", DERIVED),
}
VOTED = ("raft", "snowman", "tendermint", *FILES)
VARIANTS = {
    "proof-of-stake": ["consensus.slots_per_epoch=2"],
    "delegated-proof-of-stake": ["consensus.repetitions=1", "consensus.irreversible=eos"],
    "snowman": ["consensus.window=1s"],
}
