#!/usr/bin/env python3
"""Generates the manual as a site with a search that needs no other server, and checks its links."""

import argparse
import hashlib
import html
import json
import posixpath
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

ROOT = Path(__file__).resolve().parents[1]
CONTENTS = "docs/README.md"
DECISIONS = "docs/decisions/README.md"
LOGO = "src/services/Millrace.WebConsole/Assets/logo.svg"
STYLES = "packaging/manual.css"
PALETTES = [
    {"media": f"(prefers-color-scheme: {mode})", "scheme": scheme,
     "toggle": {"icon": f"material/{icon}", "name": f"Switch to the {other} theme"}}
    for mode, scheme, icon, other in [("light", "default", "weather-night", "dark"),
                                      ("dark", "slate", "weather-sunny", "light")]
]

# The first matching prefix gives a page's weight in the search. Pages for users precede those for maintainers.
SEARCH_WEIGHTS = {
    "docs/index": 0.2, "docs/reference/": 0.45, "docs/decisions/": 0.3, "docs/internals/": 0.4,
    "docs/guides/migrating": 0.7, "docs/": 1, "clients/": 0.8, "index": 0.8, "": 0.3,
}

# JSON cannot express the function that gives headings the anchors that they have in the repository.
EXTENSIONS = """
markdown_extensions:
  - tables
  - pymdownx.superfences
  - toc: { permalink: true, slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } }
"""


def resolve(page: str, link: str) -> str | None:
    """Returns the path that a link names, or None for an external link."""
    url = urlsplit(link)
    if url.scheme or url.netloc:
        return None
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), unquote(url.path))) if url.path else page


def stage(path: str, sources: Path) -> None:
    """Copies a file, and the files that it links to."""
    source, target = ROOT / path, sources / path
    if source.is_dir() or target.exists():
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)
    if source.suffix == ".md":
        text = re.sub(r"```.*?```|`[^`\n]*`", "", source.read_text(), flags=re.DOTALL)
        for link in re.findall(r"\]\(([^)\s]+)\)", text):
            if linked := resolve(path, link):
                stage(linked, sources)


def read_sections(page: str) -> Iterator[tuple[str, list[dict[str, object]]]]:
    """Returns the pages in each section's table or list."""
    for section in (ROOT / page).read_text().split("\n## ")[1:]:
        rows = re.findall(r"^[|-] \[([^]]+)\]\(([^)]+)\)", section, re.MULTILINE)
        yield section.partition("\n")[0], [{title: resolve(page, link)} for title, link in rows]


def build(site: Path, sources: Path) -> None:
    for path in ("README.md", LOGO, STYLES):
        stage(path, sources)
    sections = dict(read_sections(CONTENTS))
    sections["Contributing"] += [{title: pages} for title, pages in read_sections(DECISIONS)]
    settings = {
        "site_name": "Millrace", "docs_dir": str(sources), "site_dir": str(site), "use_directory_urls": False,
        "theme": {"name": "material", "font": False, "logo": LOGO, "favicon": LOGO, "palette": PALETTES},
        "extra_css": [STYLES],
        "nav": [{"Millrace": "README.md"}, {"Contents": CONTENTS}, *({key: value} for key, value in sections.items())],
    }
    file = sources.with_suffix(".yml")
    file.write_text("".join(f"{key}: {json.dumps(value)}\n" for key, value in settings.items()) + EXTENSIONS)
    result = subprocess.run(["mkdocs", "build", "--strict", "-f", file], capture_output=True, text=True, check=False)
    if result.returncode != 0:
        sys.exit(result.stdout + result.stderr)


def move_inline_scripts(site: Path) -> None:
    """Moves scripts into files, because the console's content security policy forbids inline scripts."""
    for page in site.rglob("*.html"):
        text = page.read_text()
        for code in re.findall(r"<script>(.*?)</script>", text, re.DOTALL):
            script = site / f"assets/javascripts/inline.{hashlib.sha256(code.encode()).hexdigest()[:8]}.js"
            script.write_text(code)
            text = text.replace(f"<script>{code}", f'<script src="{posixpath.relpath(script, page.parent)}">')
        page.write_text(text)


