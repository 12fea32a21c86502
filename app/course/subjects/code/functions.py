"""A contract's functions, of which the learner picks some to call, and what it has stored."""

from collections.abc import Iterable, Iterator
from functools import partial
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import format_amount, plural
from app.course.subjects.code import _listing as listing
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.code import CodeFigure, CodeLine, Passage, Tab, Token
from app.figures.model import COMMIT, Caption, Pick, State
from app.run.contracts.arranged import read_arrangement
from app.run.contracts.contracts import Deployed
from app.views.contracts.function_calls import Stop
from chain.contracts.artifact import Artifact
from chain.crypto.keccak import compute_keccak
from chain.simulation.double_spend_attack import get_people
from chain.units import Address

BOOKS: Final = "HashMap[address, uint256]"
WORD_BYTES: Final = 32
ADDRESS_BYTES: Final = 20
FEE_DECIMALS: Final = 5


class Subject(BaseSubject, frozen=True):
    """A contract's coins, its stored addresses and the learner's balance in it, above its functions. The learner picks
    functions in the order in which they are to be called, and then sees what each line did.

    Tags: `coins` has an `amount=`, and so has a table under its name in the source, such as `balances`. Lines have the
    tags of `calls`, such as `fails` and `never-reached`. After a call, the caption has the `fee=`.
    """

    contract: str
    """One of `app/run/contracts/arranged`, with its edits, as in `deploy`."""
    functions: Annotated[tuple[str, ...], Meta(min_length=1, max_length=4)]
    """The functions to show, with up to twelve lines in all."""
    calls: str = ""
    """An input that takes several choices. Those whose keys aren't functions become buttons."""
    words: dict[str, str] = {}
    """What lines mean, by their source. It stands beside a line until that has run."""
    hides_source: bool = False
    """Whether those words take the place of the source. Lines without any are left out."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, [self.calls])

    def build(self, moment: Moment) -> CodeFigure:
        artifact = read_arrangement(self.contract).load()
        state = (self.contract, self.functions, moment.probe.head.hash)
        deployed, stops, fee = moment.remember(state, partial(self._read, moment, artifact))
        labels = moment.get_input(self.calls).labels if self.calls else {}
        picked = [key for key in moment.entries.get(self.calls, "").split() if key in labels]
        lines: list[CodeLine] = []
        passages = []
        for function in self.functions:
            stop = next((stop for stop in reversed(stops) if stop.function == function), None)
            statements = listing.list_function(artifact.source.splitlines(), function)
            border: State = "plain" if deployed else "pending"
            if stop:
                border = "broken" if stop.has_failed else "holds"
            elif function in picked:
                border = "yours"
            sign = str(picked.index(function) + 1) if function in picked else ""
            own = [*self._iter_explained(listing.iter_lines(function, statements, stop))]
            passages.append(Passage(function, sign, border, len(lines), len(own)))
            lines += own
        caption = _describe(moment, deployed, [labels[key] for key in picked], stops, fee)
        return CodeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=tuple(self._iter_picks(moment, picked)) if self.calls else (),
            focus=self._find_focus(moment, picked),
            tabs=tuple(_iter_facts(moment, artifact, deployed)),
            heading=listing.build_heading(artifact.name),
            call=listing.name_holder(moment, deployed.address) if deployed else "no address yet",
            lines=tuple(lines),
            passages=tuple(passages),
        )

    def _iter_explained(self, lines: Iterable[CodeLine]) -> Iterator[CodeLine]:
        for line in lines:
            source = "".join(token.text for token in line.tokens)
            words = self.words.get(source.strip(), "")
            if not self.hides_source:
                yield replace(line, note=line.note or words)
            elif words:
                label = f"{listing.INDENT}{words}" if source.startswith(listing.INDENT) else words
                yield replace(line, label=label, tokens=(Token("text", label),), is_prose=True)

    def _read(self, moment: Moment, artifact: Artifact) -> tuple[Deployed | None, list[Stop], int]:
        """Return the contract, the learner's calls of it, and their fees."""
        deployed = listing.find_deployed(moment, artifact.name)
        source = artifact.source.splitlines()
        lines = [line for function in self.functions for line in listing.list_function(source, function)]
        calls = listing.list_own_calls(moment, deployed)
        stops = []
        for debugger in (listing.trace(moment, call) for call in calls):
            stops += listing.list_stops(moment, debugger, debugger.trace.calls[:1], lines)
        return deployed, stops, sum(call.receipt.fee for call in calls)

    def _find_focus(self, moment: Moment, picked: list[str]) -> str:
        if not self.calls or len(picked) >= moment.get_input(self.calls).most:
            return COMMIT
        return next((function for function in self.functions if function not in picked), COMMIT)

    def _iter_picks(self, moment: Moment, picked: list[str]) -> Iterator[Pick]:
        """Yield a pick for each choice. If no more can be added, a new one takes the place of the last."""
        asked = moment.get_input(self.calls)
        for key, label in asked.labels.items():
            others = [other for other in picked if other != key]
            entry = others if key in picked else [*others[: asked.most - 1], key]
            is_in_bar = key not in self.functions
            yield Pick(id=key, label=label, sets={asked.key: " ".join(entry)}, is_on=key in picked, is_in_bar=is_in_bar)


def _describe(moment: Moment, deployed: Deployed | None, picked: list[str], stops: list[Stop], fee: int) -> Caption:
    if deployed is None:
        return Caption("This is only source so far. No node has its code.")
    if stops:
        failed = sum(stop.has_failed for stop in stops)
        gas = format_amount(fee, moment.world.setup.ledger, FEE_DECIMALS)
        sentence = f"{plural(failed, 'call') if failed else 'No call'} failed. The gas has cost you {gas} coins."
        return Caption(sentence, (f"fee={gas}",))
    if picked:
        return Caption(f"{'To be sent' if moment.is_open else 'Sent'}: {'; then '.join(picked)}.")
    return Caption("The code is on the chain, and anyone can call it.")


def _iter_facts(moment: Moment, artifact: Artifact, deployed: Deployed | None) -> Iterator[Tab]:
    if deployed is None:
        yield Tab("coins", "not deployed", "pending")
        return
    ledger = moment.world.setup.ledger
    state = moment.world.ledger.state(moment.probe.head.hash)
    coins = format_amount(state.get_account(deployed.address).balance, ledger, 2)
    yield Tab("coins", f"holds {coins} coins", "plain", tags=(f"amount={coins}",))
    learner = get_people(moment.world)[-1].address
    for name, kind, slot, _ in artifact.variables:
        if kind == "address":
            address = Address(state.get_storage(deployed.address, slot).to_bytes(ADDRESS_BYTES))
            yield Tab(
                name, f"{name}: {listing.name_holder(moment, address)}", "yours" if address == learner else "plain"
            )
        elif kind == BOOKS:
            own_slot = int.from_bytes(compute_keccak(slot.to_bytes(WORD_BYTES) + learner.rjust(WORD_BYTES, b"\0")))
            amount = state.get_storage(deployed.address, own_slot)
            own = format_amount(amount, ledger, 2)
            yield Tab(name, f"your balance: {own}", "yours" if amount else "plain", tags=(f"amount={own}",))
