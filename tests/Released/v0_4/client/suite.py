"""Runs the client of release 0.4. It needs the face model and the FFmpeg libraries."""
from __future__ import annotations

from harness.checks import check_match, run_sections
from v0_4.client.budgets import check_budgets
from v0_4.client.commands import check_backups, check_bulk_commands, check_imgproxy, check_operations
from v0_4.client.dialects import check_dialects
from v0_4.client.helm import check_helm_values
from v0_4.client.originals import check_conditions, check_folders, check_scopes, check_upload_urls
from v0_4.client.site import Site
from v0_4.client.transforms import check_faces, check_hdr, check_transforms, check_video


def run(binary: str, directory: str) -> None:
    site = Site(binary, directory)
    run_sections((check_folders, check_conditions, check_scopes, check_upload_urls, check_bulk_commands), site)
    run_sections((check_budgets, check_transforms, check_faces, check_hdr, check_video, check_dialects), site)
    run_sections((check_operations, check_backups, check_imgproxy, check_helm_values), site)
    check_match("exit code after SIGTERM", site.server.stop(), 0)
