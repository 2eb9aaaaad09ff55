package dev.verdigris.postgres;

import dev.verdigris.postgres.types.Value;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.PickedKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A statement that runs on the writer's thread: one that writes, or that reads what its
/// transaction has written. What it answers is written down there, and sent by the session.
///
/// @param described the columns that the client was told of; null if it was told of none
/// @param keys that were picked for the session before
record WriterStep(
    Run run,
    List<Value> parameters,
    RowForm.Maker form,
    @Nullable List<Column> described,
    KnownTables tables,
    InsertedKeys keys)
    implements InteractiveTransaction.Step<WriterStep.Answer> {
  private static final int BYTES_EACH = 200;

  /// @param rows as messages
  /// @param changes the rows that it changed
  /// @param notice what the client must know though all went well; null if nothing
  /// @param key that was picked for the last row; null if none was
  record Answer(
      List<Column> columns,
      byte[] rows,
      long changes,
      @Nullable String notice,
      @Nullable PickedKey key) {}

  @Override
  public Answer run(LocalSession session) {
    return run.usesCatalogs() ? keys.during(() -> execute(session)) : execute(session);
  }

  private Answer execute(LocalSession session) {
    try (Statement statement = session.prepare(run.sql())) {
      Parameters.bind(statement, parameters);
      List<Column> columns =
          described != null ? described : Columns.of(statement, run.outputs(), tables, false);
      RowForm writer = form.of(columns);
      var gathering = new BufferedRows.Gathering();
      while (statement.step()) {
        writer.write(gathering.messages(), statement);
      }
      return new Answer(
          columns,
          gathering.bytes(),
          session.changes(),
          session.takeNotice(),
          session.pickedKeyOfTable());
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, session.refusal(), run);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  @Override
  public long digest(Answer answer) {
    return (BufferedRows.digest(answer.rows()) * 31 + answer.changes()) * 31
        + Objects.hashCode(answer.key());
  }

  @Override
  public long bytes() {
    return BYTES_EACH + run.sql().length() + Parameters.bytes(parameters);
  }
}
