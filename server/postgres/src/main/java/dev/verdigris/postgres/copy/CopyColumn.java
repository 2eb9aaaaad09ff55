package dev.verdigris.postgres.copy;

import java.time.ZoneId;
import java.time.ZoneOffset;
import dev.verdigris.postgres.types.PgType;

/// A column of the data being copied.
///
/// @param zone the zone in which `COPY TO` shows a `timestamptz`
public record CopyColumn(String name, PgType type, ZoneId zone) {
  public CopyColumn(String name, PgType type) { this(name, type, ZoneOffset.UTC); }
}
