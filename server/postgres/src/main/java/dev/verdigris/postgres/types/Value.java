package dev.verdigris.postgres.types;

import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// A client's value, converted to the form that SQLite stores.
public sealed interface Value {
  /// Binds the value to a 1-based parameter.
  void bind(Statement statement, int parameter);

  /// The SQL NULL value.
  enum Null implements Value {
    NULL;

    @Override
    public void bind(Statement statement, int parameter) {
      statement.bindNull(parameter);
    }
  }

  record Int(long value) implements Value {
    @Override
    public void bind(Statement statement, int parameter) {
      statement.bindLong(parameter, value);
    }

    @Override
    public String toString() {
      return Long.toString(value);
    }
  }

  /// A floating-point value. Never NaN, which SQLite cannot store.
  record Real(double value) implements Value {
    @Override
    public void bind(Statement statement, int parameter) {
      statement.bindDouble(parameter, value);
    }

    @Override
    public String toString() {
      return RealDigits.of(value);
    }
  }

  /// @param utf8 owned by this value; must not be modified
  record Text(byte[] utf8) implements Value {
    public static Text of(String text) {
      return new Text(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void bind(Statement statement, int parameter) {
      statement.bindTextUtf8(parameter, utf8);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Text(var otherBytes) && Arrays.equals(utf8, otherBytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(utf8);
    }

    @Override
    public String toString() {
      return new String(utf8, StandardCharsets.UTF_8);
    }
  }

  /// @param bytes owned by this value; must not be modified
  record Blob(byte[] bytes) implements Value {
    @Override
    public void bind(Statement statement, int parameter) {
      statement.bindBlob(parameter, bytes);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Blob(var otherBytes) && Arrays.equals(bytes, otherBytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
      return "\\x" + HexFormat.of().formatHex(bytes);
    }
  }
}
