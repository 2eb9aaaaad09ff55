package dev.verdigris.postgres.session;

import dev.verdigris.postgres.rows.BufferedRows;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.rows.Formats;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.rows.Rows;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.types.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement with bound parameters, whose rows may be fetched in several batches.
final class Portal implements AutoCloseable {
  private static final int OVERHEAD_BYTES = 1_024;

  private @Nullable PostgresCommand command;
  private @Nullable Prepared statement;
  private final List<Value> parameters;
  private final long parameterBytes;
  private final Formats formats;
  private final @Nullable List<Column> described;
  private final boolean isHeld;
  private @Nullable Execution execution;
  private long nativeBytes;
  private @Nullable NativeGrowth growth;
  private int measurementsLeft = 2;

  /// The state of a portal that has started to execute.
  ///
  /// @param tag the CommandComplete tag, without the number of rows sent
  /// @param countsRows whether the number of rows sent is appended to the tag
  record Execution(
      List<Column> columns, Formats formats, Rows rows, String tag, boolean countsRows) {
    /// Creates the result of a command that returns no rows.
    static Execution done(String tag) {
      return new Execution(List.of(), Formats.TEXT, BufferedRows.none(), tag, false);
    }
  }

  /// @param described the columns already described to the client; null if none were described
  Portal(
      @Nullable PostgresCommand command,
      List<Value> parameters,
      Formats formats,
      @Nullable List<Column> described) {
    this(command, parameters, formats, described, false);
  }

  /// Creates a portal that may be a `WITH HOLD` cursor.
  ///
  /// @param isHeld whether the portal outlives its transaction
  Portal(
      @Nullable PostgresCommand command,
      List<Value> parameters,
      Formats formats,
      @Nullable List<Column> described,
      boolean isHeld) {
    this.isHeld = isHeld;
    this.command = command;
    this.parameters = parameters;
    this.parameterBytes = Parameters.bytes(parameters);
    this.formats = formats;
    this.described = described;
  }

  /// Binds a prepared statement.
  Portal(Prepared statement, List<Value> parameters, Formats formats) {
    this(statement.command(), parameters, formats, statement.columns());
    this.statement = statement;
  }

  /// Replaces the command if the schema or a setting has changed since it was prepared.
  void retranslate(Preparer preparer) {
    if (statement != null && statement.source() != null) {
      command = preparer.current(statement, statement.source());
    }
  }

  /// Returns the command, or null for an empty query string.
  @Nullable PostgresCommand command() {
    return command;
  }

  /// Returns the SQL as the client prepared it, or null if that was not kept.
  @Nullable String text() {
    return statement == null || statement.source() == null ? null : statement.source().text();
  }

  List<Value> parameters() {
    return parameters;
  }

  Formats formats() {
    return formats;
  }

  @Nullable List<Column> described() {
    return described;
  }

  boolean isHeld() {
    return isHeld;
  }

  @Nullable Execution execution() {
    return execution;
  }

  void start(Execution newExecution) {
    execution = newExecution;
  }

  /// Starts to measure the memory that SQLite keeps while this portal is suspended. A measurement can
  /// take a millisecond, so only the first steps are measured, in which a query sorts or groups.
  void startMeasuring() {
    growth = measurementsLeft > 0 ? NativeGrowth.start() : null;
  }

  void stopMeasuring() {
    if (growth != null) {
      nativeBytes += growth.bytes();
      measurementsLeft--;
      growth = null;
    }
  }

  /// Estimates the memory that is held until the portal is closed.
  long retainedBytes() {
    return OVERHEAD_BYTES
        + (statement == null && command instanceof PostgresCommand.Run run ? run.sql().length() : 0)
        + parameterBytes
        + nativeBytes
        + (execution == null ? 0 : execution.rows().bufferedBytes());
  }

  @Override
  public void close() {
    if (execution != null) {
      execution.rows().close();
    }
  }
}
