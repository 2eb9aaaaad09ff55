package dev.verdigris.node;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.lexer.StatementText;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The statements of one transaction; see [VerdigrisNode#transaction]. It is valid only inside the
/// callback that received it, and only on that callback's thread.
public final class Transaction {
  private static final System.Logger LOG = System.getLogger(VerdigrisNode.class.getName());
  private static final Set<String> DML_VERBS = Set.of("INSERT", "UPDATE", "DELETE", "REPLACE");

  private final LocalSession session;
  private final Deadline deadline;
  private volatile @Nullable Thread owner = Thread.currentThread();

  Transaction(LocalSession session, Deadline deadline) {
    this.session = session;
    this.deadline = deadline;
  }

  /// Runs one statement and returns the number of rows that it inserted, updated or deleted.
  public long execute(String sql, @Nullable Object... parameters) {
    return executeValues(sql, Statements.toSqlValues(parameters));
  }

  /// Runs one statement and returns its rows. A `SELECT` sees this transaction's earlier writes.
  /// An `INSERT` with `RETURNING` is the way to read a generated key.
  public List<Row> query(String sql, @Nullable Object... parameters) {
    var rows = new ArrayList<Row>();
    run(
        sql,
        Statements.toSqlValues(parameters),
        statement -> Statements.forEachRow(statement, rows::add));
    return rows;
  }

  long executeValues(String sql, List<SqlValue> parameters) {
    run(sql, parameters, Statement::run);
    // After any other kind of statement, SQLite reports the count of an earlier one.
    return changesRows(sql) ? session.changes() : 0;
  }

  private static boolean changesRows(String sql) {
    return LocalSession.changesRows(sql)
        || StatementText.split(sql).stream().anyMatch(text -> DML_VERBS.contains(text.verb()));
  }

  /// SQLite checks the deadline only during long statements, so time spent in the callback needs
  /// this check.
  void requireTimeLeft() {
    if (deadline.hasPassed()) {
      throw new VerdigrisException(
          VerdigrisException.Code.TIMEOUT, "the transaction exceeded the node's timeout", null);
    }
  }

  void invalidate() {
    owner = null;
  }

  private void run(String sql, List<SqlValue> parameters, Consumer<Statement> action) {
    if (!Thread.currentThread().equals(owner)) {
      throw new IllegalStateException(
          "a transaction can be used only inside its callback, on the callback's thread");
    }
    requireTimeLeft();
    try (Statement statement = session.prepare(sql)) {
      Statements.bind(statement, parameters);
      action.accept(statement);
    } catch (RuntimeException failure) {
      throw Failures.translate(failure, session.denialReason());
    }
    String notice = session.takeNotice();
    if (notice != null) {
      LOG.log(Level.WARNING, "statement notice: {0}", notice);
    }
  }
}
