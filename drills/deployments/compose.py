"""Translates a Compose file, as resolved by Docker Compose, into containers."""

import json
import os
from pathlib import Path
from typing import Any

from . import manual
from .images import Image, find_image
from .model import ROOT, Container, Mount, require, run
from .runtime import Runtime

# A key that is not listed here could change the behavior without this check noticing.
APPLIED_KEYS = {
    "image", "entrypoint", "command", "environment", "hostname", "network_mode", "volumes", "secrets", "read_only",
    "healthcheck", "depends_on", "ports", "tmpfs",
}
IGNORED_KEYS = {
    "build", "pull_policy", "cap_drop", "security_opt", "restart", "stop_grace_period", "mem_limit", "networks",
    "user", "working_dir",
}


class Project:
    """A Compose project whose directory contains the secrets and a link to the repository's packaging directory."""

    def __init__(self, runtime: Runtime, file: str) -> None:
        self._runtime = runtime
        self.directory = runtime.directory / "data/project"
        self.directory.mkdir(parents=True)
        (self.directory / "packaging").symlink_to(ROOT / "packaging")
        manual.run_block("secrets/$name", runtime.programs.environment, self.directory)
        self._file = ROOT / "packaging/container" / file
        self._config = json.loads(self.resolve("--env-file", self.directory / "secrets/passwords").replace("$$", "$"))

    def resolve(self, *options: str | Path) -> str:
        """Returns the project's configuration as JSON."""
        programs = self._runtime.programs
        return run(
            programs.engines / "bin/docker-compose", "--project-directory", self.directory, *options,
            "-f", self._file, "config", "--format", "json", environment=programs.environment,
        )

    def containers(self) -> list[Container]:
        services = self._config["services"].items()
        images = {name: find_image(service["image"], self._runtime.programs.engines) for name, service in services}
        return [self._translate(name, image) for name, image in images.items() if image]

    def published(self, port: int) -> str:
        """Returns the container address to which a published port leads."""
        return next(
            f"{self._runtime.addresses[service.get('hostname', name)]}:{mapping['target']}"
            for name, service in self._config["services"].items()
            for mapping in service.get("ports", []) if mapping["published"] == str(port))

    def _translate(self, name: str, image: Image) -> Container:
        service = self._config["services"][name]
        require(":" in service["image"] or service["image"] == "millrace", f"The image of {name} has no version")
        unknown = service.keys() - APPLIED_KEYS - IGNORED_KEYS
        require(not unknown, f"The service {name} has keys that this check does not implement: {unknown}")
        # Overriding the entrypoint also discards the image's command.
        command = service.get("command") or ([] if service.get("entrypoint") else image.command)
        health = service.get("healthcheck", {})
        secrets = [
            Mount(Path(self._config["secrets"][secret["source"]]["file"]), f"/run/secrets/{secret['source']}", True)
            for secret in service.get("secrets", [])
        ]
        scratch = [
            self._mount({"type": "volume", "source": name + path, "target": path}, image.user)
            for path in service.get("tmpfs", [])
        ]
        return Container(
            name=name,
            host=service.get("network_mode", "").removeprefix("service:") or service.get("hostname", name),
            command=[*(service.get("entrypoint") or image.entrypoint), *command],
            environment={**image.environment, **self._replace_addresses(service.get("environment", {}))},
            mounts=[*(self._mount(volume, image.user) for volume in service.get("volumes", [])), *secrets, *scratch],
            user=image.user,
            read_only=service.get("read_only", False),
            health=() if health.get("disable") else health.get("test", [])[1:] or image.health,
            dependencies={other: value["condition"] for other, value in service.get("depends_on", {}).items()},
        )

    def _replace_addresses(self, variables: dict[str, str]) -> dict[str, str]:
        """Replaces each fixed address of a service with the address that the service has in this runtime."""
        addresses = {
            network["ipv4_address"]: self._runtime.add_host(name)
            for name, service in self._config["services"].items()
            for network in service.get("networks", {}).values() if network and "ipv4_address" in network
        }
        return {name: addresses.get(value, value) for name, value in variables.items()}

    def _mount(self, volume: dict[str, Any], user: int) -> Mount:
        source = Path(volume["source"])
        if volume["type"] == "volume":
            source = self.directory / "volumes" / source
            source.mkdir(mode=0o750, parents=True, exist_ok=True)
            os.chown(source, user, user)
        return Mount(source, volume["target"], volume.get("read_only", False))
