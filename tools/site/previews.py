"""What a chat shows for a link: titles, a picture and an icon.

Chats don't see the part of an address after ``#``, so each lesson has a small page of its own that leads to it.
"""

import re
import tomllib
from html import escape
from pathlib import Path
from typing import Any, Final, NamedTuple

import resvg_py

from app.course.catalogue import find_names, get_teaser, read_lesson
from app.web.files import read_colours
from app.web.nodes import WIDTH

PICTURE_PX: Final = (1200, 630)
SPLIT_SCENE: Final = 4
"""The opening's scene with two long chains."""
STYLES: Final = ("colours.css", "components/components.css", "site/site.css")
REPOSITORY_LABELS: Final = ("repository", "source", "sourcecode", "github")
"""The labels that the Python packaging guide treats as the same."""


class Addresses(NamedTuple):
    """Where the site's files are."""

    ours: str
    """The hashed folder with chainroom's own."""
    url: str
    """The site's address; empty if it is not known."""
    repository: str
    """The project's address; empty as long as pyproject.toml names none."""


def read_repository(project_file: Path) -> str:
    """Return the repository's address in ``[project.urls]``, under any of its usual labels, or an empty text."""
    urls = tomllib.loads(project_file.read_text(encoding="utf-8"))["project"].get("urls", {})
    by_label = {re.sub(r"[\W_]", "", label.lower()): url for label, url in urls.items()}
    address = next((by_label[label] for label in REPOSITORY_LABELS if label in by_label), "")
    return address.rstrip("/").removesuffix(".git")


def build_head(addresses: Addresses, title: str, description: str, top: str = "") -> str:
    """Return the title, preview and styles of a page. ``top`` leads from it to the site's own folder."""
    ours = f"{top}{addresses.ours}"
    picture = f"{addresses.url.rstrip('/')}/{addresses.ours}" if addresses.url else ours
    graph = {"type": "website", "site_name": "chainroom", "title": title, "description": description}
    graph |= {"image": f"{picture}/preview.png", "image:alt": "A world map of computers, with Europe cut off"}
    lines = [
        f"<title>{escape(title)} · chainroom</title>",
        f'<meta name="description" content="{escape(description)}">',
        *(f'<meta property="og:{name}" content="{escape(value)}">' for name, value in graph.items()),
        '<meta name="twitter:card" content="summary_large_image">',
        f'<link rel="icon" href="{ours}/icon.svg">',
        *(f'<link rel="stylesheet" href="{ours}/{name}">' for name in STYLES),
    ]
    return "\n".join(lines)


def build_document(head: str, body: str) -> str:
    """Return a page of the site."""
    return f"""<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
{head}
</head>
<body>
{body}
</body>
</html>
"""


def write_lesson_pages(folder: Path, addresses: Addresses) -> None:
    """Write a page for each lesson, also for those that have left the course, since links to them have been shared."""
    folder.mkdir(exist_ok=True)
    for lesson in map(read_lesson, find_names().values()):
        link = f"../#lesson={lesson.name}"
        preview = build_head(addresses, lesson.title, get_teaser(lesson), "../")
        head = f'<script>location.replace("{link}")</script>\n{preview}'
        body = f'<main><a href="{link}">{escape(lesson.title)}</a></main>'
        (folder / f"{lesson.name}.html").write_text(build_document(head, body), encoding="utf-8")


def write_pictures(folder: Path, story: dict[str, Any]) -> None:
    """Write the preview, which is a scene of the opening, and the icon."""
    colours = read_colours("dark")
    width, height = PICTURE_PX
    shapes = "".join(_draw_scene(story["geography"], story["scenes"][SPLIT_SCENE]["scene"], colours))
    picture = (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 120 63">{shapes}</svg>'
    )
    (folder / "preview.png").write_bytes(bytes(resvg_py.svg_to_bytes(svg_string=picture, skip_system_fonts=True)))
    icon = f"""<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16" fill="{colours["primary"]}">
<rect width="16" height="16" rx="3" fill="{colours["background"]}"/>
<path d="M2 5.5h5v5H2zM7 7.4h2v1.2H7z"/><path d="M9 5.5h5v5H9z" fill="{colours["head-1"]}"/></svg>"""
    (folder / "icon.svg").write_text(icon, encoding="utf-8")


def _draw_scene(geography: Any, scene: Any, colours: dict[str, str]) -> list[str]:
    shapes = [
        f'<rect width="120" height="63" fill="{colours["background"]}"/>',
        f'<path d="{geography.land}" stroke="{colours["land"]}" stroke-width=".62" stroke-linecap="round"/>',
    ]
    for link, (one, other) in enumerate(geography.links):
        (x, y), (to_x, to_y) = (geography.positions[node] for node in (one, other))
        stroke = f'{colours["attack"]}" stroke-dasharray=".6 .8' if link in scene.closed else colours["link"]
        if abs(x - to_x) < WIDTH / 2:
            shapes.append(f'<path d="M{x} {y}L{to_x} {to_y}" stroke="{stroke}" stroke-width=".2"/>')
    tones = {True: colours["head-1"], False: colours["head-2"]}
    for (x, y), group in zip(geography.positions, scene.groups, strict=True):
        shapes.append(f'<circle cx="{x}" cy="{y}" r="1.2" fill="{tones[group == "a"]}"/>')
    corners = {
        block.id: (18 + 11 * (block.height - scene.chain[0].height), 50 if block.leads else 56.5)
        for block in scene.chain
    }
    for block in scene.chain:
        x, y = corners[block.id]
        shapes.append(f'<rect x="{x}" y="{y}" width="7" height="5" rx="1" fill="{tones[block.leads]}"/>')
        if block.parent in corners:
            from_x, from_y = corners[block.parent]
            way = f"M{from_x + 7} {from_y + 2.5}L{x} {y + 2.5}"
            shapes.append(f'<path d="{way}" stroke="{tones[block.leads]}" stroke-width=".5"/>')
    return shapes
