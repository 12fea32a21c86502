"""Asks and kills a class that runs in its own process, and searches the files that it leaves."""

import json
from pathlib import Path
from typing import Any

import httpx2

PASSWORD = "Kettle-Orbit-Plinth 44"


def ask(served: Any, method: str, path: str, token: str = "", /, **body: object) -> httpx2.Response:
    """Send a request, by default as the teacher."""
    headers = {"Authorization": f"Bearer {token or served.teacher.partition('token=')[2]}"}
    return httpx2.request(method, f"{served.url}/api/v1{path}", headers=headers, json=body or None, timeout=300)


def join(served: Any, name: str, code: str = "") -> str:
    return ask(served, "POST", "/join", code=code or served.code, name=name).raise_for_status().json()


def kill(served: Any) -> None:
    served.process.kill()
    served.process.join()


def find_traces(folder: Path, *texts: str) -> list[str]:
    """Return the files that have one of the texts in their name or content."""
    forms = {form for text in texts for form in (text.encode(), json.dumps(text)[1:-1].encode())}
    contents = {path.name: path.name.encode() + path.read_bytes() for path in folder.rglob("*") if path.is_file()}
    return [name for name, content in contents.items() if any(form in content for form in forms)]
