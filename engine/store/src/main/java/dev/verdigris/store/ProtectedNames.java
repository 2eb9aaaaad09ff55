package dev.verdigris.store;

import dev.verdigris.crr.tables.ProtectedTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The objects through which a client could read protected records.
///
/// Client SQL must not contain their names at all. SQLite's authorizer is not sufficient, because
/// it reports neither `USING` columns nor the source of `INSERT INTO t SELECT * FROM s`. SQL has no
/// escape sequence that could disguise a name, and views, triggers and virtual tables are defined
/// by SQL that passes the same check.
public final class ProtectedNames {
  /// Holds parked and incomplete versions, with their values.
  public static final String BUFFER = "__vg_buffer";

  /// Exposes the pages of the file, in the builds of SQLite that include it.
  private static final String PAGES = "sqlite_dbpage";

  /// Holds the responses to the transactions of all users.
  public static final String IDEMPOTENCY = "__vg_idempotency";

  /// Holds the last values of deleted KV keys. The names of its triggers start with its own.
  public static final String DELETED_KEYS = "__vg_deleted_keys";

  private static final List<String> NAMES =
      List.of(ProtectedTable.NAME, BUFFER, PAGES, IDEMPOTENCY, DELETED_KEYS);

  private ProtectedNames() {}

  /// Returns whether a trigger maintains [#DELETED_KEYS].
  public static boolean isDeletedKeysTrigger(@Nullable String name) {
    return name != null && name.startsWith(DELETED_KEYS);
  }

  /// Returns why a client may not run `sql`, or null if it contains no protected name.
  public static @Nullable String checkText(String sql) {
    for (int at = sql.indexOf('_'); at >= 0; at = sql.indexOf('_', at + 1)) {
      for (String name : NAMES) {
        if (sql.regionMatches(true, at - name.indexOf('_'), name, 0, name.length())) {
          return name + " is protected, and client SQL must not contain its name";
        }
      }
    }
    return null;
  }

  /// Returns why a client may not read a column, or null if it may. This covers views and triggers
  /// that were not defined by a client of this version.
  public static @Nullable String checkRead(@Nullable String table, @Nullable String column) {
    return table == null || table.equals(BUFFER) && !"changes".equals(column)
        ? null
        : checkText(table);
  }
}