def to_text(markup: str) -> str:
    return " ".join(html.unescape(re.sub(r'<a class="headerlink".*?</a>|<[^>]*>', "", markup)).split())


def index_page(site: Path, page: str) -> Iterator[dict[str, object]]:
    """Returns a page's sections in the form that manual-search.js reads. The first has no anchor."""
    article = (site / page).read_text().partition("<article")[2].partition("</article>")[0]
    sections = re.findall(r'<h\d id="([^"]*)">(.*?)</h\d>(.*?)(?=<h\d id=|\Z)', article, re.DOTALL)
    weight = next(value for prefix, value in SEARCH_WEIGHTS.items() if page.startswith(prefix))
    for number, (anchor, title, text) in enumerate(sections):
        yield {"location": f"{page}#{anchor}" if number else page, "page": to_text(sections[0][1]),
               "title": to_text(title), "text": to_text(text), "weight": weight}


def patch_search(site: Path) -> None:
    """Replaces the index and the ranking, and removes the throttle of the theme's version 8.

    While its worker is busy, the theme keeps only the latest message, so an early query can replace the index.
    """
    index = site / "search/search_index.json"
    pages = sorted(str(file.relative_to(site)) for file in site.rglob("*.html"))
    sections = [section for page in pages for section in index_page(site, page)]
    index.write_text(json.dumps(json.loads(index.read_text()) | {"docs": sections}))
    [worker] = site.glob("assets/javascripts/workers/search.*.js")
    worker.write_text((ROOT / "packaging/manual-search.js").read_text() + worker.read_text())
    for script in site.glob("assets/javascripts/bundle.*.js"):
        script.write_text(re.sub(r"[\w$]+\(\(\)=>\w+,\{leading:!0,trailing:!0\}\),", "", script.read_text()))


def remove_unused_files(site: Path) -> None:
    """Removes the source maps, and the search support for other languages."""
    shutil.rmtree(site / "assets/javascripts/lunr")
    for file in [*site.glob("assets/**/*.map"), *site.glob("sitemap.xml*")]:
        file.unlink()


class Page(HTMLParser):
    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors: set[str | None] = {""}
        self.links: set[str] = set()
        self.titles = 0
        self.feed(file.read_text())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.titles += tag == "h1"
        self.anchors.update(value for name, value in attrs if name == "id")
        self.links.update(value for name, value in attrs if name in ("href", "src") and value)


def find_problems(site: Path) -> Iterator[str]:
    pages = {str(file.relative_to(site)): Page(file) for file in site.rglob("*.html") if file.name != "404.html"}
    for name, page in pages.items():
        if page.titles > 1:
            yield f"{name}: a second title cuts off the table of contents; look for a line that starts with one #"
        for link in page.links:
            target, anchor = resolve(name, link), unquote(urlsplit(link).fragment)
            if target and not (anchor in pages[target].anchors if target in pages else (site / target).exists()):
                yield f"{name}: the link {link} is broken"


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev docs", description=__doc__)
    parser.add_argument("--serve", action="store_true", help="serve the site at http://127.0.0.1:8000")
    parser.add_argument("directory", nargs="?", type=Path, default=ROOT / "artifacts/site",
                        help="the directory to replace with the site (default: artifacts/site)")
    arguments = parser.parse_args()
    site = arguments.directory.resolve()
    if any(site.glob("*")) and not (site / "search/search_index.json").exists():
        sys.exit(f"{site} contains other files than the manual; choose an empty directory")
    with tempfile.TemporaryDirectory() as work:
        build(site, Path(work, "sources"))
    move_inline_scripts(site)
    patch_search(site)
    remove_unused_files(site)
    if problems := sorted(find_problems(site)):
        sys.exit("\n".join(problems))
    print(f"== the manual is in {site}", flush=True)
    if arguments.serve:
        subprocess.run([sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", site], check=False)


main()
