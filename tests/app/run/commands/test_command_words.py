"""Commands are told in whole sentences, from the side of whoever gave them."""

from typing import get_args

import pytest
from msgspec.structs import replace

from app.base.storage.saves import Saves
from app.run.actions.language import parse_actions
from app.run.commands.command_words import describe_command, name_command
from app.run.faults.fault_words import describe_fault, name_nodes
from app.run.faults.syntax import parse_fault
from app.run.payments.transaction_words import YOU
from app.run.saves.last_run import build_document, continue_document
from app.run.saves.saving import save_session
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.session import Session
from app.run.sharing import write_line
from app.run.tag import LESSON
from app.timeline.captions import build_caption
from app.timeline.timeline import get_timeline
from app.views.network.node import build_events
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.replay import record
from chain.scenario import EventParameters, apply_settings, build
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.units import COIN, SECOND, NodeId, Span, TimeUs

STRANGER = bytes(range(20))
EXAMPLES = [
    *(kind() for kind in c.FAULTS.values()),
    *(kind(3) for kind in (c.LeaveNode, c.MineBlock, c.StopNode, c.StartNode, c.CutNode, c.ReconnectNode)),
    *(kind(3, 4) for kind in (c.CutLink, c.OpenLink, c.WithdrawProposal, c.SetHashRate, c.DepositStake, c.Reorg)),
    *(c.SetLag(3, extra_us) for extra_us in (0, SECOND)),
    *(c.SetLinkLag(3, 4, extra_us) for extra_us in (0, SECOND)),
    *(c.ProposeSigner(3, 4, authorize) for authorize in (True, False)),
    *(c.TurnByzantine(3, behaviour) for behaviour in ("honest", "silent")),
    *(kind(3, STRANGER, COIN) for kind in (c.RequestCoins, c.SetBalance)),
    *(kind(3, "send") for kind in (c.GrantAccess, c.RevokeAccess)),
    *(kind(STRANGER) for kind in (c.GrantSending, c.RevokeSending, c.DropTransactions)),
    *(c.SetTraffic(rate) for rate in (0, 1500)),
    *(c.PlayWarGame(teams, 10) for teams in (0, 2)),
    *(c.Partition(where=where) for where in ("all", "bridge", "europe-asia")),
    c.Partition(((1, 2), (3,))),
    c.Lag(where="n03-n04"),
    c.TurnByzantine(3, "censoring", (STRANGER,)),
    c.TakeNode(3, "Ana", STRANGER),
    c.Heal(),
    c.ExitValidator(3),
    c.DoubleSpend(3, 4, COIN, 6),
    c.Redraw(1),
    c.SharePayload(3, b"", b"", b"", ()),
    c.SetAccount(3, STRANGER),
    c.SetNextBlock(3),
    c.SetPayee(3, STRANGER),
    c.SetPayee(3),
    c.PublishContract(3, b""),
    c.DropTransactions(),
    c.StartTwin(3, 4),
    c.HoldMessages((0, 1), (2,), 10**6, 10**7),
    c.GrantSending(b""),
]


def open_run(*settings, **changes):
    scenario = apply_settings(read_shipped_scenario("classroom"), ("traffic.rate_per_s=0", *settings))
    return Session(build(replace(scenario, **changes), 7), is_playing=False)


def act(session, text):
    [(_, plan)] = parse_actions([f"0s {text}"])
    for command in plan(session.simulation):
        session.simulation.submit(command)
    return build_caption(session)


def wait(session, seconds):
    session.simulation.run_until(TimeUs(session.now_us + seconds * SECOND))
    session.go_live()
    return build_caption(session)


def build_payment(world):
    signed = world.sign_action(get_people(world)[0], NodeId(0), Transfer(STRANGER, COIN), 1, 8)
    return c.SubmitTransaction(0, encode_transaction(signed))


def test_every_command_has_its_sentences():
    world = open_run().simulation.world
    commands = [*EXAMPLES, build_payment(world)]
    assert set(map(type, commands)) == set(get_args(c.Command))
    for command in commands:
        done = describe_command(world, command, YOU)
        happened = describe_command(world, command)
        assert done.startswith("You ") or isinstance(command, c.TakeNode | c.LeaveNode), done
        assert "You" not in happened
        assert done.endswith(".")
        assert happened.endswith(".")
        assert name_command(world, command)[0].isupper()


