package dev.verdigris.discovery.consulapi.kv;

/// The statements that write the KV table, for the node's [KvStore] and for clients of its SQL API. A put
/// also writes an unchanged value, because it must win over an earlier write on another node.
public final class KvWrites {
  private static final String INSERT = "INSERT INTO " + KvStore.TABLE + " (key, value, flags) ";
  private static final String OR_UPDATE =
      " ON CONFLICT (key) DO UPDATE SET value = excluded.value, flags = excluded.flags";
  private static final String DELETE = "DELETE FROM " + KvStore.TABLE + " WHERE key ";

  /// Binds the key, the value as a BLOB, and the flags.
  static final String PUT = INSERT + "VALUES (?1, ?2, ?3)" + OR_UPDATE;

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
      "INSERT OR IGNORE INTO " + KvStore.TABLE + " (key) VALUES (?1)";

  /// Binds a key.
  public static final String DELETE_KEY = DELETE + "= ?1";

  /// Binds a prefix. The byte is greater than every byte of UTF-8.
  public static final String DELETE_PREFIX = DELETE + "BETWEEN ?1 AND ?1 || x'ff'";

  /// Binds a JSON array of keys.
  public static final String DELETE_ALL = DELETE + "IN (SELECT value FROM json_each(?))";

  private KvWrites() {}
}
