"""The auto-lock: an unlocked wallet forgets its seed after some time without input."""

from collections.abc import Callable
from typing import Final, Self

from app.base.storage.accounts import WalletAccount
from app.base.storage.errors import DamagedFile, WalletLocked
from chain.errors import InvalidInput
from chain.wallet.address import encode_address
from chain.wallet.derivation import DerivedKey, derive_key
from chain.wallet.secret import Secret

AUTO_LOCK_S: Final = 15 * 60.0


class Unlocked:
    """An unlocked wallet. It derives keys until it is locked, its context ends, or it times out."""

    def __init__(self, seed: Secret[bytes], clock: Callable[[], float], auto_lock_s: float) -> None:
        self._seed: Secret[bytes] | None = seed
        self._clock = clock
        self._auto_lock_s = auto_lock_s
        self.deadline_s = clock() + auto_lock_s
        """When it locks itself, according to ``clock``."""

    @property
    def is_locked(self) -> bool:
        """Whether the wallet is locked. Forgets the seed after the timeout."""
        if self._clock() >= self.deadline_s:
            self.lock()
        return self._seed is None

    def lock(self) -> None:
        """Forget the seed."""
        self._seed = None

    def touch(self) -> None:
        """Reset the auto-lock timer after user activity. Raises WalletLocked."""
        self._get_seed()
        self.deadline_s = self._clock() + self._auto_lock_s

    def set_auto_lock(self, auto_lock_s: float) -> None:
        """Change the auto-lock timeout and restart the timer."""
        if not self.is_locked:
            self._auto_lock_s = auto_lock_s
            self.deadline_s = self._clock() + auto_lock_s

    def get_key(self, account: WalletAccount) -> DerivedKey:
        """Return the key of an account.

        Raises WalletLocked, InvalidInput for an account without a key, DamagedFile if key and address do not match.
        """
        if account.path is None:
            kind = "only watched" if account.is_watch_only else "shared: it has keys of several accounts"
            noun = "watch-only" if account.is_watch_only else "a shared account"
            sentence = f"“{account.label}” is {noun}, so it has no private key. Choose another account."
            allowed = f"an account with a key; this one is {kind}"
            raise InvalidInput("account", account.label, allowed, sentence=sentence)
        key = self.derive(account.path)
        if (key.public_key or None) != account.public_key or key.address != account.address:
            raise DamagedFile(
                f"The wallet file has been tampered with. It shows {account.address_text} for account "
                f"{account.number}, but the recovery phrase produces {encode_address(key.address)}."
            )
        return key

    def derive(self, path: str) -> DerivedKey:
        """Derive the key at a path. Raises WalletLocked, InvalidInput."""
        return derive_key(self._get_seed(), path)

    def _get_seed(self) -> Secret[bytes]:
        if self.is_locked or self._seed is None:
            raise WalletLocked("The wallet is locked. Unlock it with its password.")
        return self._seed

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.lock()
