"""The checks for each deployment. A scenario yields the name of each step before it runs that step."""

import json
import re
import shlex
import ssl
import subprocess
import time
from collections.abc import Iterator, Mapping
from dataclasses import replace

from . import manual, proxies
from .apiserver import apply_manifests
from .chart import helm_values
from .client import PHOTO, Api, Tenant, require_cache_hit, require_failure, sign_path
from .compose import Project
from .kubernetes import ASSIGNED_ID, Cluster, Json, Pod
from .model import ROOT, CheckError, Container, Mount, eventually, require, run
from .runtime import Runtime

EXTERNAL_SERVICES = ("rabbit", "postgres", "store", "ledger")
STORAGE_TESTS = ROOT / "artifacts/bin/Millrace.Storage.Tests/debug/Millrace.Storage.Tests"
SIGNING_PAIR = {"key": "736563726574", "salt": "68656c6c6f"}
SIGNING_VARIABLES = {f"IMGPROXY_{name.upper()}": value for name, value in SIGNING_PAIR.items()}


def single(runtime: Runtime) -> Iterator[str]:
    yield "start compose.yaml with its optional image directory and signing pair"
    project = Project(runtime, "compose.yaml")
    (server,) = map(add_images, project.containers())
    runtime.start([replace(server, environment={**server.environment, **SIGNING_VARIABLES})])
    api = Api(project.published(8080), runtime.execute("millrace", "cat", "/data/first.key").strip())
    yield from use_service(Tenant(api, api))
    yield "serve an image URL from the cache"
    require_cache_hit(api, api, sign_path(SIGNING_PAIR))


def bind(runtime: Runtime) -> Iterator[str]:
    yield "start compose.yaml with IMGPROXY_BIND=:8081, and pass the image's health check"
    (server,) = Project(runtime, "compose.yaml").containers()
    runtime.start([replace(server, environment={**server.environment, "IMGPROXY_BIND": ":8081"})])
    yield "reach the server on that port"
    Api(f"{runtime.addresses[server.host]}:8081").send("GET", "/health/ready")


def region(runtime: Runtime) -> Iterator[str]:
    yield "region.yaml does not resolve without its generated passwords"
    project = Project(runtime, "region.yaml")
    require_passwords(project)
    yield "start region.yaml"
    runtime.start([add_images(container) for container in project.containers()])
    yield "create a tenant with the first owner's token"
    operator = Api(project.published(9300), runtime.execute("manage", "cat", "/data/first-owner.token").strip())
    key = create_tenant(runtime, "manage", operator.token)
    authority = runtime.execute("proxy", "cat", "/tmp/.local/share/caddy/pki/authorities/local/root.crt")
    proxy = Api(project.published(8443), key, ssl.create_default_context(cadata=authority))
    tenant = Tenant(proxy, Api(operator.address, key))
    yield from use_service(tenant)
    tenant.require_secure_upload_url()
    yield "serve an image URL from the cache that the edges share"
    first, second = (Api(f"{runtime.addresses[host]}:8080") for host in ("edge-1", "edge-2"))
    url = tenant.sign_url(operator)
    require_cache_hit(first, second, url)
    yield "scrape every role with Prometheus"
    eventually(lambda: require_targets_up(Api(project.published(9090))))
    yield "RabbitMQ has the required policy and timeouts"
    require_rabbit_settings(runtime)
    yield "millrace doctor finds no problem"
    run_doctor(runtime, "edge-1")
    yield "no role advises changing the permissions of a mounted secret"
    for log in (runtime.directory / "logs").iterdir():
        require("chmod" not in log.read_text(errors="replace"), f"{log} advises chmod")
    yield "the setup services can run again"
    for name in ("rabbit-setup", "store-setup"):
        runtime.execute(name, *runtime.containers[name].command)
    yield from stop_workers(runtime, key, url)
    yield "an edge that starts without the object store passes the local check, and serves its cached image"
    runtime.kill("store")
    runtime.restart("edge-1")
    eventually(lambda: first.send("GET", "/health/ready?scope=local"), runtime.require_no_crash)
    # Only the disk can provide the image. A lookup misses while the index is loading, or if a read is slow.
    eventually(lambda: first.send("GET", url).require_webp(100))
    require_failure(lambda: first.send("GET", "/health/ready"), 503)
    yield "without edges, the proxy tells a tus client to resume later"
    runtime.kill("edge-1")
    runtime.kill("edge-2")
    require_failure(lambda: proxy.send("HEAD", "/v1/signed-uploads", headers={"Tus-Resumable": "1.0.0"}), 423)


