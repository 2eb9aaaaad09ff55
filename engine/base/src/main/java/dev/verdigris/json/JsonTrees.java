package dev.verdigris.json;

import java.io.StringWriter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.JsonTokenId;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/// Reads and writes a JSON value as a `Map` (in document order), `List`, `String`, `Long`,
/// `BigInteger` (an integer that exceeds 64 bits), `Double`, `Boolean` or null. If a key is repeated,
/// the last value wins. Thread-safe.
///
/// The Java client has its own reader, because it depends on no other module.
public final class JsonTrees {
  private static final JsonFactory FACTORY = new JsonFactory();

  private JsonTrees() {}

  /// Reads the only value in `text`.
  ///
  /// @param limits creates the parser, and so sets the limits on depth and length
  /// @throws JacksonException if the text is not exactly one value
  public static @Nullable Object parse(JsonFactory limits, String text) {
    try (JsonParser in = limits.createParser(ObjectReadContext.empty(), text)) {
      Object value = readFirst(in);
      if (in.nextToken() != null) {
        throw new StreamReadException(
            in, "more text follows the first value", in.currentTokenLocation());
      }
      return value;
    }
  }

  /// Reads the first value in `utf8`.
  ///
  /// @throws JacksonException if the input is empty or malformed
  public static @Nullable Object parseFirst(byte[] utf8) {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), utf8)) {
      return readFirst(in);
    }
  }

  private static @Nullable Object readFirst(JsonParser in) {
    if (in.nextToken() == null) {
      throw new StreamReadException(in, "the input is empty");
    }
    return read(in);
  }

  /// Reads the value that starts at the parser's current token.
  ///
  /// @throws JacksonException if the value is malformed
  public static @Nullable Object read(JsonParser in) {
    return switch (in.currentTokenId()) {
      case JsonTokenId.ID_START_OBJECT -> readObject(in);
      case JsonTokenId.ID_START_ARRAY -> readArray(in);
      case JsonTokenId.ID_STRING -> in.getString();
      case JsonTokenId.ID_NUMBER_INT ->
          in.getNumberValue() instanceof BigInteger large ? large : (Object) in.getLongValue();
      case JsonTokenId.ID_NUMBER_FLOAT -> in.getDoubleValue() + 0.0; // so that -0.0 equals 0.0
      case JsonTokenId.ID_TRUE, JsonTokenId.ID_FALSE -> in.getBooleanValue();
      default -> null;
    };
  }

  private static Map<String, @Nullable Object> readObject(JsonParser in) {
    var members = new LinkedHashMap<String, @Nullable Object>();
    for (String name = in.nextName(); name != null; name = in.nextName()) {
      in.nextToken();
      members.put(name, read(in));
    }
    return members;
  }

  private static List<@Nullable Object> readArray(JsonParser in) {
    var elements = new ArrayList<@Nullable Object>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      elements.add(read(in));
    }
    return elements;
  }

  /// Returns why the input was rejected, without its location and Jackson's advice to programmers.
  public static String reasonOf(JacksonException malformed) {
    return String.valueOf(malformed.getOriginalMessage())
        .replaceFirst(
            "(?s) \\((start marker|for \\w+ starting|not recognized|consider enabling).*", "")
        .replaceFirst(": enable `[^`]*` to allow", "")
        .replaceFirst("require enabling `[^`]*`", "are not allowed")
        .replaceFirst(", from `[^`]*`", "");
  }

  /// Returns a value as JSON text without whitespace. Any `Iterable` is an array, and a value of
  /// another type is written as a string.
  public static String toText(@Nullable Object value) {
    return toText(value, ObjectWriteContext.empty());
  }

  /// Like [#toText(Object)], with the whitespace that `format` specifies.
  public static String toText(@Nullable Object value, ObjectWriteContext format) {
    return generate(format, out -> write(out, value));
  }

  /// Returns the text that `content` writes, for JSON of a fixed shape that needs no tree.
  public static String generate(ObjectWriteContext format, Consumer<JsonGenerator> content) {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(format, text)) {
      content.accept(out);
    }
    return text.toString();
  }

  private static void write(JsonGenerator out, @Nullable Object value) {
    switch (value) {
      case null -> out.writeNull();
      case Map<?, ?> map -> {
        out.writeStartObject();
        map.forEach((name, each) -> write(out.writeName(String.valueOf(name)), each));
        out.writeEndObject();
      }
      case Iterable<?> list -> {
        out.writeStartArray();
        list.forEach(each -> write(out, each));
        out.writeEndArray();
      }
      case Boolean flag -> out.writeBoolean(flag);
      case Double number -> out.writeNumber(number); // quotes an infinity
      case Number number -> out.writeNumber(number.toString());
      default -> out.writeString(value.toString());
    }
  }
}
