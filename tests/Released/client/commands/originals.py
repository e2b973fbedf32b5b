"""The `originals` commands."""
from __future__ import annotations

import os
import re
from typing import List

from client.samples import COMPOSED, DECOMPOSED, FIRST, LOCATED, LOGO, PLACE, SECOND, STRIPES, TALL, THIRD
from client.site import Site
from client.tenant import Tenant
from harness.api import original_url, sha256
from harness.checks import check_match
from harness.files import write_file
from harness.polling import wait_for
from harness.web import parse_json


def check_file_commands(site: Site) -> None:
    """The commands that work on one original."""
    tenant, run = Tenant(site, "Shell"), site.program.run
    access = ("--server", site.server.base, "--key-file", tenant.key_file)
    photo, copy = site.file("photo.png", STRIPES), os.path.join(site.directory, "copy.png")
    stored = run("originals", "upload", photo, "50% off/a.png", *access, "--json")
    check_match(
        "originals upload", parse_json(stored.stdout),
        {"path": "50% off/a.png", "sha256": sha256(STRIPES), "width": 320},
    )
    check_match("originals upload without a path", run("originals", "upload", photo, *access).returncode, 0)
    listed = run("originals", "list", "--prefix", "ph", "--limit", "5", *access, "--json")
    check_match("originals list", parse_json(listed.stdout), [{"path": "photo.png", "bytes": len(STRIPES)}])
    check_match("originals download", run("originals", "download", "50% off/a.png", copy, *access).returncode, 0)
    with open(copy, "rb") as file:
        check_match("the downloaded file", file.read(), STRIPES)
    for code in (0, 1):
        check_match("originals delete", run("originals", "delete", "photo.png", *access).returncode, code)


def check_bulk_commands(site: Site) -> None:
    """The commands that work on many originals."""
    tenant = Tenant(site, "Bulk")
    source, target, does = site.path("bulk-in"), site.path("bulk-out"), tenant.check_command
    files = {"a.png": STRIPES, "caf\u00e9/50% off.png": TALL, "located.png": LOCATED}
    for name, content in files.items():
        write_file(os.path.join(source, name), content)

    def under(folder: str, count: int = 3) -> List[str]:
        return [folder + name for name in list(files)[:count]]

    does("import", source, "--prefix", "shop", "--dry-run", paths=[])
    does("import", source, "--prefix", "shop", "--concurrency", "2", "--remove-location", paths=under("shop/"))
    check_match("import --remove-location", PLACE in tenant.get("shop/located.png").body, False)
    os.remove(os.path.join(source, "located.png"))
    does("import", source, "--prefix", "shop", "--delete", paths=under("shop/", 2))
    extra = write_file(os.path.join(target, "extra.png"), LOGO)
    does("export", target, "--prefix", "shop", "--delete", code=1, paths=under("shop/", 2))
    check_match("export --delete keeps a file that the server lacks", os.path.exists(extra), True)
    does("export", target, "--prefix", "shop", "--delete", "--force", paths=under("shop/", 2))
    with open(os.path.join(target, "caf\u00e9/50% off.png"), "rb") as file:
        check_match("the exported files", (file.read(), os.path.exists(extra)), (TALL, False))
    does("copy", "shop/", "copy/", paths=under("copy/", 2) + under("shop/", 2))
    does("rename", "copy/", "shop/", "--overwrite", paths=under("shop/", 2))
    listed = does("list", "--folder", "shop", paths=under("shop/", 2))
    check_match("originals list --folder", [name in listed for name in ("a.png", "50%")], [True, False])
    does("delete", "--prefix", "shop/", "--dry-run", paths=under("shop/", 2))
    does("delete", "--prefix", "shop/", paths=[])
    site.stub.put("/tall.png", TALL)
    site.command("sources", "add", "Bulk", site.stub.base)
    wait_for(lambda: tenant.call("GET", f"/v1/sources:info?source={site.stub.base}/tall.png").status == 200)
    does("upload", site.stub.base + "/tall.png", "fetched.png", "--remove-location", paths=["fetched.png"])


def check_trash_commands(site: Site) -> None:
    """The trash commands, links, Unicode names, and the limits on deletions."""
    tenant, source, target, name = Tenant(site, "Commands"), site.path("in"), site.path("out"), COMPOSED + ".png"
    site.file(f"in/{DECOMPOSED}.png", FIRST)
    site.file("in/a.xmp", "<sidecar/>")
    gone, both = site.file("in/sub/b.png", SECOND), [name, "sub/b.png"]
    tenant.check_command("import", source, "--repair", paths=both)
    os.mkdir(target)
    os.symlink(os.path.dirname(site.file("elsewhere/b.png", THIRD)), site.path("out/sub"))
    tenant.check_command("export", target, "--force", "--delete", "--max-delete", "0", "--yes", paths=both)
    with open(site.path("elsewhere/b.png"), "rb") as file:
        check_match("export --force writes through the link", file.read(), SECOND)
    os.remove(gone)
    tenant.check_command("import", source, "--delete", "--force", "--max-delete", "0", code=1, paths=both)
    tenant.check_command("import", source, "--delete", "--force", "--max-delete", "1", "--yes", paths=[name])
    listed = tenant.check_command(
        "trash", "list", "--prefix", "sub/", "--since", "2h", "--limit", "5", "--json", paths=[name],
    )
    entry = re.search(r'"id":\s*"(\w+)"', listed)
    tenant.check_command(
        "trash", "restore", "--id", entry[1] if entry else "", "--to", "sub/c.png", paths=[name, "sub/c.png"],
    )
    tenant.check_command("delete", "--prefix", "sub", "--yes", paths=[name])
    both = [name, "sub/c.png"]
    tenant.check_command("trash", "restore", "--prefix", "sub/", "--since", "30m", "--overwrite", paths=both)
    twin = DECOMPOSED + ".png"
    tenant.check_command("upload", site.file("d.png", FIRST), twin, "--exact-names", paths=[twin, *both])
    tenant.put("sub/c.png", THIRD)
    tenant.call("DELETE", original_url(twin))
    tenant.check_command("trash", "empty", "--prefix", "sub/", "--until", "2999-01-01T00:00:00Z", "--yes", paths=both)
    tenant.check_command("trash", "keep", "30d", "--yes", paths=both)
    check_match("the trash after the commands", tenant.trash(), {"trashCount": 1, "keepSeconds": 2592000})
