"""The functions of the metrics in metrics.toml, which has their formulas, units, windows and sources.

Each takes a view of the metric's window and returns a number in the metric's unit. If
there is no value, it raises Missing or divides by zero.
"""

from collections.abc import Callable, Sequence
from math import nan
from typing import Final

import numpy as np

from chain.analytics import health, thresholds, unserved
from chain.analytics.reader import KINDS
from chain.analytics.view import Array, BlockWindow, Rows, select
from chain.consensus.validators import Holdings
from chain.lab.attack_cost import compute_majority_cost, compute_nakamoto_coefficient
from chain.ledger.actions import Call, Create
from chain.theory.amm import compute_slippage
from chain.theory.double_spend import compute_double_spend, compute_nakamoto
from chain.units import COIN, SECOND

CREATE = KINDS[Create]
CALL = KINDS[Call]


def get(view: BlockWindow, name: str) -> float:
    """Return the value of another metric."""
    return METRICS[name](view)


def _count(*accounts: Array) -> int:
    """Return the number of distinct accounts, ignoring −1 (none)."""
    return int(np.count_nonzero(np.bincount(np.concatenate(accounts) + 1)[1:]))


def _count_majority(amounts: Array) -> int:
    """Return the minimum number of holders that have more than half."""
    return compute_nakamoto_coefficient(Holdings("", tuple(amounts.tolist()), 1, 2, is_reached_by_equal=False))


def _compute_hhi(amounts: Array | Sequence[int]) -> float:
    """Return the Herfindahl–Hirschman index: 10 000 for a single holder, 10 000 / n for n equal ones."""
    return float(100**2 * np.sum(np.square(amounts, dtype=float)) / np.sum(amounts, dtype=float) ** 2)


def _compute_gini(amounts: Array | Sequence[int]) -> float:
    """Return the Gini coefficient: 0 for equal holdings, close to 1 for a single large one."""
    held = np.sort(np.asarray(amounts, dtype=float))
    count = len(amounts)
    return float(2 * (np.arange(1, count + 1) * held).sum() / (count * held.sum()) - (count + 1) / count)


def _compute_entropy(amounts: Array | Sequence[int]) -> float:
    """Return the entropy of the shares in bits: log₂ n for n equal holders."""
    held = np.asarray([amount for amount in amounts if amount], dtype=float)
    return float(np.log2(held.sum()) - (held * np.log2(held)).sum() / held.sum())


def _hold(view: BlockWindow, least_days: float, most_days: float) -> float:
    """Return the percentage of the supply that last moved this number of days ago."""
    days = view.lots.peek["days"]
    return (
        100 * view.lots.keep((days >= least_days) & (days < most_days)).coins("left") / get(view, "circulating_supply")
    )


def _value(view: BlockWindow, rows: Rows, amount: str, then: str = "block") -> float:
    """Return the total value of coins at the price after a block given by each row."""
    return float((rows[amount] * view.get_prices(rows.peek[then])).sum()) / COIN


def _compute_cap_deviation(view: BlockWindow) -> float:
    """Return the standard deviation of the market cap over all blocks."""
    lots = view.lots
    spent = view.run.spent
    count = len(view.times)
    came = np.bincount(lots["block"], lots.peek["left"], count) + np.bincount(spent["created"], spent["amount"], count)
    supply = np.cumsum(came - np.bincount(spent["block"], spent["amount"], count)) / COIN
    return float((supply * view.get_prices(np.arange(count))).std())


def _sum_work(view: BlockWindow, blocks: Rows) -> float:
    """Return the expected number of hashes for some blocks. Raises Missing without proof of work."""
    view.get_power("hash rate")
    return blocks.sum("work")


def _risk(view: BlockWindow, compute: Callable[[float, int], float]) -> float:
    """Return the chance in percent that the largest miner can reverse a block that counts as final."""
    view.get_power("hash rate")
    rates = view.running_power.amounts
    share = max(rates) / sum(rates) if any(rates) else 1.0  # whoever starts mining has all the hash rate
    return 100 * compute(share, view.world.consensus.depth)


