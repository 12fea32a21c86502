"""A thousand payments, two transactions, and a story that counts both."""

from app.figures.flows import FlowsFigure
from app.run.address_holders import Holders
from app.run.saves.starting import read_shipped_scenario
from app.views.contracts.stories import build_story
from chain.economy.application import Application
from chain.economy.applications.payment_channel import PAYMENTS, PRICE, SHOP
from chain.scenario import build
from chain.units import COIN, MINUTE, TimeUs


def test_a_thousand_payments_take_two_transactions() -> None:
    simulation = build(read_shipped_scenario("payment-channel"))
    application = next(actor for actor in simulation.world.actors if isinstance(actor, Application))
    events = []
    for minutes in (0, 10, 25):
        simulation.run_until(TimeUs(minutes * MINUTE))
        story = build_story(simulation, application, simulation.now_us, Holders(simulation.world))
        events.append((story.headline, *(field.value for field in story.fields[-4:-2])))
    assert "is opening" in events[0][0]
    assert "payments, one transaction" in events[1][0]
    assert events[2] == (events[2][0], "1 000", "2 transactions")
    assert "1 000 payments, two transactions" in events[2][0]
    assert len(simulation.world.transactions) == 2
    (figure,) = story.figures
    assert isinstance(figure, FlowsFigure)
    assert [(flow.source, flow.target, flow.label, flow.shape) for flow in figure.flows] == [
        ("reader", "shop", "1 000 hashes", "paid"),
        ("reader", "channel", "10 CR", "paid"),
        ("channel", "shop", "10 CR", "paid"),
    ]
    state = simulation.world.ledger.state(simulation.world.get_canonical().hash)
    earned = state.get_account(application.signers[SHOP].address).balance - 10_000 * COIN
    assert 0 < PAYMENTS * PRICE - earned < COIN // 10  # all except the fee
