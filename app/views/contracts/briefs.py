"""What the library's contracts do, and how to use those that need others."""

from typing import Final

from chain.contracts.library import iter_matching

CONTRACT_BRIEFS: Final = {
    "aave_rate_model": "Aave-style interest rates",
    "access_fix": "the purse, repaired",
    "access_mistake": "a purse that anyone can take",
    "auction": "the highest open bid wins",
    "average_oracle": "a pool's average price",
    "channel": "many payments in two transactions",
    "credentials": "prove one claim and hide the others",
    "crowdfunding": "fully funded or fully refunded",
    "dao": "members vote on money and rules",
    "deed": "unique items, such as a house",
    "escrow": "holds the money until a deal is done",
    "fixed_vault": "the bank, repaired",
    "flash_arbitrage": "trades between two pools on credit",
    "identity": "who controls which identity",
    "integer_fix": "the token, repaired",
    "integer_mistake": "a token whose amounts overflow",
    "jump_rate_model": "interest rises as more is lent out",
    "lending": "deposits earn interest, loans need collateral",
    "managed_token": "its creator can mint, freeze and pause",
    "naive_vault": "a bank that re-entrancy can empty",
    "oracle": "a price from several reporters",
    "oracle_thief": "moves a price with a flash loan",
    "pool": "swaps one token for another",
    "puzzle": "a prize that a front-runner can take",
    "reentrancy_thief": "empties the naive vault",
    "repairable_vault": "two bugs and seven patches to try",
    "router": "makes swaps with pools safe",
    "sealed_auction": "bids stay secret until all are in",
    "sealed_puzzle": "the puzzle, with commit and reveal",
    "spot_oracle": "a pool's current price",
    "stable_coin": "a stable token backed by volatile coins",
    "supply_chain": "where goods come from",
    "token": "your own currency",
    "token_sale": "a token at a fixed price",
    "token_shop": "sells a token and buys it back",
    "vault": "no single key can move its money",
    "vault_auditor": "tries three thefts on a repairable vault",
    "vault_zero_first": "the bank, fixed so that nobody is paid",
    "vault_zero_second": "the bank: read, zero, check, pay",
    "vault_zero_third": "the bank: read, check, zero, pay",
    "wrapped_coin": "coins as an ERC-20 token, to swap or lend",
}
"""Lines that fit a list. Other contracts are listed with their first sentence."""

_SWAP: Final = """\
A pool trades only tokens, and you use it through a router. To swap your token for coins:
1. Deploy wrapped coin, and call its deposit with coins. You get WCR for them.
2. Deploy a pool of your token and WCR, and a router.
3. On the router, call add_liquidity with both amounts. Try names the approvals that it needs.
4. On the router, call swap_exact_in, with the pool in [ ].
5. On wrapped coin, withdraw turns WCR back into coins."""
_SALE: Final = """\
1. Deploy a token, and then the sale. The cap and the goal count lots, not coins.
2. Call start. Try names the approval that it needs.
3. Buyers call buy with coins.
4. After the deadline, or once all lots are sold, buyers call claim or refund, and you call finish."""
_AUCTION: Final = """\
1. Deploy deed, and call its mint. The first deed has the number 1.
2. Deploy the auction, and call start. Try names the approval that it needs.
3. Bidders call bid with coins. The first auction has the number 0.
4. After the end, anyone calls settle. Then you call withdraw for the price."""
_GUIDES: Final = {"pool": _SWAP, "router": _SWAP, "wrapped_coin": _SWAP, "token_sale": _SALE, "auction": _AUCTION}
"""They are not in the sources, whose lines the debugger and the lessons refer to."""


def find_guide(code: bytes) -> str:
    """Return the steps for using the library's contract with this deployed code; empty if there are none."""
    return next((_GUIDES.get(artifact.name, "") for artifact in iter_matching(code)), "")
