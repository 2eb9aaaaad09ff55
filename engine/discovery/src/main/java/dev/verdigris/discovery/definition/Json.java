package dev.verdigris.discovery.definition;

import dev.verdigris.json.JsonTrees;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/// The limits and errors with which definitions and rows are read into a [tree][JsonTrees].
public final class Json {
  private static final int DEPTH_MAX = 32;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
          .build();

  private Json() {}

  /// Parses exactly one value. Of two equal keys the later one counts, as in Go.
  public static @Nullable Object parse(String text) throws InvalidDefinitionException {
    if (text.isBlank()) {
      throw new InvalidDefinitionException("the document is empty; expected a JSON object");
    }
    try {
      return JsonTrees.parse(FACTORY, text);
    } catch (JacksonException malformed) {
      throw new InvalidDefinitionException(
          "invalid JSON" + at(malformed.getLocation()) + ": " + JsonTrees.reasonOf(malformed));
    }
  }

  private static String at(@Nullable TokenStreamLocation location) {
    return location == null || location.getLineNr() < 1
        ? ""
        : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
  }

  /// Returns the text that `content` writes, without whitespace.
  public static String generate(Consumer<JsonGenerator> content) {
    return JsonTrees.generate(ObjectWriteContext.empty(), content);
  }

  /// Writes a field whose value is an array of strings.
  public static void writeTexts(JsonGenerator json, String name, List<String> texts) {
    json.writeArrayPropertyStart(name);
    texts.forEach(json::writeString);
    json.writeEndArray();
  }

  /// Writes a field whose value is an object of strings, in the map's order.
  public static void writeTextsByKey(JsonGenerator json, String name, Map<String, String> texts) {
    json.writeObjectPropertyStart(name);
    texts.forEach(json::writeStringProperty);
    json.writeEndObject();
  }

  /// Serializes maps with string keys, lists and scalars.
  public static String write(Object value) {
    return JsonTrees.toText(value);
  }
}
