"""Errors are displayed as sentences, while their text for programs stays the same."""

import pickle

import pytest

from app.course.conditions import parse_condition
from app.run.actions.language import parse_arguments
from chain.contracts.artifact import read_artifact
from chain.contracts.library import load_artifact
from chain.errors import InvalidInput, InvalidScenario, describe_error
from chain.scenario import apply_settings, build, load_scenario
from chain.wording import SPANS

FEES = ("slow", "normal", "fast")


@pytest.mark.parametrize(
    ("error", "message"),
    [
        (InvalidScenario("network.nodes", 0, between=(1, 9)), "network.nodes must be between 1 and 9, not 0."),
        (InvalidInput("amount", "", "more than 0"), "The amount must be more than 0."),
        (InvalidInput("order", "x", "size, colour"), "The order must be size, colour, not 'x'."),
        (InvalidInput("to", "x", "a name", is_key=True), "'to' must be a name, not 'x'."),
        (InvalidInput("fee", "fsat", choices=FEES), "The fee can't be 'fsat'. Did you mean 'fast'?"),
        (InvalidInput("fee", "x", choices=FEES), "The fee can't be 'x'. Choose slow, normal or fast."),
        (InvalidInput("fee", "x", choices=["slow"]), "The fee must be slow, not 'x'."),
        (InvalidInput("fee", "x", choices=[]), "The fee can't be 'x'. There is nothing to choose from."),
        (InvalidInput("memo", 5, "a text", phrase="text"), "The memo must be text, not 5."),
        (InvalidInput("interval", 4, SPANS), "The interval needs a unit, such as 4s or 4m."),
    ],
)
def test_describes_an_invalid_value(error: InvalidInput, message: str) -> None:
    assert describe_error(pickle.loads(pickle.dumps(error))) == message


def test_offers_only_the_closest_of_many_choices() -> None:
    names = [f"name{number}" for number in range(50)]
    assert describe_error(InvalidInput("lesson", "x7", choices=names)).count("name") == 5


def test_choices_and_ranges_keep_their_form_for_programs() -> None:
    assert str(InvalidInput("fee", "x", choices=FEES)) == "fee: 'x' is not allowed; allowed: slow, normal, fast"
    assert str(InvalidInput("node", 8, between=(0, 7))) == "node: '8' is not allowed; allowed: 0 to 7"


def test_a_sentence_changes_only_what_is_displayed() -> None:
    error = pickle.loads(pickle.dumps(InvalidInput("node", 8, "0 to 7", sentence="There is no node 8.")))
    assert describe_error(error) == "There is no node 8."
    assert str(error) == str(InvalidInput("node", 8, "0 to 7"))
    gathered = InvalidInput.gather(error.list_mistakes())
    assert (describe_error(gathered), str(gathered)) == ("There is no node 8.", str(error))


def test_does_not_offer_required_arguments_as_choices() -> None:
    with pytest.raises(InvalidInput) as caught:
        parse_condition("virtual_bytes(1) > 0")
    assert describe_error(caught.value).endswith("can't be 1. Write virtual_bytes(inputs, outputs).")
    world = build(load_scenario("", "empty"), 1).world
    with pytest.raises(InvalidInput) as caught:
        parse_arguments(world, load_artifact("token", 8).abi.get_function("transfer"), ["Ana"])
    assert describe_error(caught.value) == "transfer(receiver, amount) takes 2 arguments, not 1."


def test_says_that_a_file_has_no_contract() -> None:
    with pytest.raises(InvalidInput) as caught:
        read_artifact(b'{"name": "site", "version": "1.0.0"}')
    assert describe_error(caught.value).startswith("This file contains no contract.")


def refuse(text: str) -> str:
    with pytest.raises(InvalidScenario) as caught:
        load_scenario(text, "week")
    return describe_error(caught.value)


def test_names_the_table_that_a_key_belongs_in() -> None:
    header = refuse("[consensus]\nnodes = 4").partition("It belongs under ")[2].removesuffix(".")
    scenario = load_scenario(f"{header}\nnodes = 4", "week")
    assert scenario.network.nodes == 4
    with pytest.raises(InvalidScenario) as caught:
        apply_settings(scenario, ["consensus.nodes=5"])
    key = describe_error(caught.value).partition("Did you mean ")[2].removesuffix("?")
    assert apply_settings(scenario, [f"{key}=5"]).network.nodes == 5


@pytest.mark.parametrize("written", ["0,5", '"0,5"', "0,5  # slowly"])
def test_advises_a_decimal_point(written: str) -> None:
    number = refuse(f"[traffic]\nrate_per_s = {written}").partition("Use a decimal point: ")[2].removesuffix(".")
    assert load_scenario(f"[traffic]\nrate_per_s = {number}", "week").traffic.rate_per_s == 0.5


def test_advises_no_decimal_point_where_it_could_be_wrong() -> None:
    assert refuse("[traffic]\nrate_per_s = 1,000").endswith("Write 1000 or 1.000.")
    assert refuse("[traffic]\nrate_per_s = 20000,5").endswith("must be a number from 0 to 10000.")
    assert refuse("[network]\nnodes = 4,5").endswith("must be a whole number.")


@pytest.mark.parametrize(
    ("command", "line", "message"),
    [
        ("partition", "for = 30", 'event[0].for needs a unit, such as "30s" or "30m".'),
        ("partition", 'for = "soon"', "event[0].for can't be 'soon'."),
        ("partition", 'for = "0s"', "event[0].for: The time must be longer than zero."),
        ("lag", "by = 3", 'event[0].by needs a unit, such as "3s" or "3m".'),
    ],
)
def test_reports_the_span_of_an_event_under_its_key_and_line(command: str, line: str, message: str) -> None:
    with pytest.raises(InvalidScenario) as caught:
        load_scenario(f'[[event]]\nat = "1m"\ncommand = "{command}"\n{line}\n', "week")
    assert f"line 4: {message}" in describe_error(caught.value)
