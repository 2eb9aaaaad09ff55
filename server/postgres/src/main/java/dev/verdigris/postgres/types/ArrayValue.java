package dev.verdigris.postgres.types;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RealText;
import dev.verdigris.postgres.wire.Outgoing;
import java.math.BigDecimal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// An array of values, which SQLite holds as JSON, since that is what its functions read. Bytes in
/// it are hexadecimal digits.
///
/// @param sizes of each dimension, from the outermost; none if it is empty
/// @param elements all of them, those of the innermost dimension next to each other
record ArrayValue(List<Integer> sizes, List<Value> elements) {
  private static final int HAS_NULLS = 1;

  /// An array within a column, in JSON or as PostgreSQL writes it.
  static ArrayValue ofStored(PgType type, Value stored) {
    PgType element = element(type);
    String text = stored.toString().strip();
    if (stored instanceof Value.Text) {
      try {
        return text.startsWith("[") ? ofJson(element, text) : ofText(type, text);
      } catch (JsonScanner.Malformed | BadValue _) {
        throw BadValue.stored(type, stored);
      }
    }
    throw BadValue.stored(type, stored);
  }

  /// The text form: `{1,2}`, or `1 2` of a vector.
  static ArrayValue ofText(PgType type, String text) {
    if (type.form() != Form.VECTOR) {
      return ArrayLiteral.parse(element(type), text);
    }
    List<Value> elements =
        text.isBlank()
            ? List.of()
            : List.of(text.strip().split("\\s+")).stream()
                .map(number -> TextInput.read(element(type), number))
                .toList();
    return new ArrayValue(elements.isEmpty() ? List.of() : List.of(elements.size()), elements);
  }

  static ArrayValue read(PgType type, ByteBuffer in) {
    int length = in.remaining();
    try {
      int dimensions = in.getInt();
      in.getInt(); // whether there are nulls, which shows
      PgType element = PgType.ofOid(in.getInt());
      if (element == null || dimensions < 0 || dimensions > ArrayShape.DIMENSIONS_MAX) {
        throw BadValue.binary(type, length);
      }
      var shape = new ArrayShape("");
      long count = dimensions == 0 ? 0 : 1;
      int[] sizes = new int[dimensions];
      for (int i = 0; i < dimensions; i++) {
        sizes[i] = in.getInt();
        in.getInt(); // the index of the first, which JSON does not know
        count *= sizes[i];
        if (sizes[i] < 0 || count * Integer.BYTES > in.remaining()) {
          throw BadValue.binary(type, length);
        }
      }
      for (long i = 0; i < count; i++) {
        int bytes = in.getInt();
        if (bytes > in.remaining()) {
          throw BadValue.binary(type, length);
        }
        shape.add(
            ValueReader.read(element, in.array(), in.arrayOffset() + in.position(), bytes, true));
        in.position(in.position() + Math.max(0, bytes));
      }
      if (in.hasRemaining()) {
        throw BadValue.binary(type, length);
      }
      return shape.of(sizes);
    } catch (BufferUnderflowException _) {
      throw BadValue.binary(type, length);
    }
  }

  void write(Outgoing out, PgType type) {
    PgType element = element(type);
    int length = out.mark();
    out.int32(0)
        .int32(sizes.size())
        .int32(elements.contains(Value.Null.NULL) ? HAS_NULLS : 0)
        .int32(element.oid());
    for (int size : sizes) {
      out.int32(size).int32(type.form() == Form.VECTOR ? 0 : 1);
    }
    for (Value value : elements) {
      ValueWriter.write(out, value, element, true);
    }
    out.lengthFrom(length);
  }

  String text(PgType type) {
    PgType element = element(type);
    if (type.form() == Form.VECTOR) {
      return elements.stream().map(Value::toString).collect(Collectors.joining(" "));
    }
    var text = new StringBuilder();
    nest(
        0,
        0,
        text,
        '{',
        '}',
        value ->
            text.append(
                value == Value.Null.NULL
                    ? "NULL"
                    : ArrayLiteral.quoted(TextOutput.of(value, element))));
    return text.toString();
  }

  /// What SQLite stores.
  Value json(PgType type) {
    boolean isBool = element(type).form() == Form.BOOL;
    var json = new JsonBytes();
    var brackets = new StringBuilder();
    nest(
        0,
        0,
        brackets,
        '[',
        ']',
        value -> {
          json.raw(brackets.toString());
          brackets.setLength(0);
          append(json, value, isBool);
        });
    return new Value.Text(json.raw(brackets.toString()).toByteArray());
  }

  private static void append(JsonBytes json, Value value, boolean isBool) {
    switch (value) {
      case Value.Null _ -> json.raw("null");
      case Value.Int(long number) when isBool -> json.raw(number == 0 ? "false" : "true");
      case Value.Int(long number) -> json.number(number);
      case Value.Real(double number) when Double.isInfinite(number) ->
          json.raw(number > 0 ? "9e999" : "-9e999");
      case Value.Real(double number) -> json.raw(RealText.of(number));
      case Value.Text _ -> json.string(value.toString());
      case Value.Blob(byte[] bytes) -> json.string(HexFormat.of().formatHex(bytes));
    }
  }

  /// Writes brackets and commas, and has elements written between them.
  private int nest(
      int dimension, int from, StringBuilder text, char open, char close, Consumer<Value> writer) {
    text.append(open);
    int next = from;
    for (int i = 0; !sizes.isEmpty() && i < sizes.get(dimension); i++) {
      text.append(i == 0 ? "" : ",");
      if (dimension == sizes.size() - 1) {
        writer.accept(elements.get(next++));
      } else {
        next = nest(dimension + 1, next, text, open, close, writer);
      }
    }
    text.append(close);
    return next;
  }

  private static ArrayValue ofJson(PgType element, String text) throws JsonScanner.Malformed {
    var json = new JsonScanner(text);
    var shape = new ArrayShape(text);
    json.require('[');
    elements(element, json, shape);
    json.end();
    return shape.whole();
  }

  private static void elements(PgType element, JsonScanner json, ArrayShape shape)
      throws JsonScanner.Malformed {
    shape.open();
    if (!json.accept(']')) {
      do {
        if (json.accept('[')) {
          elements(element, json, shape);
        } else {
          shape.add(element(element, json));
        }
      } while (json.accept(','));
      json.require(']');
    }
    shape.close();
  }

  private static Value element(PgType type, JsonScanner json) throws JsonScanner.Malformed {
    if (json.peek() == '"') {
      String string = json.string();
      return type.form() == Form.BYTEA
          ? TextInput.read(type, "\\x" + string)
          : Value.Text.of(string);
    }
    String written = json.value();
    return switch (written) {
      case "null" -> Value.Null.NULL;
      case "true" -> new Value.Int(1);
      case "false" -> new Value.Int(0);
      default ->
          Character.isDigit(written.charAt(0)) || written.charAt(0) == '-'
              ? number(written)
              : Value.Text.of(written);
    };
  }

  private static Value number(String written) {
    double real = Double.parseDouble(written);
    return Double.isInfinite(real) ? new Value.Real(real) : Numerics.value(new BigDecimal(written));
  }

  private static PgType element(PgType type) {
    PgType element = type.elementType();
    if (element == null) {
      throw new IllegalArgumentException(type + " has no elements");
    }
    return element;
  }
}
