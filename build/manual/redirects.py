"""A Sphinx extension that sends the old addresses in redirects.txt to the new ones."""

import json
import posixpath
from collections import defaultdict
from pathlib import Path

from sphinx.application import Sphinx
from sphinx.errors import ExtensionError

# A server never sees the fragment, so only a script can redirect a section. A page that has moved
# as a whole has a target for the empty fragment.
SCRIPT = """<script>
function followRedirect() {
  const targets = %s;
  const target = targets[location.hash.slice(1)] ?? (targets[""] && targets[""] + location.hash);
  if (target) location.replace(target);
}
followRedirect();
addEventListener("hashchange", followRedirect);
</script>
"""
STUB = """<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Moved</title></head>
<body><a href="%s">This page has moved.</a></body></html>
"""


def setup(app: Sphinx) -> None:
    app.connect("build-finished", write_redirects)


def write_redirects(app: Sphinx, error: Exception | None) -> None:
    if error:
        return
    docs = Path(app.outdir, "docs")
    pages: dict[str, dict[str, str]] = defaultdict(dict)
    for line in Path(__file__).with_suffix(".txt").read_text(encoding="utf-8").splitlines():
        if line.startswith("#"):
            continue
        old, new = line.replace(".md", ".html").split()
        if exists(docs, old) or not exists(docs, new):
            raise ExtensionError(f"the old address must be gone, and the new one exist: {line}")
        page, _, fragment = old.partition("#")
        pages[page][fragment] = posixpath.relpath(new, posixpath.dirname(page))

    for page, targets in pages.items():
        file = docs / page
        html = STUB % targets[""] if "" in targets else file.read_text(encoding="utf-8")
        script = SCRIPT % json.dumps(targets)
        file.write_text(html.replace("</head>", f"{script}</head>", 1), encoding="utf-8")


def exists(docs: Path, address: str) -> bool:
    page, _, fragment = address.partition("#")
    file = docs / page
    return file.is_file() and (
        not fragment or f'id="{fragment}"' in file.read_text(encoding="utf-8")
    )
