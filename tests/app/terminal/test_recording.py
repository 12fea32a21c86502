"""Films and tables of a saved run show its events."""

import csv
import io
import json
import re
from io import BytesIO
from itertools import pairwise

import pytest
from click.testing import CliRunner
from PIL import Image, ImageChops, ImageSequence

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.run.saves.starting import read_shipped_scenario
from app.run.saves.table import build_table
from app.run.snapshots import run_cache
from app.terminal import recording
from app.terminal.exporting.files import Export, build_content
from app.terminal.exporting.formats import HANDOUT
from app.terminal.exporting.gif import CELL_HEIGHT, CELL_WIDTH, build_gif
from app.terminal.widgets.screenshot import build_plain_svg, build_png
from app.timeline.locations import Location, put_location
from app.timeline.slides import compute_reading_s
from chain.replay import Bookmark, Replay, read, record
from chain.scenario import apply_settings, build
from chain.snapshot import ignore_progress
from chain.units import HOUR, SECOND, TimeUs
from tests.helpers.handled_events import watch_events

pytestmark = pytest.mark.ui


@pytest.fixture(scope="module")
def document():
    run = build(apply_settings(read_shipped_scenario("classroom"), ["consensus.grind_hashes=16"]), 7)
    run.run_until(end_us := TimeUs(40_400_000))  # between two frames
    marks = (Bookmark(TimeUs(10 * SECOND), "Who \u202e<b>wins</b>?", "ask &\x1b wait"), Bookmark(end_us, "The end"))
    return json.loads(json.dumps(record(run, marks)))


def test_a_film_has_frames_and_markers(document, still_app) -> None:
    header, *events = [json.loads(line) for line in recording.build_film(document).splitlines()]
    assert (header["version"], header["width"]) == (2, 120)
    assert [event[2] for event in events if event[1] == "m"] == ["Who <b>wins</b>?", "The end"]
    assert [event[0] for event in events] == sorted(event[0] for event in events)
    assert "Who <b>wins</b>?" in "".join(event[2] for event in events if event[1] == "o"), "captions are in the picture"
    waits_s = [compute_reading_s(Bookmark(**bookmark)) for bookmark in document["bookmarks"]]
    assert events[-1][0] == pytest.approx(8 + sum(waits_s), abs=0.2), "forty seconds at five times the speed"


