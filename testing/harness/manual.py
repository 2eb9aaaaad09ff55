"""Reads configuration examples from the manual, so that the cases test what users copy."""

import re
from collections.abc import Mapping

from harness.launchers import REPOSITORY


def examples(page: str, language: str) -> list[str]:
    """Returns the fenced blocks of a page below docs/."""
    text = (REPOSITORY / "docs" / page).read_text()
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", text)


def example(page: str, language: str, replacements: Mapping[str, object], index: int = 0) -> str:
    """Returns a fenced block of a page below docs/, with each key replaced by its value."""
    block = examples(page, language)[index]
    if not replacements:
        return block
    for old in replacements:
        assert old in block, f"the {language} example in {page} no longer contains {old!r}"
    # One pass, because a new port may contain the digits of an old one.
    pattern = "|".join(map(re.escape, replacements))
    return re.sub(pattern, lambda match: str(replacements[match[0]]), block)
