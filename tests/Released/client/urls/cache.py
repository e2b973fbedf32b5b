"""HTTP sources, the image cache and purging."""
from __future__ import annotations

from client.site import Site
from harness.checks import check_equal, check_eventually
from harness.images import PHOTO, Size, png


def check_cache(site: Site) -> None:
    origin, other = site.stub, png(320, 100)

    def size(url: str, options: str = "w:80") -> Size:
        return site.get(f"/{options}/plain/{url}").size

    url = origin.put("/asked.png", PHOTO)
    check_equal("an HTTP source", [size(url), size(url)], [(80, 50)] * 2)
    check_equal("the source is downloaded once, then revalidated", origin.statuses("/asked.png"), [200, 304])
    check_equal("a changed source is detected immediately", size(origin.put("/asked.png", other)), (80, 25))
    stale = site.get("/w:80/plain/" + origin.put("/asked.png", b"", status=503))
    check_equal(
        "a stale image is served while the origin is down",
        (stale.size, stale.headers.get("cache-control")),
        ((80, 25), "public, no-cache"),
    )
    origin.put("/asked.png", b"", status=404)
    check_eventually(
        "a deleted source is no longer served",
        lambda: site.get("/w:80/plain/" + url).outcome,
        (404, "source-not-found"),
    )
    check_equal(
        "an origin error", site.get("/plain/" + origin.put("/bad", b"", status=500)).outcome, (502, "source-failed")
    )
    url = origin.put("/secret.png", PHOTO, "no-store")
    check_equal(
        "no-store is not cached", ([size(url), size(url)], origin.statuses("/secret.png")), ([(80, 50)] * 2, [200, 200])
    )
    cache_control = "max-age=0, stale-while-revalidate=600"
    size(origin.put("/stale.png", PHOTO, cache_control))
    url = origin.put("/stale.png", other, cache_control)
    check_equal("stale-while-revalidate serves the old image", size(url), (80, 50))
    check_eventually("stale-while-revalidate then serves the new image", lambda: size(url), (80, 25))
    for number, flags in enumerate(["--source URL", "--tag summer --operator ann", ""]):
        name = f"/held{number}.png"
        size(origin.put(name, PHOTO, "max-age=3600"), "w:80/ct:summer")
        url = origin.put(name, other, "max-age=3600")
        check_equal("max-age is honored", (size(url, "w:80/ct:summer"), origin.statuses(name)), ((80, 50), [200]))
        arguments = [flag.replace("URL", url) for flag in flags.split()]
        result = site.program.run("pictures", "purge", "open", "--data", site.server.data, *arguments)
        check_equal(f"pictures purge {flags}", (result.returncode, size(url, "w:80/ct:summer")), (0, (80, 25)))
    size(origin.put("/passed.png", PHOTO, "max-age=3600"))
    check_equal("bc:1 bypasses the cache", size(origin.put("/passed.png", other), "w:80/bc:1"), (80, 25))
    purged = site.server.purge("tenant=nobody")
    check_equal("a purge through the internal listener", (purged.status, purged.json.get("purged")), (200, 0))
    check_equal("a purge requires a tenant", site.server.purge("tag=summer").status, 400)
    site.file("images/new.png", PHOTO)
    size("local:///new.png")
    site.file("images/new.png", other)
    check_equal("a replaced local file is detected", size("local:///new.png"), (80, 25))
