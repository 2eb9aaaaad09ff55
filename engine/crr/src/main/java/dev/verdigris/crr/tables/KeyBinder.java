package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;

/// Binds the values of a packed key to consecutive statement parameters without unpacking it.
public final class KeyBinder implements PackedKey.Visitor {
  private final Statement statement;
  private final int first;

  private KeyBinder(Statement statement, int first) {
    this.statement = statement;
    this.first = first;
  }

  /// Returns a binder that uses the parameters starting at `first`.
  public static KeyBinder of(Statement statement, int first) {
    return new KeyBinder(statement, first);
  }

  /// Binds a key, which must be well-formed.
  public static Statement bind(Statement statement, PackedKey key) {
    return new KeyBinder(statement, 1).bind(key);
  }

  /// Binds a key, which must be well-formed.
  public Statement bind(PackedKey key) {
    return bind(key.bytes(), 0, key.bytes().length);
  }

  /// Binds the key at index `row` of `touched`.
  public Statement bind(TouchedRows touched, int row) {
    return bind(touched.keyBytes(), touched.keyStart(row), touched.keyEnd(row));
  }

  private Statement bind(byte[] keys, int from, int to) {
    try {
      PackedKey.visit(keys, from, to, this);
    } catch (MalformedMessageException e) {
      throw new InvariantViolationError("a bound key must be well-formed: " + e.getMessage());
    }
    return statement;
  }

  @Override
  public void isNull(int value) {
    statement.bindNull(first + value);
  }

  @Override
  public void integer(int value, long number) {
    statement.bindLong(first + value, number);
  }

  @Override
  public void real(int value, double number) {
    statement.bindDouble(first + value, number);
  }

  @Override
  public void text(int value, byte[] bytes, int from, int length) {
    statement.bindTextUtf8(first + value, bytes, from, length);
  }

  @Override
  public void blob(int value, byte[] bytes, int from, int length) {
    statement.bindBlob(first + value, bytes, from, length);
  }
}
