"""MkDocs hooks that collect the site's pages by following links from the README.

A page keeps its path in the repository. A linked source file or directory gets a page of its own,
so the site needs no Git host. Broken links are left for MkDocs to report.
"""

import re
import subprocess
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files, InclusionLevel

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
ASSETS = {
    "icon.svg": ROOT / "listeners/http/src/main/resources/dev/funes/http/console/icon.svg",
    "mermaid.js": HERE / "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
}
IMAGES = {".jpg", ".png", ".svg"}
CODE_OR_LINK = re.compile(r"(`+).*?\1|\]\((?P<path>[^/:#)\s][^:#)\s]*)(?=[#)])", re.S)
INDEX_ROW = re.compile(r"^\| \[(.+?)\]\((.+?)\)", re.M)

Navigation = list["str | dict[str, str | Navigation]"]


def uri(path: Path) -> str:
    return path.resolve().relative_to(ROOT).as_posix()


def page_suffix(path: Path) -> str:
    """Returns what turns a link to the path into a link to its page."""
    if path.is_dir():
        return "/README.md"
    return "" if path.suffix in {".md", *IMAGES} else ".md"


def markdown_of(path: Path) -> str:
    if path.suffix == ".md":
        # Someone who searches for a subject needs its guide before its design.
        rank = "---\nsearch: {boost: 0.3}\n---\n" if path.parent.name == "adr" else ""
        return rank + path.read_text()
    if path.is_dir():
        names = subprocess.check_output(["git", "ls-files"], cwd=path, text=True).splitlines()
        body = "\n".join(f"- [`{name}`]({name})" for name in names)
    else:
        body = f"````{path.suffix[1:]}\n{path.read_text().rstrip()}\n````"
    return f"---\nsearch: {{exclude: true}}\n---\n# {path.name}\n\n`{uri(path)}`\n\n{body}\n"


def follow_links(path: Path, found: list[Path]) -> str:
    """Returns the path's page with links to pages, and adds their new targets to `found`."""

    def follow(link: re.Match[str]) -> str:
        if not link["path"]:
            return link[0]
        target = ((path if path.is_dir() else path.parent) / link["path"]).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            return link[0]
        source = target / "README.md" if (target / "README.md").exists() else target
        if source not in found:
            found.append(source)
        return link[0] + page_suffix(target)

    return CODE_OR_LINK.sub(follow, markdown_of(path))


def listed_pages(text: str, directory: Path) -> Navigation:
    """Returns the pages in the first column of an index's tables, and those of nested indexes."""
    entries: Navigation = []
    for title, link in INDEX_ROW.findall(text):
        page = (directory / link).resolve()
        if page.name == "README.md" and page.is_relative_to(directory):
            pages = listed_pages(page.read_text(), page.parent)
            entries.append({title: [{"Introduction": uri(page)}, *pages]})
        else:
            entries.append(uri(page) if title.isdigit() else {title: uri(page)})
    return entries


def on_config(config: MkDocsConfig) -> None:
    index = ROOT / "docs/README.md"
    config.nav = [{"Overview": "README.md"}, {"Contents": uri(index)}]
    for section in index.read_text().split("\n## ")[1:]:
        entries = listed_pages(section, index.parent)
        config.nav += entries if len(entries) == 1 else [{section.splitlines()[0]: entries}]


def on_files(files: Files, config: MkDocsConfig) -> None:
    for name, path in ASSETS.items():
        files.append(File.generated(config, name, abs_src_path=str(path)))
    found = [ROOT / "README.md"]
    for path in found:  # The list grows during the loop.
        content = path.read_bytes() if path.suffix in IMAGES else follow_links(path, found)
        name = uri(path) + page_suffix(path)
        files.append(
            File.generated(config, name, content=content, inclusion=InclusionLevel.NOT_IN_NAV)
        )
