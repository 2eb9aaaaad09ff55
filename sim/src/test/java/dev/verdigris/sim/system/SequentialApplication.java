package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// One client that moves between the nodes with all its tokens, so none of its writes are concurrent. It runs
/// generated DDL and writes, and plain SQLite runs the same statements.
final class SequentialApplication implements AutoCloseable {
  private static final String TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY rowid";

  /// Matches the names of the generated tables, also as identities.
  private static final String TABLE_PATTERN = "(t\\d+|copy)(__vg_\\d+)?";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Clients clients;
  private final PlainSqlite oracle;
  private final GeneratedHistory history;
  private final List<Write> writes = new ArrayList<>();
  private boolean hasSchema;
  private boolean isWaiting;
  private boolean hasLostTrack;

  SequentialApplication(Clients clients, RandomGenerator random) throws SQLException {
    this.clients = clients;
    oracle = new PlainSqlite();
    history = new GeneratedHistory(oracle, random);
  }

  /// Reads all tables on a node, and runs the next few transactions there.
  void write(Endpoint node) {
    boolean lacksReseededRows =
        writes.stream()
            .anyMatch(write -> write.token == null && !write.holders.contains(node.host()));
    if (isWaiting || lacksReseededRows || !isComparable()) {
      return;
    }
    isWaiting = true;
    clients.awaitTokens(
        node,
        writes,
        TIMEOUT,
        isServed -> {
          isWaiting = false;
          if (isServed && isComparable()) {
            judge(node);
            runNextTransactions(node);
          }
        });
  }

  /// Plain SQLite cannot predict the rows once a disk may have taken a write along, or a node that was away for
  /// longer than the retention has listed a row.
  private boolean isComparable() {
    hasLostTrack |=
        !writes.stream().allMatch(Write::mustSurvive)
            || clients.discarded.hasRevivedRowIn(TABLE_PATTERN);
    return !hasLostTrack;
  }

  private void runNextTransactions(Endpoint node) {
    try {
      for (List<String> transaction :
          hasSchema ? history.next() : List.of(history.createSchema())) {
        runOnBoth(node, transaction);
      }
      hasSchema = true;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private void runOnBoth(Endpoint node, List<String> transaction) throws SQLException {
    byte[] before = oracle.save();
    Clients.Result result = clients.execute(node, transaction);
    if (result.write() != null) {
      writes.add(result.write());
    }
    boolean commits = result.response().error() == null;
    if (commits == oracle.transact(transaction)) {
      return;
    }
    // With orphans, SQLite's count of deferred violations depends on the order of the tables.
    oracle.restore(before);
    boolean hasOrphans = !oracle.texts("PRAGMA foreign_key_check").isEmpty();
    oracle.reorderTables(node.texts(TABLES));
    if (!hasOrphans || commits != oracle.transact(transaction)) {
      throw new Violation(
          Violation.Rule.EQUALS_SQLITE,
          "only %s commits %s".formatted(commits ? node : "SQLite", transaction));
    }
  }

  /// Drops the trigger that the client has left on a node, which can keep the node from applying later DDL.
  void dropTrigger(Endpoint node) {
    node.execute(List.of("DROP TRIGGER IF EXISTS user_trigger"));
  }

  /// Compares a node that has all the client's writes with plain SQLite.
  void judge(Endpoint node) {
    if (!isComparable()) {
      return;
    }
    try {
      node.execute(history.replaceTriggers());
      for (String table : oracle.texts(TABLES)) {
        String columns =
            "SELECT 'quote(' || name || ')' FROM pragma_table_xinfo('" + table + "') ORDER BY name";
        requireSame(node, columns);
        requireSame(
            node,
            "SELECT concat_ws(' ', %s) FROM %s ORDER BY 1"
                .formatted(String.join(", ", oracle.texts(columns)), table));
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    if (clients.discarded.hasActionIn(TABLE_PATTERN)) {
      throw new Violation(
          Violation.Rule.EQUALS_SQLITE, "a constraint's action has run after a merge");
    }
  }

  private void requireSame(Endpoint node, String query) throws SQLException {
    if (!isComparable() || node.texts(query).equals(oracle.texts(query))) {
      return;
    }
    clients.pollDiscardedWrites();
    if (isComparable()) {
      throw new Violation(
          Violation.Rule.EQUALS_SQLITE,
          "%s returns %s on %s, but %s in SQLite"
              .formatted(query, node.texts(query), node, oracle.texts(query)));
    }
  }

  @Override
  public void close() throws SQLException {
    oracle.close();
  }
}
