"""Goes to a slide without the clicker."""

from app.terminal.timeline.locations import show_location
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.locations import read_location
from app.timeline.slides import go_to_slide
from chain.replay import Bookmark


async def show_slide(app: WalletProgram, slide: Bookmark) -> None:
    """Stop at a caption, on its screen."""
    go_to_slide(app.run_shown, slide)
    await show_location(app, read_location(slide))
    app.show()
