"""Copying to the clipboard."""

from app.terminal.shell.program import Program


def copy_text(app: Program, text: str, what: str) -> None:
    """Copy a text and confirm it."""
    app.copy_to_clipboard(text)
    if "\n" in text:
        app.show_notice(f"Copied {what}")
        return
    shown = text if len(text) <= 24 else f"{text[:12]}…{text[-8:]}"
    app.show_notice(f"Copied {what}: {shown}")