@pytest.mark.parametrize(
    ("action", "caption"),
    [
        ("stop-node node=3", "You switched off n03."),
        ("mine-block node=3", "You had n03 mine a block."),
        ("faucet", "You asked the faucet for 100 CR."),
        ("stop 6 7 8 9", "You switched off n06, n07, n08 and n09."),
        ("stop 5 6 7 8 9", "You switched off n05, n06, n07 and 2 others."),
        ("partition north america", "You cut North America off from the others."),
        ("partition north-america-europe", "You cut the links between North America and Europe."),
        ("traffic 1/s", "You had people try to make one payment a second."),
        ("set-traffic per_1000_s=1500", "You had people try to make 1.5 payments a second."),
        ("set-lag node=3 extra_us=2000000", "You delayed n03's messages by 2.0 s."),
        ("turn-byzantine node=3 behaviour=silent", "You made n03 dishonest: it says nothing, though it runs."),
        ("pay 5 to Ana", "Your payment of 5 CR to Ana is waiting for a block."),
        ("pay 5 to Ana from Omar", "Omar's payment of 5 CR to Ana is waiting for a block."),
    ],
)
def test_the_caption_says_what_the_user_did(action, caption):
    assert act(open_run(), action) == caption


def test_a_payment_is_paid_only_once_a_block_has_it():
    session = open_run()
    act(session, "pay 5 to Ana")
    act(session, "mine-block node=0")
    assert wait(session, 1) == "You paid Ana 5 CR. It is in block 1."
    refusal = act(session, "pay 99999 to Ana")
    assert refusal.startswith("Your payment of 99 999 CR to Ana was refused. The account needs")


def test_nobody_is_named_for_the_events_of_a_scenario_or_the_end_of_a_fault():
    session = open_run(event=(EventParameters(Span(SECOND), parse_fault("stop 3 4 for 2s")),))
    assert wait(session, 2) == "n03 and n04 were switched off."
    assert wait(session, 1) == "n03 and n04 are running again."


def test_what_a_lesson_has_prepared_is_not_the_learners():
    author = open_run(name=f"{LESSON}sample")
    act(author, "stop-node node=3")
    assert build_caption(Session(author.simulation)) == "n03 was switched off."
    act(author, "pay 5 to Ana")
    session = Session(author.simulation, is_playing=False)
    assert build_caption(session).startswith("Your account's payment of 5 CR to Ana")
    assert act(session, "stop-node node=4") == "You switched off n04."
    assert act(session, "pay 5 to you from Omar").startswith("Omar's payment of 5 CR to you")
    assert act(session, "pay 5 to Ana from shop").startswith("cr1")


def list_marks(session):
    session.is_playing = False
    while not session.is_at_rest:
        session.tick(0)
    return [mark.label for mark in get_timeline(session.simulation.world).build_marks(session)]


def test_saves_and_branches_know_from_where_on_a_shared_run_is_the_users(tmp_path):
    sender = open_run()
    act(sender, "stop-node node=3")
    session = build_session(write_line(sender.simulation, sender.now_us), None, None)
    assert list_marks(session) == ["n03 was switched off."]
    act(session, "stop-node node=4")
    marks = ["n03 was switched off.", "You switched off n04."]
    document = build_document(session)
    assert list_marks(session.branch()) == marks
    saves = Saves(tmp_path / "saves", tmp_path / "shipped", print)
    save_session(saves, session, "mine")
    assert list_marks(build_session(None, None, saves.read("mine"))) == marks
    assert list_marks(continue_document(document, lambda _: None, 1000)) == marks
    assert list_marks(build_session(None, None, record(session.simulation)))[1] == "n04 was switched off."


def test_a_nodes_page_has_the_same_sentence():
    session = open_run()
    assert act(session, "cut-node node=3") in [event.text for event in build_events(session, 3, session.now_us)]


def test_a_class_names_its_teacher_and_its_participants():
    session = open_run()
    world = session.simulation.world
    session.submit(c.TakeNode(3, "asia", STRANGER))  # not to be mistaken for the region
    assert act(session, "stop 3 japan") == "The teacher switched off asia and Japan."
    assert describe_fault(parse_fault("stop n3"), name_nodes(world)) == "asia: switched off"
    assert act(session, "heal") == "The teacher healed the network."
    session.submit(c.MineBlock(3, template=()))
    events = [event.text for event in build_events(session, 3, session.now_us)]
    assert "Asia had their own node mine a block." in events
