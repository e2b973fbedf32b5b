"""Polling for results that appear asynchronously."""
from __future__ import annotations

import time
from typing import Any, Callable, TypeVar

T = TypeVar("T")


def retry(action: Callable[[], T], is_done: Callable[[Any], object], seconds: float = 60, interval: float = 0.1) -> T:
    """Repeats the action until is_done accepts its result or the timeout expires. Returns the last result."""
    deadline = time.monotonic() + seconds
    while True:
        result = action()
        if is_done(result) or time.monotonic() > deadline:
            return result
        time.sleep(interval)


def wait_for(action: Callable[[], T], seconds: float = 60, interval: float = 0.1) -> T:
    """Repeats the action until its result is truthy or the timeout expires. Returns the last result."""
    return retry(action, bool, seconds, interval)
