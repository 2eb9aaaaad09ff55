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

  /// Returns a transaction for a partitioned node.
  ///
  /// @param entry an unused key of [Workload#JOURNAL]
  static List<Sql> transaction(RandomGenerator random, int entry) {
    int id = random.nextInt(STAYS);
    int day = 1 + random.nextInt(DAYS);
    String doc = "{\"guest\": " + entry + "}";
    Sql change =
        switch (random.nextInt(12)) {
          case 0, 1, 2 -> Sql.of("UPDATE stay SET lo = ?1 WHERE ?1 <= hi", day);
          case 3, 4, 5 -> Sql.of("UPDATE stay SET hi = ?1 WHERE ?1 >= lo", day);
          case 6 -> Sql.of("UPDATE stay SET doc = ?, extra = 'not JSON' WHERE id = ?", doc, id);
          case 7 -> Sql.of("DELETE FROM stay WHERE id = ?", id);
          case 8 -> Sql.of("CREATE INDEX IF NOT EXISTS by_extra ON stay(extra ->> 'guest')");
          case 9 -> Sql.of("ALTER TABLE stay DROP CONSTRAINT IF EXISTS short");
          default ->
              Sql.of("ALTER TABLE stay ADD CONSTRAINT short CHECK (hi - lo <> " + day % 4 + ")");
        };
    return List.of(
        Sql.of(Workload.JOURNAL),
        Sql.of(STAY),
        Sql.of("INSERT INTO journal (id, entry) VALUES (?, 'stay')", entry),
        Sql.of("INSERT OR IGNORE INTO stay (id, lo, hi, doc) VALUES (?, 1, ?, ?)", id, DAYS, doc),
        change);
  }
}
