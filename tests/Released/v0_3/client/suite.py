"""Runs the client of release 0.3. It checks statuses, error codes, fields and sizes, never the bytes of an encoder."""
from __future__ import annotations

import threading

from harness.checks import check_match, run_sections
from v0_3.client.account import check_account, check_reports
from v0_3.client.commands import check_other_commands, check_tenant_commands
from v0_3.client.console import check_console
from v0_3.client.dialects import check_cloudflare, check_nextjs, check_open_server, check_thumbor
from v0_3.client.imgproxy import check_imgproxy
from v0_3.client.jobs import check_jobs
from v0_3.client.originals import check_originals, check_paths, check_upload_urls
from v0_3.client.regions import check_regions
from v0_3.client.site import Site


def run(binary: str, directory: str) -> None:
    site = Site(binary, directory)
    # These sections send no requests to the main server, so they can run concurrently with the others.
    independent = (check_regions, check_imgproxy, check_open_server)
    background = threading.Thread(target=run_sections, args=(independent, site), daemon=True)
    background.start()
    run_sections((check_originals, check_paths, check_upload_urls, check_jobs, check_account), site)
    run_sections((check_thumbor, check_cloudflare, check_nextjs), site)
    run_sections((check_tenant_commands, check_other_commands, check_reports, check_console), site)
    background.join()
    check_match("exit code after SIGTERM", site.server.stop(), 0)
