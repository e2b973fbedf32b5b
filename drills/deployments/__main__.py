"""Starts the Compose files and Kubernetes manifests without a container engine, and uses the service.

Each scenario runs in private network, mount and PID namespaces, so it has no network access and leaves no process
behind. Logs are saved in artifacts/deployments. docs/operate/compose-and-kubernetes.md lists what is tested.
"""

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

from .model import ROOT, CheckError
from .runtime import Programs, Runtime
from .scenarios import SCENARIOS

OUTPUT = ROOT / "artifacts/deployments"


def run_scenario(name: str, programs: Programs) -> int:
    """Runs in the scenario's namespaces, and returns the exit status."""
    os.umask(0o022)
    try:
        runtime = Runtime(programs, OUTPUT / name)
        for step in SCENARIOS[name](runtime):
            print(f"   {step}", flush=True)
        runtime.require_no_crash()
    except CheckError as error:
        print(f"failed {error}\nlogs: {OUTPUT / name / 'logs'}")
        return 1
    return 0


def isolate(name: str, programs: Programs) -> bool:
    """Runs a scenario in new namespaces, and returns whether it passed."""
    print(f"== {name}", flush=True)
    shutil.rmtree(OUTPUT / name, ignore_errors=True)
    (OUTPUT / name).mkdir(parents=True)
    status = subprocess.call([
        "unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", sys.executable, "-m",
        "deployments", "--isolated", f"--millrace={programs.millrace}", f"--engines={programs.engines}", name,
    ])
    shutil.rmtree(OUTPUT / name / "data", ignore_errors=True)
    return status == 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev deployments", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"{', '.join(SCENARIOS)} (default: all)")
    parser.add_argument("--millrace", type=Path, default=ROOT / "artifacts/bin/Millrace/debug", metavar="DIR",
                        help="directory of the build to test (default: the debug build)")
    parser.add_argument("--engines", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - SCENARIOS.keys():
        parser.error(f"unknown scenario '{unknown.pop()}'; choose from {', '.join(SCENARIOS)}")
    programs = Programs(arguments.millrace.resolve(), arguments.engines)
    if arguments.isolated:
        return run_scenario(arguments.names[0], programs)
    results = [isolate(name, programs) for name in arguments.names or SCENARIOS]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


sys.exit(main())
