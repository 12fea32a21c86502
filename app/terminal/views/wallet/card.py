"""The text at the top of the wallet view: the card of an account, or the invitation to make one."""

from typing import Final

from app.base.background import IS_POSSIBLE
from app.base.commands import name_key
from app.base.formatting import format_amount
from app.base.storage.accounts import WalletAccount
from app.base.storage.persistence import PERSISTENCE
from app.base.text import wrap
from app.figures.wallet import Asset
from app.terminal.views.wallet.figure import CRAMPED_CELLS, FRAME_CELLS
from app.terminal.wallet_dialogs.holders import write_account
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.widgets import Line, Lines, Span
from app.terminal.widgets.buttons import measure_offer
from app.terminal.widgets.canvas import Canvas, ItemValue
from app.terminal.widgets.keys import Offer
from app.terminal.widgets.pens import PEN
from app.views.wallet.balances import AccountView
from app.views.wallet.payment_history import describe_keys
from app.views.wallet.wallet import Wallets

NOT_SAVED: Final = "Not saved: changes will be lost when this tab closes."
ADDRESS_TONE: Final = "accent"
KEEP: Final = Offer("w Keep it")
NO_ACCOUNT: Final[list[Line]] = [[("There is no account to show yet.", "strong")]]
"""What an audience reads in place of the invitation."""


class AccountCard(Lines):
    """The lines of an account. Wherever it is pressed, beside its buttons, the address is selected."""

    ALLOW_SELECT = False

    def _find_address(self) -> str:
        spans = (part for line in self.lines[:1] for part in line if not isinstance(part, Offer))
        return next((text for text, tone in spans if tone == ADDRESS_TONE), "")

    def get_entity(self, x: int, y: int) -> Offer | str | None:
        return super().get_entity(x, y) or self._find_address() or None

    def point_at(self, entity: object) -> None:
        super().point_at(entity)
        self.refresh()

    def find_value(self) -> ItemValue:
        return ItemValue(self._find_address(), "the address")

    def draw(self, canvas: Canvas) -> None:
        super().draw(canvas)
        start = canvas.pens[0].find(PEN[ADDRESS_TONE])
        if self.pointed is not None and start >= 0:
            canvas.paint(start, 0, len(self._find_address()), "cursor")


def build_card(
    app: WalletProgram,
    account: WalletAccount,
    view: AccountView,
    tokens: tuple[Asset, ...],
    *,
    width: int,
    is_live: bool,
    is_own: bool,
    is_sending: bool,
    is_selected: bool,
) -> list[Line]:
    """Return the lines below the balances. ``tokens`` are those that have no room there.

    ``y`` copies the selection, so it is offered only if the account ``is_selected``.
    """
    address = write_account(account, app.ledger)
    ways = ("y Copy", "Q QR") if is_selected else ("Q Copy or QR",)
    copying = _offer(*ways) if width >= 80 and account == app.account and not app.is_for_audience else []
    can_pay = is_live and is_own and not account.is_watch_only
    paying = _offer("s Send", "f Get coins") if can_pay and not is_sending else []
    listed = " · ".join(f"{token.whole}{token.fraction} {token.label}" for token in tokens)
    more: list[Line] = [[("tokens    ", "muted"), (listed, "strong")]] if tokens else []
    if app.wallets.is_one_of_several and is_own:
        more.append([("wallet    ", "muted"), (f"“{app.wallets.name}”", "strong")])
    if account.policy is not None:
        more.append([("keys      ", "muted"), (describe_keys(account), "text")])
    if app.wallets.throwaway is not None and is_own:
        when = "you quit" if IS_POSSIBLE else "you reload or quit"
        warning: Span = (f"This account will be lost when {when}. ", "pending")
        has_room = len(warning[0]) + measure_offer(KEEP) <= width - FRAME_CELLS
        more += [[warning, KEEP]] if has_room else [[warning], [KEEP]]
    elif PERSISTENCE.problem:
        more.append([(NOT_SAVED, "bad")])
    return [
        [("address " if width < CRAMPED_CELLS else "address   ", "muted"), (address, ADDRESS_TONE), *copying],
        [
            ("spendable " if is_live else "spendable at that time ", "muted"),
            (format_amount(view.balance.spendable, app.ledger, 4), "strong"),
            *paying,
        ],
        *more,
    ]


def build_invitation(wallets: Wallets) -> list[Line]:
    """Return what the view says while there is no account."""
    problem = wallets.problem
    first = "No wallet is open. Switch to one in the menu (e)." if wallets.others else "You don't have a wallet yet."
    rest = [
        "",
        "Start paying right away with a throwaway account,",  # short enough to fit next to a lesson
        "which you can keep later. Or spend two minutes",
        "creating a wallet, which holds the key to your coins.",
    ]
    if problem:
        reasons = wrap(f"{problem.describe()}.", 66)
        first = f"The {wallets.noun} cannot be read." if wallets.others else "This wallet file cannot be read."
        rest = [*reasons[:3], f"Press {name_key('wallet.restore')} to restore it from the recovery phrase."]
    lines: list[Line] = [[(text, "text")] for text in rest]
    if PERSISTENCE.problem:
        lines.append([(NOT_SAVED, "bad")])
    return [[(first, "bad" if problem else "strong")], *lines]


def _offer(*texts: str) -> Line:
    """Return buttons for texts that begin with a key."""
    return [("  ", "muted"), *map(Offer, texts)]
