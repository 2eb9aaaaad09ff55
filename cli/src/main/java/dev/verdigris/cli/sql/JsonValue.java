package dev.verdigris.cli.sql;

import dev.verdigris.json.RealText;
import java.io.StringWriter;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Converts JSON to an SQL value by the same rules as the HTTP API.
public final class JsonValue {
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final int BYTE_MAX = 0xff;

  private JsonValue() {}

  /// @return null or a `Boolean`, `Long`, `Double`, `String` or `byte[]`. An array of integers from
  ///     0 to 255 is a BLOB; any other array or object is returned as JSON text
  public static @Nullable Object read(String text) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      JsonToken first = json.nextToken();
      if (first == null) {
        throw invalidJson(text);
      }
      Object value =
          switch (first) {
            case START_ARRAY, START_OBJECT -> structure(json);
            case VALUE_STRING -> json.getString();
            case VALUE_NUMBER_INT -> integer(json);
            case VALUE_NUMBER_FLOAT -> real(json);
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> null;
          };
      if (json.nextToken() != null) {
        throw invalidJson(text);
      }
      return value;
    } catch (JacksonException _) {
      throw invalidJson(text);
    }
  }

  /// Parses a BLOB from hexadecimal digits, either bare or as an SQL literal such as `x'00ff'`.
  public static byte[] blob(String text) {
    String digits = text.matches("[xX]'.*'") ? text.substring(2, text.length() - 1) : text;
    try {
      return HexFormat.of().parseHex(digits);
    } catch (IllegalArgumentException _) {
      throw new SqlInputException(
          "'"
              + text
              + "' is not a BLOB: write two hexadecimal digits"
              + " for each byte, such as 00ff");
    }
  }

  private static SqlInputException invalidJson(String text) {
    return new SqlInputException(
        "'"
            + text
            + "' is not a JSON value such as 5, 1.5, null,"
            + " \"text\" or [0,255]; text needs double quotes");
  }

  private static Object integer(JsonParser json) {
    try {
      return json.getLongValue();
    } catch (JacksonException _) {
      throw new SqlInputException(
          json.getString()
              + " is out of range for a 64-bit INTEGER; append .0 to pass it as a REAL");
    }
  }

  private static Object real(JsonParser json) {
    double value = json.getDoubleValue();
    if (Double.isInfinite(value) && !RealText.isInfinite(json.getString())) {
      throw new SqlInputException(
          json.getString() + " is out of range for a REAL; use 9e999 for infinity");
    }
    return value;
  }

  private static Object structure(JsonParser json) {
    var text = new StringWriter();
    try (JsonGenerator copy = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      copy.copyCurrentStructureExact(json);
    }
    byte[] blob = bytes(text.toString());
    return blob == null ? text.toString() : blob;
  }

  /// @param json JSON without whitespace
  /// @return the bytes, or null if `json` is not an array of bytes
  private static byte @Nullable [] bytes(String json) {
    if (json.equals("[]")) {
      return new byte[0];
    }
    if (!json.matches("\\[[0-9]{1,3}(,[0-9]{1,3})*+]")) {
      return null;
    }
    String[] numbers = json.substring(1, json.length() - 1).split(",", -1);
    var bytes = new byte[numbers.length];
    for (int i = 0; i < bytes.length; i++) {
      int value = Integer.parseInt(numbers[i]);
      if (value > BYTE_MAX) {
        return null;
      }
      bytes[i] = (byte) value;
    }
    return bytes;
  }
}
