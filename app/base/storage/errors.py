"""Storage errors. Each message names the file and the problem. No data is lost when one is raised."""

from pathlib import Path

from chain.errors import ChainroomError

_VERBS = ("already ", "cannot ", "contains ", "doesn't ", "has ", "holds ", "is ", "looks ", "was ")


class StorageError(ChainroomError):
    """A file cannot be read or written. ``where`` names the file, unless the reason does.

    A reason that begins with a verb, such as ``is empty``, has the file as its subject.
    """

    def __init__(self, reason: str, where: Path | str = "") -> None:
        self.reason = reason
        self.where = str(where)
        self.is_about_file = reason.startswith(_VERBS)
        super().__init__(self._name_file(self.where))

    def _name_file(self, name: str) -> str:
        if not name:
            return self.reason
        return f"{name} {self.reason}" if self.is_about_file else f"{name}: {self.reason}"

    def describe(self) -> str:
        """Return the message with the file's name, without its folder."""
        return self._name_file(Path(self.where).name)


class StorageBusy(StorageError):
    """Another process holds the file's lock."""


class DamagedFile(StorageError):
    """A file is truncated, too large, not JSON, of an unexpected kind, or fails its checksum."""


class NewerFile(StorageError):
    """A file was written by a newer version of chainroom. It is neither read nor overwritten."""


class MissingFile(StorageError):
    """A file does not exist."""


class UnknownName(MissingFile):
    """No scenario, save, lesson or the like has a name. ``fact`` is the message without its advice."""

    def __init__(self, name: str, fact: str, advice: str) -> None:
        self.name = name
        self.fact = fact
        super().__init__(f"{fact}. {advice}")


class ChangedFile(StorageError):
    """A file is no longer what the user has selected."""


class ExistingFile(StorageError):
    """A file or entry already exists and was not overwritten."""


class ExistingSave(ExistingFile):
    """A save already has the name."""

    def __init__(self, path: Path) -> None:
        super().__init__(f"A save called '{path.stem}' already exists", path)

    def _name_file(self, name: str) -> str:
        return self.reason


class WrongPassword(StorageError):
    """The wallet's password is wrong. The message never contains it."""


class WeakPassword(StorageError):
    """A password is too easy to guess. The message gives the reason, but never the password."""


class WalletLocked(StorageError):
    """The wallet is locked, manually or by its timeout."""
