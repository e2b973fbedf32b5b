"""Writes THIRD-PARTY-NOTICES.txt and millrace.cdx.json for a published program."""

import argparse
import sys
from pathlib import Path

from .documents import format_notices, format_sbom
from .inventory import NoticeError, list_components


def main() -> None:
    parser = argparse.ArgumentParser(prog="notices", description=__doc__)
    parser.add_argument("program", type=Path, help="directory of the self-contained program")
    parser.add_argument("kernel_assets", type=Path, help="the kernel's project.assets.json")
    parser.add_argument("version")
    parser.add_argument("output", type=Path, help="directory for the two files")
    parser.add_argument("--without-runtime", action="store_true", help="omit the .NET runtime, as the .NET tool does")
    arguments = parser.parse_args()
    try:
        components = list_components(arguments.program, arguments.kernel_assets, not arguments.without_runtime)
    except NoticeError as error:
        sys.exit(f"notices: {error}")
    arguments.output.mkdir(parents=True, exist_ok=True)
    for name, format_document in (("THIRD-PARTY-NOTICES.txt", format_notices), ("millrace.cdx.json", format_sbom)):
        (arguments.output / name).write_text(format_document(components, arguments.version), encoding="utf-8")


main()
