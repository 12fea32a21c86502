"""Measure what an exam gives to a student who has understood nothing.

::

    python tools/exam_odds.py exam-foundations [--seeds 100]
    python tools/exam_odds.py exam-foundations-refunds

Guessing answers at random among what the figure offers. A recipe is a rule that needs no understanding, such as “the
third”, “the two with the smallest number”, “the longest label”, “half-way along the slider” or “the first number in the
text”. The best recipe is chosen afterwards, for each task apart, on the same seeds. Few seeds flatter it.
"""

import argparse
import random
import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from statistics import fmean
from typing import Final, NamedTuple

from app.course.catalogue import find_lesson
from app.course.driver import LessonRun
from app.course.gestures import list_figures
from app.course.lesson import Lesson, StepInput, Values
from app.course.solving import copy_run, iter_solution, play_entries
from app.course.syllabus import list_exams
from app.figures.model import Control, Drag, Pick
from chain.errors import InvalidInput

GUESSES: Final = 6
"""Random answers on each seed."""
COMMON: Final = 3
"""How many of the most frequent right answers are tried as recipes."""
NUMBERS: Final = 3
"""How many of the numbers in a label are tried for sorting."""
STOPS: Final = 10
"""Into how many lengths a slider is divided."""
Recipes = dict[str, str]
"""The entry that each recipe gives, by its name."""


class Odds(NamedTuple):
    """The shares of seeds on which a task is answered rightly."""

    solved: float
    guessed: float
    by_recipe: float
    recipe: str


class Paper:
    """A task on one seed."""

    def __init__(self, task: Lesson, seed: int) -> None:
        self.task = task
        self.run: LessonRun = next(iter_solution(task, seed))
        self.run.leave_moment()
        self.step = self.run.progress.step
        self.solution = self.run.progress.build_solution(self.run.world, self.run.session.now_us)
        self.controls = [control for figure in list_figures(self.run) for control in figure.controls]
        self._verdicts: dict[tuple[str, ...], bool] = {}

    def accepts(self, entries: Values) -> bool:
        """Return whether an answer is right. Most figures enter several picks in the order of the choices."""
        ordered = {
            field.key: " ".join(key for key in field.choices if key in entries[field.key].split())
            for field in self.step.input
            if field.takes_several
        }
        return self._judge(entries | ordered) or self._judge(entries)

    def _judge(self, entries: Values) -> bool:
        key = tuple(entries[field.key] for field in self.step.input)
        if key not in self._verdicts:
            self._verdicts[key] = self.step.is_complete(entries) and self._play(entries)
        return self._verdicts[key]

    def _play(self, entries: Values) -> bool:
        if self.step.is_puzzle:
            try:
                return self.run.progress.solves(self.run.world, self.run.session.now_us, entries)
            except InvalidInput:
                return False
        run = copy_run(self.task, self.run)
        run.enter(entries)
        return play_entries(run)

    def list_options(self, field: StepInput) -> dict[str, str]:
        """Return what the figure offers for an input, in its order: each entry with its label."""
        for control in self.controls:
            if isinstance(control, Drag) and control.key == field.key:
                entries = (control.apply(str(value))[field.key] for value in range(control.least, control.most + 1))
                return {entry: field.labels.get(entry, entry) for entry in entries}
        picked = {entry: control.label for control in self.controls if (entry := read_pick(control, field))}
        if len(picked) > 2 or not (field.choices or field.max > field.min):
            return picked
        return field.labels or {str(number): str(number) for number in range(field.min, field.max + 1)}

    def guess(self, dice: random.Random) -> Values:
        """Return a random answer."""
        entries = dict(self.solution)
        for field in self.step.input:
            options = [*self.list_options(field)] if not field.letters else [""]
            count = dice.randint(max(1, field.least), field.most) if field.takes_several else 1
            entries[field.key] = " ".join(dice.sample(options, min(count, len(options))))
        return entries

    def list_recipes(self, field: StepInput) -> Recipes:
        """Return the entries that the recipes give for an input."""
        if field.letters:
            return {"an empty text": ""}
        options = self.list_options(field)
        if not field.choices:
            return dict(_iter_numbers([*options], f"{self.step.text} {self.step.task}"))
        recipes = {}
        for order, keys in _iter_orders(options):
            if field.takes_several:
                counts = range(max(1, field.least), min(field.most, len(keys)) + 1)
                recipes |= {f"the first {count} {order}": " ".join(keys[:count]) for count in counts}
            else:
                recipes |= {f"number {rank} {order}": key for rank, key in enumerate(keys, 1)}
        return recipes | {f"the label “{label}”": key for key, label in options.items()}


