package dev.verdigris.jsontree;

import java.io.ByteArrayOutputStream;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/// Reads a JSON value as a `Map` (in document order), `List`, `String`, `Long`, `BigInteger` (an
/// integer that exceeds 64 bits), `Double`, `Boolean` or null.
///
/// The client cannot use the server's reader, because it depends on no other module.
public final class JsonTree {
  private static final JsonFactory FACTORY = new JsonFactory();

  private JsonTree() {}

  /// An array whose elements are all integers from 0 to 255, which is how the HTTP API encodes a
  /// BLOB. It stores one byte per element, because a large BLOB would not fit in memory as boxed
  /// numbers. Its elements are `Long` values, as in any other list.
  public static final class ByteList extends AbstractList<@Nullable Object> {
    private static final ByteList EMPTY = new ByteList(new byte[0]);

    private final byte[] bytes;

    private ByteList(byte[] bytes) {
      this.bytes = bytes;
    }

    /// Returns the backing array, not a copy.
    public byte[] bytes() {
      return bytes;
    }

    @Override
    public Object get(int index) {
      return bytes[index] & 0xffL;
    }

    @Override
    public int size() {
      return bytes.length;
    }
  }

  /// Reads the first value in `utf8`.
  ///
  /// @throws JacksonException if the input is empty or malformed
  public static @Nullable Object parse(byte[] utf8) {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), utf8)) {
      if (in.nextToken() == null) {
        throw new StreamReadException(in, "the input is empty");
      }
      return read(in);
    }
  }

  /// Reads the value that starts at the parser's current token.
  ///
  /// @throws JacksonException if the value is malformed
  public static @Nullable Object read(JsonParser in) {
    return switch (in.currentToken()) {
      case START_OBJECT -> readObject(in);
      case START_ARRAY -> readArray(in);
      case VALUE_STRING -> in.getString();
      case VALUE_NUMBER_INT -> isBigInteger(in) ? in.getBigIntegerValue() : in.getLongValue();
      case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      default -> null;
    };
  }

  private static Map<String, @Nullable Object> readObject(JsonParser in) {
    var map = new LinkedHashMap<String, @Nullable Object>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      in.nextToken();
      map.put(name, read(in));
    }
    return map;
  }

  private static List<@Nullable Object> readArray(JsonParser in) {
    if (in.nextToken() == JsonToken.END_ARRAY) {
      return ByteList.EMPTY;
    }
    var list = new ArrayList<@Nullable Object>();
    if (isByte(in)) {
      var bytes = new ByteArrayOutputStream();
      do {
        bytes.write(in.getIntValue());
        in.nextToken();
      } while (isByte(in));
      var prefix = new ByteList(bytes.toByteArray());
      if (in.currentToken() == JsonToken.END_ARRAY) {
        return prefix;
      }
      list.addAll(prefix);
    }
    for (; in.currentToken() != JsonToken.END_ARRAY; in.nextToken()) {
      list.add(read(in));
    }
    return list;
  }

  private static boolean isByte(JsonParser in) {
    return in.currentToken() == JsonToken.VALUE_NUMBER_INT
        && in.getNumberType() == JsonParser.NumberType.INT
        && in.getIntValue() >= 0
        && in.getIntValue() <= 0xff;
  }

  private static boolean isBigInteger(JsonParser in) {
    return in.getNumberType() == JsonParser.NumberType.BIG_INTEGER;
  }
}
