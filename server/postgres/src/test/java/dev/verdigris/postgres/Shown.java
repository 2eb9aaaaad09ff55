package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Messages of the server in a short form.
final class Shown {
  private final ByteBuffer body;

  private Shown(byte[] body) {
    this.body = ByteBuffer.wrap(body);
  }

  static String of(char kind, byte[] bytes) {
    var shown = new Shown(bytes);
    return switch (kind) {
      case 'T' -> "T" + shown.columns();
      case 'D' -> "D" + shown.values();
      case 't' -> "t" + shown.types();
      case 'd' -> "d " + new String(bytes, StandardCharsets.UTF_8);
      case 'C' -> "C " + shown.text();
      case 'Z' -> "Z " + (char) bytes[0];
      case 'E', 'N' -> kind + " " + shown.field('C');
      case 'R' -> "R" + shown.body.getInt();
      default -> String.valueOf(kind);
    };
  }

  private String text() {
    int start = body.position();
    while (body.get() != 0) {
      // up to the end
    }
    return new String(body.array(), start, body.position() - 1 - start, StandardCharsets.UTF_8);
  }

  private String columns() {
    var columns = new ArrayList<String>();
    for (int left = body.getShort(); left > 0; left--) {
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
    for (int left = body.getShort(); left > 0; left--) {
      types.add(String.valueOf(PgType.ofOid(body.getInt())));
    }
    return "(" + String.join(", ", types) + ")";
  }

  private String values() {
    var values = new ArrayList<String>();
    for (int left = body.getShort(); left > 0; left--) {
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
