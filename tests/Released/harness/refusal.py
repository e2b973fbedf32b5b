"""Checks a server that must not start."""
from __future__ import annotations

from harness.checks import check_match
from harness.files import read_text
from harness.program import Program, Variables
from harness.server import Server


def check_refused(label: str, program: Program, data: str, remedy: str, env: Variables = None) -> None:
    """Checks that a server does not start, and that its error names the remedy."""
    try:
        Server(program, data, env=env).stop()
        check_match(label, "started", "refused")
    except RuntimeError:
        check_match(label, remedy in read_text(data + ".err"), True)
