package dev.verdigris.crr.tables;

import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.sqlite.Connection;
import java.util.Arrays;

/// The format number of a database file, which stops an older release from misreading it.
///
/// The number is [#BASE] plus the bit of each [Feature] that the file has ever used. A release
/// rejects every number above the sum of the features that it knows, so a file stays readable by
/// older releases until it uses a newer feature.
public final class DatabaseFormat {
  /// Stored data that some release would misread. A new feature takes the next higher bit, which
  /// alone exceeds the sum of all older ones.
  public enum Feature {
    /// Altered columns (see [ReplicatedTable]). An older release would mistake the visible value
    /// for the written one.
    ALTERED_COLUMNS(1),

    /// Tombstones may have been garbage-collected. An older release would reinsert such keys with a
    /// causal length that other nodes have already passed.
    TOMBSTONE_GC(2),

    /// `UNIQUE` or foreign key constraints. An older release would park the versions that violate
    /// them.
    CROSS_ROW_CONSTRAINTS(4),

    /// NULLs for `NOT NULL` columns in shadow storage. An older release would mistake the visible
    /// value for the written one.
    SHADOW_NULLS(8),

    /// Replication metadata that version 0.1.0 would misread: the identities of renamed tables and
    /// columns, declared keys, extended unique keys, guarded triggers, listed violations of `CHECK`
    /// constraints and expressions, and values that a `STRICT` table rejects.
    EXTENDED_METADATA(16),

    /// A foreign key to a declared key, or a row that is hidden because of a `UNIQUE` conflict. An
    /// older release would look for the parent by its hidden key, and would not reveal the row when
    /// the conflict ends.
    UNIQUE_KEY_DEPENDENTS(32),

    /// Tombstones may have been collected from single tables. An older release would neither know their
    /// initial causal lengths nor keep stale peers from syncing.
    GC_HORIZON(64);

    private final int bit;

    Feature(int bit) {
      this.bit = bit;
    }

    /// Adds this feature to the format number. Must be called in the transaction that stores the
    /// data. Idempotent.
    public void markUsed(EngineSql sql) {
      sql.get(ADD_BIT).bindLong(1, bit).run();
    }
  }

  /// The number of a file that uses no feature.
  private static final int BASE = 5;

  /// Takes the place of [#BASE] in the files of the 0.1.0 preview, whose triggers call the capture
  /// functions by other names. They can have only [Feature#ALTERED_COLUMNS].
  private static final int PREVIEW_BASE = 3;

  private static final int NEWEST =
      BASE + Arrays.stream(Feature.values()).mapToInt(feature -> feature.bit).sum();

  private static final String ADD_BIT =
      "UPDATE __vg_state SET value = value + ?1 WHERE key = 'format' AND ((value - "
          + BASE
          + ") & ?1) = 0";

  private DatabaseFormat() {}

  /// Stores the number of a new file.
  static void create(Connection connection) {
    connection.exec("INSERT INTO __vg_state VALUES ('format', " + BASE + ")");
  }

  /// @throws IncompatibleDatabaseException if this program does not support the file's format
  public static void check(Connection connection) {
    long format = read(connection);
    if (format < PREVIEW_BASE || format > NEWEST) {
      throw new IncompatibleDatabaseException(
          "the database has format %s, but this program supports formats %s to %s; %s"
              .formatted(
                  format,
                  PREVIEW_BASE,
                  NEWEST,
                  format > NEWEST
                      ? "it was created by a newer version of Verdigris, so run that version"
                      : "it was created by an older version of Verdigris. Move the file away, and"
                          + " the node will start empty and sync from its peers"));
    }
  }

  /// Returns whether the capture triggers must be recreated before anything is written.
  public static boolean hasLegacyTriggers(Connection connection) {
    return read(connection) < BASE || hasLegacyColumnComparison(connection);
  }

  /// Returns whether the triggers use the older test for changed columns, which is correct but
  /// slower.
  private static boolean hasLegacyColumnComparison(Connection connection) {
    String query =
        "SELECT 1 FROM sqlite_schema WHERE type = 'trigger'"
            + " AND instr(name, ?1) AND instr(sql, '((OLD.')";
    return connection.query(query, Names.TABLE_PREFIX).exist();
  }

  /// Must be called in the transaction that recreates the triggers.
  public static void markTriggersUpgraded(EngineSql sql) {
    sql.get("UPDATE __vg_state SET value = value - ?1 + ?2 WHERE key = 'format' AND value < ?2")
        .bindLong(1, PREVIEW_BASE)
        .bindLong(2, BASE)
        .run();
  }

  private static long read(Connection connection) {
    return connection.query("SELECT value FROM __vg_state WHERE key = 'format'").number();
  }
}
