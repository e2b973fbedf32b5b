"""Faces, HDR and video stills."""
from __future__ import annotations

import os
from typing import Any, List, Tuple

from client.outcomes import AVIF, JPEG, PNG
from client.samples import FILES, PEOPLE, PQ, sample
from client.site import Site
from client.tenant import Tenant
from harness.checks import check_match
from harness.images import Size
from harness.pixels import check_image, read_pixel
from harness.web import Response


def check_faces(site: Site) -> None:
    """Listing, cropping and blurring."""
    tenant = Tenant(site, "Faces")
    fields = {"class_id": 0, "class_name": "face", "confidence": float, "left": float, "top": float}

    def centers(info: Any) -> List[Tuple[int, int]]:
        """The center of each face, in sixths of the width and thirds of the height."""
        return sorted(
            (round(6 * (face["left"] + face["width"] / 2)), round(3 * (face["top"] + face["height"] / 2)))
            for face in info["objects"]
        )

    def detect(image: bytes) -> Any:
        return tenant.call("POST", "/v1/images:info?detect_objects=1", image).json

    def face_widths(response: Response) -> List[float]:
        return [face["width"] for face in detect(response.body)["objects"]]

    check_match("the fields of a face", site.info("do:1", "people.jpg"), {"objects": [fields, fields]})
    check_match("detect_objects", centers(detect(PEOPLE)), [(1, 1), (5, 1)])
    check_match("detect_objects without a face", site.info("detect_objects:1", "photo.png"), {"objects": []})
    cover = "width=160&height=320&fit=cover"
    for label, response, count in [
        ("a centered crop", tenant.convert(cover, PEOPLE), 0),
        ("gravity=face", tenant.convert(cover + "&gravity=face", PEOPLE), 1),
        ("g:obj:face", site.image("rs:fill:160:320/g:obj:face", "people.jpg"), 1),
        ("Cloudflare's gravity=face", site.server.get("/cdn-cgi/image/w=160,h=320,fit=cover,g=face/people.jpg"), 1),
        ("thumbor's smart", site.server.get("/th/unsafe/160x320/smart/people.jpg"), 1),
        ("thumbor with IgnoreSmart", site.server.get("/imagor/unsafe/160x320/smart/people.jpg"), 0),
    ]:
        check_match(label, (response.size, len(face_widths(response))), ((160, 320), count))
    square = "width=100&height=100&fit=cover&gravity=face"
    wide = max(face_widths(tenant.convert(square, PEOPLE)))
    for label, response in [
        ("face-zoom", tenant.convert(square + "&face-zoom=0.75", PEOPLE)),
        ("Cloudflare's zoom", site.server.get("/cdn-cgi/image/w=100,h=100,fit=cover,g=face,zoom=0.75/people.jpg")),
    ]:
        check_match(f"{label} enlarges the face", max(face_widths(response)) > 1.2 * wide, True)
    plain = tenant.convert("format=png", PEOPLE).body
    for label, response in [
        ("blur-faces", tenant.convert("format=png&blur-faces=10", PEOPLE)),
        ("bd", site.image("bd:10:face/f:png", "people.jpg")),
        ("blur_detections", site.image("blur_detections:10/f:png", "people.jpg")),
    ]:
        # The first point is a pupil, and the second is the edge of the sun.
        points = ((94, 94), (240, 146))
        changed = [abs(read_pixel(response.body, *at)[1] - read_pixel(plain, *at)[1]) > 40 for at in points]
        check_match(f"{label} blurs only the faces", changed, [True, False])


