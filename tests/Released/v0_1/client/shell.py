"""Runs command lines as a script would."""
from __future__ import annotations

import json
import os
import shlex
import subprocess
from typing import Any

from harness.checks import check
from harness.program import Program, Variables
from harness.server import Server


class Shell:
    """The program, a running server and a working directory."""

    def __init__(self, program: Program, server: Server, directory: str) -> None:
        self.program, self.server, self.directory = program, server, directory
        self.data_flag = " --data " + server.data

    def path(self, *parts: str) -> str:
        return os.path.join(self.directory, *parts)

    def write(self, name: str, content: object) -> str:
        """Writes bytes unchanged, a string as one line, and anything else as JSON. Returns the path."""
        if not isinstance(content, bytes):
            content = (content + "\n" if isinstance(content, str) else json.dumps(content)).encode()
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "wb") as file:
            file.write(content)
        return self.path(name)

    def run(self, command: str, stdin: bytes = b"", env: Variables = None) -> subprocess.CompletedProcess[bytes]:
        return self.program.run_binary(*shlex.split(command), stdin=stdin, env=env)

    def expect(
        self, label: str, exit_code: int, command: str, stdin: bytes = b"", env: Variables = None
    ) -> subprocess.CompletedProcess[bytes]:
        """Runs a command and checks its exit code."""
        result = self.run(command, stdin, env)
        details = f"{result.returncode} {result.stderr[-400:].decode(errors='replace')}"
        check(f"{label}: exit code {exit_code}", result.returncode == exit_code, details)
        return result

    def expect_json(self, label: str, command: str) -> Any:
        """Runs an operator command with --json, checks that it succeeds, and returns the parsed output."""
        return json.loads(self.expect(label, 0, command + " --json" + self.data_flag).stdout)
