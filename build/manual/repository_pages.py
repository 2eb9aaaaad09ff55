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
USER_INDEX = "docs/README"
MAINTAINER_INDEX = "docs/internals/README"


def setup(app: Sphinx) -> None:
    app.add_directive("mermaid", Diagram)
    app.connect("source-read", adapt_source)
    app.connect("doctree-read", mark_prose_cells)
    app.connect("doctree-read", mark_pictures, priority=100)  # before Sphinx rewrites the addresses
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


def mark_pictures(_app: Sphinx, tree: nodes.document) -> None:
    """The pictures in docs/pictures fit a phone, unlike the wide charts."""
    for image in tree.findall(nodes.image):
        if "/pictures/" in image["uri"]:
            image["classes"].append("picture")


def adapt_source(app: Sphinx, page: str, source: list[str]) -> None:
    directory = Path(app.srcdir, page).parent
    source[0] = LINK.sub(lambda link: adapt_link(directory, link), source[0])
    if page == app.config.root_doc:
        source[0] += navigation(app)
    elif page == MAINTAINER_INDEX:  # Its pages are folded into one entry of the navigation.
        source[0] += table_of_contents(linked_pages(page, source[0]))


def adapt_link(directory: Path, link: re.Match[str]) -> str:
    """A link to a directory leads to its README. Without one, only the text remains."""
    text, target = link.groups()
    if (directory / target / "README.md").is_file():
        return f"[{text}]({posixpath.join(target, 'README.md')})"
    return text if (directory / target).is_dir() else link[0]


def navigation(app: Sphinx) -> str:
    """Returns a table of contents for each section of the user's index."""
    sections = Path(app.srcdir, f"{USER_INDEX}.md").read_text(encoding="utf-8").split("\n## ")[1:]
    return "".join(
        table_of_contents(linked_pages(USER_INDEX, body), f":caption: {title}")
        for title, _, body in (section.partition("\n") for section in sections)
    )


def linked_pages(index: str, text: str) -> list[str]:
    """A link with a fragment does not add its page to the navigation."""
    directory = posixpath.dirname(index)
    return [posixpath.normpath(f"/{directory}/{target}") for _, target in LINK.findall(text)]


def table_of_contents(pages: list[str], option: str = "") -> str:
    return "\n".join(["", "```{toctree}", ":hidden:", option, "", *pages, "```", ""])
