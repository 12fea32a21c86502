"""Navigation between important moments of a run, and sharing of moments."""

from bisect import bisect_left
from collections.abc import Iterable
from functools import partial

from app.base.background import IS_POSSIBLE
from app.base.commands import name_key
from app.base.formatting import format_clock, plural
from app.base.models import Choice
from app.base.storage.paths import get_site
from app.run.attacks import describe_attack
from app.run.attacks.base import AttackStatus
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.caption_labels import read_caption
from app.run.session import Session
from app.run.sharing import write_line
from app.terminal.shell.clipboard_access import Copy
from app.terminal.shell.copy_notices import PROBABLY_COPIED, show_text
from app.terminal.shell.dialogs import WRITE_KEY, ChoiceDialog, TextDialog
from app.terminal.shell.forms import Dialog, Form, FormButton
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.views.explorer.chain import ChainView
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.wallet.wallet import WalletView
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.buttons import ENTER
from app.terminal.widgets.qr_code import QrCode, get_qr_rows
from app.terminal.widgets.transport_bar import SIGNS
from app.timeline.captions import build_view
from app.timeline.director import list_own_commands
from app.timeline.locations import read_location
from app.timeline.slides import go_to_slide, has_written_captions, list_slides
from app.timeline.timeline import TimelineEntry, get_timeline
from app.views.wallet.balances import compute_account
from app.views.wallet.payment_history import name_payment
from chain.simulation.reorgs import ForkFinder, ObservedReorg, ReorgFinder, find_reorgs
from chain.simulation.world import World
from chain.units import NEVER, TimeUs

KINDS = {"change": "change", "attack": "fault"}
"""Names for kinds of timeline marks."""


LONGEST_CODE = 800
"""Maximum length that cameras can still read as a QR code on a screen."""
DIALOG_ROWS = 8
CAPTION_NOTE_ROWS = 2
WITHOUT_CAPTIONS = "It doesn't contain the captions. To share them, choose “Export the run” in the menu."


def ask_moment(app: WalletProgram) -> None:
    """List the moments, and go to the selected one."""
    moments = find_moments(app)
    choices = [
        Choice(str(n), f"{format_clock(moment.time_us)}  {SIGNS.get(moment.kind, ' ')} {moment.kind}", moment.text)
        for n, moment in enumerate(moments)
    ]
    if not choices:
        app.show_notice(
            f"Nothing is marked on the timeline yet. Press {describe_way(app, 'run.bookmark')} to add a bookmark."
        )
        return
    hint = "type to search, for example: fork, payment, bookmark"
    dialog = ChoiceDialog("Go to", choices, hint=hint)
    app.push_screen(dialog, lambda key: _go(app, moments[int(key)]) if key else None)


def go_on(app: WalletProgram, step: int) -> None:
    """Go to the next moment, or with -1 to the previous one."""
    session = app.run_shown
    chosen = find_next_moment(app, step)
    if chosen is None:
        app.show_notice(f"There are no marks {'after' if step > 0 else 'before'} this moment.")
        return
    _go(app, chosen)
    if chosen.text != build_view(session, is_presenting=app.is_presenting, is_taught=False).text:
        app.show_notice(f"{SIGNS.get(chosen.kind, '')} {chosen.kind}: {chosen.text}".strip())


def name_open_page(app: WalletProgram) -> str:
    """Return the open transaction's hash, or else the name of the view, as links have it (app/run/sharing.py)."""
    if app.is_in_lesson:  # a lesson opens on its own screen unless a view is named
        return ""
    pages = [screen.get_subject() for screen in app.screen_stack if isinstance(screen, EntityPage)]
    subject = pages[-1] if pages else None
    return subject.key.hex() if subject and subject.kind == "transaction" else app.get_view_name()


