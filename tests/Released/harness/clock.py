"""Runs the program under test at a fixed date, using libfaketime."""
from __future__ import annotations

import calendar
import glob
import math
import os
import sys
import time
from typing import Dict


def find_libfaketime() -> str:
    """Returns the path of the thread-safe library. Raises FileNotFoundError if it is not installed."""
    libraries = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
    if not libraries:
        raise FileNotFoundError(
            "libfaketime is not installed. The release fixtures need it to run at a fixed date. "
            "Install it as root: apt-get update && apt-get install -y --no-install-recommends libfaketime"
        )
    return libraries[0]


def restart_on_real_clock() -> None:
    """Restarts this script without libfaketime if the caller preloaded it.

    Clock computes its offset from the real time. Also, time.sleep fails with EINVAL under libfaketime 0.9.10.
    """
    preloaded = os.environ.get("LD_PRELOAD", "").replace(":", " ").split()
    if not any("libfaketime" in path for path in preloaded):
        return
    environment = {name: value for name, value in os.environ.items() if not name.startswith("FAKETIME")}
    environment["LD_PRELOAD"] = " ".join(path for path in preloaded if "libfaketime" not in path)
    os.execve(sys.executable, [sys.executable, *sys.argv], environment)


def parse_time(text: str) -> int:
    """Converts an RFC 3339 time in UTC to Unix seconds, ignoring fractions of a second."""
    if not text.endswith(("Z", "+00:00")):
        raise ValueError(f"{text} is not in UTC")
    return calendar.timegm(time.strptime(text[:19], "%Y-%m-%dT%H:%M:%S"))


class Clock:
    """A clock that starts at a fixed time and advances at normal speed. All processes that use it agree on the time.

    By default, file modification times are shifted like the clock, which is correct for files written during the test.
    Pass shift_file_times=False for files from an archive: the image cache identifies a source file by its
    modification time, so a shift would invalidate the stored cache entries.
    """

    def __init__(self, start: str, shift_file_times: bool = True) -> None:
        self._offset_seconds = math.ceil(parse_time(start) - time.time())
        self._shift_file_times = shift_file_times

    def now(self) -> float:
        """Returns the time that the program under test sees, in Unix seconds."""
        return time.time() + self._offset_seconds

    def format(self, pattern: str, add_seconds: float = 0) -> str:
        """Formats the current time of this clock with a strftime pattern."""
        return time.strftime(pattern, time.gmtime(self.now() + add_seconds))

    def environment(self, add_seconds: int = 0) -> Dict[str, str]:
        """Returns the environment variables that make a process use this clock."""
        variables = {
            "LD_PRELOAD": find_libfaketime(),
            "TZ": "UTC",
            "FAKETIME": f"{self._offset_seconds + add_seconds:+d}",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            # This libfaketime workaround makes timed waits in .NET return immediately, so threads would spin.
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
        }
        if not self._shift_file_times:
            variables["NO_FAKE_STAT"] = "1"
        return variables
