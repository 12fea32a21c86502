"""What the shipped scenarios and recordings show, in lines that fit a list.

Their descriptions are too long for that, and can't be shortened: they are part of saved runs.
"""

from typing import Final

CORRECTED_DESCRIPTIONS: Final = {
    "classroom": "Twelve miners in six regions, a block every ten seconds, and people who pay each other.",
    "classroom-pos": (
        "Twelve validators in six regions. An epoch has eight slots of six seconds, so finality takes minutes. Uses "
        "the specification's minimal preset, with an inactivity leak fast enough to watch."
    ),
}
"""What is shown in place of a stored description that is wrong. The six regions lie on only five continents."""
SCENARIO_BRIEFS: Final = {
    "attack-access": "the owner is set without a check",
    "attack-censorship": "a cartel censors all payments",
    "attack-collusion": "validators vote for two rival blocks",
    "attack-double-spend": "a miner with a majority undoes a payment",
    "attack-eclipse": "a shop is shown a false chain",
    "attack-front-running": "an answer is copied from the mempool",
    "attack-integers": "tokens are made out of nothing",
    "attack-long-range": "old keys sign a second history",
    "attack-old-keys": "former producers sell their keys",
    "attack-oracle": "a market trusts a pool's price",
    "attack-reentrancy": "a thief withdraws again and again",
    "attack-sandwich": "buy before a trade, sell after it",
    "attack-selfish-mining": "a pool hides its blocks and earns more",
    "auctions": "open and sealed bids",
    "bitcoin-2015": "Bitcoin before compact blocks",
    "bitcoin-2019": "Bitcoin with compact blocks",
    "bitshares": "21 elected witnesses take turns",
    "class": "forty nodes for a class to run",
    "classroom": "twelve miners, a block every ten seconds",
    "classroom-hybrid": "a private chain, anchored in a public one",
    "classroom-pos": "twelve validators under proof of stake",
    "classroom-private": "a consortium of nine under Raft",
    "crowdfunding": "all-or-nothing fundraising",
    "dao": "members vote with their shares",
    "eos": "21 elected producers, two blocks a second",
    "escrow": "a contract holds a buyer's money",
    "ethereum": "proof of stake as on mainnet",
    "ethereum-dev": "a chain for Ethereum's tools",
    "exchange-pool": "traders swap coins in a pool",
    "flash-arbitrage": "trading without your own money",
    "identity": "prove your age, but not your name",
    "lending-market": "loans secured by a falling coin",
    "monero-2025": "the Qubic pool mines selfishly",
    "payment-channel": "a thousand payments in two transactions",
    "quiet": "no blocks until you ask for one",
    "sandbox": "twelve miners, and room for contracts",
    "scaling": "larger and faster blocks",
    "shared-house": "a house with many owners",
    "stable-coin": "dollars backed by a volatile coin",
    "supply-chain": "grain, from the field to the shop",
    "token-launch": "a founder sells a token",
    "workshop": "for Solidity: one coin is 1 ether",
    "token-market": "five tokens and a rug pull",
    "trading-strategies": "momentum against market making",
    "traitors": "a validator votes or proposes twice",
    "two-continents": "one slow link, and many forks",
    "uncertain-payment": "will the payment last?",
    "vault": "money that no single key can move",
    "war-game": "two teams cut off each other's nodes",
}
"""Other scenarios are listed with their titles."""

RECORDING_BRIEFS: Final = {
    "a-bug-and-its-fix": "a bank is robbed, then fixed",
    "a-fork": "two blocks at the same time",
    "a-liquidation": "a falling coin sinks a loan",
    "a-recall": "mouldy grain is traced",
    "a-rush": "full blocks and rising fees",
    "a-token-is-born": "a founder sells a token",
    "censored": "validators censor payments",
    "cut-in-half": "a cable breaks",
    "first-payment": "Omar pays Ines",
    "half-the-miners-leave": "the difficulty adapts",
    "payment-taken-back": "a miner undoes a payment",
    "private-and-anchored": "seven companies, one chain",
    "rewritten-and-exposed": "anchors expose a private chain",
    "selfish-miner": "a pool hides its blocks",
    "slashed": "a validator signs twice",
    "split-and-heal": "two chains become one again",
    "three-traitors": "three validators cheat",
    "two-continents": "one slow link, and many forks",
}
