package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.model.Position;

/// Looks up the versions that are stored but wait for a schema change.
final class ParkedVersions {
  private ParkedVersions() {}

  static boolean existUpTo(EngineSql sql, Position position) {
    String query =
        "SELECT 1 FROM __vg_parked p JOIN __vg_site s ON s.ordinal = p.site WHERE s.site_id ="
            + " ?1 AND p.version <= ?2";
    return sql.query(query, position.actor().toBytes(), position.version()).exist();
  }
}
