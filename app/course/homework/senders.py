"""Who has uploaded a file, where a learning platform has written that into its path. No other name says so.

Sources: Moodle's mod/assign/classes/downloader.php, Canvas's lib/content_zipper.rb. Google Classroom keeps the name
that the student gave a file, so it names no sender.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

PLATFORMS: Final = {
    # Ana Ruiz_101_assignsubmission_file
    "Moodle": r"/(?P<name>[^/_]+)_(?P<number>\d+)_assignsubmission_",
    # ruizana_LATE_17_905_forks.json
    "Canvas": r"/(?P<name>[^\W_]+)_(?:(?i:late)_)?(?P<number>\d+)_\d+_",
    # Week 3_aruiz_attempt_2026-10-01-09-30-00_forks.json
    "Blackboard": r"/[^/]*_(?P<number>[^/_]+)_[^\W\d_]+_\d{4}(?:-\d\d){5}",
    # 4711-90210 - Ana Ruiz - Oct 1, 2026 930 AM
    "Brightspace": r"/\d+-\d+ - (?P<name>[^/]+?) ?- [^/]*\d{4}",
    # Submitted files/Ana Ruiz/Week 3/Version 1
    "Teams": r"/(?i:Submitted files)/(?P<name>[^/]+)/",
}


class Sender(NamedTuple):
    """What a platform calls a student."""

    name: str
    number: str
    """Their ID or user name there. The class list may not have it."""


def iter_senders(path: Sequence[str]) -> Iterator[Sender]:
    """Yield the senders that a path names, the outermost first."""
    text = "/".join(("", *path))
    matches = [match for pattern in PLATFORMS.values() for match in re.finditer(pattern, text)]
    for match in sorted(matches, key=re.Match.start):
        fields = match.groupdict()
        yield Sender(fields.get("name", ""), fields.get("number", ""))