def share(app: WalletProgram) -> None:
    """Copy the current moment as a link or line, and show it."""
    dialog = build_share_dialog(app)
    if app.screen.is_modal:  # the page in a browser has a button for it, and what is typed in a dialog stays
        app.show_notice(_describe_copy(app))
    else:
        app.push_screen(dialog)


def build_share_dialog(app: WalletProgram) -> Dialog:
    """Copy the current moment, and return a dialog that shows it: as a QR code if that fits."""
    line = _write_link(app)
    app.clipboards.copy(line, partial(_report_copy, app))
    title = "This story" if _is_story(app.run_shown) else "This moment"
    lead = _describe_copy(app)
    rows = get_qr_rows(line) if len(line) < LONGEST_CODE else []
    width = len(rows[0]) + 6 if rows else 0
    spare_rows = DIALOG_ROWS + (CAPTION_NOTE_ROWS if has_written_captions(app.run_shown) else 0)
    if 0 < len(rows) < app.size.height - spare_rows and width <= app.size.width:
        as_text = FormButton("As text", lambda _: show_text(app, line), "t")
        return Dialog(Form(title, lead, [QrCode(line)], "OK", others=[as_text], width=width))
    if IS_POSSIBLE:
        lead += " If your terminal doesn't let programs copy, select it here, "
        lead += f"or press {WRITE_KEY} to write it to a file."
    done = FormButton("Done", lambda _: True, ENTER, classes="entry")
    dialog = TextDialog(title, lead, line, file_name="moment.txt", others=[done])
    dialog.area.remove_class("entry")  # enter is for Done
    return dialog


def _report_copy(app: WalletProgram, copy: Copy) -> None:
    """The dialog opens before this is known, so it claims nothing."""
    if copy.is_certain or copy.advice:
        app.show_notice(copy.advice or "Copied.", is_answer=True)


def _is_story(session: Session) -> bool:
    """Return whether the user has watched all of what somebody did, so that others should see it played, too."""
    return session.is_over and bool(list_own_commands(session))


def _write_link(app: WalletProgram) -> str:
    """Return the line of the moment on screen, within a link if there is a site."""
    session = app.run_shown
    site = get_site()
    line = write_line(session.simulation, session.cursor_us, is_story=_is_story(session))
    if not site:
        return line
    if _is_story(session):
        return f"{site}#{line}"
    view = name_open_page(app)
    if view == "wallet":  # others don't have this one, but can see the selected payment
        payment = app.screen_stack[0].query_one(WalletView).get_payment()
        view = payment.id.hex() if payment else "network"
    return f"{site}#{line}&view={view}"


def _describe_copy(app: WalletProgram) -> str:
    session = app.run_shown
    if get_site():
        effect = "plays this story" if _is_story(session) else "opens this moment"
        text = f"{PROBABLY_COPIED} the link. Paste it into a message. It {effect} in any browser."
    else:
        effect = "plays this story" if _is_story(session) else "recreates the run up to this moment"
        advice = f"To open it in chainroom, press {name_key('run.open')} and paste it."
        text = f"{PROBABLY_COPIED} the line. It {effect}. {advice}"
    return f"{text} {WITHOUT_CAPTIONS}" if has_written_captions(session) else text


def _go(app: WalletProgram, moment: TimelineEntry) -> None:
    """Show a moment, and stop the clock there: most are over in less than a second."""
    session = app.run_shown
    session.is_playing = False
    session.seek(moment.time_us)
    slides = (slide for slide in list_slides(session) if slide.time_us == moment.time_us)
    slide = next((slide for slide in slides if read_caption(slide) == moment.text), None)
    if slide is not None and read_location(slide).screen:
        go_to_slide(session, slide)
        app.follow_captions(is_asked=True)
        app.show()
        return
    app.show()
    if moment.height is not None and app.get_view_name() == "chain":
        blocks = get_index(app.world).get_branch(get_canonical(app.world, moment.time_us))
        block = blocks[min(moment.height, len(blocks) - 1)]
        if moment.kind in ("fork", "reorg"):
            forks = ForkFinder().list_new(app.world)
            block = next((fork.rival for fork in reversed(forks) if fork.time_us <= moment.time_us), block)
        app.screen_stack[0].query_one(ChainView).choose(block)


