"""The manual's search finds what a newcomer means."""

import pytest

from app.views.manual.pages import read_pages
from app.views.manual.search import search

FIRST_HITS = {
    "wallet": "wallet-guide",
    "teaching": "teaching-guide",
    "write a lesson": "lessons-guide",
    "revoke": "wallet",
    "recovery phrase": "wallet",
    "Why does my payment wait?": "wallet",
    "fee": "glossary",
    "what is gas": "glossary",
    "mempool": "glossary",
    "double spending": "attacks",
    "selfish mining": "attacks",
    "how do I save a run": "saves",
    "install": "installing",
    "keys": "keys",
    "seven screens": "first-steps",
    "phones can't connect": "troubleshooting",
    "disk is full": "troubleshooting",
    "homework": "homework",
    "tendermint": "protocols/tendermint",
    "nft": "contracts/deed",
}


@pytest.mark.parametrize(("query", "page"), FIRST_HITS.items())
def test_the_first_hit_is_about_the_subject(query, page):
    assert search(query)[0].section.page == page


def test_a_word_is_not_found_inside_another():
    assert search("partition")
    assert not search("artition")


def test_a_row_of_a_table_is_an_excerpt_of_its_own():
    excerpts = [match.excerpt for match in search("revoke-sending")]
    assert "revoke-sending: account · Forbid an account to send transactions." in excerpts
    assert not [passage for section in read_pages()["keys"] for passage in section.passages if "---" in passage]


async def test_a_hit_names_its_page_and_shows_the_sentence(start_still):
    async with start_still((80, 24), 1, views=("network",)) as (app, pilot):
        await app.run_command("app.manual")
        await pilot.pause()
        await pilot.type("faucet")
        assert "Glossary: Faucet: an account that gives practice coins" in app.get_text()
        assert "Accounts and fees" in app.get_text()


@pytest.mark.slow
def test_the_beginning_of_a_title_finds_such_a_title_first():
    for opening, *sections in list(read_pages().values())[::4]:
        typed = opening.title[:-1]
        assert search(typed)[0].section.title.startswith(typed)
        for section in sections[-1:]:
            first = search(section.title[:-1])[0].section
            assert first.page == "glossary" or first.title.lower().startswith(section.title[:-1].lower())
