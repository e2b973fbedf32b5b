"""The settings and the plan of the client's server."""
from __future__ import annotations

import base64
import os
from typing import Any, Dict, List

from harness.server import NO_DRAIN_DELAY

PAIR = {"key": "a1" * 32, "salt": "b2" * 32}
MOUNT_KEY = b"a key for this fixture"
PLAN = """{
  // Plan files accept comments, trailing commas and numbers with a fraction or an exponent.
  "currency": "EUR",
  "limits": {
    "requestsPerSecond": 2000.0, "burst": 4000, "inFlight": 50, "jobsOpen": 1000, "retentionSeconds": 86400,
    "bytesMax": 33554432, "pixelsMax": 1e8, "storedBytesMax": 1000000, "lanes": ["interactive", "heavy", "bulk"],
  },
  "charges": [
    { "unit": "standard-results", "perUnits": 1, "tiers": [{ "priceMicros": 50000 }] },
    { "unit": "cache-hits", "perUnits": 1, "tiers": [{ "priceMicros": 10000 }] },
    { "unit": "stored-bytes", "perUnits": 1000000000, "tiers": [{ "priceMicros": 100000 }] },
  ],
}"""
# The variables of every process.
COMMON = {
    **NO_DRAIN_DELAY,
    "Metering__BatchInterval": "100ms",
    "Pictures__Cache__ReadTimeout": "10s",
    "Pictures__Cache__FreeBytesMin": "0",
}
# The variables that allow a server to call the client's stub.
LOOPBACK = {"Outbound__AllowedNetworks__0": "127.0.0.0/8", "Outbound__AllowHttp": "true"}
# The seconds that each way of writing a duration means.
DURATIONS = {"2000ms": 2, "30s": 30, "1h30m": 5400, "1.5h": 5400, "7d": 604800, "24:00:00": 86400}
ANY_SIZE = ["*x*", "original"]
UNSIGNED: Dict[str, Any] = {"AllowUnsigned": True, "Sizes": ANY_SIZE}
MOUNTS: List[Dict[str, Any]] = [
    {"Name": "imgproxy"},
    {"Name": "imgproxy", "PathPrefix": "/open", "BaseUrl": "local:///", **UNSIGNED},
    {
        "Name": "imgproxy", "PathPrefix": "/img", "AllowUnsigned": True, "BaseUrl": "local:///",
        "Sizes": ["80", "40x40"], "PlainSources": True, "Options": ["width", "resize=fill:40:40"],
    },
    {"Name": "thumbor", "PathPrefix": "/thumbs", "Key": "SECRET", "AutoFormats": ["webp"], "Ttl": "10m"},
    {"Name": "thumbor", "PathPrefix": "/short", "Key": "SECRET", "SignatureLength": 12},
    {"Name": "thumbor", "Host": "open.example", "AllowUnsigned": True, "RespectOrientation": True},
    {"Name": "thumbor", "PathPrefix": "/th", **UNSIGNED},
    {"Name": "thumbor", "PathPrefix": "/imagor", "ImagorFilters": True, "IgnoreSmart": True, **UNSIGNED},
    {"Name": "cloudflare", "Sizes": ANY_SIZE},
    {"Name": "cloudflare", "PathPrefix": "/sized", "Sizes": ["80", "160", "640", "x50", "100x*", "original"]},
    {
        "Name": "cloudflare", "PathPrefix": "/strict", "Sizes": ["80", "40x40"], "PlainSources": True,
        "Options": ["width", "height", "fit=cover"],
    },
    {"Name": "nextjs"},
    {"Name": "nextjs", "PathPrefix": "/blog", "Sizes": ["40"], "Qualities": [50], "AllowSvg": True},
    {"Name": "imagesharp", "PathPrefix": "/is", **UNSIGNED},
    {"Name": "imagesharp", "PathPrefix": "/signed-is", "Key": base64.b64encode(MOUNT_KEY).decode()},
    {
        "Name": "imagesharp", "PathPrefix": "/umbraco", "AllowUnsigned": True, "PlainSources": True, "MaxWidth": 100,
        "MaxHeight": 50, "Options": ["width", "height"],
    },
    {"Name": "imgix", "PathPrefix": "/ix", **UNSIGNED},
    {"Name": "imgix", "PathPrefix": "/signed-ix", "Key": MOUNT_KEY.decode()},
    *({"Name": "imgix", "PathPrefix": f"/ttl{at}", "Ttl": ttl, **UNSIGNED} for at, ttl in enumerate(DURATIONS)),
]


def create_settings(directory: str) -> Dict[str, Any]:
    """Returns the content of millrace.json for a server whose images and archive are in this directory."""
    return {
        "Archive": {"Store": {"Files": {"Folder": os.path.join(directory, "cold")}}},
        "Billing": {"Seller": "Example Ltd", "ReportTimeout": "1m"},
        "Limits": {"AllowVideo": True},
        "Management": {"Store": {"BudgetInterval": "1s", "PurgesPerMinute": 3}},
        "Outbound": {"AllowedNetworks": ["127.0.0.0/8"], "AllowHttp": True},
        "Pictures": {
            "Dialects": MOUNTS,
            "Info": {"Enabled": True},
            "SigningPairs": [{"Key": PAIR["key"], "Salt": PAIR["salt"]}],
            "Url": {"AllowLimits": True, "Presets": ["tile=rs:fill:30:20", "api=width=40&height=40&fit=cover"]},
            "Watermark": {"Path": os.path.join(directory, "images", "logo.png")},
        },
    }
