"""Runs code blocks of the manual, so that the check follows the same steps as a user."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from .model import ROOT, require, run

PAGE = ROOT / "docs/operate/compose-and-kubernetes.md"


def run_block(
    marker: str, environment: Mapping[str, str], directory: Path = ROOT, prefix: Sequence[str] = (), then: str = ""
) -> str:
    """Runs the block that contains the marker, followed by the command in `then`, and returns the output."""
    blocks = [block for block in re.findall(r"```shell\n(.*?)```", PAGE.read_text(), re.DOTALL) if marker in block]
    require(len(blocks) == 1, f"{PAGE} must have exactly one shell block that contains '{marker}'")
    script = blocks[0] + then
    return run(*prefix, "bash", "-euo", "pipefail", "-c", script, environment=environment, directory=directory)
