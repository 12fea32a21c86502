"""The subjects about signatures, accounts, the places of keys, and real headers."""

import pytest
from btclib.block.genesis import genesis_block

from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit, touch
from app.course.measurements.headers import HEADLINE, forge_block, read_header
from app.terminal.figures.layout import import_painter
from app.views.explorer.inspector.networks import compute_target
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

NEVER = 'goal = { is = "puzzle", holds = "0", says = "Done." }\nsetback = [{ holds = "1", says = "No." }]\n'
SIGNATURE = """
figure = { is = "tree", of = "signature", message = "text", pick = "by", sender = "Ada", inputs = ["text"] }
input = [
  { key = "text", label = "Text", letters = 20, start = "pay Bo 2" },
  { key = "by", label = "By", choices = { copy = "Ada: pay Bo 1", own = "Bo" } },
]
solution = { by = "copy" }
"""
FUNDED = 'before = ["0s pay 7 to wallet/1/owl", "2s mine-block node=0"]\nbegin = "5s"\n'
ACCOUNTS = """
figure = { is = "tree", of = "accounts", words = "{first_words} {next_words} {last_word}", clue = "a bird" }
input = [
  { key = "passphrase", label = "Passphrase", letters = 8 },
  { key = "account", label = "Account", choices = { 0 = "0", 1 = "1" } },
]
solution = { account = "1" }
"""
PLACES = """
figure = { is = "tally", of = "locations", locations = ["flat", "shed"], phone = "flat", spare = 2 }
input = [
  { key = "flat", label = "Flat", max = 2, start = "0" },
  { key = "shed", label = "Shed", max = 2, start = "0" },
  { key = "threshold", label = "Threshold", min = 1, max = 3, start = "1" },
]
"""
GENESIS = f"""
figure = {{ is = "hash", of = "genesis" }}
input = [
  {{ key = "headline", label = "Headline", letters = 80, start = "{HEADLINE}" }},
  {{ key = "rooted", label = "Rooted", letters = 80, start = "{HEADLINE}" }},
]
"""
HEADERS = """
figure = { is = "tree", of = "headers", trusted = "main0", pick = "links" }
input = [{ key = "links", label = "Links", most = 2, choices = { a = "main1", b = "main2", c = "test1", d = "test2" } }]
solution = { links = "a b" }
"""


def use(run, control, value=""):
    touch(run, control, value)
    figure = get_figure(run)
    draw(import_painter(figure), figure)
    return figure


def measure(run, expression):
    return evaluate(expression, build_moment(run).probe)


def test_a_signature_holds_only_for_its_message_and_its_key():
    run = begin(SIGNATURE + NEVER)
    assert use(run, "by-copy").levels[-1][0].value == "invalid"
    valid = use(run, "text", "pay Bo 1")
    assert valid.levels[-1][0].value == "valid"
    assert "pay Bo 1▏" in read(draw(import_painter(valid), valid))
    assert use(run, "by-own").levels[-1][0].value == "invalid"


def test_only_one_account_of_one_passphrase_shows_the_coins():
    run = begin(ACCOUNTS + NEVER, FUNDED)
    assert use(run, "account-1").levels[-1][1].note == "empty"
    card = use(run, "passphrase", "owl").levels[-1][1]
    assert card.note == "7 coins"
    assert measure(run, "address('wallet/1/owl')").replace(" ", "").endswith(card.value.removeprefix("…"))
    assert use(run, "account-0").levels[-1][0].note == "empty"


def test_a_challenge_meets_the_worst_raid_and_the_worst_fire_only_after_the_commit():
    run = begin(PLACES + NEVER, 'kind = "challenge"\n')
    assert not use(run, "shed").has_button
    placed = use(run, "shed")
    assert placed.find_control("shed") is None
    assert [len(column.segments) for column in placed.columns] == [1, 2]
    use(run, "threshold", "2")
    commit(run)
    thief, owner = get_figure(run).columns
    assert (thief.label, len(thief.segments), thief.state) == ("Thief: shed raided", 3, "broken")
    assert (owner.label, len(owner.segments), owner.state) == ("You: shed burnt", 1, "broken")


def test_an_edit_breaks_the_root_and_repairing_that_breaks_the_work():
    run = begin(GENESIS + NEVER)
    assert [digest.state for digest in get_figure(run).digests] == ["holds", "holds"]
    assert [digest.state for digest in use(run, "headline", "All is well").digests] == ["broken", "holds"]
    assert [digest.state for digest in use(run, "rooted").digests] == ["holds", "broken"]


@pytest.mark.parametrize("zeros", range(1, 9))
def test_a_target_begins_with_its_zeros(zeros):
    target = compute_target(forge_block(HEADLINE, HEADLINE, zeros).block.header)
    assert f"{target:064x}".startswith(f"{'0' * zeros}ffff0")


def test_the_headers_are_real():
    assert read_header("main0").hash == genesis_block().header.hash
    assert read_header("test0").hash == genesis_block("testnet").header.hash
    # Any mistake in an earlier header would spoil the work of the last one.
    assert read_header("main5").hash[:4] == read_header("test2").hash[:4] == bytes(4)


def test_headers_after_a_stray_one_are_loose_too():
    run = begin(HEADERS + NEVER)
    use(run, "links-c")
    assert [level[0].state for level in use(run, "links-d").levels[1:3]] == ["broken", "broken"]
    use(run, "links-c")
    use(run, "links-a")
    assert [level[0].state for level in use(run, "links-b").levels[1:3]] == ["holds", "holds"]


def test_each_letter_makes_guessing_26_times_as_long():
    run = begin(HEADERS + NEVER)
    assert measure(run, "guessing_years(1, 13) * 365.25 * 24 * 3600") == pytest.approx(1)
    assert measure(run, "guessing_years(9, 5) / guessing_years(8, 5)") == pytest.approx(26)


@pytest.mark.parametrize(
    "step",
    [
        SIGNATURE.replace(', own = "Bo"', ""),
        ACCOUNTS.replace("letters = 8", 'max = 8, start = "1"'),
        PLACES.replace('phone = "flat"', 'phone = "car"'),
        HEADERS.replace("test1", "test9"),
    ],
    ids=["one signature", "a passphrase that can't be typed", "a phone elsewhere", "an unknown header"],
)
def test_a_lesson_that_does_not_fit_is_refused(step):
    with pytest.raises(InvalidInput):
        get_figure(begin(step + NEVER))
