#!/usr/bin/env python3
"""Replaces systemctl on the machines of drills/machines/run. Starts and stops services from their unit files.

systemctl start|stop|restart|try-restart|enable|disable|is-active|daemon-reload [--now] UNIT...

Supports User, Environment, EnvironmentFile, WorkingDirectory, StateDirectory, UMask and ExecStart. Startup waits for
the service to send READY=1. Output goes through a socket, as it does with journald, to /var/log/journal.UNIT.

Stopping follows systemd.kill(5), with KillMode, KillSignal, SendSIGKILL and TimeoutStopSec. The main process's
descendants and session stand in for the unit's control group.
"""
import contextlib
import fnmatch
import glob
import math
import os
import pathlib
import re
import shlex
import signal
import socket
import subprocess
import sys
import time
from typing import Callable, Dict, List, Set

DEFAULTS = "/etc/systemd/default.environment"
UNIT_DIRS = ["/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"]
START_SECONDS = 600


def read_unit(unit: str) -> Dict[str, List[str]]:
    for folder in UNIT_DIRS:
        path = pathlib.Path(folder, unit + ".service")
        if path.exists():
            found: Dict[str, List[str]] = {}
            for key, value in re.findall(r"^(\w+)=(.*)$", path.read_text(), re.MULTILINE):
                found.setdefault(key, []).append(value)
            return found
    sys.exit(f"Failed to start {unit}.service: Unit {unit}.service not found.")


def read_environment(files: List[str]) -> Dict[str, str]:
    """Parses environment files: one variable per line, with backslash line continuation."""
    found: Dict[str, str] = {}
    for file in files:
        text = pathlib.Path(file).read_text().replace("\\\n", "")
        for name, value in re.findall(r"^(\w+)=(.*)$", text, re.MULTILINE):
            found[name] = value.strip().strip("\"'")
    return found


def command(unit: Dict[str, List[str]], variables: Dict[str, str]) -> List[str]:
    words: List[str] = []
    for word in shlex.split(unit["ExecStart"][-1]):
        words += variables.get(word[1:], "").split() if word.startswith("$") else [word]
    return words


def pid_of(name: str) -> int:
    try:
        process = int(pathlib.Path(f"/run/{name}.unit").read_text())
        state = pathlib.Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split()[0]
        return 0 if state == "Z" else process
    except (OSError, ValueError):
        return 0


def forward_log(name: str, source: socket.socket) -> None:
    """Forks a process that copies the socket to the log file until all writers have closed it."""
    if os.fork():
        return
    os.setsid()
    for stream in (0, 1, 2):
        os.dup2(os.open("/dev/null", os.O_RDWR), stream)
    with open(f"/var/log/journal.{name}", "ab", buffering=0) as log:
        while data := source.recv(65536):
            log.write(data)
    os._exit(0)


def start(name: str) -> None:
    if pid_of(name):
        return
    unit = read_unit(name)
    variables = dict(pair.split("=", 1) for line in unit.get("Environment", []) for pair in shlex.split(line))
    variables |= read_environment([DEFAULTS, *(file for file in unit.get("EnvironmentFile", []) if file[0] != "-")])
    user = unit.get("User", ["root"])[0]
    for folder in unit.get("StateDirectory", []):
        subprocess.run(["install", "-d", "-o", user, "-g", user, "-m", "750", f"/var/lib/{folder}"], check=True)
    notify = f"/run/{name}.notify"
    pathlib.Path(notify).unlink(missing_ok=True)
    ready = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    ready.bind(notify)
    os.chmod(notify, 0o777)
    source, journal = socket.socketpair()
    forward_log(name, source)
    source.close()
    journal_stat = os.fstat(journal.fileno())
    process = subprocess.Popen(
        ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups", "--", *command(unit, variables)],
        env={"PATH": os.environ["PATH"], "LANG": "C.UTF-8", "USER": user, "HOME": os.path.expanduser(f"~{user}"),
             "NOTIFY_SOCKET": notify, "JOURNAL_STREAM": f"{journal_stat.st_dev}:{journal_stat.st_ino}", **variables},
        cwd=unit.get("WorkingDirectory", ["/"])[0], umask=int(unit.get("UMask", ["0022"])[0], 8),
        stdin=subprocess.DEVNULL, stdout=journal.fileno(), stderr=journal.fileno(), start_new_session=True)
    journal.close()
    pathlib.Path(f"/run/{name}.unit").write_text(str(process.pid))
    await_ready(name, process, ready)


