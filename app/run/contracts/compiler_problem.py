"""What a compiler objects to, in Vyper or in Solidity."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class CompilerProblem:
    """A compiler error."""

    message: str
    line: int | None = None
    """1-based; None if the error concerns the whole source."""
    column: int | None = None
    """0-based."""
    hint: str = ""
    file: str = ""
    """The imported file in which line and column count; empty for the source itself."""
    import_line: int | None = None
    """The line of the source whose import leads to that file."""

    def describe(self) -> str:
        """Return the error with its position and hint."""
        position = "" if self.line is None else f"line {self.line}, column {(self.column or 0) + 1}: "
        file = f"{self.file}, " if self.file else ""
        return f"{file}{position}{self.message}" + (f" ({self.hint})" if self.hint else "")

    def get_cursor(self) -> tuple[int, int] | None:
        """Return row and column in the source itself, both from 0."""
        if self.import_line is not None:
            return self.import_line - 1, 0
        return None if self.line is None else (self.line - 1, self.column or 0)
