"""The commands that release 0.3 added."""
from __future__ import annotations

import os
from typing import Any

from harness.checks import check_match, check_soon
from harness.server import free_url
from harness.signing import sign, sign_thumbor
from harness.web import parse_json
from v0_3.api import sha256
from v0_3.client.outcomes import PNG
from v0_3.client.samples import PHOTO, TALL
from v0_3.client.site import PAIR, Site, Tenant


def check_tenant_commands(site: Site) -> None:
    """The commands that configure a tenant, and their effect on its URLs."""
    tenant, server, unused = Tenant(site, "Acme"), site.server, free_url().replace("127.0.0.1", "localhost")
    tenant.put("public/shoe.png", PHOTO)
    tenant.put("private.png", TALL)

    def succeeds(*arguments: str, output: Any = None) -> Any:
        code, found = site.command(*arguments)
        check_match(" ".join(arguments[:3]), (code, found if output else None), (0, output))
        return found

    pair = succeeds("signing-pairs", "create", "Acme", output={"id": str, "key": str, "salt": str})
    files = ("--key-file", site.file("key", PAIR["key"] + "\n"), "--salt-file", site.file("salt", PAIR["salt"] + "\n"))
    succeeds("signing-pairs", "import", "Acme", "old", *files)
    succeeds("signing-pairs", "delete", "Acme", pair["id"])
    succeeds("signing-pairs", "list", "Acme", output=[{"id": str}] * 2)
    succeeds("presets", "put", "Acme", "thumb", "width=30&height=30&fit=cover")
    succeeds("presets", "list", "Acme", output={"presets": {"thumb": str}})
    succeeds("hosts", "add", "Acme", "img.acme.example", "old.acme.example")
    succeeds("hosts", "remove", "Acme", "old.acme.example")
    succeeds("hosts", "list", "Acme", output={"hosts": ["img.acme.example"]})
    succeeds("tenants", "list", "--host", "img.acme.example", output=[{"id": tenant.id}])
    host, path = {"Host": "img.acme.example"}, "/pr:thumb/plain/original:///private.png"
    check_soon("the imported pair, the preset and the host", lambda: server.get(sign(PAIR, path), host).size, (30, 30))
    url = site.program.run("url", "sign", path, "--tenant", "Acme", "--data", site.data).stdout.strip()
    check_match("url sign --tenant", server.get(url[url.find("/t/"):]).size, (30, 30))
    for text, code in ((url, 0), (url.replace("pr:thumb", "pr:other"), 1)):
        check_match(
            "url check of a tenant's URL", site.program.run("url", "check", text, "--data", site.data).returncode, code,
        )
    succeeds("presets", "remove", "Acme", "thumb")
    succeeds("sources", "add", "Acme", unused)
    succeeds("sources", "list", "Acme", output={"sources": [{"scheme": "http", "host": "localhost", "port": int}]})
    succeeds("sources", "remove", "Acme", unused)
    succeeds("originals", "directories", "add", "Acme", "local:///acme/")
    succeeds("originals", "directories", "list", "Acme", output={"originals": ["local:///acme/"]})
    succeeds("originals", "directories", "remove", "Acme", "local:///acme/")
    succeeds("endpoints", "put", "Acme", "app", unused + "/hooks", "--types", "job.failed", output={"secret": str})
    succeeds("endpoints", "rotate", "Acme", "app", output={"secret": str})
    succeeds("endpoints", "list", "Acme", output=[{"name": "app", "types": ["job.failed"]}])
    succeeds("endpoints", "delete", "Acme", "app")
    succeeds("pictures", "change", "Acme", "--unsigned", "--fallback", "original:///private.png")
    succeeds("pictures", "show", "Acme", output={"unsigned": True, "fallback": "original:///private.png"})
    check_soon("the fallback", lambda: server.get("/unsafe/w:10/plain/original:///none.png", host).size, (10, 20))
    succeeds("pictures", "change", "Acme", "--unsigned", "false", "--fallback", "none")
    public = ("--base-url", "original:///public/")
    succeeds("dialects", "put", "Acme", "cloudflare", *public, "--sizes", "80,x25", "--ttl", "60")
    succeeds("dialects", "put", "Acme", "nextjs", *public, "--host", "img.acme.example", "--qualities", "60")
    succeeds("dialects", "put", "Acme", "thumbor", "--base-url", "original:///", "--path-prefix", "/thumbs")
    listed = [
        {"name": "cloudflare", "sizes": ["80", "x25"], "ttlSeconds": 60}, {"qualities": [60]}, {"name": "thumbor"},
    ]
    succeeds("dialects", "list", "Acme", output={"dialects": listed})
    check_match("GET /v1/account/dialects", tenant.call("GET", "/v1/account/dialects").json, {"dialects": listed})
    prefix, thumb = f"/t/{tenant.id}", "/thumbs" + sign_thumbor(PAIR["key"], "20x0/private.png")
    check_soon("a tenant's thumbor URL", lambda: server.get(prefix + thumb).size, (20, 40))
    check_match("a tenant's Cloudflare URL", server.get(prefix + "/cdn-cgi/image/width=80/shoe.png").size, (80, 50))
    check_match("a tenant's Next.js URL", server.get("/_next/image?url=%2Fshoe.png&w=64&q=60", host).size, (64, 40))
    outside = server.get("/_next/image?url=original%3A%2F%2F%2Fprivate.png&w=64&q=60", host)
    check_match("an unsigned dialect serves no original outside its base URL", outside.status >= 400, True)
    check_match("a dialect that is not listed", tenant.image("/w:10", "private.png").status, 404)
    succeeds("dialects", "remove", "Acme", "thumbor", "--path-prefix", "/thumbs")
    without_sizes = tenant.call(
        "PUT", "/v1/account/dialects", {"dialects": [{"name": "cloudflare"}]}, {"If-Match": "*"},
    )
    check_match("an unsigned dialect needs sizes", without_sizes.status, 400)
    tenant.call("PUT", "/v1/account/dialects", {"dialects": []}, {"If-Match": "*"})
    check_soon("an empty list serves imgproxy URLs", lambda: tenant.image("/w:10", "private.png").outcome, PNG)


