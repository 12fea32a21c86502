"""The glossary. Its entries are in glossary.md, of which docs/glossary.md is a copy."""

import re
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

PAGE: Final = Path(__file__).with_suffix(".md")
EVERYDAY: Final = (
    "account",
    "announce",
    "block",
    "chain",
    "coin",
    "command",
    "confirmed",
    "cursor",
    "depth",
    "expired",
    "fee",
    "future",
    "head",
    "interval",
    "key",
    "link",
    "member",
    "moment",
    "node",
    "push",
    "receipt",
    "recording",
    "refused",
    "replay",
    "run",
    "save",
    "scenario",
    "seal",
    "seed",
    "supply",
    "unit",
    "visit",
    "weight",
    "work",
)
"""Terms that occur too often, or too often in another sense, to be links."""
OTHER_SENSES: Final = ("at stake", "e-mail address", "IP address", "proof of safety")
"""Phrases that contain a term without meaning it."""
VARIANTS: Final = {
    "Byzantine": ("Byzantine fault",),
    "Censorship": ("censor",),
    "Collusion": ("collude", "colluding"),
    "Confirmations": ("confirmation",),
    "Contract": ("smart contract",),
    "Deploy": ("deployed",),
    "Double spend": ("double spending",),
    "Eclipse attack": ("eclipse", "eclipsed"),
    "Equivocation": ("equivocate",),
    "Finality (✔)": ("final", "finalise", "finalised", "finalising", "finalize", "finalized"),
    "Finality by depth": ("probabilistic finality",),
    "FLP impossibility": ("FLP",),
    "Front-running": ("front-run",),
    "Genesis": ("genesis block",),
    "Multisig account": ("multisig",),
    "Permissioned": ("permissionless",),
    "PH, TH": ("TH/s",),
    "Proof of work (PoW)": ("proofs of work",),
    "Recovery phrase": ("seed phrase",),
    "Reorg": ("reorganisation",),
    "Revert": ("reverted",),
    "Slashing": ("slashed",),
    "Tip": ("priority fee",),
    "UTXO": ("unspent output", "unspent transaction output"),
}
"""Other wordings that link to an entry. Plurals, hyphens and what a term has in brackets need no mention."""


class GlossaryEntry(NamedTuple):
    """A term and its meaning."""

    term: str
    meaning: str


@cache
def read_glossary() -> tuple[GlossaryEntry, ...]:
    """Return all entries, sorted by term."""
    found = re.findall(r"^- \*\*(.+?)\*\*: (.+?)\n(?! )", PAGE.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)
    plain = [(term, re.sub(r"\[(.+?)\]\(.+?\)|[*`]", r"\1", " ".join(meaning.split()))) for term, meaning in found]
    return tuple(GlossaryEntry(term, meaning) for term, meaning in sorted(plain, key=lambda entry: entry[0].lower()))


def _normalise(wording: str) -> str:
    return re.sub(r"[\s–-]", " ", wording.lower())


@cache
def _index_wordings() -> dict[str, str]:
    """Return the term to which each wording links, or an empty text for one that is no link."""
    terms = dict.fromkeys(map(_normalise, OTHER_SENSES), "")
    for term, _ in read_glossary():
        name, _, bracketed = term.removesuffix(")").partition(" (")
        if name.lower() in EVERYDAY or bracketed.startswith("of "):  # “Branch (of a run)” is a second sense
            continue
        for wording in filter(None, (name, bracketed, *VARIANTS.get(term, ()))):
            terms[_normalise(wording)] = term
    return terms


@cache
def _build_term_pattern() -> re.Pattern[str]:
    longest_first = sorted(_index_wordings(), key=len, reverse=True)
    choices = "|".join(re.escape(wording).replace(r"\ ", r"[\s–-]") for wording in longest_first)
    return re.compile(rf"\b({choices})(?:s|es)?\b", re.IGNORECASE)


def find_terms(text: str) -> list[tuple[int, int, str]]:
    """Return the start, the end and the term of the first mention of each entry in a text."""
    found: dict[str, tuple[int, int, str]] = {}
    for match in _build_term_pattern().finditer(text):
        if term := _index_wordings().get(_normalise(match[1])):
            found.setdefault(term, (match.start(), match.end(), term))
    return [*found.values()]


def define_terms(text: str) -> list[str]:
    """Return a paragraph for each entry that a text mentions."""
    meanings = dict(read_glossary())
    return [f"{term}: {meanings[term]}" for _, _, term in find_terms(text)]


def find_entries(text: str) -> list[GlossaryEntry]:
    """Return matching entries: first terms that begin with the text, then terms that contain it, then mentions."""
    wanted = " ".join(text.lower().split())
    if not any(wanted in entry.term.lower() for entry in read_glossary()):
        wanted = _index_wordings().get(_normalise(wanted), "").lower() or wanted
    ranked = [
        ((not entry.term.lower().startswith(wanted), wanted not in entry.term.lower()), entry)
        for entry in read_glossary()
    ]
    return [
        entry
        for _, entry in sorted(ranked, key=lambda pair: pair[0])
        if wanted in f"{entry.term} {entry.meaning}".lower()
    ]
