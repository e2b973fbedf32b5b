"""Runs commands of the program under test."""
from __future__ import annotations

import os
import subprocess
from typing import Dict, Mapping, Optional

from harness.clock import Clock

Variables = Optional[Mapping[str, str]]


class Program:
    """The millrace executable, and the clock and variables that its processes use."""

    def __init__(self, path: str, clock: Clock, variables: Variables = None) -> None:
        self.path, self.clock = path, clock
        self._variables = {"AWS_EC2_METADATA_DISABLED": "true", **(variables or {})}

    def environment(self, extra: Variables = None) -> Dict[str, str]:
        """Returns the environment of a child process, without the caller's Millrace, imgproxy and AWS variables."""
        ignored = ("IMGPROXY_", "MILLRACE_", "AWS_", "FAKETIME", "NO_FAKE_STAT")
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(ignored)}
        return {**inherited, **self.clock.environment(), **self._variables, **(extra or {})}

    def run(self, *arguments: str, env: Variables = None) -> subprocess.CompletedProcess[str]:
        """Runs a command and returns its output as text. Times out after five minutes."""
        result = self.run_binary(*arguments, env=env)
        return subprocess.CompletedProcess(arguments, result.returncode, result.stdout.decode(), result.stderr.decode())

    def run_binary(
        self, *arguments: str, stdin: bytes = b"", env: Variables = None
    ) -> subprocess.CompletedProcess[bytes]:
        """Runs a command and returns its output as bytes. Times out after five minutes."""
        return subprocess.run(
            [self.path, *arguments], input=stdin, capture_output=True, timeout=300, env=self.environment(env)
        )
