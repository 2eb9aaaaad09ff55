package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.types.ValueReader;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Implements casts with PostgreSQL's rules and error messages.
final class Casts {
  private Casts() {}

  static void add(Registrar functions) {
    functions.strict("pg_cast", 2, 2, (a, result) -> cast(a, type(string(a, 1)), result));
    functions.strict("pg_text", 2, a -> text(a, string(a, 1)));
  }

  private static PgType type(String name) {
    PgType type = PgType.ofName(name);
    if (type == null) {
      throw new IllegalArgumentException("type \"" + name + "\" does not exist");
    }
    return type;
  }

  private static void cast(Arguments arguments, PgType type, FunctionResult result) {
    ValueType stored = arguments.type(0);
    if (stored == ValueType.FLOAT && isInteger(type)) {
      double rounded = Math.rint(arguments.doubleAt(0));
      put(read(type, Long.toString((long) rounded)), result);
    } else if (stored == ValueType.INTEGER && type == PgType.BOOL) {
      result.setLong(arguments.longAt(0) != 0 ? 1 : 0);
    } else if (stored == ValueType.BLOB && type == PgType.BYTEA) {
      result.setArgument(arguments, 0);
    } else {
      put(read(type, string(arguments, 0)), result);
    }
  }

  private static boolean isInteger(PgType type) {
    return type == PgType.INT2 || type == PgType.INT4 || type == PgType.INT8 || type == PgType.OID;
  }

  /// Parses `text` as the given type and returns the value that SQLite stores.
  static Value read(PgType type, String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return ValueReader.read(type, utf8, 0, utf8.length, false);
  }

  static void put(Value value, FunctionResult result) {
    switch (value) {
      case Value.Null _ -> result.setNull();
      case Value.Int(long number) -> result.setLong(number);
      case Value.Real(double number) -> result.setDouble(number);
      case Value.Text(byte[] utf8) -> result.setTextUtf8(utf8);
      case Value.Blob(byte[] bytes) -> result.setBlob(bytes);
    }
  }

  /// Formats a value as PostgreSQL's cast to text does.
  private static String text(Arguments arguments, String type) {
    String text = string(arguments, 0);
    if (type.equals("bool")) {
      return read(PgType.BOOL, text).equals(new Value.Int(1)) ? "true" : "false";
    }
    if (arguments.type(0) == ValueType.BLOB) {
      return "\\x" + HexFormat.of().formatHex(arguments.blobAt(0));
    }
    return type.endsWith("[]") ? ArrayFunctions.literal(Json.array(text)) : text;
  }
}
