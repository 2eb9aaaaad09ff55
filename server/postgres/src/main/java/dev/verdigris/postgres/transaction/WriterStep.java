package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.RowCheckFunctions;
import dev.verdigris.postgres.functions.TransactionTime;
import dev.verdigris.postgres.rows.BufferedRows;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.rows.RowEncoder;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A statement that runs on the writer thread, because it writes or must see its transaction's
/// uncommitted writes. Its result is buffered there and sent by the session's thread.
///
/// @param described the columns already described to the client; null if none were described
/// @param keys the keys generated earlier in the session
/// @param onFailure receives the keys after a failed run, on the writer thread
/// @param availableBytes the size of the result that the memory budget allows
public record WriterStep(
    Run run,
    List<Value> parameters,
    RowEncoder.Factory encoderFactory,
    @Nullable List<Column> described,
    SessionSchema tables,
    InsertedKeys keys,
    Consumer<InsertedKeys> onFailure,
    Instant transactionStart,
    LongSupplier availableBytes)
    implements InteractiveTransaction.Step<WriterStep.Result> {
  private static final int OVERHEAD_BYTES = 200;

  /// @param rows the rows, encoded as protocol messages
  /// @param changes the number of rows that the statement changed
  /// @param notice a warning for the client; null if there is none
  /// @param keys the session's generated keys after the statement
  public record Result(
      List<Column> columns,
      byte[] rows,
      long changes,
      @Nullable String notice,
      InsertedKeys keys) {}

  @Override
  public Result run(LocalSession session) {
    var scope = new InsertedKeys.Scope(keys);
    return scope.call(() -> execute(session, scope));
  }

  private Result execute(LocalSession session, InsertedKeys.Scope scope) {
    TransactionTime.set(transactionStart);
    try (Statement statement = session.prepare(run.sql())) {
      Parameters.bind(statement, parameters);
      List<Column> columns =
          described != null ? described : Columns.of(statement, run.outputs(), tables, false);
      RowEncoder encoder = encoderFactory.of(columns);
      var buffer = new BufferedRows.Buffer(availableBytes.getAsLong());
      if (statement.columnCount() > columns.size()) { // the last column has the row checks
        RowCheckFunctions.run(
            availableBytes.getAsLong(), () -> writeRows(statement, columns, encoder, buffer));
      } else {
        writeRows(statement, columns, encoder, buffer);
      }
      return new Result(
          columns,
          buffer.bytes(),
          session.changes(),
          session.takeNotice(),
          scope.keysAfter(
              session.generatedValues(), session.generatedKeyWithTable(), session.changes()));
    } catch (SqliteException failure) {
      onFailure.accept(scope.keysAfter(session.generatedValues(), null, 0));
      throw ConstraintErrors.describe(
          SqlStates.of(failure, session.denialReason(), run), session, run.sql(), parameters);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private static void writeRows(
      Statement statement, List<Column> columns, RowEncoder encoder, BufferedRows.Buffer buffer)
      throws IOException {
    while (statement.step()) {
      if (!columns.isEmpty()) {
        encoder.write(buffer.messages(), statement);
      }
    }
  }

  @Override
  public long digest(Result result) {
    return (BufferedRows.digest(result.rows()) * 31 + result.changes()) * 31
        + Objects.hashCode(result.keys().last());
  }

  @Override
  public long bytes() {
    return OVERHEAD_BYTES + run.sql().length() + Parameters.bytes(parameters);
  }
}
