"""The learner's wallet, with its real balances, history and approvals. Its sheet has the sentences and warnings of the
Wallet screen's review.
"""
