"""A scenario whose nodes have names that are hard to show."""

from pathlib import Path

NAMES = ("Zoë", "字字字字字字", "[b]x[/b]", "<i>&amp;", "WWWWWWWWWWWW", "stop")


def write_named(folder: Path, protocol: str = "proof-of-work") -> Path:
    """Write the scenario, and return its path."""
    nodes = "".join(f'[[node]]\nindex = {index}\nname = "{name}"\n' for index, name in enumerate(NAMES))
    interval = 'interval = "10s"\n' if protocol == "proof-of-work" else ""
    network = f"[network]\nnodes = {len(NAMES)}\ndegree = 3\n"
    path = folder / "named.toml"
    path.write_text(f'until = "3m"\n{network}[consensus]\nprotocol = "{protocol}"\n{interval}{nodes}', encoding="utf-8")
    return path
