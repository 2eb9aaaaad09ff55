package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.TransactionTime;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// A batch of `COPY FROM` rows that is inserted on the writer thread.
///
/// @param insert an `INSERT` statement with one parameter per column
public record CopyRows(String insert, Instant transactionStart, List<Row> rows, long bytes)
    implements InteractiveTransaction.Step<Long> {
  /// @param where the row's position in the data, for error messages
  public record Row(List<Value> values, String where) {}

  /// Collects rows until the batch is large enough to hand to the writer thread.
  public static final class Builder {
    private static final int ROWS_MAX = 1_000;
    private static final int BYTES_MAX = 1 << 20;

    private List<Row> rows = new ArrayList<>();
    private long bytes;

    public void add(Row row) {
      rows.add(row);
      bytes += Parameters.bytes(row.values());
    }

    public boolean isFull() {
      return rows.size() >= ROWS_MAX || bytes >= BYTES_MAX;
    }

    public CopyRows drain(String insert, Instant transactionStart) {
      var batch = new CopyRows(insert, transactionStart, rows, bytes);
      rows = new ArrayList<>();
      bytes = 0;
      return batch;
    }
  }

  @Override
  public Long run(LocalSession session) {
    TransactionTime.set(transactionStart);
    long inserted = 0;
    try (Statement statement = session.prepare(insert)) {
      for (Row row : rows) {
        Parameters.bind(statement, row.values());
        run(session, statement, row);
        inserted += session.changes();
        statement.reset();
      }
    }
    return inserted;
  }

  private void run(LocalSession session, Statement statement, Row row) {
    try {
      statement.run();
    } catch (SqliteException failure) {
      PgException error = SqlStates.of(failure, session.denialReason());
      throw ConstraintErrors.describe(error, session, insert, row.values())
          .withContext(row.where());
    }
  }

  @Override
  public long digest(Long inserted) {
    return inserted;
  }
}
