"""Copy the program's glossary to docs/glossary.md: ``python tools/make_glossary.py``."""

from pathlib import Path
from shutil import copyfile
from typing import Final

ROOT: Final = Path(__file__).resolve().parents[1]

if __name__ == "__main__":
    copyfile(ROOT / "app" / "course" / "glossary.md", ROOT / "docs" / "glossary.md")
    print("docs/glossary.md")
