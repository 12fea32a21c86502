"""The parts, controls and sentence of flows between accounts, read from their books."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Final

import msgspec

from app.base.formatting import plural, to_sentence
from app.course.subjects.flows._books import Attempt, Books, Pair
from app.course.subjects.flows._plan import Account, Arrow, Dragged, Plan
from app.course.subjects.subject import Moment
from app.figures.flows import (
    AMOUNT,
    MAX_PILES,
    Flow,
    Holder,
    Pile,
    Shape,
    Slot,
)
from app.figures.model import COMMIT, Control, Drag, Pick, State
from chain.errors import InvalidInput
from chain.units import Address
from chain.wallet.address import shorten_address

PICKED: Final = "flows-picked"
"""The entry with the holder that the sentence is about."""
BRIEF_SENTENCE: Final = 85
"""Nothing is added to a sentence beyond this length."""
_STATES: Final[dict[str, State]] = {"plain": "plain", "yours": "yours", "hostile": "broken"}
_WAITING: Final = ("pending", "queued")


@dataclass(frozen=True)
class Scene:
    """A subject at one moment."""

    subject: Plan
    moment: Moment
    accounts: dict[Address, Account]
    books: Books

    def _find_ends(self, arrow: Arrow) -> tuple[Account, Account]:
        """Return the source and the target of an author's arrow. Raises InvalidInput."""
        named = {account.name: account for account in self.subject.holders if account.name}
        if len({arrow.source, arrow.target} & {*named}) != 2:
            sentence = (
                f"'from' and 'to' can't be '{arrow.source}, {arrow.target}'. They must be two of {', '.join(named)}."
            )
            raise InvalidInput(
                "from and to", f"{arrow.source}, {arrow.target}", f"two of {', '.join(named)}", sentence=sentence
            )
        return named[arrow.source], named[arrow.target]

    def _get_ends(self, pair: Pair) -> tuple[Account, Account]:
        return self.accounts[pair[0]], self.accounts[pair[1]]

    def _find_address(self, account: Account) -> Address | None:
        return next((address for address, known in self.accounts.items() if known == account), None)

    def _iter_debts(self) -> Iterator[tuple[Account, Account, int, int]]:
        """Yield the expected payments that aren't complete: source, target, what has come, and what is missing."""
        paid = {self._get_ends(pair): sum(amounts) for pair, amounts in self.books.payments.items()}
        decimals = self.books.asset.decimals
        for expected in self.subject.expected:
            ends = self._find_ends(expected)
            missing = round(expected.amount * 10**6) * 10**decimals // 10**6 - paid.get(ends, 0)
            if missing > 0:
                yield *ends, paid.get(ends, 0), missing

    @property
    def _is_over(self) -> bool:
        return self.moment.phase in ("failed", "done")

    @property
    def _choices(self) -> dict[str, str]:
        """The labels of the choices by key."""
        return self.moment.get_input(self.subject.choice).labels if self.subject.choice else {}

    @property
    def _chosen(self) -> str:
        return self.moment.entries.get(self.subject.choice, "")

    # Holders -----------------------------------------------------------------------------------------------------

    def build_holder(self, account: Account, slot: Slot) -> Holder:
        """Return an account as it is drawn."""
        is_chosen = bool(account.choice) and account.choice == self._chosen
        note = self._choices.get(account.choice, "") if is_chosen or self.moment.is_open else ""
        if account.note and self.moment.is_open:
            note = self.moment.remember(("note", account.note), lambda: self.moment.fill(account.note))
        for _, target, _, missing in self._iter_debts():
            if target == account and self._is_over and not note:
                note = f"still owed {self.books.asset.format(missing)}"
        holder = Holder(account.id, account.label, _STATES[account.role], slot, note=note, is_chosen=is_chosen)
        address = self._find_address(account)
        if address is None:
            return holder
        asset = self.books.asset
        before = asset.round(self.books.before[address])
        now = asset.round(self.books.now[address])
        earlier = [f"was {asset.format(before)}"] if before not in (0, now) else []
        history = ", ".join((*earlier, *self._list_extras(address)))
        return msgspec.structs.replace(
            holder,
            balance=asset.format(now),
            unit=asset.get_unit(now),
            change=self._format_change(now - before),
            history=history,
            address="" if note and history else shorten_address(address),  # a small card has no room for all three
            piles=self._list_piles(address),
        )

    def _cut(self, address: Address | None) -> tuple[int, int, int] | None:
        """Return the size and number of an account's piles, and the rest; None if it isn't cut into any."""
        drag = self.subject.drag
        if drag is None or not drag.piles or address is None or self.accounts[address] != self._find_ends(drag)[1]:
            return None
        size = self._build_drag(drag).value * 10**self.books.asset.decimals
        return (size, *divmod(self.books.before[address], size)) if size > 0 else None

    def _list_piles(self, address: Address) -> tuple[Pile, ...]:
        """Return the earlier balance in piles of the dragged amount. Those that have gone are faded."""
        size, count, rest = self._cut(address) or (0, 0, 0)
        if not size or count > MAX_PILES:
            return ()
        asset = self.books.asset
        now = self.books.now[address]
        kept = max(0, min(count, (now - rest) // size))
        piles = [Pile(asset.format(size), "faded")] * (count - kept) + [Pile(asset.format(size), "yours")] * kept
        if rest:
            piles.append(Pile(asset.format(rest), "broken" if now >= rest else "faded"))
        return tuple(piles)

    def _format_change(self, change: int) -> str:
        sign = "+" if change > 0 else "−"
        return f"{sign}{self.books.asset.format(abs(change))}" if change else ""

    def _list_extras(self, address: Address) -> list[str]:
        """Return what has changed a balance besides the arrows."""
        asset = self.books.asset
        books = self.books
        rest = asset.round(books.compute_rest(address))
        passed = asset.round(books.add_received(address) - books.add_paid(address))
        # The fees take the errors of rounding, so that the numbers shown add up.
        fees = asset.round(books.before[address]) + passed + rest - asset.round(books.now[address])
        extras = [f"fees {asset.format(fees)}"] if fees > 0 and books.fees[address] else []
        return [*extras, f"others {self._format_change(rest)}"] if rest else extras

    # Arrows ------------------------------------------------------------------------------------------------------

    def iter_flows(self) -> Iterator[Flow]:
        """Yield what is allowed, was paid, was tried, and is due."""
        books = self.books
        asset = books.asset
        drag = self.subject.drag if self.moment.is_open else None
        if drag is not None:
            shape: Shape = "allowance" if drag.allowance else "unpaid"
            note = "may take" if drag.allowance else ""
            amount = str(self._build_drag(drag).value)
            yield _connect("dragged", self._find_ends(drag), amount, "yours", shape=shape, note=note)
        for pair, allowed in books.allowances.items():
            ends = self._get_ends(pair)
            if not (drag and drag.allowance and self._find_ends(drag) == ends):  # a new approval replaces it
                state: State = "yours" if allowed else "faded"
                yield _connect(
                    "allowed", ends, self._format_allowed(allowed), state, shape="allowance", note="may take"
                )
        for pair, amounts in books.payments.items():
            ends = self._get_ends(pair)
            state = "broken" if ends[1].role == "hostile" else "holds"
            is_repeated = len(amounts) > 1 and len(set(amounts)) == 1
            label = f"{len(amounts)}×{asset.format(amounts[0])}" if is_repeated else asset.format(sum(amounts))
            yield _connect("paid", ends, label, state, payments=len(amounts))
        for pair, (_, asked, ending) in books.attempts.items():
            state = "pending" if ending in _WAITING else "broken"
            note = "waiting" if ending in _WAITING else ending
            label = "call" if asked is None else asset.format(asked)
            yield _connect("tried", self._get_ends(pair), label, state, shape="unpaid", note=note)
        tried = {self._get_ends(pair) for pair in books.attempts}
        for source, target, paid, missing in self._iter_debts():
            if not paid and (source, target) not in tried:
                label, note = ("", "nothing") if self._is_over else (asset.format(missing), "due")
                yield _connect("due", (source, target), label, "pending", shape="unpaid", note=note)

    def _format_allowed(self, allowed: int) -> str:
        asset = self.books.asset
        return "all" if asset.token and asset.token.is_unlimited(allowed) else asset.format(allowed)

    # Controls ----------------------------------------------------------------------------------------------------

    def iter_controls(self) -> Iterator[Control]:
        """Yield a pick for each holder and each other choice, and the drag."""
        subject = self.subject
        choices = self._choices
        for account in subject.ordered_holders:
            if account.choice and account.choice not in choices:
                raise InvalidInput(
                    "choice", account.choice, ", ".join(choices) or "none, as the figure has no input", choices=choices
                )
            if account.choice and self.moment.is_open:
                sets = {subject.choice: account.choice, PICKED: ""}
                yield Pick(
                    id=account.id, label=choices[account.choice], sets=sets, is_on=account.choice == self._chosen
                )
            elif not (self.moment.is_open and any(subject.iter_inputs())):
                is_picked = account == self._find_picked()
                sets = {PICKED: "" if is_picked else f"{self.moment.is_open} {account.id}"}
                yield Pick(id=account.id, label=f"About {account.phrase}", sets=sets, is_on=is_picked)
        for key, label in choices.items():
            if all(account.choice != key for account in subject.holders):
                sets = {subject.choice: key}
                yield Pick(id=f"choice-{key}", label=label, sets=sets, is_on=key == self._chosen, is_in_bar=True)
        if subject.drag is not None:
            yield self._build_drag(subject.drag)

    def _build_drag(self, drag: Dragged) -> Drag:
        asked = self.moment.get_input(drag.input)
        if asked.choices or asked.letters:
            raise InvalidInput("input", drag.input, "one that asks for a number")
        value = max(asked.min, min(asked.max, self.moment.read_number(drag.input, asked.min)))
        asset = self.books.asset
        text = asset.describe(value * 10**asset.decimals)
        return Drag(
            id=AMOUNT, label=asked.label, key=drag.input, value=value, least=asked.min, most=asked.max, text=text
        )

    def find_focus(self, controls: Iterable[Control]) -> str:
        """Return the first choice until one is made, or the drag."""
        if self.moment.is_open and self.subject.choice and not self._chosen:
            return next((control.id for control in controls), COMMIT)
        return AMOUNT if self.moment.is_open and self.subject.drag else COMMIT

    def _find_picked(self) -> Account | None:
        """Return the holder that was picked. A pick before the commit doesn't hide the outcome after it."""
        picked = self.moment.entries.get(PICKED)
        return next(
            (account for account in self.subject.holders if picked == f"{self.moment.is_open} {account.id}"), None
        )

    # The sentence ------------------------------------------------------------------------------------------------

    def describe(self) -> str:
        """Return as many of the sentences as fit."""
        picked = self._find_picked()
        sentence = ""
        for addition in self._iter_summary() if picked is None else self._iter_account(picked):
            longer = f"{sentence} {to_sentence(addition)}".strip()
            sentence = longer if len(longer) <= BRIEF_SENTENCE or not sentence else sentence
        return sentence

    def _iter_account(self, account: Account) -> Iterator[str]:
        address = self._find_address(account)
        if account.about:
            yield self.moment.fill(account.about)
            return
        if address is None:
            yield f"{account.inflect('have', 'has')} no account here"
            return
        books = self.books
        asset = books.asset
        amounts = {"received": books.add_received(address), "paid": books.add_paid(address)}
        deeds = " and ".join(f"{verb} {asset.format(amount)}" for verb, amount in amounts.items() if amount)
        yield f"{account.inflect('have', 'has')} {asset.describe(asset.round(books.now[address]))}" + (
            f", having {deeds}" if deeds else ""
        )

    def _describe_drag(self, drag: Dragged) -> str:
        asset = self.books.asset
        source, target = self._find_ends(drag)
        amount = self._build_drag(drag).text
        if cut := self._cut(self._find_address(target)):
            size, count, rest = cut
            piles = f"{plural(count, 'pile')} of {asset.format(size)}"
            return f"{target.inflect('hold', 'holds')} {piles}, and {asset.describe(rest) if rest else 'nothing'} over"
        if drag.allowance:
            return f"{target.label} could take up to {amount} from {source.phrase}"
        return f"{source.label} would pay {target.phrase} {amount}"

    def _iter_summary(self) -> Iterator[str]:
        drag = self.subject.drag
        if self.moment.is_open and drag is not None:
            yield self._describe_drag(drag)
        elif self.moment.is_open and self._chosen in self._choices:
            yield f"Your choice: {self._choices[self._chosen]}"
        elif self.moment.is_open and self.subject.opening:
            yield self.subject.opening
        elif self.moment.phase == "done" and self.subject.closing:
            yield self.subject.closing
        elif drag is not None and drag.piles and self.books.payments:
            yield from self._iter_account(self._find_ends(drag)[1])
        else:
            yield from self._iter_events()

    def _iter_events(self) -> Iterator[str]:
        """Yield what has happened, the most important first."""
        books = self.books
        asset = books.asset
        yield from map(self._describe_attempt, list(books.attempts.values())[-1:])
        payments = [(*self._get_ends(pair), sum(amounts)) for pair, amounts in books.payments.items()]
        for source, target, paid in payments[:1]:
            yield f"{asset.describe(paid)} went from {source.phrase} to {target.phrase}"
        if not payments and (self._is_over or not self.subject.expected):
            yield f"No {asset.unit} moved between them" if self._is_over else f"No {asset.unit} moved so far"
        for source, target, paid, missing in self._iter_debts():
            if self._is_over and not paid and not books.add_received(self._find_address(target) or Address(b"")):
                yield f"{target.label} got nothing"
            else:
                yield f"{source.inflect('owe', 'owes')} {target.phrase} {asset.format(missing)}"
        for _, target, paid in payments[1:][-1:]:
            yield f"{target.label} got {asset.format(paid)}"
        for pair, allowed in books.allowances.items():
            owner, spender = self._get_ends(pair)
            if allowed:
                yield f"{spender.label} may take {self._format_allowed(allowed)} {asset.unit} from {owner.phrase}"

    def _describe_attempt(self, attempt: Attempt) -> str:
        source, target = self._get_ends(attempt.pair)
        what = "A call" if attempt.amount is None else f"A payment of {self.books.asset.describe(attempt.amount)}"
        endings = {"failed": "failed", "expired": "expired", **dict.fromkeys(_WAITING, "waits for a block")}
        return f"{what} from {source.phrase} to {target.phrase} {endings.get(attempt.state, f'was {attempt.state}')}"


def _connect(
    name: str,
    ends: tuple[Account, Account],
    label: str,
    state: State,
    *,
    shape: Shape = "paid",
    note: str = "",
    payments: int = 0,
) -> Flow:
    source, target = (account.id for account in ends)
    return Flow(f"{name} {source} {target}", label, state, source, target, shape=shape, note=note, payments=payments)