def find_moments(app: WalletProgram) -> list[TimelineEntry]:
    """Return forks, reorgs, faults, outcomes, changes, bookmarks and the user's payments in chronological order."""
    return sorted({*_find_marks(app), *_describe_reorgs(app.world, find_reorgs(app.world))})


def find_next_moment(app: WalletProgram, step: int) -> TimelineEntry | None:
    """Return the next of those moments, or with -1 the previous one. Reorgs are sought only up to the nearest mark.

    An audience of a recording is only taken to its bookmarks, since nothing would tell it about the other moments.
    """
    session = app.run_shown
    cursor_us = session.cursor_us

    def find_nearest(moments: list[TimelineEntry]) -> TimelineEntry | None:
        ahead = [moment for moment in moments if (moment.time_us - cursor_us) * step > 0]
        return min(ahead, default=None) if step > 0 else max(ahead, default=None)

    marks = _find_marks(app)
    if app.is_presenting and session.replay is not None and list_slides(session):
        return find_nearest([mark for mark in marks if mark.kind == "bookmark"])
    mark = find_nearest(marks)
    since_us, until_us = sorted((cursor_us, step * NEVER if mark is None else mark.time_us))
    reorgs = ReorgFinder(app.world).find_around(since_us, until_us)
    return find_nearest([*marks, *_describe_reorgs(app.world, reorgs)])


def _find_marks(app: WalletProgram) -> list[TimelineEntry]:
    """Return all moments but the reorgs."""
    session = app.run_shown
    world = session.simulation.world
    marks = [mark._replace(kind=KINDS.get(mark.kind, mark.kind)) for mark in get_timeline(world).find(session)]
    return [*marks, *_find_outcomes(session), *_find_payments(app)]


def _find_outcomes(session: Session) -> list[TimelineEntry]:
    """Return how each attack ended, and when."""

    def compute_status(at_us: int) -> AttackStatus:
        return describe_attack(session.simulation.world, TimeUs(at_us))

    found = []
    end_us = session.end_us
    while (attack := compute_status(end_us)).since_us:
        if attack.is_over:
            over_us = bisect_left(
                range(end_us), True, attack.since_us, key=lambda time_us: compute_status(time_us).is_over
            )
            found.append(TimelineEntry(TimeUs(over_us), "outcome", compute_status(over_us).text))
        end_us = TimeUs(attack.since_us - 1)
    return found


def _describe_reorgs(world: World, observed: Iterable[ObservedReorg]) -> list[TimelineEntry]:
    """Return one moment for each branch that nodes moved to, although they hear of it up to different blocks."""
    branches: dict[int, list[ObservedReorg]] = {}
    for reorg in observed:
        first = world.tree.get_ancestor(reorg.new, reorg.old.height - reorg.depth + 1)
        branches.setdefault(first.index, []).append(reorg)
    found = []
    for reorgs in branches.values():
        blocks = plural(max(reorg.depth for reorg in reorgs), "block")
        nodes = plural(len({reorg.node for reorg in reorgs}), "node")
        height = max(reorg.new.height for reorg in reorgs)
        text = f"{nodes} replaced {blocks}, up to #{height}"
        found.append(TimelineEntry(min(reorg.time_us for reorg in reorgs), "reorg", text, height))
    return found


def _find_payments(app: WalletProgram) -> list[TimelineEntry]:
    """Return the user's transactions in the whole run, without their states, which come later."""
    holders = get_holders(app, app.world)
    end_us = app.run_shown.end_us
    return [
        TimelineEntry(payment.time_us, "payment", name_payment(payment, holders))
        for account in app.wallets.accounts
        for payment in compute_account(app.world, app.payments.node, end_us, account.address).list_payments()
    ]
