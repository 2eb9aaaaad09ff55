"""A Sphinx extension that writes the text of every section for static/search.js."""

import json
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx


@dataclass(frozen=True)
class Section:
    """A heading and its text, without that of its subsections."""

    url: str
    page: str
    heading: str
    text: str


def setup(app: Sphinx) -> None:
    app.connect("build-finished", write_sections)


def write_sections(app: Sphinx, error: Exception | None) -> None:
    if error:
        return
    sections = [asdict(each) for page in sorted(app.env.found_docs) for each in split(app, page)]
    # A page that is opened as a file can load a script, but cannot fetch JSON.
    Path(app.outdir, "_static/sections.js").write_text(
        f"const SECTIONS = {json.dumps(sections)};\n", encoding="utf-8"
    )
    Path(app.outdir, "searchindex.js").unlink()  # Only Sphinx's own search reads it.


def split(app: Sphinx, page: str) -> Iterator[Section]:
    for section in app.env.get_doctree(page).findall(nodes.section):
        heading, *body = section.children
        parts = [visible_text(each) for each in body if not isinstance(each, nodes.section)]
        yield Section(
            url=f"{app.builder.get_target_uri(page)}#{section['ids'][0]}",
            page=app.env.titles[page].astext(),
            heading=heading.astext(),
            text=" ".join(" ".join(parts).split()),
        )


def visible_text(node: nodes.Node) -> str:
    """Leaves out HTML, such as the comment before a shell block, at any depth."""
    if isinstance(node, nodes.raw):
        return ""
    if isinstance(node, nodes.Element):
        return node.child_text_separator.join(map(visible_text, node.children))
    return node.astext()
