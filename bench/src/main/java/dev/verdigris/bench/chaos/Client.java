package dev.verdigris.bench.chaos;

import dev.verdigris.bench.chaos.ChaosSchema.NoteNames;
import dev.verdigris.bench.chaos.History.Tokens;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/// Runs random transactions on one node for one round, on a thread of its own, and records their
/// outcomes in the [History].
final class Client {
  private static final Duration THINK_TIME = Duration.ofMillis(50);

  /// A transaction with this many `part` rows is replicated in several chunks.
  private static final int LARGE_TRANSACTION_PARTS = 150;

  private final ChaosNode node;
  private final History history;
  private final Random random;
  private final String tokenPrefix;
  private final Session session;
  private final List<String> deletable = new ArrayList<>();
  private final Thread thread;
  private volatile boolean isStopping;
  private long tokens;
  private long acknowledged;

  Client(ChaosNode node, History history, int round, long seed) {
    this.node = node;
    this.history = history;
    this.random = new Random(seed);
    this.tokenPrefix = node.name() + "_" + round + "_";
    this.session = new Session(node);
    this.thread = Thread.ofPlatform().daemon().name(node.name() + "-client").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /// Waits for the current transaction, and returns the number of acknowledged ones.
  long stop() throws InterruptedException {
    isStopping = true;
    thread.join();
    return acknowledged;
  }

  private void run() {
    try (session) {
      while (!isStopping) {
        try {
          step();
        } catch (ClientException _) {
          // A query failed because the node is down or does not have the tables yet.
        }
        LockSupport.parkNanos(THINK_TIME.toNanos());
      }
    } catch (RuntimeException failure) {
      history.recordViolation("the client of " + node.name() + " failed: " + failure);
    }
  }

  private void step() {
    int choice = random.nextInt(100);
    if (choice < 25) {
      insertLedger();
    } else if (choice < 35) {
      deleteLedger();
    } else if (choice < 45) {
      String token = nextToken();
      insert(Tokens.GENERATED_KEYS, token, "INSERT INTO ticket (token) VALUES (?)", token);
    } else if (choice < 60) {
      insertNote();
    } else if (choice < 96) {
      transact(contendedWrite());
    } else if (choice < 98) {
      checkAtomicVisibility();
    } else {
      changeSchema();
    }
  }

  private void insertLedger() {
    String token = nextToken();
    int parts = random.nextInt(50) == 0 ? LARGE_TRANSACTION_PARTS : random.nextInt(3);
    var statements = new ArrayList<Statement>();
    statements.add(Statement.of("INSERT INTO ledger (token, parts) VALUES (?, ?)", token, parts));
    for (int n = 0; n < parts; n++) {
      statements.add(
          Statement.of(
              "INSERT INTO part (token, n, filling) VALUES (?, ?, ?)", token, n, "x".repeat(n)));
    }
    if (transact(statements.toArray(Statement[]::new)).isPresent()) {
      history.recordInsert(Tokens.LEDGER, token);
      deletable.add(token);
      if (node.query("SELECT 1 FROM ledger WHERE token = ?", token).isEmpty()) {
        history.recordViolation(node.name() + " did not show its own write " + token);
      }
    }
  }

  private void deleteLedger() {
    if (deletable.isEmpty()) {
      return;
    }
    String token = deletable.remove(random.nextInt(deletable.size()));
    history.recordDeleteAttempt(token);
    OptionalLong deleted =
        transact(
            Statement.of("DELETE FROM ledger WHERE token = ?", token),
            Statement.of("DELETE FROM part WHERE token = ?", token));
    if (deleted.orElse(0) == 1) {
      history.recordDelete(token);
    } else if (deleted.isPresent()) {
      history.recordViolation(node.name() + " no longer had its own write " + token);
    }
  }

  private void insertNote() {
    NoteNames names = ChaosSchema.noteNames(node);
    if (names != null) {
      String token = nextToken();
      String sql = "INSERT INTO %s (id, %s) VALUES (?, ?)".formatted(names.table(), names.column());
      insert(Tokens.RENAMED, token, sql, token, token);
    }
  }

  private void insert(Tokens table, String token, String sql, Object... parameters) {
    if (transact(Statement.of(sql, parameters)).isPresent()) {
      history.recordInsert(table, token);
    }
  }

  /// Returns a write that is likely to conflict with another node's.
  private Statement contendedWrite() {
    int id = random.nextInt(ChaosSchema.HOT_ROWS);
    int other = random.nextInt(ChaosSchema.HOT_ROWS);
    return switch (random.nextInt(7)) {
      case 0 -> Statement.of("UPDATE booking SET first_day = last_day - ? WHERE id = ?", other, id);
      case 1 -> Statement.of("UPDATE booking SET last_day = first_day + ? WHERE id = ?", other, id);
      case 2 -> Statement.of("UPDATE booking SET guests = ? WHERE id = ?", other, id);
      case 3, 4 ->
          Statement.of(
              "INSERT INTO account (id, email) VALUES (?, ?)"
                  + " ON CONFLICT (id) DO UPDATE SET email = excluded.email",
              id,
              random.nextInt(2 * ChaosSchema.HOT_ROWS) + "@example.org");
      case 5 ->
          Statement.of(
              "INSERT INTO device (id, account) SELECT ?, id FROM account WHERE id = ?"
                  + " ON CONFLICT (id) DO UPDATE SET account = excluded.account",
              other,
              id);
      default -> Statement.of("DELETE FROM account WHERE id = ?", id);
    };
  }

  private void checkAtomicVisibility() {
    List<String> partial = node.column(ChaosSchema.PARTIAL_TRANSACTIONS);
    if (!partial.isEmpty()) {
      history.recordViolation(node.name() + " showed only part of transactions " + partial);
    }
  }

  /// Runs DDL, which often fails because another client has already made the same change.
  private void changeSchema() {
    NoteNames names = ChaosSchema.noteNames(node);
    if (names == null) {
      return;
    }
    int n = random.nextInt(3);
    String sql =
        switch (random.nextInt(8)) {
          case 0 -> "ALTER TABLE booking ADD COLUMN extra_" + n + " INTEGER DEFAULT " + n;
          case 1 -> "ALTER TABLE booking DROP COLUMN extra_" + n;
          case 2 ->
              "CREATE INDEX by_body_%d ON %s (%s)".formatted(n, names.table(), names.column());
          case 3 -> "DROP INDEX by_body_" + n;
          case 4 -> "ALTER TABLE booking ADD CONSTRAINT few_guests CHECK (guests < 11)";
          case 5 -> "ALTER TABLE booking DROP CONSTRAINT few_guests";
          case 6 -> "ALTER TABLE %s RENAME TO note_%d".formatted(names.table(), n);
          default ->
              "ALTER TABLE %s RENAME COLUMN %s TO body_%d"
                  .formatted(names.table(), names.column(), n);
        };
    count(session.overPostgres(List.of(Statement.of(sql))), true);
  }

  private OptionalLong transact(Statement... statements) {
    return random.nextBoolean()
        ? count(session.overHttp(List.of(statements)), false)
        : count(session.overPostgres(List.of(statements)), true);
  }

  private OptionalLong count(OptionalLong outcome, boolean isPostgres) {
    history.countTransaction(outcome.isPresent(), isPostgres);
    acknowledged += outcome.isPresent() ? 1 : 0;
    return outcome;
  }

  private String nextToken() {
    return tokenPrefix + tokens++;
  }
}
