package dev.verdigris.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The result of a query that has not run yet. Call exactly one method. It runs the query and then
/// releases the statement, even if it fails. Callbacks receive the statement at its current row.
public final class Rows {
  private final Statement statement;
  private final boolean closesStatement;
  private final Object[] parameters;

  /// @param closesStatement false to reset the statement instead
  /// @param parameters the values of `?1`, `?2` and so on: strings, integers or byte arrays
  Rows(Statement statement, boolean closesStatement, Object... parameters) {
    this.statement = statement;
    this.closesStatement = closesStatement;
    this.parameters = parameters;
  }

  public void forEach(Consumer<Statement> action) {
    try {
      bind();
      while (statement.step()) {
        action.accept(statement);
      }
    } finally {
      release();
    }
  }

  /// Returns a mutable list with one element for each row.
  public <T> List<T> map(Function<Statement, T> reader) {
    var values = new ArrayList<T>();
    forEach(row -> values.add(reader.apply(row)));
    return values;
  }

  /// Returns the first column of each row, which must not be NULL.
  public List<String> texts() {
    return map(row -> row.requireText(0));
  }

  /// Reads the first row, or returns null if there is none.
  public <T> @Nullable T first(Function<Statement, @Nullable T> reader) {
    try {
      bind();
      return statement.step() ? reader.apply(statement) : null;
    } finally {
      release();
    }
  }

  /// Reads the first row, or returns `ifEmpty` if there is none.
  public <T> T firstOr(T ifEmpty, Function<Statement, T> reader) {
    T value = first(reader);
    return value == null ? ifEmpty : value;
  }

  /// Reads the first row.
  ///
  /// @throws IllegalStateException if there is none
  public <T> T one(Function<Statement, T> reader) {
    T value = first(reader);
    if (value == null) {
      throw new IllegalStateException("the statement has no row: " + statement);
    }
    return value;
  }

  public boolean exist() {
    return firstOr(false, _ -> true);
  }

  /// Returns the first column of the first row, or null if it is NULL or there is no row.
  public @Nullable String text() {
    return first(row -> row.columnText(0));
  }

  /// Returns the first column of the first row, or 0 if it is NULL or there is no row.
  public long number() {
    return firstOr(0L, row -> row.columnLong(0));
  }

  private void bind() {
    for (int i = 0; i < parameters.length; i++) {
      switch (parameters[i]) {
        case String text -> statement.bindText(i + 1, text);
        case Long number -> statement.bindLong(i + 1, number);
        case Integer number -> statement.bindLong(i + 1, number);
        case byte[] blob -> statement.bindBlob(i + 1, blob);
        default -> throw new IllegalArgumentException("cannot bind a " + parameters[i].getClass());
      }
    }
  }

  private void release() {
    if (closesStatement) {
      statement.close();
    } else {
      statement.reset();
    }
  }
}
