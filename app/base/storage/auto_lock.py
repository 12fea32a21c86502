"""The auto-lock: an unlocked wallet forgets its seed after some time without input."""

import time
from collections.abc import Callable
from typing import Final, Self

from app.base.storage.accounts import WalletAccount
from app.base.storage.errors import DamagedFile, WalletLocked
from chain.errors import InvalidInput
from chain.wallet.address import encode_address
from chain.wallet.derivation import DerivedKey, derive_key
from chain.wallet.secret import Secret

AUTO_LOCK_S: Final = 15 * 60.0


class IdleTimer:
    """Runs out after some time without input, and then stays so.

    It reads two clocks, since a monotonic one stands still while the computer sleeps, and the date can be set back.
    """

    def __init__(self, clock: Callable[[], float], limit_s: float) -> None:
        self.limit_s = limit_s
        self._clock = clock
        self._start_s = clock()
        self._start_unix_s = time.time()
        self._is_up = False

    @property
    def is_up(self) -> bool:
        """Whether the time has run out."""
        idle_s = max(self._clock() - self._start_s, time.time() - self._start_unix_s)
        self._is_up |= idle_s >= self.limit_s
        return self._is_up

    def restart(self) -> None:
        """Count from now, unless it is too late."""
        if not self.is_up:
            self._start_s = self._clock()
            self._start_unix_s = time.time()


class Unlocked:
    """An unlocked wallet. It derives keys until it is locked, its context ends, or it times out."""

    def __init__(self, seed: Secret[bytes], clock: Callable[[], float], auto_lock_s: float) -> None:
        self._seed: Secret[bytes] | None = seed
        self._timer = IdleTimer(clock, auto_lock_s)

    @property
    def is_locked(self) -> bool:
        """Whether the wallet is locked. Forgets the seed after the timeout."""
        if self._timer.is_up:
            self.lock()
        return self._seed is None

    def lock(self) -> None:
        """Forget the seed."""
        self._seed = None

    def touch(self) -> None:
        """Reset the auto-lock timer after user activity. Raises WalletLocked."""
        self._get_seed()
        self._timer.restart()

    def set_auto_lock(self, auto_lock_s: float) -> None:
        """Change the auto-lock timeout and restart the timer."""
        self._timer.restart()
        self._timer.limit_s = auto_lock_s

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
