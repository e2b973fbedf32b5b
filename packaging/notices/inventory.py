"""Lists the third-party components in a published program."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any
from urllib.parse import quote
from xml.etree import ElementTree

HERE = Path(__file__).resolve().parent
TEXT_DIRECTORIES = (HERE / "texts", Path("/usr/share/common-licenses"))
SYSTEM_TEXT_NAMES = {"LGPL-3.0-or-later": ["LGPL-3", "GPL-3"], "blessing": ["sqlite"]}
# These packages link to their license instead of naming it.
UNDECLARED_LICENSES = {
    "K4os.Compression.LZ4": "MIT", "SQLite": "blessing", "System.Security.Cryptography.ProtectedData": "MIT"}
RUNTIME_PREFIX = "runtimepack."


class NoticeError(Exception):
    """The notices would be incomplete."""


@dataclass(frozen=True)
class Component:
    name: str
    version: str
    license: str
    """An SPDX expression."""
    copyright: str
    url: str
    texts: list[Path]
    parent: str = ""
    """For a library that is linked into a native binary, the name of the NuGet package that contains it."""
    purl: str = ""
    """The package URL of a component that does not come from NuGet."""


def list_components(program: Path, kernel_assets: Path, includes_runtime: bool) -> list[Component]:
    """Returns the components of the self-contained program and its native kernel."""
    deps = json.loads((program / "millrace.deps.json").read_text())
    assets = json.loads(kernel_assets.read_text())
    target = deps["runtimeTarget"]["name"]
    platform = target.partition("/")[2]
    packages = dict(list_files(deps["targets"][target], deps["libraries"], platform))
    # A native kernel has no deps.json. The first target in its restore output lists the files of every platform.
    for key, files in list_files(next(iter(assets["targets"].values())), assets["libraries"], platform):
        packages.setdefault(key, set()).update(files)
    require_known_files(program, set().union(*packages.values()))
    runtime = next(key for key in packages if key.startswith(RUNTIME_PREFIX + "Microsoft.NETCore"))
    packages[f"Microsoft.NETCore.App.Runtime.NativeAOT.{platform}/{runtime.partition('/')[2]}"] = set()
    components = []
    for key, files in sorted(packages.items(), key=lambda item: item[0].lower()):
        is_runtime = key.startswith(RUNTIME_PREFIX)
        if is_runtime and not includes_runtime:
            continue
        directory = find_package(key.removeprefix(RUNTIME_PREFIX), list(assets["packageFolders"]))
        components.append(package := read_package(directory))
        if not is_runtime and any(".so" in PurePosixPath(name).suffixes for name in files):
            components += read_bundled(package, directory)
    return [*components, read_face_model(), read_unicode_table(), *read_manual_scripts()]


def read_face_model() -> Component:
    """Returns the model that the kernel embeds."""
    model = json.loads((HERE / "face-model.json").read_text())
    return Component(
        model["name"], model["version"], model["license"], model["copyright"], model["url"],
        find_standard_texts(model["name"], model["license"], required=True),
        purl=f"pkg:npm/{quote(model['package'])}@{model['version']}")


def read_unicode_table() -> Component:
    """Returns the data from which packaging/unicode_table.py generates the table for normalizing paths."""
    return Component(
        "Unicode Character Database", "", "Unicode-3.0", "Unicode, Inc.", "https://www.unicode.org/ucd/",
        [HERE / "texts/icu.txt"], purl="pkg:generic/unicode-character-database")


def read_manual_scripts() -> Iterator[Component]:
    """Returns the theme of the manual and the libraries in its scripts."""
    for entry in json.loads((HERE / "manual.json").read_text()):
        name, expression = entry["name"], entry["license"]
        yield Component(
            name, "", expression, entry["copyright"], entry["url"],
            find_standard_texts(name, expression, required=True), purl=f"pkg:generic/{name}")


def list_files(target: dict[str, Any], libraries: dict[str, Any], platform: str) -> Iterator[tuple[str, set[str]]]:
    """Yields each package that contributes files on this platform, with the names of those files."""
    for key, library in target.items():
        paths = [*library.get("runtime", []), *library.get("native", [])]
        paths += [path for path, asset in library.get("runtimeTargets", {}).items() if asset["rid"] == platform]
        names = {PurePosixPath(path).name for path in paths} - {"_._"}
        if names and libraries[key]["type"] != "project":
            yield key, names


def require_known_files(program: Path, known: set[str]) -> None:
    for file in program.rglob("*"):
        is_library = {".dll", ".so"} & set(file.suffixes)
        if is_library and file.name not in known and not file.name.lower().startswith(("millrace", "imgproxy")):
            raise NoticeError(f"{file} belongs to no NuGet package, so its license is unknown")


def find_package(key: str, caches: list[str]) -> Path:
    for cache in caches:
        if (directory := Path(cache, key.lower())).is_dir():
            return directory
    raise NoticeError(f"the package {key} is not in the NuGet cache; run ./dev native with the current SDK")


def read_package(directory: Path) -> Component:
    metadata = ElementTree.parse(next(directory.glob("*.nuspec")))

    def field(path: str) -> str:
        return (metadata.findtext(f".//{{*}}{path}") or "").strip()

    name = field("id")
    expression = field("license[@type='expression']") or UNDECLARED_LICENSES.get(name)
    if not expression:
        raise NoticeError(f"{name} declares no license expression; add its license to UNDECLARED_LICENSES")
    own = sorted(file for file in directory.iterdir() if re.search("licen[sc]e|notice", file.name, re.IGNORECASE))
    return Component(
        name, field("version"), expression, field("copyright") or field("authors"), field("projectUrl"),
        own + find_standard_texts(name, expression, required=True))


def read_bundled(package: Component, directory: Path) -> Iterator[Component]:
    bundles = json.loads((HERE / "bundled.json").read_text())
    bundle = next((bundle for prefix, bundle in bundles.items() if package.name.startswith(prefix)), None)
    if bundle is None or bundle["reviewed"] != package.version:
        raise NoticeError(f"list the native libraries of {package.name} {package.version} in {HERE / 'bundled.json'}")
    file = directory / "versions.json"
    versions = json.loads(file.read_text()) if file.exists() else {}
    if missing := versions.keys() - {library.get("versionKey") for library in bundle["libraries"]}:
        raise NoticeError(f"add these libraries of {package.name} to {HERE / 'bundled.json'}: {sorted(missing)}")
    for library in bundle["libraries"]:
        name, expression = library["name"], library["license"]
        own = [file for text in library.get("texts", []) for file in find_standard_texts(name, text, required=True)]
        yield Component(
            name, versions.get(library.get("versionKey"), ""), expression, library.get("copyright", ""),
            library["url"], own + find_standard_texts(name, expression, required=not own), parent=package.name)


def find_standard_texts(component: str, expression: str, required: bool) -> list[Path]:
    """Returns the texts of the licenses in an SPDX expression."""
    texts = []
    for identifier in re.findall(r"[\w.+-]+", re.sub(r"\b(AND|OR|WITH)\b", "", expression)):
        for name in SYSTEM_TEXT_NAMES.get(identifier, [identifier]):
            found = [file for directory in TEXT_DIRECTORIES for file in (directory / f"{name}.txt", directory / name)
                     if file.is_file()]
            if required and not found:
                raise NoticeError(f"{component} needs the license text {TEXT_DIRECTORIES[0] / name}.txt")
            texts += found[:1]
    return texts
