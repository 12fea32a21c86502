"""The frames of a replay as an animated GIF, which slide programs play."""

from collections.abc import Sequence
from io import BytesIO
from typing import Final

from PIL import Image

from app.terminal.recording import Frame
from app.terminal.widgets.screenshot import build_png
from chain.snapshot import Report

COLOURS: Final = 255
"""The palette's last entry is transparent, and stands for all that a frame shares with the one before."""
SAMPLE_PIXELS: Final = 2_000_000
LAST_S: Final = 3.0
"""The least time for which the end is shown, before the animation begins again."""


def build_gif(frames: Sequence[Frame], report: Report) -> bytes:
    """Return a GIF that repeats."""
    pictures = []
    for number, frame in enumerate(frames):
        report(number / len(frames))
        pictures.append(build_png(frame.svg))
    palette = _choose_palette(pictures)
    first, *others = (_open(picture).quantize(palette=palette, dither=Image.Dither.NONE) for picture in pictures)
    times_ms = [round(frame.lasts_s * 1000) for frame in frames]
    times_ms[-1] = max(times_ms[-1], round(LAST_S * 1000))
    file = BytesIO()
    first.save(file, "GIF", save_all=True, append_images=others, duration=times_ms, loop=0)
    return file.getvalue()


def _open(picture: bytes) -> Image.Image:
    return Image.open(BytesIO(picture)).convert("RGB")


def _choose_palette(pictures: Sequence[bytes]) -> Image.Image:
    """Return one palette for all frames. With one for each, every pixel would change, and flicker."""
    width, height = _open(pictures[0]).size
    rows = max(1, min(height, SAMPLE_PIXELS // (width * len(pictures))))
    sample = Image.new("RGB", (width, rows * len(pictures)))
    for number, picture in enumerate(pictures):
        sample.paste(_open(picture).resize((width, rows), Image.Resampling.NEAREST), (0, number * rows))
    return sample.quantize(COLOURS, Image.Quantize.MAXCOVERAGE)
