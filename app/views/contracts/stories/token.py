"""The token sale: lots sold, progress towards the goal, and the largest holders."""

from typing import Final

from app.base.formatting import format_clock_seconds, format_count, plural
from app.base.models import NamedValue
from app.views.contracts.reader import Chart, ContractReader, Story, build_series
from chain.economy.applications.token import TOKEN

OPENING = "The founder is deploying the token and its sale contract."
CAVEAT: Final = "The chain can't know whether the token will ever be worth anything."
MAX_OWNERS = 5
QUESTIONS = ("sold_lots", "goal_lots", "cap_lots", "price_per_lot", "deadline_s")


def build_story(reader: ContractReader) -> Story:
    sold, goal, cap, price, end_s = (reader.read("token_sale", question) for question in QUESTIONS)
    owners = reader.list_owners("token")[:MAX_OWNERS]
    total = reader.read("token", "totalSupply")
    owner_fields = [
        NamedValue(f"owner-{rank}", reader.name(who), f"{amount // TOKEN} tokens", note=f"{100 * amount / total:.1f} %")
        for rank, (who, amount) in enumerate(owners)
        if amount
    ]
    fields = (
        NamedValue("sold", "sold", f"{format_count(sold)} of {format_count(cap)} lots", "strong"),
        NamedValue(
            "goal",
            "goal",
            f"{format_count(goal)} lots",
            "good" if sold >= goal else "warning",
            note="reached" if sold >= goal else f"{format_count(goal - sold)} missing",
        ),
        NamedValue("raised", "raised", reader.coins(sold * price)),
        NamedValue("price", "a lot", reader.coins(price), "muted"),
        NamedValue(
            "until",
            "sale ends",
            format_clock_seconds(end_s * 10**6),
            "muted",
            note="open" if reader.time_s < end_s else "over",
        ),
        NamedValue("moves", "transfers", format_count(len(reader.list_events("token", "Transfer")))),
        *owner_fields,
    )
    lots = 0
    points = [(0, 0.0)]
    for event in reader.list_events("token_sale", "Bought"):
        lots += event.values["lots"]
        points.append((event.time_us, lots))
    target = [(0, float(goal)), (max(reader.at_us, 1), float(goal))]
    chart = Chart("Lots sold", (build_series("sold", points), build_series("goal", target)), "lots")
    headline = _build_headline(reader, sold, goal, reader.time_s < end_s)
    main = ("sold", "goal", "price", "until", *(field.key for field in owner_fields))
    return Story(headline, fields, (chart,), main_fields=main)


def _build_headline(reader: ContractReader, sold: int, goal: int, is_open: bool) -> str:
    bought = reader.list_events("token_sale", "Bought")
    if is_open and bought:
        last = bought[-1].values
        done = "the goal has been reached" if sold >= goal else f"{format_count(goal - sold)} more to reach the goal"
        return f"{reader.name(last['buyer'])} bought {plural(last['lots'], 'lot')}; {done}."
    if reader.read("token_sale", "state") == "waiting":
        return "The sale won't start until the founder transfers the tokens to the sale contract."
    if is_open:
        return "The sale is open; there are no buyers yet."
    if sold < goal:
        return "The goal was missed: buyers get their money back without having to trust the founder."
    return "The goal was reached: buyers can claim their tokens and transfer them."