def require_passwords(project: Project) -> None:
    try:
        project.resolve()
    except CheckError as error:
        require("secrets/passwords" in str(error), f"The error does not name the file: {error}")
    else:
        raise CheckError("region.yaml has default passwords")


def stop_workers(runtime: Runtime, key: str, cached_url: str) -> Iterator[str]:
    yield "without workers, the packaged Caddy file still serves cached images and accepts jobs"
    caddyfile = proxies.CADDYFILE.read_text()
    with proxies.caddy(runtime, caddyfile, key) as proxy:
        runtime.kill("worker-1")
        runtime.kill("worker-2")
        # Caddy checks each edge several times during these requests.
        for _ in range(20):
            replace(proxy, token="").send("GET", cached_url).require_webp(100)
            proxy.send("POST", "/v1/jobs?width=200", PHOTO.read_bytes())
            time.sleep(0.5)
    yield "control: with the full readiness check, Caddy rejects the cached image"
    with proxies.caddy(runtime, caddyfile.replace("?scope=local", ""), "") as proxy:
        eventually(lambda: require_failure(lambda: proxy.send("GET", cached_url), 503))


def store(runtime: Runtime) -> Iterator[str]:
    yield "start the object store of region.yaml"
    containers = {container.name: container for container in Project(runtime, "region.yaml").containers()}
    runtime.start([containers["store"], containers["store-setup"]])
    runtime.wait("store-setup", "service_completed_successfully")
    yield "pass the storage contract tests"
    settings = containers["edge-1"].environment
    endpoint = settings["Storage__S3__Endpoint"].replace("//store", f"//{runtime.addresses['store']}")
    environment = {
        **runtime.programs.environment, **{name: value for name, value in settings.items() if name.startswith("AWS_")},
        "TEST_S3_BUCKET": f"{endpoint}/{settings['Storage__S3__Bucket']}",
    }
    log = runtime.directory / "logs/contract-tests"
    with log.open("wb") as file:
        command = [str(STORAGE_TESTS), "--filter-class", "*.SwiftContractTests", "*.S3CreateRaceTests"]
        status = subprocess.call(command, env=environment, stdout=file, stderr=file)
    require(status == 0, f"Some tests failed; see {log}")


def files(runtime: Runtime) -> Iterator[str]:
    environment = runtime.programs.environment
    yield "lint the chart"
    for mode in ("single", "region"):
        run("helm", "lint", "--strict", "packaging/helm/millrace", f"--set=mode={mode}", environment=environment)
    yield "the manifests are those of the chart"
    run("packaging/helm/render", runtime.directory, environment=environment)
    for name in ("region.yaml", "settings.json"):
        run("diff", runtime.directory / name, f"packaging/kubernetes/base/{name}")
    yield "lint the workflows"
    run("actionlint", environment=environment)


def customize(secret: Mapping[str, str], values: Json) -> str:
    """Returns commands that create the Secret "extra", and give the release these values and an assigned user."""
    literals = shlex.join(f"--from-literal={name}={value}" for name, value in secret.items())
    text = shlex.quote(json.dumps({**values, "platformAssignsUser": True}))
    return f"""kubectl create secret generic extra {literals}
        helm upgrade millrace packaging/helm/millrace --reuse-values -f - <<<{text}"""


def helm_single(runtime: Runtime) -> Iterator[str]:
    yield "install the chart of a single server with an arbitrary user ID, and pass its probes"
    changes = customize(SIGNING_VARIABLES, {"extraEnvFrom": [{"secretRef": {"name": "extra"}}]})
    cluster = Cluster(runtime, apply_manifests(runtime, {}, "helm/millrace \\", changes)[0])
    (pod,) = cluster.pods
    # The chart's default could equal this machine's number of processors.
    pod.spec["containers"][0]["resources"]["requests"]["cpu"] = "1"
    runtime.start([add_images(container) for container in cluster.containers()])
    require(int(runtime.execute(pod.name, "id", "-u")) == ASSIGNED_ID, "The chart sets a user")
    key = runtime.execute(pod.name, "cat", "/data/first.key").strip()
    api = through_ingress(runtime, cluster, "images.example.com", "/", key)
    yield from use_service(Tenant(api, api))
    Tenant(api, api).require_secure_upload_url()
    api.send("GET", "/console/sign-in")
    yield "one requested CPU gives capacity for two kernels and an image that is fetched in advance"
    credit = re.findall(rb"^millrace_worker_lease_credit\b.*? (\d+)\b", scrape(runtime, pod), re.MULTILINE)
    require(credit == [b"3"], f"The worker's lease credit is {credit}")
    yield "serve an image URL with the signing pair from a Secret"
    require_cache_hit(api, api, sign_path(SIGNING_PAIR))
    yield "nginx accepts an upload of 1.5 MB with the annotations of the Ingress, but not without them"
    upload = ("POST", "/v1/images:convert?width=50&format=webp", PHOTO.read_bytes().ljust(1_500_000, b"\0"))
    with proxies.ingress_nginx(runtime, cluster.ingress_annotations(), api) as proxy:
        proxy.send(*upload).require_webp(50)
    with proxies.ingress_nginx(runtime, {}, api) as proxy:
        require_failure(lambda: proxy.send(*upload), 413)


