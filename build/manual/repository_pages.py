"""A Sphinx extension for pages that are written to be read in the repository."""

import html
import posixpath
import re
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

LINK = re.compile(r"\[([^\[\]]+)]\(([^():#\s]+)\)")
PROSE_LENGTH_MIN = 60


def setup(app: Sphinx) -> None:
    app.add_directive("mermaid", Diagram)
    app.connect("source-read", adapt_source)
    app.connect("doctree-read", mark_prose_cells)
    app.connect("html-page-context", load_mermaid)


class Diagram(SphinxDirective):
    """Mermaid draws the elements of this class when the page has loaded."""

    has_content = True

    def run(self) -> list[nodes.Node]:
        text = html.escape("\n".join(self.content))
        return [nodes.raw("", f'<pre class="mermaid">{text}</pre>', format="html")]


def load_mermaid(
    app: Sphinx, _page: str, _template: str, context: dict[str, Any], _tree: object
) -> None:
    if '<pre class="mermaid">' in context.get("body", ""):
        app.add_js_file("mermaid.min.js")


def mark_prose_cells(_app: Sphinx, tree: nodes.document) -> None:
    """The style sheet gives a minimum width to the table cells that have sentences."""
    for cell in tree.findall(nodes.entry):
        if len(cell.astext()) >= PROSE_LENGTH_MIN:
            cell["classes"].append("prose")


def adapt_source(app: Sphinx, page: str, source: list[str]) -> None:
    directory = Path(app.srcdir, page).parent
    source[0] = LINK.sub(lambda link: adapt_link(directory, link), source[0])
    if page == app.config.root_doc:
        source[0] += navigation(Path(app.srcdir, "docs/README.md").read_text(encoding="utf-8"))


def adapt_link(directory: Path, link: re.Match[str]) -> str:
    """A link to a directory leads to its README. Without one, only the text remains."""
    text, target = link.groups()
    if (directory / target / "README.md").is_file():
        return f"[{text}]({posixpath.join(target, 'README.md')})"
    return text if (directory / target).is_dir() else link[0]


def navigation(contents: str) -> str:
    """Returns a table of contents for each section of the manual's first page."""
    listed: set[str] = set()
    tables = ""
    for section in contents.split("\n## ")[1:]:
        title, _, body = section.partition("\n")
        tables += f"\n```{{toctree}}\n:hidden:\n:caption: {title}\n\n"
        for _, target in LINK.findall(body):
            page = posixpath.normpath(f"docs/{target}")
            if page not in listed:
                listed.add(page)
                tables += f"{page}\n"
        tables += "```\n"
    return tables