def test_a_film_waits_at_each_caption_on_its_screen(still_app) -> None:
    run = build(read_shipped_scenario("quiet"), 7)
    run.run_until(end_us := TimeUs(SECOND))
    slides = [
        (0, "Opening words", "chain", "Block #0"),
        (SECOND // 2, "Words in a pause", "mempool", "Bids at n00"),
        (SECOND // 2 + 1, "More in that pause, after a command", "analytics", "Grades appear"),
        (end_us, "Last but one", "mempool", "Bids at n00"),
        (end_us, "Closing words", "chain", "Block #0"),
    ]
    marks = tuple(put_location(Bookmark(at_us, text), Location(screen)) for at_us, text, screen, _ in slides)
    film = recording.build_film(json.loads(json.dumps(record(run, marks))))
    frames = [event for event in map(json.loads, film.splitlines()[1:]) if event[1] == "o"]
    rows: dict[str, str] = {}
    longest_s = dict.fromkeys(slides, 0.0)
    for (at_s, _, output), (until_s, *_) in pairwise(frames):
        rows |= dict(re.findall(r"\x1b\[(\d+);1H(.*?)(?=\x1b\[\d+;1H|$)", output))
        picture = re.sub(r"\x1b\[[\d;]*m", "", "\n".join(rows.values()))
        for slide in slides:
            if slide[1] in picture and slide[3] in picture:
                longest_s[slide] = max(longest_s[slide], until_s - at_s)
    assert list(longest_s.values()) == pytest.approx([*map(compute_reading_s, marks)], abs=0.01)


def test_a_film_from_the_cache_equals_a_computed_one(document, still_app, monkeypatch) -> None:
    monkeypatch.setattr(run_cache, "MIN_WORK", 10)
    events = watch_events(monkeypatch)
    computed = recording.build_film(document)
    assert events
    run = Replay(document).simulation
    run.run_until(document["end_us"])
    run_cache.cache_run(run)
    events.clear()
    assert recording.build_film(document) == computed
    assert not events


@pytest.mark.parametrize("screen", ["network", "mempool", "analytics", "consensus"])
def test_a_film_is_the_same_however_much_playback_would_skip(still_app, monkeypatch, screen) -> None:
    run = build(apply_settings(read_shipped_scenario("classroom"), ["consensus.grind_hashes=16"]), 7)
    run.run_until(TimeUs(15 * SECOND))
    document = json.loads(json.dumps(record(run, (put_location(Bookmark(0, "Look"), Location(screen)),))))
    film = recording.build_film(document)
    monkeypatch.setattr("app.terminal.shell.panels.SLOW_S", -1)  # as on a slow computer
    monkeypatch.setattr("app.terminal.shell.panels.REST", 10**6)
    monkeypatch.setattr("app.terminal.views.analytics.analytics.REST_S", 10**6)
    assert recording.build_film(document) == film


def test_an_exported_film_has_the_caption_but_not_its_note(still_app, tmp_path) -> None:
    run = build(read_shipped_scenario("quiet"), 7)
    run.run_until(TimeUs(5 * SECOND))
    Saves(tmp_path / "saves").write("talk", record(run, (Bookmark(TimeUs(SECOND), "Aloud", "Whispered"),)))
    film = tmp_path / "talk.cast"
    result = CliRunner().invoke(cli, ["saves", "export", "talk", str(film), "--saves", str(tmp_path / "saves")])
    assert result.exit_code == 0, result.output
    events = [json.loads(line) for line in film.read_text(encoding="utf-8").splitlines()[1:]]
    assert "Aloud" in "".join(text for _, kind, text in events if kind == "o")
    assert "Whispered" not in str(events)


def test_a_table_has_every_transaction(document) -> None:
    rows = list(csv.DictReader(io.StringIO(build_table(document))))
    assert {row["block"] for row in rows} >= {"0", "1"}
    assert len({row["transaction"] for row in rows if row["transaction"]}) > 5


def test_recording_mounts_only_the_visible_page(document, still_app, monkeypatch) -> None:
    """Otherwise the page would still be loading when the program ends, which failed on busy machines."""
    mounted = []
    monkeypatch.setattr("app.terminal.application.PREPARE_AFTER_S", 0.001)
    monkeypatch.setattr("app.terminal.kept_pages._get_kept", lambda *given: mounted.append(given))
    svg = recording.draw_picture(document)
    assert "<svg" in svg
    assert "@font-face" not in svg  # viewers need no internet connection
    assert not mounted
    png = build_png(svg)
    assert png.startswith(b"\x89PNG")
    assert png != build_png(re.sub("[⠁-⣿]", " ", svg)), "the map is in the picture"


@pytest.mark.parametrize("after_us", [0, SECOND])
@pytest.mark.parametrize(("screen", "text"), [("chain", "Merkle"), ("mempool", "Bids at n00")])
def test_a_picture_shows_the_page_of_the_closing_caption(still_app, screen, text, after_us) -> None:
    run = build(read_shipped_scenario("classroom"), 7)
    run.run_until(TimeUs(60 * SECOND + after_us))
    earlier = put_location(Bookmark(60 * SECOND, "Earlier words"), Location("network"))
    closing = put_location(Bookmark(60 * SECOND, "Closing words", "a secret note"), Location(screen))
    picture = recording.draw_picture(json.loads(json.dumps(record(run, (earlier, closing)))))
    shown = re.sub(r"<[^>]*>", "", picture).replace("&#160;", " ")
    assert "Closing words" in shown
    assert text in shown
    assert f"#{run.world.get_canonical(run.now_us).height}" in shown
    assert "secret" not in shown


def test_a_picture_names_its_save_and_says_nothing_about_keys(still_app, tmp_path) -> None:
    run = build(read_shipped_scenario("quiet"), 7)
    run.run_until(TimeUs(5 * SECOND))
    location = Location("wallet", f"address {run.world.faucet.address.hex()}", label="Maya")
    Saves(tmp_path / "saves").write("monday", record(run, (put_location(Bookmark(run.now_us, "Look"), location),)))
    picture = tmp_path / "talk.svg"
    result = CliRunner().invoke(cli, ["saves", "export", "monday", str(picture), "--saves", str(tmp_path / "saves")])
    assert result.exit_code == 0, result.output
    shown = re.sub(r"<[^>]*>", "", picture.read_text(encoding="utf-8")).replace("&#160;", " ")
    assert re.search(r"chainroom +monday", shown)
    assert "Maya" in shown
    assert not re.search("Press|menu|enter open|Restore", shown)


@pytest.mark.parametrize(("name", "is_refused"), [("talk.pdf", True), ("talk.JPG", True), ("talk.bak", False)])
def test_refuses_to_export_a_save_as_a_format_that_it_cannot_write(tmp_path, name, is_refused) -> None:
    result = CliRunner().invoke(cli, ["saves", "export", "first-payment", str(tmp_path / name)])
    assert result.exit_code == is_refused
    assert (".png or .svg" in result.stderr) == is_refused
    assert (tmp_path / name).exists() != is_refused


def test_a_handout_draws_the_network_only_for_a_caption_without_a_screen(still_app) -> None:
    run = build(read_shipped_scenario("quiet"), 7)
    run.run_until(TimeUs(SECOND))
    locations = (Location("mempool"), Location(), Location("hologram"), Location("page", "block 00"), Location("chain"))
    marks = tuple(put_location(Bookmark(0, f"<i>Words {number}"), own) for number, own in enumerate(locations))
    page = build_content(Export(json.loads(json.dumps(record(run, marks))), HANDOUT)).data.decode()
    figures = page.split("<figure>")[1:]
    assert ['class="screen"' in figure for figure in figures] == [True, False, False, False, True]
    assert ["Map of the nodes" in figure for figure in figures] == [False, True, True, True, False]
    assert "Bids" in figures[0]
    assert "Merkle" in figures[-1]
    assert "<i>" not in page
    assert not re.search(r"https?://(?!www.w3.org/2000/svg)", page), "it needs no internet connection"


def test_a_handout_with_screens_computes_its_run_once(still_app, tmp_path, monkeypatch) -> None:
    events = watch_events(monkeypatch)
    run = build(read_shipped_scenario("classroom"), 7)
    run.run_until(TimeUs(60 * SECOND))
    needed = events.copy()
    events.clear()
    captions = (put_location(Bookmark(30 * SECOND, "Waiting"), Location("mempool")), Bookmark(run.now_us, "The end"))
    Saves(tmp_path / "saves").write("monday", record(run, captions))
    result = CliRunner().invoke(cli, ["saves", "export", "monday", str(tmp_path / "talk.html")])
    assert result.exit_code == 0, result.output
    assert events == needed
    assert "Bids" in (tmp_path / "talk.html").read_text(encoding="utf-8")


def test_the_gif_of_a_fork_is_small_and_waits_at_each_caption(tmp_path) -> None:
    target = tmp_path / "fork.gif"
    result = CliRunner().invoke(cli, ["saves", "export", "a-fork", str(target)])
    assert result.exit_code == 0, result.output
    assert target.stat().st_size <= 2_000_000
    with Image.open(target) as gif:
        assert gif.info["loop"] == 0
        times_s = [gif.seek(number) or gif.info["duration"] / 1000 for number in range(gif.n_frames)]
    slides = read(Saves(tmp_path, get_shipped_saves()).read("a-fork")).bookmarks
    waits_s = [time_s for time_s in times_s[:-1] if time_s > 2]
    assert waits_s == pytest.approx([*map(compute_reading_s, slides)], abs=0.02)


def test_a_gif_plays_a_long_run_faster_and_has_no_words_that_flash_by(still_app) -> None:
    run = build(read_shipped_scenario("quiet"), 7)
    run.run_until(TimeUs(36_000 * SECOND))
    frames = recording.draw_frames(json.loads(json.dumps(record(run, (Bookmark(TimeUs(HOUR + 1), "Aloud"),)))))
    assert len(frames) == 62
    texts = ["".join(row.text for row in frame.rows) for frame in frames]
    assert [frame.lasts_s > 2 for frame in frames] == ["Aloud" in text for text in texts]
    assert not [text for text in texts if "started" in text]


def test_each_frame_of_a_gif_matches_its_screen_drawn_in_full(still_app) -> None:
    run = build(read_shipped_scenario("classroom"), 7)
    run.run_until(TimeUs(15 * SECOND))
    words = "Ein Café, 区块 and مرحبا"
    captions = [put_location(Bookmark(run.now_us, words), Location(screen)) for screen in ("chain", "mempool")]
    frames = recording.draw_frames(json.loads(json.dumps(record(run, tuple(captions)))))
    frames = [frame._replace(rows=frame.rows[:35]) for frame in frames]  # resvg would stretch 36 rows a little
    with Image.open(BytesIO(build_gif(frames, ignore_progress))) as gif:
        for frame, picture in zip(frames, ImageSequence.Iterator(gif), strict=True):
            whole = Image.open(BytesIO(build_png(build_plain_svg(frame.rows), gif.width)))
            difference = ImageChops.difference(picture.convert("RGB"), whole.convert("RGB"))
            cell_means = difference.reduce((CELL_WIDTH, CELL_HEIGHT)).convert("L")
            assert cell_means.getextrema()[1] < 10, "of 255"
