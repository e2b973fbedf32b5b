"""Commands, settings and metrics."""
from __future__ import annotations

import json
import os
import re
from typing import Any, Dict, List

from harness.checks import check_match
from harness.files import read_text, write_file
from harness.images import striped_png
from harness.polling import wait_for
from harness.program import Program
from harness.server import NO_DRAIN_DELAY, Service, free_url
from harness.signing import sign
from harness.web import parse_json
from v0_3.api import AdminServer, original_url, sha256
from v0_3.client.outcomes import ABSENT, PNG
from v0_3.client.samples import LOGO, PHOTO, TALL
from v0_3.client.site import PAIR
from v0_4.client.pixels import check_image
from v0_4.client.samples import LOCATED, PLACE
from v0_4.client.site import Site, Tenant

# These settings are only validated, because they need other services or would change the other checks.
OTHER_SETTINGS: Dict[str, Any] = {
    "Management": {"Oidc": {
        "Issuer": "https://login.example.org", "Audience": "millrace", "GroupsClaim": "teams",
        **{role: {"Users": ["ops@example.org"], "Groups": ["ops"]} for role in ("Viewers", "Operators", "Owners")},
    }},
    "Pictures": {"Url": {"KeepHdr": True}},
    "Queue": {"Rabbit": {"ActiveSilenceMax": "00:00:03"}},
    "WebConsole": {"ManualDirectory": "/"},
}


def check_bulk_commands(site: Site) -> None:
    """The commands that work on many originals."""
    tenant = Tenant(site, "Bulk")
    access = ("--server", site.server.base, "--key-file", site.file("bulk.key", tenant.key + "\n"))
    source, target = os.path.join(site.directory, "in"), os.path.join(site.directory, "out")
    files = {"a.png": PHOTO, "caf\u00e9/50% off.png": TALL, "located.png": LOCATED}
    for name, content in files.items():
        write_file(os.path.join(source, name), content)

    def does(*arguments: str, paths: List[str]) -> None:
        code = site.program.run("originals", *arguments, *access).returncode
        label = " ".join(os.path.basename(argument) or argument for argument in arguments)
        check_match("originals " + label, (code, tenant.paths()), (0, paths))

    def under(folder: str, count: int = 3) -> List[str]:
        return [folder + name for name in list(files)[:count]]

    does("import", source, "--prefix", "shop", "--dry-run", paths=[])
    does("import", source, "--prefix", "shop", "--concurrency", "2", "--remove-location", paths=under("shop/"))
    check_match("import --remove-location", PLACE in tenant.get("shop/located.png").body, False)
    os.remove(os.path.join(source, "located.png"))
    does("import", source, "--prefix", "shop", "--delete", paths=under("shop/", 2))
    extra = write_file(os.path.join(target, "extra.png"), LOGO)
    does("export", target, "--prefix", "shop", "--delete", paths=under("shop/", 2))
    with open(os.path.join(target, "caf\u00e9/50% off.png"), "rb") as file:
        check_match("the exported files", (file.read(), os.path.exists(extra)), (TALL, False))
    does("copy", "shop/", "copy/", paths=under("copy/", 2) + under("shop/", 2))
    does("rename", "copy/", "shop/", "--overwrite", paths=under("shop/", 2))
    listed = site.program.run("originals", "list", "--folder", "shop", *access)
    shown = [name in listed.stdout for name in ("a.png", "50%")]
    check_match("originals list --folder", (listed.returncode, shown), (0, [True, False]))
    does("delete", "--prefix", "shop/", "--dry-run", paths=under("shop/", 2))
    does("delete", "--prefix", "shop/", paths=[])
    site.command("sources", "add", "Bulk", site.stub.base)
    wait_for(lambda: tenant.call("GET", f"/v1/sources:info?source={site.stub.base}/tall.png").status == 200)
    does("upload", site.stub.base + "/tall.png", "fetched.png", "--remove-location", paths=["fetched.png"])


