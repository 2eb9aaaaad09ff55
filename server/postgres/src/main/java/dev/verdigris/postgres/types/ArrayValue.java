package dev.verdigris.postgres.types;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RealText;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.JsonScanner;
import java.math.BigDecimal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// An array value. It is stored as JSON so that SQLite's functions can read it, with `bytea`
/// elements as hexadecimal strings.
///
/// @param sizes the length of each dimension, outermost first; empty for an empty array
/// @param elements all elements in row-major order
record ArrayValue(List<Integer> sizes, List<Value> elements) {
  private static final int HAS_NULLS = 1;

  /// Parses a stored array, which is either JSON or a PostgreSQL literal.
  static ArrayValue ofStored(PgType type, Value stored) {
    PgType element = element(type);
    String text = stored.toString().strip();
    if (stored instanceof Value.Text) {
      try {
        return text.startsWith("[") ? ofJson(element, text) : ofText(type, text);
      } catch (JsonScanner.MalformedJsonException | InvalidValueException _) {
        throw InvalidValueException.stored(type, stored);
      }
    }
    throw InvalidValueException.stored(type, stored);
  }

  /// Parses the text format: `{1,2}`, or `1 2` for a vector type.
  static ArrayValue ofText(PgType type, String text) {
    if (type.wireFormat() != WireFormat.VECTOR) {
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
      in.getInt(); // the has-nulls flag, which the elements make redundant
      PgType element = PgType.ofOid(in.getInt());
      if (element == null || dimensions < 0 || dimensions > ArrayShape.DIMENSIONS_MAX) {
        throw InvalidValueException.binary(type, length);
      }
      var shape = new ArrayShape("");
      long count = dimensions == 0 ? 0 : 1;
      int[] sizes = new int[dimensions];
      for (int i = 0; i < dimensions; i++) {
        sizes[i] = in.getInt();
        in.getInt(); // the lower bound, which JSON cannot represent
        count *= sizes[i];
        if (sizes[i] < 0 || count * Integer.BYTES > in.remaining()) {
          throw InvalidValueException.binary(type, length);
        }
      }
      for (long i = 0; i < count; i++) {
        int bytes = in.getInt();
        if (bytes > in.remaining()) {
          throw InvalidValueException.binary(type, length);
        }
        shape.add(
            ValueReader.read(element, in.array(), in.arrayOffset() + in.position(), bytes, true));
        in.position(in.position() + Math.max(0, bytes));
      }
      if (in.hasRemaining()) {
        throw InvalidValueException.binary(type, length);
      }
      return shape.of(sizes);
    } catch (BufferUnderflowException _) {
      throw InvalidValueException.binary(type, length);
    }
  }

  void write(MessageWriter out, PgType type) {
    PgType element = element(type);
    int length = out.mark();
    out.int32(0)
        .int32(sizes.size())
        .int32(elements.contains(Value.Null.NULL) ? HAS_NULLS : 0)
        .int32(element.oid());
    for (int size : sizes) {
      out.int32(size).int32(type.wireFormat() == WireFormat.VECTOR ? 0 : 1);
    }
    for (Value value : elements) {
      ValueWriter.write(out, value, element, true);
    }
    out.lengthFrom(length);
  }

  String text(PgType type) {
    PgType element = element(type);
    if (type.wireFormat() == WireFormat.VECTOR) {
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

  /// Returns the JSON text that SQLite stores.
  Value json(PgType type) {
    boolean isBool = element(type).wireFormat() == WireFormat.BOOL;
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

  /// Writes the brackets and commas, and calls `writer` for each element.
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

  private static ArrayValue ofJson(PgType element, String text)
      throws JsonScanner.MalformedJsonException {
    var json = new JsonScanner(text);
    var shape = new ArrayShape(text);
    json.require('[');
    elements(element, json, shape);
    json.end();
    return shape.build();
  }

  private static void elements(PgType element, JsonScanner json, ArrayShape shape)
      throws JsonScanner.MalformedJsonException {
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

  private static Value element(PgType type, JsonScanner json)
      throws JsonScanner.MalformedJsonException {
    if (json.peek() == '"') {
      String string = json.string();
      return type.wireFormat() == WireFormat.BYTEA
          ? TextInput.read(type, "\\x" + string)
          : Value.Text.of(string);
    }
    String literal = json.value();
    return switch (literal) {
      case "null" -> Value.Null.NULL;
      case "true" -> new Value.Int(1);
      case "false" -> new Value.Int(0);
      default ->
          Character.isDigit(literal.charAt(0)) || literal.charAt(0) == '-'
              ? number(literal)
              : Value.Text.of(literal);
    };
  }

  private static Value number(String literal) {
    double real = Double.parseDouble(literal);
    return Double.isInfinite(real) ? new Value.Real(real) : Numerics.value(new BigDecimal(literal));
  }

  private static PgType element(PgType type) {
    PgType element = type.elementType();
    if (element == null) {
      throw new IllegalArgumentException(type + " has no elements");
    }
    return element;
  }
}
