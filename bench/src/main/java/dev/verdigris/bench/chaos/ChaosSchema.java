package dev.verdigris.bench.chaos;

import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tables of the workload.
///
/// - Each `ledger` row is written in one transaction with the `part` rows that it counts.
/// - `ticket` has generated keys, which copies of one node must not both generate.
/// - `note_N` and its column `body_N` are renamed while clients insert rows.
/// - All clients update the same few rows of `booking`, `account` and `device`, so that merges
///   violate their `CHECK`, `UNIQUE` and foreign key constraints.
/// - `balance` is never written after the start, and is the target of altered bytes.
/// - Only the [SerialClient] writes `step`, `project` and `task`.
/// - Only the [TokenClient] writes `counter`.
final class ChaosSchema {
  /// The number of rows that the clients compete for in each contended table.
  static final int HOT_ROWS = 12;

  static final int BALANCES = 200;

  /// Lists the transactions that are only partly visible.
  static final String PARTIAL_TRANSACTIONS =
      """
      SELECT token FROM ledger l WHERE parts <> (SELECT count(*) FROM part WHERE token = l.token)
      UNION SELECT token FROM part WHERE token NOT IN (SELECT token FROM ledger)
      """;

  static final String LIVE_QUERY =
      """
      SELECT a.id, a.email, d.id, b.first_day, b.last_day
      FROM account a LEFT JOIN device d ON d.account = a.id LEFT JOIN booking b ON b.id = a.id
      """;

  private static final List<String> TABLES =
      List.of(
          "ledger (token TEXT PRIMARY KEY, parts INTEGER NOT NULL DEFAULT 0)",
          "part (token TEXT, n INTEGER, filling TEXT, PRIMARY KEY (token, n))",
          "ticket (id INTEGER PRIMARY KEY, token TEXT)",
          "note_0 (id TEXT PRIMARY KEY, body_0 TEXT)",
          "booking (id INTEGER PRIMARY KEY, first_day INTEGER, last_day INTEGER, guests INTEGER,"
              + " CHECK (first_day <= last_day))",
          "account (id INTEGER PRIMARY KEY, email TEXT UNIQUE)",
          "device (id INTEGER PRIMARY KEY,"
              + " account INTEGER REFERENCES account (id) ON DELETE CASCADE)",
          "balance (id INTEGER PRIMARY KEY, amount TEXT)");

  /// The current names of the table and the column that are renamed.
  record NoteNames(String table, String column) {}

  private ChaosSchema() {}

  static List<Statement> creation() {
    var statements = new ArrayList<Statement>();
    Stream.of(TABLES, SerialWorkload.TABLES, List.of(SerialClient.STEP_TABLE, TokenClient.TABLE))
        .flatMap(List::stream)
        .forEach(table -> statements.add(Statement.of("CREATE TABLE " + table)));
    for (int id = 0; id < HOT_ROWS; id++) {
      statements.add(Statement.of("INSERT INTO booking VALUES (?, 10, 20, 1)", id));
    }
    for (int id = 0; id < BALANCES; id++) {
      statements.add(Statement.of("INSERT INTO balance VALUES (?, ?)", id, balance(id, 1)));
    }
    return statements;
  }

  /// Returns a value of `balance.amount` that occurs nowhere else in a database file.
  static String balance(int id, int thousands) {
    return "balance-%04d=%d000".formatted(id, thousands);
  }

  /// Returns null if the node does not have the table.
  static @Nullable NoteNames noteNames(ChaosNode node) {
    List<List<@Nullable Object>> rows =
        node.query(
            """
            SELECT t.name, c.name FROM sqlite_schema t, pragma_table_info(t.name) c
            WHERE t.type = 'table' AND t.name GLOB 'note_[0-9]' AND c.name GLOB 'body_*'
            """);
    return rows.isEmpty()
        ? null
        : new NoteNames(
            String.valueOf(rows.getFirst().get(0)), String.valueOf(rows.getFirst().get(1)));
  }
}
