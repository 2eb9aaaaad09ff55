package dev.verdigris.http.statement;

import dev.verdigris.http.statement.SqlStatement.NamedValue;
import dev.verdigris.http.statement.SqlStatement.Parameters;
import dev.verdigris.model.SqlValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;

/// Hashes parsed statements, so that the formatting of their JSON does not matter.
public final class StatementDigest {
  private final MessageDigest digest;

  private StatementDigest() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /// Returns the SHA-256 of the statements and their parameters, in Base64.
  public static String of(List<SqlStatement> statements) {
    var hash = new StatementDigest();
    statements.forEach(hash::addStatement);
    return Base64.getEncoder().encodeToString(hash.digest.digest());
  }

  private void addStatement(SqlStatement statement) {
    addBytes('s', statement.sql().getBytes(StandardCharsets.UTF_8));
    switch (statement.parameters()) {
      case Parameters.Positional(var values) -> values.forEach(this::addValue);
      case Parameters.Named(var values) -> {
        // Many languages do not keep the order of an object's keys.
        for (NamedValue named :
            values.stream().sorted(Comparator.comparing(NamedValue::name)).toList()) {
          addBytes('k', named.name().getBytes(StandardCharsets.UTF_8));
          addValue(named.value());
        }
      }
    }
  }

  private void addValue(SqlValue value) {
    switch (value) {
      case SqlValue.Null _ -> addNumber('n', 0);
      case SqlValue.Int(long number) -> addNumber('i', number);
      case SqlValue.Real(double number) -> addNumber('r', Double.doubleToLongBits(number));
      case SqlValue.Text(byte[] utf8) -> addBytes('t', utf8);
      case SqlValue.Blob(byte[] bytes) -> addBytes('b', bytes);
    }
  }

  private void addBytes(char tag, byte[] bytes) {
    addNumber(tag, bytes.length);
    digest.update(bytes);
  }

  private void addNumber(char tag, long number) {
    digest.update(
        ByteBuffer.allocate(Character.BYTES + Long.BYTES).putChar(tag).putLong(number).array());
  }
}
