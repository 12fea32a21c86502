"""Why a command can't be done now. The menu shows the reason, the key says it, and the key line leaves the key out.

The key line asks with every frame, so these functions only look things up. They import on first use, because the first
paint needs no engine.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Final, NamedTuple, cast

from textual.screen import Screen

from app.base.entities import Entity
from app.terminal.shell.experiments import is_experimenting
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.watching import explain_authorship, explain_no_paying, explain_watching

if TYPE_CHECKING:
    from app.run.payments.payment import Payment
    from app.terminal.views.lab.lab import LabView
    from app.terminal.views.network.permissions import AccessPage
    from app.terminal.views.wallet.wallet import WalletView


class Situation(NamedTuple):
    """Where a command would be run."""

    app: WalletProgram
    screen: Screen[Any]
    item: Entity | None
    """What it would act on, if it needs a certain kind of item."""


def _get_payment(now: Situation) -> Payment | None:
    wallet = cast("WalletView", now.app.get_view("wallet"))
    return wallet.get_payment() if wallet.is_ready else None


def _explain_replacing(now: Situation) -> str:
    from app.terminal.wallet_dialogs.pay import explain_no_replacement

    return explain_no_paying(now.app) or explain_no_replacement(_get_payment(now))


def _explain_paying(now: Situation) -> str:
    return explain_watching(now.app)


def _explain_paying_several(now: Situation) -> str:
    return explain_no_paying(now.app)


def _explain_receiving(now: Situation) -> str:
    return explain_authorship(now.app)


def _explain_adding(now: Situation) -> str:
    return explain_authorship(now.app) if now.app.account is None else ""


def _explain_labelling(now: Situation) -> str:
    return "Select a payment in the history first." if _get_payment(now) is None else ""


def _explain_following(now: Situation) -> str:
    from app.terminal.timeline.follow import FollowPage

    return "You are already following this payment." if isinstance(now.screen, FollowPage) else ""


def _explain_undoing(now: Situation) -> str:
    from app.terminal.shell.forms import Refused
    from app.terminal.timeline.undo import plan_undoing

    try:
        plan_undoing(now.app, now.item)
    except Refused as reason:
        return str(reason)
    return ""


def _explain_debugging(now: Situation) -> str:
    from app.run.contracts.debugger import find_debugged

    item = now.item
    if item is None or item.kind != "transaction":
        return ""
    if find_debugged(now.app.world, item.key, now.app.run_shown.cursor_us):
        return ""
    return "Only a confirmed transaction that created or called a contract can be debugged."


def _explain_stopping(now: Situation) -> str:
    is_running = is_experimenting(now.app) or cast("LabView", now.app.get_view("lab")).is_comparing
    return "" if is_running else "No experiment is running."


def _explain_permitting(now: Situation) -> str:
    return "This network is public, so no permissions are needed." if now.app.world.access.is_public else ""


def _explain_exporting(now: Situation) -> str:
    return "" if cast("AccessPage", now.screen).has_anchors else "No block has been anchored yet."


def _explain_mining(now: Situation) -> str:
    from app.terminal.wallet_dialogs.mining import explain_no_start

    return explain_no_start(now.app)


def _explain_end_of_mining(now: Situation) -> str:
    from app.terminal.wallet_dialogs.mining import explain_no_stop

    return explain_no_stop(now.app)


OBSTACLES: Final[dict[str, Callable[[Situation], str]]] = {
    "do.send": _explain_paying,
    "wallet.faucet": _explain_paying,
    "wallet.many": _explain_paying_several,
    "wallet.qr": _explain_receiving,
    "wallet.add": _explain_adding,
    "wallet.speed-up": _explain_replacing,
    "wallet.cancel": _explain_replacing,
    "wallet.label": _explain_labelling,
    "mining.start": _explain_mining,
    "mining.stop": _explain_end_of_mining,
    "thing.follow": _explain_following,
    "thing.undo": _explain_undoing,
    "page.debug": _explain_debugging,
    "lab.stop": _explain_stopping,
    **dict.fromkeys(("access.grant", "access.revoke", "access.share", "access.own"), _explain_permitting),
    "access.export": _explain_exporting,
}
"""By the id of the command. Each returns a sentence, or nothing if the command works."""
