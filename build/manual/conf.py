"""The Sphinx settings of `build/site`. The pages are the repository's Markdown files."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

project = html_title = "Verdigris"
root_doc = "README"
extensions = ["myst_parser", "redirects", "repository_pages", "search_sections"]
source_suffix = {".md": "markdown"}
exclude_patterns = [".*", "target", "**/target", "**/node_modules", "**/src"]
# Only the pages that an index lists are in the navigation. Examples may have placeholders.
suppress_warnings = ["toc.not_included", "misc.highlighting_failure"]

myst_heading_anchors = 6
myst_fence_as_directive = ["mermaid"]
highlight_language = "text"
smartquotes = False  # They would turn the hyphens of an option into a dash.

html_theme = "furo"
html_theme_options = {
    "top_of_page_buttons": [],
    "light_css_variables": dict.fromkeys(
        ["color-brand-primary", "color-brand-content", "color-brand-visited"], "#0f766e"
    ),
    "dark_css_variables": dict.fromkeys(
        ["color-brand-primary", "color-brand-content", "color-brand-visited"], "#5ec9b8"
    ),
}
templates_path = ["templates"]
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_js_files = ["sidebar.js"]
html_copy_source = False
html_show_copyright = False
html_use_index = False
