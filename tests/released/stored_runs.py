"""The runs that the releases saved. Many releases saved the same ones, and one replay of each is enough."""

from typing import Any, NamedTuple

import msgspec

from tests.released.releases import list_having, read_json


class StoredRun(NamedTuple):
    release: str
    name: str
    digest: str
    document: dict[str, Any]

    @property
    def id(self) -> str:
        return f"{self.release} {self.name}"


def list_stored_runs() -> list[StoredRun]:
    """Return the saves whose digest was recorded, the oldest release first."""
    runs = []
    for release in list_having("digests.json"):
        for name, digest in read_json(release, "digests.json").items():
            document = read_json(release, f"home/saves/{name}.json")["run"]["1"]
            runs.append(StoredRun(release, name, digest, document))
    return runs


def split_off_repeats(runs: list[StoredRun]) -> tuple[list[StoredRun], list[StoredRun]]:
    """Return the first of each set of equal runs, and the others.

    An equal digest isn't enough: a run may have the same one under two rules versions, and only one of them may break.
    """
    firsts = {}
    repeats = []
    for run in runs:
        content = msgspec.json.encode(run.document, order="sorted")
        if content in firsts:
            repeats.append(run)
        else:
            firsts[content] = run
    return list(firsts.values()), repeats


STORED_RUNS = list_stored_runs()
DISTINCT_RUNS, REPEATED_RUNS = split_off_repeats(STORED_RUNS)
