"""Flows between accounts that a lesson names."""

from msgspec.structs import replace

from app.course.subjects.flows._books import Books, find_asset, find_holder, read_books
from app.course.subjects.flows._plan import Account, Plan
from app.course.subjects.flows._scene import Scene
from app.course.subjects.subject import Moment
from app.figures.flows import (
    MAX_RANKS,
    FlowsFigure,
    Slot,
    route_flows,
)
from chain.errors import InvalidInput
from chain.units import Address


class Subject(Plan, frozen=True):
    """What has really passed between some accounts, with their balances. Picking one tells its side of the story."""

    def build(self, moment: Moment) -> FlowsFigure:
        scene = self._build_scene(moment)
        involved = {scene.accounts[address] for pair in scene.books.payments for address in pair}
        shown = tuple(account for account in self.holders if account in involved or not account.if_involved)
        if not shown:
            raise InvalidInput("holders", self.holders[0].label, "at least one without 'if_involved'")
        if shown != self.holders:
            return Subject.build(replace(self, holders=shown), moment)
        holders = tuple(map(scene.build_holder, self.ordered_holders, self._list_slots(), strict=True))
        controls = tuple(scene.iter_controls())
        return FlowsFigure(
            sentence=scene.describe(),
            controls=controls,
            focus=scene.find_focus(controls),
            holders=holders,
            flows=route_flows(scene.iter_flows(), holders),
        )

    def _build_scene(self, moment: Moment) -> Scene:
        state = (self, moment.probe.head.hash, len(moment.world.history.commands), len(moment.world.transactions))
        return Scene(self, moment, *moment.remember(state, lambda: self._read(moment)))

    def _read(self, moment: Moment) -> tuple[dict[Address, Account], Books]:
        probe = moment.probe
        found = [(find_holder(probe.world, account.name), account) for account in self.holders]
        named = [(address, account) for address, account in found if address is not None]
        accounts = dict(named)
        if len(accounts) < len(named) or len({account.id for account in self.holders}) < len(self.holders):
            sentence = "Each account may appear only once."
            raise InvalidInput(
                "holders", ", ".join(account.label for account in self.holders), "each account once", sentence=sentence
            )
        if self.since == "lesson":
            probe = probe._replace(since_us=probe.begin_us)
        return accounts, read_books(probe, find_asset(probe, self.token), list(accounts))

    def _list_slots(self) -> list[Slot]:
        slots: list[Slot] = []
        for account in self.holders:
            rank = slots[-1].rank if slots else -1
            slot = Slot(rank, 1) if account.aside else Slot(rank + 1)
            if slot in slots or not 0 <= slot.rank < MAX_RANKS:
                raise InvalidInput(
                    "holders", account.label, f"up to {MAX_RANKS} in line, with at most one aside of each"
                )
            slots.append(slot)
        return slots
