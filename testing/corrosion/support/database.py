"""Writes databases in the format of Corrosion 1.x, without running Corrosion."""

import json
import shutil
import sqlite3
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

SCHEMA = """
CREATE TABLE IF NOT EXISTS containers (
    id TEXT NOT NULL PRIMARY KEY,
    host TEXT NOT NULL DEFAULT '',
    spec TEXT NOT NULL DEFAULT '{}' CHECK (json_valid(spec)),
    image TEXT AS (json_extract(spec, '$.image'))
);
CREATE INDEX IF NOT EXISTS containers_host ON containers (host);
"""

_METADATA = """
CREATE TABLE crsql_master (key TEXT PRIMARY KEY, value ANY);
INSERT INTO crsql_master VALUES ('crsqlite_version', 170000), ('config.merge-equal-values', 1);
CREATE TABLE crsql_site_id (site_id BLOB NOT NULL UNIQUE, ordinal INTEGER PRIMARY KEY);
CREATE TABLE crsql_db_versions (site_id BLOB PRIMARY KEY, db_version INTEGER);
CREATE TABLE __corro_members (actor_id BLOB PRIMARY KEY, address TEXT, foca_state JSON);
CREATE TABLE containers__crsql_pks (__crsql_key INTEGER PRIMARY KEY, id UNIQUE);
CREATE TABLE containers__crsql_clock (
    key INTEGER, col_name TEXT, col_version INTEGER, db_version INTEGER, site_id INTEGER,
    seq INTEGER, ts TEXT, PRIMARY KEY (key, col_name)) WITHOUT ROWID;
CREATE INDEX containers__crsql_clock_dbv_idx ON containers__crsql_clock (site_id, db_version);
"""


@dataclass(frozen=True)
class Write:
    """A transaction that sets both columns of a container, or deletes it if `host` is None."""

    actor: int
    version: int
    container: str
    host: str | None
    column_version: int = 1
    spec_bytes: int = 0


def site_id(actor: int) -> bytes:
    return bytes([actor]) * 16


class CorrosionDatabase:
    """An open database in WAL mode, like that of a running Corrosion."""

    def __init__(self, path: Path, actor: int, members: dict[int, str]) -> None:
        self._db = sqlite3.connect(path)
        self._db.executescript("PRAGMA journal_mode = WAL;" + SCHEMA + _METADATA)
        self._path, self._actor = path, actor
        with self._db:
            self._db.execute("INSERT INTO crsql_site_id VALUES (?, 0)", [site_id(actor)])
            self._db.executemany(
                """INSERT INTO __corro_members VALUES (?, ?, '{"state":"Alive"}')""",
                [(site_id(member), address) for member, address in members.items()],
            )

    def apply(self, writes: Iterable[Write]) -> None:
        """Stores writes, each of which must win over the earlier ones."""
        with self._db:
            for write in writes:
                self._apply(write)

    def _apply(self, write: Write) -> None:
        run = self._db.execute
        ordinal = 0 if write.actor == self._actor else write.actor
        run("INSERT OR IGNORE INTO crsql_site_id VALUES (?, ?)", [site_id(write.actor), ordinal])
        run("REPLACE INTO crsql_db_versions VALUES (?, ?)", [site_id(write.actor), write.version])
        [(key,)] = run(
            "INSERT INTO containers__crsql_pks (id) VALUES (?)"
            " ON CONFLICT DO UPDATE SET id = id RETURNING __crsql_key",
            [write.container],
        )
        run("DELETE FROM containers__crsql_clock WHERE key = ?", [key])
        if write.host is None:
            run("DELETE FROM containers WHERE id = ?", [write.container])
            clocks = [("-1", 2)]  # the sentinel, with the causal length
        else:
            spec = json.dumps({"image": "web", "padding": "x" * write.spec_bytes})
            run("REPLACE INTO containers VALUES (?, ?, ?)", [write.container, write.host, spec])
            clocks = [("host", write.column_version), ("spec", write.column_version)]
        for seq, (column, column_version) in enumerate(clocks):
            run(
                "INSERT INTO containers__crsql_clock VALUES (?, ?, ?, ?, ?, ?, '0')",
                [key, column, column_version, write.version, ordinal, seq],
            )

    def checkpoint(self) -> None:
        self._db.execute("PRAGMA wal_checkpoint(TRUNCATE)")

    def close(self) -> None:
        self._db.close()

    def close_as_if_killed(self) -> None:
        """Leaves the last transaction only in the write-ahead log."""
        files = [self._path, Path(f"{self._path}-wal")]
        for file in files:
            shutil.copy(file, f"{file}.copy")
        self.close()
        for file in files:
            Path(f"{file}.copy").replace(file)
