"""Describes a container independently of the file format that defines it."""

import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TIMEOUT_SECONDS = 300


class CheckError(Exception):
    """A deployment does not behave as it should."""


@dataclass(frozen=True)
class Mount:
    source: Path
    target: str
    read_only: bool = False


@dataclass(frozen=True)
class Container:
    name: str
    host: str
    """The host name. Containers with the same host name share their network."""
    command: Sequence[str]
    environment: Mapping[str, str]
    mounts: Sequence[Mount]
    user: int
    assigned_group: int | None = None
    """If set, the user has no account, and belongs to group 0 and this group, as on OpenShift."""
    read_only: bool = False
    health: Sequence[str] = ()
    """The health check command, if any."""
    dependencies: Mapping[str, str] = field(default_factory=dict)
    """Compose's depends_on conditions, by container name."""


def run(*command: str | Path, environment: Mapping[str, str] | None = None, directory: Path = ROOT) -> str:
    """Returns the output of a command that must succeed."""
    result = subprocess.run(
        command, env=environment, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True,
        errors="replace", timeout=3 * TIMEOUT_SECONDS, check=False,
    )
    if result.returncode != 0:
        words = " ".join(map(str, command))
        raise CheckError(f"{words[-200:]} exited with {result.returncode}:\n{(result.stdout + result.stderr)[-4000:]}")
    return result.stdout


def require(condition: object, problem: str) -> None:
    if not condition:
        raise CheckError(problem)


def eventually(check: Callable[[], object], abort: Callable[[], None] = lambda: None) -> None:
    """Repeats a check until it passes or times out. An error from abort ends the wait immediately."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        abort()
        try:
            check()
            return
        except CheckError:
            if time.monotonic() > deadline:
                raise
        time.sleep(2)
