"""The OpenAPI document: its introduction, and its groups of operations in the order in which ``/docs`` shows them."""

from importlib.resources import files
from typing import Any, Final

from fastapi import FastAPI

GROUPS: Final = {
    "run": "The state of the run, its tokens, and actions on it.",
    "blocks": "All valid blocks, also those beside the best chain.",
    "transactions": "Read them, and submit signed ones.",
    "addresses": "Accounts, and the faucet.",
    "contracts": "Deployed contracts.",
    "nodes": "Each node, and the head of its chain.",
    "faults": "Partitions, outages and other faults.",
    "analytics": "Metrics, grades and prices.",
    "jobs": "Experiments that run in the background.",
    "server": "Health checks, and metrics for Prometheus.",
    "class": "What the pages of students, teacher and projector use. A client of the run needs none of this.",
}


def describe(api: FastAPI) -> None:
    """Make an application's document begin with the introduction and the run, whatever the order of its routes."""
    api.description = files(__package__).joinpath("description.md").read_text("utf-8")
    api.openapi_tags = [{"name": name, "description": text} for name, text in GROUPS.items()]
    build = api.openapi

    def build_in_order() -> dict[str, Any]:
        document = build()
        document["paths"] = dict(sorted(document["paths"].items(), key=lambda path: _rank(path[1])))
        return document

    api.openapi = build_in_order  # type: ignore[method-assign]  # FastAPI's way to change the document


def _rank(operations: dict[str, Any]) -> int:
    return min(list(GROUPS).index(operation["tags"][0]) for operation in operations.values())
