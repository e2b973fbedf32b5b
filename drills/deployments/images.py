"""Provides what each container image would: its user, environment and commands, using programs on this machine."""

import json
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from .model import ROOT, CheckError, require

ENGINE_USER = 999
DYNALITE = ROOT / "tests/Millrace.Engines/Dynalite"

POSTGRES = """
PATH=$(echo /usr/lib/postgresql/*/bin | awk '{ print $NF }'):$PATH
initdb --username "$POSTGRES_USER" --pwfile "$POSTGRES_PASSWORD_FILE" --auth-host scram-sha-256 --no-sync
echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
echo "CREATE DATABASE $POSTGRES_DB" | postgres --single postgres
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp
"""


@dataclass(frozen=True)
class Image:
    user: int = ENGINE_USER
    entrypoint: Sequence[str] = ()
    command: Sequence[str] = ()
    environment: Mapping[str, str] = field(default_factory=dict)
    health: Sequence[str] = ()


def find_image(name: str, engines: Path) -> Image | None:
    """Returns the image of that name, or None for Grafana, which neither Debian nor conda-forge provides."""
    repository, _, tag = name.partition(":")
    match repository:
        case "millrace" | "localhost/millrace":
            return read_dockerfile()
        case "rabbitmq":
            require_version(engines, "rabbitmq-server", tag)
            return Image(command=["rabbitmq-server"], environment={
                "HOME": "/var/lib/rabbitmq", "RABBITMQ_MNESIA_BASE": "/var/lib/rabbitmq/mnesia", "RABBITMQ_LOGS": "-",
                "RABBITMQ_LOG_BASE": "/tmp", "RABBITMQ_CONFIG_FILES": "/etc/rabbitmq/conf.d", "LANG": "C.UTF-8",
                "RABBITMQ_ENABLED_PLUGINS_FILE": "/tmp/plugins",
            })
        case "chrislusf/seaweedfs":
            require_version(engines, "seaweedfs", tag)
            return Image(entrypoint=["weed"])
        case "postgres":
            return Image(
                command=["sh", "-ec", POSTGRES], environment={"PGDATA": "/var/lib/postgresql/data", "PGHOST": "/tmp"})
        case "amazon/dynamodb-local":
            # The shell discards the arguments, which are meant for Java.
            script = f"exec node -r {DYNALITE}/ignore-resets.cjs {DYNALITE}/node_modules/dynalite/cli.js --port 8000"
            return Image(entrypoint=["sh", "-c", script, "sh"])
        case "caddy":
            return Image(environment={"HOME": "/tmp"})
        case "prom/prometheus":
            return Image(
                entrypoint=["prometheus"],
                command=["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"])
        case "grafana/grafana":
            return None
    raise CheckError(f"The image {name} has no local substitute. Add one to {os.path.relpath(__file__, ROOT)}.")


def require_version(engines: Path, package: str, tag: str) -> None:
    installed = tag and any(engines.glob(f"conda-meta/{package}-{tag}[.-]*"))
    require(installed, f"The Compose file needs {package} '{tag}'. Change the version in scripts/drills.sh to match.")


def read_dockerfile() -> Image:
    """Returns the settings of the Dockerfile's default target."""
    stages: dict[str, Image] = {}
    stage = ""
    text = (ROOT / "packaging/container/Dockerfile").read_text()
    for instruction, value in re.findall(r"^([A-Z]+) (.*)$", text, re.MULTILINE):
        if instruction == "FROM":
            parent, stage = value.split()[0], value.split()[-1]
            stages[stage] = stages.get(parent, Image(user=0))
        elif stage:
            stages[stage] = apply_instruction(stages[stage], instruction, value)
    return stages[stage]


def apply_instruction(image: Image, instruction: str, value: str) -> Image:
    match instruction:
        case "USER":
            return replace(image, user=int(value.split(":")[0]))
        case "ENV":
            return replace(image, environment={**image.environment, **dict(re.findall(r"(\w+)=(\S*)", value))})
        case "ENTRYPOINT":
            return replace(image, entrypoint=json.loads(value))
        case "CMD":
            return replace(image, command=json.loads(value))
        case "HEALTHCHECK":
            return replace(image, health=json.loads(value.partition(" CMD ")[2]))
    return image
