package dev.verdigris.bench.receiver;

/// The table whose rows three nodes, or plain SQLite, update at random.
final class Machines {
  static final int ROWS = 20_000;
  static final int ROWS_PER_FILL = 1_000;

  static final String SCHEMA =
      """
      CREATE TABLE machines (
        id TEXT NOT NULL PRIMARY KEY,
        app INTEGER NOT NULL DEFAULT 0,
        state TEXT NOT NULL DEFAULT '',
        updated INTEGER NOT NULL DEFAULT 0,
        config TEXT NOT NULL DEFAULT ''
      );
      CREATE INDEX machines_app ON machines (app);
      """;

  /// Inserts the rows from `?1` up to, but without, `?2`.
  static final String FILL =
      """
      WITH RECURSIVE n(i) AS (VALUES (?1) UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ?2)
      INSERT INTO machines SELECT 'machine-' || i, i / 10, 'new', 0, hex(randomblob(150)) FROM n
      """;

  /// Takes the random number `?1`.
  static final String UPDATE =
      "UPDATE machines SET state = iif(?1 % 3, 'started', 'stopped'), updated = ?1 WHERE id ="
          + " 'machine-' || (?1 % "
          + ROWS
          + ")";

  private Machines() {}
}
