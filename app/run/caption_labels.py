"""The label of a caption that a replay has copied from a run with another setup, since it may be untrue here.

It is a value of the bookmark (chain/replay.py), so it is saved with it, and releases that don't know it open the run.
"""

from typing import Final

from msgspec.structs import replace

from chain.replay import Bookmark

WRITTEN_FOR: Final = "written_for"


def label_caption(caption: Bookmark, setup: str) -> Bookmark:
    """Return a caption with the name of the setup that it was written for. The label of an earlier replay stays."""
    return replace(caption, values={WRITTEN_FOR: setup} | caption.values)


def read_caption(caption: Bookmark) -> str:
    """Return what people read: the text, after its label if it has one."""
    setup = caption.values.get(WRITTEN_FOR)
    is_labelled = isinstance(setup, str) and setup  # a save may contain anything
    return f"Written for {setup}: {caption.name}" if is_labelled else caption.name


def rewrite_caption(caption: Bookmark, text: str, note: str) -> Bookmark:
    """Return a caption as the user has edited it. A new text is written for this run, so it has no label."""
    if text == caption.name:
        return replace(caption, note=note)
    values = {key: value for key, value in caption.values.items() if key != WRITTEN_FOR}
    return Bookmark(caption.time_us, text, note, values)
