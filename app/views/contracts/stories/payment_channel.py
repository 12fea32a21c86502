"""The payment channel: a thousand payments in one direction, with two transactions."""

from typing import Final

from app.base.formatting import format_count, plural
from app.base.models import NamedValue
from app.figures.flows import Flow, FlowsFigure, Holder, Slot, route_flows
from app.views.contracts.reader import ContractReader, EmittedEvent, Story
from chain.economy.applications.payment_channel import PAYMENTS, PRICE, count_payments

OPENING: Final = "The reader is opening a one-way payment channel to the shop, with funds for a thousand payments."
CAVEAT: Final = "The chain can't know whether the shop delivered the pages."
MILESTONE: Final = 250
"""Payments from one headline to the next."""


def build_story(reader: ContractReader) -> Story:
    closed = reader.find_last("channel", names=["Closed"])
    payments = (
        closed.values["payments"] if closed else count_payments(reader.read("channel", "opened_s"), reader.time_s)
    )
    fields = (
        NamedValue("payments", "payments", format_count(payments), "strong", note="not on the chain"),
        NamedValue("transactions", "on the chain", plural(2 if closed else 1, "transaction"), "good"),
        NamedValue("earned", "shop earned", reader.coins(payments * PRICE)),
        NamedValue("held", "in contract", reader.coins(reader.get_coins("channel")), "muted"),
    )
    return Story(_build_headline(reader, payments, closed), fields, figures=(_build_figure(reader, payments, closed),))


def _build_headline(reader: ContractReader, payments: int, closed: EmittedEvent | None) -> str:
    if closed:
        earned = reader.coins(closed.values["amount"])
        return (
            f"{plural(payments, 'payment')}, two transactions: the shop used the last hash to prove it had earned "
            f"{earned}."
        )
    if payments < MILESTONE:
        return "The channel is open: for each page, the reader pays the shop with a hash, not a transaction."
    if payments == PAYMENTS:
        return f"{format_count(payments)} payments, one transaction: the shop can now close the channel."
    passed = format_count(payments - payments % MILESTONE)
    return f"At least {passed} payments, one transaction: the chain has seen only the deposit."


def _build_figure(reader: ContractReader, payments: int, closed: EmittedEvent | None) -> FlowsFigure:
    """Return the payments that pass the chain by, above the two that go through its contract."""
    earned = reader.coins(payments * PRICE)
    deposit = reader.coins(PAYMENTS * PRICE)
    holders = (
        Holder("reader", "reader", "plain", Slot(0), note=f"has paid for {plural(payments, 'page')}"),
        Holder("shop", "shop", "plain", Slot(1), note=f"has collected {earned}" if closed else f"can claim {earned}"),
        Holder("channel", "contract", "plain", Slot(0, 1), note=f"holds {reader.coins(reader.get_coins('channel'))}"),
    )
    flows = (
        Flow("hashes", plural(payments, "hash", "hashes"), "yours", "reader", "shop", note="off the chain"),
        Flow("open", deposit, "holds", "reader", "channel", note="transaction 1:"),
        Flow(
            id="close",
            label=earned,
            state="holds" if closed else "pending",
            source="channel",
            target="shop",
            shape="paid" if closed else "unpaid",
            note="transaction 2:" if closed else "on closing:",
        ),
    )
    sentence = "Payments go one way. Fees are paid only to open and close the channel."
    return FlowsFigure(sentence=sentence, holders=holders, flows=route_flows(flows, holders))
