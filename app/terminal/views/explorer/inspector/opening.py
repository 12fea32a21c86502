"""Choosing real data to open: an example, pasted text, a file, something on the live chain, or one's own script."""

import re
from collections import deque
from functools import partial
from typing import Final

from app.base.background import IS_POSSIBLE
from app.base.entities import Entity
from app.base.models import Choice
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Field, Form, Refused, Values
from app.terminal.shell.program import Program
from app.terminal.views.explorer.inspector.fetching import Fetching, prepare
from app.terminal.views.explorer.inspector.page import RealPage
from app.terminal.views.explorer.inspector.script import ScriptScreen
from app.terminal.widgets.plain_input import PlainInput
from app.views.explorer.inspector.assembler import WORDS, run_pasted
from app.views.explorer.inspector.esplora import LANDMARKS, is_query
from app.views.explorer.inspector.examples import EXAMPLES, GENESIS, PAY_TO_KEY_HASH, build_example
from app.views.explorer.inspector.pages import RealItem
from app.views.explorer.inspector.reading import Specimen, read_given, read_specimen
from app.views.explorer.inspector.rules import TODAY

_recent: Final = deque[Specimen](maxlen=8)
"""What was pasted or read last. Later transactions may spend its outputs."""


def ask_real(app: Program) -> None:
    """List what can be opened."""
    choices = [
        Choice("example/payment", EXAMPLES["payment"].title, EXAMPLES["payment"].note),
        Choice(f"example/{GENESIS}", "The genesis block", "Bitcoin's first block, from 3 January 2009."),
        Choice("given", "Pasted hex, or a file", "Bitcoin data or an Ethereum transaction."),
        Choice("own", "A script of your own", "Write a lock and its key, then step through them."),
        Choice("", "Other locks, with throwaway keys"),
        *(Choice(f"example/{name}", *example[:2]) for name, example in EXAMPLES.items() if name != "payment"),
    ]
    if IS_POSSIBLE:
        choices.append(Choice("", "From the live chain, via a server that you approve"))
        choices.append(Choice("fetch/", "A height or a hash", "Any block or transaction."))
        choices += (Choice(f"fetch/{landmark.query}", landmark.title, landmark.note) for landmark in LANDMARKS)
    app.push_screen(ChoiceDialog("Real Bitcoin data", choices), partial(_choose, app))


def _choose(app: Program, key: str | None) -> None:
    kind, _, name = (key or "").partition("/")
    if kind == "example":
        app.start(_open_example, app, name)
    elif kind == "given":
        app.push_screen(Dialog(_GivenForm()), partial(_show, app))
    elif kind == "own":
        _ask_script(app)
    elif kind == "fetch":
        Fetching(app).ask_query(name, partial(_show, app))


def _show(app: Program, exhibit: RealItem | None) -> None:
    if exhibit is None:
        return
    if isinstance(app.screen, RealPage):
        app.screen.show_exhibit(exhibit)
    else:
        app.push_screen(RealPage(Entity("real", exhibit)))


async def _open_example(app: Program, name: str) -> None:
    _show(app, await prepare(partial(build_example, name)))


def _read(text: str) -> Specimen:
    specimen = read_specimen(read_given(text), [*_recent])
    _recent.append(specimen)
    return specimen


async def open_given(app: Program, text: str) -> None:
    """Open hexadecimal text or a file. Raises ChainroomError."""
    _show(app, await prepare(partial(_read, text)))


class _GivenForm(Form):
    """Asks for hexadecimal text or a path."""

    def __init__(self) -> None:
        self._input = PlainInput(
            take_paste=self._take_paste, placeholder="paste here, or type a file's path", compact=True, classes="entry"
        )
        lead = (
            "Paste raw data from a block explorer or a node. To check a transaction's inputs, first open "
            "the transactions that it spends from."
        )
        super().__init__("Open real data", lead, [self._input], "Open", act=lambda _: self._open(self._input.value))

    async def _open(self, text: str) -> RealItem:
        if is_query(text):
            raise Refused("That identifies a block or transaction, but isn't raw data. Look it up on the live chain.")
        return await prepare(partial(_read, text))

    def _take_paste(self, text: str) -> bool:
        """Open a paste at once: a block is too long for a field."""
        self.do(lambda _: self._open(text))
        return True


def _read_32_bits(values: Values, name: str, advice: str) -> int:
    text = values[name].lower()
    is_number = re.fullmatch(r"[0-9]{1,10}|0x[0-9a-f]{1,8}", text)
    if not is_number or (number := int(text, 16 if "x" in text else 10)) >> 32:
        raise Refused(advice, name)
    return number


def _ask_script(app: Program) -> None:
    def step_through(values: Values) -> None:
        lock_time = _read_32_bits(values, "height", "The lock time must be a block height or Unix time below 2³².")
        sequence = _read_32_bits(
            values, "sequence", "The sequence must be a number below 2³², such as 144 for 144 blocks."
        )
        trace, labels = run_pasted(values["lock"], values["unlock"], lock_time, sequence)
        app.push_screen(ScriptScreen("Your script", trace, labels, TODAY))

    fields = [
        Field("lock", "locking script", PAY_TO_KEY_HASH),
        Field("unlock", "unlocking script", "sig(Ana) key(Ana)", is_optional=True),
        Field("height", "lock time", "0"),
        Field("sequence", "sequence", "0"),
    ]
    lead = (
        f"Each word is {WORDS}. CHECKLOCKTIMEVERIFY checks the lock time. CHECKSEQUENCEVERIFY checks the "
        "sequence (the number of blocks waited)."
    )
    app.push_screen(Dialog(_ScriptForm("A script of your own", lead, fields, "Step through", step_through)))


class _ScriptForm(Form):
    """Stays open below the stepper, so that the scripts can be changed and tried again."""

    def submit(self) -> None:
        """Open the stepper."""
        self.do(self.main.act)
