"""What the page shows before Python has loaded: the opening's scenes, and the lists of lessons and recordings.

The scenes are moments of a real run: a payment from Paris, while Europe is cut off.
"""

from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

import msgspec

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import Saves
from app.course.catalogue import get_teaser, iter_lessons
from app.course.editions.answers import NUMBERS
from app.course.forms import is_offered
from app.course.lesson import Lesson, Story, fill_lesson
from app.course.story import describe_story
from app.course.subjects import read_subject
from app.course.subjects.flows import cast
from app.course.syllabus import Unit, find_exam_after, read_short_path, read_units
from app.course.wording import Reader
from app.figures.model import Figure
from app.run.saves.starting import read_shipped_scenario
from app.run.sharing import write_line
from app.web.scene import build_geography, build_scene
from chain.economy.traffic import build_signers
from chain.names import FIRST_NAMES
from chain.scenario import apply_settings, build
from chain.simulation.commands import Partition
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

SETTINGS: Final = ("network.nodes=24", "consensus.grind_hashes=16")
SEED: Final = 46
RULES_VERSION: Final = 4
"""These rules are frozen, so the story stays true."""
PAID_S: Final = 55
CUT_S: Final = 45
END_S: Final = 125
"""Earliest time of the payment, length of the partition, and end of the runs."""
CUT_AFTER_US: Final = 15_000
ANSWERS: Final = (
    "It is lost for good",
    "It counts, is undone, and counts again",
    "It goes through as if nothing happened",
)
RIGHT: Final = 1


def find_payment(run: Simulation) -> Any:
    """Return the first payment from Paris."""
    locations = run.world.network.places
    records = (record for record in run.world.transactions.records if record.submitted_us > PAID_S * SECOND)
    return next(record for record in records if locations[record.origin].city == "Paris")


def list_europeans(world: World) -> list[int]:
    """Return the nodes in Europe."""
    return [node for node, location in enumerate(world.network.places) if location.region == "EU"]


def build_sentences(world: World, payment: Any, cut_us: int) -> dict[int, str]:
    """Return what happens, by its time. At the last one, all nodes agree."""
    records = world.tree.records
    first, last = (records[index] for index in payment.blocks)
    europe = list_europeans(world)
    winners = {record.index for record in world.tree.iter_branch(world.get_canonical())}
    during = [record for record in records if record.published_us > cut_us]
    lost = [record for record in during if record.origin in europe and record.index not in winners]
    rival = next(
        record for record in during if record.origin not in europe and record.published_us > first.published_us
    )
    heard = int((payment.spread.arrival < cut_us + CUT_S * SECOND).sum())
    assert first in lost
    assert last.index in winners
    assert heard == len(europe)
    others = world.node_count - len(europe)
    mended_us = cut_us + CUT_S * SECOND
    return {
        cut_us: f"Europe is cut off. Only the {NUMBERS[len(europe)]} computers there hear of the payment.",
        first.published_us: f"{world.network.places[first.origin].city} wins the race to add the next page of the "
        f"list: block {first.height}, with the payment{{star}}. In Europe, it looks paid.",
        rival.published_us: f"The other {others} computers carry on without it. Now there are two chains, and both "
        "sides are sure.",
        mended_us - SECOND: f"{others} computers make more blocks than {NUMBERS[len(europe)]}. That matters, because "
        "all follow one rule: the longer chain counts.",
        mended_us + SECOND: f"The cables are mended. Europe sees the longer chain and drops {NUMBERS[len(lost)]} "
        "blocks. The payment is undone.",
        int(world.spreads[last.hash].arrival.max()): f"The payment isn't lost, only late: block {last.height} takes "
        "it in, and everyone agrees. That's why careful shops wait for a few more blocks.",
    }


