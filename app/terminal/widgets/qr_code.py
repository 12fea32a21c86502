"""A QR code in half blocks, two modules per cell.

It is dark on light in every theme, as scanners expect. Without colours it may be inverted, which current scanners read.
"""

from typing import Any

from app.terminal.widgets.canvas import Canvas, CanvasWidget

_HALVES = {(0, 0): " ", (1, 0): "▀", (0, 1): "▄", (1, 1): "█"}


def get_qr_rows(text: str, *, border: int = 4) -> list[str]:
    """Return the code as rows of half blocks."""
    import segno  # now, since it imports much of the standard library

    error_level = "m" if len(text) < 60 else "l"
    code = segno.make(text, error=error_level, micro=False)
    matrix = [list(row) for row in code.matrix_iter(border=border)]
    if len(matrix) % 2:
        matrix.append([0] * len(matrix[0]))
    rows = []
    for upper, lower in zip(matrix[::2], matrix[1::2], strict=True):
        halves = [_HALVES[bool(top), bool(bottom)] for top, bottom in zip(upper, lower, strict=True)]
        rows.append("".join(halves))
    return rows


class QrCode(CanvasWidget):
    """Shows a text as a QR code."""

    DEFAULT_CSS = "QrCode { width: auto; height: auto; }"

    def __init__(self, text: str) -> None:
        super().__init__()
        self._rows = get_qr_rows(text)

    def show(self, text: str, room: int) -> None:
        """Update the text. Where there is no room for the usual margin, cameras need only a part of it."""
        codes = (get_qr_rows(text, border=border) for border in (4, 3, 2, 1))
        self._rows = next((rows for rows in codes if len(rows) <= room), ["Enlarge the window to see the code."])
        self.refresh(layout=True)

    def get_content_width(self, *_: Any) -> int:
        """Return the code's width."""
        return len(self._rows[0])

    def get_content_height(self, *_: Any) -> int:
        """Return the code's height."""
        return len(self._rows)

    def draw(self, canvas: Canvas) -> None:
        """Draw the code, or the size it needs."""
        width, height = len(self._rows[0]), len(self._rows)
        if canvas.width < width or canvas.height < height:
            canvas.put(0, 0, f"needs {width} × {height} cells", "muted")
            return
        for y, row in enumerate(self._rows):
            canvas.put((canvas.width - width) // 2, y, row, "qr")
