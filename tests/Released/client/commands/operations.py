"""The commands for billing, the quarantine, backups and planning."""
from __future__ import annotations

import json
import os
import re

from client.outcomes import ABSENT
from client.samples import LOGO
from client.site import Site
from client.tenant import Tenant
from harness.api import AdminServer, original_url, sha256
from harness.checks import check, check_match, check_succeeds
from harness.files import read_text
from harness.images import striped_png
from harness.web import parse_json


def check_usage_export(site: Site) -> None:
    # The export runs two minutes ahead, so that a period that ended a minute ago includes all usage so far.
    clock = site.program.clock
    later = clock.environment(add_seconds=120)
    yesterday = clock.format("%Y-%m-%d", add_seconds=-86400)
    last = clock.format("%Y-%m-%dT%H:%M:00Z", add_seconds=60)
    export = f"usage export --data {site.data} --from {yesterday} --to {last} --even-if-incomplete "
    output = site.expect(0, export + "--form openmeter --source /mine --event-name mine", env=later)
    events = [json.loads(line) for line in output.splitlines()]
    fields = {"specversion", "id", "source", "type", "subject", "time", "data"}
    check(
        "usage export prints CloudEvents",
        events and all(fields <= set(item) and item["type"] == "mine" for item in events),
        events[:1],
    )
    customers = site.file("customers.json", json.dumps({item["subject"]: "cus_1" for item in events}))
    site.expect(
        0,
        export + f"--form stripe --customers {customers} --value answers --post {site.stub.base}/meter "
        f"--token-file {site.file('token', 'secret')} --header 'Stripe-Version: x' --patience 20",
        env=later,
    )
    calls = site.stub.calls_to("/meter")
    headers = calls[0][1] if calls else {}
    check(
        "usage export sends the token and the header",
        (headers.get("authorization"), headers.get("stripe-version")) == ("Bearer secret", "x"),
        calls[:1],
    )


def check_billing(site: Site) -> None:
    data, month = f"--data {site.data}", site.program.clock.format("%Y-%m")
    status = site.program.run("bill", "status", "--data", site.data)
    # The exit code is 1 while recent usage is only in the ledger.
    check("bill status", status.returncode in (0, 1) and status.stdout.startswith("sealed: "), status)
    site.expect(0, f"bill seal {data}")
    site.expect(2, f"bill --period {month} --out {site.path('bills')} {data}")
    site.expect(0, f"bill reconcile --period {month} {data}")
    site.expect(1, f"bill declare-lost nobody 1 1-2 --reason 'a test' {data}")
    for verb in ("report", "verify"):
        site.expect(0, f"archive {verb} {data}")


def check_diagnostics(site: Site) -> None:
    server, data = site.server, f"--data {site.data}"
    check("--version", re.match(rb"\d+\.\d+\.\d+", site.expect(0, "--version")))
    site.expect(2, "nonsense")
    site.expect(2, f"serve --urls http://127.0.0.1:0 {data}")
    doctor = site.program.run("doctor", "--members", server.base, "--data", site.data)
    check("doctor reports its checks", doctor.returncode in (0, 1) and "ok" in doctor.stdout, doctor)
    check_match("regions overview", site.command("regions", "overview"), (0, [{"state": str, "availability": list}]))
    check_match("quarantine list", site.command("quarantine", "list"), (0, []))
    site.expect(0, f"quarantine list --strikes {data}")
    edge = f"--edge {server.operator_url} --secret-file {site.path('data/operator.secret')}"
    site.expect(0, f"quarantine list {edge}")
    release = site.program.run("quarantine", "release", "0" * 64 + "/" + "0" * 16, "--operator", "ops", *edge.split())
    check("the release of an unknown image fails", release.returncode != 0, release)


def check_backups(site: Site) -> None:
    """A backup of the running server, its restoration, and a scan."""
    tenant, run, large = Tenant(site, "Backup"), site.program.run, striped_png(400, 300, level=0)
    backup, restored = os.path.join(site.directory, "backup"), os.path.join(site.directory, "restored")
    for path in ("first.png", "second.png"):
        tenant.put(path, large)
        check_match(f"backup after {path}", run("backup", backup, "--data", site.data).returncode, 0)
    check_succeeds("backup --force --quick", run("backup", backup, "--force", "--quick", "--data", site.data))
    tenant.put("later.png", LOGO)
    verified = []
    for line in read_text(backup, "SHA256SUMS").splitlines():
        with open(os.path.join(backup, line[66:]), "rb") as file:
            verified.append(sha256(file.read()) == line[:64])
    check_match("SHA256SUMS", set(verified), {True})
    check_match("restore", run("restore", backup, "--data", restored).returncode, 0)
    check_match("restore does not replace data", run("restore", backup, "--data", restored).returncode != 0, True)
    server = AdminServer(site.program, restored, "--images", site.images)
    found = [server.get(original_url(path), key=tenant.key) for path in ("second.png", "later.png")]
    check_match("the restored originals", (found[0].body == large, found[1].outcome), (True, ABSENT))
    server.stop()
    plain, scanned = run("doctor", "--data", site.data), run("doctor", "--scan", "--data", site.data)
    check_match("doctor --scan finds no damage", (scanned.returncode, scanned.returncode < 2), (plain.returncode, True))


def check_planning(site: Site) -> None:
    numbers = {
        "rps": 1000, "image-kb": 256, "result-kb": 30, "jobs-percent": 10, "cores": 8, "gbit": 10, "busy-percent": 60,
        "kernel-ms": 20, "edge-ms": 1, "worker-ms": 1, "queue-ms": 1, "store-puts": 3000, "ledger-rows": 4000,
        "tenants": 10,
    }
    flags = " ".join(f"--{name}={value}" for name, value in numbers.items())
    capacity = parse_json(site.expect(0, "capacity --json " + flags))
    check("the fields of capacity --json", {"figures", "parts", "storage", "breaksFirst"} <= set(capacity), capacity)
    hosts = "edge=edge-1 worker=worker-1 queue=q-1,q-2,q-3 manage=manage-1 database=database-1 store=none"
    site.expect(0, f"init region --hosts '{hosts}' --out {site.path('region')}")
    written = set(os.listdir(site.path("region")))
    check("the files of init region", {"edge-1", "secrets", "steps.sh", "region.env"} <= written, written)
