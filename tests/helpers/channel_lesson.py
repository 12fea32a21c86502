"""The run and the goal of a lesson on a payment channel."""

RUN = """
rules = 6
settings = [
  "network.nodes=4",
  "consensus.mining='manual'",
  "ledger.gas_limit=30_000_000",
  "ledger.initial_base_fee_per_gas=10",
  "traffic.rate_per_s=0",
]
before = [
  "0s channel from Ines to Omar with 9 for 1h",
  "0s channel from Ines to you with 9 for 20s",
  "1s mine-block node=0",
]
begin = "3s"
"""
VERDICT = """
goal = { is = "condition", holds = "read('voucher_channel_2', 'paid') > 0", says = "Done." }
setback = [{ holds = "failure != ''", says = "Refused." }]
"""
