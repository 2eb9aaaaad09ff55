package dev.verdigris.postgres.types;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.regex.Pattern;

/// Parses UUIDs as PostgreSQL does: a hyphen may follow any group of four digits, and braces may
/// enclose the value.
final class Uuids {
  private static final Pattern DIGITS = Pattern.compile("([0-9a-fA-F]{4}-?){7}[0-9a-fA-F]{4}");

  static final int BYTES = 16;

  private Uuids() {}

  static UUID parse(String text) {
    boolean inBraces = text.startsWith("{") && text.endsWith("}") && text.length() > 2;
    String inner = inBraces ? text.substring(1, text.length() - 1) : text;
    if (!DIGITS.matcher(inner).matches()) {
      throw InvalidValueException.syntax(PgType.UUID, text);
    }
    String digits = inner.replace("-", "");
    return new UUID(
        Long.parseUnsignedLong(digits, 0, 16, 16), Long.parseUnsignedLong(digits, 16, 32, 16));
  }

  static UUID of(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new UUID(in.getLong(), in.getLong());
  }
}
