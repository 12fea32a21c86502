"""Asking a server for real data. The user confirms its address each time."""

from collections.abc import Callable

from app.base.background import IS_POSSIBLE, run_beside
from app.terminal.shell.forms import Dialog, Field, Form, Values
from app.terminal.shell.program import Program
from app.views.explorer.inspector.esplora import SUGGESTED_SERVER, Esplora, ServerProblem
from app.views.explorer.inspector.pages import RealItem
from app.views.explorer.inspector.reading import Specimen
from app.views.explorer.inspector.transactions import RealTransaction

Show = Callable[[RealItem], None]


async def prepare(source: Specimen | Callable[[], Specimen]) -> RealItem:
    """Read and check data beside the interface, since a large block takes a while. Raises ChainroomError."""

    def build() -> RealItem:
        exhibit = RealItem(source() if callable(source) else source)
        exhibit.page  # noqa: B018  # computed here, and kept
        return exhibit

    return await run_beside(build)


def _fetch_some_sources(server: Esplora, payment: RealTransaction) -> RealTransaction:
    """Raises ServerProblem if none arrives, so that the dialog stays open with the reason."""
    fetched = server.fetch_sources(payment)
    problems = [
        problem for source, problem in fetched.gaps.items() if source != payment.id and source not in fetched.known
    ]
    if problems and fetched.spent == payment.spent:
        raise ServerProblem(problems[0])
    return fetched


class Fetching:
    """The dialogs that contact a server."""

    server = SUGGESTED_SERVER
    """The one that was used last, which is offered again."""

    def __init__(self, app: Program) -> None:
        self._app = app

    def ask_query(self, query: str, show: Show) -> None:
        """Offer to fetch a block or a transaction."""
        field = Field("query", "what", query, hint="a height, a hash, or latest")
        self._ask("", [field], lambda server, values: server.find(values["query"]), show)

    def ask_sources(self, payment: RealTransaction, show: Show) -> None:
        """Offer to fetch the outputs that a transaction spends."""
        lead = "A transaction doesn't contain the outputs that it spends, and its scripts can't be run without them. "
        if IS_POSSIBLE:
            self._ask(lead, [], lambda server, _: _fetch_some_sources(server, payment), show)
        else:
            self._app.show_notice(f"{lead}Paste the earlier transaction first, then paste this one again.")

    def _ask(self, lead: str, fields: list[Field], fetch: Callable[[Esplora, Values], Specimen], show: Show) -> None:
        async def act(values: Values) -> RealItem:
            server = Esplora(values["server"])
            Fetching.server = server.url
            return await prepare(lambda: fetch(server, values))

        lead += "The server sees your IP address and what you ask for. Downloads are checked against their hashes."
        form = Form("Ask an Esplora server", lead, [*fields, Field("server", "server", self.server)], "Fetch", act=act)
        self._app.push_screen(Dialog(form), lambda exhibit: show(exhibit) if exhibit else None)
