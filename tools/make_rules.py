"""Generate docs/rules.md from app/terminal/shell/rules.toml: ``python tools/make_rules.py``."""

import textwrap
from pathlib import Path
from typing import Final

from app.run.protocols.presentation import find_presentation
from app.terminal.shell.rules import read_rules

TARGET: Final = Path(__file__).resolve().parents[1] / "docs" / "rules.md"


def build_page() -> str:
    """Return the page."""
    texts = read_rules()
    paragraphs = ["# Rules", texts["introduction"]]
    for part in texts["parts"]:
        paragraphs += [f"## {part['title']}", part.get("introduction", "")]
        for name, rule in part["rules"].items():
            under = [
                f"Under {find_presentation(protocol).title}, {text}" for protocol, text in rule.get("under", {}).items()
            ]
            meaning = " ".join((rule["meaning"], *under))
            source = f" *Source:* {rule['source']}" if "source" in rule else ""
            paragraphs += [f"### {name}", f"{meaning} *Numbers:* {rule['numbers']}{source}"]
    options = {"width": 120, "break_long_words": False, "break_on_hyphens": False}
    return "\n\n".join(textwrap.fill(paragraph, **options) for paragraph in paragraphs if paragraph) + "\n"


if __name__ == "__main__":
    TARGET.write_text(build_page(), encoding="utf-8")
    print("docs/rules.md")
