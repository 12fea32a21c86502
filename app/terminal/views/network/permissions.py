"""Access control: a matrix of nodes and rights, refusals, members-only texts and anchors.

The matrix cursor selects the node and right for ``g`` (grant) and ``r`` (revoke), and the node that reads the shared
texts. ``enter`` or ``?`` explains the selected cell, refusal or commitment, or verifies the selected anchor.
"""

import json

from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.message import Message
from textual.widgets import Button, Static

from app.base.commands import name_keys
from app.base.entities import Entity
from app.base.formatting import name_node, plural
from app.base.models import Explanation
from app.run.blocks.private_network import verify
from app.run.session import Session
from app.terminal.shell.bindings import CommandButtons, get_bindings
from app.terminal.shell.dialogs import build_save_dialog
from app.terminal.shell.forms import Dialog, Field, Form, Values
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.virtual_table import VirtualTable
from app.terminal.widgets.vote_grid import VoteGrid
from app.views.network import permissions as present
from app.views.network.permissions import RIGHTS, build_share
from chain.access import Right
from chain.simulation import commands as c


class AccessPage(Panels, RunScreen):
    """The matrix on the left, refusals, texts and anchors on the right, or tabs on small screens."""

    app: WalletProgram

    BINDINGS = get_bindings("access")
    BESIDE = (1, 3)
    DEFAULT_CSS = """
    AccessPage > #access-kind { height: auto; max-height: 2; padding: 0 1; color: $muted; }
    AccessPage #access-left { width: 44; height: 1fr; }
    AccessPage #access-right { width: 1fr; height: 1fr; }
    AccessPage.-folded #access-left { width: 1fr; }
    AccessPage #access-chosen { width: auto; margin-right: 1; color: $muted; }
    AccessPage.-narrow #access-chosen { display: none; }
    """

    _grid = getters.query_one(VoteGrid)

    def compose_body(self) -> ComposeResult:
        """Lay out the kind of network, the panels and the buttons."""
        yield Static(id="access-kind", markup=False)
        with Horizontal(id="access"):
            with Vertical(id="access-left", classes="panels"):
                yield VoteGrid(id="rights", classes="panel")
            with Vertical(id="access-right", classes="panels"):
                for name in ("refusals", "shared", "anchors"):
                    yield VirtualTable((), id=name, classes="panel")
        yield CommandButtons("access", Static(id="access-chosen", markup=False))

    def _table(self, name: str) -> VirtualTable:
        return self.query_one(f"#{name}", VirtualTable)

    # Display ---------------------------------------------------------------------------------------------------------

    def show_body(self, session: Session) -> None:
        """Update the panels to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        node = self.get_node()
        if self.pace.is_due(session, node, self.get_right()):
            self._grid.show(present.build_matrix(world, at_us))
            self._table("refusals").show_table(present.build_refusals(world, at_us))
            self._table("shared").show_table(present.build_payloads(world, node, at_us))
            self._table("anchors").show_table(present.build_anchors(world, at_us))
            self.query_one("#access-kind", Static).update(present.describe_kind(world, at_us))
            self.query_one("#access-chosen", Static).update(f"{name_node(world, node)} {self.get_right().value}:")
            for name in ("grant", "revoke", "share", "own"):
                self.query_one(f"#access-{name}", Button).disabled = world.access.is_public
            self.query_one("#access-export", Button).disabled = not self.has_anchors
            self.query_one("#access-public", Button).display = world.access.kind == "hybrid"
        self.fold()

    @property
    def has_anchors(self) -> bool:
        """Whether there is an anchor to export."""
        return bool(self._table("anchors").count)

    def get_panels(self) -> list[Panel]:
        """Return the panels for this kind of network, with short titles for tabs."""
        is_narrow = self.has_class("-narrow")
        name = name_node(self.app.world, self.get_node())
        kind = self.app.world.access.kind
        shared = self._table("shared")
        anchors = self._table("anchors")
        return [
            Panel(self._grid, "Rights" if is_narrow else f"Who may do what · {kind}"),
            Panel(self._table("refusals"), "Refused"),
            Panel(shared, f"As {name}" if is_narrow else shared.model.title, kind != "public"),
            Panel(anchors, "Anchors" if is_narrow else anchors.model.title, kind == "hybrid"),
        ]

    # Selection -------------------------------------------------------------------------------------------------------

    def get_node(self) -> int:
        """Return the selected node."""
        return self._grid.row

    def get_right(self) -> Right:
        """Return the selected right."""
        return RIGHTS[min(self._grid.column, len(RIGHTS) - 1)]

    def get_subject(self) -> Entity | None:
        """Return the selected node."""
        return Entity("node", self.get_node()) if self._grid.has_focus else None

    def get_why(self) -> Explanation | None:
        """Return an explanation of the selected item, or of the kind of network if there is none."""
        session = self.app.run_shown
        world = session.simulation.world
        at_us = session.cursor_us
        if isinstance(self.focused, VirtualTable):
            kind = f"A {world.access.kind} network"
            text = present.describe_kind(world, at_us)
            return super().get_why() or Explanation(kind, "access/kind", (), text)
        return present.explain_cell(world, self.get_node(), self.get_right(), at_us)

    @on(VoteGrid.Opened)
    @on(VirtualTable.RowOpened)
    def on_opened(self, message: Message) -> None:
        """Explain a cell or row. Anchors are verified."""
        message.prevent_default()
        self.action_why()

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_change(self, is_allowed: bool) -> None:
        """Grant or revoke the selected right."""
        node = self.get_node()
        right = self.get_right()
        if self.app.submit((c.GrantAccess if is_allowed else c.RevokeAccess)(node, right.value)):
            self.app.show_notice(present.describe_change(name_node(self.app.world, node), right, is_allowed))
            self.renew()

    def action_share(self) -> None:
        """Ask which text the selected member shares, and with whom."""
        session = self.app.run_shown
        node = self.get_node()

        def share(values: Values) -> None:
            session.submit(build_share(session.simulation.world, node, values["text"], values["members"]))
            self.renew()

        name = name_node(self.app.world, node)
        lead = f"Only {name} and the members you choose can read the message. The chain stores only a commitment to it."
        fields = [Field("text", "what"), Field("members", "who may read", hint="such as n03 n05")]
        self.app.push_screen(
            Dialog(Form(title="Share among members", lead=lead, fields=fields, button="Share", act=share))
        )

    def action_own(self) -> None:
        """Allow the wallet's accounts to send."""
        session = self.app.run_shown
        access = session.simulation.world.access
        accounts = self.app.wallets.get_all()
        new = [
            account.address
            for account in accounts
            if not access.is_allowed(Right.SEND, account.address, session.cursor_us)
        ]
        if not accounts:
            self.app.show_notice(
                f"You don't have an account yet. To get one, press {name_keys('go.wallet', 'wallet.faucet')}.",
                "warning",
            )
        elif not new:
            self.app.show_notice("All your accounts already have permission to send.")
        elif all(self.app.submit(c.GrantSending(address)) for address in new):
            self.app.show_notice(f"Permission to send was granted to {plural(len(new), 'account')}.")

    def action_export(self) -> None:
        """Ask where to save the proof of the selected anchor."""
        session = self.app.run_shown
        anchors = self._table("anchors")
        if not anchors.count:
            self.app.show_notice(
                "No anchor has been sent yet. Let the run continue until the first one is sent.", "warning"
            )
            return
        anchor = anchors.model.items[anchors.cursor]
        checked = verify(session.simulation.world, anchor, session.cursor_us)
        if checked is None:
            self.app.show_notice(
                "This anchor is still pending because no public block includes it yet. Try again later.", "warning"
            )
            return
        text = json.dumps(checked[1], indent=2)
        self.app.push_screen(build_save_dialog(f"anchor-{anchor.height}.json", text))
