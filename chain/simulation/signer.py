"""A simulated account holder, who keeps track of its pending transactions."""

from chain.crypto.signatures import SEED_BYTES, expand_seed, get_public_key
from chain.ledger.actions import Action
from chain.ledger.fees import compute_fee_cap, compute_intrinsic_gas
from chain.ledger.signing import sign_transaction
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.units import Address, TimeUs
from chain.wallet.address import compute_address
from chain.wallet.secret import Secret


class Signer:
    """Signs the transactions of an account with consecutive nonces, based on its node's view."""

    __slots__ = ("_key", "_sent", "address", "public_key")

    def __init__(self, seed: bytes) -> None:
        self._key = expand_seed(seed)
        self.public_key = get_public_key(self._key)
        self.address: Address = compute_address(self.public_key)
        self._sent: list[tuple[int, int, int]] = []  # pending: (nonce, time, cost)

    def __repr__(self) -> str:
        return f"Signer({self.address.hex()})"

    def get_key(self) -> Secret[bytes]:
        """Return the private key, for signing other data than transactions."""
        return Secret(self._key[:SEED_BYTES])

    def update(self, account_nonce: int, now_us: TimeUs, expiry_us: int) -> tuple[int, int, int]:
        """Drop included and expired transactions. Return the next nonce, and the number and cost of those pending."""
        sent = [entry for entry in self._sent if entry[0] >= account_nonce]
        if sent and (sent[0][0] > account_nonce or now_us - sent[0][1] >= expiry_us):
            sent = []  # the first one is lost, so the later ones cannot be included
        self._sent = sent
        next_nonce = sent[-1][0] + 1 if sent else account_nonce
        pending_cost = sum(cost for _, _, cost in sent)
        return next_nonce, len(sent), pending_cost

    def sign(
        self, chain_id: int, nonce: int, action: Action, base_fee: int, tip: int, gas_limit: int | None = None
    ) -> SignedTransaction:
        """Return a signed transaction with the default fee cap."""
        gas_limit = compute_intrinsic_gas(action) if gas_limit is None else gas_limit
        cap = compute_fee_cap(base_fee, tip)
        unsigned = Transaction(
            chain_id=chain_id,
            authority=self.public_key,
            nonce=nonce,
            gas_limit=gas_limit,
            max_fee_per_gas=cap,
            max_tip_per_gas=tip,
            action=action,
        )
        return sign_transaction(unsigned, self._key)

    def note_sent(self, nonce: int, now_us: TimeUs, cost: int) -> None:
        """Add a pending transaction with its maximum cost."""
        self._sent.append((nonce, now_us, cost))

    def find_oldest_pending_us(self) -> int | None:
        """Return when the first pending transaction was sent, as of the last ``update``."""
        return self._sent[0][1] if self._sent else None

    def replace_sent(self, nonce: int) -> None:
        """Let the latest transaction replace an earlier one."""
        _, time_us, cost = self._sent.pop()
        self._sent = [(nonce, time_us, cost) if sent[0] == nonce else sent for sent in self._sent]

    def forget_last(self) -> None:
        """Drop the latest transaction after a permanent refusal."""
        self._sent = self._sent[:-1]

    def forget_all(self) -> None:
        """Drop all pending transactions, because others take their place."""
        self._sent = []

    def restore(self, before: Signer) -> None:
        """Restore the state of an earlier copy."""
        self._sent = before._sent

    def copy(self) -> Signer:
        """Return an independent copy."""
        other = Signer.__new__(Signer)
        other._key = self._key
        other.public_key = self.public_key
        other.address = self.address
        other._sent = self._sent.copy()
        return other
