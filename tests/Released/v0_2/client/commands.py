"""Commands that do not need a running server."""
from __future__ import annotations

import json
import os

from harness.checks import check, check_equal
from harness.signing import sign
from v0_2.client.site import PAIR, PHOTO_SOURCE, Site

SETTINGS = {
    "Pictures:Tenant": "site", "Pictures:SigningPairs:0:Key": "ab", "Pictures:SigningPairs:0:Salt": "cd",
    "Pictures:SignatureSize": "16", "Pictures:TrustedSignatures:0": "word", "Pictures:AllowUnsigned": "true",
    "Pictures:Ttl": "01:00:00", "Pictures:PassCacheControl": "true", "Pictures:LinkCanonical": "true",
    "Pictures:ClientHints": "true", "Pictures:AllowOrigins:0": "*", "Pictures:Fallback": "local:///mark.png",
    "Pictures:Url:PathPrefix": "/images", "Pictures:Url:Defaults": "q:70", "Pictures:Url:Presets:0": "a=w:1",
    "Pictures:Url:OnlyPresets": "true", "Pictures:Url:AllowedOptions:0": "w", "Pictures:Url:AutoFormats:0": "webp",
    "Pictures:Url:EnforcedFormats:0": "webp", "Pictures:Url:AllowLimits": "true",
    "Pictures:Url:WatermarkOpacity": "0.5", "Pictures:Url:BaseUrl": "local:///",
    "Pictures:Url:Replacements:0": "a://=local:///", "Pictures:Url:SourceKey": "ab" * 16,
    "Pictures:Watermark:Source": "local:///mark.png", "Pictures:Sources:Allowed:0": "https://*.example.com/",
    "Pictures:Sources:Timeout": "00:00:05", "Pictures:Sources:PerHostMax": "8", "Pictures:Sources:Rest": "00:00:05",
    "Pictures:Sources:BytesMax": "67108864", "Pictures:Sources:S3:Buckets:0": "pictures",
    "Pictures:Sources:S3:Endpoint": "https://store.example.com", "Pictures:Sources:S3:Region": "eu-west-1",
    "Pictures:Sources:S3:PathStyle": "false", "Pictures:Cache:Folder": "kept", "Pictures:Cache:BytesMax": "1000000",
    "Pictures:Cache:MemoryBytesMax": "0", "Pictures:Cache:FreeBytesMin": "0", "Pictures:Cache:SourceTtl": "00:01:00",
    "Pictures:Cache:ReadTimeout": "00:00:01", "Pictures:Cache:StaleWhileAsked": "00:01:00",
    "Pictures:Cache:StaleOnError": "00:01:00", "Pictures:Cache:SharedKeep": "01:00:00",
    "Proxies:Trusted:0": "10.0.0.0/8", "Proxies:PathBase": "/millrace", "Outbound:Nat64Prefixes:0": "64:ff9b:1::/96",
    "Outbound:Proxy": "http://proxy.example.com:3128", "Telemetry:MetricsUrls": "http://127.0.0.1:9001",
    "Telemetry:SuccessShare": "0.5", "Telemetry:LinesPerSecondMax": "10", "Limits:MemoryBytesMax": "1073741824",
    "Worker:Pool:LargeMemoryBytesMax": "2147483648", "Worker:Pool:TotalMemoryBytesMax": "4294967296",
    "Worker:Pool:ConversionElapsedMax": "00:01:00", "Ledger:Dynamo:WarmWrites": "10000",
}


def check_commands(site: Site) -> None:
    program, path, keys = site.program, "/w:50" + PHOTO_SOURCE, ["--key", PAIR["key"], "--salt", PAIR["salt"]]
    data, signed_path = site.server.data, sign(PAIR, path)
    check_equal("url sign --key --salt", program.run("url", "sign", path, *keys).stdout.strip(), signed_path)
    check_equal("url sign --data", program.run("url", "sign", path, "--data", data).stdout.strip(), signed_path)
    variables = {"IMGPROXY_KEY": PAIR["key"], "IMGPROXY_SALT": PAIR["salt"]}
    check_equal(
        "url sign with environment variables",
        program.run("url", "sign", path, env=variables).stdout.strip(),
        signed_path,
    )
    settings = ["--settings", os.path.join(data, "millrace.json")]
    check_equal(
        "url check --settings",
        program.run("url", "check", "https://example.com" + signed_path, *settings).returncode,
        0,
    )
    allowed = {"IMGPROXY_ALLOWED_PROCESSING_OPTIONS": "h,q"}
    check_equal(
        "url check, ALLOWED_PROCESSING_OPTIONS",
        program.run("url", "check", signed_path, *keys, env=allowed).returncode,
        1,
    )
    given = {name.replace(":", "__"): value for name, value in SETTINGS.items()}
    shown = program.run("config", "show", "--given", env=given)
    for name in SETTINGS:
        check(f"setting {name}", shown.returncode == 0 and name in shown.stdout.split(), shown.stderr)
    check_equal("config check --data", program.run("config", "check", "--data", data).returncode, 0)
    rejected = program.run("config", "check", *settings, env={"Pictures__Tll": "1"})
    check_equal("config check with an unknown setting", rejected.returncode, 2)
    numbers = {
        "rps": 1000, "image-kb": 256, "result-kb": 30, "jobs-percent": 10, "cores": 8, "gbit": 10, "busy-percent": 60,
        "kernel-ms": 20, "edge-ms": 1, "worker-ms": 1, "queue-ms": 1, "store-puts": 3000, "ledger-rows": 4000,
        "tenants": 10,
    }
    plan = program.run("plan", "--json", *(f"--{name}={value}" for name, value in numbers.items()))
    fields = {"figures", "parts", "storage", "breaksFirst"}
    check("plan --json", plan.returncode == 0 and fields <= set(json.loads(plan.stdout)), plan)
    region = os.path.join(site.directory, "region")
    hosts = "edge=edge-1 worker=worker-1 queue=q-1,q-2,q-3 manage=manage-1 database=database-1 store=none"
    created = program.run("init", "region", "--hosts", hosts, "--out", region)
    written = {"edge-1", "secrets", "steps.sh", "region.env"}
    check("init region", created.returncode == 0 and written <= set(os.listdir(region)), created)
    source, target = os.path.join(site.images, "acme"), os.path.join(site.directory, "made")
    result = program.run("convert", source, target, "--width", "15", "--continue")
    check("convert --continue", result.returncode == 0 and "own.png" in os.listdir(target), result)
    check_equal("convert X X", program.run("convert", target, target, "--width", "6").returncode, 2)
    check_equal(
        "convert --in-place", program.run("convert", target, target, "--width", "6", "--in-place").returncode, 0
    )
