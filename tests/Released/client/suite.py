"""Runs the client. It needs the face model and the FFmpeg libraries."""
from __future__ import annotations

import threading

from client.api.account import check_account, check_keys_and_presets
from client.api.budgets import check_budgets
from client.api.console import check_console
from client.api.conversions import check_conversions
from client.api.jobs import check_jobs, check_jobs_of_originals
from client.api.management import check_management, check_tenant_id
from client.api.media import check_face_crops, check_faces, check_hdr, check_video
from client.api.monitoring import check_availability, check_health, check_metrics, check_request_ids
from client.api.open_server import check_open_originals, check_open_origins, check_open_server
from client.api.regions import check_management_role, check_regions
from client.api.transforms import check_effects, check_transforms, check_trim_and_palette
from client.api.usage import check_reports, check_usage
from client.api.webhooks import check_webhooks
from client.commands.configuration import check_helm_values, check_settings, check_url_commands
from client.commands.convert import check_convert, check_job_submission
from client.commands.operations import (
    check_backups, check_billing, check_diagnostics, check_planning, check_usage_export,
)
from client.commands.originals import check_bulk_commands, check_file_commands, check_trash_commands
from client.commands.tenants import check_administration, check_operators, check_tenant_commands
from client.getting_started import check_getting_started
from client.originals.files import check_originals, check_paths, check_previews
from client.originals.focal_points import check_focal_points
from client.originals.folders import check_conditions, check_folders, check_scopes
from client.originals.trash import check_trash
from client.originals.upload_urls import check_upload_restrictions, check_upload_urls
from client.site import Site
from client.urls.cache import check_cache
from client.urls.dialects import check_cloudflare, check_nextjs, check_thumbor
from client.urls.formats import check_formats, check_other_outputs
from client.urls.imgproxy import check_imgproxy, check_imgproxy_media, check_imgproxy_metrics
from client.urls.info import check_info
from client.urls.mounts import check_mounts
from client.urls.options import check_options
from client.urls.queries import check_imgix_filters, check_maximum_size, check_queries
from client.urls.responses import check_responses
from client.urls.tenants import check_tenants
from client.urls.variables import check_presets_from_s3, check_variables
from harness.checks import check_match, run_sections

# These sections start their own servers, so they run beside the others.
INDEPENDENT = (
    check_getting_started, check_open_server, check_open_originals, check_open_origins, check_regions,
    check_management_role, check_variables, check_presets_from_s3, check_imgproxy, check_imgproxy_media,
    check_imgproxy_metrics,
)
SHARED = (
    check_conversions, check_effects, check_transforms, check_trim_and_palette, check_faces, check_hdr, check_video,
    check_face_crops, check_jobs, check_jobs_of_originals, check_webhooks, check_keys_and_presets, check_account,
    check_usage, check_reports, check_budgets, check_management, check_tenant_id, check_console, check_originals,
    check_paths, check_previews, check_folders, check_conditions, check_scopes, check_upload_urls,
    check_upload_restrictions, check_trash, check_focal_points, check_file_commands, check_bulk_commands,
    check_trash_commands, check_convert, check_job_submission, check_administration, check_operators,
    check_tenant_commands, check_settings, check_url_commands, check_helm_values, check_options, check_formats,
    check_other_outputs, check_responses, check_info, check_cache, check_tenants, check_thumbor, check_cloudflare,
    check_nextjs, check_mounts, check_queries, check_imgix_filters, check_maximum_size,
)
# These sections examine what the others have left in the metrics, the usage and the store.
LAST = (
    check_health, check_metrics, check_availability, check_request_ids, check_usage_export, check_billing,
    check_diagnostics, check_backups, check_planning,
)


def run(binary: str, directory: str) -> None:
    site = Site(binary, directory)
    background = threading.Thread(target=run_sections, args=(INDEPENDENT, site), daemon=True)
    background.start()
    run_sections((*SHARED, *LAST), site)
    background.join()
    check_match("exit code after SIGTERM", site.server.stop(), 0)
