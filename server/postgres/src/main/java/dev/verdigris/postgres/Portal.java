package dev.verdigris.postgres;

import dev.verdigris.postgres.types.Value;
import dev.verdigris.sql.postgres.PostgresCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement with its parameters that runs, perhaps in portions.
final class Portal implements AutoCloseable {
  private final @Nullable PostgresCommand command;
  private final List<Value> parameters;
  private final Formats formats;
  private final @Nullable List<Column> described;
  private final boolean isHeld;
  private @Nullable Started started;

  /// What has begun to run.
  ///
  /// @param tag of the answer at its end, without a count of rows that were sent
  /// @param countsRows whether that count belongs to the tag
  record Started(List<Column> columns, Formats formats, Rows rows, String tag, boolean countsRows) {
    /// What gives no rows.
    static Started done(String tag) {
      return new Started(List.of(), Formats.TEXT, BufferedRows.none(), tag, false);
    }
  }

  /// @param described the columns that the client was told of already; null if it was not
  Portal(
      @Nullable PostgresCommand command,
      List<Value> parameters,
      Formats formats,
      @Nullable List<Column> described) {
    this(command, parameters, formats, described, false);
  }

  /// As the other.
  ///
  /// @param isHeld whether it outlives its transaction
  Portal(
      @Nullable PostgresCommand command,
      List<Value> parameters,
      Formats formats,
      @Nullable List<Column> described,
      boolean isHeld) {
    this.isHeld = isHeld;
    this.command = command;
    this.parameters = parameters;
    this.formats = formats;
    this.described = described;
  }

  /// Null for an empty text.
  @Nullable PostgresCommand command() {
    return command;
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

  @Nullable Started started() {
    return started;
  }

  void start(Started begun) {
    started = begun;
  }

  @Override
  public void close() {
    if (started != null) {
      started.rows().close();
    }
  }
}
