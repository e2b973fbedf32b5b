"""Does the work of the kubelet and the network plugin for the objects that the API server has stored."""

import base64
import os
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .images import find_image
from .model import CheckError, Container, Mount, require, run
from .runtime import SUBNET, SUBNET6, Runtime

Json = dict[str, Any]

# Amazon EKS mounts a token here for IAM roles. Other platforms also use directories under /var/run/secrets.
INJECTED_TOKEN = "/run/secrets/eks.amazonaws.com/serviceaccount"
# OpenShift gives a pod without a user and an fsGroup the first ID of its namespace's range.
ASSIGNED_ID = 1000680000


@dataclass(frozen=True)
class Pod:
    name: str
    metadata: Json
    spec: Json
    claims: list[str]

    def matches(self, labels: Mapping[str, str]) -> bool:
        return all(self.metadata["labels"].get(key) == value for key, value in labels.items())


class Cluster:
    def __init__(self, runtime: Runtime, objects: list[Json], ipv6: bool = False) -> None:
        self._runtime = runtime
        self._iptables, self._own_address = ("ip6tables", f"{SUBNET6}:1") if ipv6 else ("iptables", f"{SUBNET}.1")
        self._objects = {(item["kind"], item["metadata"]["name"]): item for item in objects}
        self.pods = list(self._create_pods())
        for pod in self.pods:
            runtime.add_host(pod.name, ipv6)
        for name, service in self._all("Service"):
            if "selector" in service:
                runtime.add_name(name, self.endpoint(name)[0])
        for _, policy in self._all("NetworkPolicy"):
            self._enforce(policy)

    def endpoint(self, service: str) -> tuple[str, int]:
        """Returns the first pod behind a Service, and the target port."""
        spec = self._objects["Service", service]["spec"]
        return self._select(spec["selector"])[0].name, spec["ports"][0]["targetPort"]

    def route(self, host: str, path: str) -> tuple[str, int] | None:
        """Returns the endpoint to which the Ingress sends a request, if any."""
        services = (
            each["backend"]["service"]["name"] for _, ingress in self._all("Ingress") for rule in ingress["rules"]
            for each in rule["http"]["paths"] if rule["host"] == host and path.startswith(each["path"]))
        return next(map(self.endpoint, services), None)

    def ingress_annotations(self) -> dict[str, str]:
        return dict(self._objects["Ingress", "millrace"]["metadata"]["annotations"])

    def forward_ports(self, pod: str) -> None:
        """Lets this process bypass a pod's network policy, as kubectl port-forward does."""
        run(*self._runtime.enter(pod), self._iptables, "-w", "-I", "INPUT", "-s", self._own_address, "-j", "ACCEPT")

    def containers(self) -> list[Container]:
        return [self._translate(pod) for pod in self.pods]

    def _all(self, kind: str) -> list[tuple[str, Json]]:
        return [(key[1], item["spec"]) for key, item in self._objects.items() if key[0] == kind]

    def _select(self, labels: Mapping[str, str]) -> list[Pod]:
        pods = [pod for pod in self.pods if pod.matches(labels)]
        require(pods, f"No pod has the labels {labels}")
        return pods

    def _create_pods(self) -> Iterator[Pod]:
        for name, spec in self._all("Deployment") + self._all("StatefulSet"):
            claims = [claim["metadata"]["name"] for claim in spec.get("volumeClaimTemplates", [])]
            for replica in range(spec["replicas"]):
                yield Pod(f"{name}-{replica}", spec["template"]["metadata"], spec["template"]["spec"], claims)

    def _enforce(self, policy: Json) -> None:
        # Protocol 58 is ICMPv6, which IPv6 needs to find its neighbors.
        rules = ["-i lo -j ACCEPT", "-p 58 -j ACCEPT", "-m conntrack --ctstate ESTABLISHED -j ACCEPT"]
        for rule in policy["ingress"]:
            for source in [f"-s {each}" for peer in rule.get("from", []) for each in self._locate(peer)] or [""]:
                rules += [f"{source} -p tcp --dport {port['port']} -j ACCEPT" for port in rule["ports"]]
        for pod in self._select(policy["podSelector"]["matchLabels"]):
            for text in [*rules, "-j DROP"]:
                run(*self._runtime.enter(pod.name), self._iptables, "-w", "-A", "INPUT", *text.split())

    def _locate(self, peer: Json) -> list[str]:
        """Returns the addresses of a policy's peer. This process stands for the ingress controller's namespace."""
        if "namespaceSelector" in peer:
            return [self._own_address]
        return [self._runtime.addresses[pod.name] for pod in self._select(peer["podSelector"]["matchLabels"])]

    def _translate(self, pod: Pod) -> Container:
        (spec,) = pod.spec["containers"]
        image = find_image(spec["image"], self._runtime.programs.engines)
        if image is None or pod.spec.get("enableServiceLinks", True):
            raise CheckError(f"{pod.name} must use the Millrace image and set enableServiceLinks to false")
        variables = dict(self._environment(pod, spec))
        arguments = [re.sub(r"\$\((\w+)\)", lambda name: variables[str(name[1])], word) for word in spec["args"]]
        mounts = [self._mount(pod, mount["name"], mount["mountPath"]) for mount in spec["volumeMounts"]]
        probes = [spec[kind]["httpGet"] for kind in ("startupProbe", "livenessProbe", "readinessProbe")]
        return Container(
            name=pod.name,
            host=pod.name,
            command=[*spec.get("command", image.entrypoint), *arguments],
            environment={**image.environment, **variables},
            mounts=[*mounts, Mount(self._create_volume(pod, "injected-token"), INJECTED_TOKEN, read_only=True)],
            user=pod.spec["securityContext"].get("runAsUser", ASSIGNED_ID),
            assigned_group=None if "runAsUser" in pod.spec["securityContext"] else ASSIGNED_ID,
            read_only=spec["securityContext"]["readOnlyRootFilesystem"],
            health=["curl", "-sS", "--fail-with-body", "--fail-early", "--max-time", "10",
                    *(f"http://{pod.name}:{probe['port']}{probe['path']}" for probe in probes)],
        )

    def _environment(self, pod: Pod, spec: Json) -> Iterator[tuple[str, str]]:
        for source in spec.get("envFrom", []):
            kind, reference = ("Secret", "secretRef") if "secretRef" in source else ("ConfigMap", "configMapRef")
            yield from self._data(kind, source[reference]["name"]).items()
        for variable in spec.get("env", []):
            match variable.get("valueFrom"):
                case None:
                    value = variable["value"]
                case {"secretKeyRef": {"name": name, "key": key}}:
                    value = self._data("Secret", name)[key]
                case {"configMapKeyRef": {"name": name, "key": key}}:
                    value = self._data("ConfigMap", name)[key]
                case {"fieldRef": {"fieldPath": "status.podIP"}}:
                    value = self._runtime.addresses[pod.name]
                case {"resourceFieldRef": {"resource": "requests.cpu"}}:
                    value = spec["resources"]["requests"]["cpu"]
                case other:
                    raise CheckError(f"This check does not implement the variable source {other}")
            yield variable["name"], value

    def _data(self, kind: str, name: str) -> dict[str, str]:
        data: dict[str, str] = self._objects[kind, name]["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()} if kind == "Secret" else data

    def _create_volume(self, pod: Pod, name: str) -> Path:
        directory = self._runtime.directory / "data/pods" / pod.name / name
        directory.mkdir(parents=True)
        os.chown(directory, 0, pod.spec["securityContext"].get("fsGroup", ASSIGNED_ID))
        directory.chmod(0o2775)
        return directory

    def _mount(self, pod: Pod, name: str, target: str) -> Mount:
        directory = self._create_volume(pod, name)
        volume = {} if name in pod.claims else next(each for each in pod.spec["volumes"] if each["name"] == name)
        source = volume.get("secret") or volume.get("configMap")
        if source is None:
            return Mount(directory, target)
        data = self._data("Secret", source["secretName"]) if "secret" in volume else self._data(
            "ConfigMap", source["name"])
        # The kubelet stores the files in a subdirectory and links to them.
        (directory / "..data").mkdir()
        for item in source.get("items") or [{"key": key, "path": key} for key in data]:
            file = directory / "..data" / item["path"]
            file.write_text(data[item["key"]])
            file.chmod(source["defaultMode"])
            (directory / item["path"]).symlink_to(f"..data/{item['path']}")
        return Mount(directory, target, read_only=True)
