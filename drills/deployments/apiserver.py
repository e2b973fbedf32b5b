"""Runs a Kubernetes API server, which validates the manifests and fills in their defaults."""

import json
import secrets
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from typing import Any

from . import manual
from .model import eventually, run
from .runtime import PROXIES, SUBNET, Runtime


def apply_manifests(
    runtime: Runtime, credentials: Mapping[str, str], marker: str, then: str = ""
) -> tuple[list[dict[str, Any]], str]:
    """Runs the manual's block that contains the marker. Returns the stored objects and the owner's token.

    Without credentials, no secret is created, and the token is empty. The commands in `then` run after the block.
    """
    with start_server(runtime) as environment:
        run("kubectl", "label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted",
            environment=environment)
        for mode in ("single", "region"):
            run("bash", "-eo", "pipefail", "-c", f"""
                helm template millrace packaging/helm/millrace --set mode={mode},ingress.host=images.test \
                    --set 'settings.Proxies.Trusted={{{PROXIES}}}' |
                kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f -""", environment=environment)
        token = ""
        if credentials:
            variables = {**environment, **credentials}
            token = manual.run_block("kubectl create secret", variables, then='echo "$MILLRACE_TOKEN"').split()[-1]
        manual.run_block(marker, {**environment, "PROXIES": PROXIES}, then=then)
        kinds = "deployments,statefulsets,services,networkpolicies,ingresses,configmaps,secrets"
        return json.loads(run("kubectl", "get", kinds, "-o", "json", environment=environment))["items"], token


@contextmanager
def start_server(runtime: Runtime) -> Iterator[dict[str, str]]:
    """Starts etcd and the API server, and yields the environment for kubectl."""
    directory = runtime.directory / "data/apiserver"
    directory.mkdir(parents=True)
    environment = {**runtime.programs.environment, "HOME": str(directory), "KUBECONFIG": str(directory / "config")}
    token = secrets.token_hex(16)
    (directory / "tokens").write_text(f"{token},admin,admin,system:masters\n")
    run("openssl", "genrsa", "-out", directory / "accounts.key", "2048")
    (directory / "config").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "local",
        "clusters": [{"name": "local", "cluster": {
            "server": "https://127.0.0.1:6443", "certificate-authority": str(directory / "apiserver.crt")}}],
        "users": [{"name": "admin", "user": {"token": token}}],
        "contexts": [{"name": "local", "context": {"cluster": "local", "user": "admin"}}],
    }))
    commands = [["etcd", "--data-dir=etcd"], [
        "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=.", "--token-auth-file=tokens",
        "--bind-address=127.0.0.1", f"--advertise-address={SUBNET}.1", "--service-cluster-ip-range=10.206.0.0/24",
        "--service-account-issuer=local", "--service-account-key-file=accounts.key",
        "--service-account-signing-key-file=accounts.key",
    ]]
    with ExitStack() as stack:
        for command in commands:
            log = stack.enter_context((runtime.directory / "logs" / command[0]).open("wb"))
            process = stack.enter_context(
                subprocess.Popen(command, env=environment, cwd=directory, stdout=log, stderr=log))
            stack.callback(process.kill)
        eventually(lambda: run("kubectl", "get", "service", "kubernetes", environment=environment))
        yield environment
