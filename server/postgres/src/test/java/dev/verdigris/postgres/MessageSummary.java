package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Formats server messages in a compact notation for assertions.
final class MessageSummary {
  private final ByteBuffer body;

  private MessageSummary(byte[] body) {
    this.body = ByteBuffer.wrap(body);
  }

  static String of(char kind, byte[] bytes) {
    var summary = new MessageSummary(bytes);
    return switch (kind) {
      case 'T' -> "T" + summary.columns();
      case 'D' -> "D" + summary.values();
      case 't' -> "t" + summary.types();
      case 'd' -> "d " + new String(bytes, StandardCharsets.UTF_8);
      case 'C' -> "C " + summary.text();
      case 'Z' -> "Z " + (char) bytes[0];
      case 'E', 'N' -> kind + " " + summary.field('C');
      case 'R' -> "R" + summary.body.getInt();
      default -> String.valueOf(kind);
    };
  }

  private String text() {
    int start = body.position();
    while (body.get() != 0) {
      // Advances to the terminating zero byte.
    }
    return new String(body.array(), start, body.position() - 1 - start, StandardCharsets.UTF_8);
  }

  private String columns() {
    var columns = new ArrayList<String>();
    for (int remaining = body.getShort(); remaining > 0; remaining--) {
      String name = text();
      body.getInt();
      body.getShort();
      columns.add(name + " " + PgType.ofOid(body.getInt()));
      body.position(body.position() + 8);
    }
    return "(" + String.join(", ", columns) + ")";
  }

  private String types() {
    var types = new ArrayList<String>();
    for (int remaining = body.getShort(); remaining > 0; remaining--) {
      types.add(String.valueOf(PgType.ofOid(body.getInt())));
    }
    return "(" + String.join(", ", types) + ")";
  }

  private String values() {
    var values = new ArrayList<String>();
    for (int remaining = body.getShort(); remaining > 0; remaining--) {
      int length = body.getInt();
      byte[] value = new byte[Math.max(0, length)];
      body.get(value);
      values.add(length < 0 ? "NULL" : new String(value, StandardCharsets.UTF_8));
    }
    return "(" + String.join(", ", values) + ")";
  }

  private String field(char wanted) {
    char kind = (char) body.get();
    while (kind != 0) {
      String value = text();
      if (kind == wanted) {
        return value;
      }
      kind = (char) body.get();
    }
    return "";
  }
}
