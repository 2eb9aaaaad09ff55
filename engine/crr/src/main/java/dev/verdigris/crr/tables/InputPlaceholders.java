package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Finds values with which SQLite can store a row whose generated columns or index expressions
/// fail, for example on malformed JSON.
///
/// As little as possible is replaced: first the cells that were never written, as in a row whose
/// update arrived before its insert, then also one written cell, and finally all of them. The
/// result depends only on the row, so it is the same on all nodes.
public final class InputPlaceholders {
  private static final SqlValue EMPTY_JSON = SqlValue.of("{}");

  private InputPlaceholders() {}

  /// A cell that an expression reads.
  ///
  /// @param column the column ID
  /// @param value what the cell shows if it needs no placeholder
  /// @param isWritten whether the cell has a clock
  public record Input(int column, Storage storage, SqlValue value, boolean isWritten) {}

  /// Writes a row with one value for each input.
  @FunctionalInterface
  public interface RowWriter {
    void write(List<SqlValue> values);
  }

  /// Writes a row with the first combination of values that SQLite accepts, starting with the
  /// inputs' own.
  ///
  /// @return the values that were written
  /// @throws SqliteException if there is no such combination
  public static List<SqlValue> write(EngineSql sql, List<Input> inputs, RowWriter writer) {
    List<SqlValue> own = inputs.stream().map(Input::value).toList();
    try {
      writer.write(own);
      return own;
    } catch (SqliteException failure) {
      SqliteException last = failure;
      for (List<SqlValue> values : candidates(inputs)) {
        if (!ForcedWrite.isRetryable(sql, last)) {
          break;
        }
        try {
          writer.write(values);
          return values;
        } catch (SqliteException e) {
          last = e;
        }
      }
      throw ForcedWrite.isRetryable(sql, last) ? failure : last;
    }
  }

  private static Set<List<SqlValue>> candidates(List<Input> inputs) {
    var replaced = new ArrayList<Predicate<Input>>();
    replaced.add(input -> !input.isWritten());
    inputs.forEach(
        one -> replaced.add(input -> !input.isWritten() || input.column() == one.column()));
    replaced.add(_ -> true);
    var candidates = new LinkedHashSet<List<SqlValue>>();
    for (Predicate<Input> isReplaced : replaced) {
      for (boolean prefersNull : List.of(true, false)) {
        candidates.add(
            inputs.stream()
                .map(input ->
                    isReplaced.test(input)
                        ? placeholder(input.storage(), prefersNull)
                        : input.value())
                .toList());
      }
    }
    return candidates;
  }

  /// Returns a value that the column stores unchanged, that is valid JSON, and that is not a zero
  /// divisor.
  public static SqlValue placeholder(Storage storage, boolean prefersNull) {
    if (prefersNull && !storage.isRequired()) {
      return SqlValue.NULL;
    }
    return switch (storage.affinity()) {
      case TEXT -> EMPTY_JSON;
      case NUMERIC -> SqlValue.of(1);
      case REAL -> SqlValue.of(1.0);
      case NONE ->
          storage.alters(EMPTY_JSON) ? new SqlValue.Blob(new byte[] {'{', '}'}) : EMPTY_JSON;
    };
  }
}
