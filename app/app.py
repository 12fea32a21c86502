"""The application, under the name that docs/library.md promises."""

from app.terminal.application import ChainroomApp

__all__ = ["ChainroomApp"]