def read_pick(control: Control, field: StepInput) -> str:
    """Return the one choice or number that a control enters for an input; empty if it enters none."""
    entry = control.sets.get(field.key, "") if isinstance(control, Pick) else ""
    return entry if entry in field.choices or (entry.isdecimal() and not field.choices) else ""


def _read_numbers(text: str) -> list[float]:
    return [float(number.replace(",", "")) for number in re.findall(r"(?<![\w.])\d[\d,]*(?:\.\d+)?", text)]


def _iter_orders(options: dict[str, str]) -> Iterator[tuple[str, list[str]]]:
    """Yield the ways to sort some options by what can be seen of them."""
    keys = [*options]
    measures: dict[str, Callable[[str], float]] = {"position": keys.index, "length": lambda key: len(options[key])}
    numbers = {key: _read_numbers(label) for key, label in options.items()}
    for index in range(min(NUMBERS, *map(len, numbers.values()))):
        measures[f"number {index + 1}"] = {key: found[index] for key, found in numbers.items()}.__getitem__
    for name, measure in measures.items():
        yield f"by rising {name}", sorted(keys, key=measure)
        yield f"by falling {name}", sorted(keys, key=measure, reverse=True)


def _iter_numbers(scale: Sequence[str], text: str) -> Iterator[tuple[str, str]]:
    """Yield the recipes for a number on a scale."""
    for stop in range(STOPS + 1):
        yield f"{stop}/{STOPS} along the scale", scale[(len(scale) - 1) * stop // STOPS]
    for position, number in enumerate(_read_numbers(text), 1):
        for offset in (-1, 0, 1):
            yield f"number {position} of the text {offset:+}", str(int(number) + offset)


def _choose_recipe(papers: Sequence[Paper], index: int) -> tuple[str, list[str]]:
    """Return the best recipe for one input while the others are right, and its entry on each paper."""
    key = papers[0].step.input[index].key
    common = Counter(paper.solution[key] for paper in papers).most_common(COMMON)
    constants = {f"always “{entry}”": entry for entry, _ in common}
    books = [paper.list_recipes(paper.step.input[index]) | constants for paper in papers]
    wins = Counter(dict.fromkeys(books[0], 0))
    for paper, book in zip(papers, books, strict=True):
        wins.update(name for name, entry in book.items() if paper.accepts(paper.solution | {key: entry}))
    [(best, _)] = wins.most_common(1)
    return best, [book.get(best, "") for book in books]


def measure_task(name: str, seeds: int) -> Odds:
    """Return the odds of one task."""
    task = find_lesson(name)
    papers = [Paper(task, seed) for seed in range(seeds)]
    dice = random.Random(name)
    chosen = {field.key: _choose_recipe(papers, index) for index, field in enumerate(papers[0].step.input)}
    followed = (
        paper.accepts(paper.solution | {key: entries[number] for key, (_, entries) in chosen.items()})
        for number, paper in enumerate(papers)
    )
    return Odds(
        solved=fmean(paper.accepts(paper.solution) for paper in papers),
        guessed=fmean(paper.accepts(paper.guess(dice)) for paper in papers for _ in range(GUESSES)),
        by_recipe=fmean(followed),
        recipe="; ".join(recipe for recipe, _ in chosen.values()),
    )


def average(tasks: Sequence[Odds]) -> Odds:
    """Return the odds of an exam, in which each task has one point."""
    return Odds(
        solved=fmean(task.solved for task in tasks),
        guessed=fmean(task.guessed for task in tasks),
        by_recipe=fmean(task.by_recipe for task in tasks),
        recipe="the best for each task",
    )


def _print_odds(name: str, odds: Odds) -> None:
    shares = f"solved {odds.solved:4.0%}  guessed {odds.guessed:4.0%}  by recipe {odds.by_recipe:4.0%}"
    print(f"{name:40} {shares}  ({odds.recipe})", flush=True)


def main() -> None:
    """Run the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="+", help="exams or tasks")
    parser.add_argument("--seeds", type=int, default=100)
    options = parser.parse_args()
    exams = list_exams()
    for name in options.names:
        tasks = []
        for task in exams[name].task_names if name in exams else [name]:
            tasks.append(measure_task(task, options.seeds))
            _print_odds(task, tasks[-1])
        if name in exams:
            _print_odds(name, average(tasks))


if __name__ == "__main__":
    main()
