"""The command line."""
from __future__ import annotations

import os
import re

from harness.checks import check_match
from harness.images import image_size
from v0_3.api import original_url
from v0_5.client.samples import COMPOSED, DECOMPOSED, FIRST, SECOND, THIRD
from v0_5.client.site import Site, Tenant


def check_commands(site: Site) -> None:
    """The trash commands, and the new options of the others."""
    tenant, source, target, name = Tenant(site, "Commands"), site.path("in"), site.path("out"), COMPOSED + ".png"
    site.file(f"in/{DECOMPOSED}.png", FIRST)
    site.file("in/a.xmp", "<sidecar/>")
    gone, both = site.file("in/sub/b.png", SECOND), [name, "sub/b.png"]
    tenant.check_command("import", source, "--repair", paths=both)
    os.mkdir(target)
    os.symlink(os.path.dirname(site.file("elsewhere/b.png", THIRD)), site.path("out/sub"))
    tenant.check_command("export", target, "--follow-links", "--delete", "--max-delete", "0", "--yes", paths=both)
    with open(site.path("elsewhere/b.png"), "rb") as file:
        check_match("export --follow-links writes through the link", file.read(), SECOND)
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
    done = site.program.run("backup", site.path("backup"), "--force", "--quick", "--data", site.data)
    check_match("backup --force --quick", done.returncode, 0)
    flags = ("--follow-links", "--trim", "10", "--trim-margin", "5", "--face-crop", "2", "--face-position", "center")
    output = site.path("trimmed.png")
    code = site.program.run("convert", site.path("images/bordered.png"), output, *flags).returncode
    with open(output, "rb") as file:
        check_match("convert with the new options", (code, image_size(file.read())), (0, (70, 50)))
