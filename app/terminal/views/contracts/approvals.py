"""The wallet's list of approvals. Choosing one revokes it, after the usual review."""

from app.base.models import Choice
from app.run.contracts.approvals import build_revocation, list_approvals
from app.run.contracts.calls import try_action
from app.run.contracts.contracts import get_library
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Form
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.manage import need_account
from app.terminal.wallet_dialogs.pay import review_and_send
from app.terminal.wallet_dialogs.program import WalletProgram
from chain.contracts.abi import Abi
from chain.errors import ChainroomError


async def show_approvals(app: WalletProgram) -> None:
    """List who may take tokens from the selected account, and revoke the chosen approval."""
    account = need_account(app)
    payments = app.payments
    session = payments.session
    world = payments.world
    head = world.view(payments.node, session.cursor_us).get_head()
    approvals = list_approvals(world, head, session.cursor_us, account.address)
    if not approvals:
        lead = "This account has no active approvals. An approval lets someone else spend your tokens."
        await app.push_screen_wait(Dialog(Form(title="Approvals", lead=lead, button="Close")))
        return
    holders = get_holders(app, world)
    choices = [
        Choice(
            key=str(index),
            title=holders.describe(approval.spender),
            note=f"{permission.what} ({holders.shorten(approval.contract)})",
        )
        for index, (approval, permission) in enumerate(approvals)
    ]
    lead = "These spenders can take the tokens at any time, without asking you."
    chosen = await app.push_screen_wait(ChoiceDialog("Approvals · enter revokes one", choices, lead=lead))
    if chosen is None:
        return
    if hindrance := payments.find_hindrance(account):
        raise ChainroomError(hindrance)
    call = build_revocation(approvals[int(chosen)][0])
    trial = try_action(
        session.simulation, payments.node, session.cursor_us, account, call, abi=Abi(), library=get_library()
    )
    draft = payments.prepare(account, call, gas_limit=trial.gas_limit)
    await review_and_send(
        app, draft, "The approval stays active until a block includes this call.", "Revoke an approval"
    )
