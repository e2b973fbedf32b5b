"""Assertions that record a failure and continue, so that one run reports every difference."""
from __future__ import annotations

import subprocess
import threading
import traceback
from typing import Any, Callable, Sequence

from harness.polling import retry, wait_for


class Results:
    """The totals of the current suite. Thread-safe."""

    def __init__(self) -> None:
        self.passed = self.failed = 0
        self.verbose = False
        self._lock = threading.Lock()

    def reset(self) -> None:
        self.passed = self.failed = 0

    def record(self, label: str, passed: bool, details: object) -> None:
        with self._lock:
            if not passed:
                self.failed += 1
                print("FAILED", label, "--", str(details)[:2000], flush=True)
                return
            self.passed += 1
            if self.verbose:
                print("ok    ", label, flush=True)


results = Results()


def check(label: str, condition: object, details: object = "") -> bool:
    """Records one check. The details are printed if the condition is false."""
    results.record(label, bool(condition), details)
    return bool(condition)


def check_equal(label: str, actual: object, expected: object) -> bool:
    return check(label, actual == expected, f"expected {repr(expected)[:500]}, got {repr(actual)[:500]}")


def check_eventually(label: str, read: Callable[[], object], expected: object) -> None:
    """Checks that read() returns the expected value within 20 seconds."""
    check_equal(label, expected if wait_for(lambda: read() == expected, 20) else read(), expected)


def find_mismatch(expected: Any, found: Any, where: str = "") -> str:
    """Describes the first difference, or returns "". An object may have more fields than expected."""
    if isinstance(expected, dict) and isinstance(found, dict):
        pairs = [(value, found.get(name), f"{where}.{name}") for name, value in expected.items()]
    elif isinstance(expected, (list, tuple)) and isinstance(found, (list, tuple)) and len(expected) == len(found):
        pairs = [(value, found[index], f"{where}[{index}]") for index, value in enumerate(expected)]
    elif expected == found or (isinstance(expected, type) and isinstance(found, expected)):
        return ""
    else:
        return f"{where} expected {ascii(expected)[:200]}, found {ascii(found)[:300]}".strip()
    return next(filter(None, (find_mismatch(*pair) for pair in pairs)), "")


def check_match(label: str, actual: object, expected: object) -> bool:
    """Like check_equal, but ignores additional fields. A type in the expected value matches any value of that type."""
    difference = find_mismatch(expected, actual)
    return check(ascii(label)[1:-1][:120], not difference, difference)


def check_soon(label: str, read: Callable[[], object], expected: object) -> None:
    """Checks that read() returns a value that check_match accepts within 30 seconds."""
    check_match(label, retry(read, lambda actual: not find_mismatch(expected, actual), 30), expected)


def check_succeeds(label: str, result: subprocess.CompletedProcess[str]) -> bool:
    """Checks that a command has exited with 0."""
    return check(label, result.returncode == 0, f"exit code {result.returncode}: {result.stderr}{result.stdout}")


def run_section(section: Callable[..., None], *arguments: object) -> None:
    """Runs a group of checks. An exception counts as one failure and does not prevent later groups from running."""
    try:
        section(*arguments)
    except Exception:
        check(f"{section.__module__}.{section.__name__} completes", False, traceback.format_exc()[-2000:])


def run_sections(sections: Sequence[Callable[..., None]], *arguments: object) -> None:
    """Runs several groups of checks in order, with the same arguments."""
    for section in sections:
        run_section(section, *arguments)
