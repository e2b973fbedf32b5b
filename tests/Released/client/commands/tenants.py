"""The commands that manage tenants, plans and operators."""
from __future__ import annotations

from typing import Any

from client.outcomes import PNG
from client.samples import STRIPES, TALL
from client.settings import PAIR, PLAN
from client.site import Site
from client.tenant import Tenant
from harness.checks import check, check_match, check_soon
from harness.server import free_url
from harness.signing import sign, sign_thumbor
from harness.web import parse_json


def check_administration(site: Site) -> None:
    def succeeds(line: str) -> Any:
        return parse_json(site.expect(0, f"{line} --json --data {site.data}"))

    check_match("the fields of tenants list", succeeds("tenants list")[0], {"id": str, "name": str, "state": str})
    tenant = succeeds("tenants create --name Shell --plan standard")["id"]
    succeeds(f"tenants change {tenant} --name 'Shell 2' --plan shop")
    check_match("tenants show", succeeds(f"tenants show {tenant}"), {"name": "Shell 2", "plan": "shop"})
    check_match("tenants history", succeeds(f"tenants history {tenant}"), [{"plan": str}] * 2)
    created = succeeds(f"keys create {tenant} --name k --scopes convert,jobs --expires 2999-01-01T00:00:00Z")
    rotated = succeeds(f"keys rotate {tenant} {created['id']} --overlap 0")
    succeeds(f"keys revoke {tenant} {rotated['id']}")
    check_match("keys list", succeeds(f"keys list {tenant}"), [{"id": str}] * 2)
    for _ in range(2):
        succeeds(f"plans put shell {site.file('shell-plan.json', PLAN)}")
    check_match("plans show", succeeds("plans show shell"), {"limits": {"storedBytesMax": 1000000}})
    for line in ("plans list", "plans history shell"):
        check(line, succeeds(line))
    for verb in ("suspend", "resume", "delete", "resume"):
        succeeds(f"tenants {verb} {tenant}")
    check_match("audit list", succeeds(f"audit list --tenant {tenant} --limit 1"), [{"actor": str, "at": str}])
    site.expect(1, f"tenants show nobody --data {site.data}")
    site.expect(2, f"tenants list --data {site.path('nowhere')}")


def check_operators(site: Site) -> None:
    """An operator's own token, given in options or in variables."""
    tenant, management = Tenant(site, "Operated"), site.server.admin_base
    code, created = site.command("operators", "create", "vera", "--role", "viewer")
    check_match("operators create", (code, created), (0, {"name": "vera", "role": "viewer", "token": str}))
    viewer = f"--management {management} --token-file {site.file('vera.token', created['token'])}"
    check_match("operators whoami", parse_json(site.expect(0, f"operators whoami --json {viewer}")), {"role": "viewer"})
    site.expect(0, f"tenants list --state active --limit 5 {viewer}")
    site.expect(1, f"hosts add {tenant.id} a.example {viewer}")
    check("operators list", "vera" in [operator["name"] for operator in site.command("operators", "list")[1]])
    check_match("operators delete", site.command("operators", "delete", "vera")[0], 0)
    owner = {"MILLRACE_MANAGEMENT": management, "MILLRACE_TOKEN": site.server.operator_secret}
    site.expect(0, "pictures purge Operated --tag a", env=owner)
    site.expect(1, f"pictures purge Nobody --data {site.data}")


def check_tenant_commands(site: Site) -> None:
    """The commands that configure a tenant, and their effect on its URLs."""
    tenant, server, unused = Tenant(site, "Acme"), site.server, free_url().replace("127.0.0.1", "localhost")
    tenant.put("public/shoe.png", STRIPES)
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
    succeeds("dialects", "put", "Acme", "imgproxy", "--sources", "original:///")
    check_soon("the fallback", lambda: server.get("/unsafe/w:10/plain/original:///none.png", host).size, (10, 20))
    succeeds("pictures", "change", "Acme", "--unsigned", "false", "--fallback", "none")
    succeeds("dialects", "remove", "Acme", "imgproxy")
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