def _count_blocks(view: BlockWindow) -> Array:
    """Return the number of blocks per block-producing node."""
    return np.unique(view.blocks["node"], return_counts=True)[1]


def _count_reused(view: BlockWindow) -> int:
    """Return the number of contracts called by more than one account."""
    calls = view.transactions.where(kind=CALL)
    pairs = np.unique(np.stack((calls["target"], calls.peek["sender"])), axis=1)
    return int((np.unique(pairs[0], return_counts=True)[1] > 1).sum())


def _slip(view: BlockWindow) -> float:
    coins, dollars = (int(view.get_trades("Sync")[column][-1]) for column in ("a", "b"))
    return 100 * compute_slippage(coins // 100, coins, dollars)


def _compute_utilisation(view: BlockWindow) -> float:
    """Return the borrowed percentage of the suppliers' money. A tenth of the interest goes to the reserves."""
    markets = view.get_events("Supplied").peek["contract"]  # stablecoins emit Repaid and Liquidated, too
    names = ("Supplied", "Withdrawn", "Borrowed", "Repaid", "Liquidated", "InterestAccrued", "DebtLost", "FlashLoan")
    events = [rows.keep(np.isin(rows.peek["contract"], markets)) for rows in map(view.get_events, names)]
    supplied, withdrawn, borrowed, repaid, liquidated, interest, lost, _ = (event.sum("a") for event in events)
    earned = 0.9 * interest + events[-1].sum("b") - lost
    return 100 * (borrowed + interest - repaid - liquidated - lost) / (supplied - withdrawn + earned)


METRICS: Final[dict[str, Callable[[BlockWindow], float]]] = {
    "transactions": lambda window: len(window.transactions),
    "transactions_per_second": lambda window: len(window.transactions) / window.seconds,
    "transfers": lambda window: len(window.payments),
    "transfer_value": lambda window: window.payments.coins("amount"),
    "transfer_mean": lambda window: window.payments.mean("amount") / COIN,
    "transfer_median": lambda window: window.payments.quantile("amount", 0.5) / COIN,
    "active_addresses": lambda window: _count(
        window.transactions["sender"],
        window.transactions["target"],
        window.payments["target"],
        window.blocks["producer"],
    ),
    "active_senders": lambda window: _count(window.transactions["sender"]),
    "active_recipients": lambda window: _count(window.payments["target"], window.blocks["producer"]),
    "new_addresses": lambda window: len(window.accounts),
    "blocks": lambda window: len(window.blocks),
    "height": lambda window: len(window.run.blocks),
    "block_interval": health.measure_block_interval,
    "block_size": lambda window: window.blocks.mean("size"),
    "recent_senders": lambda window: _count(window.transactions["sender"]),
    "time_since_block": health.measure_silence,
    "missed_blocks": health.measure_missed_blocks,
    "waiting_payments": lambda window: len(window.waiting),
    "waiting_time": health.measure_waiting_time,
    "waiting_intervals": lambda window: get(window, "waiting_time") * SECOND / health.get_interval_us(window),
    "skipped_payments": health.measure_skipped,
    "expired_payments": unserved.count_expired,
    "stranded_payments": unserved.count_stranded,
    "unsent_payments": unserved.count_unsent,
    "unserved_payments": unserved.measure_unserved,
    "finality_overdue": health.measure_finality_overdue,
    "quorum_margin": health.measure_quorum_margin,
    "supply": lambda window: select(window.reader.lots, 0, window.used).coins("left"),
    "circulating_supply": lambda window: window.lots.coins("left"),
    "issuance": lambda window: window.blocks.coins("subsidy"),
    "annual_inflation": lambda window: (
        100 * window.blocks.coins("subsidy") * 365 * 86_400 / window.seconds / get(window, "circulating_supply")
    ),
    "stock_to_flow": lambda window: 100 / get(window, "annual_inflation"),
    "burned": lambda window: window.blocks.coins("burned"),
    "active_supply": lambda window: window.lots.keep(window.lots.peek["moved"] >= window.first).coins("left"),
    "velocity": lambda window: window.payments.coins("amount") / get(window, "circulating_supply"),
    "coin_days_destroyed": lambda window: window.spent.coins("coin_days"),
    "dormancy": lambda window: get(window, "coin_days_destroyed") / window.spent.coins("amount"),
    "coin_days_created": lambda window: get(window, "coin_days_destroyed") + window.lots.coins("coin_days"),
    "liveliness": lambda window: get(window, "coin_days_destroyed") / get(window, "coin_days_created"),
    "mean_coin_age": lambda window: window.lots.coins("coin_days") / get(window, "circulating_supply"),
    "held_under_an_hour": lambda window: _hold(window, 0, 1 / 24),
    "held_an_hour_to_a_day": lambda window: _hold(window, 1 / 24, 1),
    "held_over_a_day": lambda window: _hold(window, 1, np.inf),
    "moved_recently": lambda window: 100 * get(window, "active_supply") / get(window, "circulating_supply"),
    "price": lambda window: float(window.get_prices(np.array([window.head.height]))[0]),
    "market_cap": lambda window: get(window, "circulating_supply") * get(window, "price"),
    "realised_cap": lambda window: _value(window, window.lots, "left"),
    "realised_price": lambda window: get(window, "realised_cap") / get(window, "circulating_supply"),
    "mvrv": lambda window: get(window, "market_cap") / get(window, "realised_cap"),
    "mvrv_z": lambda window: (get(window, "market_cap") - get(window, "realised_cap")) / _compute_cap_deviation(window),
    "nupl": lambda window: 1 - get(window, "realised_cap") / get(window, "market_cap"),
    "sopr": lambda window: _value(window, window.spent, "amount") / _value(window, window.spent, "amount", "created"),
    "supply_in_profit": lambda window: window.lots.keep(
        window.get_prices(window.lots.peek["block"]) <= get(window, "price")
    ).coins("left"),
    "nvt": lambda window: get(window, "circulating_supply") / window.payments.coins("amount"),
    "rvt": lambda window: get(window, "realised_cap") / window.payments.coins("amount") / get(window, "price"),
    "thermocap": lambda window: _value(window, window.blocks, "subsidy") + _value(window, window.blocks, "tips"),
    "issuance_value": lambda window: _value(window, window.blocks, "subsidy"),
    "puell_multiple": lambda window: (
        get(window, "issuance_value") / window.seconds * window.run.seconds / get(window.run, "issuance_value")
    ),
    "fees": lambda window: window.transactions.coins("fee"),
    "fee_mean": lambda window: window.transactions.mean("fee") / COIN,
    "fee_p10": lambda window: window.transactions.quantile("fee", 0.1) / COIN,
    "fee_median": lambda window: window.transactions.quantile("fee", 0.5) / COIN,
    "fee_p90": lambda window: window.transactions.quantile("fee", 0.9) / COIN,
    "tips": lambda window: window.blocks.coins("tips"),
    "tip_mean": lambda window: window.blocks.coins("tips") / len(window.transactions),
    "base_fee": lambda window: window.blocks.mean("base_fee"),
    "next_base_fee": lambda window: (
        window.world.ledger.next_base_fee(window.get_head().hash) / window.world.ledger.parameters.gwei
    ),
    "fee_share_of_revenue": lambda window: (
        100 * window.blocks.sum("tips") / (window.blocks.sum("tips") + window.blocks.sum("subsidy"))
    ),
    "gas_per_transaction": lambda window: window.transactions.mean("gas"),
    "block_fullness": lambda window: 100 * window.blocks.sum("gas") / max(1, window.blocks.sum("gas_limit")),
    "credit_card_fees": lambda window: 0.003 * window.payments.coins("amount"),
    "bank_abroad_fees": lambda window: 0.1148 * window.payments.coins("amount"),
    "difficulty": lambda window: _sum_work(window, window.run.blocks.where(block=window.head.height)) / 2**32,
    "hash_rate": lambda window: _sum_work(window, window.blocks) / window.seconds,
    "stale_rate": health.measure_stale_rate,
    "reorgs": lambda window: len(health.list_reorg_depths(window)),
    "deepest_reorg": lambda window: max(health.list_reorg_depths(window), default=0),
    "finality_lag": health.measure_finality_lag,
    "lost_blocks": health.measure_lost_blocks,
    "slashings": health.count_slashings,
    "late_blocks": health.measure_late_blocks,
    "invalid_blocks": health.count_invalid_blocks,
    "reversed_payments": health.count_reversed,
    "conflicting_nodes": health.count_conflicting_nodes,
    "running_power": health.measure_running_power,
    "synced_power": health.measure_synced_power,
    "undo_nakamoto": thresholds.count_undoers,
    "double_spend_nakamoto": lambda window: _risk(window, compute_nakamoto),
    "double_spend_rosenfeld": lambda window: _risk(window, compute_double_spend),
    "security_budget": lambda window: window.blocks.coins("subsidy") + window.blocks.coins("tips"),
    "security_budget_value": lambda window: get(window, "thermocap"),
    "hash_rate_majority_cost": lambda window: compute_majority_cost(window.get_power("hash rate"))["amount"],
    "stake_majority_cost": thresholds.measure_halting_stake,
    "power_nakamoto": thresholds.count_breakers,
    "control_nakamoto": thresholds.count_controllers,
    "power_hhi": lambda window: _compute_hhi(window.running_power.amounts),
    "power_gini": lambda window: _compute_gini(window.running_power.amounts),
    "power_entropy": lambda window: _compute_entropy(window.running_power.amounts),
    "stake": lambda window: sum(window.get_power("stake").amounts) / COIN,
    "stake_gini": lambda window: _compute_gini(window.get_power("stake").amounts),
    "producers": lambda window: len(_count_blocks(window)),
    "producer_nakamoto": lambda window: _count_majority(_count_blocks(window)) or nan,
    "producer_hhi": lambda window: _compute_hhi(_count_blocks(window)),
    "producer_entropy": lambda window: _compute_entropy(_count_blocks(window)),
    "holders": lambda window: len(window.shares),
    "wealth_nakamoto": lambda window: _count_majority(window.shares),
    "wealth_hhi": lambda window: _compute_hhi(window.shares),
    "wealth_gini": lambda window: _compute_gini(window.shares),
    "wealth_entropy": lambda window: _compute_entropy(window.shares),
    "top_percent_supply": lambda window: (
        float(window.shares[: max(1, len(window.shares) // 100)].sum()) * get(window, "circulating_supply")
    ),
    "network_distribution_factor": lambda window: float(window.shares[window.shares >= 1 / 10**4].sum()),
    "deployments": lambda window: len(window.transactions.where(kind=CREATE, success=1)),
    "developers": lambda window: _count(window.transactions.where(kind=CREATE, success=1)["sender"]),
    "contracts": lambda window: len(window.contracts),
    "contract_transactions": lambda window: len(window.calls),
    "callers": lambda window: _count(window.transactions.where(kind=CALL)["sender"]),
    "called_contracts": lambda window: _count(window.transactions.where(kind=CALL)["target"]),
    "reused_contracts": lambda window: 100 * _count_reused(window) / get(window, "called_contracts"),
    "failed_calls": lambda window: 100 * len(window.calls.where(success=0)) / len(window.calls),
    "contract_gas": lambda window: 100 * window.calls.sum("gas") / window.transactions.sum("gas"),
    "token_transfers": lambda window: len(window.get_events("Transfer")),
    "supply_in_contracts": lambda window: window.lots.keep(np.isin(window.lots.peek["owner"], window.contracts)).coins(
        "left"
    ),
    "swaps": lambda window: len(window.get_trades("Swap")),
    "swap_volume": lambda window: window.get_trades("Swap").coins("a") + window.get_trades("Swap").coins("c"),
    "pool_value": lambda window: 2 * float(window.get_trades("Sync")["b"][-1]) / COIN,
    "slippage": _slip,
    "utilisation": _compute_utilisation,
    "liquidations": lambda window: len(window.get_events("Liquidated")),
}
