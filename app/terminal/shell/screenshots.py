"""Pictures of the screen, saved by the user."""

from app.base.storage.atomic import write_new
from app.base.storage.import_export import get_exports, write_text
from app.terminal.shell.program import Program
from app.terminal.widgets.screenshot import build_png, can_draw


def save_screenshot(app: Program) -> None:
    """Save the screen to a new file, as SVG for print and as PNG for chats and slides."""
    folder = get_exports()
    number = len(list(folder.glob("*.svg"))) + 1
    path = folder / f"chainroom-{number}.svg"
    picture = app.export_screenshot()
    write_text(str(path), picture)
    formats = ".svg"
    if can_draw():
        write_new(path.with_suffix(".png"), build_png(picture))
        formats = ".png and .svg"
    app.show_notice(f"Saved as {path.stem}{formats} in {path.parent}.")
