package dev.verdigris.client;

import dev.verdigris.jsontree.JsonTree;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.BufferRecycler;
import tools.jackson.core.util.RecyclerPool;

/// Reads the JSON of the HTTP API as maps, lists and scalars, and writes request bodies.
final class Json {
  private static final JsonFactory FACTORY = new JsonFactory();

  private Json() {}

  /// Creates a parser with small buffers, for a stream that is idle most of the time.
  static JsonParser smallBufferParser(InputStream in) {
    return SmallBuffers.FACTORY.createParser(ObjectReadContext.empty(), in);
  }

  static JsonParser parser(InputStream in) {
    return FACTORY.createParser(ObjectReadContext.empty(), in);
  }

  /// Encodes the request body for `/v1/transactions`.
  static byte[] statements(List<Statement> statements) {
    var out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      json.writeStartArray();
      statements.forEach(statement -> write(json, statement));
      json.writeEndArray();
    }
    return out.toByteArray();
  }

  /// Encodes the request body for `/v1/queries`.
  static byte[] statement(Statement statement) {
    var out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      write(json, statement);
    }
    return out.toByteArray();
  }

  private static void write(JsonGenerator json, Statement statement) {
    if (statement.params().isEmpty()) {
      json.writeString(statement.sql());
      return;
    }
    json.writeStartArray();
    json.writeString(statement.sql());
    json.writeStartArray();
    statement.params().forEach(value -> write(json, value));
    json.writeEndArray();
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, @Nullable Object value) {
    switch (value) {
      case null -> json.writeNull();
      case Boolean flag -> json.writeBoolean(flag);
      case Integer number -> json.writeNumber(number);
      case Long number -> json.writeNumber(number);
      case Double number -> write(json, number.doubleValue());
      case String text -> json.writeString(text);
      case byte[] bytes -> {
        json.writeStartArray();
        for (byte element : bytes) {
          json.writeNumber(element & 0xff);
        }
        json.writeEndArray();
      }
      default -> write(json, Parameters.toNumberOrText(value));
    }
  }

  private static void write(JsonGenerator json, double number) {
    if (Double.isNaN(number)) {
      throw new IllegalArgumentException(
          "NaN cannot be encoded as JSON; send null or a string instead");
    } else if (Double.isInfinite(number)) {
      json.writeNumber(number > 0 ? "9e999" : "-9e999"); // overflows to infinity when parsed
    } else {
      json.writeNumber(number);
    }
  }

  /// Returns the value of a field, or null if it is absent or `json` is not an object.
  static @Nullable Object field(@Nullable Object json, String name) {
    return json instanceof Map<?, ?> object ? object.get(name) : null;
  }

  /// Returns whether `json` is an object with this field, even if its value is null.
  static boolean has(@Nullable Object json, String name) {
    return json instanceof Map<?, ?> object && object.containsKey(name);
  }

  static List<?> asList(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }

  /// Converts a JSON array to the values of a row or key. A nested array is a BLOB.
  static List<@Nullable Object> values(@Nullable Object json) {
    List<?> row = asList(json);
    var values = new ArrayList<@Nullable Object>(row.size());
    for (Object value : row) {
      values.add(value(value));
    }
    return values;
  }

  /// Converts a value in its plain or lossless JSON form.
  static @Nullable Object value(@Nullable Object json) {
    if (json instanceof JsonTree.ByteList blob) {
      return blob.bytes();
    }
    if (json instanceof Map<?, ?> tagged) {
      if (tagged.get("$int") instanceof String digits) {
        return Long.valueOf(digits);
      } else if (tagged.get("$real") instanceof String digits) {
        return Double.valueOf(digits);
      } else if (tagged.get("$blob") instanceof String base64) {
        return Base64.getDecoder().decode(base64);
      }
    }
    return json;
  }

  /// Like [#values], but copies BLOBs so that the subscribers of a shared stream share no mutable
  /// data.
  static List<@Nullable Object> copyValues(@Nullable Object json) {
    List<@Nullable Object> values = values(json);
    values.replaceAll(value -> value instanceof byte[] blob ? blob.clone() : value);
    return values;
  }

  /// Provides small parser buffers. The default buffers total about 16 KiB, which a parser holds
  /// while it waits for input.
  private static final class SmallBuffers
      extends RecyclerPool.NonRecyclingPoolBase<BufferRecycler> {
    static final JsonFactory FACTORY =
        JsonFactory.builder().recyclerPool(new SmallBuffers()).build();

    private static final long serialVersionUID = 1;

    @Override
    public BufferRecycler acquirePooled() {
      return new BufferRecycler() {
        @Override
        protected int byteBufferLength(int use) {
          return 1024;
        }

        @Override
        protected int charBufferLength(int use) {
          return 256;
        }
      };
    }
  }
}
