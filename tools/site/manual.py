"""The manual as web pages, with the list of its sections for the search."""

import json
import os
import re
import shutil
from html import escape, unescape
from pathlib import Path
from typing import Final

from markdown_it import MarkdownIt

from app.course.catalogue import iter_lessons
from app.course.lesson import fill_lesson, format_notes
from tools.site.previews import Addresses, build_document, build_head

ROOT: Final = Path(__file__).resolve().parents[2]
DOCS: Final = ROOT / "docs"
README: Final = ROOT / "README.md"
PICTURES: Final = (".svg", ".png", ".gif")
POLICY: Final = "default-src 'self'; style-src 'self' 'unsafe-inline'"
MARKDOWN: Final = MarkdownIt("commonmark").enable("table")
HEADING: Final = re.compile(r"<h([1-6])>(.*?)</h\1>", re.DOTALL)


def write_manual(folder: Path, addresses: Addresses) -> None:
    """Write the README as the first page, the pages of docs/, and the notes of the lessons."""
    shutil.rmtree(folder, ignore_errors=True)
    names = {path: path.relative_to(DOCS).with_suffix(".html").as_posix() for path in sorted(DOCS.rglob("*.md"))}
    names |= {README: "index.html", ROOT / "CHANGELOG.md": "changes.html"}
    pages = {name: _convert(path, names, folder, addresses.repository) for path, name in names.items()}
    pages["lesson-notes.html"] = MARKDOWN.render(_build_notes())
    titles = {name: _get_text(HEADING.search(html)[2]) for name, html in pages.items()}
    listed = sorted(titles, key=lambda name: (name.rpartition("/")[0], titles[name].lower()))
    links = "".join(f'<li><a href="{name}">{escape(titles[name])}</a></li>' for name in listed if name != "index.html")
    pages["index.html"] += f"<h2>All pages</h2><ul>{links}</ul>"
    sections = []
    for name, html in pages.items():
        sections += _list_sections(name, html, titles[name])
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(_build_page(name, html, titles[name], addresses), encoding="utf-8")
    (folder / "sections.json").write_text(json.dumps(sections), encoding="utf-8")


def _convert(path: Path, names: dict[Path, str], folder: Path, repository: str) -> str:
    """Return a page as HTML. Links that leave the manual lead to the repository, or become plain text without one."""
    here = Path(names[path]).parent

    def locate(link: str) -> str:
        file, mark, anchor = link.partition("#")
        if not file or ":" in file:
            return link
        target = (path.parent / file).resolve()
        target = target / "README.md" if target / "README.md" in names else target
        if target.suffix in PICTURES and target.is_relative_to(DOCS):
            name = target.relative_to(DOCS).as_posix()
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(target, folder / name)
        elif target.is_dir() and target.is_relative_to(DOCS):
            name = "index.html#all-pages"
        elif not (name := names.get(target, "")):
            return repository and f"{repository}/blob/HEAD/{target.relative_to(ROOT).as_posix()}{mark}{anchor}"
        return Path(os.path.relpath(name, here)).as_posix() + mark + anchor

    def relink(match: re.Match[str]) -> str:
        link = locate(match[2])
        return f' {match[1]}="{link}"' if link else ""

    html = MARKDOWN.render(path.read_text(encoding="utf-8"))
    html = html.replace("<code", '<code translate="no"')
    return re.sub(r' (href|src)="([^"]*)"(?=[^<>]*>)', relink, html).replace("<img ", '<img loading="lazy" ')


def _build_notes() -> str:
    lines = [
        "# Notes for the lessons",
        "What many believe, and what to ask at which minute. They give the answers away.",
    ]
    for lesson in iter_lessons():
        notes = format_notes(fill_lesson(lesson, lesson.seed))
        lines += [f"## {lesson.title}", f"[Open the lesson](../#lesson={lesson.name})", *map(escape, notes)]
    return "\n\n".join(lines)


def _get_text(html: str) -> str:
    blocks = re.sub(r"</?(code|a|em|strong)\b[^>]*>", "", html)
    return " ".join(unescape(re.sub(r"<[^>]*>", " ", blocks)).split())


def _get_anchor(heading: str) -> str:
    """Return the anchor that GitHub gives a heading."""
    return re.sub(r"[^\w\- ]", "", _get_text(heading).lower()).replace(" ", "-")


def _list_sections(name: str, html: str, title: str) -> list[dict[str, str]]:
    _, *parts = HEADING.split(html)
    sections = []
    for level, heading, content in zip(parts[::3], parts[1::3], parts[2::3], strict=True):
        full = title if level == "1" else f"{title} › {_get_text(heading)}"
        sections.append({"link": f"{name}#{_get_anchor(heading)}", "title": full, "text": _get_text(content)})
    return sections


def _build_page(name: str, html: str, title: str, addresses: Addresses) -> str:
    manual = "../" * name.count("/") or "./"
    top = "../" * (name.count("/") + 1)
    first = re.search(r"<p>(.*?)</p>", html, re.DOTALL)
    head = f"""<meta http-equiv="Content-Security-Policy" content="{POLICY}">
{build_head(addresses, title, _get_text(first[1]) if first else title, top)}
<link rel="stylesheet" href="{top}{addresses.ours}/site/manual.css">
<script type="module" src="{top}{addresses.ours}/site/search.js"></script>"""
    html = HEADING.sub(lambda match: f'<h{match[1]} id="{_get_anchor(match[2])}">{match[2]}</h{match[1]}>', html)
    html = re.sub(r"<(pre|table)>", r'<\1 tabindex="0">', html)  # so that a keyboard can scroll them
    project = f'<a href="{escape(addresses.repository)}">Repository</a>' if addresses.repository else ""
    body = f"""<div class="manual">
<header><a class="name" href="{top}">chainroom</a>
<nav aria-label="Site"><a href="{top}#course">Course</a><a href="{manual}">Manual</a>{project}</nav></header>
<div role="search"><label>Search the manual<input id="search" type="search" data-manual="{manual}"></label>
<div id="results" aria-live="polite"></div></div>
<main>
{html}</main>
</div>"""
    return build_document(head, body)
