"""Many pictures of one size on one sheet, each with its name."""

import math
import struct
from base64 import b64encode
from typing import Final

from app.terminal.widgets.screenshot import build_png

MARGIN: Final = 12
LABEL: Final = 24
_SIZE_IN_PNG: Final = slice(16, 24)


def build_contact_sheet(pictures: dict[str, bytes]) -> bytes:
    """Return PNGs as one that is roughly square."""
    width, height = struct.unpack(">II", next(iter(pictures.values()))[_SIZE_IN_PNG])
    pitch_x = width + MARGIN
    pitch_y = height + LABEL + MARGIN
    columns = max(1, round(math.sqrt(len(pictures) * pitch_y / pitch_x)))
    shapes = []
    for index, (name, picture) in enumerate(pictures.items()):
        row, column = divmod(index, columns)
        x = MARGIN + column * pitch_x
        y = MARGIN + LABEL + row * pitch_y
        source = f"data:image/png;base64,{b64encode(picture).decode()}"
        shapes.append(f'<text x="{x}" y="{y - 6}" fill="white">{name}</text>')
        shapes.append(f'<image x="{x}" y="{y}" width="{width}" height="{height}" href="{source}"/>')
    size = f'width="{MARGIN + columns * pitch_x}" height="{MARGIN + math.ceil(len(pictures) / columns) * pitch_y}"'
    root = f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="Fira Code, monospace" font-size="16">'
    return build_png(f'{root}<rect {size} fill="#5b6070"/>{"".join(shapes)}</svg>')
