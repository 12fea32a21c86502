"""Crowdfunding: each project's progress towards its goal, and who gets the money."""

from typing import Final

from app.base.formatting import format_clock_seconds, plural
from app.base.models import Line, NamedValue, Series, Tone
from app.base.text import fit
from app.views.contracts.picture import draw_bar_with_mark
from app.views.contracts.reader import Chart, ContractReader, Story, build_series, build_stairs
from chain.economy.applications.crowdfunding import PROJECTS, Project
from chain.units import COIN, SECOND

CAVEAT: Final = "The chain can't know whether a funded project will ever be delivered."
BAR: Final = 30
FULL: Final = 1.5
"""Right end of a bar, as a multiple of the goal."""
WORDS: Final[tuple[tuple[tuple[str, Tone], ...], ...]] = (
    (("open", "pending"), ("reached", "good")),
    (("failed", "bad"), ("funded", "good")),
)
"""State of a project, indexed by whether its deadline has passed and whether its goal is reached."""
SENTENCES: Final = {
    "Claimed": "{title} is funded: its founder has claimed {amount:coins}.",
    "Refunded": "{title} missed its goal: {who} got all {amount:coins} back.",
    "Pledged": "{who} pledged {amount:coins} for {aim}; {missing}.",
}


def build_story(reader: ContractReader) -> Story:
    shown = [project for project in PROJECTS if reader.is_deployed(project.label)]
    if not shown:
        return Story("Three founders are deploying their projects.")
    fields = list[NamedValue]()
    lines = list[Series]()
    bars = list[Line]()
    for project in shown:
        pledged = reader.list_events(project.label, "Pledged")
        goal = project.goal_coins * COIN
        total = pledged[-1].values["total"] if pledged else 0
        is_over = reader.time_s >= project.deadline_s
        is_reached = total >= goal
        word, tone = WORDS[is_over][is_reached]
        deadline = format_clock_seconds(project.deadline_s * SECOND)
        then = _describe_outcome(reader, project) if is_over else f"until {deadline}"
        fields += [
            NamedValue(
                project.label, project.label, f"{reader.coins(total)} of {project.goal_coins} CR", tone, note=word
            ),
            NamedValue(f"{project.label}-ends", "", then, "muted", note=reader.format_left(project.deadline_s, "over")),
        ]
        points = [(0, 0.0), *((event.time_us, 100 * event.values["total"] / goal) for event in pledged)]
        lines.append(build_stairs(project.label, points, min(reader.time_us, project.deadline_s * SECOND)))
        bar = draw_bar_with_mark(total / goal / FULL, 1 / FULL, BAR)
        bars.append(
            ((f"{fit(project.title, 25)} ", "text"), (bar, tone), (f" {100 * total / goal:4.0f} %  {word}", tone))
        )
    backers = {event.values["who"] for project in shown for event in reader.list_events(project.label, "Pledged")}
    fields += [
        NamedValue("backers", "backers", plural(len(backers), "person", "people")),
        NamedValue("held", "in contracts", reader.coins(sum(reader.get_coins(project.label) for project in shown))),
    ]
    lines.append(build_series("goal", [(0, 100.0), (max(reader.at_us, 1), 100.0)]))
    chart = Chart("Percentage of the goal pledged", tuple(lines), "%", is_area=False)
    return Story(_build_headline(reader, shown), tuple(fields), (chart,), tuple(bars))


def _describe_outcome(reader: ContractReader, project: Project) -> str:
    if reader.list_events(project.label, "Claimed"):
        return "claimed by the founder"
    back = reader.sum_up(project.label, "Refunded")
    return f"{reader.coins(back)} taken back" if back else "unclaimed"


def _build_headline(reader: ContractReader, shown: list[Project]) -> str:
    last = reader.find_last(*(project.label for project in shown))
    if last is None:
        return "Pledging is open. If a project misses its goal, its backers get their money back."
    project = next(project for project in shown if project.label == last.label)
    left = project.goal_coins * COIN - last.values.get("total", 0)
    missing = f"{reader.coins(left)} to go" if left > 0 else "it has reached its goal"
    return reader.fill_template(
        SENTENCES[last.name], last, title=project.title, aim=project.title.lower(), missing=missing
    )