def check_operations(site: Site) -> None:
    """New and renamed commands, settings, metrics and the overview."""
    run, data = site.program.run, ("--data", site.data)
    sizing = ("--rps", "1000", "--json")
    capacity, plan = run("capacity", *sizing), run("plan", *sizing)
    check_match("capacity", (capacity.returncode, bool(parse_json(capacity.stdout))), (0, True))
    check_match("plan is the old name of capacity", (plan.returncode, plan.stdout), (0, capacity.stdout))
    secret = os.path.join(site.data, "operator.secret")
    edge = ("--edge", read_text(site.data, "operator.url").strip(), "--secret-file", secret)
    for label, arguments, code in [
        ("quarantine list --strikes", ("quarantine", "list", "--strikes", *data), 0),
        ("quarantine list --edge", ("quarantine", "list", *edge), 0),
        ("poison list", ("poison", "list", *data), 0),
        ("url check --imgproxy", ("url", "check", "/insecure/w:10/plain/https://example.com/a.png", "--imgproxy"), 0),
        ("config check", ("config", "check", "--settings", site.file("other.json", json.dumps(OTHER_SETTINGS))), 0),
    ]:
        check_match(label, run(*arguments).returncode, code)
    release = run("quarantine", "release", "0" * 64 + "/" + "0" * 16, "--operator", "ops", *edge)
    check_match("quarantine release of an unknown image fails", release.returncode != 0, True)
    check_match("blockedImages", "blockedImages" in site.server.admin("GET", "/overview").body.decode(), True)
    metrics = site.server.get("/metrics").body.decode()
    for name in ("millrace_dispatch_held_total", "millrace_log_dropped_total"):
        check_match(name, bool(re.search(rf"^{name}\b", metrics, re.MULTILINE)), True)
    routes = re.findall(r"^millrace_worker_routes_total\{(.*)\}", metrics, re.MULTILINE)
    check_match(
        "millrace_worker_routes_total", any('route="' in labels and 'reason="' in labels for labels in routes), True,
    )
    described = site.server.get("/openapi/v1.json").json["paths"]
    for path in ("originals:copy", "originals:move", "originals:delete-prefix", "sources:convert", "sources:info"):
        check_match(f"OpenAPI describes {path}", "/v1/" + path in described, True)
    large = site.server.get(sign(PAIR, "/w:10/plain/local:///red.png"), {"Cookie": "a=" + "x" * 40000})
    check_match("40 KB of request headers", large.outcome, PNG)


def check_backups(site: Site) -> None:
    """A backup of the running server, its restoration, and a scan."""
    tenant, run, large = Tenant(site, "Backup"), site.program.run, striped_png(400, 300, level=0)
    backup, restored = os.path.join(site.directory, "backup"), os.path.join(site.directory, "restored")
    for path in ("first.png", "second.png"):
        tenant.put(path, large)
        check_match(f"backup after {path}", run("backup", backup, "--data", site.data).returncode, 0)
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


def check_imgproxy(site: Site) -> None:
    """The new variables of the `imgproxy` command."""
    base, log = free_url(), os.path.join(site.directory, "imgproxy")
    env = {
        "IMGPROXY_BIND": base[len("http://"):], "IMGPROXY_LOCAL_FILESYSTEM_ROOT": site.images,
        "IMGPROXY_ENABLE_VIDEO_THUMBNAILS": "true", "IMGPROXY_VIDEO_THUMBNAIL_SECOND": "3",
        "IMGPROXY_VIDEO_THUMBNAIL_KEYFRAMES": "false", "IMGPROXY_PRESERVE_HDR": "true",
    }
    program = Program(site.program.path, site.program.clock, NO_DRAIN_DELAY)
    service = Service(program, base, log, ["imgproxy"], env)
    still = service.get("/insecure/plain/local:///colors.mp4@png")
    check_image("IMGPROXY_VIDEO_THUMBNAIL_SECOND", still, (160, 120), {(40, 30): "green"})
    photos = [service.get(f"/insecure/{options}/plain/local:///gain-map.jpg") for options in ("w:80", "w:80/ph:0")]
    kept = [b"MPF\0" in photo.body for photo in photos]
    check_match("IMGPROXY_PRESERVE_HDR, and ph:0", kept, [True, False])
    service.stop()
