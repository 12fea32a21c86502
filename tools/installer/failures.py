"""Finds the cause of a failed step in the tool's output, and says what to do next."""

import re
from dataclasses import dataclass
from typing import Final

SHOWN_LINES: Final = 20
NOT_FETCHED: Final = r"No matching distribution|Could not install packages|ResolutionImpossible|Download failed"
"""pip also reports connections that it retried with success, so a network's fault counts only with one of these."""
NOT_FOUND: Final = (
    "pip can't find the required version of a package. Check that your package index has it, "
    "and that docs/installing.md lists your system and Python. Then repeat the command."
)


class InstallationFailed(Exception):
    """Its text gives the cause and the next step."""


@dataclass(frozen=True)
class Cause:
    """A common reason for a failure."""

    signs: tuple[str, ...]
    """Patterns that must all occur in the output. The line that has the first is quoted."""
    explanation: str


CAUSES: Final = (
    Cause(
        ("No space left on device|Disk quota exceeded|not enough space on the disk",),
        "The disk is full. Free some space, and repeat the command.",
    ),
    Cause(
        ("ensurepip is not|No module named ensurepip",),
        "This Python can't create environments. On Debian or Ubuntu, install python3-venv, and repeat the command.",
    ),
    Cause(
        ("CERTIFICATE_VERIFY_FAILED", NOT_FETCHED),
        "pip doesn't trust the certificate of the package index. "
        "If your network has its own certificate, set PIP_CERT to that file, and repeat the command.",
    ),
    Cause(
        ("connection broken by|ProxyError|timed out|Connection reset", NOT_FETCHED),
        "The package index can't be reached. Check your connection and any proxy, and repeat the command.",
    ),
    Cause(
        ("Permission denied|Access is denied|Read-only file system|being used by another process",),
        "A file can't be written. Quit chainroom if it is running, check that you may write to this folder, "
        "and repeat the command.",
    ),
    Cause(
        ("401 Error", NOT_FETCHED),
        "The package index has refused your user name or password. Correct them, and repeat the command.",
    ),
    Cause(("The user requested", "ResolutionImpossible"), NOT_FOUND),  # that line has the locked version
    Cause(("No matching distribution|ResolutionImpossible",), NOT_FOUND),
)
UNKNOWN: Final = (
    "The lines above give the cause. Correct it and repeat the command, or report it as CONTRIBUTING.md describes."
)


def explain_failure(output: str) -> str:
    """Return the lines of the output that matter, followed by the cause and the next step."""
    lines = [line.rstrip() for line in output.splitlines() if line.strip()]
    for cause in CAUSES:
        if all(re.search(sign, output) for sign in cause.signs):
            evidence = [line for line in lines if re.search(cause.signs[0], line)][-1]
            return f"{evidence.strip()}\n\n{cause.explanation}"
    return "\n".join([*lines[-SHOWN_LINES:], "", UNKNOWN])
