"""MkDocs hooks that render Markdown that was written for GitHub."""

import re
import textwrap
from collections import Counter
from collections.abc import Callable

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

LANGUAGE_SECTION = re.compile(r"^### (Python|Node|Java|Go)\n(.*?)(?=^##|\Z)", re.M | re.S)
CODE_OR_ITEM = re.compile(
    r"^(```+)(?s:.*?)^\1$|^(?P<first>(?:-|\d+\.) .*\n)(?P<rest>(?:\n*  .*\n)+)", re.M
)


def github_anchors() -> Callable[[str, str], str]:
    """Returns the function that names the headings of one page, and numbers repeated ones."""
    seen: Counter[str] = Counter()

    def anchor(heading: str, separator: str) -> str:
        name = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)
        seen[name] += 1
        return name if seen[name] == 1 else f"{name}-{seen[name] - 1}"

    return anchor


def indent_item(item: re.Match[str]) -> str:
    """Python-Markdown needs four spaces before the blocks of a list item, and blank lines."""
    if not item["first"]:
        return item[0]
    rest = textwrap.indent(textwrap.dedent(item["rest"]), "    ")
    if not re.search(r"^ +1\. ", rest, re.M):
        # A number that ends a sentence can start a line without starting a list.
        rest = re.sub(r"^( +\d+)\. ", r"\1\\. ", rest, flags=re.M)
    return item["first"] + rest + ("\n" if re.search(r"^\n", rest, re.M) else "")


def as_tab(section: re.Match[str]) -> str:
    return f'=== "{section[1]}"\n' + textwrap.indent(section[2], "    ")


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, **_: object) -> str:
    config.mdx_configs["toc"]["slugify"] = github_anchors()
    markdown = CODE_OR_ITEM.sub(indent_item, markdown)
    if page.url.startswith("docs/tutorials/"):
        markdown = LANGUAGE_SECTION.sub(as_tab, markdown)
    if "```mermaid" in markdown:
        # Unless Mermaid is already loaded, the theme fetches it from another host.
        markdown += f'\n<script src="{get_relative_url("mermaid.js", page.url)}"></script>\n'
    return markdown