def check_hdr(site: Site) -> None:
    """Gain maps and PQ."""
    tenant, photo = Tenant(site, "HDR"), sample("gain-map.jpg")

    def gain_map(response: Response) -> Tuple[Tuple[int, str], Size, bool]:
        return response.outcome, response.size, b"MPF\0" in response.body and response.body.count(b"\xff\xd8\xff") > 1

    for label, response, is_kept in [
        ("by default, a gain map is removed", tenant.convert("width=160", photo), False),
        ("hdr=sdr", tenant.convert("width=160&hdr=sdr", photo), False),
        ("hdr=keep", tenant.convert("width=160&hdr=keep", photo), True),
        ("ph:1", site.image("w:160/ph:1", "gain-map.jpg"), True),
    ]:
        check_match(label, gain_map(response), (JPEG, (160, 100), is_kept))
    lost = tenant.convert("width=160&hdr=keep&format=png", photo)
    check_match("the warning hdr", (lost.outcome, "hdr" in lost.headers.get("millrace-warning", "")), (PNG, True))
    for value, is_kept in (("keep", True), ("sdr", False)):
        response = tenant.convert(f"width=32&format=avif&hdr={value}", PQ)
        check_match(
            f"PQ as AVIF with hdr={value}", (response.outcome, b"nclx\0\x09\0\x10" in response.body), (AVIF, is_kept),
        )


def check_video(site: Site) -> None:
    """The videos are red, green and blue for two seconds each, with keyframes at 0 and 4 seconds."""
    tenant = Tenant(site, "Video")
    for name in ("colors.mp4", "colors.webm"):
        for options, color in {
            "": "red", "/vts:3": "green", "/video_thumbnail_second:4.5": "blue", "/vts:99": "blue",
            "/vts:3/vtk:1": "red", "/vts:5/video_thumbnail_keyframes:1": "blue",
        }.items():
            check_image(f"{name}{options}", site.image("w:80/f:png" + options, name), (80, 60), {(40, 30): color})
    check_match("the default format of a still", site.image("w:80", "colors.mp4").outcome, JPEG)
    for query, color in {"video-second=3": "green", "video-second=3&video-keyframe=true": "red"}.items():
        check_image(query, tenant.convert("format=png&" + query, sample("colors.mp4")), (160, 120), {(40, 30): color})
    described = {"width": 160, "height": 120, "video_meta": dict, "video_streams": [{"codec": "h264"}]}
    check_match("the info of a video", site.info("video_meta:1", "colors.mp4"), described)
    check_match("vm:0", "video_streams" in site.info("vm:0", "colors.mp4"), False)
    output = os.path.join(site.directory, "poster.png")
    flags = ("--video-second", "5", "--video-keyframe", "--hdr", "keep", "--blur-faces", "1")
    code = site.program.run("convert", os.path.join(site.images, "colors.mp4"), output, *flags).returncode
    with open(output, "rb") as file:
        check_match("convert --video-second", (code, read_pixel(file.read(), 40, 30)[2] > 200), (0, True))


def check_face_crops(site: Site) -> None:
    """Crops around a face, and the position of a face in a crop."""
    tenant = Tenant(site, "Face crops")

    def convert(query: str, name: str) -> Response:
        return tenant.convert(query, FILES[name])

    def faces(response: Response) -> Any:
        return tenant.call("POST", "/v1/images:info?detect_objects=1", response.body).json["objects"]

    for what, response in {
        "face-crop": convert("width=128&height=128&fit=cover&enlarge=true&face-crop=2", "people.jpg"),
        "c_obj": site.server.get("/open/unsafe/rs:fill:128:128:1/c_obj:2:face/plain/people.jpg"),
        "fit=facearea": site.server.get("/ix/people.jpg?w=128&h=128&fit=facearea&facepad=2"),
    }.items():
        check_match(what, (response.size, [face["width"] > 0.3 for face in faces(response)]), ((128, 128), [True]))
    for what, response in {
        "face-position": convert("crop=120,160&gravity=face&face-position=south", "people.jpg"),
        "op": site.server.get("/open/unsafe/c:120:160/g:obj:face/op:so/plain/people.jpg"),
    }.items():
        check_match(what, [face["top"] + face["height"] > 0.8 for face in faces(response)], [True])
    site.expect(0, "convert - - --follow-links --face-crop 2 --face-position center", PEOPLE)
