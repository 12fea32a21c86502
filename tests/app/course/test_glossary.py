"""The glossary: one text for the program and the documentation, with a search."""

from pathlib import Path
from typing import Any

import pytest
from textual.widgets import Static

from app.course.glossary import PAGE, VARIANTS, find_entries, find_terms, read_glossary
from app.terminal.course.glossary import GlossaryScreen


def test_the_manual_has_the_same_glossary() -> None:
    page = Path(__file__).parents[3] / "docs" / "glossary.md"
    assert page.read_text("utf-8") == PAGE.read_text("utf-8"), "copy app/course/glossary.md to docs/glossary.md"


def test_entries_are_plain_sentences() -> None:
    entries = read_glossary()
    assert len(entries) > 100
    assert all(not set("*[]`") & set(entry.meaning) and entry.meaning.endswith((".", ")")) for entry in entries)


def test_search_ranks_prefix_matches_first() -> None:
    assert find_entries("block")[0].term == "Block"
    assert find_entries(" STAKE ")[0].term == "Stake"
    assert "Slashing" in [entry.term for entry in find_entries("stake")]
    assert find_entries("[/red]") == []


@pytest.mark.parametrize(
    "word", ["blockchain", "ledger", "node", "wallet", "tx", "PoW", "proof of stake", "finality", "✔", "peer", "miner"]
)
def test_words_of_the_first_screens_have_an_entry_of_their_own(word: str) -> None:
    assert word.lower() in find_entries(word)[0].term.lower()


@pytest.mark.parametrize(
    ("words", "term"),
    [
        ("double spending", "Double spend"),
        ("proof-of-work", "Proof of work (PoW)"),
        ("finalise", "Finality (✔)"),
        ("UTXOs", "UTXO"),
        ("Soft forks", "Soft fork"),
        ("maximal extractable value", "MEV (maximal extractable value)"),
    ],
)
def test_usual_wordings_link_to_their_entry_and_find_it(words: str, term: str) -> None:
    assert find_terms(f"On {words}.") == [(3, 3 + len(words), term)]
    assert find_entries(term)[0].term == term
    assert find_entries(words.removesuffix("s"))[0].term == term


def test_words_in_an_everyday_sense_are_not_links() -> None:
    assert find_terms("Work out what is at stake, count heads, and save the IP addresses of all members.") == []


def test_every_link_opens_its_own_entry() -> None:
    terms = [entry.term for entry in read_glossary()]
    assert set(VARIANTS) <= set(terms)
    assert [find_entries(term)[0].term for term in terms] == terms


async def test_a_key_opens_the_glossary_and_typing_searches(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("h")
        rows = app.get_text().split("\n")
        y = next(index for index, row in enumerate(rows) if "press M" in row)
        await pilot.click(offset=(rows[y].index("press M"), y))
        assert isinstance(app.screen, GlossaryScreen)
        await pilot.press(*"nonce")
        assert str(app.screen.query_one(Static).content).startswith("Nonce  ")
        assert "Allowance" not in app.get_text()
        await pilot.press("escape")
        assert not isinstance(app.screen, GlossaryScreen)
