package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.PgType;
import java.time.ZoneId;
import java.time.ZoneOffset;

/// A column of the data being copied.
///
/// @param zone the zone in which `COPY TO` shows a `timestamptz`
public record CopyColumn(String name, PgType type, ZoneId zone) {
  public CopyColumn(String name, PgType type) {
    this(name, type, ZoneOffset.UTC);
  }
}
