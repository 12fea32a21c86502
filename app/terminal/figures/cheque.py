"""A cheque in a terminal: the paper with its signature, the scale, what there is to sign with, and the verdict."""

from typing import Final

from app.base.text import cut
from app.figures.cheque import SIGNATURE_BITS, Cheque, Line, Signer
from app.terminal.figures.sheet import MARKS, STATE_PENS, Sheet
from app.terminal.figures.wallet_bars import PADDING, draw_scale

PAPER_ROWS: Final = 5
SEAL_ROWS: Final = PAPER_ROWS - 2
SEAL_BITS: Final = SIGNATURE_BITS // SEAL_ROWS
"""In each row."""
LABEL_CELLS: Final = 8
SIGNER_ROWS: Final = 4
SHAPES: Final = {"private": "O━┳┳", "public": "(o)", "copy": "█·█·"}
TIGHT_ROWS: Final = PAPER_ROWS + 1 + SIGNER_ROWS + 1


def paint_cheque(sheet: Sheet, cheque: Cheque, x: int, width: int) -> None:
    """Draw the parts one below the other, with space between them if there is room."""
    gap = int(sheet.height >= TIGHT_ROWS + 2)
    _draw_paper(sheet, cheque, x, width)
    draw_scale(sheet, (x + PADDING, PAPER_ROWS, width - 2 * PADDING))
    y = PAPER_ROWS + 1 + gap
    each = width // len(cheque.signers)
    for index, signer in enumerate(cheque.signers):
        _draw_signer(sheet, signer, (x + index * each, y, each))
    _draw_verdict(sheet, cheque.verdict, x + PADDING, y + SIGNER_ROWS + gap)


def _draw_paper(sheet: Sheet, cheque: Cheque, x: int, width: int) -> None:
    sheet.frame((x, 0, width, PAPER_ROWS), "plain", title="Payment")
    for y, line in enumerate(cheque.lines, 1):
        left = sheet.put(x + PADDING, y, line.label.ljust(LABEL_CELLS), "muted")
        if sheet.figure.find_control(line.id):
            sheet.put(sheet.chip(left, y, line.value, "yours", line.id), y, " change", "muted", line.id)
        else:
            sheet.put(left + 1, y, line.value, "strong")
    left = x + width - PADDING - 2 * SEAL_BITS
    sheet.put(left - 1, 0, " Signature " if cheque.bits else " Not signed yet ", "strong")
    for row in range(SEAL_ROWS):
        bits = cheque.bits[row * SEAL_BITS : (row + 1) * SEAL_BITS] or "0" * SEAL_BITS
        cells = "".join("██" if bit == "1" else " ·" for bit in bits)
        sheet.put(left, 1 + row, cells, "accent" if cheque.bits else "muted")


def _draw_signer(sheet: Sheet, signer: Signer, location: tuple[int, int, int]) -> None:
    x, y, width = location
    is_chosen = signer.state == "yours"
    title = SHAPES[signer.shape] + (" ●" if is_chosen else "")
    sheet.frame((x, y, width, SIGNER_ROWS), signer.state, title=title, part_id=signer.id)
    sheet.put(x + 1, y + 1, cut(signer.label, width - 2).center(width - 2), "strong", signer.id)
    sheet.put(x + 1, y + 2, cut(signer.note, width - 2).center(width - 2), "muted", signer.id)


def _draw_verdict(sheet: Sheet, verdict: Line, x: int, y: int) -> None:
    left = sheet.put(x, y, f"{verdict.label}  ", "text")
    sheet.put(left, y, f"{MARKS[verdict.state]} {verdict.value}", STATE_PENS[verdict.state])