def scrape(runtime: Runtime, pod: Pod) -> bytes:
    metrics = Api(runtime.authority(pod.name, int(pod.metadata["annotations"]["prometheus.io/port"])))
    return metrics.send("GET", "/metrics").body


def helm_region(runtime: Runtime) -> Iterator[str]:
    yield "install the chart of a region with IPv6 and an arbitrary user ID, and pass its probes"
    token = "the-owner-token-in-another-secret"
    cluster, _ = start_region(runtime, "mode=region", ipv6=True, then=customize({"token": token}, {"region": {
        "manage": {
            "extraVolumes": [{"name": "extra", "secret": {"secretName": "extra", "defaultMode": 0o440}}],
            "extraVolumeMounts": [{"name": "extra", "mountPath": "/run/secrets/extra"}],
            "extraEnv": [{"name": "Management__Callers__OwnerFile", "value": "/run/secrets/extra/token"}],
        }}}))
    yield "create a tenant with the token from a mounted Secret"
    key = create_tenant(runtime, cluster.endpoint("millrace-manage")[0], token)
    account = through_ingress(runtime, cluster, "account.example.com", "/v1/account", key)
    tenant = Tenant(through_ingress(runtime, cluster, "images.example.com", "/", key), account)
    yield from use_service(tenant)
    yield "the Ingress offers the console and the account's reports, but not the admin API"
    through_ingress(runtime, cluster, "account.example.com", "/console", "").send("GET", "/console/sign-in")
    tenant.read_reports()
    tenant.require_secure_upload_url()
    require(not cluster.route("account.example.com", "/admin/v1/tenants"), "The Ingress exposes the admin API")
    yield "scrape every pod"
    for pod in cluster.pods:
        require(b"# TYPE" in scrape(runtime, pod), f"{pod.name} has no metrics")
    for dependency, service in (("millrace-worker-0", "millrace"), ("postgres", "millrace-manage")):
        yield f"without {dependency}, the pods of the Service {service} pass their probes, but not the full check"
        name, port = cluster.endpoint(service)
        runtime.kill(dependency)
        server = Api(runtime.authority(name, port))
        eventually(lambda: require_failure(lambda: server.send("GET", "/health/ready"), 503))
        runtime.execute(name, *runtime.containers[name].health)


def through_ingress(runtime: Runtime, cluster: Cluster, host: str, path: str, key: str) -> Api:
    if (endpoint := cluster.route(host, path)) is None:
        raise CheckError(f"The Ingress has no rule for {host}{path}")
    return Api(runtime.authority(*endpoint), key)


def start_region(runtime: Runtime, marker: str, then: str = "", ipv6: bool = False) -> tuple[Cluster, str]:
    """Starts a Kubernetes region with the external services of region.yaml. Returns it with the owner's token."""
    project = Project(runtime, "region.yaml")
    services = {container.name: container for container in project.containers()}
    settings = services["edge-1"].environment
    objects, token = apply_manifests(runtime, {
        "RABBIT_USER": settings["MILLRACE_RABBIT_USER"], "RABBIT_PASSWORD": settings["MILLRACE_RABBIT_PASSWORD"],
        "POSTGRES_PASSWORD": (project.directory / "secrets/postgres").read_text().strip(),
        **{name: value for name, value in settings.items() if name.startswith("AWS_")},
    }, marker, then)
    runtime.start([each for each in services.values() if each.name.startswith(EXTERNAL_SERVICES)])
    runtime.add_name("rabbitmq", "rabbit-1")
    for node in range(3):
        runtime.add_name(f"rabbitmq-server-{node}.rabbitmq-nodes", f"rabbit-{node + 1}")
    for name in ("rabbit-setup", "store-setup"):
        runtime.wait(name, "service_completed_successfully")
    cluster = Cluster(runtime, objects, ipv6)
    runtime.start([add_images(container) for container in cluster.containers()])
    return cluster, token


