"""A run that a web page shows and acts on, without the terminal program."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from typing import Any

from app.run.session import Session
from chain.simulation.world import World

Values = Mapping[str, str]


class PageRun(ABC):
    """The page calls ``act`` for what the visitor does, and draws what ``describe`` returns."""

    def __init__(self, session: Session) -> None:
        self.session = session

    @property
    def world(self) -> World:
        """The tables of the run."""
        return self.session.simulation.world

    @property
    def has_map(self) -> bool:
        """Whether the page needs the network's geography at some point."""
        return True

    def tick(self, elapsed_s: float) -> None:
        """Let real time pass. Raises ChainroomError."""
        self.session.tick(elapsed_s)

    def act(self, action: str, values: Values) -> None:
        """Call the method ``on_ACTION``. Raises ChainroomError."""
        getattr(self, f"on_{action}")(values)

    def on_clock(self, values: Values) -> None:
        """Start or stop the clock."""
        self.session.is_playing = not self.session.is_playing

    @abstractmethod
    def describe(self) -> dict[str, Any]:
        """Return what the page shows."""

    @abstractmethod
    def save(self) -> None:
        """Keep what the visitor has done. Raises StorageError."""