def check_other_commands(site: Site) -> None:
    """Commands for originals, operators and conversions."""
    tenant, run = Tenant(site, "Shell"), site.program.run
    access = ("--server", site.server.base, "--key-file", site.file("api.key", tenant.key + "\n"))
    photo, copy = site.file("photo.png", PHOTO), os.path.join(site.directory, "copy.png")
    stored = run("originals", "upload", photo, "50% off/a.png", *access, "--json")
    check_match(
        "originals upload", parse_json(stored.stdout), {"path": "50% off/a.png", "sha256": sha256(PHOTO), "width": 320},
    )
    check_match("originals upload without a path", run("originals", "upload", photo, *access).returncode, 0)
    listed = run("originals", "list", "--prefix", "ph", "--limit", "5", *access, "--json")
    check_match("originals list", parse_json(listed.stdout), [{"path": "photo.png", "bytes": len(PHOTO)}])
    check_match("originals download", run("originals", "download", "50% off/a.png", copy, *access).returncode, 0)
    with open(copy, "rb") as file:
        check_match("the downloaded file", file.read(), PHOTO)
    for code in (0, 1):
        check_match("originals delete", run("originals", "delete", "photo.png", *access).returncode, code)
    code, created = site.command("operators", "create", "vera", "--role", "viewer")
    check_match("operators create", (code, created), (0, {"name": "vera", "role": "viewer", "token": str}))
    remote = ("--management", site.server.admin_base, "--token-file", site.file("vera.token", created["token"]))
    check_match(
        "operators whoami", parse_json(run("operators", "whoami", *remote, "--json").stdout), {"role": "viewer"},
    )
    check_match("a viewer changes nothing", run("hosts", "add", "Shell", "a.example", *remote).returncode, 1)
    check_match("operators list", "vera" in [one["name"] for one in site.command("operators", "list")[1]], True)
    check_match("operators delete", site.command("operators", "delete", "vera")[0], 0)
    check_match(
        "audit list", site.command("audit", "list", "--tenant", "Shell", "--limit", "1"),
        (0, [{"actor": str, "at": str}]),
    )
    check_match("tenants history", site.command("tenants", "history", "Shell"), (0, [{"plan": "shop"}]))
    check_match(
        "plans history", site.command("plans", "history", "shop"), (0, [{"limits": {"storedBytesMax": 1000000}}]),
    )
    check_match("quarantine list", site.command("quarantine", "list"), (0, []))
    check_match("regions overview", site.command("regions", "overview"), (0, [{"state": str, "availability": list}]))
    owner = ("--management", site.server.admin_base, "--token-file", os.path.join(site.data, "operator.secret"))
    check_match("pictures purge --management", run("pictures", "purge", "Shell", "--tag", "a", *owner).returncode, 0)
    check_match(
        "pictures purge of an unknown tenant", run("pictures", "purge", "Nobody", "--data", site.data).returncode, 1,
    )
    check_match("a misspelled option", run("convert", photo, copy, "--widht", "10").returncode, 2)
    made = os.path.join(site.directory, "made")
    os.mkdir(made)
    check_match(
        "convert to several sizes",
        run("convert", photo, made + "/a.png", "--width", "40,80", "--grayscale").returncode, 0,
    )
    check_match("the names of the sizes", sorted(os.listdir(made)), ["a-40.png", "a-80.png"])
    thumb = run("url", "sign", "/80x50/photo.png", "--dialect", "thumbor", "--key", "SECRET").stdout.strip()
    check_match("url sign --dialect thumbor", thumb, sign_thumbor("SECRET", "80x50/photo.png"))
    for width, code in ((64, 0), (65, 1)):
        checked = run("url", "check", f"/_next/image?url=%2Fphoto.png&w={width}&q=75", "--data", site.data)
        check_match(f"url check of a Next.js URL with w={width}", checked.returncode, code)