def kubernetes(runtime: Runtime) -> Iterator[str]:
    yield "apply the small overlay, and pass its probes"
    cluster, token = start_region(runtime, "kubectl apply -k")
    yield "create a tenant with the owner's token from the secret"
    (manage, manage_port), (edge, edge_port) = cluster.endpoint("millrace-manage"), cluster.endpoint("millrace")
    key = create_tenant(runtime, manage, token)
    images = Api(f"{runtime.addresses[edge]}:{edge_port}", key)
    operator = Api(f"{runtime.addresses[manage]}:{manage_port}", token)
    yield "scrape every pod from outside the application"
    for pod in cluster.pods:
        require(b"# TYPE" in scrape(runtime, pod), f"{pod.name} has no metrics")
    yield "the network policy blocks the management API, and the Service has no metrics"
    require_failure(lambda: operator.send("GET", "/health/live"))
    require_failure(lambda: images.send("GET", "/metrics"))
    tenant = Tenant(images, replace(operator, token=key))
    yield from use_service(tenant)
    yield "serve an image URL from the cache"
    cluster.forward_ports(manage)
    require_cache_hit(images, images, tenant.sign_url(operator))
    yield "millrace doctor finds no problem"
    run_doctor(runtime, edge)


def add_images(container: Container) -> Container:
    """Gives a server a directory of source images, because the private network has no public origin."""
    if not {"serve", "edge"} & set(container.command[1:2]):
        return container
    return replace(
        container, mounts=[*container.mounts, Mount(PHOTO.parent, "/images/corpus", read_only=True)],
        environment={**container.environment, "IMGPROXY_LOCAL_FILESYSTEM_ROOT": "/images"})


def create_tenant(runtime: Runtime, management_host: str, token: str) -> str:
    """Returns the API key of a new tenant."""
    environment = {**runtime.programs.environment, "MILLRACE_TOKEN": token}
    output = manual.run_block("tenants create", environment, prefix=runtime.enter(management_host))
    return str(json.loads(output[output.rindex("\n{"):])["key"])


def use_service(tenant: Tenant) -> Iterator[str]:
    yield "convert an upload"
    tenant.convert_upload()
    yield "run a job"
    tenant.run_job()
    yield "read the usage"
    tenant.read_usage({"interactive": 1, "bulk": 1})


def require_targets_up(prometheus: Api) -> None:
    targets = prometheus.send("GET", "/api/v1/targets").json()["data"]["activeTargets"]
    down = [target["scrapeUrl"] for target in targets if target["health"] != "up"]
    require(targets and not down, f"Prometheus has {len(targets)} targets and cannot scrape {down}")


def require_rabbit_settings(runtime: Runtime) -> None:
    timeouts = runtime.execute("rabbit-2", "rabbitmqctl", "eval", (
        "{net_kernel:get_net_ticktime(), element(2, application:get_env(rabbit, consumer_timeout)) >= 1800000}."))
    require(timeouts.strip() == "{5,true}", f"net_ticktime or consumer_timeout is wrong: {timeouts}")
    queues = json.loads(runtime.execute(
        "rabbit-2", "rabbitmqctl", "list_queues", "name", "effective_policy_definition", "members", "--formatter=json"))
    queues = [queue for queue in queues if not queue["name"].startswith("millrace.v1.members.")]
    dead = next(queue for queue in queues if queue["name"] == "millrace.v1.dead")
    require(["delivery-limit", -1] in dead["effective_policy_definition"], f"The policy is missing: {dead}")
    require(all(len(queue["members"]) == 3 for queue in queues), f"A queue does not have three replicas: {queues}")


def run_doctor(runtime: Runtime, edge: str) -> None:
    """Runs millrace doctor with the options of an edge."""
    words = [part for word in runtime.containers[edge].command for part in word.split("=", 1)]
    shared = {"--settings", "--brokers", "--management", "--secret-file", "--feed-secret-file"}
    options = [f"{name}={value}" for name, value in zip(words, words[1:]) if name in shared]
    (runtime.directory / "logs/doctor").write_text(runtime.execute(edge, "millrace", "doctor", *options))


SCENARIOS = {
    scenario.__name__: scenario
    for scenario in (files, single, bind, store, region, kubernetes, helm_values, helm_single, helm_region)
}