def build_opening() -> dict[str, Any]:
    """Compute the run with and without the cut. Return the question and the scenes."""
    scenario = apply_settings(read_shipped_scenario("classroom"), SETTINGS)
    quiet = build(scenario, SEED, rules_version=RULES_VERSION)
    quiet.run_until(TimeUs(END_S * SECOND))
    spreading = find_payment(quiet)
    cut_us = TimeUs(spreading.submitted_us + CUT_AFTER_US)
    run = build(scenario, SEED, rules_version=RULES_VERSION)
    run.run_until(cut_us)
    run.submit(Partition(where="europe", duration=f"{CUT_S}s"))
    run.run_until(TimeUs(END_S * SECOND))
    payment = run.world.transactions.records[spreading.index]
    names = {signer.address: FIRST_NAMES[rank] for rank, signer in enumerate(build_signers(SEED, scenario.traffic))}
    payer = names[payment.signed.sender]
    payee = names[spreading.signed.transaction.action.recipient]
    opening = build_scene(quiet.world, cut_us, spreading)
    scenes = [{"scene": opening, "line": write_line(quiet, cut_us), "sentence": "", "unmarked": ""}]
    for at_us, sentence in build_sentences(run.world, payment, cut_us).items():
        scene = build_scene(run.world, TimeUs(at_us + SECOND // 2), payment)
        sentences = {"sentence": sentence.format(star=" (★)"), "unmarked": sentence.format(star="")}
        scenes.append({"scene": scene, "line": write_line(run, TimeUs(at_us + 1000)), **sentences})
    return {
        "geography": build_geography(run.world),
        "payer": payment.origin,
        "payment": payment.id.hex(),
        "lead": f"Each dot is a computer with its own copy of one list of payments. {payer} in Paris pays {payee}. "
        f"Just then, Europe loses its cables for {CUT_S} seconds.",
        "before": f"{payer} in Paris was paying {payee} when Europe lost its cables.",
        "answers": ANSWERS,
        "right": RIGHT,
        "scenes": scenes,
    }


def describe_exam(unit: Unit) -> dict[str, Any] | None:
    """Return the exam that follows a unit, in the form of its lessons."""
    if (exam := find_exam_after(unit)) is None:
        return None
    idea = f"{len(exam.tasks)} new tasks, each with one try and no hints."
    return {"name": exam.name, "title": exam.title, "idea": idea, "kind": "exam", "needsProgram": False}


def describe_first_view(source: Lesson) -> dict[str, Any] | None:
    """Return what the page needs of a new run's ``LessonView``; None unless all runs begin with the same screen."""
    if source.question is None or not any(step.figure for step in source.step):  # the run's map would be beside it
        return None
    says = source.story.says if source.story else ()
    if any("{" in text for text in (source.idea, *says, source.question.ask, *source.question.answers)):  # dice
        return None
    lesson = fill_lesson(source, source.seed, Reader.PAGE)
    assert lesson.question is not None
    return {
        "stage": "story" if source.story else "guess",
        "number": 1,
        "count": len(lesson.step),
        "idea": lesson.idea,
        "rule": "",
        "needs_program": not all(map(is_offered, lesson.step)),
        "story": source.story and msgspec.to_builtins(describe_story(source.story, _draw_without_run(source.story))),
        "question": {"ask": lesson.question.ask, "answers": lesson.question.answers},
    }


def _draw_without_run(story: Story) -> list[Figure]:
    """Return a story's picture if it is the same in every run: a cast without dice or measurements."""
    subject = read_subject(story.figure) if story.figure.get("of") == "cast" else None
    return [subject.draw(None)] if isinstance(subject, cast.Subject) and "{" not in repr(subject) else []


def list_units() -> list[dict[str, Any]]:
    """Return the units of the course with their lessons."""
    lessons = {
        lesson.name: {
            "name": lesson.name,
            "title": lesson.title,
            "idea": lesson.idea,
            "teaser": get_teaser(lesson),
            "kind": lesson.kind,
            "needsProgram": not all(map(is_offered, lesson.step)),
            "firstView": describe_first_view(lesson),
        }
        for lesson in iter_lessons()
    }
    return [
        msgspec.structs.asdict(unit) | {"lessons": [lessons[name] for name in names], "exam": describe_exam(unit)}
        for unit in read_units()
        if (names := [name for name in unit.lessons if name in lessons])
    ]


def list_recordings() -> list[dict[str, Any]]:
    """Return the shipped runs that say what happens in them."""
    usual = read_shipped_scenario("classroom").description
    with TemporaryDirectory() as nothing:
        entries = Saves(Path(nothing), get_shipped_saves(), print).get_entries()
    return [
        {"name": entry.name, "title": entry.name.replace("-", " ").capitalize(), "description": description}
        for entry in entries
        if (description := entry.summary["description"]) != usual
    ]


def build_story() -> dict[str, Any]:
    """Return all that app/web/static/site/story.d.ts declares, except the repository's address."""
    short_path = read_short_path()
    described = msgspec.structs.asdict(short_path) | {"exam": describe_exam(short_path)}
    course = {"shortPath": described, "units": list_units()}
    return build_opening() | course | {"recordings": list_recordings()}
