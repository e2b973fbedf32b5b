"""Runs the client of release 0.5. It needs the face model."""
from __future__ import annotations

from harness.checks import check_match, run_sections
from v0_5.client.commands import check_commands
from v0_5.client.images import check_dialects, check_transforms
from v0_5.client.originals import check_originals, check_trash
from v0_5.client.settings import check_helm_values, check_open_server, check_settings
from v0_5.client.site import Site


def run(binary: str, directory: str) -> None:
    site = Site(binary, directory)
    run_sections((check_trash, check_originals, check_commands, check_dialects, check_transforms), site)
    run_sections((check_settings, check_open_server, check_helm_values), site)
    check_match("exit code after SIGTERM", site.server.stop(), 0)
