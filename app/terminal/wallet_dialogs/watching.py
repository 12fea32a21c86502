"""When the Wallet is only watched: in a replay, on a slide in the past, or with the account of a caption's author."""

from typing import Final

from app.base.commands import NOW_KEY, name_key
from app.terminal.wallet_dialogs.program import WalletProgram

_BRANCH: Final = name_key("run.branch")
IN_REPLAY: Final = f"This is a replay. To pay, press {_BRANCH} to branch here."
ON_SLIDE: Final = f"This is the past. To pay, press {NOW_KEY} for the present, or {_BRANCH} to branch here."
OF_AUTHOR: Final = "This account belongs to the caption's author. You can only view it."
OF_STORY: Final = (
    f"You can only view the story's account. Press {name_key('wallet.faucet')} to get coins in an account of your own."
)


def explain_watching(app: WalletProgram) -> str:
    """Return why no account can pay at the moment on screen, if that belongs to a replay or a story; else empty."""
    session = app.run_shown
    if session.replay is not None:
        return IN_REPLAY
    return ON_SLIDE if not session.is_live and app.is_in_story else ""


def explain_authorship(app: WalletProgram) -> str:
    """Return why the account on screen can only be viewed, if it is that of a caption's author; else empty."""
    if app.authors_account is None:
        return ""
    return OF_AUTHOR if app.is_in_story else OF_STORY


def explain_no_paying(app: WalletProgram) -> str:
    """Return why the account on screen is only watched; empty if it isn't."""
    return explain_watching(app) or explain_authorship(app)
