"""Runs containers with bubblewrap, each host in its own network namespace on a bridge without an outside route."""

import os
import shutil
import signal
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from .images import DYNALITE
from .model import CheckError, Container, eventually, require, run

SUBNET = "10.205.0"
SUBNET6 = "fd00:205:"
# The addresses of this process, which stands in for an ingress controller.
PROXIES = f"{SUBNET}.1,{SUBNET6}:1"
SYSTEM_FILES = ("alternatives", "fonts", "ld.so.cache", "nsswitch.conf", "postgresql-common", "ssl/certs")


@dataclass(frozen=True)
class Programs:
    millrace: Path
    """The directory of the build to test."""
    engines: Path
    """The conda environment."""

    @property
    def environment(self) -> dict[str, str]:
        dotnet = Path(shutil.which("dotnet") or "dotnet").resolve().parent
        # Debian's Erlang is too old for this RabbitMQ.
        rabbitmq = f"{self.engines}/lib/rabbitmq/sbin:{self.engines}/lib/erlang/bin"
        return {
            "PATH": f"{self.millrace}:{rabbitmq}:/usr/sbin:/usr/bin:{self.engines}/bin:{dotnet}",
            "DOTNET_ROOT": str(dotnet), "AWS_EC2_METADATA_DISABLED": "true",
        }

    @property
    def directories(self) -> list[str]:
        return ["/usr", "/sys", self.environment["DOTNET_ROOT"], *map(str, [self.millrace, self.engines, DYNALITE])]


