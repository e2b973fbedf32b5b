"""Conversions without a server, and `jobs submit`."""
from __future__ import annotations

import os
import pathlib

from client.samples import LOGO
from client.site import Site
from client.tenant import Tenant
from harness.checks import check, check_match
from harness.images import PHOTO, image_size, png
from harness.polling import wait_for


def check_convert(site: Site) -> None:
    def path(name: str) -> str:
        return site.path("convert", name)

    photo, small = site.file("convert/in/a.png", PHOTO), site.file("convert/in/deep/b.png", png(50, 40))
    site.expect(
        0,
        f"convert {photo} {path('a.jpg')} --width 50 --height 50 --fit cover --gravity smart --quality 70 "
        "--progressive true --metadata strip --kernels 1 --sandbox best-effort",
    )
    check_match("the size of the converted file", image_size(pathlib.Path(path("a.jpg")).read_bytes()), (50, 50))
    piped = site.expect(0, "convert - - --format png --width 20 --grayscale true", PHOTO)
    check_match("the size of the image on stdout", image_size(piped), (20, 13))
    site.expect(0, f"convert {path('in')} {path('out')} --width 20 --format webp --continue")
    for name in ("out/a.webp", "out/deep/b.webp"):
        check(f"convert writes {name}", os.path.exists(path(name)))
    site.expect(2, f"convert {path('out')} {path('out')} --width 6")
    site.expect(0, f"convert {path('out')} {path('out')} --width 6 --in-place")
    site.expect(
        0,
        f"convert {photo} {path('marked.png')} --watermark {small} --watermark-gravity south-east "
        "--watermark-opacity 50 --watermark-scale 20 --watermark-margin 4",
    )
    os.mkdir(path("sizes"))
    site.expect(0, f"convert {photo} {path('sizes/a.png')} --width 40,80 --grayscale")
    check_match("the names of several sizes", sorted(os.listdir(path("sizes"))), ["a-40.png", "a-80.png"])
    site.file("convert/in/damaged.png", PHOTO[:300])
    site.expect(1, f"convert {path('in')} {path('partial')} --width 20")
    for mistake in ("--width 0", "--widht 10"):
        site.expect(2, f"convert {photo} {path('x.png')} {mistake}")


def check_job_submission(site: Site) -> None:
    tenant, made = Tenant(site, "Submitter"), site.path("submit/made")
    site.file("submit/in/a.png", PHOTO)
    site.file("submit/in/deep/b.png", LOGO)
    tenant.call("PUT", "/v1/account/endpoints/main", {"url": site.stub.base + "/submitted"})
    wait_for(lambda: tenant.call("POST", "/v1/jobs?width=5&webhook=main", LOGO).status == 202)
    submit = (
        f"jobs submit {site.path('submit/in')} --output {made} --watch --server {site.server.base} "
        f"--key-file {tenant.key_file} --concurrency 4 --patience 60 --webhook main "
        "--transform 'small:width=16&format=webp' --transform 'card:width=30&format=png'"
    )
    for _ in range(2):
        site.expect(0, submit)
    names = sorted(name.rpartition(".")[2] for _, _, files in os.walk(made) for name in files)
    check_match("the files of jobs submit", names, ["millrace-jobs", "png", "png", "webp", "webp"])
