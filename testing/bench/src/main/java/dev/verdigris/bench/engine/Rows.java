package dev.verdigris.bench.engine;

import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;

/// Generates benchmark rows like those of Corrosion's benchmark: a short string, zero, and a 32-bit
/// number from a linear congruential generator.
final class Rows {
  /// The number of rows in a loaded table at full scale.
  static final int LOADED = 1_000_000;

  private Rows() {}

  /// Fills an empty table with keys from 1 to `rows` in one statement.
  static void load(Database database, String table, int rows) {
    database.transact(
        session -> {
          try (Statement statement =
              session.prepare(
                  "WITH RECURSIVE row(id, seed) AS ("
                      + "SELECT 1, 1337 UNION ALL SELECT id + 1, (1664525 * seed + 1013904223) & "
                      + "4294967295 FROM row WHERE id < ?1) INSERT INTO "
                      + table
                      + "(id, value, counter, random) SELECT id, 'initial_' || id, 0, seed "
                      + "FROM row")) {
            statement.bindLong(1, rows).run();
          }
        });
  }

  /// Inserts rows with keys from `first` to `last`, one at a time.
  static void insert(Database.Session session, int first, int last) {
    long seed = first;
    try (Statement statement = session.prepare(Table.INSERT)) {
      for (int id = first; id <= last; id++) {
        seed = 1664525 * seed + 1013904223 & 0xffffffffL;
        statement.bindLong(1, id).bindTextUtf8(2, text(id)).bindLong(3, 0).bindLong(4, seed).run();
      }
    }
  }

  private static byte[] text(int id) {
    return ("initial_" + id).getBytes(StandardCharsets.US_ASCII);
  }
}
