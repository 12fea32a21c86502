"""Zip files as people and their programs make them, and the limits on unpacking."""

import struct
import zlib
from io import BytesIO
from zipfile import ZIP_BZIP2, ZIP_DEFLATED, ZipFile, ZipInfo

import pytest

from app.base.storage import archives
from app.base.storage.archives import Allowance, UnreadableArchive, read_archive, unwrap

DIRECTORY = b"PK\1\2"


def pack(*names: str | ZipInfo, content: bytes = b"text", compression: int = ZIP_DEFLATED) -> bytes:
    packed = BytesIO()
    with ZipFile(packed, "w", compression) as archive:
        for name in names:
            archive.writestr(name, content)
    return packed.getvalue()


def change_directory(packed: bytes, offset: int, data: bytes) -> bytes:
    """Overwrite a field of the first entry in the central directory."""
    start = packed.index(DIRECTORY) + offset
    return packed[:start] + data + packed[start + len(data) :]


def test_makes_names_relative_and_leaves_out_litter() -> None:
    names = ["a\\b.txt", "a\\", "c/", "/c/../d.txt", "__MACOSX/a/._b.txt", "a/.DS_Store", "Thumbs.db", ".git/config"]
    assert read_archive(pack(*names), 100) == {"a/b.txt": b"text", "c/d.txt": b"text"}


@pytest.mark.parametrize("written", ["Zoë".encode(), "Zoe\u0308".encode(), "Zoë".encode("cp850")])
def test_decodes_a_name_whose_encoding_is_not_declared(written: bytes) -> None:
    name = "#" * len(written)
    assert list(read_archive(pack(name).replace(name.encode(), written), 100)) == ["Zoë"]


def test_prefers_the_unicode_name_beside_one_in_a_local_code_page() -> None:
    local = "山田".encode("shift_jis")
    member = ZipInfo("####")
    member.extra = struct.pack("<HHHHBI", 0x9999, 0, 0x7075, 11, 1, zlib.crc32(local)) + "山田".encode()
    assert list(read_archive(pack(member).replace(b"####", local), 100)) == ["山田"]


@pytest.mark.parametrize(
    ("packed", "reason"),
    [
        (b"PK", "it is a damaged zip file"),
        (pack("a")[:-30], "it is a damaged zip file"),
        (change_directory(pack("a"), 20, struct.pack("<I", 10**6)), "it is a damaged zip file"),
        (change_directory(pack("a"), 16, b"\0\0\0\0"), "the zip file is damaged"),
        (change_directory(pack("a", content=bytes(10**6)), 24, struct.pack("<I", 4)), "the zip file is damaged"),
        (change_directory(pack("a"), 8, b"\1"), "is password-protected"),
        (pack("a", compression=ZIP_BZIP2), "unusual compression"),
    ],
    ids=["no zip", "cut off", "overlap", "checksum", "false size", "password", "compression"],
)
def test_says_why_it_cannot_unpack(packed: bytes, reason: str) -> None:
    with pytest.raises(UnreadableArchive, match=reason):
        read_archive(packed, 100)


def test_does_not_choose_between_two_files_of_one_name() -> None:
    packed = BytesIO(pack("a/b"))
    with ZipFile(packed, "a") as archive:
        archive.writestr("./a/b", b"other")
    with pytest.raises(UnreadableArchive, match="two different files named a/b"):
        read_archive(packed.getvalue(), 100)


def test_limits_the_size_and_number_of_all_files(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(archives, "MAX_FILES", 2)
    assert len(read_archive(pack("a", "b"), 8)) == 2
    with pytest.raises(UnreadableArchive, match="too large"):
        read_archive(pack("a", "b"), 7)
    with pytest.raises(UnreadableArchive, match="too many files"):
        read_archive(pack("a", "b", "c"), 100)


def test_an_inner_zip_file_has_a_share_of_the_size_and_the_time(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(archives, "monotonic", lambda: 0)
    outer = Allowance(160)
    inner = Allowance(160, outer)
    inner.spend(10)
    for allowance, size_bytes in ((inner, 1), (outer, 151)):
        with pytest.raises(UnreadableArchive, match="too large"):
            allowance.spend(size_bytes)
    monkeypatch.setattr(archives, "monotonic", lambda: archives.MAX_SECONDS)
    outer.spend(150)
    with pytest.raises(UnreadableArchive, match="too long"):
        inner.spend()


@pytest.mark.parametrize(
    ("names", "unwrapped"),
    [
        (["backup/chainroom/saves/a", "backup/chainroom/b"], ["saves/a", "b"]),
        (["saves/a"], ["saves/a"]),
        (["contracts/a"], ["contracts/a"]),
        (["one/saves/a", "two/saves/a"], ["one/saves/a", "two/saves/a"]),
        ([], []),
    ],
)
def test_removes_only_folders_around_what_is_expected(names: list[str], unwrapped: list[str]) -> None:
    assert list(unwrap(dict.fromkeys(names, b""), lambda name: name.startswith("saves/"))) == unwrapped
