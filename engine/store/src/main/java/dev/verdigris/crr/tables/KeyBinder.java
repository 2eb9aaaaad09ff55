package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolation;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;

/// Binds the values of packed keys to neighbouring parameters of a statement, straight from their
/// bytes.
public final class KeyBinder implements PackedKey.Visitor {
  private final Statement statement;
  private final int first;

  private KeyBinder(Statement statement, int first) {
    this.statement = statement;
    this.first = first;
  }

  /// For the key's values and the parameters from `first` on.
  public static KeyBinder of(Statement statement, int first) {
    return new KeyBinder(statement, first);
  }

  /// @param key one that is known to be well-formed
  public static Statement bind(Statement statement, PackedKey key) {
    return new KeyBinder(statement, 1).bind(key);
  }

  /// @param key one that is known to be well-formed
  public Statement bind(PackedKey key) {
    return bind(key.bytes(), 0, key.bytes().length);
  }

  /// @param row as [TouchedRows] counts them
  public Statement bind(TouchedRows touched, int row) {
    return bind(touched.keyBytes(), touched.keyStart(row), touched.keyEnd(row));
  }

  private Statement bind(byte[] keys, int from, int to) {
    try {
      PackedKey.visit(keys, from, to, this);
    } catch (MalformedMessage e) {
      throw new InvariantViolation("a key that is looked up is one: " + e.getMessage());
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
