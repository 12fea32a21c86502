"""Whatever bytes a terminal sends, and however they are split, only what the user has typed becomes a key."""

from random import Random

import pytest
from textual import events
from textual._ansi_sequences import ANSI_SEQUENCES_KEYS

from app.terminal.shell.input_decoder import SEQUENCE_PATIENCE_S, InputDecoder
from app.terminal.widgets.internals import XTermParser

SILENCE = b""
NO_KEYS = {
    "mouse": b"\x1b[<35;100;10M",
    "old mouse": b"\x1b[MC\x84q",
    "old mouse that begins like a letter": b"\x1b[MC\xe9\x84",
    "old mouse out of range": b"\x1b[MC\x00q",
    "old mouse in UTF-8": b"\x1b[MC\xc2\x84q",
    "rxvt's mouse": b"\x1b[67;100;10M",
    "long answer": b"\x1b[?64;1;2;6;9;15;16;17;18;21;22;28;29c",
    "colour": b"\x1b]11;rgb:0000/0000/0000\x07",
    "name": b"\x1bP>|XTerm(390)\x1b\\",
    "unknown function key": b"\x1b[113~",
    "no character": b"\x1b[99999999999u",
    "window without pixels": b"\x1b[48;24;80;0;0t\x1b[<35;9;9M",
}


def decode(*parts):
    decoder = InputDecoder()
    return [event for part in (*parts, SILENCE) for event in (decoder.feed(part) if part else decoder.flush())]


def list_keys(messages):
    return [message.key for message in messages if isinstance(message, events.Key)]


def split(data):
    return [bytes([byte]) for byte in data]


def test_every_key_that_textual_knows_keeps_its_meaning():
    for sequence in [*ANSI_SEQUENCES_KEYS.keys() - {"\x9b"}, "\x1bq", "\x1bP", "\x1b[97;2;65u", "aé€😀"]:
        parser = XTermParser()
        expected = list_keys([*parser.feed(sequence), *parser.feed("")])
        assert list_keys(decode(sequence.encode())) == expected, repr(sequence)
        assert list_keys(decode(*split(sequence.encode()))) == expected, repr(sequence)


@pytest.mark.parametrize("name", NO_KEYS)
def test_a_report_is_no_key_and_takes_none_away(name):
    data = b"a" + NO_KEYS[name] + b"b"
    assert list_keys(decode(data)) == list_keys(decode(*split(data))) == ["a", "b"]


@pytest.mark.parametrize("name", ["mouse", "old mouse"])
def test_an_interrupted_report_is_awaited_and_then_dropped(name):
    report = NO_KEYS[name]
    for length in range(2, len(report)):
        decoder = InputDecoder()
        assert not list(decoder.feed(report[:length]))
        assert decoder.patience_s == SEQUENCE_PATIENCE_S
        assert list_keys(decode(report[:length], SILENCE, b"a")) == ["a"]
        assert list_keys(decode(report[:length], b"\x1b[A")) == ["up"]
    assert list_keys(decode(report[:1], SILENCE, report[1:])) == ["escape"]


def test_other_bytes_than_utf_8_are_latin_1():
    assert list_keys(decode("é\x84üß\ré".encode("latin-1"))) == ["é", "ü", "ß", "enter", "é"]


def test_nothing_in_a_paste_is_a_key():
    [paste] = decode(*split(b"\x1b[200~\x1b[31mcaf\xe9\x1b[0m\r\xc3\xa9\x1b[201~"))
    assert paste.text == "café\ré"


def test_a_click_in_pixels_finds_its_cell():
    _, click = decode(b"\x1b[48;24;80;480;800t\x1b[<0;101;101M")
    assert (click.x, click.y) == (10, 5)


def test_keys_work_after_any_bytes():
    luck = Random(1)
    pieces = [*split(b"\x1b\x1b[[OMP]<;:$u~019\x00\x07\x84\xc3\xe9\xff"), b"\x1b[", b"\x1b[200~", SILENCE]
    for _ in range(200):
        assert list_keys(decode(*luck.choices(pieces, k=20), SILENCE, b"a"))[-1] == "a"


@pytest.mark.parametrize(("modifier", "key"), [(2, "shift+backspace"), (3, "alt+backspace"), (5, "ctrl+backspace")])
def test_backspace_with_a_modifier_is_read_in_the_code_of_xterm(modifier, key):
    assert list_keys(decode(b"\x1b[27;%d;127~" % modifier)) == [key]
