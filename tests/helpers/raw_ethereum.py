"""Signs raw Ethereum transactions and delegations with a known key."""

from chain.contracts.ethereum_transaction import EthereumEnvelope, sign_ethereum
from chain.contracts.evm.message import Authorization
from chain.crypto.secp256k1 import compute_address

KEY = 12345
SIGNER = compute_address(KEY)
OTHER = b"\x22" * 20
PLAIN = EthereumEnvelope(
    2, 1, nonce=0, gas_limit=10**6, max_fee_per_gas=9, max_tip_per_gas=9, to=b"\x11" * 20, value=0, data=b""
)


def sign(**changes):
    return sign_ethereum(PLAIN._replace(**changes), KEY)


def delegate(target):
    return {"type": 4, "authorizations": (Authorization(1, target, nonce=0, y_parity=0, r=1, s=1),)}