class Runtime:
    """Starts containers. Everything ends with the process, which runs in private namespaces."""

    def __init__(self, programs: Programs, directory: Path) -> None:
        self.programs, self.directory = programs, directory
        self.addresses: dict[str, str] = {}
        self.containers: dict[str, Container] = {}
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._healthy: set[str] = set()
        self._hosts_file = directory / "hosts"
        self._hosts_file.write_text("127.0.0.1 localhost\n")
        (directory / "logs").mkdir()
        Path("/run/netns").mkdir(exist_ok=True)
        run("mount", "-t", "tmpfs", "netns", "/run/netns")
        run("sh", "-ec", f"ip link set lo up; ip link add hub up type bridge; ip addr add {SUBNET}.1/24 dev hub")

    def add_host(self, host: str, ipv6: bool = False) -> str:
        """Creates a host's network if it does not exist, and returns its address.

        An IPv6 host is known only by its IPv6 address, but can still reach the other hosts.
        """
        if host not in self.addresses:
            number = 10 + len(self.addresses)
            self.addresses[host] = f"{SUBNET}.{number}"
            run("sh", "-ec", f"""
                ip netns add {host}
                ip link add v{number} up master hub type veth peer name eth0 netns {host}
                ip -n {host} addr add {SUBNET}.{number}/24 dev eth0
                ip -n {host} link set eth0 up
                ip -n {host} link set lo up""")
            if ipv6:
                self.addresses[host] = f"{SUBNET6}:{number}"
                run("sh", "-ec", f"""
                    ip addr replace {SUBNET6}:1/64 dev hub nodad
                    ip -n {host} addr add {SUBNET6}:{number}/64 dev eth0 nodad""")
            # Container engines also let every user bind low ports.
            run(*self.enter(host), "sysctl", "-qw", "net.ipv4.ip_unprivileged_port_start=0")
            self.add_name(host, host)
        return self.addresses[host]

    def authority(self, host: str, port: int) -> str:
        """Returns a host's address and a port, as written in a URL."""
        address = self.addresses[host]
        return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"

    def add_name(self, name: str, host: str) -> None:
        with self._hosts_file.open("a") as file:
            file.write(f"{self.addresses[host]} {name}\n")

    @staticmethod
    def enter(host: str) -> list[str]:
        """Returns the prefix that runs a command in a host's network, as port forwarding would."""
        return ["nsenter", f"--net=/run/netns/{host}"]

    def start(self, containers: Sequence[Container]) -> None:
        """Starts the containers in the order of their dependencies, and waits until all are healthy."""
        for container in containers:
            self.containers[container.name] = container
            self.add_host(container.host)
            self.add_name(container.name, container.host)
        for container in sorted(containers, key=self._depth):
            for name, condition in container.dependencies.items():
                self.wait(name, condition)
            self._create_root(container)
            self._launch(container)
        for container in containers:
            self.wait(container.name, "service_healthy" if container.health else "service_started")

    def wait(self, name: str, condition: str) -> None:
        if condition == "service_completed_successfully":
            process = self._processes[name]
            eventually(lambda: require(process.poll() == 0, f"{name} did not finish"), self.require_no_crash)
        elif condition == "service_healthy" and name not in self._healthy:
            eventually(partial(self.execute, name, *self.containers[name].health), self.require_no_crash)
            self._healthy.add(name)

    def execute(self, name: str, *command: str) -> str:
        """Runs a command with a container's files, user, network and environment."""
        return run(*self._wrap(self.containers[name], command))

    def kill(self, name: str) -> None:
        """Kills a container's first process, and thereby all its others."""
        wrapper = self._processes.pop(name)
        os.kill(int(run("pgrep", "--parent", str(wrapper.pid))), signal.SIGKILL)
        wrapper.wait()

    def restart(self, name: str) -> None:
        self.kill(name)
        self._launch(self.containers[name])

    def require_no_crash(self) -> None:
        for name, process in self._processes.items():
            if process.poll():
                raise CheckError(f"{name} exited with {process.returncode}:\n{self._log(name).read_text()[-2000:]}")

    def _launch(self, container: Container) -> None:
        # Millrace recognizes a container by its process ID and by the pipe on its standard output.
        process = self._processes[container.name] = subprocess.Popen(
            self._wrap(container, container.command), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        with self._log(container.name).open("ab") as log:
            subprocess.Popen(["cat"], stdin=process.stdout, stdout=log)

    def _log(self, name: str) -> Path:
        return self.directory / "logs" / name

    def _depth(self, container: Container) -> int:
        return max((1 + self._depth(self.containers[name]) for name in container.dependencies), default=0)

    def _create_root(self, container: Container) -> None:
        root = self.directory / "data/roots" / container.name
        for name in ("etc", "run", "tmp", "var/lib/rabbitmq"):
            (root / name).mkdir(parents=True)
        (root / "tmp").chmod(0o1777)
        os.chown(root / "var/lib/rabbitmq", container.user, container.user)
        (root / "var/run").symlink_to("../run")
        for name in ("bin", "lib", "lib64", "sbin"):
            (root / name).symlink_to(f"usr/{name}")
        account = f"service:x:{container.user}:{container.user}::/nonexistent:/bin/sh\n"
        (root / "etc/passwd").write_text("" if container.assigned_group else account)
        (root / "etc/resolv.conf").write_text("nameserver 127.0.0.1\n")

    def _wrap(self, container: Container, command: Sequence[str]) -> list[str]:
        words = [
            *self.enter(container.host), "bwrap", "--unshare-pid", "--as-pid-1", "--unshare-ipc", "--unshare-uts",
            "--hostname", container.host, "--cap-add", "ALL", "--chdir", "/",
            "--bind", str(self.directory / "data/roots" / container.name), "/", "--proc", "/proc", "--dev", "/dev",
            "--perms", "1777", "--tmpfs", "/dev/shm", "--ro-bind", str(self._hosts_file), "/etc/hosts",
        ]
        for mount in container.mounts:
            words += [*create_parents(mount.target), "--ro-bind" if mount.read_only else "--bind"]
            words += [str(mount.source), mount.target]
        # These come last, so that a volume at /tmp does not hide a repository in /tmp.
        for path in [*self.programs.directories, *(f"/etc/{name}" for name in SYSTEM_FILES)]:
            words += [*create_parents(path), "--ro-bind-try", path, path]
        words += ["--remount-ro", "/"] if container.read_only else []
        user = str(container.user)
        groups = ["0", f"--groups={container.assigned_group}"] if container.assigned_group else [user, "--clear-groups"]
        words += ["setpriv", "--reuid", user, "--regid", *groups, "--bounding-set=-all"]
        environment = {**self.programs.environment, **container.environment}
        return [*words, "--inh-caps=-all", "env", "-i", *map("=".join, environment.items()), *command]


def create_parents(path: str) -> list[str]:
    """Returns options that create a mount point's parents. By default, bubblewrap makes them private to root."""
    return ["--perms", "755", "--dir", os.path.dirname(path)]
