"""Labels as another wallet exports them. Source: three records of BIP-329, "Test Vectors"."""

import json

TRANSACTION_ID = "f91d0a8a78462bc59398f2c5d7a84fcff491c26ba54c4833478b202796c8aafd"
RECORDS = (
    {"type": "tx", "ref": TRANSACTION_ID, "label": "Transaction", "origin": "wpkh([d34db33f/84'/0'/0'])"},
    {"type": "addr", "ref": "bc1q34aq5drpuwy3wgl9lhup9892qp6svr8ldzyy7c", "label": "Address"},
    {"type": "output", "ref": f"{TRANSACTION_ID}:1", "label": "Output", "spendable": False},
)
PUBLISHED_LABELS = "".join(json.dumps(record) + "\n" for record in RECORDS)
