#!/usr/bin/env python3
"""Checks that millrace accepts every command line in the Compose files and Kubernetes manifests.

Usage: commands.py MILLRACE

Each command runs with its environment in a temporary directory, without network access. Exit status 2 means that
the arguments or settings were rejected. Any other result passes, including a timeout while connecting to external
services. Requires root, docker-compose, kubectl and python3-yaml.
"""

import importlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

yaml: Any = importlib.import_module("yaml")
ROOT = pathlib.Path(__file__).resolve().parents[2]
TIMEOUT_SECONDS = 6
USAGE_EXIT_CODE = 2
DIRECTORIES = ("/data", "/run/secrets", "/etc/millrace", "/tmp", "/manage")
IMAGE_COMMAND = re.compile(r"^CMD (\[.*\])$", re.MULTILINE)

Command = tuple[str, list[str], dict[str, str], dict[str, str]]


def compose_commands(name: str) -> Iterator[Command]:
    """Yields the name, arguments, environment and files of each millrace service in a Compose file."""
    file = ROOT / "packaging/container" / name
    text = subprocess.run(
        ["docker-compose", "--project-directory", str(ROOT), "-f", str(file), "config"],
        check=True,
        stdout=subprocess.PIPE,
        text=True,
    ).stdout
    dockerfile = (ROOT / "packaging/container/Dockerfile").read_text()
    default_command = json.loads(IMAGE_COMMAND.findall(dockerfile)[-1])
    for service, spec in yaml.safe_load(text)["services"].items():
        if spec["image"] != "millrace":
            continue
        environment = {key: str(value) for key, value in spec.get("environment", {}).items()}
        arguments = [str(word) for word in spec.get("command") or default_command]
        yield f"{name}, {service}", arguments, environment, {}


def manifest_commands(overlay: str) -> Iterator[Command]:
    """Yields the name, arguments, environment and files of each millrace container in an overlay."""
    text = subprocess.run(
        ["kubectl", "kustomize", str(ROOT / "packaging/kubernetes/overlays" / overlay)],
        check=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    ).stdout
    parts = list(yaml.safe_load_all(text))
    maps = {part["metadata"]["name"]: part["data"] for part in parts if part["kind"] == "ConfigMap"}
    for part in parts:
        pod = part.get("spec", {}).get("template", {}).get("spec", {})
        for container in pod.get("containers", []):
            if container["image"].split(":")[0] != "millrace":
                continue
            environment = environment_of(container, maps)
            arguments = [
                re.sub(r"\$\((\w+)\)", lambda found: environment[str(found[1])], str(word))
                for word in container["args"]
            ]
            files = {
                f"{mount['mountPath']}/{name}": content
                for mount in container.get("volumeMounts", [])
                for volume in pod.get("volumes", [])
                if volume["name"] == mount["name"] and "configMap" in volume
                for name, content in maps[volume["configMap"]["name"]].items()
            }
            yield f"{overlay}, {container['name']}", arguments, environment, files


def environment_of(container: dict[str, Any], maps: dict[str, dict[str, str]]) -> dict[str, str]:
    """Returns a container's environment, with a placeholder for secrets and loopback for the pod address."""
    environment: dict[str, str] = {}
    for source in container.get("envFrom", []):
        environment.update(maps[source["configMapRef"]["name"]])
    for variable in container.get("env", []):
        source = variable.get("valueFrom", {})
        if "configMapKeyRef" in source:
            reference = source["configMapKeyRef"]
            value = maps[reference["name"]][reference["key"]]
        else:
            value = variable.get("value", "127.0.0.1" if "fieldRef" in source else "a-secret")
        environment[variable["name"]] = str(value)
    return environment


def run(program: str, command: Command) -> str | None:
    """Returns the output if the process rejects its arguments or settings, otherwise None."""
    _, arguments, environment, files = command
    with tempfile.TemporaryDirectory(prefix="millrace-") as folder:

        def relocate(text: str) -> str:
            return re.sub(rf"(?<![\w.])({'|'.join(DIRECTORIES)})(?=/|$)", lambda found: folder + found[1], text)

        for name in DIRECTORIES:
            pathlib.Path(folder + name).mkdir(parents=True)
        for name, content in files.items():
            pathlib.Path(folder + name).write_text(relocate(content))
        words = " ".join([*arguments, *environment.values(), *files.values()])
        for secret_path in re.findall(r"/run/secrets/[\w.-]+", words):
            secret = pathlib.Path(folder + secret_path)
            secret.write_text("0123456789abcdef" * 4)
            secret.chmod(0o600)
        script = 'ip link set lo up && exec timeout "$@"'
        found = subprocess.run(
            ["unshare", "--net", "sh", "-c", script, "sh", str(TIMEOUT_SECONDS), program, *map(relocate, arguments)],
            env={"PATH": os.environ["PATH"], **{key: relocate(value) for key, value in environment.items()}},
            cwd=folder,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return found.stdout[-1500:] if found.returncode == USAGE_EXIT_CODE else None


def main() -> None:
    """Runs every command and exits with an error if any was rejected."""
    program = str(pathlib.Path(sys.argv[1]).resolve())
    commands = [*compose_commands("compose.yaml"), *compose_commands("region.yaml"), *manifest_commands("small")]
    failed = 0
    for command in commands:
        error = run(program, command)
        print(f"{'ok    ' if error is None else 'failed'} {command[0]}: millrace {' '.join(command[1])}"[:160])
        if error is not None:
            failed += 1
            print(error)
    sys.exit(f"{failed} of {len(commands)} command lines were rejected" if failed else 0)


main()
