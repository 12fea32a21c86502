"""A payment as a signed paper, for the figure ``wallet``: what it says, what it is signed with, and the verdict."""

from typing import Final, Literal

import msgspec

from app.figures.model import Part

SIGNATURE_BITS: Final = 48
"""As many of a signature's bits are drawn."""
Shape = Literal["private", "public", "copy"]


class Line(Part, frozen=True):
    """Who pays, who is paid, or how much. Picking it writes the next choice."""

    value: str


class Signer(Part, frozen=True):
    """Something to sign with."""

    shape: Shape
    note: str = ""


class Cheque(msgspec.Struct, frozen=True, kw_only=True):
    """The wallet's ``AMOUNT`` drags the last of its lines."""

    lines: tuple[Line, ...]
    bits: str
    """The beginning of the signature, as zeros and ones; empty while there is none."""
    signers: tuple[Signer, ...]
    verdict: Line
    """Who checks the signature, and what they find."""
