package dev.verdigris.consul;

import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// JSON as maps, lists and scalars, and the two forms in which it stands in the tables.
final class Json {
  private static final JsonFactory FACTORY = new JsonFactory();

  private Json() {}

  /// @throws IOException if it is not one whole value
  static @Nullable Object parse(byte[] json) throws IOException {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), json)) {
      if (in.nextToken() == null) {
        throw new IOException("an empty answer");
      }
      return read(in);
    } catch (JacksonException malformed) {
      throw new IOException("not JSON: " + malformed.getOriginalMessage(), malformed);
    }
  }

  private static @Nullable Object read(JsonParser in) {
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        var map = new LinkedHashMap<String, @Nullable Object>();
        while (in.nextToken() != JsonToken.END_OBJECT) {
          String name = in.currentName();
          in.nextToken();
          map.put(name, read(in));
        }
        yield map;
      }
      case START_ARRAY -> {
        var list = new ArrayList<@Nullable Object>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          list.add(read(in));
        }
        yield list;
      }
      case VALUE_STRING -> in.getString();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> in.getNumberValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      default -> null;
    };
  }

  static String written(Collection<String> texts) {
    return written(
        json -> {
          json.writeStartArray();
          texts.forEach(json::writeString);
          json.writeEndArray();
        });
  }

  static String written(Map<String, String> texts) {
    return written(
        json -> {
          json.writeStartObject();
          texts.forEach(json::writeStringProperty);
          json.writeEndObject();
        });
  }

  private interface Content {
    void writeTo(JsonGenerator json);
  }

  private static String written(Content content) {
    var text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      content.writeTo(json);
    }
    return text.toString();
  }

  /// The list at `name`; empty if there is none, as Consul writes some of them.
  static List<?> list(Map<?, ?> json, String name) {
    return switch (json.get(name)) {
      case null -> List.of();
      case List<?> list -> list;
      case Object other -> throw new Malformed(name, other);
    };
  }

  static Map<?, ?> map(Map<?, ?> json, String name) {
    return switch (json.get(name)) {
      case null -> Map.of();
      case Map<?, ?> map -> map;
      case Object other -> throw new Malformed(name, other);
    };
  }

  /// The text at `name`; empty if there is none.
  static String text(Map<?, ?> json, String name) {
    return json.get(name) == null ? "" : text(name, json.get(name));
  }

  static String text(String name, @Nullable Object value) {
    if (value instanceof String text) {
      return text;
    }
    throw new Malformed(name, value);
  }
}
