"""Errors are displayed as sentences, while their text for programs stays the same."""

import pickle

import pytest

from chain.errors import InvalidInput, InvalidScenario, describe_error
from chain.scenario import load_scenario
from chain.wording import SPANS

MANY = ", ".join(f"name{number}" for number in range(50))


@pytest.mark.parametrize(
    ("thing", "value", "allowed", "message"),
    [
        ("network.nodes", 0, "1 to 20000", "network.nodes must be between 1 and 20000, not 0."),
        ("amount", "", "more than 0", "The amount must be more than 0."),
        ("weights", "x", "numbers, such as 2 1", "The weights can't be 'x'. They must be numbers, such as 2 1."),
        ("address", "x", "one that exists", "The address can't be 'x'. It must be one that exists."),
        ("to", "x", "a name", "'to' must be a name, not 'x'."),
        ("fee", "fsat", "slow, fast", "The fee can't be 'fsat'. Did you mean 'fast'?"),
        ("fee", "x", "one of slow, normal, fast", "The fee can't be 'x'. Choose slow, normal or fast."),
        ("seal", "x", "Clique, whose keys exist", "The seal can't be 'x'. It must be Clique, whose keys exist."),
        ("interval", 4, SPANS, "The interval needs a unit, such as 4s or 4m."),
        ("network.regions", ("x",), "NA, EU", "network.regions can't be ['x']. Choose NA or EU."),
    ],
)
def test_describes_an_invalid_value(thing: str, value: object, allowed: str, message: str) -> None:
    assert describe_error(InvalidInput(thing, value, allowed)) == message


def test_offers_only_the_closest_of_many_choices() -> None:
    assert describe_error(InvalidInput("lesson", "x7", MANY)).count("name") == 5


def test_a_sentence_changes_only_what_is_displayed() -> None:
    error = pickle.loads(pickle.dumps(InvalidInput("node", 8, "0 to 7", sentence="There is no node 8.")))
    assert describe_error(error) == "There is no node 8."
    assert str(error) == str(InvalidInput("node", 8, "0 to 7"))


def test_a_long_list_with_an_alternative_offers_only_the_closest_names():
    names = ", ".join(["classroom", *(f"other-{number}" for number in range(30))])
    message = describe_error(InvalidInput("scenario", "clasroom", f"{names}, or a moment"))
    assert message == "The scenario can't be 'clasroom'. Did you mean 'classroom'? You can also use a moment."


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
