"""Runs the client of release 0.2. It checks statuses, dimensions, headers and fields, never the bytes of an encoder."""
from __future__ import annotations

import threading

from harness.checks import run_sections
from harness.clock import Clock
from harness.program import Program
from v0_2.client.cache import check_cache
from v0_2.client.commands import check_commands
from v0_2.client.conversions import check_conversions
from v0_2.client.formats import check_formats
from v0_2.client.imgproxy import check_open_server, check_variables
from v0_2.client.info import check_info
from v0_2.client.monitoring import check_monitoring
from v0_2.client.options import check_options
from v0_2.client.responses import check_responses
from v0_2.client.site import Site
from v0_2.client.tenants import check_tenants

# Chosen so that no hour, day or billing month ends during the run.
RELEASE_DAY = "2026-12-25T12:10:00Z"


def run(binary: str, directory: str) -> None:
    site = Site(Program(binary, Clock(RELEASE_DAY)), directory)
    # These sections send no requests to the main server, so they can run concurrently with the others.
    independent = (check_commands, check_variables, check_open_server)
    background = threading.Thread(target=run_sections, args=(independent, site), daemon=True)
    background.start()
    run_sections((check_options, check_formats, check_responses, check_info, check_conversions), site)
    run_sections((check_cache, check_tenants, check_monitoring), site)
    background.join()
