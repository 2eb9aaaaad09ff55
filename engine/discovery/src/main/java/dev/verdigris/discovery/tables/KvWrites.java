package dev.verdigris.discovery.tables;

import dev.verdigris.sqlite.Statement;
import java.util.function.Function;

/// The statements that write the KV table, for the node itself and for clients of its SQL API. A put
/// also writes an unchanged value, because it must win over an earlier write on another node.
public final class KvWrites {
  private static final String INSERT = "INSERT INTO " + CatalogTables.KV + " (key, value, flags) ";
  private static final String OR_UPDATE =
      " ON CONFLICT (key) DO UPDATE SET value = excluded.value, flags = excluded.flags";
  private static final String DELETE = "DELETE FROM " + CatalogTables.KV + " WHERE key ";

  /// Binds the key, the value as a BLOB, and the flags.
  private static final String PUT = INSERT + "VALUES (?1, ?2, ?3)" + OR_UPDATE;

  /// Binds the key, the value in hexadecimal, and the flags.
  public static final String PUT_HEX = INSERT + "VALUES (?1, unhex(?2), ?3)" + OR_UPDATE;

  /// Binds a JSON array with one array of the parameters of [#PUT_HEX] for each key.
  public static final String PUT_ALL =
      INSERT
          + "SELECT j.value ->> 0, unhex(j.value ->> 1), j.value ->> 2 FROM json_each(?) j WHERE"
          + " true"
          + OR_UPDATE;

  /// Binds a key. It precedes [#DELETE_KEY], so that an absent key gets a tombstone too: an earlier put may
  /// still be on its way.
  public static final String INSERT_IF_ABSENT =
      "INSERT OR IGNORE INTO " + CatalogTables.KV + " (key) VALUES (?1)";

  /// Binds a key.
  public static final String DELETE_KEY = DELETE + "= ?1";

  /// Binds a prefix. The byte is greater than every byte of UTF-8.
  public static final String DELETE_PREFIX = DELETE + "BETWEEN ?1 AND ?1 || x'ff'";

  /// Binds a JSON array of keys.
  public static final String DELETE_ALL = DELETE + "IN (SELECT value FROM json_each(?))";

  private KvWrites() {}

  /// @param prepare prepares a statement in the current transaction
  /// @param flags an unsigned integer
  public static void put(
      Function<String, Statement> prepare, String key, byte[] value, long flags) {
    try (Statement upsert = prepare.apply(PUT)) {
      upsert.bindText(1, key).bindBlob(2, value).bindLong(3, flags).run();
    }
  }

  /// Gives a key a tombstone, even if it is absent.
  public static void delete(Function<String, Statement> prepare, String key) {
    run(prepare, INSERT_IF_ABSENT, key);
    run(prepare, DELETE_KEY, key);
  }

  /// Deletes the keys with a prefix that this node has.
  public static void deletePrefix(Function<String, Statement> prepare, String prefix) {
    run(prepare, DELETE_PREFIX, prefix);
  }

  private static void run(Function<String, Statement> prepare, String sql, String key) {
    try (Statement statement = prepare.apply(sql)) {
      statement.bindText(1, key).run();
    }
  }
}
