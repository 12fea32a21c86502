"""The shared house: its shareholders, the rent paid and collected, and deeds of whole houses."""

from typing import Final

from app.base.formatting import format_count, plural
from app.base.models import Line, NamedValue
from app.views.contracts.picture import draw_bar
from app.views.contracts.reader import NOBODY, Chart, ContractReader, Story, build_series
from chain.economy.applications.shared_house import HOUSE, SHARES
from chain.units import Address

CAVEAT: Final = "The chain can't know if the house exists or if a court would accept the deed."
BAR_CELLS: Final = 24
LATEST: Final = 5
SENTENCES: Final = {
    "RentPaid": "The tenant paid {amount:2} CR in rent: {per_share:4} CR per share.",
    "RentClaimed": "{holder} collected {amount:2} CR in rent.",
    "new shares": "The contract now holds the deed, and the {receiver} has all {amount} shares.",
    "moved shares": "{sender} transferred {shares} to {receiver}; any rent already earned still belongs to {sender}.",
    "new house": "The registry issued deed {token_id}, {house}, to {receiver}.",
    "moved house": "{sender} transferred the deed for {house} to {receiver}.",
}


def build_story(reader: ContractReader) -> Story:
    if not reader.is_deployed("deed") or not reader.read("deed", "totalSupply"):
        return Story("The land registry opens and issues the deed to a house as an NFT.")
    owner = reader.read("deed", "ownerOf", HOUSE)
    house = reader.read("deed", "tokenURI", HOUSE)
    if not reader.is_deployed("fraction") or not reader.read("fraction", "totalSupply"):
        name = reader.name(owner)
        return Story(f"The {name} owns a whole house and is about to divide it into {format_count(SHARES)} shares.")
    total, paid, waiting = (reader.read("fraction", f"rent_{kind}") for kind in ("total", "paid", "waiting"))
    owners = [(who, count, reader.read("fraction", "claimable", who)) for who, count in reader.list_owners("fraction")]
    claimable = sum(due for _, _, due in owners)
    transfers = [event.values["token_id"] for event in reader.list_events("deed", "Transfer")]
    is_right = paid + claimable + waiting == total
    holder_fields = [
        NamedValue(f"holder-{rank}", reader.name(who), plural(count, "share"), note=f"{reader.coins(due, 2)} due")
        for rank, (who, count, due) in enumerate(owners)
        if count or due
    ]
    other_deeds = [deed for deed in dict.fromkeys(reversed(transfers)) if deed != HOUSE]
    deed_fields = [
        NamedValue(
            f"deed-{deed}",
            f"deed {deed}, {transfers.count(deed) - 1} ×",
            reader.read("deed", "tokenURI", deed),
            "muted",
            note=reader.name(reader.read("deed", "ownerOf", deed)),
        )
        for deed in other_deeds[:LATEST]
    ]
    fields = (
        NamedValue("house", "the house", house, "strong", note="deed 1"),
        reader.build_holder_field("owner", "owned by", owner, note=plural(SHARES, "share")),
        NamedValue(
            "rent", "rent paid", reader.coins(total), note=f"{len(reader.list_events('fraction', 'RentPaid'))} ×"
        ),
        NamedValue("paid", "collected", reader.coins(paid), "good"),
        NamedValue("claimable", "claimable", reader.coins(claimable), "warning" if claimable else "muted"),
        NamedValue("waiting", "waiting", f"{format_count(waiting)} units", "muted", note="not yet divisible"),
        NamedValue("sum", "adds up", "✔ to the unit" if is_right else "✖ no", "good" if is_right else "bad"),
        NamedValue("share", "per share", reader.coins(reader.read("fraction", "rent_per_share"))),
        *holder_fields,
        NamedValue(
            "deeds", "other houses", plural(reader.read("deed", "totalSupply") - 1, "deed"), note="× transferred"
        ),
        *deed_fields,
    )
    came, taken = (reader.list_amounts("fraction", **{name: 1}) for name in ("RentPaid", "RentClaimed"))
    lines = build_series("paid", reader.add_up(came)), build_series("collected", reader.add_up(taken))
    return Story(_build_headline(reader), fields, (Chart("Rent", lines, "CR"),), _draw(reader, house, owners))


def _build_headline(reader: ContractReader) -> str:
    last = reader.find_last("fraction", "deed", names=("Transfer", "RentPaid", "RentClaimed"))
    assert last is not None
    values = last.values
    key = last.name
    if key == "Transfer":
        change = "new" if values["sender"] == NOBODY else "moved"
        asset = "house" if "token_id" in values else "shares"
        key = f"{change} {asset}"
    house = reader.read("deed", "tokenURI", values.get("token_id", HOUSE))
    return reader.fill_template(SENTENCES[key], last, house=house, shares=plural(values.get("amount", 0), "share"))


def _draw(reader: ContractReader, house: str, owners: list[tuple[Address, int, int]]) -> tuple[Line, ...]:
    """Draw the deed, its shares, and a bar for each holder."""
    lines: list[Line] = [((f"deed 1, {house}", "strong"), ("  ─▶  ", "muted"), (f"{SHARES} shares", "accent"))]
    shown = [(who, count) for who, count, _ in owners if count]
    for rank, (who, count) in enumerate(shown, 1):
        joint = "└" if rank == len(shown) else "├"
        bar = draw_bar(count / shown[0][1], BAR_CELLS)
        lines.append(((f"  {joint}─ {reader.name(who):<12} ", "muted"), (bar, "good"), (f" {count:>4}", "text")))
    return tuple(lines)