def await_ready(name: str, process: "subprocess.Popen[bytes]", ready: socket.socket) -> None:
    ready.settimeout(0.2)
    end = time.monotonic() + START_SECONDS
    while time.monotonic() < end:
        try:
            if b"READY=1" in ready.recv(4096):
                return
        except socket.timeout:
            if process.poll() is not None:
                break
    log = pathlib.Path(f"/var/log/journal.{name}").read_text(errors="replace")[-3000:]
    sys.exit(f"Job for {name}.service failed; its journal ends with:\n{log}")


def members(leader: int, known: Set[int]) -> Set[int]:
    """Returns a unit's running processes, and adds them to `known` so that they are still found as orphans."""
    relatives: Dict[int, Set[int]] = {}
    for path in glob.glob("/proc/[0-9]*/stat"):
        with contextlib.suppress(OSError):
            state, parent, _, session = pathlib.Path(path).read_text().rsplit(")", 1)[1].split()[:4]
            if state != "Z":
                relatives[int(path.split("/")[2])] = {int(parent), int(session)}
    known.intersection_update(relatives)
    while found := {pid for pid, ids in relatives.items() if ids & (known | {leader})} - known:
        known.update(found)
    return set(known)


def parse_seconds(span: str) -> float:
    """Parses a timeout such as "90", "1min 30s" or "infinity". Zero also disables the timeout."""
    units = {"ms": 0.001, "": 1, "s": 1, "sec": 1, "m": 60, "min": 60, "h": 3600}
    return sum(float(number) * units[unit] for number, unit in re.findall(r"([\d.]+) *([a-z]*)", span)) or math.inf


def signal_and_wait(processes: Callable[[], Set[int]], number: int, seconds: float) -> None:
    for process in processes():
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, number)
            os.kill(process, signal.SIGCONT)
    end = time.monotonic() + seconds
    while processes() and time.monotonic() < end:
        time.sleep(0.1)


def stop_processes(leader: int, unit: Dict[str, List[str]]) -> None:
    known: Set[int] = set()

    def group() -> Set[int]:
        return members(leader, known)

    def main_process() -> Set[int]:
        return group() & {leader}

    modes = {"control-group": (group, group), "mixed": (main_process, group), "process": (main_process, main_process)}
    first, final = modes[unit.get("KillMode", ["control-group"])[-1]]
    seconds = parse_seconds(unit.get("TimeoutStopSec", ["90"])[-1])
    signal_and_wait(first, signal.Signals[unit.get("KillSignal", ["SIGTERM"])[-1]], seconds)
    if unit.get("SendSIGKILL", ["yes"])[-1] in ("yes", "true", "on", "1"):
        signal_and_wait(final, signal.SIGKILL, seconds)


def stop(name: str) -> None:
    if leader := pid_of(name):
        stop_processes(leader, read_unit(name))


def postgres(verb: str) -> None:
    """Applies the verb to every cluster with pg_ctlcluster, as Debian's postgresql unit does."""
    for cluster in glob.glob("/etc/postgresql/*/*"):
        version, name = cluster.split("/")[-2:]
        run = subprocess.run(["pg_ctlcluster", "--skip-systemctl-redirect", version, name, verb], check=False)
        if run.returncode not in (0, 2):
            sys.exit(run.returncode)


def apply(verb: str, name: str) -> None:
    if name == "postgresql":
        postgres(verb)
        return
    if verb in ("stop", "restart"):
        stop(name)
    if verb in ("start", "restart"):
        start(name)


def main() -> None:
    words = [word for word in sys.argv[1:] if not word.startswith("-")]
    if not words or words[0] == "daemon-reload":
        return
    verb, names = words[0], [name.removesuffix(".service") for name in words[1:]]
    if verb in ("enable", "disable"):
        if "--now" not in sys.argv:
            return
        verb = "start" if verb == "enable" else "stop"
    if verb == "is-active":
        live = all(pid_of(name) for name in names)
        print("active" if live else "inactive")
        sys.exit(0 if live else 3)
    if verb == "try-restart":
        verb, names = "restart", [each for name in names for each in running_units(name)]
    names = [each for name in names for each in (running_units(name) if "*" in name else [name])]
    if verb not in ("start", "stop", "restart"):
        sys.exit(f"systemctl: {verb} is not supported by this stub")
    for name in names:
        apply(verb, name)


def running_units(pattern: str) -> List[str]:
    known = [pathlib.Path(path).stem for path in glob.glob("/run/*.unit")]
    return [name for name in fnmatch.filter(known, pattern) if pid_of(name)]


if __name__ == "__main__":
    main()
