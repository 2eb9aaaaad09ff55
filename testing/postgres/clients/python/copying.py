"""Rows in the three formats of COPY, byte for byte as PostgreSQL writes them."""

import struct
from collections.abc import Sequence
from typing import Literal

Form = Literal["text", "csv", "binary"]
Row = tuple[str, int, int | None]  # as in the table `place`

ROWS: Sequence[Row] = [
    ("", 0, 0),
    ('a tab\t, a line\nand "quotes" \\ \\N', 1, None),
    ("naïve 😀", 2, -1),
    *((f"shelf {level}", level, level * level) for level in range(3, 1000)),
]


def encoded(form: Form) -> bytes:
    """`ROWS` as `text`, `csv` or `binary`."""
    if form == "binary":
        header = b"PGCOPY\n\xff\r\n\0" + struct.pack("!ii", 0, 0)
        return header + b"".join(map(_binary, ROWS)) + struct.pack("!h", -1)
    line = {"text": _text, "csv": _csv}[form]
    return "".join(line(row) + "\n" for row in ROWS).encode()


def _text(row: Row) -> str:
    shelf, level, item = row
    for plain, escaped in (("\\", "\\\\"), ("\t", "\\t"), ("\n", "\\n")):
        shelf = shelf.replace(plain, escaped)
    return "\t".join([shelf, str(level), "\\N" if item is None else str(item)])


def _csv(row: Row) -> str:
    shelf, level, item = row
    if not shelf or any(c in shelf for c in ',"\n'):
        shelf = '"' + shelf.replace('"', '""') + '"'
    return f"{shelf},{level},{'' if item is None else item}"


def _binary(row: Row) -> bytes:
    shelf, level, item = row
    text = shelf.encode()
    last = struct.pack("!i", -1) if item is None else struct.pack("!iq", 8, item)
    return struct.pack("!hi", 3, len(text)) + text + struct.pack("!iq", 8, level) + last
