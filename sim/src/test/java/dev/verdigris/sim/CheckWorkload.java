package dev.verdigris.sim;

import dev.verdigris.sim.Workload.Sql;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates transactions that are valid on their own node and violate a `CHECK` constraint when
/// they merge. Each also writes an unrelated row, which must reach all nodes.
///
/// The table has a generated column and sometimes an index over JSON, which fail on a row whose
/// cells have not all arrived.
final class CheckWorkload {
  static final String STAY =
      "CREATE TABLE IF NOT EXISTS stay (id INTEGER PRIMARY KEY, lo INTEGER NOT NULL,"
          + " hi INTEGER NOT NULL CHECK (hi > 0), doc TEXT NOT NULL, guest AS (doc ->> 'guest'),"
          + " extra TEXT, CHECK (lo <= hi))";

  private static final int STAYS = 3;
  private static final int DAYS = 9;

  private CheckWorkload() {}

  /// Returns a transaction for a partitioned node. In each partition, the nodes move the two ends of
  /// a new stay past each other, which no later transaction corrects.
  ///
  /// @param partition the number of the partition, from 1
  /// @param entry an unused key of [RandomWorkload#JOURNAL]
  static List<Sql> transaction(RandomGenerator random, int partition, int node, int entry) {
    int id = random.nextInt(STAYS);
    int day = 1 + random.nextInt(DAYS / 2);
    String doc = "{\"guest\": " + entry + "}";
    Sql other =
        switch (random.nextInt(7)) {
          case 0, 1 -> Sql.of("UPDATE stay SET doc = ?, extra = 'not JSON' WHERE id = ?", doc, id);
          case 2 -> Sql.of("DELETE FROM stay WHERE id = ?", id);
          case 3 -> Sql.of("CREATE INDEX IF NOT EXISTS by_extra ON stay(extra ->> 'guest')");
          case 4 -> Sql.of("ALTER TABLE stay DROP CONSTRAINT IF EXISTS short");
          default ->
              Sql.of(
                  "ALTER TABLE stay ADD CONSTRAINT short CHECK (hi <> "
                      + (day % (DAYS / 2) + 1)
                      + ")");
        };
    String insert = "INSERT OR IGNORE INTO stay (id, lo, hi, doc) VALUES (?, 1, ?, ?)";
    return List.of(
        Sql.of(RandomWorkload.JOURNAL),
        Sql.of(STAY),
        Sql.of("INSERT INTO journal (id, entry) VALUES (?, 'stay')", entry),
        Sql.of(insert, id, DAYS, doc),
        Sql.of(insert, -partition, DAYS, doc),
        node % 2 == 0
            ? Sql.of("UPDATE stay SET lo = ? WHERE id = ?", DAYS - day, -partition)
            : Sql.of("UPDATE stay SET hi = ? WHERE id = ?", day, -partition),
        other);
  }
}
