package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Connection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Helpers that encode SQLite values as a client would receive them.
final class EncodedValues {
  private EncodedValues() {}

  /// Returns the encoded value of a SQL expression, or null for NULL.
  static byte @Nullable [] bytes(String expression, PgType type, boolean binary) {
    try (var connection = Connection.openMemory();
        var row = connection.prepare("SELECT " + expression)) {
      row.step();
      return value(out -> ValueWriter.write(out, row, 0, type, binary));
    }
  }

  static @Nullable String text(String expression, PgType type) {
    byte[] bytes = bytes(expression, type, false);
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }

  static @Nullable String hex(String expression, PgType type) {
    byte[] bytes = bytes(expression, type, true);
    return bytes == null ? null : HexFormat.of().formatHex(bytes);
  }

  /// Returns the bytes after the length prefix, and checks that the length is correct.
  static byte @Nullable [] value(Consumer<MessageWriter> writing) {
    var sent = new ByteArrayOutputStream();
    var out = new MessageWriter(sent);
    writing.accept(out);
    try {
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] all = sent.toByteArray();
    int length = ByteBuffer.wrap(all).getInt();
    if (all.length != 4 + Math.max(0, length)) {
      throw new AssertionError(
          "the length prefix is " + length + ", but " + (all.length - 4) + " bytes were sent");
    }
    return length < 0 ? null : Arrays.copyOfRange(all, 4, all.length);
  }
}
